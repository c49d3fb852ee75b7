//! A shape of history, drawn from a seed. It does not depend on the history's length.

use std::fmt;

use rand::seq::IndexedRandom;
use rand::{RngExt, SeedableRng};
use rand_chacha::ChaCha8Rng;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Api {
    Raw,
    Registers,
    Lists,
}

/// How long keys live.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Keys {
    /// A few keys are written and deleted again and again.
    Hot(u64),
    /// Of a thousand keys, only a few exist at a time.
    Reused,
    /// Each key is new, and the oldest is deleted.
    Queue,
    /// Each key is new, and the newest is deleted.
    Stack,
    /// Most keys stay, and any of them may be accessed.
    Growing,
}

/// An operation, or a step of a transaction.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Action {
    Get,
    /// A put, or an append to a list.
    Put,
    Delete,
    /// A CAS; in a transaction, a read and a write of one key.
    Cas,
    Scan,
    ReverseScan,
    RangeDelete,
    Lock,
    LockingRead,
    Insert,
    LatestRead,
    HistoricalRead,
}

/// The operations that may time out.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Timeouts {
    Puts,
    Deletes,
    All,
}

/// Whether an operation that timed out takes effect.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Effect {
    Never,
    Always,
    Sometimes,
    /// After its client has given up.
    Late,
}

/// The timestamps that the history lacks.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Missing {
    None,
    All,
    OfReaders,
    OfWriters,
    Starts,
    Commits,
    /// Each with this percentage.
    Random(u32),
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Violation {
    /// A few reads see an old state.
    StaleReads,
    /// The store loses all keys once.
    MassLoss,
    /// From then on, the store loses a tenth of the writes.
    LostWrites,
}

#[derive(Debug, Clone)]
pub struct Shape {
    pub seed: u64,
    pub api: Api,
    pub keys: Keys,
    /// Each is as frequent as the others.
    pub actions: Vec<Action>,
    /// The limit of scans. Without one, their ranges bound the responses.
    pub limit: Option<u32>,
    pub clients: usize,
    pub steps_max: usize,
    pub pessimistic_percent: u32,
    pub timeouts: Timeouts,
    pub timeout_percent: u32,
    pub effect: Effect,
    pub missing: Missing,
    /// The violation, and the percentage of the history before it.
    pub violation: Option<(Violation, u64)>,
    /// False if it is checked with `--real-time=false`.
    pub real_time: bool,
}

impl Shape {
    pub fn of(seed: u64) -> Self {
        use Action::{
            Cas, Delete, Get, HistoricalRead, Insert, LatestRead, Lock, LockingRead, Put,
            RangeDelete, ReverseScan, Scan,
        };
        let random = &mut ChaCha8Rng::seed_from_u64(seed);
        let api = pick(
            random,
            &[
                Api::Raw,
                Api::Raw,
                Api::Registers,
                Api::Registers,
                Api::Registers,
                Api::Registers,
                Api::Lists,
            ],
        );
        let optional: &[Action] = match api {
            Api::Raw => &[Get, Delete, Cas, Scan, ReverseScan, RangeDelete],
            Api::Registers => &[
                Get,
                Delete,
                Cas,
                Scan,
                Scan,
                ReverseScan,
                Lock,
                LockingRead,
                Insert,
                LatestRead,
                HistoricalRead,
            ],
            Api::Lists => &[Get, Cas, Lock, LockingRead, LatestRead, HistoricalRead],
        };
        let mut actions = vec![
            Put,
            pick(random, if api == Api::Lists { &[Get] } else { &[Get, Scan, ReverseScan] }),
        ];
        actions.extend(optional.iter().filter(|_| random.random_ratio(2, 5)));
        let hot = Keys::Hot(pick(random, &[1, 4, 30]));
        let percent = pick(random, &[1, 50]);
        let violation =
            pick(random, &[Violation::StaleReads, Violation::MassLoss, Violation::LostWrites]);
        let violation = (violation, pick(random, &[5, 95]));
        Self {
            seed,
            api,
            keys: pick(random, &[hot, Keys::Reused, Keys::Queue, Keys::Stack, Keys::Growing]),
            actions,
            limit: pick(random, &[None, Some(1), Some(5)]),
            clients: pick(random, &[1, 2, 8, 32]),
            steps_max: pick(random, &[1, 2, 4]),
            pessimistic_percent: pick(random, &[0, 0, 50, 100]),
            timeouts: pick(
                random,
                &[Timeouts::Puts, Timeouts::Deletes, Timeouts::All, Timeouts::All],
            ),
            timeout_percent: pick(random, &[0, 1, 5, 20]),
            effect: pick(random, &[Effect::Never, Effect::Always, Effect::Sometimes, Effect::Late]),
            missing: pick(
                random,
                &[
                    Missing::None,
                    Missing::None,
                    Missing::All,
                    Missing::OfReaders,
                    Missing::OfWriters,
                    Missing::Starts,
                    Missing::Commits,
                    Missing::Random(percent),
                ],
            ),
            violation: random.random_bool(0.5).then_some(violation),
            real_time: api == Api::Raw || random.random_ratio(7, 8),
        }
    }
}

fn pick<T: Copy>(random: &mut ChaCha8Rng, choices: &[T]) -> T {
    *choices.choose(random).expect("there are choices")
}

impl fmt::Display for Shape {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { api, keys, actions, limit, clients, .. } = self;
        write!(f, "{api:?}, {keys:?}, {actions:?}, limit {limit:?}, {clients} clients")?;
        if *api != Api::Raw {
            let Self { steps_max, pessimistic_percent, missing, .. } = self;
            write!(
                f,
                ", {steps_max} steps, {pessimistic_percent} % pessimistic, missing {missing:?}"
            )?;
        }
        if let Self { timeout_percent: percent @ 1.., timeouts, effect, .. } = self {
            write!(f, ", {percent} % of {timeouts:?} time out with effect {effect:?}")?;
        }
        if let Some((violation, percent)) = self.violation {
            write!(f, ", {violation:?} at {percent} %")?;
        }
        f.write_str(if self.real_time { "" } else { ", no real time" })
    }
}
