//! Optional behaviour of transactions: what client-go does beyond the basic protocol, and what a
//! slow client or network does to it.
//!
//! Every choice is drawn from a seed, and every effect that was seen is counted.

use parking_lot::Mutex;
use rand::{RngExt, SeedableRng};
use rand_chacha::ChaCha8Rng;
use std::{collections::BTreeMap, ops::RangeInclusive, time::Duration};
use transactions::{Options, TransactionOption};

use crate::logs::effects::TransactionEffect;

/// The longest time by which a late request is delayed.
pub const LATE_BY_MAX: Duration = Duration::from_secs(2);
/// The TTL of the locks of a transaction that stalls or sends heartbeats.
pub(super) const SHORT_TTL: Duration = Duration::from_millis(150);
const SHORT_WAIT_MS_MAX: u64 = 40;
const SCRIPT_DEADLINE: Duration = Duration::from_millis(12);

/// The optional behaviour of the direct client's transactions.
#[expect(clippy::struct_excessive_bools, reason = "each is an independent switch")]
#[derive(Debug, Clone, Copy, Default)]
pub struct TransactionFeatures {
    /// Half of the pessimistic transactions lock keys in spite of newer versions.
    pub fair_locking: bool,
    /// Some transactions outlast the TTL of their locks, and extend it.
    pub heartbeats: bool,
    /// Some async and one-phase commits have a `max_commit_ts` that is too small.
    pub async_fallback: bool,
    /// Some transactions stall until their locks expire, and then go on.
    pub stalls: bool,
    /// Some write requests time out, and reach their store as well as the retry does.
    pub late_requests: bool,
    /// The seed of all choices.
    pub seed: u64,
}

/// How a transaction treats the TTL of its locks.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Pace {
    /// The locks outlast its deadline.
    Normal,
    /// The TTL is short, and heartbeats extend it.
    KeptAlive,
    /// The TTL is short, and the client stalls.
    Stalling,
    /// The TTLs and heartbeats are client-go's.
    ClientGo,
}

/// A request whose sender gives up on it after `timeout`, and which reaches its store after
/// `delay`.
#[derive(Debug, Clone, Copy)]
pub(super) struct Late {
    pub(super) delay: Duration,
    pub(super) timeout: Duration,
}

/// The features of one client, with its random numbers and counts.
#[derive(Debug)]
pub(super) struct Features {
    enabled: TransactionFeatures,
    options: Mutex<Options>,
    rng: Mutex<ChaCha8Rng>,
    effects: Mutex<BTreeMap<TransactionEffect, u64>>,
}

impl Features {
    pub(super) fn new(enabled: TransactionFeatures) -> Self {
        let rng = Mutex::new(ChaCha8Rng::seed_from_u64(enabled.seed));
        Self { enabled, options: Mutex::default(), rng, effects: Mutex::default() }
    }

    pub(super) fn allow(&self, options: &Options) {
        self.options.lock().clone_from(options);
    }

    /// Draws the options of one transaction.
    pub(super) fn options(&self) -> Options {
        let mut options = self.options.lock().clone();
        let percent = |it| if it == TransactionOption::ShortWaits { 80 } else { 40 };
        options.retain(|it| self.chance(percent(*it)));
        if self.enabled.fair_locking && self.chance(50) {
            options.insert(TransactionOption::FairLocking);
        }
        options
    }

    /// Returns the pace of the transaction with this start timestamp, always the same one.
    pub(super) fn pace(&self, start_ts: u64) -> Pace {
        let TransactionFeatures { stalls, heartbeats, seed, .. } = self.enabled;
        if !stalls && !heartbeats {
            return Pace::Normal;
        }
        match ChaCha8Rng::seed_from_u64(seed ^ start_ts).random_range(0..100) {
            0..15 if stalls => Pace::Stalling,
            15..20 if heartbeats => Pace::KeptAlive,
            _ => Pace::Normal,
        }
    }

    /// Draws a window for the commit timestamp so short that some or all stores exceed it.
    pub(super) fn short_commit_window(&self) -> Option<Duration> {
        let is_short = self.enabled.async_fallback && self.chance(25);
        is_short.then(|| if self.chance(50) { Duration::ZERO } else { self.millis(1..=100) })
    }

    /// Draws the time for which a transaction stalls before a write request.
    pub(super) fn stall(&self, start_ts: u64, is_commit: bool) -> Option<Duration> {
        let percent = if is_commit { 60 } else { 25 };
        let stalls = self.pace(start_ts) == Pace::Stalling && self.chance(percent);
        stalls.then(|| SHORT_TTL + self.millis(100..=500))
    }

    /// Draws a pause before a write request that is too short for its locks to expire. Readers then
    /// overtake a timestamp that the request already carries.
    pub(super) fn short_stall(&self) -> Option<Duration> {
        (self.enabled.stalls && self.chance(15)).then(|| self.millis(10..=120))
    }

    /// Draws whether a write request is late. Those of stalling transactions often are, because
    /// others decide these transactions meanwhile.
    pub(super) fn late(&self, start_ts: Option<u64>) -> Option<Late> {
        if !self.enabled.late_requests {
            return None;
        }
        let is_stalling = start_ts.is_some_and(|ts| self.pace(ts) == Pace::Stalling);
        if !self.chance(if is_stalling { 25 } else { 4 }) {
            return None;
        }
        let soon = Duration::from_millis(5);
        Some(match self.millis(0..=2).as_millis() {
            // The response is lost, so the retry comes second.
            0 => Late { delay: Duration::ZERO, timeout: self.millis(5..=400) },
            // The retry overtakes the request.
            1 => Late { delay: self.millis(10..=300), timeout: soon },
            _ => Late { delay: self.millis(300..=LATE_BY_MAX.as_millis() as u64), timeout: soon },
        })
    }

    /// Draws the timeout of a short wait. Some outlast the store's delay before it wakes all waiters.
    pub(super) fn short_wait(&self) -> Duration {
        self.millis(1..=if self.chance(50) { SHORT_WAIT_MS_MAX / 3 } else { SHORT_WAIT_MS_MAX })
    }

    /// Draws a deadline that a store often misses, or none. That of a script is always the same,
    /// and passes only while the request is held.
    pub(super) fn short_deadline(&self) -> Option<Duration> {
        if !self.options.lock().contains(&TransactionOption::Deadlines) {
            return Some(SCRIPT_DEADLINE);
        }
        self.chance(40).then(|| self.millis(1..=3))
    }

    pub(super) fn count(&self, effect: TransactionEffect) {
        *self.effects.lock().entry(effect).or_default() += 1;
    }

    pub(super) fn counted(&self, effect: TransactionEffect) -> u64 {
        self.effects.lock().get(&effect).copied().unwrap_or_default()
    }

    pub(super) fn chance(&self, percent: u32) -> bool {
        self.rng.lock().random_ratio(percent, 100)
    }

    fn millis(&self, range: RangeInclusive<u64>) -> Duration {
        Duration::from_millis(self.rng.lock().random_range(range))
    }
}
