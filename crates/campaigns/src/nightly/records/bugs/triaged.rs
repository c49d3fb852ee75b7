//! [`Triaged`]: what triage has learnt about one bug. A journal has one for each step, and a summary
//! their total for each bug and target.

use super::{Candidate, OnBaseline, Search, StoredPlan, TestedBuild};
use crate::{
    ledger::Found,
    nightly::records::rows::replay,
    statistics::{CONFIRMING_FAILURES, Runs},
};
use explain::bug::Shrunk;
use findings::BugId;
use serde::{Deserialize, Serialize};
use std::{
    collections::{BTreeMap, BTreeSet},
    path::Path,
};
use text::words::counted;

/// What triage can find out about a bug.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum QuestionKind {
    /// Does a plan show it on tonight's build, and how often?
    Recurs,
    /// Does its reproducer fail on the baseline too?
    InBaseline,
    /// Does its reproducer pass often enough on a later build?
    IsFixed,
    /// Does a smaller plan show it?
    CanBeSmaller,
}

/// One step of a bug's triage, or all of them in one nightly run.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", default)]
#[expect(clippy::struct_excessive_bools, reason = "they are the fields of a file")]
pub struct Triaged {
    /// The name of its step.
    pub label: String,
    /// Its number among the results of its journal.
    pub number: u64,
    /// The key of its bug, and the name of the target.
    pub key: String,
    pub target: String,
    /// The bug, as among the findings.
    pub identity: BugId,
    pub title: String,
    /// The question of a step. A total has none, nor has a step that only saved a failed plan.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub question: Option<QuestionKind>,
    /// False if a question is left for the next nightly run.
    pub finished: bool,
    /// True if the time was too short for the step.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub lacks_time: bool,
    /// The attempts on tonight's build, and whether any showed the bug.
    pub tries: u32,
    pub(crate) recurred: bool,
    /// That build in words, and in short.
    pub build: String,
    pub tested: TestedBuild,
    pub reproducer: Option<ReproducerReport>,
    /// The directory of that failed run, relative to the night's.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub run: Option<String>,
    /// The plans that may become its reproducer, each with the runs that are new.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub candidates: Vec<Candidate>,
    /// The identities of the failures that the reproducer's run showed together.
    pub symptoms: BTreeSet<BugId>,
    /// The titles of those that are other names of the bug.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub(crate) other_names: BTreeMap<BugId, String>,
    /// The id of the reproducer that the record had, and its new runs on tonight's build.
    pub(crate) rechecked_plan: Option<String>,
    pub rechecked: Runs,
    /// Why the last run without a verdict had none.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub undecided: Option<String>,
    /// A better reproducer, which only journals have, and the search as it now stands.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub plan: Option<StoredPlan>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub search: Option<Search>,
    /// In a total, the same runs as `rechecked` if none of them failed. Then whether the bug is fixed after them.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub passed: Option<Runs>,
    pub fixed: bool,
    /// True if that reproducer no longer fails, and another plan shows a failure of this kind.
    pub(crate) is_another_bug: bool,
    /// The plan of an episode that also fails with its options, relative to the night's directory.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub episode: Option<String>,
    /// The flags with which `replay` repeats those two.
    pub replay_flags: Vec<String>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub baseline: Option<OnBaseline>,
    /// Why the earlier nights' work on it could not be used.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) begun_anew: Option<String>,
    /// Why it could not go on.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub error: Option<String>,
    /// Its time, and the part of that on the baseline.
    pub seconds: f64,
    pub baseline_seconds: f64,
    /// How long the nightly run had lasted when it ended.
    pub(crate) ended_after_s: f64,
}

/// A plan that has failed on a fresh cluster of tonight's build.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", default)]
pub struct ReproducerReport {
    /// The archive of a failed run of it, relative to the night's directory.
    pub archive: String,
    /// Its size in words.
    pub plan: String,
    /// The failures of the archived run, which may have other names than the first one's.
    pub shows: String,
    pub faults: usize,
    pub clients: u32,
    /// Its runs on builds that have the bug, the failure that chose it among them.
    pub runs: Runs,
    /// The time of one that failed, from the start of the cluster to the verdict.
    pub seconds: f64,
    /// The failure of the archived run.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub found: Option<Found>,
    /// The message of that failure, if it is a panic of a store.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub panic: Option<String>,
    /// What it needs, if it has a schedule and no earlier rounds.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub shrunk: Option<Shrunk>,
}

