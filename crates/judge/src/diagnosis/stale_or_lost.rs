//! Tells stale reads during a fault from data loss.
//!
//! The checker calls a write lost, or a value resurrected, if two successive reads saw the older
//! state. A deposed leader serves many such reads although no data is lost. So a finding that met a
//! fault keeps its name only if the older state was also read after healing. The checker names only
//! the first reads, so the history is read again for later ones. No verdict changes.

use crate::measurements::fault_effect::FaultJudged;
use checker::{Content, Finding, FindingKind, FindingRole, HistoryVerdict, KeyCount};
use histories::{
    Answer, AnswerRef, EventRef, FaultStep, Key, Operation, OperationRef, OutcomeRef, Process,
    ReadError, Source, WhatRef,
};
use std::collections::{BTreeMap, BTreeSet};

/// The time after healing in which a store may not have heard from its peers yet.
const REJOIN_NS: u64 = 1_000_000_000;

/// Renames the findings whose older state was not read after healing.
pub(crate) fn rename(
    checked: &mut HistoryVerdict,
    faults: &[FaultJudged],
    open: impl FnOnce() -> Option<Source>,
) {
    let healings = healings(faults);
    let mut search = Search::default();
    for (index, finding) in checked.findings.iter().enumerate() {
        if let Some(it) = Unproven::of(index, finding, &healings) {
            search.unproven.entry(finding.key.0.clone()).or_default().push(it);
        }
    }
    if let Some(source) = (!search.unproven.is_empty()).then(open).flatten() {
        // If the file has changed since it was checked, findings only get the weaker name.
        let _ = source.visit(|event| {
            search.observe(event);
            Ok::<(), ReadError>(())
        });
    }
    checked.key_counts.iter().for_each(|scan| search.scanned(scan));
    for it in search.unproven.into_values().flatten() {
        let finding = &mut checked.findings[it.index];
        finding.kind = FindingKind::StaleRead;
        finding.sentence += " during a fault; no read after healing returned the older state";
    }
}

/// The beginning of each fault, in order, with the time at which all faults so far were healed.
fn healings(faults: &[FaultJudged]) -> Vec<(u64, u64)> {
    let faults = faults.iter().map(|fault| &fault.seen);
    // Churn cuts no store off, and by its end the key has long been overwritten.
    let faults = faults.filter(|fault| fault.requested().is_none_or(|it| !it.is_background()));
    let mut healings: Vec<_> = faults.map(|fault| (fault.begin_ns, fault.end_ns)).collect();
    healings.sort_unstable();
    let mut healed_ns = 0;
    for (_, end_ns) in &mut healings {
        healed_ns = healed_ns.max(*end_ns);
        *end_ns = healed_ns;
    }
    healings
}

/// A finding of data loss without a read after healing so far.
struct Unproven {
    index: usize,
    older: Content,
    /// When the newer state began to be written.
    replaced_ns: u64,
    healed_ns: u64,
    /// True once a client has tried to delete the key, which would explain its absence.
    may_be_deleted: bool,
}

impl Unproven {
    fn of(index: usize, finding: &Finding, healings: &[(u64, u64)]) -> Option<Self> {
        let is_loss = matches!(finding.kind, FindingKind::LostWrite | FindingKind::Resurrected);
        let read = finding.participant(FindingRole::Observer).filter(|_| is_loss)?;
        let finish_ns = read.finish_ns?;
        let begun = &healings[..healings.partition_point(|(begin_ns, _)| *begin_ns <= finish_ns)];
        let it = Self {
            index,
            older: read.found.clone()?,
            replaced_ns: finding.participant(FindingRole::NewerWrite)?.invoke_ns,
            healed_ns: begun.last()?.1,
            may_be_deleted: false,
        };
        let second = finding.participant(FindingRole::SawOlderToo).and_then(|it| it.finish_ns);
        (!it.is_healed_at(finish_ns.max(second.unwrap_or(0)), false)).then_some(it)
    }

