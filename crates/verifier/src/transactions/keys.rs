//! The rules that concern one key at a time.
//!
//! In: transactions with [simple steps](super::steps). Out: nothing, or the first error.

use std::collections::{BTreeMap, BTreeSet, HashMap};

use histories::{Key, Mode, Seen, Step, Value};

use super::{Transactions, Txn};

/// A timestamp, and the order within it: a locking read, a commit, a start.
pub(super) type Moment = (u64, u8);
/// Twice the number of a version, less one for its write; and the event of the transaction.
type Access = (u64, u64);

impl Transactions {
    /// Checks that no optimistic transaction wrote or locked a key across the commit of a lock on it.
    pub(super) fn respect_locks(&self) -> Result<(), String> {
        let mut locks: BTreeSet<(&Key, u64)> = BTreeSet::new();
        for txn in self.0.values() {
            let locked =
                txn.steps.iter().filter(|it| matches!(it.0, Step::Lock(_) | Step::ReadLocked(_)));
            locks.extend(locked.filter_map(|(step, _)| Some((step.key(), txn.commit_ts?))));
        }
        for (event, txn) in &self.0 {
            let (Some(start), Some(commit)) = (txn.start_ts, txn.commit_ts) else { continue };
            let is_locked = |key| {
                let next = locks.range((key, start.saturating_add(1))..).next();
                next.is_some_and(|next| *next < (key, commit))
            };
            if txn.exclusive().any(is_locked) {
                return Err(format!("the transaction of event {event} ignored a lock"));
            }
        }
        Ok(())
    }

    /// Checks that transactions with one start timestamp saw the same value of each key.
    pub(super) fn share_snapshots(&self) -> Result<(), String> {
        let mut seen = HashMap::new();
        for (event, txn) in &self.0 {
            for (moment, key, value) in txn.timed_reads().filter(|(moment, ..)| moment.1 == 2) {
                if *seen.entry((moment, key)).or_insert(value) != value {
                    return Err(format!(
                        "the transaction of event {event} saw a different value than another \
                         transaction with the same timestamp"
                    ));
                }
            }
        }
        Ok(())
    }

    /// Checks that along an order, which was walked before, the accesses to each key that was read
    /// at the maximum timestamp meet its versions in the order of real time.
    pub(super) fn are_linearizable_by_key(&self, order: &[u64]) -> Result<(), String> {
        let keys = self.0.values().filter_map(Txn::latest_key);
        // The number of writes so far, and the accesses.
        let mut keys: HashMap<&Key, (u64, Vec<Access>)> =
            keys.map(|key| (key, Default::default())).collect();
        let mut begun = BTreeSet::new();
        for event in order {
            let (txn, at_commit) = (&self.0[event], !begun.insert(event));
            for (key, _) in txn.reads(at_commit) {
                if let Some((writes, accesses)) = keys.get_mut(key) {
                    accesses.push((2 * *writes, *event));
                }
            }
            for key in txn.writes().filter(|_| at_commit).collect::<BTreeSet<_>>() {
                if let Some((writes, accesses)) = keys.get_mut(key) {
                    *writes += 1;
                    accesses.push((2 * *writes - 1, *event));
                }
            }
        }
        for (_, accesses) in keys.values() {
            let mut now = 0;
            for equal in accesses.chunk_by(|a, b| a.0 == b.0) {
                let txns = || equal.iter().map(|(_, event)| (event, &self.0[event]));
                if let Some((event, _)) =
                    txns().find(|(_, txn)| txn.returned.is_some_and(|it| it < now))
                {
                    return Err(format!(
                        "the transaction of event {event} completed before an older version of its \
                         key was accessed"
                    ));
                }
                let fresh = txns().filter(|(_, txn)| !matches!(txn.mode, Mode::Stale(_)));
                now = fresh.map(|(_, txn)| txn.invoked).fold(now, u64::max);
            }
        }
        Ok(())
    }
}

impl Txn {
    /// The key of a read at the maximum timestamp.
    pub(super) fn latest_key(&self) -> Option<&Key> {
        self.steps.first().filter(|_| self.mode == Mode::Latest).map(|(step, _)| step.key())
    }

    /// The known reads of other transactions' writes at its start, or those at its commit.
    fn reads(&self, at_commit: bool) -> impl Iterator<Item = (&Key, &Seen)> {
        // True for a key that it replaced, false for one that it appended to.
        let mut own: BTreeMap<&Key, bool> = BTreeMap::new();
        self.steps.iter().filter_map(move |(step, seen)| {
            if step.is_write() {
                *own.entry(step.key()).or_default() |= !matches!(step, Step::Append(..));
            }
            let own = own.get(step.key());
            let is_locked = matches!(step, Step::ReadLocked(_)) || own.is_some();
            let is_now = (self.mode == Mode::Pessimistic && is_locked) == at_commit;
            (is_now && own != Some(&true)).then_some((step.key(), seen.as_ref()?))
        })
    }

    /// The reads of single values whose moment is known.
    pub(super) fn timed_reads(&self) -> impl Iterator<Item = (Moment, &Key, Option<&Value>)> {
        let moments =
            [(false, self.start_ts.map(|ts| (ts, 2))), (true, self.commit_ts.map(|ts| (ts, 0)))];
        moments.into_iter().flat_map(|(at_commit, moment)| {
            self.reads(at_commit).filter_map(move |(key, seen)| match seen {
                Seen::Value(value) => Some((moment?, key, value.as_ref())),
                Seen::List(_) | Seen::Pairs(_) => None,
            })
        })
    }

    /// Returns true if its start or commit must wait for the start or commit of another
    /// transaction, because one of the two is a read at the maximum timestamp and both access its key.
    pub(super) fn follows(&self, at_commit: bool, other: &Self, other_at_commit: bool) -> bool {
        let Some(key) = self.latest_key().or(other.latest_key()) else { return false };
        let accesses = |txn: &Self, at_commit: bool| {
            txn.reads(at_commit).any(|(of, _)| of == key)
                || at_commit && txn.writes().any(|of| of == key)
        };
        other.returned.is_some_and(|returned| returned < self.invoked)
            && !matches!(self.mode, Mode::Stale(_))
            && accesses(self, at_commit)
            && accesses(other, other_at_commit)
    }
}
