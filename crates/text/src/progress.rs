//! The progress of a run: a bar on a terminal, plain lines elsewhere, or nothing while the TUI
//! shows it.
//!
//! In: the phase, counts, the faults in force. Out: stderr. Results go to stdout and are not made
//! here. While the TUI has the terminal all lines are kept, and printed when it is over.

use crate::{bar_frames, escaped};
use indicatif::{ProgressBar, ProgressState, ProgressStyle};
use parking_lot::Mutex;
use std::{
    fmt,
    io::IsTerminal,
    sync::Arc,
    time::{Duration, Instant, SystemTime, UNIX_EPOCH},
};

/// Shows the progress of a run.
#[derive(Debug, Clone)]
pub struct Progress {
    bar: Option<ProgressBar>,
    phase: Arc<Mutex<Phase>>,
    /// The lines kept while the TUI has the terminal.
    kept: Option<Arc<Mutex<Vec<Said>>>>,
}

/// A line that waits until the terminal is free.
#[derive(Debug)]
struct Said {
    at_ms: u64,
    line: String,
    is_result: bool,
}

/// The pace of operations.
#[derive(Debug, Clone, Copy, PartialEq)]
pub struct Pace {
    /// Operations that completed in a second.
    pub operations_per_s: f64,
    /// Mean duration of successful operations; none if none succeeded.
    pub latency_ms: Option<f64>,
}

/// A phase and its start.
#[derive(Debug)]
struct Phase {
    name: String,
    since: Instant,
    /// The phase's length, if it ends at a known time.
    length: Option<Duration>,
    /// The number of operations to be done, if that ends the phase.
    operations: Option<u64>,
}

impl Phase {
    fn begun(name: &str, length: Option<Duration>, operations: Option<u64>) -> Self {
        Self { name: name.to_owned(), since: Instant::now(), length, operations }
    }
}

impl Progress {
    /// A bar if stderr is a terminal, plain lines otherwise, and nothing if only the ending is
    /// wanted.
    #[expect(clippy::new_without_default, reason = "a bar appears as soon as it is made")]
    pub fn new() -> Self {
        let phase = Arc::new(Mutex::new(Phase::begun("", None, None)));
        if !std::io::stderr().is_terminal() || crate::is_quiet() {
            return Self { bar: None, phase, kept: None };
        }
        let bar = ProgressBar::with_draw_target(Some(1), bar_frames::on_stderr());
        bar.set_style(style(false));
        Self { bar: Some(bar), phase, kept: None }
    }

    /// A progress shown by the TUI: nothing is printed until [`Progress::finish`].
    pub fn on_screen() -> Self {
        let phase = Arc::new(Mutex::new(Phase::begun("", None, None)));
        Self { bar: None, phase, kept: Some(Arc::default()) }
    }

    /// The kept lines that are no results: milliseconds since 1970, and the line.
    pub fn said(&self) -> Vec<(u64, String)> {
        let Some(kept) = &self.kept else { return Vec::new() };
        let kept = kept.lock();
        let notes = kept.iter().filter(|said| !said.is_result);
        notes.map(|said| (said.at_ms, said.line.clone())).collect()
    }

    fn note(&self, line: &str) {
        if !self.keep(line, false) {
            crate::note(line);
        }
    }

    /// Keeps a line if the TUI has the terminal. Returns false otherwise.
    #[expect(clippy::disallowed_methods, reason = "a date for people to read")]
    fn keep(&self, line: &str, is_result: bool) -> bool {
        let Some(kept) = &self.kept else { return false };
        let since = SystemTime::now().duration_since(UNIX_EPOCH);
        let at_ms = since.map_or(0, |since| since.as_millis() as u64);
        let said = Said { at_ms, line: line.to_owned(), is_result };
        kept.lock().push(said);
        true
    }

    /// Begins a new phase, with its length if known.
    pub fn phase(&self, name: &str, length: Option<Duration>) {
        self.begin(Phase::begun(name, length, None));
    }

    /// Begins a phase that ends when this many operations succeeded.
    pub fn phase_of_operations(&self, name: &str, operations: u64) {
        self.begin(Phase::begun(name, None, Some(operations)));
    }

    fn begin(&self, phase: Phase) {
        let name = phase.name.clone();
        let length = phase.length.map(|length| length.as_millis() as u64).or(phase.operations);
        *self.phase.lock() = phase;
        match &self.bar {
            Some(bar) => {
                bar.set_prefix(escaped(&name));
                bar.set_message(String::new());
                bar.set_style(style(length.is_some()));
                bar.set_length(length.unwrap_or(1));
                bar.set_position(0);
                bar.enable_steady_tick(Duration::from_millis(200));
            }
            None => self.note(&name),
        }
    }