    /// The final reads of a run wait for a healthy cluster, so they need no margin.
    fn is_healed_at(&self, at_ns: u64, is_final: bool) -> bool {
        at_ns > self.healed_ns.saturating_add(if is_final { 0 } else { REJOIN_NS })
    }

    fn is_older(&self, value: Option<&[u8]>, range_deleted_ns: Option<u64>) -> bool {
        match &self.older {
            Content::Value(older) => value == Some(&older.0),
            Content::Nothing => {
                value.is_none() && !self.may_be_deleted && range_deleted_ns < Some(self.replaced_ns)
            }
            Content::Something => false,
        }
    }
}

#[derive(Default)]
struct Search {
    unproven: BTreeMap<Key, Vec<Unproven>>,
    /// When the workload stopped, and the clients that have invoked something since.
    stopped_ns: Option<u64>,
    final_readers: BTreeSet<Process>,
    /// When the latest range delete was invoked. It may concern any key.
    range_deleted_ns: Option<u64>,
}

impl Search {
    fn observe(&mut self, event: EventRef<'_>) {
        if event.observed(&FaultStep::ClientsWork).is_some() {
            self.stopped_ns = Some(event.time_ns);
        }
        match event.what {
            WhatRef::Invoke(operation) => {
                self.final_readers.extend(self.stopped_ns.map(|_| event.process));
                self.note_delete(operation, event.time_ns);
            }
            WhatRef::Complete(operation, OutcomeRef::Ok(answer)) => {
                let when = (event.time_ns, self.final_readers.contains(&event.process));
                let range_deleted_ns = self.range_deleted_ns;
                for (key, value) in reads(operation, answer) {
                    self.prove(key, when, |it| it.is_older(value, range_deleted_ns));
                }
            }
            _ => {}
        }
    }

    fn note_delete(&mut self, operation: OperationRef<'_>, at_ns: u64) {
        let note = |it: &mut Unproven| it.may_be_deleted |= at_ns >= it.replaced_ns;
        let mut of = |key: &[u8]| self.unproven.get_mut(key).into_iter().flatten().for_each(note);
        match operation {
            OperationRef::Delete { key } => of(key),
            OperationRef::Other(Operation::BatchDelete { keys }) => {
                for key in keys {
                    of(key);
                }
            }
            OperationRef::Other(Operation::DeleteRange { .. }) => {
                self.range_deleted_ns = self.range_deleted_ns.max(Some(at_ns));
            }
            _ => {}
        }
    }

    /// Takes the keys that the checker found wrongly absent from a scan, or wrongly present.
    fn scanned(&mut self, scan: &KeyCount) {
        let when = (scan.finish_ns, self.stopped_ns.is_some_and(|it| it <= scan.invoke_ns));
        for (keys, state) in
            [(&scan.missing, Content::Nothing), (&scan.unexpected, Content::Something)]
        {
            for key in keys {
                self.prove(&key.0, when, |it| it.older == state);
            }
        }
    }

    fn prove(&mut self, key: &[u8], when: (u64, bool), is_older: impl Fn(&Unproven) -> bool) {
        if let Some(all) = self.unproven.get_mut(key) {
            all.retain(|it| !(it.is_healed_at(when.0, when.1) && is_older(it)));
        }
    }
}

/// The keys in a response, with their values.
fn reads<'a>(
    operation: OperationRef<'a>,
    answer: AnswerRef<'a>,
) -> Vec<(&'a [u8], Option<&'a [u8]>)> {
    match (operation, answer) {
        (OperationRef::Get { key }, AnswerRef::Got(value))
        | (OperationRef::Cas { key, .. }, AnswerRef::Cas { previous: value, .. }) => {
            vec![(key, value)]
        }
        (_, AnswerRef::Other(Answer::GotBatch(pairs))) => {
            pairs.iter().map(|(key, value)| (&key[..], value.as_deref())).collect()
        }
        (_, AnswerRef::Other(Answer::Scanned(pairs))) => {
            pairs.iter().map(|(key, value)| (&key[..], Some(&value[..]))).collect()
        }
        _ => Vec::new(),
    }
}
