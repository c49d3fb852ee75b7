//! Whole nightly runs on binaries, with estimated times instead of clusters.

use super::{agenda::Sources, forecast::Forecast};
use crate::{
    agenda::{Agenda, ROUND_MS_MIN},
    ledger::{Gap, Record, Role, RunOutcome, Skip, StepReason, Warning},
    nightly::{
        load,
        records::{
            failing_plans::FailingPlans,
            header::NightHeader,
            nights::{earlier::Earlier, past::PastNight},
            rows::clock_ms,
            summary::{
                probes::ProbeCoverage,
                tests::{HOSTILE, assert_shows_everything, row, summary},
            },
        },
        settings::{
            NightSettings, Span,
            fixtures::{Parse, on_binaries},
            matrix::Matrix,
            swept,
            targets::Targets,
        },
        views::{junit, markdown, page, table},
    },
};
use std::{collections::BTreeSet, path::Path};

pub fn past(nights: &[Vec<Record>]) -> Vec<PastNight> {
    nights.iter().map(|rows| PastNight { rows: rows.clone(), ..PastNight::default() }).collect()
}

pub fn agenda(
    (header, rows): (&NightHeader, &[Record]),
    matrix: &Matrix,
    (past, out): (&[PastNight], &Path),
    parse: Parse,
) -> Agenda {
    let parsed = &parse(&header.settings);
    let (targets, failing) = (&Targets::of(&header.settings, parsed), &FailingPlans::of(out));
    let bugs = &load::bug_store(out, &[]).expect("readable").bugs;
    Sources {
        header,
        rows,
        matrix,
        targets,
        past,
        bugs,
        failing,
        parsed,
        triaged_plans: &BTreeSet::new(),
    }
    .agenda()
    .expect("an agenda")
    .0
}

/// The assumed time of a round beyond its plan's.
const ROUND_OVERHEAD_MS: u64 = 20_000;

fn rounds(rows: &[Record]) -> impl Iterator<Item = &Record> {
    rows.iter().filter(|row| row.step.is_round())
}

fn probes(rows: &[Record]) -> impl Iterator<Item = &Record> {
    rows.iter().filter(|row| matches!(row.step.role, Role::Probe { .. }))
}

fn sum_ms<'a>(rows: impl Iterator<Item = &'a Record>) -> u64 {
    rows.map(|it| it.ended().took_ms).sum()
}

pub struct Nightly {
    pub header: NightHeader,
    pub matrix: Matrix,
    before: Vec<Vec<Record>>,
}

impl Nightly {
    pub fn new(minutes: u64, targets: usize) -> Self {
        let (budget, targets) = (Span { ms: minutes * 60_000 }, vec!["binaries".into(); targets]);
        let settings = NightSettings { budget, targets, sweep: Some(true), ..Default::default() };
        // One group, because planning takes most of the time of these tests.
        let mut matrix =
            swept::with_first_groups(1, &settings, 1, &on_binaries(&settings)).expect("a sweep");
        matrix.longest_waiting_first(|_| None);
        Self { header: NightHeader::now(1, settings), matrix, before: Vec::new() }
    }

    fn run(&mut self, jobs: usize, rows: &[Record]) -> Forecast {
        let past = past(&self.before);
        let earlier = Earlier::of(&past);
        self.matrix.longest_waiting_first(|label| earlier.last_run(label));
        let mut agenda =
            agenda((&self.header, rows), &self.matrix, (&past, Path::new("none")), on_binaries);
        agenda.set_jobs(jobs);
        let forecast = Forecast::of(&mut agenda, &self.header, rows.to_vec()).expect("a forecast");
        assert_eq!(labels(&forecast.rows).len(), forecast.rows.len(), "no step runs twice");
        forecast
    }

    fn plan_a_second_group(&mut self) {
        self.matrix.rounds[0].plan_more(histories::Shard::default()).expect("planned");
    }

    fn assert_fills_the_limit(&self, rows: &[Record]) {
        let unused_ms = self.header.settings.budget.ms.checked_sub(clock_ms(rows));
        assert!(unused_ms.is_some_and(|it| it < ROUND_MS_MIN + ROUND_OVERHEAD_MS), "{unused_ms:?}");
    }
}

fn labels<'a>(rows: impl IntoIterator<Item = &'a Record>) -> BTreeSet<String> {
    rows.into_iter().map(|row| row.label.clone()).collect()
}

fn share_of_rounds(rows: &[Record]) -> f64 {
    let rounds_ms = sum_ms(rounds(rows));
    rounds_ms as f64 / (sum_ms(probes(rows)) + rounds_ms) as f64
}

