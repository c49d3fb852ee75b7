//! Makes the counterexamples show what the explanations show.
//!
//! The checker minimizes the first invalid keys, around whichever violation it meets. Here each
//! explanation's key gets the counterexample of its example, and other keys that of their first
//! wrong response.

use crate::Verdict;
use checker::{History, Options, trace::KeyTrace};
use std::collections::BTreeMap;

pub(crate) fn align(
    run: &mut Verdict,
    history: &History,
    traces: &[KeyTrace<'_>],
    options: &Options,
) {
    // A merge expects the first keys of each shard.
    let explanations = run.explanations.iter().filter(|_| run.shard.is_whole());
    let examples: BTreeMap<_, _> = explanations
        .rev()
        .filter_map(|it| Some((it.key.clone()?, it.wrong()?.operation)))
        .collect();
    let keys = &mut run.checked.keys;
    for trace in traces {
        let Ok(place) = keys.binary_search_by(|it| it.key.0[..].cmp(trace.key)) else { continue };
        let (donor, wrong) = match (&keys[place].counterexample, examples.get(&keys[place].key)) {
            (None, None) => continue,
            (Some(_), None) => (Some(place), trace.first_wrong()),
            (own, Some(example)) => {
                let spare = || {
                    keys.iter().rposition(|it| {
                        it.counterexample.is_some() && !examples.contains_key(&it.key)
                    })
                };
                let wrong = trace.wrong().find(|it| it.1.operation == *example);
                (own.as_ref().map(|_| place).or_else(spare), wrong.map(|it| it.0))
            }
        };
        let Some((donor, wrong)) = donor.zip(wrong) else { continue };
        let Some(found) = history.counterexample_at(trace, wrong, options) else { continue };
        let is_minimal = keys[place].counterexample.as_ref().is_some_and(|it| !it.may_be_smaller);
        if !(found.may_be_smaller && is_minimal) {
            (keys[donor].counterexample, keys[donor].reason) = (None, keys[place].reason.clone());
            (keys[place].reason, keys[place].counterexample) =
                (Some(found.sentence.clone()), Some(found));
        }
    }
    // This derives the checker's reasons again.
    let unlimited = Options { counterexamples_max: u32::MAX, ..*options };
    let checked = &mut run.checked;
    *checked = std::mem::take(checked).with_keys_of(checker::HistoryVerdict::default(), &unlimited);
}
