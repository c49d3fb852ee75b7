//! Draws an episode's tables, and the steps on them.
//!
//! Like its operations, an episode's reads have one focus and a few options. Sizes lie around the
//! constants at which TiKV takes another path.

use crate::{
    episode::{EARLIER_MAX, Episode, KeyName, Step},
    path_read::{Moment, PathRead},
    testbed::Abilities,
    trace::{End, Method, Trace},
};
use proto::read_paths::{Layout, ReadOption, ReadPath, Via};
use rand::{RngExt, seq::IndexedRandom};
use rand_chacha::ChaCha8Rng;
use std::collections::BTreeSet;

/// Numbers of rows, with their weights: the ends of the coprocessor's first three batches, and the
/// batches of a flashback and of a backup.
const ROWS: [(u16, u32); 6] = [(0, 300), (32, 50), (96, 70), (224, 10), (257, 10), (1_024, 1)];
/// Sizes of values: the default, the largest that a commit record holds, and a command's batch.
const VALUE_BYTES: [(u16, u32); 4] = [(0, 70), (255, 14), (256, 14), (33_000, 2)];
/// A forward scan seeks after 8 versions of a key, and a backward scan after twice as many.
const SEEK_BOUND: usize = 8;

#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash)]
pub(super) enum Focus {
    Read(Via),
    Flashback,
    Diagnostics,
}

/// With these weights, each path takes a similar share of the time.
const FOCUSES: [(Focus, u32); 7] = [
    (Focus::Read(Via::Scan), 40),
    (Focus::Read(Via::Lookup), 30),
    (Focus::Read(Via::Checksum), 4),
    (Focus::Read(Via::Backup), 6),
    (Focus::Read(Via::LogBackup), 4),
    (Focus::Flashback, 12),
    (Focus::Diagnostics, 8),
];

/// The choices of one episode.
#[derive(Debug)]
pub(super) struct Style {
    pub(super) focus: Focus,
    /// All ways of reading that the testbed has.
    vias: Vec<Via>,
    pub(super) is_large: bool,
    options: BTreeSet<ReadOption>,
    loads: bool,
}

/// Gives an episode new tables, and removes the steps on its old ones.
pub(super) fn renew(episode: &mut Episode, rng: &mut ChaCha8Rng) {
    let mut rows = || (weighted(&ROWS, rng) + rng.random_range(0..4)).saturating_sub(1);
    let mut table = Layout::default();
    (table.rows_before, table.rows_after) = (rows(), rows());
    (table.is_index, table.long_bytes) = (rng.random_bool(0.35), weighted(&VALUE_BYTES, rng));
    episode.table = table;
    episode.steps.retain(|step| !step.is_on_tables());
    episode.afterwards.clear();
    // Reads take timestamps, which leaves fewer transactions that start at another's commit.
    episode.steps.retain(|step| *step != Step::SkipTimestamp || rng.random_bool(0.5));
    if episode.earlier.len() > SEEK_BOUND && rng.random_bool(0.7) {
        episode.earlier.extend_from_within(1..=SEEK_BOUND);
        episode.earlier.truncate(EARLIER_MAX);
    }
}

/// Returns true if a scan has read several batches when it reaches the episode's keys.
pub(super) fn is_large(table: Layout) -> bool {
    table.rows_before > ROWS[1].0 * 2
}

impl Focus {
    pub(super) fn of(method: Method) -> Option<Self> {
        Some(match method {
            Method::TableScan | Method::IndexScan => Self::Read(Via::Scan),
            Method::IndexLookUp => Self::Read(Via::Lookup),
            Method::Checksum => Self::Read(Via::Checksum),
            Method::Backup => Self::Read(Via::Backup),
            Method::LogBackup => Self::Read(Via::LogBackup),
            Method::Flashback => Self::Flashback,
            Method::Diagnostics => Self::Diagnostics,
            _ => return None,
        })
    }
}

fn weighted<T: Copy>(all: &[(T, u32)], rng: &mut ChaCha8Rng) -> T {
    all.choose_weighted(rng, |it| it.1).unwrap_or(&all[0]).0
}

impl Style {
    /// Returns `None` if the testbed has no read path.
    pub(super) fn draw(table: Layout, abilities: &Abilities, rng: &mut ChaCha8Rng) -> Option<Self> {
        let has = |path: ReadPath| abilities.read_paths.contains(&path);
        let is_possible = |(focus, _): &(Focus, u32)| match *focus {
            Focus::Read(Via::Lookup) if !abilities.has_index_lookups => false,
            Focus::Read(via) => via.path().is_none_or(has),
            Focus::Flashback => has(ReadPath::Flashback),
            Focus::Diagnostics => has(ReadPath::Diagnostics),
        };
        let possible: Vec<_> = FOCUSES.into_iter().filter(is_possible).collect();
        let focus = possible.choose_weighted(rng, |it| it.1).ok()?.0;
        let via = |it: &(Focus, u32)| if let Focus::Read(via) = it.0 { Some(via) } else { None };
        let loads = has(ReadPath::MemoryEngine) && rng.random_bool(0.06);
        Some(Self {
            focus,
            vias: possible.iter().filter_map(via).chain([Via::KvScan]).collect(),
            is_large: is_large(table),
            options: ReadOption::ALL.iter().copied().filter(|_| rng.random_bool(0.45)).collect(),
            loads,
        })
    }

