//! Adapters for what took or gave a judgement without its findings.

use crate::{
    CampaignError,
    attempts::{Attempt, Attempts, held::HeldCluster},
    bisect::{self, Version},
    fuzz::{Fuzzing, sweep_tolerating},
    ledger::Tolerated,
    self_test::evidence::Accepted,
};
use checker::Validity;
use findings::{Failure, Standing, known_names, standing};
use judge::{Assessment, Details, Judgement, RunVerdict, anomalies::Anomalies};
use plan::Plan;
use run_directory::RunDirectory;
use serde::{Deserialize, Deserializer, de::Error};
use std::path::Path;

/// The result of executing a plan.
#[derive(Debug)]
#[deprecated(note = "read the run's `judge::Assessment`")]
pub struct PlanAttempt {
    /// The run directory.
    pub run: RunDirectory,
    /// The judgement, or a sentence that says why the plan could not be executed.
    pub judged: Result<Judgement, String>,
    /// Sentences about faults that could not be healed.
    pub troubles: Vec<String>,
}

fn details(judgement: &Judgement) -> Details {
    Assessment::from(judgement.clone()).details
}

impl PlanAttempt {
    fn of(Attempt { run, judged, troubles }: Attempt) -> Self {
        Self { run, judged: judged.map(|it| it.judgement), troubles }
    }

    /// Returns an attempt with only the directory.
    fn unjudged(&self) -> Attempt {
        Attempt { run: self.run.clone(), judged: Err(String::new()), troubles: Vec::new() }
    }

    /// Returns the verdict; unknown if the plan could not be executed.
    pub fn validity(&self) -> Validity {
        self.judged.as_ref().map_or(Validity::Unknown, |judgement| judgement.validity)
    }

    /// Returns the number of operations, of all outcomes.
    pub fn operations(&self) -> u64 {
        let counts = self.judged.as_ref().map(|judgement| &judgement.checked.operations);
        counts.map_or(0, |counts| counts.ok + counts.fail + counts.info)
    }

    /// Returns the anomalies that the attempt shows.
    pub fn anomalies(&self) -> Anomalies {
        self.judged.as_ref().map(Anomalies::of).unwrap_or_default()
    }

    /// Returns a few words: the anomalies, or the reason why it is not valid.
    pub fn describe(&self) -> String {
        match (&self.judged, self.validity()) {
            (Err(reason), _) => format!("failed to run: {reason}"),
            (_, Validity::Valid) => "valid".into(),
            (_, Validity::Invalid) => format!("failed: {}", self.anomalies()),
            (Ok(it), _) => format!("unknown: {}", it.reasons.first().map_or("", String::as_str)),
        }
    }

    /// Points `latest` at the run.
    pub fn keep(&self, runs_dir: &Path) {
        self.unjudged().keep(runs_dir);
    }

    /// Removes the run directory.
    pub fn discard(self) {
        self.unjudged().discard();
    }
}

impl Attempts {
    /// Executes a plan in a new run directory.
    #[deprecated(note = "use the functions of `replay`")]
    pub fn make(&self, plan: &Plan, runs_dir: &Path) -> Result<PlanAttempt, CampaignError> {
        let run = run_directory::RunDirectory::create(runs_dir, &plan.config.name)?;
        self.make_in(run, plan, None).map(PlanAttempt::of)
    }

    /// Like `make`, but `latest` stays at another run.
    #[deprecated(note = "use the functions of `replay`")]
    pub fn make_apart(&self, plan: &Plan, runs_dir: &Path) -> Result<PlanAttempt, CampaignError> {
        self.run_apart(plan, runs_dir).map(PlanAttempt::of)
    }

    /// Like `make_apart`, on the cluster of the last such run if it will do.
    #[deprecated(note = "use the functions of `replay`")]
    pub fn make_held(
        &self,
        held: &mut HeldCluster,
        plan: &Plan,
        runs_dir: &Path,
    ) -> Result<PlanAttempt, CampaignError> {
        let run = RunDirectory::create_apart(runs_dir, &plan.config.name)?;
        self.make_in(run, plan, Some(held)).map(PlanAttempt::of)
    }
}