#[test]
fn every_job_has_rounds_of_one_cluster_that_get_most_of_the_time() {
    let mut nightly = Nightly::new(15, 1);
    // The last number needs more rounds than are planned at first.
    for jobs in [1, 2] {
        let Forecast { rows, turns, .. } = nightly.run(jobs, &[]);
        assert_eq!(turns[0].test.cell.label, "standard-test.binaries");
        let first_probe = probes(&rows).next().expect("a probe");
        assert_eq!(first_probe.label, "interleaved-leaders.binaries");
        if jobs == 1 {
            assert!(probes(&rows).count() > 2 && share_of_rounds(&rows) > 0.6);
        }
        nightly.assert_fills_the_limit(&rows);
        for job in 0..jobs {
            let own = turns.iter().filter(|turn| turn.job == job).map(|turn| &turn.test);
            let rounds: Vec<_> = own.filter(|test| test.step.is_round()).collect();
            assert!(rounds.len() > 2 && rounds.iter().all(|round| round.cell.plan.is_round()));
            let cluster = |at: usize| rounds[at].cell.plan.cluster_needed();
            assert!((1..rounds.len()).all(|at| cluster(at) == cluster(0)), "job {job} of {jobs}");
            assert!(rounds.iter().all(|round| round.cell.time_ms >= ROUND_MS_MIN));
        }
    }
}

#[test]
fn every_test_either_runs_or_is_listed_as_skipped() {
    let mut nightly = Nightly::new(10, 1);
    let Forecast { rows, skipped, .. } = nightly.run(1, &[]);
    let ran = labels(&rows);
    for cell in &nightly.matrix.cells {
        let is_skipped = skipped.iter().any(|step| step.label == cell.label);
        assert_ne!(ran.contains(&cell.label), is_skipped, "{}", cell.label);
    }
}

#[test]
fn a_search_of_episodes_grows_with_the_limit() {
    let mut nightly = Nightly::new(60, 1);
    nightly.matrix.rounds.clear();
    for (minutes, length_ms) in [(60, 45_000), (120, 90_000), (360, 180_000)] {
        nightly.header.settings.budget = Span { ms: minutes * 60_000 };
        let mut tests = nightly.run(1, &[]).turns.into_iter().map(|turn| turn.test);
        let search = tests.find(|test| test.cell.label == "read-paths.binaries").expect("it runs");
        assert_eq!(search.cell.time_ms, length_ms, "{minutes}");
    }
}

#[test]
fn ten_errors_in_a_row_end_the_runs_of_their_target_only() {
    let mut nightly = Nightly::new(15, 2);
    for (errors, goes_on) in [(9, true), (10, false)] {
        let error =
            |it| row(&format!("{it}.binaries-1"), StepReason::Matrix, RunOutcome::Crash, None);
        let Forecast { turns, skipped, .. } =
            nightly.run(1, &(0..errors).map(error).collect::<Vec<_>>());
        let has = |target| turns.iter().any(|it| it.test.step.target == target);
        assert_eq!([has("binaries-1"), has("binaries-2")], [goes_on, true], "{errors}");
        assert_eq!(skipped.iter().any(|it| it.reason == Skip::GaveUp), !goes_on, "{errors}");
    }
}

#[test]
fn a_standard_test_that_was_only_unlucky_gets_one_more_try() {
    let mut nightly = Nightly::new(15, 1);
    let unknown = |label, gap| Record {
        gap: Some(gap),
        ..row(label, StepReason::Matrix, RunOutcome::Unknown, Some(2))
    };
    let first = |gap| unknown("standard-test.binaries", gap);
    let second = unknown("standard-test.binaries.second-try", Gap::Starved);
    for (rows, expected) in [
        (vec![first(Gap::Starved)], 1),
        (vec![first(Gap::Unexplained)], 0),
        (vec![first(Gap::Starved), second], 0),
    ] {
        let turns = nightly.run(1, &rows).turns;
        assert_eq!(
            turns.iter().filter(|it| it.test.step.role == Role::StandardTest).count(),
            expected
        );
    }
}

#[test]
fn unlucky_rounds_are_made_up_for_after_the_limit_but_only_twice() {
    let mut nightly = Nightly::new(2, 1);
    let standard = Record {
        seconds: 120.0,
        ..row("standard-test.binaries", StepReason::Matrix, RunOutcome::Valid, Some(0))
    };
    let short = |number| Record {
        gap: Some(Gap::TooShort),
        ..row(&format!("round-{number}.binaries"), StepReason::Matrix, RunOutcome::Unknown, Some(2))
    };
    for (unlucky, more) in [(0, 0), (1, 1), (5, 2)] {
        let rows: Vec<_> = (1..=unlucky).map(short).chain([standard.clone()]).collect();
        let turns = nightly.run(1, &rows).turns;
        assert!(turns.iter().all(|it| it.test.step.is_round() && it.test.cell.time_ms >= 60_000));
        assert_eq!(turns.len(), more, "{unlucky}");
    }
}

#[test]
fn probes_get_a_limit_that_is_too_short_for_a_round() {
    let rows = Nightly::new(1, 1).run(1, &[]).rows;
    assert_eq!([probes(&rows).count() > 0, rounds(&rows).count() > 0], [true, false]);
    assert!(share_of_rounds(&Nightly::new(2, 1).run(1, &[]).rows) >= 0.5);
}

