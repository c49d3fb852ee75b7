//! Settling: judging transactions by their timestamps while more of them still come, and forgetting
//! them, so that a long history takes memory for its keys.
//!
//! In: the transactions so far, and a time before which nothing more begins. Out: fewer of them,
//! and versions that stand for the others. Only what is right is forgotten. Whatever is wrong or in
//! doubt ends the settling. If something was forgotten before, the history must be read again.
//!
//! # Why it is right
//!
//! The *cut* is the latest timestamp of those who had ended by that time, less the age that stale
//! reads may have. A later transaction starts at the cut or after it, or breaks a promise; then the
//! history is read again. So whatever has a timestamp before the cut is known, and what was judged
//! of it is final:
//!
//! - A transaction that committed before the cut is judged, counted and forgotten. One that started
//!   before it and committed later is judged too, but stays whole. All others are judged *later*:
//!   they may have seen what is still open.
//! - Of its versions those stay that a transaction may see that is held or still to come: of each
//!   key the newest one before all their starts, and every later one. That newest one has the
//!   elements of all older versions of a list. If a write of unknown outcome may still turn up
//!   between two versions, they stay apart.
//! - A transaction of unknown outcome that somebody saw before the cut has a certain commit, and is
//!   forgotten like the others. One that nobody saw stays whole, with the earliest commit that the
//!   forgotten transactions allow. So it gets the commit that it would have in the whole history.
//! - Real time: the transaction whose timestamp gave the cut ended before all that are to come, and
//!   stays. So they have to start after it, and thus after all that are forgotten.
//!
//! A value that is seen after it was forgotten reads as one that nobody wrote, which is as wrong.
//! If it was written again, it can only be of the new write, and the timestamps decide by that one.
//! So a few histories with repeated values are valid here that are undecided as a whole.

use histories::Committed;

use super::part::Part;
use super::recorded::{Act, Fate, Recorded, Settled, Txn, What};
use super::versions::Versions;
use super::versions::omitted::{Refinement, Round};
use super::{
    moment::{Moment, TS_MAX},
    skew,
    timestamps::{self, Judged, LOGICAL_BITS, Right},
    versions::accesses::{Kind, Wrote},
};
use crate::options::Options;
use crate::verdict::{Anomalous, Timestamps, TransactionsVerdict, Validity};

/// The memory of a typical scan, in steps.
const SCAN_STEPS: usize = 8;

impl Txn {
    /// The timestamp of its end: of a transaction that wrote nothing that of its start.
    fn end_ts(&self) -> Option<u64> {
        self.commit_ts.or(self.start_ts)
    }
}

impl Recorded {
    /// Returns true if something was forgotten.
    pub(crate) fn is_settled(&self) -> bool {
        self.settled.cut_ts > 0
    }

    /// The memory that is held, in steps. Four elements of lists take as much as one.
    pub(crate) fn held(&self) -> usize {
        self.acts.len() + self.lists.len() / 4 + self.scans.len() * SCAN_STEPS
    }

    pub(crate) fn key_count(&self) -> usize {
        self.key_count as usize
    }

    /// Returns true if a transaction that comes now is to be held. If it comes later than the cut
    /// allows, nothing is any more.
    pub(super) fn admits(&mut self, invoke: u64, fate: Fate, answer: Option<&Committed>) -> bool {
        let Settled { cut_ts, quiet, .. } = self.settled;
        let is_late = match fate {
            Fate::Committed => answer.and_then(|it| it.start_ts).is_none_or(|ts| ts < cut_ts),
            Fate::Unknown => invoke < quiet,
            _ => false,
        };
        if self.is_settled() && is_late {
            self.end_settling();
        }
        !(self.is_settled() && self.settled.is_over)
    }

    /// Judges and forgets as much as possible. Nothing that begins before `quiet` may come any
    /// more.
    pub(crate) fn settle(&mut self, quiet: u64) {
        if self.settled.is_over {
            return;
        }
        let Some(cut_ts) = self.next_cut(quiet) else { return self.end_settling() };
        let is_before = |txn: &Txn| txn.end_ts().is_some_and(|ts| ts < cut_ts);
        let is_judged = |txn: &Txn| {
            is_before(txn) || !txn.is_pessimistic && txn.start_ts.is_some_and(|ts| ts < cut_ts)
        };
        let committed = |txn: &&mut Txn| txn.fate == Fate::Committed;
        if cut_ts <= self.settled.cut_ts
            || !self.all.iter().any(|txn| txn.fate == Fate::Committed && is_before(txn))
        {
            return;
        }
        for txn in self.all.iter_mut().filter(committed).filter(|txn| !is_judged(txn)) {
            txn.fate = Fate::Later;
        }
        let before = std::mem::replace(&mut self.settled.cut_ts, cut_ts);
        let right = self.right();
        for txn in self.all.iter_mut().filter(|txn| txn.fate == Fate::Later) {
            txn.fate = Fate::Committed;
        }
        if let Some((versions, right)) = right {
            self.settled.quiet = quiet;
            self.forget(&versions, &right);
        } else {
            self.settled.cut_ts = before;
            self.end_settling();
        }
    }

