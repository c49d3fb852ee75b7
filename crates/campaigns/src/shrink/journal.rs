//! The journal of a shrinking: the tried plans and their results, so that an interrupted shrinking
//! can continue.
//!
//! The file `journal.jsonl`, format version 6: a header line, an object with `format` ("jepsen-tikv
//! shrink journal"), `version`, `tool-version`, `plan-hash` (of the plan that is shrunk),
//! `attempts-per-step` and `wanted` (the failure that every kept step must show; version 2 has
//! classes of anomalies instead), and since version 4 the `clue` to when it happened. Then
//! a line for each step: `number`, `purpose`, `plan-hash`, `attempts` made, `failed` of them, the
//! `seed` of one that failed, and the plan `in-words`. Purposes are `step` (is this smaller plan
//! kept?) and `rate` (how often does a kept one fail?). A rate outranks the step of the same plan,
//! which may have failed by luck. A plan in the journal is not tried again: equal answers lead to
//! equal steps. Version 4 adds the purposes `probe` (one attempt at suspected faults, with the
//! `clue` of its failure) and `reference` (the rate that smaller plans are compared with).
//! Version 5 adds the header's `focus`, and each step's `stopped-early` and `worked-ms`.
//! Version 6 has today's crash signatures, a step's attempts that were `undecided`, and a clue's
//! `trigger` and `preceded-by`.
//! If earlier rounds ran before a step's plan, its hash ends with `+` and a hash of theirs.
//! [`crate::journal`] reads and writes the lines.

use super::{clue::Clue, migrate, odds::Counts};
use crate::{
    CampaignError,
    attempts::{Sought, sought::Focus},
    journal::{Contents, Format, Journal},
};
use findings::Failure;
use plan::{Plan, migrate::OldText};
use run_directory::plain_file::{self, JOURNAL_BYTES_MAX, PLAN_BYTES_MAX};
use serde::{Deserialize, Serialize};
use std::{collections::BTreeMap, marker::PhantomData, path::Path};

pub const FORMAT: Format<Head, ShrinkStep> = Format {
    name: "jepsen-tikv shrink journal",
    version: 6,
    oldest_version: 2,
    bytes_max: JOURNAL_BYTES_MAX,
    noun: "shrink journal",
    advice: "move its directory away to start over",
    types: PhantomData,
};

/// The header: the plan that is shrunk, and the options.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
pub struct Head {
    format: String,
    pub(super) version: u32,
    tool_version: String,
    /// The hash of the plan that is shrunk.
    pub plan_hash: String,
    /// The number of attempts before a plan counts as one that does not fail.
    pub attempts_per_step: u32,
    /// The failure of the plan's run.
    #[serde(deserialize_with = "migrate::wanted")]
    pub wanted: Failure,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    clue: Option<Clue>,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(super) focus: Option<Focus>,
}

/// The failure that is shrunk, and when it happened.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
pub struct SoughtWithClue {
    pub sought: Sought,
    pub clue: Option<Clue>,
}

impl SoughtWithClue {
    /// Returns a failure of a plan's run.
    pub fn of(sought: Sought, plan: &Plan, run: &judge::Verdict) -> Self {
        Self { clue: Clue::of(plan, run, &sought.failure), sought }
    }
}

/// The purpose of trying a plan.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum TrialPurpose {
    /// To decide if the plan is kept.
    Step,
    /// To measure how often it fails on fresh clusters.
    Rate,
    /// To see in one attempt if the suspected faults are enough.
    Probe,
    /// To measure the rate that smaller plans are compared with.
    Reference,
}

