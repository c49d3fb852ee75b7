//! [`Forecast`]: the steps that a nightly run would take if all of them passed.
//!
//! It runs the agenda against a simulated clock, as in `--dry-run`. The *agenda* chooses the most
//! valuable test that fits. A *job* is one parallel worker. A *row* is the stored result of one
//! step, such as a test or the self-test.

use crate::{
    CampaignError,
    agenda::{Agenda, Test},
    ledger::{Record, Role, RunOutcome, Skip, Skipped},
    nightly::{
        records::{header::NightHeader, rows::clock_ms, summarize::goals},
        settings::{NightSettings, matrix::Matrix},
        steps::self_test_try::SelfTest,
        views::time_lines,
    },
};
use plan::{Plan, config::value_name};
use std::collections::BTreeMap;
use text::words::counted;

/// The most entries in the printed list of a test's faults.
const FAULTS_SHOWN: usize = 4;

/// The expected course of a nightly run.
pub struct Forecast {
    /// A row for each step, with its estimated time, in the order of their ends.
    pub rows: Vec<Record>,
    /// The tests that have yet to run, in the order in which they would start.
    pub turns: Vec<Turn>,
    pub skipped: Vec<Skipped>,
    jobs: usize,
}

/// A test, and the job that takes it.
pub struct Turn {
    pub job: usize,
    pub test: Test,
    /// Its expected time, with the start of its cluster and its checks.
    pub cost_ms: u64,
}

impl Forecast {
    /// Simulates the rest of the agenda. `rows` has the steps that have already run.
    pub fn of(
        agenda: &mut Agenda,
        header: &NightHeader,
        mut rows: Vec<Record>,
    ) -> Result<Self, CampaignError> {
        if let Some(self_test) = SelfTest::next(header, &rows) {
            let row = passed(self_test.row(), self_test.extent.usual_ms());
            agenda.learn(row.ended(), None);
            rows.push(row);
        }
        let mut turns: Vec<Turn> = Vec::new();
        // A queue of events: the key is (time when the job is free, job), and the value is the
        // index in `turns` of the test that it finishes then.
        let mut jobs: BTreeMap<(u64, usize), Option<usize>> =
            (0..agenda.jobs()).map(|job| ((clock_ms(&rows), job), None)).collect();
        while let Some(((now_ms, job), finished)) = jobs.pop_first() {
            if let Some(Turn { test, cost_ms, .. }) = finished.map(|at| &turns[at]) {
                let row = passed(Record::of_test(test), *cost_ms);
                agenda.learn(row.ended(), Some(&test.cell));
                rows.push(Record { ended_after_s: Some(now_ms as f64 / 1e3), ..row });
            }
            if let Some(test) = agenda.next(job, now_ms)? {
                let cost_ms = agenda.cost_ms(&test);
                jobs.insert((now_ms + cost_ms, job), Some(turns.len()));
                turns.push(Turn { job, test, cost_ms });
            }
        }
        Ok(Self { rows, turns, skipped: agenda.left_out(), jobs: agenda.jobs() })
    }

    /// Prints the steps, and what is left out.
    pub fn print(&self, matrix: &Matrix, settings: &NightSettings) {
        self.print_steps(settings);
        self.print_time_of_rounds(matrix);
        self.print_skipped(matrix);
        if settings.client_command.is_some() {
            text::result("the client program will get only those of its tests that it supports");
        }
    }

    /// Prints a table of the self-test, and then each test.
    fn print_steps(&self, settings: &NightSettings) {
        let width = self.rows.iter().map(|it| settings.short_label(it).len()).fold(22, usize::max);
        let print = |time: &str, job: &str, label: &str, contents: &str| {
            let job = if self.jobs > 1 { format!("{job:>3}  ") } else { String::new() };
            text::result(format!("{time:>8}  {job}{label:<width$} {contents}").trim_end());
        };
        print("about", "job", "run", "");
        for row in self.rows.iter().filter(|it| it.step.role == Role::SelfTest) {
            match row.reason() {
                "" => print(&format!("{:.0} s", row.seconds), "1", &row.label, ""),
                reused => print("0 s", "", &format!("{} ({reused})", row.label), ""),
            }
        }
        for Turn { job, test, cost_ms } in &self.turns {
            let is_probe = test.step.is_new_test() && test.cell.is_probe();
            let contents = if is_probe { contents(&test.cell.plan) } else { String::new() };
            let time = format!("{} s", cost_ms / 1_000);
            print(
                &time,
                &(job + 1).to_string(),
                &settings.short_label(&Record::of_test(test)),
                &contents,
            );
        }
    }

