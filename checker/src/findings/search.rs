//! Looks for the anomalies of one key.
//!
//! In: an invalid key. Out: its findings, at most one of a kind for a value observed, in the order
//! of time. Older state is named in [`super::older_state`].

use std::collections::{BTreeMap, BTreeSet};

use histories::{import::INITIAL_CLIENT, jsonl::Text};

use super::changes::{Changes, is_only_writer, there_by};
use super::older_state::fate;
use crate::call::{ABSENT, ANYTHING, Call, IMPOSSIBLE, NOTHING, PRESENT, UNLIKE, ValueId};
use crate::counterexample::Names;
use crate::history::History;
use crate::key_history::KeyHistory;
use crate::presence::Presence;
use crate::verdict::{
    CallKind, Content, Counterexample, Finding, FindingKind, FindingRole, Participant,
};

/// The most findings that are named for a key.
const FINDINGS_MAX: usize = 10;
/// The most reads of older state that are examined for one key: each costs a look at all calls.
const LOOKS_MAX: usize = 200;

/// Names the anomalies of an invalid key.
pub(crate) fn findings(history: &History, key: &KeyHistory) -> Vec<Finding> {
    let search = Search::new(history, key);
    let mut found = search.two_winners();
    let mut reported: BTreeSet<(FindingKind, ValueId)> = BTreeSet::new();
    reported.extend(search.twice_replaced.keys().map(|value| (FindingKind::LostUpdate, *value)));
    let mut newest_read: BTreeMap<u32, &Call> = BTreeMap::new();
    let mut looks = 0;
    for read in key.calls.iter().filter(|call| observes(call) || call.expects == PRESENT) {
        let mut anomalies = Vec::new();
        if observes(read) {
            anomalies.extend(search.without_writer(read));
            anomalies.extend(search.backwards(read, &mut newest_read));
        }
        if looks < LOOKS_MAX && search.is_of_older_state(read) {
            looks += 1;
            anomalies.splice(0..0, search.older_state(read));
        }
        for finding in anomalies {
            if reported.insert((finding.kind, read.expects)) {
                found.push(finding);
            }
        }
        if found.len() >= FINDINGS_MAX {
            break;
        }
    }
    found.sort_by_key(|finding| finding.invoke_ns);
    found
}

/// Names the stale read of a counterexample. Where values repeat, only that part of a key's calls
/// tells which write a read saw.
pub(crate) fn stale_reads_in(
    history: &History,
    key: &KeyHistory,
    found: &Counterexample,
) -> Vec<Finding> {
    let events: BTreeSet<u64> = found.operations.iter().copied().collect();
    let calls = key.calls.iter().filter(|it| it.finish == 0 || events.contains(&it.event.into()));
    let (number, values) = (key.number, key.values);
    let part = KeyHistory { key: key.key.clone(), number, values, ..KeyHistory::default() };
    let part = KeyHistory { calls: calls.copied().collect(), ..part };
    let is_it = |finding: &Finding| {
        finding.kind == FindingKind::StaleRead && finding.operations.last() == found.about.as_ref()
    };
    // The part says nothing about who else saw the newer value.
    let stale = findings(history, &part).into_iter().filter(is_it).map(|mut finding| {
        let others = finding.older_state.take().map_or(0, |seen| ", ".len() + fate(seen).len());
        finding.sentence.truncate(finding.sentence.len() - others);
        finding
    });
    stale.collect()
}

/// Returns true if a call saw a value or absence.
pub(super) fn observes(call: &Call) -> bool {
    !call.is_unknown() && call.expects < PRESENT - 1 && call.writes != UNLIKE
}

pub(super) struct Search<'a> {
    pub(super) history: &'a History,
    pub(super) key: &'a KeyHistory,
    pub(super) names: Names<'a>,
    /// The writer of each value; `None` if several calls may have written what was seen. A write
    /// that began after the last look at its value does not count.
    pub(super) writers: BTreeMap<ValueId, Option<&'a Call>>,
    /// For each value, the call that saw it and returned first.
    pub(super) first_seen: BTreeMap<ValueId, &'a Call>,
    pub(super) changes: Changes<'a>,
    pub(super) presence: Presence,
    /// Values that were there only once, and that two CAS replaced.
    twice_replaced: BTreeMap<ValueId, [&'a Call; 2]>,
}

