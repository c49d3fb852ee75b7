//! The one function from the records of a campaign to its bugs, objections and verdict.

use super::{Effort, Found, Gap, Objection, Record, RunOutcome, objections};
use findings::RunVerdict;
use std::{
    collections::{BTreeMap, BTreeSet},
    time::Duration,
};

/// What a campaign has to do in order to pass.
#[derive(Debug, Clone, Default)]
pub struct Scope {
    /// The goals that some run must test.
    pub required: BTreeSet<String>,
    /// True for a shard, which leaves those goals to the merge.
    pub is_shard: bool,
    /// True if the campaign has not come to its end.
    pub is_incomplete: bool,
    /// True if plans that look for one particular bug do not count towards the needed verdicts.
    pub needs_new_tests: bool,
}

/// The result of a campaign.
#[derive(Debug, Clone, PartialEq)]
pub struct Tally {
    pub verdict: RunVerdict,
    pub(super) outcomes: BTreeMap<RunOutcome, u64>,
    /// The unknown runs by their reason.
    pub(super) gaps: BTreeMap<Gap, u64>,
    /// The distinct bugs: new ones first, and then by severity.
    pub bugs: Vec<Bug>,
    /// The required goals that no run tested.
    pub not_tested: BTreeSet<String>,
    pub objections: Vec<Objection>,
    pub effort: Effort,
}

/// The runs that showed one bug.
#[derive(Debug, Clone, PartialEq)]
pub struct Bug {
    /// The first of its worst appearances.
    pub found: Found,
    /// The labels of the runs, beginning with that one.
    pub runs: Vec<String>,
    /// The time from the start of the campaign to its first appearance.
    pub after: Duration,
}

impl Tally {
    /// The order of the records only decides which run stands for a bug.
    pub fn of(records: &[Record], scope: &Scope) -> Self {
        let (mut not_tested, mut effort) = (scope.required.clone(), Effort::default());
        for record in records {
            not_tested.retain(|it| !record.tested.contains(it));
            effort.add(&record.effort);
        }
        let objections = objections::all(records, scope, &not_tested);
        let failed = records.iter().filter(|it| it.outcome == RunOutcome::Invalid);
        let verdict = match failed.map(|it| it.is_stuck).min() {
            Some(false) => RunVerdict::Invalid,
            Some(true) => RunVerdict::Stuck,
            None if scope.is_incomplete || !objections.is_empty() => RunVerdict::Unknown,
            None => RunVerdict::Valid,
        };
        Self {
            verdict,
            outcomes: counts(records, |it| Some(it.outcome)),
            gaps: counts(records, |it| it.gap.filter(|_| it.outcome == RunOutcome::Unknown)),
            bugs: bugs(records),
            not_tested,
            objections,
            effort,
        }
    }

    pub fn count(&self, outcome: RunOutcome) -> u64 {
        self.outcomes.get(&outcome).copied().unwrap_or(0)
    }

    pub fn runs(&self) -> u64 {
        self.outcomes.values().copied().fold(0, u64::saturating_add)
    }
}

impl Default for Tally {
    fn default() -> Self {
        Self::of(&[], &Scope::default())
    }
}

/// The sums saturate, because the numbers may come from another machine's file.
fn counts<K: Ord>(records: &[Record], key: impl Fn(&Record) -> Option<K>) -> BTreeMap<K, u64> {
    let mut counts = BTreeMap::new();
    for (key, runs) in records.iter().filter_map(|it| Some((key(it)?, it.runs))) {
        let sum: &mut u64 = counts.entry(key).or_default();
        *sum = sum.saturating_add(runs);
    }
    counts
}

fn bugs(records: &[Record]) -> Vec<Bug> {
    let mut all = BTreeMap::new();
    for record in records {
        for (place, found) in record.findings.iter().enumerate() {
            let after = record.ended_after().saturating_sub(found.before_end);
            let first = || Bug { found: found.clone(), runs: Vec::new(), after };
            let bug = all.entry((&found.identity, found.known)).or_insert_with(first);
            bug.after = bug.after.min(after);
            // One run can show a symptom twice, with different causes.
            if record.findings[..place].iter().any(|earlier| earlier.is_same_bug(found)) {
                continue;
            }
            bug.runs.push(record.label.clone());
            if found.severity < bug.found.severity {
                bug.found = found.clone();
                bug.runs.rotate_right(1);
            }
        }
    }
    let mut all: Vec<Bug> = all.into_values().collect();
    all.sort_by_key(|it| (it.found.known, it.found.severity));
    all
}
