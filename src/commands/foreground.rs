//! Runs one plan in the foreground, with its live views, its signal handling and its summary.
//!
//! In: a plan that the user has consented to, and that is stored in its run directory. Out: the
//! exit code. The *live views* are the progress display, the terminal dashboard, the metrics and
//! the *live page*, which shows the run in a browser.

use crate::{
    failure::{Exit, Failure},
    watch::{
        audience::Watching,
        ended_page::{Conclusion, EndedPage},
        tui::Tui,
    },
};
use campaigns::{bug_report, coverage};
use harness::{Caller, HarnessError, OutputOptions, Report};
use judge::{JudgeError, RunVerdict, Verdict};
use plan::Plan;
use run::{
    Cluster, FittedPlan, RunError, Runner,
    interrupt::{Interrupt, SignalListener},
    preflight::open_files,
};
use run_directory::{RunDirectory, shown};
use std::{path::Path, sync::Arc, time::Duration};
use targets::redaction::OwnKeys;
use text::{progress::Progress, shell::shell_command};
use tokio::runtime::Runtime;

/// Starts the plan's cluster, runs the plan and reports its verdict. The run counts towards the
/// coverage of `coverage_dir`, if there is one.
pub fn run(
    plan: &Plan,
    options: OutputOptions,
    directory: &RunDirectory,
    coverage_dir: Option<&Path>,
) -> Result<Exit, Failure> {
    text::note(format_args!("seed {}, run directory {}", plan.config.seed, shown(directory)));
    plan.warn_of_aims();
    let mut foreground = Foreground {
        plan,
        options,
        directory,
        coverage_dir,
        views: None,
        signals: None,
        page: EndedPage::default(),
        conclusion: None,
    };
    let (fitted, cluster) = match foreground.start_cluster() {
        Ok(started) => started,
        Err(failure) => return Err(foreground.not_recorded(failure)),
    };
    let result = match harness::run(&fitted, cluster, options.checks(), &mut foreground) {
        Err(HarnessError::Record(error)) => return Err(foreground.not_recorded(error.into())),
        result => result.map_err(HarnessError::into_inner),
    };
    foreground.finish(result.map(|outcome| outcome.verdict))
}

/// The state of the run, which `harness::run` updates between its steps through `Caller`.
struct Foreground<'a> {
    plan: &'a Plan,
    options: OutputOptions,
    directory: &'a RunDirectory,
    coverage_dir: Option<&'a Path>,
    /// Present while a real cluster runs.
    views: Option<LiveViews>,
    /// During a simulation, a signal interrupts it. During the checks, a signal quits the process.
    signals: Option<SignalListener>,
    /// The live page outlasts the other views, so that it can show the verdict.
    page: EndedPage,
    /// What the live page will show in the end; `None` until the checks have ended.
    conclusion: Option<Conclusion>,
}

/// The views of a run in progress, and the runtime that they share with its clients.
struct LiveViews {
    watching: Arc<Watching>,
    tui: Option<Tui>,
    runtime: Runtime,
    progress: Progress,
}

