//! Reads of older state, and their names by the decision table in [the header](super).
//!
//! In: a read, and all calls on its key. Out: a finding, if newer state was there before the read
//! began.

use super::changes::{Change, is_only_writer};
use super::search::{Search, observes};
use crate::call::{ABSENT, Call, PRESENT, ValueId};
use crate::verdict::{Finding, FindingKind, FindingRole, OlderState};

/// The newer values by which a read of older state is named.
struct Newer<'a> {
    /// True for each value that came after the one read and was there before the read began.
    values: Vec<bool>,
    /// The value that was there first, and the one that was written last.
    first: Change<'a>,
    last: Change<'a>,
}

impl Newer<'_> {
    fn has(&self, value: ValueId) -> bool {
        (value as usize) < self.values.len() && self.values[value as usize]
    }
}

impl<'a> Search<'a> {
    /// Returns the values newer than the one a read found that were there before it began, or
    /// `None`.
    fn newer_than(&self, read: &Call) -> Option<Newer<'a>> {
        let since = self.older_since(read)?;
        let first = self.changes.first_after(read.expects, since)?;
        if first.there >= read.invoke {
            return None;
        }
        let later = self.changes.after(read.expects, since);
        let mut newer = Newer { values: Vec::new(), first, last: first };
        for change in later.filter(|it| it.there < read.invoke) {
            let value = change.writer.writes as usize;
            if value >= newer.values.len() {
                newer.values.resize(2 * value + 1, false);
            }
            newer.values[value] = true;
            if change.writer.invoke > newer.last.writer.invoke {
                newer.last = change;
            }
        }
        Some(newer)
    }

    /// The time after which every change is newer than the value that a read found.
    fn older_since(&self, read: &Call) -> Option<u64> {
        if read.expects != PRESENT {
            return self.there_by(read);
        }
        // A key-only scan: after its removal the key cannot have been there.
        let (s, f) = (read.invoke, read.finish);
        let removed = !read.is_unknown() && !self.presence.possibly(s, f);
        let removals = self.key.calls.iter().filter(|it| it.writes == ABSENT && it.finish < s);
        let last = removals.max_by_key(|it| it.finish).filter(|_| removed)?;
        Some(last.invoke - 1)
    }

    pub(super) fn is_of_older_state(&self, read: &Call) -> bool {
        if read.expects == PRESENT {
            return !read.is_unknown() && !self.presence.possibly(read.invoke, read.finish);
        }
        let first =
            self.there_by(read).and_then(|since| self.changes.first_after(read.expects, since));
        first.is_some_and(|change| change.there < read.invoke)
    }

    /// Names a read of older state.
    pub(super) fn older_state(&self, read: &Call) -> Option<Finding> {
        let Some(newer) = self.newer_than(read) else {
            return (read.expects == PRESENT).then(|| {
                let sentence = format!("{}: no client had written the key", self.names.long(read));
                self.finding(FindingKind::Phantom, read, &[], sentence)
            });
        };
        let calls = &self.key.calls;
        let (begun, later) = calls.split_at(calls.partition_point(|it| it.invoke <= read.finish));
        let is_newer = |call: &&Call| self.sees(call, &newer, read);
        let before = begun.iter().filter(is_newer).max_by_key(|it| it.finish);
        let afterwards = later.iter().find(is_newer);
        let too = if afterwards.is_none() { self.stayed(read, &newer) } else { None };
        let seen = OlderState {
            newer_seen_before: before.is_some(),
            newer_seen_afterwards: afterwards.is_some(),
            stayed: too.is_some(),
        };
        let kind = match seen {
            _ if !read.is_read() => FindingKind::LostUpdate,
            OlderState { stayed: false, .. } => FindingKind::StaleRead,
            OlderState { newer_seen_before: true, .. } => FindingKind::Resurrected,
            _ if newer.has(ABSENT) => FindingKind::Resurrected,
            _ => FindingKind::LostWrite,
        };
        let change = if kind == FindingKind::LostWrite { newer.last } else { newer.first };
        let stale_by_ns = read.invoke - change.there;
        let sentence = format!(
            "{}: that state had been overwritten {}earlier by {}, {}",
            self.names.long(read),
            self.history.lasting(stale_by_ns),
            self.names.long(change.writer),
            fate(seen)
        );
        let mut finding =
            self.finding(kind, read, &[(FindingRole::NewerWrite, change.writer)], sentence);
        let older = self.writers.get(&read.expects).copied().flatten();
        let others = [
            (FindingRole::OlderWrite, older.filter(|_| read.expects != ABSENT)),
            (FindingRole::SawNewerBefore, before),
            (FindingRole::SawNewerAfterwards, afterwards),
            (FindingRole::SawOlderToo, too),
        ];
        for (role, call) in others {
            finding.participants.extend(call.map(|call| self.participant(role, call)));
        }
        let stale_by_ns = (!self.history.lacks_times).then_some(stale_by_ns);
        Some(Finding { stale_by_ns, older_state: Some(seen), ..finding })
    }

    /// Returns true if a call saw newer state than a read found.
    fn sees(&self, call: &Call, newer: &Newer<'_>, read: &Call) -> bool {
        match call.expects {
            _ if call.event == read.event || call.is_unknown() => false,
            // The absence may be that of the beginning.
            ABSENT => {
                observes(call) && newer.has(ABSENT) && call.finish >= newer.first.writer.invoke
            }
            // The key was there, and nobody wrote it meanwhile: by the write that the read did not
            // see.
            PRESENT => {
                read.expects == ABSENT
                    && call.invoke > read.finish
                    && !self.written_between(read.invoke, call.finish, |put| put != ABSENT)
            }
            value => observes(call) && newer.has(value),
        }
    }

    /// Another read that saw the same older state, before or after this one, without anything
    /// between.
    fn stayed(&self, read: &Call, newer: &Newer<'_>) -> Option<&'a Call> {
        let seen = self.key.calls.iter().filter(|call| self.sees(call, newer, read));
        let last_seen = seen.map(|call| call.invoke).max().unwrap_or(0);
        let is_same = |call: &&Call| {
            call.expects == read.expects
                && (observes(call) || call.expects == PRESENT)
                && !call.is_unknown()
                && call.event != read.event
                && call.invoke > newer.first.there
                && call.finish >= last_seen
        };
        let same = || self.key.calls.iter().filter(is_same);
        let after = same().filter(|it| it.invoke > read.finish).min_by_key(|it| it.finish);
        let before = same().filter(|it| it.finish < read.invoke).max_by_key(|it| it.invoke);
        // A value was written once; absence and presence can be made again.
        let is_value = read.expects != ABSENT && read.expects != PRESENT;
        let counts = |writes: ValueId| !is_value || writes != read.expects;
        let after = after.filter(|it| !self.written_between(read.invoke, it.finish, counts));
        let before = before.filter(|it| !self.written_between(it.invoke, read.finish, counts));
        after.or(before)
    }

    /// Returns true if a write of such content may have taken effect in an interval. A write of
    /// unknown outcome may do so at any time from its invocation on, until its value was seen.
    fn written_between(&self, from: u64, to: u64, counts: impl Fn(ValueId) -> bool) -> bool {
        let overlapping = self.key.calls.iter().filter(|it| it.invoke <= to && from <= it.finish);
        let mut writes = overlapping.filter(|it| !it.is_read() && counts(it.writes));
        writes.any(|it| {
            let is_only = is_only_writer(&self.writers, it);
            let seen = self.first_seen.get(&it.writes).filter(|_| is_only && it.writes != ABSENT);
            seen.is_none_or(|first| from <= first.finish)
        })
    }
}

pub(super) fn fate(seen: OlderState) -> &'static str {
    match seen {
        OlderState { newer_seen_afterwards: true, .. } => {
            "and the newer state was seen again later"
        }
        OlderState { newer_seen_before: true, stayed: true, .. } => {
            "and the newer state had been seen before but then disappeared"
        }
        OlderState { newer_seen_before: true, .. } => "and the newer state had already been seen",
        OlderState { stayed: true, .. } => "which was never seen, and the older state persisted",
        _ => "which no client had seen yet",
    }
}
