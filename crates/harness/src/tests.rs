//! Runs short simulations through [`run`](crate::run()).

use crate::{Caller, Checks, HarnessError, Outcome, Report, Unreported, report_later};
use judge::{JudgeError, Verdict};
use plan::{Request, config::Config};
use run::{Cluster, interrupt::Interrupt};
use run_directory::RunDirectory;
use tempfile::TempDir;

/// Notes each call, and which files exist by then.
struct Witness {
    directory: RunDirectory,
    calls: Vec<(&'static str, bool, bool)>,
    fails_after_recording: bool,
}

impl Witness {
    fn of(directory: &RunDirectory) -> Self {
        Self { directory: directory.clone(), calls: Vec::new(), fails_after_recording: false }
    }

    fn note(&mut self, call: &'static str) {
        let has_history = self.directory.history().exists();
        let has_verdict = self.directory.verdict().exists();
        self.calls.push((call, has_history, has_verdict));
    }
}

impl Caller for Witness {
    type Error = ();

    fn recorded(&mut self) -> Result<(), ()> {
        self.note("recorded");
        if self.fails_after_recording { Err(()) } else { Ok(()) }
    }

    fn checked(
        &mut self,
        _checked: &mut Result<Verdict, JudgeError>,
        _troubles: &[String],
    ) -> Result<Option<Report>, ()> {
        self.note("checked");
        Ok(Some(Report { has_page: false, ..Report::new(&self.directory, String::new()) }))
    }
}

fn run_directory() -> (TempDir, RunDirectory) {
    let folder = tempfile::tempdir().expect("a folder");
    let directory = RunDirectory::create(folder.path(), "run").expect("a run directory");
    (folder, directory)
}

fn simulate<C: Caller>(
    directory: &RunDirectory,
    checks: Checks,
    caller: &mut C,
) -> Result<Outcome, HarnessError<C::Error>> {
    let mut request = Request { simulate: true, ..Request::default() };
    request.given.set("nemesis", ["none"]);
    request.given.set("time", 1_000);
    request.given.set("keys", 10);
    request.given.set("rate", 100);
    let config = request.config(Config::default()).expect("a configuration");
    let plan = request.plan(config).expect("a plan");
    std::fs::write(directory.plan(), plan.to_json().expect("JSON")).expect("written");
    let interrupt = Interrupt::listen().expect("signal handlers");
    let (fitted, cluster) = Cluster::simulated(&plan, directory, &interrupt);
    crate::run(&fitted, cluster, checks, caller)
}

#[test]
fn the_caller_acts_after_the_history_and_before_the_report() {
    let (_folder, directory) = run_directory();
    let mut witness = Witness::of(&directory);
    let outcome = simulate(&directory, Checks::default(), &mut witness).expect("a verdict");
    assert_eq!(witness.calls, [("recorded", true, false), ("checked", true, false)]);
    let stored = Verdict::read(&directory).expect("readable").expect("written");
    assert_eq!(stored.result(), outcome.verdict.result());
    assert!(!directory.html().exists());
}

#[test]
fn an_error_of_the_caller_ends_the_run() {
    let (_folder, directory) = run_directory();
    let mut witness = Witness { fails_after_recording: true, ..Witness::of(&directory) };
    let result = simulate(&directory, Checks::default(), &mut witness);
    assert!(matches!(result, Err(HarnessError::Caller(()))));
    assert_eq!(witness.calls.len(), 1);
    assert!(!directory.verdict().exists());
}

#[test]
fn an_unreported_run_gets_the_same_verdict_when_it_is_reported_later() {
    let (_folder, directory) = run_directory();
    let outcome = simulate(&directory, Checks::HistoryOnly, &mut Unreported).expect("a verdict");
    assert!(!directory.verdict().exists());
    let result = report_later(&directory, &outcome.troubles, String::new()).expect("reported");
    assert_eq!(result, outcome.verdict.result());
    assert!(directory.verdict().exists() && directory.html().exists());
}
