//! Gives every kind of anomaly a counterexample before any kind gets a second.
//!
//! The checker minimizes the first invalid keys, which may all show the same anomaly. Kinds are
//! final only once the faults are known, so the missing keys are read again here.

use checker::{FindingKind, Options, Verdict};
use histories::{Key, jsonl::Text};
use std::collections::{BTreeMap, BTreeSet};

/// Moves counterexamples from kinds that have several to kinds that have none. `check` returns the
/// verdict on some keys, if the history can be read again.
pub(crate) fn spread(checked: &mut Verdict, check: impl FnOnce(Vec<Key>) -> Option<Verdict>) {
    let moves = moves(checked);
    let keys: Vec<Key> = moves.iter().map(|(_, to)| checked.keys[*to].key.0.clone()).collect();
    let Some(mut again) = (!keys.is_empty()).then(|| check(keys)).flatten() else { return };
    // This must not change the verdict, even if the file has changed meanwhile.
    again.keys.retain(|it| it.counterexample.is_some());
    for (from, to) in moves {
        let unexplained = checked.keys[to].reason.clone();
        checked.keys[from].counterexample = None;
        checked.keys[from].reason = unexplained;
    }
    let findings = std::mem::take(&mut checked.findings);
    let unlimited = Options { counterexamples_max: u32::MAX, ..Options::default() };
    *checked = Verdict { findings, ..std::mem::take(checked).with_keys_of(again, &unlimited) };
}

/// Returns pairs of indexes: a key that can spare its counterexample, and one that needs it.
fn moves(checked: &Verdict) -> Vec<(usize, usize)> {
    // As in the summary, a key counts for its first anomaly other than a non-monotonic read.
    let mut kinds: BTreeMap<&Text, FindingKind> = BTreeMap::new();
    for finding in &checked.findings {
        let kind = kinds.entry(&finding.key).or_insert(finding.kind);
        if *kind == FindingKind::NonMonotonicRead {
            *kind = finding.kind;
        }
    }
    let (mut seen, mut spare, mut lacking) = (BTreeSet::new(), Vec::new(), Vec::new());
    for (index, key) in checked.keys.iter().enumerate() {
        let Some(kind) = kinds.get(&key.key) else { continue };
        match (seen.insert(kind), key.counterexample.is_some()) {
            (true, false) => lacking.push(index),
            (false, true) => spare.push(index),
            _ => {}
        }
    }
    spare.into_iter().rev().zip(lacking).collect()
}