/// One plan that was tried.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
pub struct ShrinkStep {
    /// The step's number, from 1.
    pub number: u64,
    /// The purpose.
    pub purpose: TrialPurpose,
    /// The plan's hash.
    pub plan_hash: String,
    /// The number of attempts that had a verdict.
    pub attempts: u32,
    /// The number of times that the plan itself, and not the machine, gave no verdict.
    #[serde(default)]
    pub undecided: u32,
    /// The number of attempts that failed as wanted.
    pub failed: u32,
    /// The number of those that ended at their failure.
    #[serde(default)]
    stopped_early: u32,
    /// The time in which the clients of all attempts worked.
    #[serde(default)]
    worked_ms: u64,
    /// The seed of a failed attempt.
    pub seed: Option<u64>,
    /// The plan's size.
    #[serde(rename = "in-words")]
    pub description: String,
    /// When a probe failed.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) clue: Option<Clue>,
}

/// The steps so far, written to disk as they are made.
#[derive(Debug)]
pub struct ShrinkJournal {
    file: Journal<ShrinkStep>,
    head: Head,
    steps: Steps,
    /// Present if the journal was begun with the hashes of an older format of plans.
    old_text: Option<OldText>,
}

type Steps = BTreeMap<(String, TrialPurpose), ShrinkStep>;

impl ShrinkStep {
    pub(crate) fn counts(&self) -> Counts {
        let Self { attempts, failed, stopped_early, worked_ms, .. } = *self;
        Counts { attempts, failed: failed.min(attempts), stopped_early, worked_ms }
    }

    pub(crate) fn add(&mut self, more: Counts) {
        let mut sum = self.counts();
        sum.add(more);
        (self.attempts, self.failed) = (sum.attempts, sum.failed);
        (self.stopped_early, self.worked_ms) = (sum.stopped_early, sum.worked_ms);
    }
}

impl Head {
    /// The header of a new shrinking.
    pub fn new(
        plan_hash: String,
        attempts_per_step: u32,
        SoughtWithClue { sought, clue }: SoughtWithClue,
    ) -> Self {
        let (wanted, focus) = (sought.failure, Some(sought.focus));
        let tool_version = env!("CARGO_PKG_VERSION").into();
        let (format, version) = (FORMAT.name.into(), FORMAT.version);
        Self { format, version, tool_version, plan_hash, attempts_per_step, wanted, clue, focus }
    }

    /// Checks that the journal is about this plan, with the same number of attempts; the error says
    /// what it is about.
    fn is_of(&self, plan_hash: &str, attempts_per_step: u32) -> Result<(), String> {
        if self.plan_hash != plan_hash {
            return Err("belongs to another plan".into());
        }
        if self.attempts_per_step != attempts_per_step {
            return Err(format!("was written with --attempts-per-step {}", self.attempts_per_step));
        }
        Ok(())
    }
}

impl ShrinkJournal {
    /// Creates a journal, or opens an existing one, which must be about the same plan with the same
    /// number of attempts. `source` is the plan's file, and `begin` finds the wanted anomalies for a new journal.
    pub(crate) fn of_plan(
        path: &Path,
        plan: &Plan,
        source: &Path,
        attempts_per_step: u32,
        begin: impl FnOnce() -> Result<SoughtWithClue, CampaignError>,
    ) -> Result<Self, CampaignError> {
        let found = FORMAT.read(path)?;
        let mut plan_hash = plan::hash(&plan.to_json()?);
        let mut old_text = None;
        if let Some(Contents { header, .. }) = &found
            && header.plan_hash != plan_hash
        {
            let stored = plain_file::read(source, PLAN_BYTES_MAX).unwrap_or_default();
            old_text = OldText::with_hash(plan, &stored, &header.plan_hash)?;
            if old_text.is_some() {
                plan_hash.clone_from(&header.plan_hash);
            }
        }
        let journal = Self::open(path, found, &plan_hash, attempts_per_step, begin)?;
        Ok(Self { old_text, ..journal })
    }

