//! `monitor`: checks a running cluster for months, with a few clients, a few keys and no faults.
//!
//! In: a cluster and a folder. Out: a line and a count for each part, and the run directories of the
//! parts that failed. A part is a run like any other, with keys of its own, which ends at its first
//! failure. Its keys and files are then deleted, so memory and disk are bounded by one part. The
//! cluster is surveyed for each part, because stores come and go. A part that cannot reach it is
//! counted as failed, and the next one tries again.

mod metrics;
mod results;
mod state;

use crate::{
    cli::{MonitorArgs, flags::cluster_needs::survey_adapting},
    failure::{Exit, Failure},
};
use checker::Validity;
use findings::Severity;
use harness::{Caller, Checks, HarnessError, Report};
use judge::{JudgeError, Judging, Verdict};
use metrics::{FAILED, MonitorMetrics};
use plan::{Plan, config::Config};
use results::Results;
use run::{
    Cluster, FittedPlan, Runner,
    interrupt::{Interrupt, SignalListener, Urgency},
    preflight::consent,
};
use run_directory::{RunDirectory, shown, write_whole};
use state::MonitorFolder;
use std::time::Duration;
use targets::{
    preflight::survey::{self, surveyed},
    undo::heal,
};
use text::{complain, progress::Progress, shell::shell_command};
use tokio::runtime::Runtime;

/// The time until the next part if one could not run, or was cut short by a violation.
const RETRY_AFTER: Duration = Duration::from_secs(30);

/// Monitors a cluster until a signal arrives or a guarantee is violated.
pub fn command(args: &mut MonitorArgs) -> Result<Exit, Failure> {
    let config = args.config()?;
    heal::before_a_run()?;
    let listener = SignalListener::start()?;
    // Wrong flags and addresses are reported at once, not tried for months.
    let (surveyed, survey) = survey_adapting(config, survey::survey, |need| args.adapt_to(need))?;
    // Each part surveys the cluster anew.
    let config = args.config()?;
    consent::obtain(&Plan::draw(surveyed)?, &survey)?;
    let mut folder = MonitorFolder::open(&args.dir)?;
    if let Some(id) = survey::cluster_id(&config)? {
        folder.tie_to(id)?;
    }
    let mut monitor = Monitor {
        metrics: MonitorMetrics::serve(&folder, args.metrics)?,
        folder,
        progress: Progress::new(),
        config,
        results: Results::default(),
    };
    monitor.check_leftover_part()?;
    let interrupt = listener.interrupt();
    let mut parts = 0;
    while interrupt.urgency() == Urgency::None && args.parts.is_none_or(|max| parts < max) {
        parts += 1;
        let validity = monitor.run_part(&interrupt)?;
        if validity == Some(Validity::Invalid) && !args.keep_going {
            break;
        }
        let ended_early = matches!(validity, None | Some(Validity::Invalid));
        if ended_early && args.parts != Some(parts) {
            wait_for_retry(&monitor.metrics.runtime, &interrupt);
        }
    }
    monitor.progress.finish();
    Ok(monitor.results.exit())
}

/// Waits until the next part is due, or a signal arrives.
fn wait_for_retry(runtime: &Runtime, interrupt: &Interrupt) {
    runtime.block_on(async {
        let _ = tokio::time::timeout(RETRY_AFTER, interrupt.at_least(Urgency::Early)).await;
    });
}

struct Monitor {
    folder: MonitorFolder,
    metrics: MonitorMetrics,
    progress: Progress,
    /// The configuration of a part, apart from its seed.
    config: Config,
    /// The results of the parts since this monitor started.
    results: Results,
}

impl Monitor {
    /// Checks the part in which an earlier monitor was killed, as far as it went.
    fn check_leftover_part(&mut self) -> Result<(), Failure> {
        let Some(directory) = self.folder.part() else { return Ok(()) };
        let judging = Judging { detail: judge::Detail::ServerLogs, ..Judging::default() };
        let mut checked = judge::check_history(&directory.history(), &judging);
        self.progress.line(&format!("part {} was cut short", self.folder.state.parts));
        if let Some(report) = self.count_checked(&mut checked, &directory)? {
            complain(report.publish(checked, &[]));
        }
        // Its failure is news, but its other results say nothing about the cluster today.
        self.results.keep_only_failures();
        Ok(())
    }

