//! Collects the operations of a history, and joins them with the run's other files.

use crate::timeline::{
    Checksum, Timeline, alignment,
    faults::Faults,
    key_space::KeySpace,
    logs,
    offsets::Offsets,
    operation::{Operation, Outcome, StoreAttempt},
    replay, requests,
    routes::Routes,
    samples::Samples,
    series::Series,
    units::MS,
};
use histories::{Attempt, EventRef, OperationRef, Process, WhatRef};
use proto::keys::KeyMode;
use run_directory::RunDirectory;
use rustc_hash::FxBuildHasher;
use std::collections::{BTreeSet, HashMap};

/// The number of keys whose regions are remembered from attempts.
const SERVED_KEYS_MAX: usize = 100_000;
const GAPS_MAX: usize = 20;

/// A timeline whose history is still being read.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct Recording {
    operations: Vec<Operation>,
    attempts: Vec<StoreAttempt>,
    /// The position of each client's open operation.
    open: HashMap<u64, usize, FxBuildHasher>,
    served: HashMap<Vec<u8>, Series<u64>, FxBuildHasher>,
    faults: Faults,
}

impl Recording {
    /// Takes the next event. A completion without its invocation is ignored, so callers can filter.
    pub fn observe(&mut self, event: EventRef<'_>, attempts: &[Attempt]) {
        match (event.what, event.process) {
            (WhatRef::FaultInvoke(step), _) => self.faults.observe(event.time_ns, step, false),
            (WhatRef::FaultComplete(step), _) => self.faults.observe(event.time_ns, step, true),
            (WhatRef::Invoke(operation), Process::Client(client)) => {
                self.open.insert(client, self.operations.len());
                self.operations.push(Operation::invoked(event, client, operation));
            }
            (WhatRef::Complete(request, outcome), Process::Client(client)) => {
                let Some(at) = self.open.remove(&client) else { return };
                self.note_region(request, attempts);
                self.operations[at].complete(event, outcome, attempts, &mut self.attempts);
            }
            (_, Process::Nemesis) => {}
        }
    }

    /// The number of operations so far.
    pub fn operation_count(&self) -> usize {
        self.operations.len()
    }

    /// Reads the logs and samples of the run, if the history has one.
    pub fn finish(self, run: Option<&RunDirectory>) -> Timeline {
        let Self { operations, attempts, served, faults, .. } = self;
        let Faults { mut facts, requests, skews, silences, gap, .. } = faults.finish();
        let mut gaps = Vec::from_iter(gap);
        let (mut uncertainty_ns, mut whole) = (0, BTreeSet::new());
        if let Some(run) = run {
            let samples = Samples::read(run);
            let (mut logged, offsets) =
                (logs::facts(run, &samples, &skews, &mut gaps), Offsets::read(run));
            gaps.extend(offsets.gap());
            let writes = operations.iter().filter(|it| it.outcome == Outcome::Ok && !it.is_read);
            let writes =
                writes.filter_map(|it| attempts.get(it.attempts.clone().next_back()? as usize));
            uncertainty_ns = alignment::align(
                &mut logged.facts,
                (&silences, writes.filter(|it| it.is_ok)),
                |store| logged.whole.contains(&store),
                offsets.uncertainty_ns(),
                &mut gaps,
            );
            if let ms @ 1.. = uncertainty_ns / MS {
                gaps.push(format!(
                    "the logs' clocks are uncertain by {ms} ms, as is the order of closer events"
                ));
            }
            let stores = logged.facts.iter().filter_map(|it| it.store);
            whole.extend(stores.filter(|it| logged.whole.contains(it)));
            facts.append(&mut logged.facts);
            facts.extend(samples.facts);
            gaps.extend(samples.gap);
        }
        replay::order(&mut facts);
        let checksums = Checksum::take_all(&mut facts);
        let (mut events, state) = replay::replay(&facts, &mut gaps);
        requests::attribute(&mut events, requests);
        let is_transactional = operations.iter().any(|it| it.name == "txn");
        let mode = if is_transactional { KeyMode::Transactional } else { KeyMode::Raw };
        let mut keys = KeySpace::of_attempts(served.into_iter().collect());
        if !keys.add_bounds(&facts, mode, run) {
            gaps.push("the run has too many splits and merges to follow".to_owned());
        }
        if gaps.len() > GAPS_MAX {
            let others = gaps.drain(GAPS_MAX - 1..).count();
            gaps.push(format!("the run's files have {others} more gaps"));
        }
        let routes = Routes::of(&operations, &events);
        Timeline {
            events,
            operations,
            attempts,
            keys,
            state,
            routes,
            checksums,
            gaps,
            logged: whole,
            uncertainty_ns,
        }
    }

    fn note_region(&mut self, request: OperationRef<'_>, attempts: &[Attempt]) {
        let Some(last) = attempts.last() else { return };
        if let (Some(key), Some(region), None) = (only_key(request), last.region, &last.error) {
            if let Some(regions) = self.served.get_mut(key) {
                regions.set(last.begin_ns, region);
            } else if self.served.len() < SERVED_KEYS_MAX {
                self.served.entry(key.to_vec()).or_default().set(last.begin_ns, region);
            }
        }
    }
}

fn only_key(operation: OperationRef<'_>) -> Option<&[u8]> {
    match operation {
        OperationRef::Get { key }
        | OperationRef::Put { key, .. }
        | OperationRef::Delete { key }
        | OperationRef::Cas { key, .. } => Some(key),
        OperationRef::Other(histories::Operation::Transaction(transaction)) => {
            let key = transaction.steps.first()?.key();
            let is_on_key =
                |it: &histories::Step| it.key() == key && !matches!(it, histories::Step::Scan(_));
            transaction.steps.iter().all(is_on_key).then_some(key)
        }
        OperationRef::Other(_) => None,
    }
}