    fn open(
        path: &Path,
        found: Option<Contents<Head, ShrinkStep>>,
        plan_hash: &str,
        attempts_per_step: u32,
        begin: impl FnOnce() -> Result<SoughtWithClue, CampaignError>,
    ) -> Result<Self, CampaignError> {
        let (head, steps) = match found {
            Some(Contents { header, records }) => (migrate::head(header), records),
            None => (Head::new(plan_hash.to_owned(), attempts_per_step, begin()?), Vec::new()),
        };
        head.is_of(plan_hash, attempts_per_step).map_err(|reason| {
            let (path, advice) = (path.display(), FORMAT.advice);
            CampaignError::OtherCampaign(format!("the journal {path} {reason}: {advice}"))
        })?;
        let file = Journal::at(path, &head)?;
        file.begin().map_err(|error| CampaignError::File("write", path.into(), error))?;
        let steps = steps.into_iter().map(|it| ((it.plan_hash.clone(), it.purpose), it)).collect();
        Ok(Self { file, head, steps, old_text: None })
    }

    /// Returns the text whose hash identifies a plan in this journal.
    pub(crate) fn text_of(&self, plan: &Plan) -> Result<Vec<u8>, plan::PlanError> {
        self.old_text.as_ref().map_or_else(|| plan.to_json(), |old| old.of(plan))
    }

    /// Returns the failure that every kept step must show. `of_run` is that of the plan's run.
    pub(crate) fn sought(&self, of_run: Option<Sought>) -> Sought {
        migrate::sought(&self.head, of_run)
    }

    /// Returns the clue of the failure that is shrunk.
    pub(crate) fn clue(&self) -> Option<&Clue> {
        self.head.clue.as_ref()
    }

    /// Returns the number of attempts for a plan.
    pub(crate) fn attempts_per_step(&self) -> u32 {
        self.head.attempts_per_step
    }

    /// Returns the number of steps.
    pub fn len(&self) -> u64 {
        self.steps.len() as u64
    }

    /// Returns the result of trying a plan for this purpose.
    pub(crate) fn tried(&self, plan_hash: &str, purpose: TrialPurpose) -> Option<&ShrinkStep> {
        self.steps.get(&(plan_hash.to_owned(), purpose))
    }

    /// Returns the runs of a plan on fresh clusters.
    pub fn rate(&self, plan_hash: &str) -> Option<Counts> {
        self.tried(plan_hash, TrialPurpose::Rate).map(ShrinkStep::counts)
    }

    /// Returns the result of a plan that was already tried: its rate, if that was measured.
    pub fn answer(&self, plan_hash: &str) -> Option<&ShrinkStep> {
        let rate = self.tried(plan_hash, TrialPurpose::Rate);
        rate.or_else(|| self.tried(plan_hash, TrialPurpose::Step))
    }

    /// Returns the attempts at the plan that is shrunk, if the journal has measured them.
    pub(crate) fn reference(&self) -> Option<Counts> {
        if !migrate::measures_whole_plan(&self.head) {
            return None;
        }
        self.tried(&self.head.plan_hash, TrialPurpose::Step).map(ShrinkStep::counts)
    }

    /// Returns the next step, before its first attempt.
    pub(crate) fn next_step(
        &self,
        plan_hash: String,
        purpose: TrialPurpose,
        plan: &Plan,
    ) -> ShrinkStep {
        let (number, description) = (self.len() + 1, plan.describe());
        let (attempts, failed, stopped_early, worked_ms, seed, clue) = Default::default();
        ShrinkStep {
            number,
            purpose,
            plan_hash,
            attempts,
            undecided: 0,
            failed,
            stopped_early,
            worked_ms,
            seed,
            description,
            clue,
        }
    }

