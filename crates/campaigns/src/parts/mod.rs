//! Runs of hours and days, in parts: one part after another on the same cluster, each with keys of
//! its own, each checked at its end.
//!
//! In: a plan for the whole time, and the length of a part. Out: `parts.jsonl` in the run
//! directory, a line for each part, and `parts/NUMBER/`, a run directory, for each part that was
//! not valid. `verdict.json` covers all parts together.
//!
//! At the end of a part the history of its keys is complete: no operation is open, the cluster is
//! healthy, and the keys are counted. So the part is checked like any run, and its history and keys
//! are deleted. Memory and disk are bounded by one part, however long the whole run. A violation
//! ends its part, and an invalid part ends the run. Events between two parts are not seen, nor is a
//! key that changes after its part is over.
//!
//! `parts.jsonl`, format version 1: the header
//! `{"format":"jepsen-tikv parts","version":1,"part-ms":…}`, then `Part`s.

mod series;
mod tally;

use crate::{CampaignError, coverage};
use judge::{KeysListed, RunVerdict, Verdict};
use plan::{Plan, config::Config};
use run_directory::{RunDirectory, shown, write_whole};
use std::{path::Path, time::Duration};
use targets::{
    shared::{SharedCluster, key_mode},
    under_test::UnderTest,
    undo::heal,
};
use text::progress::Progress;

/// The prefix of all parts' keys, unless the user names one.
const PREFIX: &str = "parts/";
/// The shortest part; a shorter one would be all loading and counting.
const PART_MIN_MS: u64 = 5_000;

/// Rejects a configuration that cannot run in parts, and sets the common prefix of all parts.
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
pub fn plans(
    plan: &Plan,
    part_ms: u64,
) -> impl Iterator<Item = Result<Plan, plan::PlanError>> + use<> {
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
        config.nemesis.faults.retain(|fault| number == 1 || fault != nemesis::Deck::LOSE_STORE);
        plan.redrawn(config)
    })
}

fn count(plan: &Plan, part_ms: u64) -> u64 {
    (plan.config.time_ms / part_ms).max(1)
}

/// Runs all parts. With `prints_json`, stdout gets only the verdict of the whole run, as JSON.
pub fn test(
    plan: &Plan,
    part_ms: u64,
    runs_dir: &Path,
    prints_json: bool,
) -> Result<RunVerdict, CampaignError> {
    if prints_json {
        text::results_to_stderr();
    }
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
    let ended = series::run(plan, part_ms, &run, &runtime, &progress);
    runtime.shutdown_timeout(Duration::from_secs(5));
    progress.finish();
    let tally = ended.map_err(|error| CampaignError::InParts(run.clone(), Box::new(error)))?;
    let verdict = tally.conclude(&run);
    if let Some(mut merged) = text::complain(Verdict::read(&run)).flatten() {
        coverage::count(runs_dir, plan, &merged.nemesis.coverage);
        if prints_json && let Some(json) = text::complain(merged.json(KeysListed::None)) {
            text::data(json);
        }
    }
    verdict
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
