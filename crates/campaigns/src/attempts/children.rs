//! Runs commands of this program as child processes.
//!
//! In: arguments as a user would type them, and the file for the output. Out: how the process
//! ended, unless this program was interrupted meanwhile. A child has a process group of its own, so
//! an interrupt reaches it once, through us. When we die, the kernel ends the child and everything
//! it started. A shell's settings do not reach it.

use crate::CampaignError;
use nemesis::awake::Instant;
use nix::{
    sys::signal::{Signal, kill},
    unistd::Pid,
};
use run::interrupt::{Interrupt, Urgency};
use run_directory::plain_file;
use std::{
    fs::{File, OpenOptions},
    io::Write as _,
    os::unix::process::{CommandExt as _, ExitStatusExt as _},
    path::Path,
    process::{Child, Stdio},
    time::Duration,
};
use targets::process::{own_program, programs};

/// The prefix of the environment variables that stand for flags.
pub const SETTINGS_PREFIX: &str = "JEPSEN_TIKV_";
/// The log filter of the embedded cluster's processes.
const LOG: &str = "JEPSEN_TIKV_LOG";

/// The interval at which a run is checked for its end.
const LOOK_EVERY: Duration = Duration::from_millis(100);
/// The time that a child which took too long gets for its checks after healing.
const CHECKS_WITHIN: Duration = Duration::from_mins(5);
/// The time after which a child that was then asked to quit is killed.
const END_WITHIN: Duration = Duration::from_mins(1);

/// The end of a process.
#[derive(Debug, Clone, Copy)]
pub(crate) struct ChildEnd {
    /// The exit code; `None` = ended by a signal.
    pub code: Option<i32>,
    /// The duration of the process.
    pub took: Duration,
    /// True if it was asked to end because it took too long.
    pub took_too_long: bool,
    /// The part of `took` before its history began, if it recorded one.
    pub before_history: Option<Duration>,
}

/// The files and the time limit of a command or run that is waited for.
pub(crate) struct Awaited<'a> {
    /// The file for what it prints.
    pub output: &'a Path,
    /// After this time it is asked to end, and its verdict so far counts.
    pub time_max: Duration,
    /// The history that it begins once its cluster is ready.
    pub history: Option<&'a Path>,
    /// The file that gets its exit code, if its process goes on afterwards.
    pub exit_code_file: Option<&'a Path>,
}

impl<'a> Awaited<'a> {
    /// A run that has a process of its own.
    pub fn run(output: &'a Path, time_max: Duration, history: &'a Path) -> Self {
        Self { output, time_max, history: Some(history), exit_code_file: None }
    }
}

/// Starts this program again, and waits for it.
#[derive(Debug)]
pub(crate) struct Children {
    /// The name of a child in process listings.
    name: String,
    interrupt: Interrupt,
    /// False if they run a baseline, whose programs are no part of the tested build.
    pub(super) run_tested_build: bool,
}

impl Children {
    /// Children that are asked to end when we are.
    pub fn new(interrupt: Interrupt) -> Self {
        let name = own_program::installed_path().display().to_string();
        Self { name, interrupt, run_tested_build: true }
    }

    /// Returns true if this program was asked to end.
    pub fn are_interrupted(&self) -> bool {
        self.interrupt.urgency() != Urgency::None
    }

    /// Returns true if this program was asked a second time, and must hurry.
    pub(crate) fn must_quit(&self) -> bool {
        self.interrupt.urgency() == Urgency::Now
    }

    /// Executes a command that records no history, for `time_max` at most.
    pub fn run(
        &self,
        arguments: &[String],
        output: &Path,
        time_max: Duration,
    ) -> Result<Option<ChildEnd>, CampaignError> {
        self.execute(arguments, &Awaited { output, time_max, history: None, exit_code_file: None })
    }

    /// Runs a command, and waits for it. `None` if this program was interrupted before or
    /// meanwhile: then the command may not have begun.
    pub fn execute(
        &self,
        arguments: &[String],
        awaited: &Awaited<'_>,
    ) -> Result<Option<ChildEnd>, CampaignError> {
        if self.are_interrupted() {
            return Ok(None);
        }
        let output = awaited.output;
        let mut child = self.start(arguments, output, Stdio::null()).map_err(|error| {
            CampaignError::NotCarriedOut(format!(
                "cannot start a run that writes to {}: {error}",
                output.display()
            ))
        })?;
        self.await_end(&mut child, awaited)
    }

