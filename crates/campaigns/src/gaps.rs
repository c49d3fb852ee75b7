//! The rule by which a search without a failure passes. `fuzz`, `replay --times`, `simulate --runs`,
//! `nightly` and their merges share it.
//!
//! In: the findings of each unknown run, and what the user named. Out: the reasons why the search
//! does not pass. It passes if no unknown run may hide a failure, at least half of the runs have a
//! verdict, and everything that the user named was tested.

use crate::plural::counted;
use findings::{Finding, Kind, Requested, Severity, Status, Topic};
use serde::{Deserialize, Serialize};
use std::{
    collections::{BTreeMap, BTreeSet},
    path::{Path, PathBuf},
};

/// The number of unexplained runs that are printed.
const LISTED_MAX: usize = 10;
/// The checks that read from the stores after healing.
const FINAL_READS: [&str; 4] = ["key-count", "transactions", "replicas", "expiry"];

/// Why a run is unknown, the most harmless first.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Gap {
    /// The cluster was healthy, but the run tested too little.
    TooShort,
    /// A bound was exceeded, and the machine may be the cause.
    Starved,
    /// A known bug crashed a server, so the checks after healing could not finish.
    KnownCrash,
    /// Anything else: a hang, an unhealthy cluster, a killed store, or a check that did not finish.
    Unexplained,
}

impl Gap {
    /// Returns the worst gap among the findings of an unknown run, with its reason.
    pub fn of(findings: &[Finding]) -> (Self, String) {
        let has_crashed = findings.iter().any(|it| it.kind == Kind::Crash && it.known.is_some());
        let lost_server = has_crashed && findings.iter().any(|it| it.kind == Kind::AfterExit);
        let gap = |it: &Finding| match it.kind {
            Kind::Vacuous => Self::TooShort,
            Kind::DoubtfulStall => Self::Starved,
            Kind::AfterExit | Kind::MissingEvidence if lost_server => Self::KnownCrash,
            // A short run can end before PD notices the crash.
            Kind::MissingEvidence if has_crashed && FINAL_READS.contains(&&*it.check) => {
                Self::KnownCrash
            }
            _ => Self::Unexplained,
        };
        let undecided = findings.iter().filter(|it| it.severity == Severity::Undecided);
        match undecided.rev().max_by_key(|it| gap(it)) {
            Some(it) if it.kind == Kind::Vacuous => (gap(it), it.sentence.clone()),
            Some(it) => (gap(it), it.reason()),
            None => (Self::Unexplained, "the run has no verdict".into()),
        }
    }

    /// Returns true if a search can pass with such a run.
    pub fn is_tolerated(self) -> bool {
        self != Self::Unexplained
    }

    pub fn name(self) -> &'static str {
        match self {
            Self::TooShort => "too short",
            Self::Starved => "starved",
            Self::KnownCrash => "ended by a known crash",
            Self::Unexplained => "unexplained",
        }
    }
}

/// Returns text such as ` (2 too short, 1 starved)`, or nothing if there is no gap.
pub fn breakdown(gaps: impl Iterator<Item = Gap>) -> String {
    let mut counts = BTreeMap::<Gap, u64>::new();
    gaps.for_each(|gap| *counts.entry(gap).or_default() += 1);
    let parts: Vec<_> = counts.iter().map(|(gap, n)| format!("{n} {}", gap.name())).collect();
    if parts.is_empty() { String::new() } else { format!(" ({})", parts.join(", ")) }
}

/// Returns the reason why too few runs have a verdict, if that is so.
pub fn too_few(decided: u64, unknown: u64) -> Option<String> {
    let all = decided.saturating_add(unknown);
    match decided {
        0 => Some("no run came to a verdict".into()),
        _ if unknown > decided => Some(format!("only {decided} of {all} runs came to a verdict")),
        _ => None,
    }
}

/// Names a request in a sentence, as in `the fault kill-one`.
pub fn request_name(topic: Topic, name: &str) -> String {
    format!("the {} {name}", topic.name())
}

/// What a search has left open so far.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", default)]
pub struct Gaps {
    pub unknown_runs: Vec<UnknownRun>,
    /// What the user named and no run has tested.
    pub not_tested: BTreeSet<String>,
}

#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct UnknownRun {
    pub gap: Gap,
    pub reason: String,
    /// Its directory.
    pub run: PathBuf,
}

impl Gaps {
    pub fn add(&mut self, (gap, reason): (Gap, String), run: PathBuf) {
        self.unknown_runs.push(UnknownRun { gap, reason, run });
    }

    /// Takes the results of a run's requests.
    pub fn note_tested(&mut self, requests: &[Requested]) {
        for it in requests.iter().filter(|it| it.result != Status::NotTested) {
            self.not_tested.remove(&request_name(it.topic, &it.name));
        }
    }

