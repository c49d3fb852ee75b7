//! Judges transactions by their timestamps, where these are known.
//!
//! In: versions. Out: the order of all versions, if the timestamps explain all answers; or the
//! answers that they do not explain. Such an order proves snapshot isolation, so nothing else need
//! be looked at. It takes a sort, and a look at each read and write:
//!
//! - A read saw the newest version whose commit is at or before its start.
//! - A transaction that wrote a key started at or after the commit of the version that it replaced
//!   (first committer wins), unless it is pessimistic.
//! - No lock on a key was committed between the start and the commit of an optimistic transaction
//!   that wrote or locked it. TiKV treats the record of a lock as a conflicting write.
//! - Transactions with one start timestamp see the same value of a key.
//! - Two commits of a key have different timestamps, and a commit is later than its start.
//! - Whoever began after a transaction was acknowledged did not start before its commit; a stale
//!   read not longer before it than it may.
//!
//! A transaction of unknown outcome has no timestamps. If it was seen, it gets the earliest commit
//! that fits those who saw it and those who did not. If that explains something badly, nothing is
//! said: the [search](super::order) decides. Histories with deletes, repeated values or reads at
//! the maximum timestamp go to [`placement`] first, which is faster and names the wrong read.

pub(super) mod acknowledged;
mod placement;
mod timeline;

use super::recorded::{Fate, Recorded, Saw, Txn};
use super::schedule::Schedule;
use super::versions::Versions;
use super::{
    anomaly::{Anomaly, Clock},
    moment::{Moment, TS_MAX},
    precedence::{self, NONE, Version},
    versions::accesses::Kind,
};
use acknowledged::{Acknowledged, before, is_acknowledged, latest};
use placement::Placement;
use timeline::Timeline;

/// The judgement of the timestamps.
#[derive(Debug)]
pub(super) enum Judged {
    /// No transaction has one.
    Absent,
    /// Some are missing, or the guesses of unknown ones do not fit.
    Unclear,
    /// They explain everything.
    Right(Right),
    /// They explain these transactions wrongly.
    Violated(Vec<Anomaly>),
}

/// The order that explains everything.
#[derive(Debug)]
pub(super) struct Right {
    /// For each version the next one.
    pub(super) next: Vec<Version>,
    /// Unless it is chosen, its positions are moments, which several nodes may share.
    pub(super) schedule: Schedule,
    /// True if a search chose it, so that another order may explain everything too.
    pub(super) is_chosen: bool,
}

/// The bits of PD's timestamps below their milliseconds.
pub(super) const LOGICAL_BITS: u32 = 18;

/// The most transactions of unknown outcome that may replace each other's writes without another
/// one between them.
const UNKNOWN_IN_A_ROW_MAX: usize = 3;

struct Times<'a> {
    recorded: &'a Recorded,
    versions: &'a Versions,
    starts: Vec<Moment>,
    commits: Vec<Moment>,
    has_guesses: bool,
}

/// No moment: of a start that is not known.
const UNKNOWN: Moment = super::schedule::NOWHERE;

/// Judges the timestamps of a history without other anomalies.
pub(super) fn judge(recorded: &Recorded, versions: &Versions, real_time: bool) -> Judged {
    if recorded.lacks_timestamps() {
        return Judged::Absent;
    }
    let mut judged = Judged::Unclear;
    if !recorded.has_latest_reads() {
        judged = judge_complete(recorded, versions, real_time);
    }
    if !matches!(judged, Judged::Right(_)) && needs_placement(recorded, versions) {
        match place(recorded, versions, real_time) {
            Some(Ok(order)) => judged = Judged::Right(Right::of(versions, order)),
            Some(Err(violations)) => judged = Judged::Violated(violations),
            None => {}
        }
    }
    let mut violations = if real_time { too_old(recorded) } else { Vec::new() };
    match &judged {
        Judged::Unclear => violations.extend(committed_twice(recorded, versions)),
        Judged::Violated(others) => violations.extend_from_slice(others),
        Judged::Absent | Judged::Right(_) => {}
    }
    violations.extend(ignored_locks(recorded, versions));
    if violations.is_empty() && !matches!(judged, Judged::Right(_)) {
        violations = differing_snapshots(recorded, versions);
    }
    if violations.is_empty() { judged } else { Judged::Violated(violations) }
}

