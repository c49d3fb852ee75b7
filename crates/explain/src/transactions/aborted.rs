//! Finds an aborted transaction that belongs in an example. It leaves a rollback record, which can
//! hide a commit or take the place of a lock, so it matters if wrong cases have one and others do not.

use super::{cause::correct, rules::Breach, versions::Versions};
use crate::scene::{Scene, spread};
use std::collections::BTreeMap;
use text::words::count;

const WRONG_MAX: usize = 200;
/// A single case shows no pattern.
const WRONG_MIN: usize = 3;

pub(super) struct Aborted {
    pub txn: usize,
    /// The row `pattern`.
    pub pattern: String,
}

pub(super) fn find(
    scene: &Scene<'_>,
    versions: &Versions<'_>,
    example: &Breach,
    all: &[Breach],
) -> Option<Aborted> {
    let log = versions.log;
    let mut failed: BTreeMap<usize, Vec<usize>> = BTreeMap::new();
    for (txn, it) in log.all.iter().enumerate().filter(|it| it.1.has_failed) {
        it.writes.iter().for_each(|it| failed.entry(it.state.key).or_default().push(txn));
    }
    // The last one that began before the wrong response, if it outlasted the other's beginning.
    let during = |it: &Breach| {
        let (writers, until_ns) = (failed.get(&it.key?)?, log.all[it.wrong].acknowledged_ns?);
        let begun = &writers[..writers.partition_point(|it| log.all[*it].invoke_ns <= until_ns)];
        let last = *begun.iter().rfind(|txn| **txn != it.other)?;
        let end_ns = scene.case.timeline.operation(log.all[last].event)?.finish_ns?;
        (end_ns >= log.all[it.other].invoke_ns.min(log.all[it.wrong].invoke_ns)).then_some(last)
    };
    let txn = during(example)?;
    let mut alike: Vec<&Breach> = all.iter().filter(|it| it.rule == example.rule).collect();
    alike.dedup_by_key(|it| it.wrong);
    let wrong: Vec<bool> = spread(&alike, WRONG_MAX).map(|it| during(it).is_some()).collect();
    let others = correct(versions, example.rule, all);
    let (with, rare) =
        (wrong.iter().filter(|it| **it).count(), others.iter().filter_map(during).count());
    (with >= WRONG_MIN && with * 10 >= wrong.len() * 9 && rare * 5 < others.len()).then(|| {
        let [with, all, rare, others] =
            [with, wrong.len(), rare, others.len()].map(|it| count(it as u64));
        let pattern = format!(
            "in {with} of {all} cases, a writer of the key was aborted meanwhile ({rare} of {others} correct ones)"
        );
        Aborted { txn, pattern }
    })
}