    /// The steps of one turn.
    pub(super) fn steps(&mut self, trace: &Trace, key: KeyName, rng: &mut ChaCha8Rng) -> Vec<Step> {
        let mut steps = Vec::from_iter(self.loads.then_some(Step::LoadIntoMemory));
        self.loads &= rng.random_bool(0.3);
        let skips_files =
            matches!(self.focus, Focus::Flashback | Focus::Read(Via::Backup | Via::LogBackup));
        steps.extend((skips_files && rng.random_bool(0.1)).then_some(Step::Compact { key }));
        match self.focus {
            Focus::Read(via) => {
                steps.extend(self.reads(trace, (via, key), rng).into_iter().map(Step::Read));
            }
            Focus::Diagnostics => steps.push(Step::Inspect { key }),
            Focus::Flashback => {
                let to = moments(trace).choose(rng).map_or_default(|it| it.0);
                steps.push(Step::Flashback { to, repeats: rng.random_bool(0.2) });
                // The other paths must agree with it.
                self.focus = Focus::Read(
                    *self
                        .vias
                        .choose(rng)
                        .filter(|_| rng.random_bool(0.3))
                        .unwrap_or(&self.vias[0]),
                );
            }
        }
        steps
    }

    /// A read now or in the past. With the cache there is one of each.
    pub(super) fn reads(
        &self,
        trace: &Trace,
        what: (Via, KeyName),
        rng: &mut ChaCha8Rng,
    ) -> Vec<PathRead> {
        let past = moments(trace).choose(rng).map(|it| it.0).filter(|_| rng.random_bool(0.7));
        let is_cached = what.0 == Via::Scan && self.options.contains(&ReadOption::Cached);
        let all = [past.unwrap_or_default()].into_iter().chain(is_cached.then_some(Moment::Now));
        all.map(|at| self.read(trace, what, at, rng)).collect()
    }

    /// Every way of reading at a moment. Scans are cheap, so they use each pair of options.
    pub(super) fn sweep(
        &self,
        trace: &Trace,
        key: KeyName,
        at: Moment,
        rng: &mut ChaCha8Rng,
    ) -> Vec<PathRead> {
        let mut reads: Vec<_> =
            self.vias.iter().map(|via| self.read(trace, (*via, key), at, rng)).collect();
        let all = &[
            ReadOption::Reverse,
            ReadOption::Paged,
            ReadOption::Points,
            ReadOption::Cached,
            ReadOption::CheckTs,
        ];
        for (index, one) in all.iter().enumerate().filter(|_| self.vias.contains(&Via::Scan)) {
            let pairs = all[index + 1..].iter().map(|other| [*one, *other].into());
            reads.extend(pairs.map(|options| PathRead {
                via: Via::Scan,
                key,
                at,
                since: None,
                options,
            }));
        }
        reads
    }

    fn read(
        &self,
        trace: &Trace,
        (via, key): (Via, KeyName),
        at: Moment,
        rng: &mut ChaCha8Rng,
    ) -> PathRead {
        use ReadOption::{CheckTs, Follower, ReadCommitted};
        // Sessions that run the same statement can differ in these.
        let mut options = self.options.clone();
        options
            .retain(|it| !matches!(it, CheckTs | Follower | ReadCommitted) || rng.random_bool(0.4));
        options.retain(|it| via.options().contains(it));
        let is_incremental = via == Via::Backup && rng.random_bool(0.6);
        let since = moments(trace).choose(rng).map(|it| it.0).filter(|_| is_incremental);
        PathRead { via, key, at, since, options }
    }
}

/// The timestamps that an episode has had so far.
pub(super) fn moments(trace: &Trace) -> Vec<(Moment, u64)> {
    let mut moments = Vec::new();
    for client in trace.clients.iter().filter(|it| it.start_ts != 0) {
        let number = |letter: char| client.name.strip_prefix(letter)?.parse().ok();
        let start = number('S').map(Moment::Earlier).or(number('T').map(Moment::Start));
        moments.extend(start.map(|it| (it, client.start_ts)));
        if let End::Committed(commit_ts @ 1..) = client.end {
            moments.extend(number('T').map(|it| (Moment::Commit(it), commit_ts)));
        }
    }
    moments
}
