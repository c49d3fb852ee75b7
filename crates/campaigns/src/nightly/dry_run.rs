//! `nightly --dry-run`: the steps that a nightly run would take if all of them passed.

use super::{
    agenda::Agenda,
    goals, markdown,
    matrix::Matrix,
    outcome::{NightRow, RunOutcome, StepReason},
    settings::NightSettings,
    steps::Step,
    swept::is_random,
    usage::{Share, assumed_overhead_ms, clock_ms},
};
use crate::{CampaignError, plural::counted};
use plan::{Plan, config::value_name};
use std::collections::BTreeMap;

const FAULTS_SHOWN: usize = 4;

/// The expected course of a nightly run.
pub struct Forecast {
    /// A row for each step, with its estimated time, in the order of their ends.
    pub rows: Vec<NightRow>,
    /// The steps that were left, in the order of their starts.
    pub turns: Vec<Turn>,
}

/// A step, and the job that takes it.
pub struct Turn {
    pub job: usize,
    pub step: Step,
}

impl Forecast {
    /// Follows the agenda to its end, after these rows.
    pub fn of(agenda: &mut Agenda, mut rows: Vec<NightRow>) -> Result<Self, CampaignError> {
        let mut turns = Vec::new();
        while let Some(step) = agenda.next_self_test(&rows) {
            rows.push(passed(&step));
            turns.push(Turn { job: 0, step });
        }
        // The last turn of each job, by the time at which the job is free.
        let mut jobs: BTreeMap<(u64, usize), Option<usize>> =
            (0..agenda.jobs()).map(|job| ((clock_ms(&rows), job), None)).collect();
        while let Some(((now_ms, job), last)) = jobs.pop_first() {
            if let Some(Turn { step, .. }) = last.map(|at| &turns[at]) {
                let row = NightRow { ended_after_s: Some(now_ms as f64 / 1e3), ..passed(step) };
                agenda.learn(step, &row);
                rows.push(row);
            }
            if let Some(step) = agenda.next(job, &rows, now_ms)? {
                jobs.insert((now_ms + estimate_ms(&step), job), Some(turns.len()));
                turns.push(Turn { job, step });
            }
        }
        Ok(Self { rows, turns })
    }

    /// Prints the steps, and what is left out.
    pub fn print(&self, agenda: &Agenda, matrix: &Matrix, settings: &NightSettings) {
        let labels = self.rows.iter().map(|it| settings.short_label(&it.label).len());
        let width = labels.fold(22, usize::max);
        let print = |time: &str, job: &str, label: &str, contents: &str| {
            let job = if agenda.jobs() > 1 { format!("{job:>3}  ") } else { String::new() };
            terminal::result(format!("{time:>8}  {job}{label:<width$} {contents}").trim_end());
        };
        print("about", "job", "run", "");
        for row in &self.rows[..self.rows.len() - self.turns.len()] {
            print("0 s", "", &format!("{} ({})", row.label, row.reason()), "");
        }
        for Turn { job, step } in &self.turns {
            let contents = match step {
                Step::Cell(cell, StepReason::Matrix) if cell.is_probe() => contents(&cell.plan),
                _ => String::new(),
            };
            let time = format!("{} s", estimate_ms(step) / 1_000);
            print(&time, &(job + 1).to_string(), &settings.short_label(&step.label()), &contents);
        }
        match markdown::rounds(&self.rows, "would take") {
            Some(sentence) => terminal::result(sentence),
            None if matrix.rounds.is_empty() => {}
            None => terminal::result("no round would fit in the time limit"),
        }
        print_left_out(&agenda.not_run, matrix);
    }
}

fn estimate_ms(step: &Step) -> u64 {
    match step.share() {
        Share::SelfTest => step.time_ms(),
        share => step.time_ms() + assumed_overhead_ms(share),
    }
}

fn passed(step: &Step) -> NightRow {
    let row = NightRow::new(step.label(), step.kind(), String::new(), Vec::new());
    NightRow { outcome: RunOutcome::Valid, seconds: estimate_ms(step) as f64 / 1e3, ..row }
}

fn print_left_out(not_run: &[String], matrix: &Matrix) {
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
    if plan.kind().own_workload == plan::kind::ADMIN.own_workload {
        return "admin: restarts, elections".into();
    }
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
        known::KnownIssue, matrix::combine, settings::SelfTestExtent, usage::OVERHEAD_MS,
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
        Forecast::of(&mut agenda.expect("an agenda"), Vec::new()).expect("a forecast").rows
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
            assert_eq!(
                agenda.expect("an agenda").used_ms(&rows, clock_ms(&rows)),
                used_ms,
                "{shard}"
            );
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