    /// Prints the total for rounds, the runs that share a long-lived cluster.
    fn print_time_of_rounds(&self, matrix: &Matrix) {
        let all_s = self.rows.iter().map(|row| row.seconds).sum();
        match time_lines::rounds(&self.rows, "would take", all_s) {
            Some(sentence) => text::result(sentence),
            None if matrix.rounds.is_empty() => {}
            None => text::result("no round would fit in the time limit"),
        }
    }

    /// Prints the number of skipped tests for each reason.
    fn print_skipped(&self, matrix: &Matrix) {
        let mut reasons = BTreeMap::<Skip, usize>::new();
        for skipped in self.skipped.iter().cloned().chain(matrix.skipped()) {
            *reasons.entry(skipped.reason).or_default() += 1;
        }
        for (reason, count) in reasons {
            let reason = match reason {
                Skip::NoTime => "would not fit in the time limit".into(),
                other => other.to_string(),
            };
            text::result(format_args!("{} {reason}", counted(count, "plan")));
        }
    }

    /// Warns of each value in the settings that would get no run. A nightly run cannot pass without.
    pub fn warn_of_untested(&self, settings: &NightSettings) {
        let values = goals::values(settings).into_iter();
        let untested = values.filter(|value| !self.rows.iter().any(|row| value.is_tested_by(row)));
        for name in untested.map(|value| value.name) {
            text::note(format_args!("warning: without a run for {name}, the exit code is 2"));
        }
    }
}

fn passed(row: Record, took_ms: u64) -> Record {
    Record { outcome: RunOutcome::Valid, seconds: took_ms as f64 / 1e3, ..row }
}

