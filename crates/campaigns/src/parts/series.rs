//! Runs the parts of a long run in turn, on one cluster that it starts and terminates.
//!
//! A *part* is a time slice of the run with its own keys. Each is checked like a separate run and
//! deleted if it is valid, which bounds memory and disk use. `parts.jsonl` gets a line for each.

use super::{
    count, delete_keys, plans,
    tally::{Part, Tally},
};
use crate::CampaignError;
use checker::Validity;
use harness::{Caller, Checks, HarnessError, Outcome, Report};
use judge::{JudgeError, Verdict};
use plan::Plan;
use run::{
    Purpose, Runner,
    interrupt::{Interrupt, Urgency},
};
use run_directory::{RunDirectory, plain_file, write_whole};
use serde::Serialize;
use std::{fs::OpenOptions, io::Write, ops::ControlFlow, sync::Arc, time::Instant};
use targets::under_test::UnderTest;
use text::progress::Progress;
use tokio::runtime::Runtime;

/// The number of undecided parts whose files stay; those of an invalid part always stay.
const UNKNOWN_KEPT: usize = 5;

/// Runs the parts of a plan until all are done, one is invalid, further faults would be unsafe, or
/// a signal arrives.
pub(super) fn run(
    plan: &Plan,
    part_ms: u64,
    directory: &RunDirectory,
    runtime: &Runtime,
    progress: &Progress,
) -> Result<Tally, CampaignError> {
    let _context = runtime.enter();
    let interrupt = Interrupt::listen().map_err(CampaignError::System)?;
    let mut runner = Runner::new(runtime, &interrupt, progress);
    runner.purpose = Purpose::Part;
    let target = runner.start(plan, directory)?;
    let series =
        Series { runner: &runner, target: &target, directory, interrupt: &interrupt, progress };
    let tally = series.run_all(plan, part_ms);
    let exits = target.newly_ended();
    runner.terminate(plan, target);
    let mut tally = tally?;
    tally.troubles.extend(exits.iter().map(ToString::to_string));
    Ok(tally)
}

/// What all parts of a long run share.
struct Series<'a> {
    runner: &'a Runner,
    target: &'a Arc<UnderTest>,
    /// The directory of the whole run.
    directory: &'a RunDirectory,
    interrupt: &'a Interrupt,
    progress: &'a Progress,
}

