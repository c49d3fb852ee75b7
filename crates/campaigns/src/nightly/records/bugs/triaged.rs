//! [`Triaged`]: what a nightly run has learnt about one bug, as its journal and summary have it.

use super::{Search, StoredPlan, TestedBuild};
use crate::{
    ledger::{Build, Found, Program},
    nightly::records::rows::replay,
    statistics::{Comparison, FAILURES, Runs},
};
use explain::bug::Shrunk;
use findings::BugId;
use serde::{Deserialize, Serialize};
use std::{
    collections::{BTreeMap, BTreeSet},
    path::Path,
};
use text::words::counted;

/// The triage of one bug in one nightly run.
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
    /// False if the next nightly run continues it.
    pub finished: bool,
    /// True if its time was too short for the next step of its search.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub lacks_time: bool,
    /// The attempts on tonight's build, and whether any showed the bug.
    pub tries: u32,
    pub(crate) recurred: bool,
    /// That build in words, and in short.
    pub build: String,
    pub tested: TestedBuild,
    pub reproducer: Option<ReproducerReport>,
    /// The identities of the failures that the reproducer's run showed together.
    pub symptoms: BTreeSet<BugId>,
    /// The titles of those that are other names of the bug.
    #[serde(skip_serializing_if = "BTreeMap::is_empty")]
    pub(crate) other_names: BTreeMap<BugId, String>,
    /// The id of the reproducer that the record had, and its runs tonight.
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
    /// The same runs as `rechecked` if none of them failed, and whether the bug is fixed after them.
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
    pub seconds: f64,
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
    /// Its runs on fresh clusters.
    pub runs: Runs,
    /// The mean time of those that failed, from the start of the cluster to the verdict.
    pub seconds: f64,
    /// The failure of the archived run.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub found: Option<Found>,
    /// What it needs, if it has a schedule and no earlier rounds.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub shrunk: Option<Shrunk>,
}

/// The runs of a reproducer on the baseline.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct OnBaseline {
    pub answer: Comparison,
    pub runs: Runs,
    /// Why it is undecided.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub reason: Option<String>,
    /// The servers on which it ran.
    #[serde(default)]
    pub builds: Vec<Build>,
    /// The defects of an embedded one.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub defects: String,
}

impl Triaged {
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

    /// Returns true if it has found a new plan, and measured its rate.
    pub(super) fn has_reliable_plan(&self) -> bool {
        let runs = self.reproducer.as_ref().map_or_default(|report| report.runs);
        self.plan.is_some() && runs.failed >= FAILURES
    }

    /// Returns it as summaries have it.
    pub(crate) fn without_plan(&self) -> Self {
        Self { plan: None, ..self.clone() }
    }
}

impl ReproducerReport {
    pub fn rate(&self) -> String {
        let failed = self.runs.failed;
        let runs = counted(self.runs.all(), "run");
        format!("fails in {failed} of {runs} on fresh clusters, after about {:.0} s", self.seconds)
    }
}

impl OnBaseline {
    pub(crate) fn sentence(&self) -> String {
        let Runs { valid, failed, unknown } = self.runs;
        let runs = counted(self.runs.all(), "run");
        let counts = match (failed, unknown) {
            _ if self.runs.all() == 0 => "it did not run there".to_owned(),
            (1.., _) => format!("it failed there in {failed} of {runs}"),
            (_, 0) => format!("it passed there in {valid} of {runs}"),
            _ => format!("it passed there in {valid} of {runs}, and the others decided nothing"),
        };
        let answer = match self.answer {
            Comparison::Regression => "regression",
            Comparison::AlsoInBaseline => "also in the baseline",
            Comparison::Undecided => "undecided",
        };
        let reason = self.reason.as_ref().map_or_default(|reason| format!("; {reason}"));
        let tikv = self.builds.iter().find(|build| build.program == Program::Tikv);
        let build = tikv.map_or_default(|tikv| format!(" · TiKV {}", tikv.version));
        format!("{answer}: {counts}{reason}{build}")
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
