//! Checks that a transaction read a value that its key cannot have had at that timestamp.
//!
//! In: transactions with [simple steps](super::steps), and the reader. Out: nothing, or the reason why
//! its reads may be valid. One pass gathers what happened to all keys that it read.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use histories::{Key, Step, Value};

use super::keys::Moment;
use super::{Transactions, Txn};

/// The accesses to one key.
#[derive(Default)]
struct Past<'a> {
    /// The reads up to the moment in question, with what they saw.
    reads: Vec<(Moment, Option<&'a Value>)>,
    writes: Vec<Write<'a>>,
    is_list: bool,
}

/// A transaction's last write of a key.
struct Write<'a> {
    txn: &'a Txn,
    value: Option<&'a Value>,
    /// True if it read the key at the moment in question.
    has_read: bool,
}

impl Transactions {
    /// Checks that a transaction read a value that its key cannot have had at that timestamp.
    pub(crate) fn has_unexplained_read(&self, event: u64) -> Result<(), String> {
        let txn =
            self.0.get(&event).ok_or_else(|| format!("event {event} is not a transaction"))?;
        let mut reads: BTreeMap<Moment, BTreeSet<_>> = BTreeMap::new();
        for (moment, key, value) in txn.timed_reads() {
            reads.entry(moment).or_default().insert((key, value));
        }
        for (moment, reads) in reads {
            let mut pasts = reads.iter().map(|(key, _)| (*key, Past::default())).collect();
            self.add_steps(&mut pasts, moment);
            self.add_gaps(&mut pasts, moment);
            let too_late = self.first_return_since(moment);
            if reads.iter().any(|(key, value)| pasts[key].rules_out(*value, moment, too_late)) {
                return Ok(());
            }
        }
        Err(format!("the reads of the transaction of event {event} may be valid"))
    }

    fn add_steps<'a>(&'a self, pasts: &mut BTreeMap<&'a Key, Past<'a>>, moment: Moment) {
        for txn in self.0.values() {
            let mut read_then = BTreeSet::new();
            for (at, key, value) in txn.timed_reads().filter(|(at, ..)| *at <= moment) {
                let Some(past) = pasts.get_mut(key) else { continue };
                past.reads.push((at, value));
                if at == moment {
                    read_then.insert(key);
                }
            }
            let mut written = BTreeSet::new();
            for (step, _) in txn.steps.iter().rev().filter(|(step, _)| step.is_write()) {
                let Some(past) = pasts.get_mut(step.key()) else { continue };
                past.is_list |= matches!(step, Step::Append(..));
                if written.insert(step.key()) {
                    let has_read = read_then.contains(step.key());
                    past.writes.push(Write { txn, value: step.value(), has_read });
                }
            }
        }
    }

    /// Adds to each key the last scan up to a moment whose gap has it.
    fn add_gaps<'a>(&'a self, pasts: &mut BTreeMap<&'a Key, Past<'a>>, moment: Moment) {
        let starts = self.0.values().filter_map(|txn| Some(((txn.start_ts?, 2), txn)));
        let mut starts: Vec<(Moment, &Txn)> = starts.filter(|(at, _)| *at <= moment).collect();
        starts.sort_by_key(|(at, _)| Reverse(*at));
        let mut left: BTreeSet<&Key> = pasts.keys().copied().collect();
        for (at, txn) in starts {
            for gap in &txn.gaps {
                let later = left.range::<&Key, _>(&gap.start..).copied();
                let within = later.take_while(|key| gap.end.as_ref().is_none_or(|end| *key < end));
                let absent: Vec<&Key> = within.filter(|key| !gap.except.contains(*key)).collect();
                for key in absent {
                    left.remove(key);
                    pasts.entry(key).or_default().reads.push((at, None));
                }
            }
        }
    }

    /// The first return of a transaction of this moment or a later one. Whatever is invoked after it
    /// commits too late to be seen at that moment.
    fn first_return_since(&self, moment: Moment) -> u64 {
        let end = |txn: &Txn| txn.commit_ts.map(|ts| (ts, 1)).or(txn.start_ts.map(|ts| (ts, 2)));
        let later = self.0.values().filter(|txn| end(txn).is_some_and(|end| end >= moment));
        later.filter_map(|txn| txn.returned).min().unwrap_or(u64::MAX)
    }
}

impl Past<'_> {
    /// Returns true if the timestamps show that the key did not have a value at a moment.
    fn rules_out(&self, value: Option<&Value>, moment: Moment, too_late: u64) -> bool {
        if self.is_list {
            return false;
        }
        // The last moments at which the key was given this value, and at which it had another one.
        let mut given = value.is_none().then_some((0, 0));
        let mut other =
            self.reads.iter().filter(|(_, seen)| *seen != value).map(|(at, _)| *at).max();
        for write in &self.writes {
            let is_same = write.value == value;
            if write.txn.returned.is_none() {
                if is_same && write.txn.invoked <= too_late {
                    return false;
                }
                continue;
            }
            let Some(commit_ts) = write.txn.commit_ts else { return false };
            // A locking read may follow another transaction's commit of the same timestamp.
            if is_same && (commit_ts, 0) == moment && !write.has_read {
                return false;
            }
            if (commit_ts, 1) <= moment {
                let last = if is_same { &mut given } else { &mut other };
                *last = (*last).max(Some((commit_ts, 1)));
            }
        }
        given.is_none() || given < other
    }
}
