//! `nightly --dry-run`: the steps that a nightly run would take if all of them passed.

use super::{
    agenda::{Agenda, OVERHEAD_MS},
    goals,
    matrix::Matrix,
    outcome::{NightRow, RunOutcome},
    settings::NightSettings,
    steps::Step,
    swept::is_random,
};
use crate::plural::counted;
use plan::{Plan, config::value_name};
use std::collections::BTreeMap;

const FAULTS_SHOWN: usize = 4;

/// Adds a row for each step that is left, with its estimated time.
pub fn rows(agenda: &mut Agenda, mut rows: Vec<NightRow>) -> Vec<NightRow> {
    while let Some(step) = agenda.next(&rows) {
        let ms = match &step {
            Step::SelfTest { extent, .. } => extent.usual_ms(),
            _ => step.plan().map_or(0, |plan| plan.config.time_ms + OVERHEAD_MS),
        };
        let mut row = NightRow::new(step.label(), step.kind(), String::new(), Vec::new());
        (row.outcome, row.seconds) = (RunOutcome::Valid, ms as f64 / 1e3);
        agenda.learn(&step, &row);
        rows.push(row);
    }
    rows
}

/// Prints the rows, and what is left out.
pub fn print(rows: &[NightRow], not_run: &[String], matrix: &Matrix, settings: &NightSettings) {
    terminal::result("   about  run");
    let width = rows.iter().map(|it| settings.short_label(&it.label).len()).fold(22, usize::max);
    for row in rows {
        let reason = row.reasons.first().map(|it| format!(" ({it})")).unwrap_or_default();
        let label = settings.short_label(&row.label);
        let probe = matrix.cells.iter().find(|it| it.is_probe() && it.label == row.label);
        let contents = probe.map(|it| contents(&it.plan)).unwrap_or_default();
        let line =
            format!("{:>6.0} s  {:<width$} {contents}", row.seconds, format!("{label}{reason}"));
        terminal::result(line.trim_end());
    }
    let left = not_run.iter().filter(|it| !is_random(it)).count();
    if left > 0 {
        terminal::result(format_args!("{} would not fit in the time limit", counted(left, "plan")));
    }
    let mut reasons = BTreeMap::<&str, usize>::new();
    for (_, reason) in &matrix.impossible {
        *reasons.entry(reason).or_default() += 1;
    }
    for (reason, count) in reasons {
        terminal::result(format_args!("{} cannot run: {reason}", counted(count, "plan")));
    }
}

/// A probe's workload and faults.
fn contents(plan: &Plan) -> String {
    let faults =
        plan.config.nemesis.faults.iter().map(String::as_str).filter(|it| !it.contains('@'));
    let mut parts: Vec<_> = plan.kind().flag.into_iter().chain(faults).collect();
    parts.extend(plan.has_fault(plan::Fault::is_stall).then_some("stall"));
    if parts.len() > FAULTS_SHOWN {
        parts.splice(FAULTS_SHOWN - 1.., ["…"]);
    }
    let faults = if parts.is_empty() { "no faults".into() } else { parts.join(", ") };
    format!("{}: {faults}", value_name(&plan.config.workload.name))
}