impl Series<'_> {
    fn run_all(&self, drawn: &Plan, part_ms: u64) -> Result<Tally, CampaignError> {
        let whole = self.runner.fit_for_parts(drawn, self.target, self.directory)?;
        let mut tally = Tally::default();
        tally.merged.require(evidence::header::Ask::of_plan(&whole));
        self.append(&serde_json::json!({
            "format": "jepsen-tikv parts", "version": 1, "part-ms": part_ms
        }))?;
        for (number, plan) in (1..).zip(plans(&whole, part_ms)) {
            if self.is_interrupted() {
                break;
            }
            let mut plan = plan?;
            plan.execution.fail_fast = true;
            // Keep the fault timing that was fitted for the whole run, instead of fitting it again.
            plan.execution.free_interval = false;
            plan.execution.free_pause_max = false;
            if self.run_part(number, &plan, &mut tally)?.is_break() {
                break;
            }
        }
        if self.is_interrupted() {
            let part_count = count(&whole, part_ms);
            tally.merged.interrupted(whole.config.time_ms / part_count * part_count);
        }
        Ok(tally)
    }

    /// Runs and checks one part, and deletes its keys. Breaks if no part may follow.
    fn run_part(
        &self,
        number: u64,
        plan: &Plan,
        tally: &mut Tally,
    ) -> Result<ControlFlow<()>, CampaignError> {
        let path = self.directory.path().join("parts").join(format!("{number:06}"));
        std::fs::create_dir_all(&path).map_err(CampaignError::Io)?;
        let directory = RunDirectory::at(path);
        write_whole(&directory.plan(), &plan.to_json()?)?;

        // Record the part's history and check it, timing the two separately.
        let began = Instant::now();
        let mut caller = PartCaller { runner: self.runner, recorded_at: began };
        let (fitted, cluster) = self.runner.kept_cluster(plan, self.target, &directory)?;
        let Outcome { verdict, troubles } =
            harness::run(&fitted, cluster, Checks::HistoryOnly, &mut caller)
                .map_err(HarnessError::into_inner)?;
        let seconds = (caller.recorded_at - began).as_secs_f64();
        let check_seconds = caller.recorded_at.elapsed().as_secs_f64();

        // Report the part, and add it to the totals.
        let part =
            Part::of(number, plan, &verdict, (seconds, check_seconds), history_bytes(&directory));
        self.append(&part)?;
        self.progress.result_line(&part.describe());
        tally.merged.add_part(number, &verdict, seconds, plan.config.time_ms);
        tally.operations += part.operations;
        verdict.setup.target.clone_into(&mut tally.target);
        tally.troubles.extend(troubles.iter().cloned());
        let keeps_files = match part.validity {
            Validity::Valid => {
                tally.valid += 1;
                false
            }
            Validity::Unknown => {
                tally.unknown.push(number);
                tally.unknown.len() <= UNKNOWN_KEPT
            }
            Validity::Invalid => {
                tally.invalid = Some((directory, troubles));
                return Ok(ControlFlow::Break(()));
            }
        };
        // Clean up for the next part.
        if !keeps_files {
            std::fs::remove_dir_all(directory.path()).map_err(CampaignError::Io)?;
        }
        self.runner
            .block_on(Urgency::Now, delete_keys(&plan.config, self.target, self.progress))?;
        // The gate closes if further faults would be unsafe, for example after a failed healing.
        let allows_faults = self.target.gate().why_closed().is_none();
        Ok(if allows_faults { ControlFlow::Continue(()) } else { ControlFlow::Break(()) })
    }

    fn is_interrupted(&self) -> bool {
        self.interrupt.urgency() != Urgency::None
    }

    /// Appends a line to `parts.jsonl`.
    fn append(&self, line: &impl Serialize) -> Result<(), CampaignError> {
        let path = self.directory.path().join("parts.jsonl");
        let text = serde_json::to_string(line)?;
        let file = plain_file::open_with(&path, OpenOptions::new().create(true).append(true));
        file.and_then(|mut file| file.write_all(format!("{text}\n").as_bytes()))
            .map_err(|error| CampaignError::File("write", path.clone(), error))
    }
}

fn history_bytes(directory: &RunDirectory) -> u64 {
    let options = histories::ReadOptions::default();
    let source = histories::source::open_found(&directory.history(), options).ok();
    source.and_then(|source| source.position.length()).unwrap_or(0)
}

/// Times a part. An invalid one is reported only after the cluster has been terminated.
struct PartCaller<'a> {
    runner: &'a Runner,
    recorded_at: Instant,
}

impl Caller for PartCaller<'_> {
    type Error = CampaignError;

    fn recorded(&mut self) -> Result<(), CampaignError> {
        self.recorded_at = Instant::now();
        Ok(())
    }

    /// Runs the checks on another thread, so that a second interrupt can terminate the cluster
    /// without waiting for them.
    fn await_checks(
        &mut self,
        checks: impl FnOnce() -> Result<Verdict, JudgeError> + Send + 'static,
    ) -> Result<Result<Verdict, JudgeError>, CampaignError> {
        let checking = async { tokio::task::spawn_blocking(checks).await };
        Ok(self.runner.block_on(Urgency::Now, checking)??)
    }

    fn checked(
        &mut self,
        _checked: &mut Result<Verdict, JudgeError>,
        _troubles: &[String],
    ) -> Result<Option<Report>, CampaignError> {
        Ok(None)
    }
}
