//! The grid of tests by nights, and the tests that have waited longest.

use super::Places;
use crate::{
    ledger::{Record, Role, RunOutcome},
    nightly::records::{nights::past::PastNight, summary::Summary},
};
use maud::{Html, html};
use report::pages::parts::{self, TableColumn};
use std::{cmp::Reverse, collections::BTreeMap};
use text::words::counted;

const TESTS_MAX: usize = 200;
const UNTESTED_MAX: usize = 15;

/// The runs of one test in one night.
#[derive(Debug, Clone, Copy)]
struct Cell {
    worst: RunOutcome,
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
    let mut all = BTreeMap::<String, Vec<Option<Cell>>>::new();
    for (column, night) in shown.iter().enumerate() {
        for (name, row) in night.rows.iter().filter_map(|it| Some((test_name(it, varies)?, it))) {
            let cell = &mut all.entry(name).or_insert_with(|| vec![None; shown.len()])[column];
            let cell = cell.get_or_insert(Cell { worst: row.outcome, runs: 0 });
            *cell = Cell { worst: cell.worst.max(row.outcome), runs: cell.runs + 1 };
        }
    }
    let mut tests = Vec::from_iter(all);
    let first = |cells: &[Option<Cell>], is_meant: fn(&Cell) -> bool| {
        cells.iter().rev().position(|it| it.as_ref().is_some_and(is_meant)).unwrap_or(usize::MAX)
    };
    tests.sort_by_key(|(_, it)| {
        (first(it, |it| it.worst >= RunOutcome::Invalid), first(it, |_| true))
    });
    let hidden = tests.len().saturating_sub(TESTS_MAX);
    let cell = |outcome: RunOutcome, of: &str| {
        let (class, sign) = mark(outcome);
        html! { td.(class) title={ (outcome.word()) (of) } { (sign) } }
    };
    let day = |night: &PastNight| night.began.get(5..10).unwrap_or("?").to_owned();
    let has_times = shown.windows(2).any(|it| day(it[0]) == day(it[1]));
    let table = html! {
        table.grid {
            thead { tr {
                th scope="col" { "test" }
                @for it in shown { th scope="col" title=(it.began) {
                    @match places.link(&it.name, super::FILE).filter(|_| it.name != places.name) {
                        Some(href) => a href=(href) { (day(it)) },
                        None => (day(it)),
                    }
                    @if has_times { br; (it.began.get(11..16).unwrap_or("?")) } } }
            } }
            tbody {
                tr { th scope="row" { "whole night" } @for it in shown { (cell(it.outcome, "")) } }
                @for (name, cells) in tests.iter().take(TESTS_MAX) { tr {
                    th scope="row" { (name) }
                    @for it in cells { @match it {
                        Some(it) => (cell(it.worst, &format!(", {}", counted(it.runs, "run")))),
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
            @if hidden > 0 { " " (counted(hidden, "further test")) " are not shown." }
        }
        (parts::scrolling("Tests by night", &table))
    }
}

pub fn untested(summary: &Summary, nights: &[&PastNight]) -> Html {
    let is_due = |it: &&crate::ledger::Skipped| it.step.is_new_test() && !it.reason.is_impossible();
    let skipped = summary.skipped.iter().filter(is_due).map(|it| &*it.label);
    let undecided = summary.undecided().filter(|it| it.step.is_new_test() && !it.step.is_round());
    let mut last: BTreeMap<&str, Option<usize>> = skipped
        .chain(undecided.map(|it| &*it.label))
        .chain(summary.pending.iter().map(String::as_str))
        .map(|it| (it, None))
        .collect();
    for (number, night) in nights.iter().enumerate() {
        for row in night.rows.iter().filter(|it| it.outcome.is_verdict()) {
            last.entry(&row.label).and_modify(|it| *it = Some(number));
        }
    }
    let mut waiting = Vec::from_iter(last);
    waiting.sort_by_key(|(_, at)| Reverse(at.map_or(usize::MAX, |at| nights.len() - at)));
    let rows = html! { @for (label, at) in waiting.iter().take(UNTESTED_MAX) { tr {
        td { (label) }
        td { @match at {
            Some(at) => { (nights[*at].began) ", " (counted(nights.len() - 1 - at, "night")) " ago" },
            None => "none in the recent nights",
        } }
    } } };
    let columns = [TableColumn::Prose("test"), TableColumn::Prose("last verdict")];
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
            (parts::table("Untested for longest", &columns, &rows))
        }
    }
}