impl Triaged {
    /// Returns the total of the steps on each bug and target, without plans.
    pub fn totals(steps: &[Self]) -> Vec<Self> {
        let mut totals: Vec<Self> = Vec::new();
        let mut places = BTreeMap::new();
        for step in steps {
            let place = *places.entry(&step.label).or_insert(totals.len());
            match totals.get_mut(place) {
                Some(total) => *total = std::mem::take(total).followed_by(step.without_plan()),
                None => totals.push(step.without_plan()),
            }
        }
        for total in &mut totals {
            let runs = total.rechecked;
            total.question = None;
            total.passed = (runs.failed == 0 && runs.all() > 0).then_some(runs);
        }
        totals
    }

    fn followed_by(self, later: Self) -> Self {
        let reproduced = if later.reproducer.is_some() { &later } else { &self }.clone();
        let is_same_plan = self.rechecked_plan == later.rechecked_plan;
        let rechecked = if is_same_plan { self.rechecked } else { Runs::default() };
        Self {
            tries: self.tries.saturating_add(later.tries),
            recurred: self.recurred || later.recurred,
            rechecked: rechecked.merge(later.rechecked),
            undecided: later.undecided.or(self.undecided),
            search: later.search.or(self.search),
            is_another_bug: self.is_another_bug || later.is_another_bug,
            baseline: later.baseline.or(self.baseline),
            begun_anew: later.begun_anew.or(self.begun_anew),
            error: later.error.or(self.error),
            seconds: self.seconds + later.seconds,
            baseline_seconds: self.baseline_seconds + later.baseline_seconds,
            reproducer: reproduced.reproducer,
            run: reproduced.run,
            symptoms: reproduced.symptoms,
            other_names: reproduced.other_names,
            episode: reproduced.episode,
            replay_flags: reproduced.replay_flags,
            ..later
        }
    }

    /// Returns true if no further step on its question should be made tonight.
    pub(crate) fn ends_question(&self) -> bool {
        self.lacks_time || self.error.is_some()
    }

    /// Returns true if a plan of the bug has passed on tonight's build.
    pub(super) fn has_pass(&self) -> bool {
        self.rechecked.valid > 0 || self.candidates.iter().any(|candidate| candidate.runs.valid > 0)
    }

    /// Returns the command of its reproducer, where `night` is the folder of the nightly run.
    pub fn command(&self, night: &Path) -> Option<String> {
        let reproducer = self.reproducer.as_ref().filter(|own| !own.archive.is_empty())?;
        Some(replay(&night.join(&reproducer.archive), &self.with_times(self.replay_flags.clone())))
    }

    /// Adds to the flags of `replay` how often its reproducer must run.
    pub(crate) fn with_times(&self, mut flags: Vec<String>) -> Vec<String> {
        let runs = self.reproducer.as_ref().map_or_default(|own| own.runs);
        if runs.failed < runs.all() {
            // So many runs show it with a probability of 95 %.
            let times = runs.all().saturating_mul(3).div_ceil(runs.failed.max(1));
            flags.splice(0..0, ["--times".into(), times.to_string()]);
        }
        flags
    }

    pub(crate) fn episode_command(&self, night: &Path) -> Option<String> {
        Some(replay(&night.join(self.episode.as_ref()?), &self.replay_flags))
    }

    /// Returns true if it has found a new plan that has failed more than once.
    pub(super) fn has_reliable_plan(&self) -> bool {
        let runs = self.reproducer.as_ref().map_or_default(|report| report.runs);
        self.plan.is_some() && runs.failed >= CONFIRMING_FAILURES
    }

    /// Returns it as summaries have it.
    pub(crate) fn without_plan(&self) -> Self {
        Self { plan: None, candidates: Vec::new(), ..self.clone() }
    }
}

impl ReproducerReport {
    pub fn rate(&self) -> String {
        let failed = self.runs.failed;
        let runs = counted(self.runs.all(), "run");
        format!("fails in {failed} of {runs}, after about {:.0} s", self.seconds)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_reproducer_that_can_pass_is_run_often_enough() {
        let command = |valid| {
            let runs = Runs { valid, failed: 3, unknown: 0 };
            let reproducer =
                Some(ReproducerReport { archive: "a.zip".into(), runs, ..Default::default() });
            Triaged { reproducer, ..Triaged::default() }.command(Path::new("night"))
        };
        assert_eq!(command(0).as_deref(), Some("jepsen-tikv replay night/a.zip"));
        assert_eq!(command(3).as_deref(), Some("jepsen-tikv replay night/a.zip --times 6"));
    }
}