impl Accepted {
    /// Returns the sentence of the evidence in a judgement; `None` if there is none.
    #[deprecated(note = "use `self_test::command`")]
    pub fn in_judgement(&self, judgement: &Judgement) -> Option<String> {
        self.in_run(&judgement.clone().into())
    }
}

/// Returns the anomalies of a run directory whose run was judged invalid.
#[deprecated(note = "use `replay::failure_of`")]
pub fn shown_by(run: &Path) -> Option<Anomalies> {
    let judgement = judge::read_verdict(&RunDirectory::at(run.to_owned()))?;
    Some(Anomalies::of(&judgement)).filter(|anomalies| !anomalies.classes.is_empty())
}

/// Searches for the first version on which a plan fails.
#[deprecated(note = "use `bisect::search`")]
pub fn bisect(
    plan: &Plan,
    versions: &[Version],
    runs_max: u32,
    runs_dir: &Path,
) -> Result<RunVerdict, CampaignError> {
    bisect::search(plan, None, versions, runs_max, runs_dir)
}

/// Searches for the first version on which a plan shows these anomalies.
#[deprecated(note = "use `bisect::search`")]
pub fn bisect_for(
    plan: &Plan,
    original: Option<&Anomalies>,
    versions: &[Version],
    runs_max: u32,
    runs_dir: &Path,
) -> Result<RunVerdict, CampaignError> {
    bisect::search(plan, original.and_then(Anomalies::failure), versions, runs_max, runs_dir)
}

/// The options that only a sweep has.
#[derive(Debug, Clone)]
#[deprecated(note = "use `fuzz::run_sweep`")]
pub struct SweepOptions {
    /// The number of clusters that run at once.
    pub jobs: u32,
    /// The probes to run, once each; empty = all, and then random combinations.
    pub probes: Vec<String>,
    /// Names the known bugs that explain all that is wrong in a run.
    pub known: fn(&Plan, &Judgement) -> Option<String>,
}

/// The function of [`SweepOptions::known`].
#[derive(Debug, Clone, Copy)]
pub(crate) struct KnownByCaller(fn(&Plan, &Judgement) -> Option<String>);

impl KnownByCaller {
    pub(crate) fn names(self, plan: &Plan, judged: &Assessment) -> Option<String> {
        (self.0)(plan, &judged.judgement)
    }
}

/// Runs the sweep. The target must be real binaries.
#[deprecated(note = "use `fuzz::run_sweep`")]
pub fn sweep(fuzzing: &Fuzzing, options: &SweepOptions) -> Result<RunVerdict, CampaignError> {
    sweep_tolerating(
        fuzzing,
        options.jobs,
        &options.probes,
        Tolerated::Named(KnownByCaller(options.known)),
        &[],
    )
}

/// Returns the names of the known bugs, if they are all that is wrong in a run.
#[deprecated(note = "use `findings::standing`")]
pub fn known_crashes(_plan: &Plan, judgement: &Judgement) -> Option<String> {
    let findings = details(judgement).findings;
    let names = Vec::from_iter(known_names(&findings));
    (standing(&findings) != Standing::Failed && !names.is_empty()).then(|| names.join(", "))
}

/// Reads the failure that a shrink journal follows. Version 2 has classes of anomalies instead.
pub(crate) fn failure_or_anomalies<'de, D: Deserializer<'de>>(
    from: D,
) -> Result<Failure, D::Error> {
    let value = serde_json::Value::deserialize(from)?;
    if value.get("classes").is_none() {
        return Failure::deserialize(value).map_err(Error::custom);
    }
    let anomalies = Anomalies::deserialize(value).map_err(Error::custom)?;
    anomalies.failure().ok_or_else(|| Error::custom("it names no anomaly"))
}
