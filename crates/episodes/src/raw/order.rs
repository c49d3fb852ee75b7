//! Checks the reads that overlap writes against each other. The model has admitted each on its own.

use super::{
    Call, Cf,
    check::{Symptom, Violation},
    model::{Model, Seen, Version},
};
use histories::{Answer, Event, Operation, Outcome, Process, What};
use std::collections::{BTreeMap, BTreeSet};

/// The index of a read, that of the one version which fits its response, and that response.
type Read = (usize, usize, Seen);

/// What those reads saw of each key.
#[derive(Default)]
pub(super) struct Overlaps {
    reads: BTreeMap<(Cf, u32), Vec<Read>>,
}

impl Overlaps {
    pub fn note(&mut self, model: &Model<'_>, at: usize, key: u32, seen: Seen) {
        let read = &model.trace.calls[at];
        let all = model.until(read, key);
        let visible = all.len() - model.visible(read, key).len()..all.len();
        let mut fitting = visible.filter(|it| all[*it].admits(read, seen));
        if let (Some(only), None) = (fitting.next(), fitting.next()) {
            // A batch may name its key many times.
            let reads = self.reads.entry((model.cf(read), key)).or_default();
            reads.extend(Some((at, only, seen)).filter(|it| reads.last() != Some(it)));
        }
    }

    pub fn violations(&self, model: &Model<'_>) -> Vec<Violation> {
        let (mut found, mut checked, mut sides) = (Vec::new(), BTreeSet::new(), BTreeMap::new());
        for (&(_, key), reads) in &self.reads {
            // The keys of a batch mostly have the same history.
            let saw = |&(at, version, _): &Read| {
                let all = &model.until(&model.trace.calls[at], key)[version..];
                (at, all.len(), all[0].write.map(|it| it.time_us.start))
            };
            if !checked.insert(reads.iter().map(saw).collect::<Vec<_>>()) {
                continue;
            }
            let violation = |symptom, &(at, _, seen): &Read| Violation {
                symptom,
                call: Some(at),
                key: Some((key, seen)),
                known: None,
            };
            for read @ &(at, version, _) in reads {
                let call = &model.trace.calls[at];
                for (index, it) in model.until(call, key).iter().enumerate() {
                    let Some(write) = it.write.filter(|it| it.is_batch() && it.overlaps(call))
                    else {
                        continue;
                    };
                    let is_after = index <= version;
                    if *sides.entry((at, write.time_us.start)).or_insert(is_after) != is_after {
                        found.push(violation(Symptom::TornBatch, read));
                    }
                }
            }
            // Reads that see the versions in the order in which they began need no search.
            if !reads.is_sorted_by_key(|it| it.1) && !is_linearizable(model, key, reads) {
                let first =
                    (1..=reads.len()).find(|it| !is_linearizable(model, key, &reads[..*it]));
                found.extend(first.map(|it| violation(Symptom::NoOrder, &reads[it - 1])));
            }
        }
        found
    }
}

/// Has the checker decide a register whose values are the indexes of a key's versions.
fn is_linearizable(model: &Model<'_>, key: u32, reads: &[Read]) -> bool {
    let value = |version: usize| (version > 0).then(|| version.to_string().into_bytes());
    let until = reads.iter().map(|it| model.until(&model.trace.calls[it.0], key));
    let versions: &[Version<'_>] = until.max_by_key(|it| it.len()).unwrap_or_default();
    let key = || b"key".to_vec();
    let puts = versions.iter().enumerate().filter_map(|(at, it)| {
        Some((
            it.write?,
            Operation::Put { key: key(), value: value(at)?, ttl_s: None },
            Answer::Done,
        ))
    });
    let gets = reads.iter().map(|it| {
        (&model.trace.calls[it.0], Operation::Get { key: key() }, Answer::Got(value(it.1)))
    });
    let both = |(client, (call, operation, answer)): (u64, (&Call, Operation, Answer))| {
        let complete = What::Complete(operation.clone(), Outcome::Ok(answer));
        [
            (call.time_us.start, client, What::Invoke(operation)),
            (call.end_us().min(1 << 60), client, complete),
        ]
    };
    let mut events: Vec<_> = (0..).zip(puts.chain(gets)).flat_map(both).collect();
    events.sort_by_key(|it| (it.0, matches!(it.2, What::Complete(..))));
    let mut collector = checker::Collector::new();
    let collected = (0..).zip(events).try_for_each(|(index, (time_ns, client, what))| {
        let process = Process::Client(client);
        collector.push(Event { index, time_ns, process, what, error: None, attempts: Vec::new() })
    });
    collected.is_ok()
        && checker::check(&collector.finish(), &checker::Options::default()).validity
            != checker::Validity::Invalid
}