impl<'a> Search<'a> {
    fn new(history: &'a History, key: &'a KeyHistory) -> Self {
        let mut writers: BTreeMap<ValueId, Option<&Call>> = BTreeMap::new();
        let mut first_seen: BTreeMap<ValueId, &Call> = BTreeMap::new();
        let mut last_seen: BTreeMap<ValueId, u64> = BTreeMap::new();
        // A CAS of unknown outcome may have looked at its value at any later time.
        for call in key.calls.iter().filter(|call| observes(call) || call.is_unknown()) {
            let last = last_seen.entry(call.expects).or_default();
            *last = call.finish.max(*last);
        }
        for call in &key.calls {
            if !call.is_read() {
                let was_seen = last_seen.get(&call.writes).is_some_and(|last| call.invoke <= *last);
                let writer = writers.entry(call.writes).or_insert(Some(call));
                *writer = writer.filter(|writer| std::ptr::eq(*writer, call) || !was_seen);
            }
            if observes(call) {
                let first = first_seen.entry(call.expects).or_insert(call);
                if call.finish < first.finish {
                    *first = call;
                }
            }
        }
        let replaced = replaced(&key.calls, &writers, &first_seen);
        let changes = Changes::of(&key.calls, &writers, &first_seen, &replaced);
        let (names, presence) = (Names::new(history, key), Presence::of(&key.calls));
        let pairs = replaced.into_iter();
        let twice_replaced =
            pairs.filter_map(|(value, by)| Some((value, [*by.first()?, *by.get(1)?]))).collect();
        Self { history, key, names, writers, first_seen, changes, presence, twice_replaced }
    }

    fn two_winners(&self) -> Vec<Finding> {
        let finding = |[first, second]: &[&Call; 2]| {
            let sentence = format!(
                "{} and {} both replaced {}, which was written only once",
                self.names.long(first),
                self.names.long(second),
                self.names.value(first.expects)
            );
            self.finding(
                FindingKind::LostUpdate,
                second,
                &[(FindingRole::OtherCas, first)],
                sentence,
            )
        };
        self.twice_replaced.values().take(FINDINGS_MAX).map(finding).collect()
    }

    fn without_writer(&self, read: &Call) -> Option<Finding> {
        if read.expects == ABSENT {
            return None;
        }
        let read_text = self.names.long(read);
        if let Some(writer) = self.writers.get(&read.expects) {
            let writer = writer.filter(|writer| read.finish < writer.invoke)?;
            let sentence = format!(
                "{read_text}: that value had not been written yet; {} began later",
                self.names.long(writer)
            );
            let writer = [(FindingRole::NewerWrite, writer)];
            return Some(self.finding(FindingKind::Phantom, read, &writer, sentence));
        }
        let failed = self.key.failed.iter().find(|failed| failed.writes == read.expects);
        Some(match failed {
            None => {
                let alike = self.alike(read).map(|write| (FindingRole::OlderWrite, write));
                let hint =
                    alike.map(|(_, it)| format!("; {} wrote another type", self.names.long(it)));
                let hint = hint.unwrap_or_default();
                let sentence = format!("{read_text}: no client wrote that value{hint}");
                self.finding(FindingKind::Phantom, read, alike.as_slice(), sentence)
            }
            Some(failed) => {
                let sentence = format!(
                    "{read_text}: the only write of that value, {}, was reported as failed",
                    self.names.long(failed)
                );
                self.finding(
                    FindingKind::Dirty,
                    read,
                    &[(FindingRole::FailedWrite, failed)],
                    sentence,
                )
            }
        })
    }