    /// Runs the next part. Returns its verdict, or `None` if it has none.
    fn run_part(&mut self, interrupt: &Interrupt) -> Result<Option<Validity>, Failure> {
        // Another cluster may have taken the address. If PD does not respond, the part fails below.
        if let Ok(Some(id)) = survey::cluster_id(&self.config) {
            self.folder.tie_to(id)?;
        }
        let directory = self.folder.begin()?;
        let mut part = Part { monitor: self, directory, runtime: None, validity: None };
        let (fitted, cluster) = match part.attach(interrupt) {
            Ok(attached) => attached,
            Err(failure) => return part.not_recorded(&failure).map(|()| None),
        };
        match harness::run(&fitted, cluster, Checks::default(), &mut part) {
            // A part that could not be checked has been counted as failed.
            Ok(_) | Err(HarnessError::Check(_)) => {}
            Err(HarnessError::Record(error)) => {
                let failure = Failure::from(error).explained(&part.directory);
                return part.not_recorded(&failure).map(|()| None);
            }
            Err(HarnessError::Report(error)) => text::failure(error),
            Err(HarnessError::Caller(failure)) => return Err(failure),
        }
        Ok(part.validity)
    }

    /// Counts a part whose history was checked. Keeps its files and returns their report if it has a
    /// failure, and deletes them otherwise.
    fn count_checked(
        &mut self,
        checked: &mut Result<Verdict, JudgeError>,
        directory: &RunDirectory,
    ) -> Result<Option<Report>, Failure> {
        let verdict = match checked {
            Ok(verdict) => verdict,
            Err(error) => return self.count_failed(&error.to_string()).map(|()| None),
        };
        // A signal is the ordinary end of a monitor.
        *verdict = std::mem::take(verdict).without_interruption();
        if verdict.severity() == Some(Severity::Crash) {
            self.folder.state.crashed += 1;
        }
        self.results.add(Some(&verdict.findings));
        let reason = verdict.accounts().into_iter().next().unwrap_or_default();
        let details = format!("{} operations {reason}", verdict.operation_count());
        self.count(&verdict.validity.to_string(), &details)?;
        if verdict.failure().is_none() {
            return self.folder.drop_part().map(|()| None);
        }
        let Some(kept) = self.folder.keep_part()? else {
            self.progress.line(&format!(
                "{} has no room for more findings: this one is counted, but its files were deleted",
                directory.path().display()
            ));
            return Ok(None);
        };
        let repeat = shell_command(["jepsen-tikv", "check", &shown(&kept)]);
        Ok(Some(Report::new(&kept, repeat)))
    }

    /// Counts a part that has no verdict, and deletes its files.
    fn count_failed(&mut self, reason: &str) -> Result<(), Failure> {
        self.results.add(None);
        self.count(FAILED, reason)?;
        self.folder.drop_part()
    }

    /// Prints the result of the current part, and adds it to the folder's counts and the metrics.
    fn count(&mut self, result: &str, details: &str) -> Result<(), Failure> {
        let number = self.folder.state.parts;
        self.progress.result_line(&format!("part {number}: {result}, {}", details.trim_end()));
        self.folder.count(result)?;
        self.metrics.count_part(result);
        Ok(())
    }
}

/// The part in progress.
struct Part<'a> {
    monitor: &'a mut Monitor,
    directory: RunDirectory,
    /// Each part has its own, so that none of its tasks and connections outlasts it.
    runtime: Option<Runtime>,
    validity: Option<Validity>,
}

impl Part<'_> {
    /// Draws the part's plan for the cluster as it is now, and attaches to it.
    fn attach(&mut self, interrupt: &Interrupt) -> Result<(FittedPlan, Cluster), Failure> {
        let Monitor { folder, metrics, progress, config, .. } = &*self.monitor;
        let seed = folder.state.seed.wrapping_add(folder.state.parts);
        let mut plan = Plan::draw(surveyed(Config { seed, ..config.clone() })?)?;
        plan.execution.fail_fast = true;
        write_whole(&self.directory.plan(), &plan.to_json()?)?;
        let runtime = self.runtime.insert(Runtime::new().map_err(Failure::software)?);
        let mut runner = Runner::new(runtime, interrupt, progress);
        runner.audience = metrics.audience();
        let attached = runner.new_cluster(&plan, &self.directory);
        attached.map_err(|error| Failure::from(error).explained(&self.directory))
    }

    fn stop_tasks(&mut self) {
        if let Some(runtime) = self.runtime.take() {
            runtime.shutdown_timeout(Duration::from_secs(5));
        }
    }

    /// Ends a part without a complete history. It counts as failed, unless a signal has ended it.
    fn not_recorded(mut self, failure: &Failure) -> Result<(), Failure> {
        self.stop_tasks();
        if failure.exit == Exit::Interrupted {
            return self.monitor.folder.drop_part();
        }
        self.monitor.count_failed(&failure.sentence)
    }
}

impl Caller for Part<'_> {
    type Error = Failure;

    fn recorded(&mut self) -> Result<(), Failure> {
        self.stop_tasks();
        Ok(())
    }

    fn expects_page(&self) -> bool {
        false
    }

    fn checked(
        &mut self,
        checked: &mut Result<Verdict, JudgeError>,
        _troubles: &[String],
    ) -> Result<Option<Report>, Failure> {
        let report = self.monitor.count_checked(checked, &self.directory)?;
        self.validity = checked.as_ref().ok().map(|verdict| verdict.validity);
        Ok(report)
    }
}