impl Foreground<'_> {
    fn start_cluster(&mut self) -> Result<(FittedPlan, Cluster), Failure> {
        let plan = self.plan;
        if plan.config.target.capabilities().virtual_time {
            let signals = self.signals.insert(SignalListener::start()?);
            return Ok(Cluster::simulated(plan, self.directory, &signals.interrupt()));
        }
        for warning in plan.warnings()?.into_iter().chain(open_files::too_few_for(&plan.config)) {
            text::note(format_args!("note: {warning}"));
        }
        let views = self.views.insert(LiveViews::open(plan, self.options)?);
        let interrupt = Interrupt::listen().map_err(RunError::System)?;
        let mut runner = Runner::new(&views.runtime, &interrupt, &views.progress);
        runner.audience = views.watching.clone();
        runner.history_segment_mib = self.options.history_segment_mib;
        Ok(runner.new_cluster(plan, self.directory)?)
    }

    fn close_views(&mut self) {
        if let Some(views) = self.views.take() {
            self.page = views.close();
        }
    }

    /// Ends a run that has no complete history.
    fn not_recorded(mut self, mut failure: Failure) -> Failure {
        self.close_views();
        // The failure may quote a store's error with a region's bounds. On a shared cluster those
        // can be other applications' keys.
        if self.plan.config.target.capabilities().shared {
            failure.sentence = OwnKeys::of(&self.plan.config).redact_error(&failure.sentence);
        }
        self.page.failed(failure.explained(self.directory), self.directory)
    }

    /// Ends a run whose history was checked.
    fn finish(mut self, result: Result<Verdict, Failure>) -> Result<Exit, Failure> {
        if let Ok(verdict) = &result
            && matches!(verdict.result(), RunVerdict::Invalid | RunVerdict::Stuck)
        {
            text::complain(bug_report::write(self.directory));
        }
        self.signals = None;
        if let Some(conclusion) = self.conclusion.take() {
            self.page.end(conclusion, self.directory);
        }
        let verdict = result?;
        match verdict.internal_error() {
            Some(reason) => Err(Failure::software(reason)),
            None => Ok(verdict.result().into()),
        }
    }

    /// Returns the command that repeats the run. It is made from `plan.json`, which has the fitted
    /// plan.
    fn repeat_command(&self) -> String {
        let file = self.directory.plan();
        let stored = Plan::read(&file);
        let command = stored.as_ref().unwrap_or(self.plan).repeated_by(&file);
        let mut command = command.unwrap_or_else(|_error| {
            shell_command(["jepsen-tikv", "replay", &shown(self.directory)])
        });
        // `scenario` has no such flag.
        if self.plan.execution.fail_fast && self.plan.scenario().is_none() {
            command += " --fail-fast";
        }
        command
    }
}

impl Caller for Foreground<'_> {
    type Error = Failure;

    fn recorded(&mut self) -> Result<(), Failure> {
        self.close_views();
        // Nothing is left to heal, so the next signal may quit the process.
        let check = shell_command(["jepsen-tikv", "check", &shown(self.directory)]);
        let sentence = format!("interrupted before the verdict; the history is complete: {check}");
        let interrupted = Failure::new(Exit::Interrupted, sentence);
        let signals = self.signals.insert(SignalListener::start()?);
        signals.at_first_signal(move || crate::forced_exit::with(&interrupted));
        text::note("checking the history");
        self.page.phase("judging");
        Ok(())
    }

    fn checked(
        &mut self,
        checked: &mut Result<Verdict, JudgeError>,
        _troubles: &[String],
    ) -> Result<Option<Report>, Failure> {
        if let Some(coverage_dir) = self.coverage_dir
            && let Ok(verdict) = &checked
        {
            coverage::count(coverage_dir, self.plan, &verdict.nemesis.coverage);
        }
        self.conclusion = Some(Conclusion::of(checked));
        let summary = self.options.summary(self.plan);
        Ok(Some(Report { summary, ..Report::new(self.directory, self.repeat_command()) }))
    }
}

impl LiveViews {
    fn open(plan: &Plan, options: OutputOptions) -> Result<Self, Failure> {
        let progress = if options.tui { Progress::on_screen() } else { Progress::new() };
        let runtime = targets::servers::core_share::client_runtime().map_err(Failure::software)?;
        let tui = options.tui.then(|| Tui::start(&plan.config.name, &progress)).transpose()?;
        let seen = tui.as_ref().map(Tui::seen);
        let watching = runtime.block_on(Watching::begin(plan, options, seen, &progress))?;
        Ok(Self { watching: Arc::new(watching), tui, runtime, progress })
    }

    /// Closes all views but the live page, which it returns.
    fn close(self) -> EndedPage {
        let page = self.watching.ended_page();
        drop(self.watching);
        self.runtime.shutdown_timeout(Duration::from_secs(5));
        drop(self.tui);
        self.progress.finish();
        page
    }
}
