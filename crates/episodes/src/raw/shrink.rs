//! The sequences that are one edit simpler than another: fewer steps, then less data.

use super::{Errors, KeyShape, Sequence, Step, Verb};
use plan::episodes::runs;

/// A shorter value would not tell which write made it.
const BYTES_MIN: u32 = 8;

/// The first of the edits below, which together leave plain calls on one key.
const PLAIN_EDITS: usize = 12;

/// Simpler arguments, which are tried on all steps together and then on each.
const EDITS: &[fn(&mut Step)] = &[
    |it| it.during = None,
    |it| it.during.iter_mut().for_each(|it| it.during = None),
    |it| it.during = it.during.take().and_then(|it| it.during),
    |it| it.times = 1,
    |it| it.times = if it.verb.is_read() { it.times } else { 1 },
    |it| it.flags.clear(),
    |it| it.ttl = 0,
    |it| it.cf = None,
    |it| it.limit = None,
    |it| it.ranges = 1,
    |it| it.bytes = BYTES_MIN,
    |it| (it.key, it.count) = (0, 1),
    |it| it.count = 1,
    |it| (it.key, it.count) = (it.key + it.count / 2, it.count - it.count / 2),
    |it| (it.key, it.count) = (it.key / 8, it.count.div_ceil(8)),
    |it| (it.key, it.count) = (it.key / 2, it.count.div_ceil(2)),
    |it| it.times = it.times.div_ceil(2),
    |it| it.bytes = (it.bytes / 2).max(BYTES_MIN),
    |it| _ = it.flags.pop_first(),
    |it| _ = it.flags.pop_last(),
    |it| it.errors = Errors::default(),
    |it| it.errors.pd_refuses = false,
    |it| _ = it.errors.fates.pop(),
    |it| it.errors.fates = it.errors.fates.iter().skip(1).copied().collect(),
    |it| it.errors.in_last_region = false,
    |it| it.verb = simpler(it),
    |it| it.setup = None,
    |it| it.setup.iter_mut().for_each(|it| it.settings.clear()),
];

/// Returns them with the large edits first. Those of the setup are last, since they need a new cluster.
pub(super) fn smaller(sequence: &Sequence) -> Vec<Sequence> {
    let (mut all, length) = (Vec::new(), sequence.steps.len());
    let mut add = |edit: &dyn Fn(&mut Sequence)| {
        let mut it = sequence.clone();
        edit(&mut it);
        if it != *sequence && it.check().is_ok() && it.check_fates().is_ok() && !all.contains(&it) {
            all.push(it);
        }
    };
    // The last step usually shows the violation.
    let without = |it: &mut Sequence, is_dropped: &dyn Fn(Verb) -> bool| {
        it.steps.extract_if(..length - 1, |it| is_dropped(it.verb)).for_each(drop);
    };
    add(&|it| without(it, &|_| true));
    add(&|it| {
        it.steps
            .extract_if(1.min(length - 1)..length - 1, |it| !it.verb.is_shared())
            .for_each(drop);
    });
    add(&|it| without(it, &Verb::is_shared));
    add(&|it| {
        for edit in &EDITS[..PLAIN_EDITS] {
            it.steps.iter_mut().for_each(|it| apply(*edit, it));
        }
    });
    add(&|it| without(it, &Verb::is_read));
    for verb in Verb::ALL.into_iter().rev() {
        add(&|it| without(it, &|other| other == verb));
    }
    runs(length).for_each(|run| add(&|it| drop(it.steps.drain(run.clone()))));
    for at in 0..length {
        add(&|it| it.steps[at] = it.steps[at].during.as_deref().unwrap_or(&it.steps[at]).clone());
        add(&|it| {
            if let Some(step) = it.steps[at].during.take() {
                it.steps.insert(at + 1, *step);
            }
        });
    }
    add(&|it| it.keys = KeyShape::default());
    add(&|it| it.for_cas = false);
    for steps in std::iter::once(0..length).chain((0..length).map(|at| at..at + 1)) {
        for edit in EDITS {
            add(&|it| it.steps[steps.clone()].iter_mut().for_each(|it| apply(*edit, it)));
        }
    }
    add(&|it| it.keys.keyspace = 0);
    add(&|it| it.keys.first_byte = None);
    add(&|it| it.keys.binary = false);
    add(&|it| it.keys.padding = 0);
    add(&|it| it.keys.padding /= 2);
    add(&|it| it.setup.settings.clear());
    for setting in &sequence.setup.settings {
        add(&|it| _ = it.setup.settings.remove(setting));
    }
    all
}

fn apply(edit: fn(&mut Step), step: &mut Step) {
    edit(step);
    step.during.iter_mut().for_each(|it| apply(edit, it));
    *step = step.clone().normalized();
}

fn simpler(step: &Step) -> Verb {
    match (step.verb, step.count) {
        (Verb::BatchGet | Verb::Scan, 1) | (Verb::GetTtl, _) => Verb::Get,
        (Verb::BatchPut, 1) | (Verb::Cas, _) => Verb::Put,
        (Verb::BatchDelete, 1) => Verb::Delete,
        (Verb::BatchScan | Verb::Checksum | Verb::Backup, _) => Verb::Scan,
        (Verb::Import, _) => Verb::BatchPut,
        (Verb::DeleteRange, _) => Verb::BatchDelete,
        (Verb::Gc, _) => Verb::Compact,
        (Verb::Compact | Verb::Restart, _) => Verb::Flush,
        (same, _) => same,
    }
}
