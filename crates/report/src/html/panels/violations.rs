//! When a run went wrong: marks of violations, key counts of scans, the probability of failure.

use super::units::{rounded, seconds};
use crate::html::{facts::Facts, thinned::NOTABLE_MAX};
use histories::jsonl::Text;
use judge::{
    Assessment,
    chances::{Chances, Way},
};
use serde_json::{Value, json};
use std::collections::BTreeSet;

/// Up to this number of scans, the panel is left out if all of them were right.
const FEW_SCANS: usize = 12;
/// Equal marks closer than the length of the run divided by this are merged.
const MARKS_APART: u64 = 150;
/// The maximal number of marks drawn.
const MARKS_MAX: usize = 100;

/// Returns the moments of violations as lines across all panels, each with the kind of violation
/// and the number of keys affected at about that moment.
pub fn marks(judged: &Assessment, facts: &Facts) -> Vec<Value> {
    let checked = judged.checked();
    let findings = checked.findings.iter().map(|it| (it.invoke_ns, it.kind.to_string()));
    let named: BTreeSet<&Text> = checked.findings.iter().map(|it| &it.key).collect();
    let keys = checked.keys.iter().filter(|key| !named.contains(&key.key));
    let unnamed = keys.filter_map(|key| {
        let found = key.counterexample.as_ref()?;
        let shows = found.about.or(found.operations.last().copied())?;
        Some((facts.wanted.get(&shows)?.invoked_ns, "not linearizable".to_owned()))
    });
    let scans = checked.key_counts.iter().filter_map(|scan| {
        let word = match (scan.missing.is_empty(), scan.unexpected.is_empty()) {
            (true, true) => return None,
            (false, _) => "keys missing",
            (true, false) => "keys unexpected",
        };
        Some((scan.finish_ns, word.to_owned()))
    });
    // Only a few anomalies of transactions are explained, so only the first of a kind is marked.
    let mut kinds = BTreeSet::new();
    let anomalies = checked.transactions.iter().flat_map(|it| &it.anomalies).filter_map(|it| {
        let (_, observer) = judged.evidence_for(it)?.observer(&it.counterexample)?;
        kinds
            .insert(it.kind)
            .then(|| (observer.invoke_ns, judge::counterexamples::title_in(checked, it.kind)))
    });
    let mut violations: Vec<(u64, String)> =
        findings.chain(unnamed).chain(scans).chain(anomalies).collect();
    violations.sort();
    let apart_ns = facts.end_ns / MARKS_APART;
    let mut marks: Vec<(u64, String, usize)> = Vec::new();
    for (at_ns, word) in violations {
        let near = marks.iter_mut().rev().take_while(|(from, ..)| at_ns - *from <= apart_ns);
        match near.into_iter().find(|(_, before, _)| *before == word) {
            Some((.., number)) => *number += 1,
            None => marks.push((at_ns, word, 1)),
        }
    }
    let marks = marks.into_iter().take(MARKS_MAX);
    marks
        .map(|(at, word, number)| json!({ "at": seconds(at), "word": word, "number": number }))
        .collect()
}

/// Returns the panel of scans: the number of keys that each returned, and the number that it had to
/// return.
pub fn key_counts(judged: &Assessment) -> Option<Value> {
    let counts = &judged.checked().key_counts;
    // A few right scans need no panel: their number is in the verdict.
    let is_right = |it: &checker::KeyCount| it.missing.is_empty() && it.unexpected.is_empty();
    if counts.len() <= FEW_SCANS && counts.iter().all(is_right) {
        return None;
    }
    let every = counts.len().div_ceil(NOTABLE_MAX).max(1);
    let shown = || counts.iter().step_by(every);
    let line = |value: fn(&checker::KeyCount) -> u64| -> Vec<[f64; 2]> {
        shown().map(|count| [seconds(count.finish_ns), value(count) as f64]).collect()
    };
    let range: Vec<[f64; 3]> = shown()
        .map(|it| [seconds(it.finish_ns), it.certainly_present as f64, it.possibly_present as f64])
        .collect();
    Some(
        json!({ "id": "keys", "title": "Keys per scan, returned and expected", "whole": true, "height": 110, "series": [
        { "name": "expected range", "kind": "band", "tone": 2, "values": range },
        { "name": "returned", "kind": "points", "tone": 1, "values": line(|it| it.count) },
    ] }),
    )
}

/// Returns the panel of the chance of failing, if it was measured.
pub fn chances(chances: &Chances) -> Value {
    let title = match chances.way {
        Way::Branches => "Chance of failing if the run continues with another seed",
        Way::ShorterRuns => "Chance of failing if the run ends here",
    };
    let values: Vec<[f64; 2]> = chances
        .moments
        .iter()
        .map(|moment| [seconds(moment.at_ns), rounded(moment.chance() * 100.0)])
        .collect();
    let series = json!([{ "name": "failed", "tone": "bad", "dash": 0, "values": values }]);
    json!({ "id": "chances", "title": title, "unit": "%", "series": series })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    #[expect(deprecated, reason = "it makes up measurements")]
    fn anomalies_close_to_one_another_are_one_mark() {
        let mut judgement = judge::Judgement::of_nothing("");
        let finding = |key: &str, invoke_ns: u64| checker::Finding {
            kind: checker::FindingKind::StaleRead,
            key: Text(key.into()),
            invoke_ns,
            stale_by_ns: None,
            older_state: None,
            sentence: String::new(),
            operations: vec![1],
            participants: vec![],
            faults: vec![],
        };
        let moments = [20_300_000_000, 20_291_000_000, 40_000_000_000];
        judgement.checked.findings =
            moments.iter().zip(["a", "b", "c"]).map(|(at, key)| finding(key, *at)).collect();
        let facts = Facts { end_ns: 60_000_000_000, ..Facts::default() };
        let mark =
            |at: f64, number: u64| json!({ "at": at, "word": "stale read", "number": number });
        assert_eq!(marks(&judgement.into(), &facts), [mark(20.291, 2), mark(40.0, 1)]);
    }
}