#[test]
fn successive_runs_reach_every_probe_although_each_has_a_new_build() {
    let mut nightly = Nightly::new(20, 1);
    for _ in 0..12 {
        let rows = nightly.run(1, &[]).rows;
        assert!(share_of_rounds(&rows) >= 0.5);
        nightly.before.push(rows);
    }
    let ran = labels(nightly.before.iter().flatten());
    assert_eq!(nightly.matrix.cells.iter().map(|it| &it.label).find(|it| !ran.contains(*it)), None);
}

#[test]
fn targets_share_the_rounds() {
    let mut nightly = Nightly::new(50, 3);
    for jobs in 1..=3 {
        let rows = nightly.run(jobs, &[]).rows;
        for target in ['1', '2', '3'] {
            let own_ms = sum_ms(rounds(&rows).filter(|row| row.label.ends_with(target)));
            let percent = 100 * own_ms / sum_ms(rounds(&rows));
            assert!((22..45).contains(&percent), "{jobs} jobs: {percent} %");
        }
    }
}

#[test]
fn a_run_resumes_with_any_number_of_jobs_and_from_a_released_journal() {
    let mut nightly = Nightly::new(15, 1);
    nightly.plan_a_second_group();
    for (before, after) in [(1, 1), (1, 2), (2, 1)] {
        let mut rows = nightly.run(before, &[]).rows;
        rows.iter_mut().filter(|_| before == 1).for_each(|row| row.ended_after_s = None);
        for done in [2, rows.len() / 2, rows.len() - 2] {
            let resumed = nightly.run(after, &rows[..done]).rows;
            nightly.assert_fills_the_limit(&resumed);
        }
        assert!(nightly.run(after, &rows).turns.is_empty());
    }
}

#[test]
fn shards_and_successive_runs_have_rounds_of_their_own() {
    let mut nightly = Nightly::new(15, 1);
    nightly.plan_a_second_group();
    let [one, two] = ["1/2", "2/2"].map(|shard| {
        nightly.header.shard = shard.parse().expect("a shard");
        labels(rounds(&nightly.run(1, &[]).rows))
    });
    assert!(one.len() > 2 && two.len() > 2 && one.is_disjoint(&two), "{one:?} {two:?}");
    nightly.header.shard = histories::Shard::default();
    for group in [one, two] {
        let rows = nightly.run(1, &[]).rows;
        assert!(labels(rounds(&rows)).is_subset(&group));
        nightly.before.push(rows);
    }
}

#[test]
fn an_attached_cluster_has_one_job() {
    let mut nightly = Nightly::new(15, 1);
    nightly.matrix.cells[3].plan.config.target = crate::fuzz::fixtures::attached().target;
    assert!(nightly.run(4, &[]).turns.iter().all(|it| it.job == 0));
}

#[test]
fn every_view_names_all_probes_that_the_build_lacks() {
    let mut night = summary(Vec::new());
    let lacks: BTreeSet<String> = (10..60).map(|number| format!("probe{number}")).collect();
    let had = ["hot-key".to_owned()].into();
    night.probes = vec![ProbeCoverage { had, lacks: lacks.clone(), ..ProbeCoverage::default() }];
    let folder = Path::new("night");
    for text in [
        table::lines(&night, folder, report::Form::of_stdout()).join("\n"),
        markdown::text(&night),
        page::html(&night, &[], folder, page::Reader::OfFolder),
    ] {
        assert!(text.contains(" has had 1 of 51 probes."), "{text}");
        assert!(lacks.iter().all(|name| text.contains(name)), "{text}");
    }
}

#[test]
fn summaries_count_rounds_apart_and_show_warnings() {
    let valid = |label| row(label, StepReason::Matrix, RunOutcome::Valid, Some(0));
    let warnings = vec![Warning::new("stray replica", HOSTILE)];
    let warned = Record { warnings, archive: Some("a.zip".into()), ..valid("round-2.binaries") };
    let night = summary(vec![valid("gc.binaries"), valid("round-1.binaries"), warned]);
    assert_eq!(night.exit_code, 0);
    assert_eq!(night.answer(), "no new bug, 1 warning");
    assert_eq!(night.cells_ran().as_deref(), Some("2 rounds and 1 of 2 plans ran"));
    assert!(markdown::text(&night).contains("\n2 rounds took 25 of 38 s (67 %).\n"));
    let table = table::lines(&night, Path::new("night"), report::Form::of_stdout()).join("\n");
    assert!(table.contains("in 1 run, first night/a.zip"), "{table}");
    assert!(table.contains("\nrounds   2 rounds took 25 of 38 s (67 %).\n"), "{table}");
    for text in [table, markdown::text(&night), junit::xml(&night).expect("XML")] {
        assert!(text.contains("stray replica:"), "{text}");
        assert_shows_everything(&text);
    }
}