/// Returns true if every committed transaction has the timestamps that its steps need.
pub(super) fn are_complete(recorded: &Recorded, versions: &Versions) -> bool {
    !recorded.lacks_timestamps() && Times::of(recorded, versions).is_some()
}

/// Returns true if the timestamps show that each transaction started after its client's previous
/// one.
pub(super) fn keep_sessions(recorded: &Recorded) -> bool {
    let mut ended = std::collections::BTreeMap::new();
    let txns = recorded.all.iter().filter(|txn| txn.is_in_session && !txn.is_latest);
    txns.filter(|txn| txn.fate != Fate::Failed && txn.stale_ms.is_none()).all(|txn| {
        let end = txn.commit_ts.or(txn.start_ts);
        match txn.fate {
            Fate::Unknown => true,
            _ => ended.insert(txn.client, end).is_none_or(|before| {
                before.zip(txn.start_ts).is_some_and(|(before, start)| before <= start)
            }),
        }
    })
}

/// Returns true if the dependency graph knows less of the reads than the timestamps do.
pub(super) fn needs_placement(recorded: &Recorded, versions: &Versions) -> bool {
    versions.unsure > 0 || recorded.has_latest_reads()
}

/// Orders all starts and commits by their timestamps and by a search for those that have none, or
/// returns the violations. `None` if that does not decide the history.
pub(super) fn place(
    recorded: &Recorded,
    versions: &Versions,
    real_time: bool,
) -> Option<Result<Schedule, Vec<Anomaly>>> {
    let has_lists = versions.accesses.kinds.iter().any(|it| matches!(it, Kind::List | Kind::Mixed));
    let times = Times::of(recorded, versions).filter(|_| !has_lists && !recorded.is_settled())?;
    let acknowledged = real_time.then(|| Acknowledged::of(recorded));
    let mut violations = times.backwards();
    violations.extend(acknowledged.iter().flat_map(|it| times.real_time(it)));
    violations.extend(committed_twice(recorded, versions));
    let moments = (&times.starts[..], &times.commits[..]);
    let mut timeline =
        Timeline::of((recorded, &versions.accesses), moments, acknowledged.as_ref())?;
    violations.append(&mut timeline.violations);
    if !violations.is_empty() {
        return Some(Err(violations));
    }
    let placed = match placement::find(&timeline) {
        Placement::Found(placed) => placed,
        Placement::None(violation) => return Some(Err(vec![violation])),
        Placement::Unknown => return None,
    };
    let mut order = Vec::new();
    for (txn, (start, commit)) in (0..).zip(times.starts.iter().zip(&times.commits)) {
        if *start != UNKNOWN {
            order.extend([((*start, 0), txn, false), ((*commit, 0), txn, true)]);
        }
    }
    order.extend(placed.into_iter().flat_map(|(at, txn)| [(at, txn, false), (at, txn, true)]));
    // At one position, reads at the maximum timestamp come last, and the others keep their order in
    // real time. Writers of unknown outcome never return, so they keep the order of the search.
    order.sort_unstable_by_key(|(position, txn, is_commit)| {
        let Txn { is_latest, finish, .. } = recorded.all[*txn as usize];
        (*position, is_latest, finish, *txn, *is_commit)
    });
    let nodes = order.into_iter().map(|(_, txn, is_commit)| {
        if is_commit { precedence::commit(txn) } else { precedence::start(txn) }
    });
    Some(Ok(Schedule::of(recorded.all.len(), nodes)))
}

impl Right {
    fn of(versions: &Versions, schedule: Schedule) -> Self {
        let writes = (0..).zip(&versions.accesses.writes);
        let writes =
            writes.map(|(version, it)| (it.key, schedule.commits[it.txn as usize], version));
        let mut ordered: Vec<_> = writes.filter(|(_, commit, _)| *commit != UNKNOWN).collect();
        ordered.sort_unstable();
        Self { next: successors(versions, &ordered), schedule, is_chosen: true }
    }
}

