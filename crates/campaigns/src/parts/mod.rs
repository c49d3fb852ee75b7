//! Runs of hours and days, in parts: one part after another on the same cluster, each with keys of
//! its own, each judged at its end.
//!
//! In: a plan for the whole time, and the length of a part. Out: `parts.jsonl` in the run
//! directory, a line for each part, and `parts/NUMBER/`, a run directory, for each part that was
//! not valid. At the end of a part the history of its keys is complete: no call on them is open,
//! the cluster was whole, the keys were counted. So the part is judged like any run, and its
//! history and keys are dropped. Memory and disk are bounded by one part, however long the whole
//! run. An invalid part ends the run, and a broken promise ends its part (`fail_fast`). Events
//! between two parts are not seen, nor is a key that changes after its part is over.
//!
//! `verdict.json` covers all parts together (`merged`).
//!
//! `parts.jsonl`, format version 1: the header
//! `{"format":"jepsen-tikv parts","version":1,"part-ms":…}`, then `Part`s.

mod tally;

use crate::{CampaignError, coverage};
use checker::Validity;
use judge::{RunVerdict, Verdict};
use plan::{Execution, Plan, config::Config};
use run::{
    Purpose, Run, RunTarget,
    interrupt::{Interrupt, Urgency},
    recording::audience::Nobody,
};
use run_directory::{RunDirectory, plain_file, shown, write_whole};
use serde::Serialize;
use std::{
    fs::OpenOptions,
    io::Write,
    path::Path,
    sync::Arc,
    time::{Duration, Instant},
};
use tally::{Part, Tally};
use targets::{
    shared::{SharedCluster, key_mode},
    under_test::UnderTest,
    undo::heal,
};
use text::progress::Progress;

/// The prefix of all parts' keys, unless the user names one.
const PREFIX: &str = "parts/";
/// The number of undecided parts whose files stay; those of an invalid part always stay.
const UNKNOWN_KEPT: usize = 5;
/// The shortest part; a shorter one would be all loading and counting.
const PART_MIN_MS: u64 = 5_000;

/// Refuses a configuration that cannot run in parts, and sets the common prefix of all parts.
pub fn prepare(config: &mut Config, part_ms: u64) -> Result<(), CampaignError> {
    if part_ms < PART_MIN_MS || part_ms > config.time_ms {
        return Err(CampaignError::Settings(format!(
            "--rotate-keys must be between 5 seconds and --time, e.g. 5m: got {} ms with a --time of {} ms",
            part_ms, config.time_ms
        )));
    }
    if config.cluster.regions > 1 {
        return Err(CampaignError::Settings(
            "--rotate-keys uses new keys for each part, and their regions are never merged: omit --regions".into(),
        ));
    }
    if config.target.capabilities().virtual_time {
        return Err(CampaignError::Settings("--rotate-keys needs real processes: omit it".into()));
    }
    if config.workload.prefix.is_empty() {
        config.workload.prefix = PREFIX.into();
    }
    Ok(())
}

/// Returns the plans of the parts. They are equally long, since a short last one would test too
/// little.
pub fn plans(plan: &Plan, part_ms: u64) -> impl Iterator<Item = Result<Plan, plan::PlanError>> {
    let count = count(plan, part_ms);
    // Each part would copy the whole schedule.
    let mut plan = plan.clone();
    plan.faults.clear();
    plan.strict = false;
    (1..=count).map(move |number| {
        let mut config = plan.config.clone();
        config.time_ms /= count;
        config.seed = config.seed.wrapping_add(number - 1);
        config.workload.prefix = format!("{}{number:06}/", config.workload.prefix);
        // The plan was checked to have a spare for one lost store only.
        config.nemesis.faults.retain(|it| number == 1 || it != nemesis::Deck::LOSE_STORE);
        plan.redrawn(config)
    })
}

fn count(plan: &Plan, part_ms: u64) -> u64 {
    (plan.config.time_ms / part_ms).max(1)
}

/// Runs all parts.
pub fn test(plan: &Plan, part_ms: u64, runs_dir: &Path) -> Result<RunVerdict, CampaignError> {
    heal::before_a_run()?;
    let run = RunDirectory::create(runs_dir, &plan.config.name)?;
    write_whole(&run.plan(), &plan.to_json()?)?;
    text::note(format_args!(
        "seed {}, run directory {}, parts of {} s",
        plan.config.seed,
        shown(&run),
        part_ms / 1000
    ));
    let progress = Progress::new();
    let runtime = targets::servers::core_share::client_runtime().map_err(CampaignError::System)?;
    let parts = Parts { plan, part_ms, run: &run, progress: &progress };
    let ended = runtime.block_on(parts.run());
    runtime.shutdown_timeout(Duration::from_secs(5));
    progress.finish();
    let tally = ended.map_err(|error| CampaignError::InParts(run.clone(), Box::new(error)))?;
    let verdict = tally.conclude(&run);
    if let Some(judgement) = text::complain(Verdict::read(&run)).flatten() {
        coverage::count(runs_dir, plan, &judgement.nemesis.coverage);
    }
    verdict
}

struct Parts<'a> {
    plan: &'a Plan,
    part_ms: u64,
    run: &'a RunDirectory,
    progress: &'a Progress,
}

