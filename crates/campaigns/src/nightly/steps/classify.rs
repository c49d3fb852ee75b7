//! Interprets the end of a process: outcome, reasons and measurements.
//!
//! In: how a process ended, its output, and its verdict. Out: a [`RunOutcome`] with reasons;
//! numbers. Starts nothing.

use crate::{
    CommandEnd, ExitCodes,
    attempts::children::{ChildEnd, last_line},
    ledger::{Measurements, RunOutcome},
    self_test::{TaskOutcome, TaskRow},
};
use judge::{RunVerdict, Verdict, measurements::traffic::OutcomeCounts};
use plan::Plan;

/// The number of reasons kept of a run; the rest is in its verdict.json.
const REASONS_MAX: usize = 5;

/// Returns the outcome of the self-test with reasons. An accusation is the tester's own failure. An
/// escape is not: it only makes "valid" worthless.
pub fn self_test_outcome(
    ended: &ChildEnd,
    codes: ExitCodes,
    rows: &[TaskRow],
    output: &str,
) -> (RunOutcome, Vec<String>) {
    let accused = rows.iter().any(|row| row.outcome == TaskOutcome::Accused);
    let outcome = match RunOutcome::of_code(ended.code, codes) {
        RunOutcome::Valid => return (RunOutcome::Valid, Vec::new()),
        RunOutcome::Invalid if accused => RunOutcome::Crash,
        RunOutcome::Invalid => RunOutcome::Unknown,
        as_it_says => as_it_says,
    };
    let bad = rows.iter().filter(|row| row.outcome.end() != CommandEnd::Judged(RunVerdict::Valid));
    let mut reasons: Vec<String> = bad.map(TaskRow::in_short).collect();
    if reasons.is_empty() || ended.code.is_none() {
        reasons.insert(0, last_line(output).to_owned());
    }
    (outcome, reasons)
}

/// Returns the outcome of a run, and the reasons why it is worse than valid.
pub fn run_outcome(
    ended: &ChildEnd,
    codes: ExitCodes,
    said: &str,
    judged: Option<&Verdict>,
) -> (RunOutcome, Vec<String>) {
    let mut outcome = RunOutcome::of_code(ended.code, codes);
    let mut reasons = judged.map_or_else(Vec::new, Verdict::accounts);
    if reasons.len() > REASONS_MAX {
        let more = reasons.len() - REASONS_MAX;
        reasons.truncate(REASONS_MAX);
        reasons.push(format!("and {more} more, in verdict.json"));
    }
    if judged.is_none() && outcome != RunOutcome::Crash {
        outcome = RunOutcome::Crash;
        reasons.push("the run ended without a verdict".into());
    }
    if outcome == RunOutcome::Crash {
        reasons.insert(0, last_line(said).to_owned());
    }
    if ended.took_too_long {
        outcome = outcome.max(RunOutcome::Unknown);
        reasons.push(format!("the run timed out after {:.0} s", ended.took.as_secs_f64()));
    }
    (outcome, reasons)
}

/// Returns the measurements of a run; the time of judging again is passed in.
pub fn measure(plan: &Plan, judged: &Verdict, checked: &ChildEnd) -> Measurements {
    let counts: OutcomeCounts = judged.after_load().into_values().sum();
    let worked_ms = judged.worked_ms(plan.config.time_ms);
    let under_test_s = worked_ms as f64 / 1e3;
    let gap =
        judged.nemesis.faults.iter().map(|fault| fault.longest_gap_ns).max().unwrap_or_default();
    Measurements {
        operations: counts.total(),
        faults: judged.confirmed_faults().count() as u64,
        under_test_s,
        ok_per_second: if worked_ms == 0 { 0.0 } else { counts.ok as f64 / under_test_s },
        longest_gap_ms: gap as f64 / 1e6,
        check_ms: checked.took.as_secs_f64() * 1e3,
        failover: judged.reports.liveness.as_ref().and_then(liveness::Liveness::failover),
        recovery: judged.reports.liveness.as_ref().and_then(liveness::Liveness::recovery),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::self_test::trials;
    use cluster_settings::defects::Defect;
    use std::time::Duration;

    fn ended(code: Option<i32>) -> ChildEnd {
        ChildEnd { code, took: Duration::from_secs(3), took_too_long: false, before_history: None }
    }

    #[test]
    fn an_escape_takes_trust_and_an_accusation_is_the_testers_failure() {
        let row = |outcome| {
            let mut row = TaskRow::new("stale-read", trials::of(Defect::StaleRead).plan, 7);
            row.outcome = outcome;
            row
        };
        let escaped = [row(TaskOutcome::Caught), row(TaskOutcome::Escaped)];
        let (outcome, reasons) =
            self_test_outcome(&ended(Some(1)), ExitCodes::EXAMPLE, &escaped, "");
        assert_eq!(outcome, RunOutcome::Unknown);
        assert_eq!(reasons, ["stale-read: ESCAPED after 0 s (0 attempts)"]);
        let accused = [row(TaskOutcome::Escaped), row(TaskOutcome::Accused)];
        assert_eq!(
            self_test_outcome(&ended(Some(1)), ExitCodes::EXAMPLE, &accused, "").0,
            RunOutcome::Crash
        );
        let killed = self_test_outcome(&ended(None), ExitCodes::EXAMPLE, &escaped, "a signal");
        assert_eq!((killed.0, &*killed.1[0]), (RunOutcome::Crash, "a signal"));
        let passed =
            self_test_outcome(&ended(Some(0)), ExitCodes::EXAMPLE, &escaped[..1], "1 caught");
        assert_eq!(passed, (RunOutcome::Valid, vec![]));
        let (outcome, reasons) =
            self_test_outcome(&ended(Some(74)), ExitCodes::EXAMPLE, &[], "a disk is full\n\n");
        assert_eq!((outcome, reasons), (RunOutcome::Crash, vec!["a disk is full".to_owned()]));
    }

    #[test]
    fn what_ends_well_without_a_verdict_is_no_pass() {
        let (outcome, reasons) = run_outcome(&ended(Some(0)), ExitCodes::EXAMPLE, "bye\n", None);
        assert_eq!(outcome, RunOutcome::Crash);
        assert_eq!(reasons, ["bye", "the run ended without a verdict"]);
        let (outcome, _) = run_outcome(&ended(None), ExitCodes::EXAMPLE, "killed\n", None);
        assert_eq!(outcome, RunOutcome::Crash);
    }
}
