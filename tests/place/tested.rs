//! Ends a run when it has tested enough, however long a busy machine needs for that.
//!
//! A test starts a run with [`LONG_TIME`] and states a condition on the assessment of the growing
//! history. The run is interrupted once the condition holds, so it has one possible exit code.
//! An interrupted run never exits with 0: see [`Place::apart_from_interruption`].

use super::{PATIENCE, Place, assert_confirmed};
use findings::Kind;
use judge::{Judging, RunVerdict, Verdict};
use nix::{
    sys::signal::{Signal, kill},
    unistd::Pid,
};
use run_directory::RunDirectory;
use std::{
    path::Path,
    process::Child,
    time::{Duration, Instant},
};

/// The flag of a run that outlasts every wait.
pub const LONG_TIME: &str = "--time 600";
/// The shortest time between two assessments.
const POLL_MIN: Duration = Duration::from_secs(1);

impl Place {
    /// Like [`Self::run`], but without `--time`: the run lasts until `holds`.
    pub fn run_until(
        &self,
        arguments: &str,
        holds: impl Fn(&Verdict) -> bool,
    ) -> (Option<i32>, String) {
        self.interrupt_when(self.start(&format!("{arguments} {LONG_TIME}")), holds)
    }

    /// Runs a test until each of these faults has had its effect. Asserts that it finds nothing and
    /// leaves no server. Returns its output.
    #[track_caller]
    pub fn valid_under(&self, test: &str, effects: &[(&str, &str)]) -> String {
        self.ends_valid(self.start(&format!("{test} {LONG_TIME}")), effects)
    }

    /// Like [`Self::valid_under`], for a started run.
    #[track_caller]
    pub fn ends_valid(&self, tester: Child, effects: &[(&str, &str)]) -> String {
        let (code, said) = self.interrupt_when(tester, |it| {
            is_tested(it) && effects.iter().all(|(kind, effect)| has_confirmed(it, kind, effect))
        });
        assert_eq!(code, Some(0), "{said}");
        assert_confirmed(self, effects, &said);
        assert_eq!(self.servers(), [""; 0], "{said}");
        said
    }

    /// Runs a test until its history has a violation, and asserts that it is invalid. Returns its
    /// output.
    #[track_caller]
    pub fn catches(&self, test: &str) -> String {
        let (code, said) = self.run_until(test, is_invalid);
        assert_eq!(code, Some(1), "{test}: {said}");
        said
    }

    /// Sends SIGINT to a started run once `holds`. Returns its output, and its exit code
    /// [apart from the interruption](Self::apart_from_interruption). If the condition never holds
    /// there is no code, so that the caller can clean up before it fails.
    pub fn interrupt_when(
        &self,
        mut tester: Child,
        holds: impl Fn(&Verdict) -> bool,
    ) -> (Option<i32>, String) {
        if let Err(why) = await_assessment(&self.latest(), &mut tester, holds) {
            return (None, format!("{why}\n{}", self.said()));
        }
        kill(Pid::from_raw(tester.id().cast_signed()), Signal::SIGINT).expect("it runs");
        let (code, said) = self.await_exit(tester);
        (self.apart_from_interruption(code), said)
    }

    /// Translates the exit code of the latest run, which was interrupted. The result is 0 only if
    /// it exited with 2 and the interruption is its only finding. There is none if it exited with 0.
    pub fn apart_from_interruption(&self, code: Option<i32>) -> Option<i32> {
        let has_no_other_finding =
            || self.judgement().findings.iter().map(|it| it.kind).eq([Kind::Interrupted]);
        match code? {
            0 => None,
            2 if has_no_other_finding() => Some(0),
            other => Some(other),
        }
    }
}

/// Waits until the history that a tester is writing satisfies `holds`. After an error the tester
/// has exited.
pub fn await_assessment(
    run: &Path,
    tester: &mut Child,
    holds: impl Fn(&Verdict) -> bool,
) -> Result<(), String> {
    let (run, until) = (RunDirectory::at(run.to_owned()), Instant::now() + PATIENCE);
    let mut last = String::from("no history");
    while Instant::now() < until {
        if let Some(status) = tester.try_wait().expect("it can be waited for") {
            return Err(format!("the run ended before the condition held: {status}"));
        }
        let began = Instant::now();
        // A verdict means that `runs/latest` is still the previous run.
        if !run.verdict().exists() {
            // The history may not exist yet, or end within a line.
            match judge::check_history(&run.history(), &Judging::default()) {
                Ok(assessment) if holds(&assessment) => return Ok(()),
                Ok(assessment) => {
                    last = {
                        let faults = assessment
                            .nemesis
                            .faults
                            .iter()
                            .map(|it| (&it.seen.name, it.seen.confirmed, &it.seen.effects));
                        format!(
                            "{:?}, {:?}",
                            assessment.reasons,
                            faults.take(40).collect::<Vec<_>>()
                        )
                    }
                }
                Err(error) => last = error.to_string(),
            }
        }
        // Checking a large history must leave the cluster most of the CPU.
        std::thread::sleep(POLL_MIN.max(began.elapsed() * 4));
    }
    tester.kill().and_then(|()| tester.wait()).expect("it can be killed");
    Err(format!("the condition never held; the last assessment: {last}"))
}

/// Returns true if no check finds the history vacuous.
pub fn is_tested(assessment: &Verdict) -> bool {
    // A pause of a leader that causes no election makes a run vacuous only once it has ended.
    let first_pause = assessment.nemesis.faults.iter().find(|it| it.seen.name == "pause-leader");
    first_pause
        .is_none_or(|it| it.seen.last_resume_ns.is_some() && it.first_success_after_ns.is_some())
        && assessment.findings.iter().all(|it| it.kind != Kind::Vacuous)
}

/// Returns true if the history has a violation.
pub fn is_invalid(assessment: &Verdict) -> bool {
    assessment.result() == RunVerdict::Invalid
}

/// Like [`is_tested`], for faults that are still active: their duration and most of their effects
/// are recorded only when they are healed.
pub fn is_tested_once_healed(assessment: &Verdict) -> bool {
    let mut findings = assessment.findings.iter();
    findings.all(|it| it.kind != Kind::Vacuous || it.check == "faults")
        && assessment.nemesis.faults.iter().any(|it| it.first_success_after_ns.is_some())
}

/// Returns true if the history spans this many seconds.
pub fn has_lasted(assessment: &Verdict, seconds: u64) -> bool {
    assessment.workload.ended_ns.is_some_and(|ns| Duration::from_nanos(ns).as_secs() >= seconds)
}

/// Returns true if a fault of this kind is confirmed, with these words in its effects.
pub fn has_confirmed(assessment: &Verdict, kind: &str, effect: &str) -> bool {
    let mut faults = assessment.nemesis.faults.iter().map(|it| &it.seen);
    faults.any(|it| it.name == kind && it.confirmed && it.effects.join("\n").contains(effect))
}

/// Returns the number of successful transactions.
pub fn transactions_ok(assessment: &Verdict) -> u64 {
    assessment.workload.operations.get("txn").map_or(0, |counts| counts.ok)
}