    /// Appends a step.
    pub fn note(&mut self, step: ShrinkStep) -> Result<(), CampaignError> {
        let cannot = |error| CampaignError::File("write", self.file.path().into(), error);
        self.file.append(&step).map_err(cannot)?;
        self.steps.insert((step.plan_hash.clone(), step.purpose), step);
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn step(number: u64, plan_hash: &str, seed: Option<u64>) -> ShrinkStep {
        let plan_hash = plan_hash.to_owned();
        let failed = u32::from(seed.is_some());
        let (purpose, description) = (TrialPurpose::Step, "small".into());
        ShrinkStep {
            number,
            purpose,
            plan_hash,
            attempts: 3,
            undecided: 0,
            failed,
            stopped_early: 0,
            worked_ms: 0,
            seed,
            description,
            clue: None,
        }
    }

    fn open(path: &Path) -> Result<ShrinkJournal, CampaignError> {
        ShrinkJournal::open(path, FORMAT.read(path)?, "aa", 3, || {
            let failure = Failure::of(&[findings::Finding::new(findings::Kind::OldValue, "", "")]);
            let sought = Sought { failure: failure.expect("a failure"), focus: Focus::default() };
            Ok(SoughtWithClue { sought, clue: None })
        })
    }

    #[test]
    fn what_was_tried_is_known_again_and_a_torn_line_is_cut_off() {
        let directory = tempfile::tempdir().expect("a directory");
        let path = directory.path().join("journal.jsonl");
        let mut journal = open(&path).expect("begun");
        journal.note(step(1, "b", Some(7))).expect("noted");
        journal.note(step(2, "c", None)).expect("noted");
        drop(journal);
        let torn = std::fs::read_to_string(&path).expect("there") + "{\"number\":3,\"pl";
        std::fs::write(&path, torn).expect("written");
        let mut journal = open(&path).expect("goes on");
        assert_eq!(journal.len(), 2);
        assert_eq!(journal.answer("b"), Some(&step(1, "b", Some(7))));
        assert!(journal.answer("d").is_none());
        journal.note(step(3, "d", None)).expect("noted");
        assert_eq!(open(&path).expect("whole").len(), 3);
        // The rate of a kept plan outranks its one failure.
        let rate = ShrinkStep { purpose: TrialPurpose::Rate, failed: 0, ..step(4, "b", None) };
        journal.note(rate.clone()).expect("noted");
        assert_eq!(open(&path).expect("whole").answer("b"), Some(&rate));
    }

    #[test]
    fn a_journal_with_an_earlier_signature_follows_the_same_crash() {
        let directory = tempfile::tempdir().expect("a directory");
        let path = directory.path().join("journal.jsonl");
        let head = serde_json::json!({
            "format": FORMAT.name, "version": 5, "tool-version": "0.1.0", "plan-hash": "aa",
            "attempts-per-step": 3,
            "wanted": { "severity": "crash", "identities": ["crash/tikv peer.rs: peer N is stale"] },
        });
        std::fs::write(&path, format!("{head}\n")).expect("written");
        let journal = open(&path).expect("it resumes");
        let [own, namesake, other] =
            ["src/peer.rs", "src/fsm/peer.rs", "src/apply.rs"].map(|file| {
                let crash = findings::Finding::new(findings::Kind::Crash, "", "");
                crash.distinguished_by(&format!("tikv {file}: peer is stale"))
            });
        assert!(journal.sought(None).is(&own) && !journal.sought(None).is(&other));
        // The run itself still knows the directory.
        let failure = Failure::of(std::slice::from_ref(&own)).expect("a failure");
        let sought = journal.sought(Some(Sought { failure, focus: Focus::default() }));
        assert!(sought.is(&own) && !sought.is(&namesake));
    }

    #[test]
    fn a_journal_of_something_else_is_refused_and_not_overwritten() {
        let directory = tempfile::tempdir().expect("a directory");
        let path = directory.path().join("journal.jsonl");
        open(&path).expect("begun");
        let found = || FORMAT.read(&path).expect("readable");
        let other = ShrinkJournal::open(&path, found(), "zz", 3, || panic!("it is there"))
            .expect_err("refused");
        assert!(other.to_string().contains("another plan"), "{other}");
        let other = ShrinkJournal::open(&path, found(), "aa", 4, || panic!("it is there"))
            .expect_err("refused");
        assert!(other.to_string().contains("--attempts-per-step 3"), "{other}");
        for text in ["{}\n", "{\"format\":\"jepsen-tikv shrink journal\",\"version\":1}\n", "x\n"] {
            std::fs::write(&path, text).expect("written");
            assert!(matches!(open(&path).expect_err("refused"), CampaignError::Malformed(..)));
            assert_eq!(std::fs::read_to_string(&path).expect("there"), text);
        }
    }
}
