//! The grid of tests by nights, and the tests that have waited longest.

use super::places::{Places, linked};
use crate::{
    ledger::{Record, Role, RunOutcome},
    nightly::records::{nights::past::PastNight, summary::Summary},
};
use maud::{Html, html};
use report::pages::parts::{self, TableColumn};
use std::{cmp::Reverse, collections::BTreeMap};
use text::words::counted;

const TESTS_MAX: usize = 200;
/// Further tests without a verdict are folded.
const UNFOLDED_MAX: usize = 15;

/// The runs of one test in one night.
#[derive(Debug, Clone, Copy)]
struct Cell<'a> {
    worst: &'a Record,
    runs: u32,
}

/// The place of the target among the values of a cell.
const TARGET_AXIS: usize = 2;

/// Returns the line of a run in the grid, which is the same whatever the night's targets were.
/// `varies` tells the axes of a matrix whose values differ. Rounds differ from night to night, so
/// they share one line.
fn test_name(row: &Record, varies: impl Fn(usize) -> bool) -> Option<String> {
    Some(match &row.step.role {
        Role::Missing => return None,
        Role::SelfTest => "self-test".into(),
        Role::StandardTest => "standard-test".into(),
        Role::Round { .. } => "rounds".into(),
        Role::Random => "random combinations".into(),
        Role::Probe { name } | Role::ClientTest { name } => name.clone(),
        Role::KnownIssue { name } => format!("known.{name}"),
        Role::Triage { .. } => "triage".into(),
        Role::Cell { values } => {
            let is_named = |(axis, _): &(usize, _)| {
                *axis < TARGET_AXIS || *axis > TARGET_AXIS && varies(*axis)
            };
            let named = values.iter().enumerate().filter(is_named).map(|(_, value)| &**value);
            named.collect::<Vec<_>>().join(".")
        }
        Role::Fix { .. } | Role::EarlierFailure { .. } => row.label.clone(),
    })
}

fn mark(outcome: RunOutcome) -> (&'static str, &'static str) {
    match outcome {
        RunOutcome::Valid => ("valid", "✓"),
        RunOutcome::Known => ("valid", "k"),
        RunOutcome::Unknown => ("unknown", "?"),
        RunOutcome::Invalid => ("invalid", "✗"),
        RunOutcome::Crash => ("invalid", "!"),
    }
}

pub fn tests_by_nights(shown: &[&PastNight], places: &Places<'_>) -> Html {
    let axes = shown.last().map(|night| night.settings.axes()).into_iter().flatten().enumerate();
    let is_constant = |(axis, (_, values)): (usize, (_, &[String]))| {
        values.len() == 1 && shown.iter().all(|night| night.settings.axes()[axis].1 == values)
    };
    let constant: Vec<bool> = axes.map(is_constant).collect();
    let varies = |axis: usize| constant.get(axis) != Some(&true);
    let mut all = BTreeMap::<String, Vec<Option<Cell<'_>>>>::new();
    for (column, night) in shown.iter().enumerate() {
        for (name, row) in night.rows.iter().filter_map(|it| Some((test_name(it, varies)?, it))) {
            let cell = &mut all.entry(name).or_insert_with(|| vec![None; shown.len()])[column];
            let cell = cell.get_or_insert(Cell { worst: row, runs: 0 });
            let rank = |row: &Record| (row.outcome, row.archive.is_some());
            if rank(row) > rank(cell.worst) {
                cell.worst = row;
            }
            cell.runs += 1;
        }
    }
    let mut tests = Vec::from_iter(all);
    let first = |cells: &[Option<Cell<'_>>], is_meant: fn(&Cell<'_>) -> bool| {
        cells.iter().rev().position(|it| it.as_ref().is_some_and(is_meant)).unwrap_or(usize::MAX)
    };
    tests.sort_by_key(|(_, it)| {
        (first(it, |it| it.worst.outcome >= RunOutcome::Invalid), first(it, |_| true))
    });
    let hidden = tests.len().saturating_sub(TESTS_MAX);
    let pages: Vec<_> = shown.iter().map(|night| places.page(&night.name)).collect();
    let cell = |outcome: RunOutcome, of: &str, href: Option<String>| {
        let (class, sign) = mark(outcome);
        html! { td.(class) title={ (outcome.word()) (of) } { (linked(sign, href)) } }
    };
    let of_runs = |column: usize, Cell { worst, runs }: Cell<'_>| {
        let report = places.report(&shown[column].name, worst.into(), None);
        let href = report.or_else(|| pages[column].clone());
        cell(worst.outcome, &format!(", {}", counted(runs, "run")), href)
    };
    let day = |night: &PastNight| night.began.get(5..10).unwrap_or("?").to_owned();
    let has_times = shown.windows(2).any(|it| day(it[0]) == day(it[1]));
    let table = html! {
        table.grid {
            thead { tr {
                th scope="col" { "test" }
                @for (it, page) in shown.iter().zip(&pages) { th scope="col" title=(it.began) {
                    (linked(&day(it), page.clone()))
                    @if has_times { br; (it.began.get(11..16).unwrap_or("?")) } } }
            } }
            tbody {
                tr {
                    th scope="row" { "whole night" }
                    @for (it, page) in shown.iter().zip(&pages) { (cell(it.outcome, "", page.clone())) }
                }
                @for (name, cells) in tests.iter().take(TESTS_MAX) { tr {
                    th scope="row" { (name) }
                    @for (column, it) in cells.iter().enumerate() { @match it {
                        Some(it) => (of_runs(column, *it)),
                        None => td {},
                    } }
                } }
            }
        }
    };
    html! {
        h2 { "Tests by night" }
        p.dim {
            "The newest night is on the right. ✓ valid, k only known bugs, ? unknown, ✗ failed, ! error; an empty cell did not run."
            " A cell opens the report of its worst run, if that was kept, or else its night."
            @if hidden > 0 { " " (counted(hidden, "further test")) " are not shown." }
        }
        (parts::scrolling("Tests by night", &table))
    }
}