/// For each version the next one, from all versions by key and then by commit.
fn successors(versions: &Versions, ordered: &[(u32, Moment, Version)]) -> Vec<Version> {
    let mut next = vec![NONE; versions.next.len()];
    for of_key in ordered.chunk_by(|a, b| a.0 == b.0) {
        let mut before = versions.first(of_key[0].0);
        for (_, _, version) in of_key {
            next[before as usize] = *version;
            before = *version;
        }
    }
    next
}

/// Optimistic transactions that wrote or locked a key although a lock on it was committed after
/// their start.
fn ignored_locks(recorded: &Recorded, versions: &Versions) -> Vec<Anomaly> {
    let accesses = &versions.accesses;
    let committed =
        |(key, txn): &(u32, u32)| Some((*key, recorded.all[*txn as usize].commit_ts?, *txn));
    let mut locks: Vec<(u32, u64, u32)> = accesses.locks.iter().filter_map(committed).collect();
    if locks.is_empty() {
        return Vec::new();
    }
    locks.sort_unstable();
    let writes = accesses.writes.iter().map(|write| (write.key, write.txn));
    let violations = writes.chain(accesses.locks.iter().copied()).filter_map(|(key, number)| {
        let txn = &recorded.all[number as usize];
        let start = txn.start_ts.filter(|_| txn.fate == Fate::Committed && !txn.is_pessimistic)?;
        let next = locks.get(locks.partition_point(|it| (it.0, it.1) <= (key, start)))?;
        ((next.0, next.1) < (key, txn.commit_ts?))
            .then(|| Anomaly::of_clock(Clock::IgnoredLock, Some(key), [number, next.2]))
    });
    violations.collect()
}

/// Reads of one key at one start timestamp that saw different values. The search for an order would
/// explain them by a commit of unknown outcome in between, for which there is no timestamp.
fn differing_snapshots(recorded: &Recorded, versions: &Versions) -> Vec<Anomaly> {
    let shared = recorded.shared_starts();
    let at_start = versions.accesses.reads.iter().filter(|read| !read.at_commit);
    let timed = at_start.filter_map(|read| {
        let txn = &recorded.all[read.txn as usize];
        let start = txn
            .start_ts
            .filter(|ts| txn.fate == Fate::Committed && shared.binary_search(ts).is_ok())?;
        let Saw::Value(value) = read.saw else { return None };
        Some((read.key, start, value, read.txn))
    });
    let mut reads: Vec<_> = timed.collect();
    reads.sort_unstable();
    let differ = |[a, b]: [&(u32, u64, _, u32); 2]| (a.0, a.1) == (b.0, b.1) && a.2 != b.2;
    let pairs = reads.windows(2).filter(|two| differ([&two[0], &two[1]]));
    pairs
        .map(|two| Anomaly::of_clock(Clock::Changed, Some(two[0].0), [two[1].3, two[0].3]))
        .collect()
}

/// Judges the timestamps if none is missing.
fn judge_complete(recorded: &Recorded, versions: &Versions, real_time: bool) -> Judged {
    let Some(mut times) = Times::of(recorded, versions) else { return Judged::Unclear };
    let acknowledged = Acknowledged(latest(recorded, |txn, _| Some(times.commits[txn as usize])));
    times.guess(&acknowledged);
    let mut violations = if real_time { times.real_time(&acknowledged) } else { Vec::new() };
    let ordered = times.ordered();
    let next = successors(versions, &ordered);
    violations.extend(times.backwards());
    violations.extend(times.writes(&next));
    violations.extend(times.reads(&next, &ordered));
    match (violations.is_empty(), times.has_guesses) {
        (true, _) => {
            let schedule = Schedule { starts: times.starts, commits: times.commits };
            Judged::Right(Right { next, schedule, is_chosen: false })
        }
        (false, true) => Judged::Unclear,
        (false, false) => Judged::Violated(violations),
    }
}

/// Stale reads whose timestamp is older than they allow. PD had given a later one to somebody who
/// had ended when they began, so the time between both is at least their age.
fn too_old(recorded: &Recorded) -> Vec<Anomaly> {
    let is_stale = |txn: &&Txn| txn.fate == Fate::Committed && txn.stale_ms.is_some();
    if !recorded.all.iter().any(|txn| is_stale(&txn)) {
        return Vec::new();
    }
    let given = latest(recorded, |_, txn| txn.commit_ts.or(txn.start_ts));
    let stale = (0..).zip(&recorded.all).filter(|(_, txn)| is_stale(txn));
    let violations = stale.filter_map(|(number, txn)| {
        let age = u64::from(txn.stale_ms?) << LOGICAL_BITS;
        let (ts, other) = before(&given, txn)?;
        (ts > txn.start_ts?.saturating_add(age)).then_some([number, other])
    });
    violations.map(|both| Anomaly::of_clock(Clock::Acknowledged, None, both)).collect()
}