/// Names the user's values that none of the rows would test.
pub fn warn_of_untested(rows: &[NightRow], settings: &NightSettings) {
    let values = goals::values(settings).into_iter();
    for value in values.filter(|it| !rows.iter().any(|row| it.is_tested_by(row))).map(|it| it.name)
    {
        terminal::note(format_args!("warning: without a run for {value}, the exit code is 2"));
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::nightly::{
        Span, earlier::Earlier, failing_plans::FailingPlans, journal::NightHeader,
        known::KnownIssue, matrix::combine, outcome::StepReason, settings::SelfTestExtent,
    };
    use plan::config::Config;
    use std::{collections::BTreeSet, path::Path};

    fn read(_: &[String]) -> Result<Plan, String> {
        Plan::draw(Config { time_ms: 60_000, ..Config::default() }).map_err(|it| it.to_string())
    }

    fn sweep(minutes: u64) -> NightSettings {
        let (budget, targets) = (Span { ms: minutes * 60_000 }, vec!["embedded".into()]);
        NightSettings { budget, targets, sweep: Some(true), ..NightSettings::default() }
    }

    fn night(settings: NightSettings, before: &[Vec<NightRow>], out: &Path) -> Vec<NightRow> {
        let earlier = Earlier::of(before.to_vec());
        let mut matrix = combine(&settings, 1, &read).expect("a sweep");
        matrix.longest_waiting_first(|label| earlier.last_run(label));
        let (header, failing) = (NightHeader::now(1, settings), FailingPlans::of(out));
        let agenda = Agenda::new((&header, &[]), &matrix, (&earlier, &failing), &read);
        rows(&mut agenda.expect("an agenda"), Vec::new())
    }

    #[test]
    fn four_fifths_of_any_limit_go_to_new_tests() {
        let issue = |number: u32| {
            let (name, shown_by) = (number.to_string(), Some(String::new()));
            KnownIssue { name, shown_by, ..KnownIssue::default() }
        };
        for self_test in [SelfTestExtent::Auto, SelfTestExtent::Whole] {
            for minutes in [1, 2, 5, 9, 30, 60, 180] {
                let known_issues = (0..40).map(issue).collect();
                let settings = NightSettings { self_test, known_issues, ..sweep(minutes) };
                let rows = night(settings, &[], Path::new("none"));
                let new = rows.iter().filter(|it| it.kind.is_new_test());
                let share = new.map(|it| it.seconds).sum::<f64>() / (minutes * 60) as f64;
                assert!((0.8..=1.0).contains(&share), "{minutes} minutes: {share}");
            }
        }
    }

    #[test]
    fn the_budget_of_a_shard_starts_after_its_self_test() {
        let rows = [StepReason::SelfTest, StepReason::Matrix]
            .map(|kind| crate::nightly::summary::tests::row("a", kind, RunOutcome::Valid, None));
        for (shard, used_ms) in [("1/1", 25_000), ("1/2", 12_500)] {
            let mut header = NightHeader::now(7, sweep(60));
            header.shard = shard.parse().expect("a shard");
            let past = (&Earlier::default(), &FailingPlans::of(Path::new("none")));
            let agenda = Agenda::new((&header, &[]), &Matrix::default(), past, &read);
            assert_eq!(agenda.expect("an agenda").used_ms(&rows), used_ms, "{shard}");
        }
    }

    #[test]
    fn every_run_begins_with_a_standard_test_that_fits() {
        for (minutes, length_ms) in [(1, 15_000), (5, 75_000), (60, 300_000)] {
            let first = night(sweep(minutes), &[], Path::new("none"));
            let second = night(sweep(minutes), std::slice::from_ref(&first), Path::new("none"));
            for rows in [first, second] {
                let row = rows.iter().find(|it| it.kind == StepReason::Matrix).expect("a test");
                let planned = (&*row.label, (row.seconds * 1e3) as u64 - OVERHEAD_MS);
                assert_eq!(planned, ("standard-test.embedded", length_ms));
            }
        }
    }

    #[test]
    fn successive_short_runs_reach_every_probe() {
        let mut nights = Vec::new();
        for _ in 0..16 {
            nights.push(night(sweep(5), &nights, Path::new("none")));
        }
        let ran: BTreeSet<_> = nights.iter().flatten().map(|row| &row.label).collect();
        for cell in combine(&sweep(5), 1, &read).expect("a sweep").cells {
            assert!(is_random(&cell.label) || ran.contains(&cell.label), "{}", cell.label);
        }
    }

    #[test]
    fn a_long_plan_that_failed_is_repeated_until_it_has_passed() {
        let out = tempfile::tempdir().expect("a directory");
        let file = out.path().join("plan.json");
        std::fs::write(&file, read(&[]).expect("a plan").to_json().expect("JSON")).expect("saved");
        FailingPlans::of(out.path()).keep(&file, "a", RunOutcome::Invalid).expect("kept");
        let first = night(sweep(5), &[], out.path());
        assert_eq!(first[1].kind, StepReason::EarlierFailure);
        assert_eq!(night(sweep(5), &[first], out.path())[1].kind, StepReason::Matrix);
    }
}