impl Parts<'_> {
    async fn run(&self) -> Result<Tally, CampaignError> {
        let interrupt = Interrupt::listen().map_err(CampaignError::System)?;
        self.progress.phase(self.plan.config.target.beginning(), None);
        let started = self.plan.started();
        let target = tokio::select! {
            target = UnderTest::start(&started, self.run) => Arc::new(target?),
            () = interrupt.at_least(Urgency::Early) => return Err(run::RunError::Interrupted.into()),
        };
        let all = async {
            let whole = Run {
                plan: self.plan,
                purpose: Purpose::Test,
                directory: self.run,
                interrupt: &interrupt,
                progress: self.progress,
                audience: &Nobody,
            };
            let mut fitted = whole.fit(&target).await?;
            // Each part's prefix continues the claim of the whole run.
            target.confine(&mut fitted.config);
            let parts = Parts { plan: &fitted, ..*self };
            parts.one_after_another(&target, &interrupt).await
        };
        let tally = tokio::select! {
            tally = all => tally,
            () = interrupt.at_least(Urgency::Now) => Err(run::RunError::Interrupted.into()),
        };
        let troubles: Vec<String> = target.newly_ended().iter().map(ToString::to_string).collect();
        self.progress.phase(self.plan.config.target.ending(), None);
        target.terminate().await;
        let mut tally = tally?;
        tally.troubles.extend(troubles);
        Ok(tally)
    }

    async fn one_after_another(
        &self,
        target: &Arc<UnderTest>,
        interrupt: &Interrupt,
    ) -> Result<Tally, CampaignError> {
        let mut tally = Tally::default();
        tally.merged.require(evidence::header::Ask::of_plan(self.plan));
        self.append(&serde_json::json!({
            "format": "jepsen-tikv parts", "version": 1, "part-ms": self.part_ms
        }))?;
        for (number, plan) in (1..).zip(plans(self.plan, self.part_ms)) {
            if interrupt.urgency() != Urgency::None {
                break;
            }
            let mut plan = plan?;
            // A violation ends its part, and the lengths of faults are those of the whole.
            plan.execution = Execution {
                fail_fast: true,
                history_segment_mib: None,
                free_interval: false,
                free_pause_max: false,
                ..plan.execution
            };
            if self.one(number, &plan, target, interrupt, &mut tally).await? {
                break;
            }
        }
        if interrupt.urgency() != Urgency::None {
            let count = count(self.plan, self.part_ms);
            tally.merged.interrupted(self.plan.config.time_ms / count * count);
        }
        Ok(tally)
    }

    /// Runs one part, judges it and deletes it. Returns true if it was the last.
    async fn one(
        &self,
        number: u64,
        plan: &Plan,
        target: &Arc<UnderTest>,
        interrupt: &Interrupt,
        tally: &mut Tally,
    ) -> Result<bool, CampaignError> {
        let run = RunDirectory::at(self.run.path().join("parts").join(format!("{number:06}")));
        std::fs::create_dir_all(run.path()).map_err(CampaignError::Io)?;
        write_whole(&run.plan(), &plan.to_json()?)?;
        let began = Instant::now();
        let part = Run {
            plan,
            purpose: Purpose::Part,
            directory: &run,
            interrupt,
            progress: self.progress,
            audience: &Nobody,
        };
        let troubles = part.run(RunTarget::Running(target)).await?;
        let seconds = began.elapsed().as_secs_f64();
        let (judgement, judged_seconds) = judged(&run).await?;
        let history_bytes =
            histories::source::open_found(&run.history(), histories::ReadOptions::default())
                .ok()
                .and_then(|source| source.position.length())
                .unwrap_or(0);
        let took = (seconds, judged_seconds);
        let part = Part::of(number, plan, &judgement, took, history_bytes);
        self.append(&part)?;
        self.progress.result_line(&part.describe());
        tally.merged.add_part(number, &judgement, seconds, plan.config.time_ms);
        tally.operations += part.operations;
        judgement.setup.target.clone_into(&mut tally.target);
        tally.troubles.extend(troubles.iter().cloned());
        let is_kept = match part.validity {
            Validity::Valid => {
                tally.valid += 1;
                false
            }
            Validity::Unknown => {
                tally.unknown.push(number);
                tally.unknown.len() <= UNKNOWN_KEPT
            }
            Validity::Invalid => {
                tally.invalid = Some((run, troubles));
                return Ok(true);
            }
        };
        if !is_kept {
            std::fs::remove_dir_all(run.path()).map_err(CampaignError::Io)?;
        }
        delete_keys(&plan.config, target, self.progress).await;
        Ok(target.gate().why_closed().is_some())
    }

    fn append(&self, line: &impl Serialize) -> Result<(), CampaignError> {
        let path = self.run.path().join("parts.jsonl");
        let text = serde_json::to_string(line)?;
        let file = plain_file::open_with(&path, OpenOptions::new().create(true).append(true));
        file.and_then(|mut file| file.write_all(format!("{text}\n").as_bytes()))
            .map_err(|error| CampaignError::File("write", path.clone(), error))
    }
}

/// Deletes the keys of a run that is over. A failure is only reported, since no other run uses
/// these keys.
pub(crate) async fn delete_keys(config: &Config, target: &UnderTest, progress: &Progress) {
    let workload = &config.workload;
    // Our own clusters run no GC, so transactional deletes would only add versions.
    if workload.name.is_transactional() && config.target.is_ours() {
        return;
    }
    let deleted = async {
        let api_version = config.cluster.api_version;
        let cluster = SharedCluster::new(target.pd_endpoints(), target.security(), api_version)?;
        cluster.delete_keys(key_mode(workload.name), &workload.prefix).await
    };
    if let Err(error) = deleted.await {
        progress.line(&error.to_string());
    }
}

/// Judges on a thread outside the runtime, and returns the judgement and its duration in seconds.
async fn judged(run: &RunDirectory) -> Result<(Verdict, f64), CampaignError> {
    let run = run.clone();
    let judge = move || {
        let began = Instant::now();
        let judgement = crate::own_history::assess(&run)?;
        Ok((judgement, began.elapsed().as_secs_f64()))
    };
    tokio::task::spawn_blocking(judge).await?
}