/// Lists the tests and the reruns of earlier failures that had no verdict, each with the reason.
pub fn untested(summary: &Summary, nights: &[&PastNight]) -> Html {
    let skipped = summary.skipped.iter().filter(|it| !it.reason.is_impossible());
    let undecided = summary.undecided().filter(|it| it.kind.is_run() && !it.step.is_round());
    let reasons: BTreeMap<&str, String> = (summary.pending.iter())
        .map(|label| (&**label, "has not ended".into()))
        .chain(skipped.map(|it| (&*it.label, it.reason.to_string())))
        .chain(undecided.map(|it| (&*it.label, it.reason().into())))
        .collect();
    let last_verdict = |label: &str| {
        let is_verdict = |row: &Record| row.label == label && row.outcome.is_verdict();
        nights.iter().rev().enumerate().find(|(_, night)| night.rows.iter().any(is_verdict))
    };
    let mut waiting: Vec<_> =
        reasons.iter().map(|(label, reason)| (*label, reason, last_verdict(label))).collect();
    waiting.sort_by_key(|(.., last)| Reverse(last.map_or(usize::MAX, |(ago, _)| ago)));
    let rows = waiting.iter().map(|(label, reason, last)| {
        html! { tr {
            td { (label) }
            td { (reason) }
            td { @match last {
                Some((ago, night)) => { (night.began) ", " (counted(ago, "night")) " ago" },
                None => "none in the recent nights",
            } }
        } }
    });
    let rows: Vec<Html> = rows.collect();
    let (first, more) = rows.split_at(rows.len().min(UNFOLDED_MAX));
    let columns = ["test", "tonight", "last verdict"].map(TableColumn::Prose);
    let table =
        |label, rows: &[Html]| parts::table(label, &columns, &html! { @for row in rows { (row) } });
    html! {
        h2 { "Untested for longest" }
        @if waiting.is_empty() && summary.over.is_some() {
            p { "No test was left without a verdict tonight." }
        } @else {
            p.dim {
                (counted(waiting.len(), "test")) " had no verdict tonight. "
                @if summary.over.is_some() { "A longer time limit gives each its turn sooner." }
                @else { "The nightly run is still running, or was interrupted." }
            }
            (table("Untested for longest", first))
            @if !more.is_empty() { details {
                summary { (counted(more.len(), "more test")) }
                (table("More untested tests", more))
            } }
        }
    }
}
