//! Explains the anomalies of transactions. They are one failure, because the name of an anomaly
//! depends on which transactions happened to run.

use crate::{
    Explanation, Part, Server, Step,
    contrast::Tally,
    evidence,
    scene::{Scene, Sighting, spread},
    words::{counted, listed},
};
use checker::{Anomalous, DependencyKind};
use findings::Kind;
use histories::{
    EventRef, Key, Operation, OperationRef, OutcomeRef, Process, What, WhatRef, jsonl::Text,
};
use std::collections::{BTreeMap, BTreeSet};

/// The size of the sample of reads.
const READS_MAX: usize = 400;

/// An even sample of the reads in transactions, each with the last write of its key.
#[derive(Debug, Default)]
pub struct TransactionReads {
    open: BTreeMap<Process, u64>,
    last_writes: BTreeMap<Key, u64>,
    /// The key, and the events that invoked its writer and its reader.
    sample: Vec<(Key, u64, u64)>,
    reads: u64,
    halvings: u32,
}

impl TransactionReads {
    /// Takes the next event of a history.
    pub fn observe(&mut self, event: EventRef<'_>) {
        match event.what {
            WhatRef::Invoke(OperationRef::Other(Operation::Transaction(_))) => {
                self.open.insert(event.process, event.index);
            }
            WhatRef::Complete(OperationRef::Other(Operation::Transaction(it)), outcome) => {
                let (Some(own), OutcomeRef::Ok(_)) = (self.open.remove(&event.process), outcome)
                else {
                    return;
                };
                if let Some(step) = it.steps.iter().find(|it| it.is_read()) {
                    self.read(step.key(), own);
                }
                let written = it.steps.iter().filter(|it| it.is_write());
                self.last_writes.extend(written.map(|it| (it.key().clone(), own)));
            }
            _ => {}
        }
    }

    fn read(&mut self, key: &Key, reader: u64) {
        let Some(writer) = self.last_writes.get(key) else { return };
        self.reads += 1;
        if self.reads.trailing_zeros() >= self.halvings {
            self.sample.push((key.clone(), *writer, reader));
        }
        if self.sample.len() == 2 * READS_MAX {
            self.sample = self.sample.drain(..).step_by(2).collect();
            self.halvings += 1;
        }
    }
}

pub(crate) fn explain(scene: &Scene<'_>) -> Option<Explanation> {
    let case = scene.case;
    let verdict = case.checked.transactions.as_ref()?;
    let ranked = verdict.ranked();
    let (first, mut seen) = (*ranked.first()?, BTreeSet::new());
    let kinds = ranked.iter().filter(|it| seen.insert(it.kind));
    let titles: Vec<String> = kinds.map(|it| verdict.title(it.kind)).collect();
    let findings = case.anomalies.iter().chain(&case.others);
    let findings = findings.filter(|it| matches!(it.kind, Kind::Isolation | Kind::Invariant));
    let mut explanation = Explanation {
        name: first.kind.name(),
        headline: format!(
            "{} among {}",
            listed(&titles),
            counted(verdict.committed as usize, "transaction")
        ),
        findings: findings.map(|it| it.identity.clone()).collect(),
        sentence: first.counterexample.sentence.clone(),
        operations: ["txn".into()].into(),
        ..Explanation::default()
    };
    let Some(example) = sighting(scene, first) else { return Some(explanation) };
    explanation.key = Some(Text(example.key.into()));
    explanation.example = steps(scene, first, &example);
    let wrong = Tally::of(scene, ranked.iter().filter_map(|it| sighting(scene, it)));
    let involved: BTreeSet<_> =
        ranked.iter().flat_map(|it| &it.counterexample.operations).collect();
    let others =
        spread(&case.transaction_reads.sample, READS_MAX).filter(|it| !involved.contains(&it.2));
    let correct = Tally::of(
        scene,
        others.filter_map(|(key, write, read)| pair(scene, key, Some(*write), *read)),
    );
    let comparison = evidence::Comparison {
        differences: &wrong.against(&correct),
        wrong: &wrong,
        correct: &correct,
        nouns: ["wrong read", "conflicting write"],
        is_loss: false,
    };
    evidence::add(scene, &mut explanation, &example, &comparison);
    Some(explanation)
}

fn pair<'a>(
    scene: &Scene<'a>,
    key: &'a [u8],
    write: Option<u64>,
    read: u64,
) -> Option<Sighting<'a>> {
    let request = |event| Some(scene.request(key, scene.case.timeline.operation(event)?));
    Some(Sighting { key, read: request(read)?, write: write.and_then(request), confirmed: None })
}

/// The transaction that missed a write, or else the observer and the last other writer of its key.
fn sighting<'a>(scene: &Scene<'a>, anomaly: &'a Anomalous) -> Option<Sighting<'a>> {
    let found = &anomaly.counterexample;
    let event = |number: usize| found.operations.get(number.checked_sub(1)?).copied();
    let missed = anomaly.cycle.iter().filter(|it| it.kind == DependencyKind::Rw);
    let missed = missed.max_by_key(|it| (event(it.from) == found.about, it.from));
    if let Some((edge, key)) = missed.and_then(|it| Some((it, it.key.as_ref()?))) {
        return pair(scene, &key.0, event(edge.to), event(edge.from)?);
    }
    let requests = found.events.iter().filter_map(|it| match &it.what {
        What::Invoke(Operation::Transaction(it)) => Some(&it.steps),
        _ => None,
    });
    let all: Vec<_> = found.operations.iter().copied().zip(requests).collect();
    let (observer, steps) = *all.iter().max_by_key(|it| Some(it.0) == found.about)?;
    let keys: BTreeSet<&Key> = steps.iter().map(histories::Step::key).collect();
    let conflict = all.iter().rev().filter(|it| it.0 != observer).find_map(|(event, steps)| {
        Some((*event, steps.iter().find(|it| it.is_write() && keys.contains(it.key()))?.key()))
    });
    let key = conflict.map(|it| it.1).or(keys.first().copied())?;
    pair(scene, key, conflict.map(|it| it.0), observer)
}

fn steps(scene: &Scene<'_>, anomaly: &Anomalous, example: &Sighting<'_>) -> Vec<Step> {
    let parts = example.write.iter().map(|it| (Part::Conflict, it));
    let steps = parts.chain([(Part::FirstWrong, &example.read)]).filter_map(|(part, request)| {
        let it = scene.case.timeline.operation(request.operation)?;
        let place =
            anomaly.counterexample.operations.iter().position(|event| *event == it.event)?;
        let outcome = match it.outcome {
            timeline::Outcome::Ok => "",
            timeline::Outcome::Fail => " (failed)",
            timeline::Outcome::Info => " (unknown)",
        };
        Some(Step {
            part,
            operation: it.event,
            client: Some(it.client),
            text: format!("T{}{outcome}", place + 1),
            invoke_ns: it.invoke_ns,
            finish_ns: it.finish_ns.filter(|_| it.outcome != timeline::Outcome::Info),
            server: request.by.as_ref().map(Server::from),
        })
    });
    steps.collect()
}