    /// Starts a command; `input` is its standard input.
    pub(super) fn start(
        &self,
        arguments: &[String],
        output: &Path,
        input: Stdio,
    ) -> std::io::Result<Child> {
        // The file is created anew, never written through a link of that name.
        let _ = std::fs::remove_file(output);
        let said = File::create_new(output)?;
        let mut command = own_program::command();
        programs::pass_on(&mut command, self.run_tested_build)?;
        targets::servers::core_share::pass_on(&mut command);
        without_settings(&mut command)
            .arg("internal-exec")
            .arg(format!("--parent-pid={}", std::process::id()))
            .arg("--called")
            .arg(&self.name)
            .arg(own_program::PATH)
            .args(arguments)
            .stdin(input)
            .stdout(said.try_clone()?)
            .stderr(said)
            .process_group(0)
            .spawn()
    }

    /// Waits for a run; `None` if an interrupt ended it. The run is over when its process is, or
    /// when a file has its exit code. If a signal ends it, its output gets a line about that.
    pub(super) fn await_end(
        &self,
        child: &mut Child,
        awaited: &Awaited<'_>,
    ) -> Result<Option<ChildEnd>, CampaignError> {
        let Awaited { output, time_max, history, exit_code_file } = *awaited;
        let begun = Instant::now();
        let mut before_history = None;
        let (mut signalled, mut killed) = (Urgency::None, false);
        loop {
            let overdue = begun.elapsed().saturating_sub(time_max);
            let status = child.try_wait().map_err(CampaignError::System)?;
            let written = exit_code_file.and_then(|file| std::fs::read_to_string(file).ok());
            if before_history.is_none() && history.is_some_and(Path::exists) {
                before_history = Some(begun.elapsed());
            }
            if status.is_some() || written.is_some() {
                let took_too_long = signalled != Urgency::None;
                if let Some(number) =
                    status.and_then(|it| it.signal()).filter(|_| written.is_none())
                {
                    note_signal(output, number, killed);
                }
                let code = match written {
                    Some(code) => code.parse().ok(),
                    None => status.and_then(|status| status.code()),
                };
                let took = begun.elapsed();
                let ended = ChildEnd { code, took, took_too_long, before_history };
                return Ok((!self.are_interrupted()).then_some(ended));
            }
            let wanted = self.interrupt.urgency().max(match overdue {
                Duration::ZERO => Urgency::None,
                _ if overdue <= CHECKS_WITHIN => Urgency::Early,
                _ => Urgency::Now,
            });
            // Signals in quick succession may arrive as one, so the second is repeated.
            if signalled < wanted || wanted == Urgency::Now {
                signalled = wanted;
                signal(child, targets::process::signals::request_to_end(child.id()));
            }
            if overdue > CHECKS_WITHIN + END_WITHIN && !killed {
                killed = true;
                signal(child, Signal::SIGKILL);
            }
            std::thread::sleep(LOOK_EVERY);
        }
    }
}

/// Sends a signal. The process is our unreaped child, so no other process has its number.
fn signal(child: &Child, signal: Signal) {
    let _ = kill(Pid::from_raw(child.id() as i32), signal);
}

/// Every campaign reports the last line of a process that ended without a verdict.
fn note_signal(output: &Path, number: i32, is_ours: bool) {
    let signal = Signal::try_from(number).ok();
    let name = signal.map_or_default(|it| format!(" ({it})"));
    let cause = match signal {
        Some(Signal::SIGKILL) if is_ours => ", because it did not exit after its time limit",
        Some(Signal::SIGKILL) => ", which the kernel also sends when memory runs out",
        _ => "",
    };
    let file = plain_file::open_with(output, OpenOptions::new().create(true).append(true));
    // Without the line, the run still counts as an error.
    let _ = file
        .and_then(|mut it| writeln!(it, "\nits process was ended by signal {number}{name}{cause}"));
}

/// Returns the last line of a run's output file.
pub(crate) fn last_output_line(output: &Path) -> String {
    last_line(&output_text(output)).to_owned()
}

/// Returns a run's whole output.
pub(crate) fn output_text(output: &Path) -> String {
    String::from_utf8_lossy(&std::fs::read(output).unwrap_or_default()).into_owned()
}

/// Returns the last line that is not empty.
pub(crate) fn last_line(said: &str) -> &str {
    said.lines().rfind(|line| !line.trim().is_empty()).unwrap_or_default()
}

/// Removes this process' settings from the environment of a command.
pub(crate) fn without_settings(command: &mut std::process::Command) -> &mut std::process::Command {
    let ours = std::env::vars_os().map(|(name, _)| name);
    let ours = ours.filter(|name| name.to_str().is_some_and(|it| it.starts_with(SETTINGS_PREFIX)));
    ours.filter(|name| name != LOG).fold(command, |command, name| command.env_remove(name))
}
