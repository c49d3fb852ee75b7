//! When a run went wrong: marks of violations, key counts of scans, the probability of failure.

use super::units::{rounded, seconds};
use crate::html::thinned::NOTABLE_MAX;
use judge::{
    Verdict,
    diagnosis::chances::{Chances, Way},
};
use serde_json::{Value, json};

/// Up to this number of scans, the panel is left out if all of them were right.
const FEW_SCANS: usize = 12;
/// The maximal number of marks drawn.
const MARKS_MAX: usize = 100;

/// Returns the moment at which each failure first showed, as a line across all panels.
pub fn marks(judged: &Verdict) -> Vec<Value> {
    let all = judged.explained();
    let timed = all.iter().filter_map(|it| Some((it.at_ns?, it.plain_name.clone())));
    let mut marks: Vec<_> = timed.take(MARKS_MAX).collect();
    marks.sort();
    marks
        .iter()
        .map(|(at, word)| json!({ "at": seconds(*at), "word": word, "number": 1 }))
        .collect()
}

/// Returns the panel of scans: the number of keys that each returned, and the number that it had to
/// return.
pub fn key_counts(judged: &Verdict) -> Option<Value> {
    let counts = &judged.checked.key_counts;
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