/// Commits of one key with one timestamp.
fn committed_twice(recorded: &Recorded, versions: &Versions) -> Vec<Anomaly> {
    let commit = |txn: u32| recorded.all[txn as usize].commit_ts;
    let writes = versions.accesses.writes.iter();
    let mut commits: Vec<(u32, u64, u32)> =
        writes.filter_map(|write| Some((write.key, commit(write.txn)?, write.txn))).collect();
    commits.sort_unstable();
    let twice = commits.windows(2).filter(|two| (two[0].0, two[0].1) == (two[1].0, two[1].1));
    twice.map(|two| Anomaly::of_clock(Clock::Write, Some(two[0].0), [two[0].2, two[1].2])).collect()
}

impl<'a> Times<'a> {
    /// The moments of all transactions; `None` if a timestamp is missing.
    fn of(recorded: &'a Recorded, versions: &'a Versions) -> Option<Self> {
        let mut times = Self {
            recorded,
            versions,
            starts: Vec::with_capacity(recorded.all.len()),
            commits: Vec::with_capacity(recorded.all.len()),
            has_guesses: false,
        };
        times.read().then_some(times)
    }

    /// Takes the timestamps; false if one is missing that has to be there.
    fn read(&mut self) -> bool {
        for (number, txn) in (0..).zip(&self.recorded.all) {
            let is_known = txn.fate == Fate::Committed && !txn.is_latest;
            let writes = !self.versions.accesses.writes_of(number).is_empty();
            let start = txn.start_ts.filter(|ts| *ts < TS_MAX);
            let commit = txn.commit_ts.filter(|ts| *ts < TS_MAX);
            let settled = (txn.fate == Fate::Settled).then_some(txn.moment);
            if is_known && (start.is_none() || writes && commit.is_none()) {
                return false;
            }
            let start = start.map_or(UNKNOWN, |ts| 4 * ts + 2);
            self.starts.push(start);
            // A transaction that wrote nothing ends where it starts.
            self.commits.push(settled.unwrap_or(commit.map_or(start, |ts| 4 * ts)));
        }
        // A key that was locked and not written is seen at an unknown commit.
        let reads = &self.versions.accesses.reads;
        !reads
            .iter()
            .any(|read| read.at_commit && self.recorded.all[read.txn as usize].commit_ts.is_none())
    }

    fn real_time(&self, acknowledged: &Acknowledged) -> Vec<Anomaly> {
        let is_fresh = |txn: &Txn| is_acknowledged(txn) && txn.stale_ms.is_none();
        let known = (0..).zip(&self.recorded.all).filter(|(_, txn)| is_fresh(txn));
        let late = known.filter_map(|(number, txn)| {
            let (commit, earlier) = acknowledged.before(txn)?;
            (commit > self.starts[number as usize]).then_some([number, earlier])
        });
        late.map(|both| Anomaly::of_clock(Clock::Acknowledged, None, both)).collect()
    }