    /// Combines those of shards, each with its folder. One shard suffices to test a request.
    pub fn merged<'a>(shards: impl Iterator<Item = (&'a Self, &'a Path)>) -> Self {
        let shards = shards.map(|(shard, folder)| {
            let mut shard = shard.clone();
            shard.unknown_runs.iter_mut().for_each(|it| it.run = folder.join(&it.run));
            shard
        });
        let both = |mut all: Self, shard: Self| {
            all.not_tested.retain(|it| shard.not_tested.contains(it));
            all.unknown_runs.extend(shard.unknown_runs);
            all
        };
        shards.reduce(both).unwrap_or_default()
    }

    pub fn breakdown(&self) -> String {
        breakdown(self.unknown_runs.iter().map(|it| it.gap))
    }

    /// Returns the reasons why a search with so many runs does not pass. A shard that is not the
    /// whole search leaves the requests to the merge.
    pub fn objections(&self, decided: u64, unknown: u64, is_whole: bool) -> Vec<String> {
        let count = self.unexplained().count();
        let unexplained =
            (count > 0).then(|| format!("{} may hide a failure", counted(count, "unknown run")));
        let missed = self.not_tested.iter().filter(|_| is_whole);
        let missed = missed.map(|it| format!("no run tested {it}"));
        unexplained.into_iter().chain(too_few(decided, unknown)).chain(missed).collect()
    }

    /// Prints the objections, and the unexplained runs, whose directories are in `folder`.
    pub fn print(&self, objections: &[String], folder: &Path) {
        if !objections.is_empty() {
            terminal::result(format_args!("the result is unknown: {}", objections.join("; ")));
        }
        for UnknownRun { reason, run, .. } in self.unexplained().take(LISTED_MAX) {
            let run = run_directory::shown_path(&folder.join(run));
            terminal::result(format_args!("    {run}: {reason}"));
        }
    }

    fn unexplained(&self) -> impl Iterator<Item = &UnknownRun> {
        self.unknown_runs.iter().filter(|it| !it.gap.is_tolerated())
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use Kind::*;

    /// Every failure among these is known.
    fn gap(kinds: &[Kind]) -> (Gap, String) {
        let finding = |kind: &Kind| {
            let mut it = Finding::new(*kind, "", kind.id());
            it.known = it.severity.is_failure().then(|| "bug".into());
            it
        };
        Gap::of(&kinds.iter().map(finding).collect::<Vec<_>>())
    }

    #[test]
    fn one_run_that_may_hide_a_failure_outweighs_any_number_of_valid_ones() {
        for kind in [Inconclusive, MissingEvidence, Exit, AfterExit, Unhealthy, Interrupted] {
            let found = gap(&[Vacuous, kind, DoubtfulStall]);
            assert_eq!(found, (Gap::Unexplained, kind.id()));
            let mut gaps = Gaps::default();
            gaps.add(found, "run".into());
            assert_eq!(gaps.objections(1_000, 1, false), ["1 unknown run may hide a failure"]);
        }
        assert_eq!(gap(&[]).0, Gap::Unexplained);
    }

    #[test]
    fn a_known_crash_explains_only_the_loss_of_its_server() {
        assert_eq!(gap(&[Crash, AfterExit, MissingEvidence]).0, Gap::KnownCrash);
        for kinds in [&[Crash, AfterExit, Exit][..], &[Crash, MissingEvidence], &[Stall, AfterExit]]
        {
            assert_eq!(gap(kinds).0, Gap::Unexplained, "{kinds:?}");
        }
    }

    #[test]
    fn final_reads_may_fail_after_a_known_crash_that_pd_has_not_noticed() {
        let [mut crash, mut count] = [Crash, MissingEvidence].map(|it| Finding::new(it, "", ""));
        (crash.known, count.check) = (Some("bug".into()), "key-count".into());
        let both = [crash, count];
        assert_eq!([Gap::of(&both).0, Gap::of(&both[1..]).0], [Gap::KnownCrash, Gap::Unexplained]);
    }

    #[test]
    fn short_and_starved_runs_are_tolerated_up_to_half() {
        let mut gaps = Gaps::default();
        gaps.add(gap(&[Vacuous]), "a".into());
        gaps.add(gap(&[Vacuous, DoubtfulStall]), "b".into());
        assert_eq!(gaps.breakdown(), " (1 too short, 1 starved)");
        let passes = [0, 1, 2].map(|decided| gaps.objections(decided, 2, true).is_empty());
        assert_eq!(passes, [false, false, true]);
    }

    #[test]
    fn some_shard_must_test_each_request() {
        let shards = [("a", Status::Passed), ("b", Status::NotTested)].map(|(name, result)| {
            let not_tested = ["a", "b"].map(|it| request_name(Topic::Fault, it)).into();
            let mut gaps = Gaps { not_tested, ..Gaps::default() };
            gaps.note_tested(&[Requested::new(Topic::Fault, name, result, "")]);
            assert!(gaps.objections(1, 0, false).is_empty());
            gaps
        });
        let all = Gaps::merged(shards.iter().map(|it| (it, Path::new(""))));
        assert_eq!(all.objections(2, 0, true), ["no run tested the fault b"]);
    }
}