    /// The verdict on a history of which something was forgotten. If it is not valid, the history
    /// must be read again.
    pub(super) fn judge_rest(&self, options: &Options) -> TransactionsVerdict {
        let right = if self.settled.is_over { None } else { self.right() };
        let Some((versions, right)) = right else {
            let undecided =
                "the history must be read again, without forgetting anything".to_owned();
            let (validity, undecided) = (Validity::Unknown, Some(undecided));
            return TransactionsVerdict { validity, undecided, ..TransactionsVerdict::default() };
        };
        let is_held =
            |(txn, is_committed): &(&Txn, &bool)| **is_committed && txn.fate != Fate::Settled;
        let held = self.all.iter().zip(&versions.is_committed).filter(is_held).count();
        let allowed = self.settled.allowed.clone().or_else(|| self.skew(&versions, &right));
        TransactionsVerdict {
            committed: self.settled.committed + held as u64,
            keys: u64::from(self.key_count),
            real_time: options.real_time,
            timestamps: Timestamps::Right,
            allowed: allowed.into_iter().collect(),
            ..TransactionsVerdict::default()
        }
    }

    fn end_settling(&mut self) {
        self.settled.is_over = true;
        if self.is_settled() {
            *self = self.of_same_keys();
        }
    }

    /// The timestamp at which whoever begins after `quiet` starts at the earliest; `None` if one is
    /// missing.
    fn next_cut(&mut self, quiet: u64) -> Option<u64> {
        let mut latest = 0;
        for txn in self.all.iter().filter(|txn| txn.fate == Fate::Committed) {
            txn.start_ts?;
            if txn.finish < quiet {
                latest = latest.max(txn.end_ts()?);
            }
            let age = u64::from(txn.stale_ms.unwrap_or(0)) << LOGICAL_BITS;
            self.settled.age = self.settled.age.max(age);
        }
        (latest < TS_MAX).then_some(latest.saturating_sub(self.settled.age))
    }

    /// The order of what is held, if it is right beyond doubt: in real time, which implies the
    /// order of each session.
    fn right(&self) -> Option<(Versions, Right)> {
        let versions = Versions::of(self, &[]);
        let accesses = &versions.accesses;
        let is_twice = |value: &u32| accesses.wrote[*value as usize] == Wrote::Many;
        // The reads that would be without meaning may be forgotten.
        let is_unclear =
            accesses.kinds.contains(&Kind::Mixed) || accesses.appended.iter().any(is_twice);
        if is_unclear || !versions.anomalies.is_empty() {
            return None;
        }
        let Judged::Right(right) = timestamps::judge(self, &versions, true) else { return None };
        let round = Refinement::default().check((self, &versions), &right.schedule, true);
        (round == Round::Confirmed).then_some((versions, right))
    }

    /// A write skew among transactions that are held whole.
    fn skew(&self, versions: &Versions, right: &Right) -> Option<Anomalous> {
        let is_whole = |txn: &u32| self.all[*txn as usize].fate != Fate::Settled;
        let skews = skew::find(self, versions, &right.next, false);
        skews.iter().filter(|it| it.txns.iter().all(is_whole)).find_map(|it| {
            let part = Part::of(self, versions, None, &it.txns.iter().copied().collect());
            let skew = super::judge(&part.recorded(), &Options::default())?.allowed.pop();
            skew.filter(|it| !it.counterexample.may_be_smaller)
        })
    }

    /// Forgets what was judged before the cut.
    fn forget(&mut self, versions: &Versions, right: &Right) {
        if self.settled.allowed.is_none() {
            self.settled.allowed = self.skew(versions, right);
        }
        let mut kept = self.of_same_keys();
        let (cut_ts, cut) = (kept.settled.cut_ts, kept.settled.cut());
        let mut first_ts = cut_ts;
        // For each key the earliest commit of a write that may still turn up.
        let mut open = vec![Moment::MAX; self.key_count as usize];
        for (number, txn) in self.all.iter().enumerate() {
            let is_committed = versions.is_committed[number];
            let is_kept = match txn.fate {
                Fate::Unknown if versions.accesses.writes_of(number as u32).is_empty() => continue,
                Fate::Unknown => !is_committed,
                Fate::Committed => txn.end_ts().is_some_and(|ts| ts >= cut_ts),
                _ => continue,
            };
            if is_kept {
                first_ts = first_ts.min(txn.start_ts.unwrap_or(cut_ts));
                let moment =
                    if txn.fate == Fate::Unknown { right.schedule.commits[number] } else { 0 };
                for write in versions.accesses.writes_of(number as u32).filter(|_| moment > 0) {
                    let earliest = &mut open[versions.accesses.writes[write as usize].key as usize];
                    *earliest = moment.min(*earliest);
                }
                kept.keep(self, Txn { moment, ..*txn }, self.acts(number));
            } else {
                kept.settled.committed += 1;
            }
        }
        for key in 0..self.key_count {
            let mut acts: Vec<Act> = Vec::new();
            let mut newest = None;
            let mut version = right.next[versions.first(key) as usize];
            while let Some(writer) = versions.writer(version) {
                let moment = right.schedule.commits[writer as usize];
                if moment >= cut {
                    break;
                }
                // Nobody sees a version any more that was replaced before all starts, and nothing
                // turns up between it and the next one.
                let is_needed = moment > 4 * first_ts + 2 || moment > open[key as usize];
                if let Some(txn) = newest.take_if(|_| is_needed) {
                    kept.keep(self, txn, &acts);
                    acts.clear();
                }
                let appended = versions.accesses.appended(version);
                if appended.is_empty() {
                    acts.clear();
                    let last = versions.accesses.writes[version as usize].last;
                    acts.push(Act { key, what: What::Write(last) });
                }
                acts.extend(appended.iter().map(|it| Act { key, what: What::Append(*it) }));
                newest = Some(Txn { fate: Fate::Settled, moment, ..self.all[writer as usize] });
                version = right.next[version as usize];
            }
            if let Some(txn) = newest {
                kept.keep(self, txn, &acts);
            }
        }
        *self = kept;
    }
}
