//! The details of the steps in [`crate::commands::test`]: the run directory, the runtime,
//! listeners, signals.

use crate::{
    failure::{Exit, Failure},
    watch::{audience::Watching, ended_page::EndedPage, tui::Tui},
};
use plan::{Execution, Plan};
use run::{
    Purpose, Run, RunError, RunTarget,
    interrupt::{Interrupt, SignalListener},
    preflight::open_files,
    recording::audience::Nobody,
    simulate,
};
use run_directory::{RunDirectory, shown, write_whole};
use std::{path::Path, time::Duration};
use targets::{
    preflight::survey::refuse_place, redaction::OwnKeys, servers::reject_bad_settings, undo::heal,
};
use text::{progress::Progress, shell::shell_command};

/// Creates the run directory with its plan.json, once the machine allows the run. It may repeat
/// the run or the plan `from`.
pub fn create_directory(
    plan: &Plan,
    from: Option<&Path>,
    runs_dir: &Path,
) -> Result<RunDirectory, Failure> {
    let name = if is_simulated(plan) {
        format!("simulated-{}", plan.config.name)
    } else {
        heal::before_a_run()?;
        refuse_place(&plan.started(), runs_dir)?;
        reject_bad_settings(&plan.started())?;
        plan.config.name.clone()
    };
    let files = match from {
        Some(from) => RunDirectory::create_derived(runs_dir, &name, from)?,
        None => RunDirectory::create(runs_dir, &name)?,
    };
    write_whole(&files.plan(), &plan.to_json()?)?;
    Ok(files)
}

/// Runs the plan and writes its history. Returns the target's troubles, and the live page.
pub fn record(plan: &Plan, files: &RunDirectory) -> Result<(Vec<String>, EndedPage), Failure> {
    text::note(format_args!("seed {}, run directory {}", plan.config.seed, shown(files)));
    plan.warn_of_aims();
    let mut page = EndedPage::default();
    let recorded =
        if is_simulated(plan) { simulated(plan, files) } else { real(plan, files, &mut page) };
    let troubles = recorded.map_err(|mut failure| {
        // It may quote a store's error with the bounds of a region.
        if plan.config.target.capabilities().shared {
            failure.sentence = OwnKeys::of(&plan.config).redact_error(&failure.sentence);
        }
        page.failed(failure.explained(files), files)
    })?;
    Ok((troubles, page))
}

/// Announces the judging. Ctrl-C quits the process for as long as the returned value lives.
pub fn begin_judging(files: &RunDirectory, page: &EndedPage) -> Result<SignalListener, Failure> {
    let check = shell_command(["jepsen-tikv", "check", &shown(files)]);
    let quits =
        quits_at_once(format!("interrupted before the verdict; the history is complete: {check}"))?;
    text::note("checking the history");
    page.phase("judging");
    Ok(quits)
}

/// Quits the process at the next signal, with the sentence, for as long as the value lives: for
/// work that no longer has anything to heal, which the signal handlers would let nobody interrupt.
fn quits_at_once(sentence: String) -> Result<SignalListener, Failure> {
    let listener = SignalListener::start()?;
    let failure = Failure::new(Exit::Interrupted, sentence);
    listener.at_first_signal(move || crate::forced_exit::with(&failure));
    Ok(listener)
}

fn is_simulated(plan: &Plan) -> bool {
    plan.config.target.capabilities().virtual_time
}

/// Writes the history of a run in virtual time. Returns the faults that could not be healed, in
/// sentences.
fn simulated(plan: &Plan, files: &RunDirectory) -> Result<Vec<String>, Failure> {
    let listener = SignalListener::start()?;
    Ok(simulate::record(plan, files, &listener.interrupt())?)
}

/// Writes the history of a run on real processes, and leaves its live page, which waits for the
/// verdict. Returns the target's own troubles, in sentences.
fn real(plan: &Plan, files: &RunDirectory, page: &mut EndedPage) -> Result<Vec<String>, Failure> {
    for warning in plan.warnings()?.into_iter().chain(open_files::too_few_for(&plan.config)) {
        text::note(format_args!("note: {warning}"));
    }
    let options = plan.execution;
    let progress = if options.tui { Progress::on_screen() } else { Progress::new() };
    let runtime = targets::servers::core_share::client_runtime().map_err(Failure::software)?;
    let tui = options.tui.then(|| Tui::start(&plan.config.name, &progress)).transpose()?;
    let seen = tui.as_ref().map(Tui::seen);
    let addresses = (options.live, options.metrics);
    let watching = runtime.block_on(Watching::begin(plan, addresses, seen, &progress))?;
    let interrupt = Interrupt::listen().map_err(RunError::System)?;
    let run = Run {
        plan,
        purpose: Purpose::Test,
        directory: files,
        interrupt: &interrupt,
        progress: &progress,
        audience: &watching,
    };
    let troubles = runtime.block_on(run.run(RunTarget::New));
    *page = watching.ended_page();
    runtime.shutdown_timeout(Duration::from_secs(5));
    drop(tui);
    progress.finish();
    Ok(troubles?)
}

/// The command that repeats a run. The target's measure may have changed the plan in its file.
pub fn repeated_by(plan: &Plan, files: &RunDirectory) -> String {
    let read = Plan::read(&files.plan());
    let repeated = read.as_ref().unwrap_or(plan).repeated_by(&files.plan());
    // `scenario` has no such flag.
    let fails_fast = plan.execution.fail_fast && plan.scenario().is_none();
    repeated.unwrap_or_else(|_| shell_command(["jepsen-tikv", "replay", &shown(files)]))
        + if fails_fast { " --fail-fast" } else { "" }
}

/// Measures the cost of recording: windows of work with and without it in turn, in one run.
pub fn recording_cost(mut plan: Plan, runs_dir: &Path) -> Result<Exit, Failure> {
    plan.execution = Execution { history_segment_mib: Some(0), ..Execution::default() };
    let run = RunDirectory::create(runs_dir, "recording-cost")?;
    let progress = Progress::new();
    let runtime = targets::servers::core_share::client_runtime().map_err(Failure::software)?;
    let interrupt = Interrupt::listen().map_err(RunError::System)?;
    let measured = Run {
        plan: &plan,
        purpose: Purpose::RecordingCost,
        directory: &run,
        interrupt: &interrupt,
        progress: &progress,
        audience: &Nobody,
    };
    let lines = runtime.block_on(measured.run(RunTarget::New))?;
    progress.finish();
    for line in lines {
        text::result(line);
    }
    Ok(Exit::Valid)
}