    /// Begins a step of a longer work whose time is bounded: the bar shows the part of it that is
    /// used, and grows while the step goes on.
    pub fn step(&self, name: &str, used: Duration, whole: Duration) {
        let Some(bar) = &self.bar else {
            return self.phase(&format!("{name} · {}", used_of(used, whole)), None);
        };
        self.phase(name, None);
        let grows = move |state: &ProgressState, out: &mut dyn fmt::Write| {
            let used = used + state.elapsed();
            let part = used.as_secs_f64() / whole.as_secs_f64().max(1.0);
            let bar = "=".repeat((part.min(1.0) * BAR_COLUMNS as f64) as usize);
            // The terminal tells nobody that it is gone.
            let _ = write!(out, "[{bar:BAR_COLUMNS$}] {}", used_of(used, whole));
        };
        bar.set_style(of_template("{prefix} {used}").with_key("used", grows));
        bar.reset_elapsed();
    }

    /// The phase, the time since its start, and its length if that is known.
    pub fn current(&self) -> (String, Duration, Option<Duration>) {
        let phase = self.phase.lock();
        (phase.name.clone(), phase.since.elapsed(), phase.length)
    }

    /// Shows the position in the phase, the pace of operations, and the faults in force.
    /// `succeeded` is the number of operations so far.
    pub fn update(&self, elapsed: Duration, succeeded: u64, pace: Pace, faults: &[String]) {
        let operations = {
            let mut phase = self.phase.lock();
            // The caller's time leaves out suspensions.
            phase.since = Instant::now().checked_sub(elapsed).unwrap_or(phase.since);
            phase.operations
        };
        let Some(bar) = &self.bar else { return };
        bar.set_position(operations.map_or(elapsed.as_millis() as u64, |_| succeeded));
        let mut message = self.describe(pace, faults);
        if let Some(operations) = operations {
            message = format!("{succeeded} of {operations} · {message}");
        }
        bar.set_message(message);
    }

    /// Prints the pace as a line, if there is no bar. `at_ns` is the time since the run's start.
    pub fn update_line(&self, at_ns: u64, pace: Pace, faults_in_force: &[String]) {
        if self.bar.is_none() && self.kept.is_none() {
            let seconds = at_ns as f64 / 1e9;
            self.note(&format!("{seconds:.1} s  {}", self.describe(pace, faults_in_force)));
        }
    }

    fn describe(&self, pace: Pace, faults_in_force: &[String]) -> String {
        let (_, elapsed, length) = self.current();
        let mut parts = vec![format!("{:.0} ops/s", pace.operations_per_s)];
        parts.extend(pace.latency_ms.map(|latency_ms| format!("mean {latency_ms:.1} ms")));
        if let Some(length) = length {
            parts.push(if faults_in_force.is_empty() {
                "no fault".to_owned()
            } else {
                escaped(faults_in_force.join(", "))
            });
            parts.push(format!("{} s left", length.saturating_sub(elapsed).as_secs()));
        }
        parts.join(" · ")
    }

    /// Prints a line above the bar.
    pub fn line(&self, line: &str) {
        match &self.bar {
            Some(bar) => bar.println(escaped(line)),
            None => self.note(line),
        }
    }

    /// Prints a line of the result on stdout, without tearing the bar. Leaves it out if only the
    /// ending is wanted.
    pub fn result_line(&self, line: &str) {
        if !crate::is_quiet() {
            self.said_always(line);
        }
    }

    fn said_always(&self, line: &str) {
        match &self.bar {
            Some(bar) => bar.suspend(|| crate::result(line)),
            None if self.keep(line, true) => {}
            None => crate::result(line),
        }
    }

    /// Prints the address of a service: as a result, and on a TUI at once.
    pub fn address(&self, line: &str) {
        if !self.keep(line, false) {
            self.said_always(line);
        }
    }

    /// Removes the bar, and prints the kept lines.
    pub fn finish(&self) {
        if let Some(bar) = &self.bar {
            bar.finish_and_clear();
        }
        let Some(kept) = &self.kept else { return };
        for said in kept.lock().drain(..) {
            if said.is_result {
                crate::result(said.line);
            } else {
                crate::note(said.line);
            }
        }
    }
}

/// The columns of a bar.
const BAR_COLUMNS: usize = 12;

fn used_of(used: Duration, whole: Duration) -> String {
    format!("{} of {} s used", used.as_secs(), whole.as_secs())
}

/// The style: a bar for phases with a length, a spinner for others.
fn style(has_length: bool) -> ProgressStyle {
    of_template(if has_length {
        "{prefix} [{bar:12}] {wide_msg}"
    } else {
        "{prefix} {spinner} {wide_msg}"
    })
}

fn of_template(template: &str) -> ProgressStyle {
    // The templates are our constants: if they were wrong, the plain bar would do.
    ProgressStyle::with_template(template)
        .unwrap_or_else(|_| ProgressStyle::default_bar())
        .progress_chars("=> ")
}