/// Describes the workload and faults of a probe, a short test of one mechanism.
fn contents(plan: &Plan) -> String {
    if plan.traits().own_workload == plan::kind::ADMIN.own_workload {
        return "admin: restarts, elections".into();
    }
    let faults =
        plan.config.nemesis.faults.iter().map(String::as_str).filter(|it| !it.contains('@'));
    let mut parts: Vec<_> = plan.traits().flag.into_iter().chain(faults).collect();
    parts.extend(plan.has_fault(plan::Fault::is_stall).then_some("stall"));
    if parts.len() > FAULTS_SHOWN {
        parts.splice(FAULTS_SHOWN - 1.., ["…"]);
    }
    let faults = if parts.is_empty() { "no faults".into() } else { parts.join(", ") };
    format!("{}: {faults}", value_name(&plan.config.workload.name))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{
        agenda::Costs,
        known::KnownIssue,
        ledger::{SelfTestExtent, StepReason},
        nightly::{
            records::{failing_plans::FailingPlans, nights::earlier::Earlier},
            scheduling::agenda_tests::{agenda, past},
            settings::{ParsedSettings, Span, cells::combine, fixtures},
        },
    };
    use plan::config::Config;
    use std::{collections::BTreeSet, path::Path};

    fn minute_plan() -> Plan {
        Plan::draw(Config { time_ms: 60_000, ..Config::default() }).expect("a plan")
    }

    fn parse(settings: &NightSettings) -> ParsedSettings {
        fixtures::all_as(settings, &minute_plan().config)
    }

    fn sweep(minutes: u64) -> NightSettings {
        let (budget, targets) = (Span { ms: minutes * 60_000 }, vec!["embedded".into()]);
        NightSettings { budget, targets, sweep: Some(true), ..NightSettings::default() }
    }

    fn night(settings: NightSettings, before: &[Vec<Record>], out: &Path) -> Vec<Record> {
        let (past, mut matrix) =
            (past(before), combine(&settings, 1, &parse(&settings)).expect("a sweep"));
        let (earlier, header) = (Earlier::of(&past), NightHeader::now(1, settings));
        matrix.longest_waiting_first(|label| earlier.last_run(label));
        let mut agenda = agenda((&header, &[]), &matrix, (&past, out), parse);
        Forecast::of(&mut agenda, &header, Vec::new()).expect("a forecast").rows
    }

    #[test]
    fn no_number_of_known_issues_crowds_out_new_tests() {
        let issue = |number: u32| {
            let (name, shown_by) = (number.to_string(), Some(String::new()));
            KnownIssue { name, shown_by, ..KnownIssue::default() }
        };
        for self_test in [SelfTestExtent::Auto, SelfTestExtent::Whole] {
            for minutes in [2, 5, 9, 30, 60, 180] {
                let known_issues = (0..40).map(issue).collect();
                let settings = NightSettings { self_test, known_issues, ..sweep(minutes) };
                let rows = night(settings, &[], Path::new("none"));
                let new = rows.iter().filter(|it| it.step.is_new_test());
                let share = new.map(|it| it.seconds).sum::<f64>() / (minutes * 60) as f64;
                assert!((0.5..=1.0).contains(&share), "{minutes} minutes: {share}");
            }
        }
    }

    #[test]
    fn the_budget_of_a_shard_starts_after_its_self_test() {
        let rows = [StepReason::SelfTest, StepReason::Matrix].map(|kind| {
            crate::nightly::records::summary::tests::row("a", kind, RunOutcome::Valid, None)
        });
        for (shard, used_ms) in [("1/1", 25_000), ("1/2", 12_500)] {
            let mut header = NightHeader::now(7, sweep(60));
            header.shard = shard.parse().expect("a shard");
            let agenda =
                agenda((&header, &rows), &Matrix::default(), (&[], Path::new("none")), parse);
            assert_eq!(agenda.used_ms(clock_ms(&rows)), used_ms, "{shard}");
        }
    }

    #[test]
    fn every_run_has_a_standard_test_that_suits_its_limit() {
        for (minutes, length_ms) in
            [(1, 15_000), (2, 30_000), (10, 60_000), (30, 150_000), (60, 300_000)]
        {
            let first = night(sweep(minutes), &[], Path::new("none"));
            let second = night(sweep(minutes), std::slice::from_ref(&first), Path::new("none"));
            for rows in [first, second] {
                let standard = rows.iter().find(|row| row.step.role == Role::StandardTest);
                let Record { label, step, seconds, .. } = standard.expect("a standard test");
                let overhead_ms = Costs::default().overhead_ms(label, step);
                assert_eq!((seconds * 1e3) as u64 - overhead_ms, length_ms);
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
        for Test { step, cell } in
            combine(&sweep(5), 1, &parse(&sweep(5))).expect("a sweep").tests()
        {
            assert!(step.role == Role::Random || ran.contains(&cell.label), "{}", cell.label);
        }
    }

    #[test]
    fn a_long_plan_that_failed_is_repeated_until_it_has_passed() {
        let out = tempfile::tempdir().expect("a directory");
        let file = out.path().join("plan.json");
        std::fs::write(&file, minute_plan().to_json().expect("JSON")).expect("saved");
        FailingPlans::of(out.path()).keep(&file, "a", RunOutcome::Invalid).expect("kept");
        let first = night(sweep(5), &[], out.path());
        assert_eq!(first[2].kind, StepReason::EarlierFailure);
        assert_eq!(night(sweep(5), &[first], out.path())[2].kind, StepReason::Matrix);
    }

    #[test]
    fn no_number_of_saved_plans_displaces_the_standard_test() {
        let out = tempfile::tempdir().expect("a directory");
        let (folder, plan) = (out.path().join("failing-plans"), minute_plan());
        std::fs::create_dir(&folder).expect("created");
        for number in 0..10 {
            let file = folder.join(format!("{number}.plan.json"));
            std::fs::write(file, plan.to_json().expect("JSON")).expect("saved");
        }
        let rows = night(sweep(5), &[], out.path());
        assert_eq!(
            (&rows[1].step.role, rows[2].kind),
            (&Role::StandardTest, StepReason::EarlierFailure)
        );
    }
}