    /// The last write before a read's end whose value differs only in type from the one read, as
    /// `"12"` does from `12`.
    fn alike(&self, read: &Call) -> Option<&'a Call> {
        let bare = |value: ValueId| match self.names.bytes(value) {
            [b'"', bare @ .., b'"'] | [b':', bare @ ..] | [bare @ .., b'.', b'0'] | bare => bare,
        };
        let writes = self.key.calls.iter().filter(|it| !it.is_read() && it.invoke <= read.finish);
        let mut writes = writes.filter(|it| self.history.has_literal_values && it.writes != ABSENT);
        writes.rfind(|it| bare(it.writes) == bare(read.expects))
    }

    /// The time by which the value that a read saw was certainly there.
    pub(super) fn there_by(&self, read: &Call) -> Option<u64> {
        if read.expects == ABSENT {
            // Absence counts as a value only where the key was certainly there before.
            let certainly = self.presence.certainly(read.invoke, read.finish);
            return certainly.then(|| self.presence.last_removal(read.finish).unwrap_or(0));
        }
        self.writers.get(&read.expects).copied().flatten()?;
        Some(there_by(read.expects, &self.writers, &self.first_seen))
    }

    fn backwards(&self, read: &'a Call, newest: &mut BTreeMap<u32, &'a Call>) -> Option<Finding> {
        let written = self.there_by(read)?;
        let invoked = |read: &Call| {
            self.writers.get(&read.expects).copied().flatten().map_or(0, |writer| writer.invoke)
        };
        let before = newest.entry(read.client).or_insert(read);
        if written < invoked(before) && before.finish < read.invoke {
            let sentence = format!(
                "{} saw an older value than the same client's earlier {}",
                self.names.long(read),
                self.names.long(before)
            );
            let before = [(FindingRole::SawNewerBefore, *before)];
            return Some(self.finding(FindingKind::NonMonotonicRead, read, &before, sentence));
        }
        if invoked(read) > invoked(before) {
            *before = read;
        }
        None
    }

    /// Builds a finding that these calls show, the observer last.
    pub(super) fn finding(
        &self,
        kind: FindingKind,
        observer: &Call,
        others: &[(FindingRole, &Call)],
        sentence: String,
    ) -> Finding {
        let invoke_ns = observer.invoke.saturating_sub(1);
        let clashing = others.iter().map(|(_, call)| *call).chain([observer]);
        let participants =
            std::iter::once((FindingRole::Observer, observer)).chain(others.iter().copied());
        Finding {
            kind,
            key: Text(self.key.key.clone()),
            invoke_ns,
            stale_by_ns: None,
            older_state: None,
            sentence,
            operations: clashing.map(|call| u64::from(call.event)).collect(),
            participants: participants.map(|(role, call)| self.participant(role, call)).collect(),
            faults: self.history.faults.in_force(invoke_ns, observer.finish - 1),
        }
    }

    pub(super) fn participant(&self, role: FindingRole, call: &Call) -> Participant {
        let content = |value: ValueId| match value {
            ABSENT => Content::Nothing,
            PRESENT => Content::Something,
            value => Content::Value(Text(self.names.bytes(value).to_vec())),
        };
        // An answer that contradicts itself says nothing.
        let found =
            (call.expects != ANYTHING && call.expects != IMPOSSIBLE).then_some(call.expects);
        Participant {
            role,
            operation: u64::from(call.event),
            client: if self.history.is_initial(call) {
                INITIAL_CLIENT.cast_signed()
            } else {
                self.history.client(call.client)
            },
            call: kind(call),
            invoke_ns: call.invoke.saturating_sub(1),
            finish_ns: (!call.is_unknown()).then(|| call.finish.saturating_sub(1)),
            found: found.filter(|_| !call.is_unknown()).map(content),
            wrote: (!call.is_read()).then(|| content(call.writes)),
        }
    }
}

pub(crate) fn kind(call: &Call) -> CallKind {
    match (call.expects, call.writes) {
        (PRESENT, NOTHING) => CallKind::ScanKeys,
        (_, UNLIKE) => CallKind::Cas,
        (_, NOTHING) => CallKind::Get,
        (ANYTHING, ABSENT) => CallKind::Delete,
        (ANYTHING, _) => CallKind::Put,
        (_, ABSENT) => CallKind::Expiry,
        _ => CallKind::Cas,
    }
}

/// The CAS that replaced values that were there at most once, by these values.
fn replaced<'a>(
    calls: &'a [Call],
    writers: &BTreeMap<ValueId, Option<&Call>>,
    first_seen: &BTreeMap<ValueId, &Call>,
) -> BTreeMap<ValueId, Vec<&'a Call>> {
    let took_effect = |call: &Call| {
        !call.is_unknown() || is_only_writer(writers, call) && first_seen.contains_key(&call.writes)
    };
    let was_there_once = |value: ValueId| match writers.get(&value) {
        None => value == ABSENT,
        Some(writer) => value != ABSENT && writer.is_some(),
    };
    let mut replaced: BTreeMap<ValueId, Vec<&Call>> = BTreeMap::new();
    let swapped = calls.iter().filter(|call| kind(call) == CallKind::Cas && !call.is_read());
    for call in swapped.filter(|call| call.expects != call.writes && took_effect(call)) {
        if was_there_once(call.expects) {
            replaced.entry(call.expects).or_default().push(call);
        }
    }
    replaced
}