    /// Gives a commit to each transaction of unknown outcome that was seen. A guess that does not
    /// fit is found later, as every other commit is. While transactions are settled, the others get
    /// the commit that they would have if they were first seen after the cut.
    fn guess(&mut self, acknowledged: &Acknowledged) {
        let versions = self.versions;
        let cut = self.recorded.settled.cut();
        let is_guessed = |txn: u32| {
            self.recorded.all[txn as usize].fate == Fate::Unknown
                && (versions.is_committed[txn as usize] || cut > 0)
        };
        let guessed: Vec<u32> =
            (0..self.recorded.all.len() as u32).filter(|it| is_guessed(*it)).collect();
        // Removals and repeated values may be of a transaction that nobody is known to have seen.
        let has_unseen = (0..versions.next.len() as u32).any(|version| !versions.is_there(version));
        self.has_guesses = !guessed.is_empty() || versions.unsure > 0 && has_unseen;
        if guessed.is_empty() {
            return;
        }
        let view = |read: &crate::transactions::versions::accesses::Read| {
            if read.at_commit {
                self.commits[read.txn as usize]
            } else {
                self.starts[read.txn as usize]
            }
        };
        // The first who saw something of it.
        let mut first_seen = vec![Moment::MAX; self.recorded.all.len()];
        let reads = || versions.accesses.reads.iter().zip(&versions.seen);
        for (read, seen) in reads() {
            if let Some(writer) = versions.writer(*seen) {
                let first = &mut first_seen[writer as usize];
                *first = (*first).min(view(read));
            }
        }
        // Whatever certainly replaced it came later, as in a list that somebody read.
        let written = |txn: u32| versions.accesses.writes_of(txn).map(move |write| (txn, write));
        for _ in 0..UNKNOWN_IN_A_ROW_MAX {
            for (txn, write) in guessed.iter().copied().flat_map(written) {
                let Some(newer) = versions.writer(versions.next[write as usize]) else { continue };
                let known = (!is_guessed(newer)).then_some(self.commits[newer as usize]);
                let later = known.unwrap_or(first_seen[newer as usize]);
                first_seen[txn as usize] = first_seen[txn as usize].min(later);
            }
        }
        // For the keys that they wrote, all views and commits. An append replaces nothing, so the
        // reads of a list show its order.
        let mut keys = vec![false; self.recorded.key_count as usize];
        for txn in &guessed {
            for write in versions.accesses.writes_of(*txn) {
                keys[versions.accesses.writes[write as usize].key as usize] = true;
            }
        }
        let mut moments: Vec<(u32, Moment)> = reads()
            .filter(|(read, _)| keys[read.key as usize])
            .flat_map(|(read, _)| {
                let until = if read.holds { self.commits[read.txn as usize] } else { view(read) };
                [(read.key, view(read)), (read.key, until)]
            })
            .collect();
        let is_list = |key: u32| versions.accesses.kinds[key as usize] == Kind::List;
        for write in versions.accesses.writes.iter().filter(|write| keys[write.key as usize]) {
            if !is_list(write.key) && self.recorded.all[write.txn as usize].fate == Fate::Committed
            {
                moments.push((write.key, self.commits[write.txn as usize]));
            }
        }
        moments.sort_unstable();
        for txn in guessed.iter().copied() {
            let is_seen = versions.is_committed[txn as usize];
            let first = if is_seen { first_seen[txn as usize] } else { cut };
            let begun = &self.recorded.all[txn as usize];
            let mut commit = acknowledged.before(begun).map_or(0, |(commit, _)| commit);
            for write in versions.accesses.writes_of(txn) {
                let key = versions.accesses.writes[write as usize].key;
                // Whatever came before the first who saw it did not see it.
                let before = moments.partition_point(|moment| *moment < (key, first));
                let last = before.checked_sub(1).map(|last| moments[last]);
                if let Some((_, last)) = last.filter(|(of, _)| *of == key) {
                    commit = commit.max(last);
                }
            }
            self.commits[txn as usize] = begun.moment.max(commit + 1);
        }
        for _ in 0..UNKNOWN_IN_A_ROW_MAX {
            for (txn, write) in guessed.iter().copied().flat_map(written) {
                let replaced = versions.writer(versions.previous[write as usize]);
                let earlier = replaced.map_or(0, |txn| self.commits[txn as usize]);
                if self.commits[txn as usize] <= earlier {
                    self.commits[txn as usize] = earlier + 1;
                }
            }
        }
    }

    /// All versions, by key and then by commit.
    fn ordered(&self) -> Vec<(u32, Moment, Version)> {
        let writes = (0..).zip(&self.versions.accesses.writes);
        let there = writes.filter(|(version, _)| self.versions.is_there(*version));
        let mut ordered: Vec<(u32, Moment, Version)> = there
            .map(|(version, write)| (write.key, self.commits[write.txn as usize], version))
            .collect();
        ordered.sort_unstable();
        ordered
    }

    /// The transactions that committed before they started.
    fn backwards(&self) -> Vec<Anomaly> {
        let all = (0..).zip(self.starts.iter().zip(&self.commits));
        let violations = all.filter(|(_, (start, commit))| **start != UNKNOWN && commit < start);
        violations.map(|(txn, _)| Anomaly::of_clock(Clock::Backwards, None, [txn])).collect()
    }

    /// The writes whose timestamps are impossible beside those of the version before.
    fn writes(&self, next: &[Version]) -> Vec<Anomaly> {
        let mut violations = Vec::new();
        for (before, version) in (0..).zip(next) {
            let Some(txn) = self.versions.writer(*version) else { continue };
            let (start, commit) = (self.starts[txn as usize], self.commits[txn as usize]);
            let is_known = start != UNKNOWN;
            let replaced = self.versions.writer(before).map(|it| (it, self.commits[it as usize]));
            let is_in_the_way = |replaced: Moment| {
                let is_pessimistic = self.recorded.all[txn as usize].is_pessimistic;
                replaced == commit || is_known && !is_pessimistic && replaced > start
            };
            let link = self.versions.next[before as usize];
            let key = self.versions.key(*version);
            if let Some((writer, _)) = replaced.filter(|(_, commit)| is_in_the_way(*commit)) {
                violations.push(Anomaly::of_clock(Clock::Write, Some(key), [txn, writer]));
            } else if link != NONE && link != *version {
                let all = [Some(txn), self.versions.writer(link), self.versions.witness(key)];
                let all = all.into_iter().flatten();
                violations.push(Anomaly::of_clock(Clock::List, Some(key), all));
            }
        }
        violations
    }

    /// The reads that saw another version than the newest one.
    fn reads(&self, next: &[Version], ordered: &[(u32, Moment, Version)]) -> Vec<Anomaly> {
        let mut violations = Vec::new();
        let versions = self.versions;
        for (read, seen) in versions.accesses.reads.iter().zip(&versions.seen) {
            let commit = self.commits[read.txn as usize];
            let view = if read.at_commit { commit } else { self.starts[read.txn as usize] };
            let until = if read.holds { commit } else { view };
            if *seen == NONE {
                if !matches!(read.saw, Saw::List { .. }) {
                    let is_seen = |value| read.saw == Saw::Unsaid || read.saw == Saw::Value(value);
                    let since = ordered.partition_point(|it| (it.0, it.1) < (read.key, view));
                    let (earlier, later) = ordered.split_at(since);
                    let newest = earlier.last().filter(|(key, ..)| *key == read.key);
                    let last = |version: Version| versions.accesses.writes[version as usize].last;
                    let there = newest.map_or(0, |(.., version)| last(*version));
                    // A commit at the moment of the read may have come before it.
                    let is_at_once =
                        |it: &&(u32, Moment, Version)| (it.0, it.1) == (read.key, view);
                    let mut at_once = later.iter().take_while(is_at_once);
                    let is_others = |it| versions.writer(it) != Some(read.txn);
                    let is_there = is_seen(there)
                        || at_once.any(|(.., it)| is_others(*it) && is_seen(last(*it)));
                    let writer = newest.and_then(|(.., version)| versions.writer(*version));
                    // A key that is held must stay as it was seen.
                    let is_held = |it: &&(u32, Moment, Version)| it.0 == read.key && it.1 < until;
                    let held = later.iter().take_while(is_held);
                    let meanwhile = held
                        .filter_map(|(.., version)| versions.writer(*version))
                        .find(|writer| *writer != read.txn);
                    if !is_there || meanwhile.is_some() {
                        let both = std::iter::once(read.txn).chain(meanwhile.or(writer));
                        let clock = if is_there { Clock::Lock } else { Clock::Read };
                        violations.push(Anomaly::of_clock(clock, Some(read.key), both));
                    }
                }
                continue;
            }
            let writer = versions.writer(*seen);
            let is_too_early = writer.is_some_and(|writer| self.commits[writer as usize] > view);
            let newer = versions.writer(next[*seen as usize]).filter(|newer| *newer != read.txn);
            let newer = newer.filter(|newer| self.commits[*newer as usize] < until);
            if is_too_early || newer.is_some() {
                let all = [Some(read.txn), newer, writer].into_iter().flatten();
                violations.push(Anomaly::of_clock(Clock::Read, Some(read.key), all));
            }
        }
        violations
    }
}
