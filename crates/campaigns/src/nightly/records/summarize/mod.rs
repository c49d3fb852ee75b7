//! Decides what the [`Results`] of a nightly run amount to: its outcome, the `goals` and `situations`
//! that it has missed, and the states of its bugs. Out: a [`Summary`]. Writes no file.
//!
//! A *night* is one nightly run. A *row* is the stored result of one step, such as a test or the
//! self-test. *Goals* are what the user asked to test. *Situations* are states that some run should
//! reach, such as a write at a paused leader.

pub mod goals;
pub mod probes;
mod situations;

use super::{
    bugs::{State, Tonight, Triaged},
    folders,
    nights::{
        earlier::Earlier,
        past::{PastNight, RECENT_NIGHTS},
    },
    results::Results,
    summary::{
        FORMAT, Impossible, Summary, VERSION, ending, found, time_spent::TimeSpent, times_shown,
        trend::Trend,
    },
    trust,
};
use crate::{
    CommandEnd,
    ledger::{Record, Role, RunOutcome, Scope, Skip, Skipped, Tally},
};
use std::{borrow::Cow, collections::BTreeSet, sync::OnceLock};

/// The number of nights that are compared.
const TREND_NIGHTS: usize = 14;

/// Summarizes a nightly run as far as it went.
pub fn summary(results: &Results) -> Summary {
    let Results { journal, matrix, codes, .. } = results;
    let header = &journal.header;
    let is_over = journal.over.is_some();
    let skipped = skipped_steps(results);
    let (rows, tally) = tallied_rows(results, &skipped);
    let (outcome, end) = ending(&rows, &tally, *codes);
    let mut notes = results.notes.clone();
    if is_over && outcome == RunOutcome::Unknown {
        notes.extend(results.crowding.clone());
    }
    let possible = skipped.iter().filter(|step| !step.reason.is_impossible());
    let mut summary = Summary {
        format: FORMAT.into(),
        version: VERSION,
        tool_version: header.tool_version.clone(),
        seed: header.seed,
        began: header.began.clone(),
        over: journal.over.clone(),
        outcome,
        exit_code: codes.of(end),
        trusted: trust::trusted(&journal.rows),
        settings: header.settings.clone(),
        server_settings: header.server_settings.clone(),
        shard: header.shard,
        time: TimeSpent::of(&rows, &journal.triaged),
        rows,
        // `add_bugs` and `add_earlier_nights` fill in the lists that are left empty here.
        findings: Vec::new(),
        name: folders::name_of(&results.folder),
        bugs: Vec::new(),
        triage: Triaged::totals(&journal.triaged),
        fixed: header.fixed.clone(),
        builds: journal.builds().listed(),
        notes,
        not_run: possible.map(|step| step.label.clone()).collect(),
        impossible: skipped.iter().filter_map(impossible).collect(),
        probes: probes::coverage(results, &skipped),
        skipped,
        never_reached: situations::never_reached(&journal.rows),
        missed_within_reach: situations::missed_within_reach(&journal.rows, matrix),
        interrupted: journal.interrupted.iter().cloned().collect(),
        trend: Vec::new(),
        known_issues: Vec::new(),
        pending: if is_over { Vec::new() } else { pending(results) },
        test_history: Some(Earlier::of(&results.past).history),
        has_rounds: !matrix.rounds.is_empty(),
        tally,
        lookup: OnceLock::new(),
    };
    add_bugs(&mut summary, results);
    add_earlier_nights(&mut summary, &results.past);
    summary
}

/// Returns the facts about this night that are needed to report the state of each bug.
pub fn tonight<'a>(summary: &'a Summary, past: &'a [PastNight]) -> Tonight<'a> {
    let recent = past.iter().rev().take(RECENT_NIGHTS).map(|night| &*night.name).collect();
    let Summary { name, settings, rows, triage, .. } = summary;
    Tonight { name, recent, settings, rows, triage }
}

fn skipped_steps(results: &Results) -> Vec<Skipped> {
    let mut all: Vec<_> = results.skipped.iter().cloned().chain(results.matrix.skipped()).collect();
    all.extend(results.journal.rows.iter().filter_map(|row| ruled_out(row, results)));
    // A resumed run divides its time anew, so these steps may still run.
    if results.journal.over.is_none() {
        all.retain(|step| step.reason != Skip::NoTime);
    }
    all
}

/// The tester adds the plans of upstream's fixes unasked. If a build turns out to lack what such a
/// plan needs, the step is impossible, and no error of the user's settings.
fn ruled_out(row: &Record, results: &Results) -> Option<Skipped> {
    let Role::Fix { bug } = &row.step.role else { return None };
    let is_declared = results.journal.header.fixed.contains(bug);
    if is_declared || !results.codes.means(row.exit_code, CommandEnd::Refused) {
        return None;
    }
    let reason = Skip::Impossible(row.reason().into());
    Some(Skipped { label: row.label.clone(), step: row.step.clone(), reason })
}

fn impossible(step: &Skipped) -> Option<Impossible> {
    let Skip::Impossible(why) = &step.reason else { return None };
    Some(Impossible { label: step.label.clone(), reason: why.clone() })
}

/// Returns the rows and their tally (the bugs and the overall verdict). Once the night is over, an
/// extra row reports each thing that it should have tested and did not.
fn tallied_rows(results: &Results, skipped: &[Skipped]) -> (Vec<Record>, Tally) {
    let Results { journal, matrix, .. } = results;
    let is_over = journal.over.is_some();
    let mut rows = [journal.rows_so_far(), situations::missed(journal, matrix)].concat();
    rows.retain(|row| ruled_out(row, results).is_none());
    let (ledger, required) = goals::ledger(&journal.header, &rows, skipped);
    let scope = Scope { required, is_incomplete: !is_over, needs_new_tests: true, is_shard: false };
    let tally = ledger.tally(&scope);
    if is_over {
        rows.extend(goals::untested_rows(&tally, skipped));
    }
    (rows, tally)
}

/// Returns the labels of the tests that have not ended. Random plans are left out, because they
/// only fill spare time.
fn pending(Results { journal, matrix, .. }: &Results) -> Vec<String> {
    let ended: BTreeSet<&String> = journal.rows.iter().map(|row| &row.label).collect();
    let labels = matrix.cells.iter().map(|cell| &cell.label).filter(|label| !ended.contains(label));
    labels.filter(|label| matrix.step_of(label).role != Role::Random).cloned().collect()
}

fn add_bugs(summary: &mut Summary, Results { folder, journal, store, past, .. }: &Results) {
    let mut bugs = Cow::Borrowed(&store.bugs);
    // The records lack the failures of the runs that have not ended.
    if journal.open.values().any(|row| !row.findings.is_empty()) {
        bugs.to_mut().count(journal.observations(&journal.rows_so_far(), &summary.name));
    }
    summary.findings = found::dated(&summary.tally.bugs, &bugs, &summary.name);
    let (mut views, left_out) = bugs.views(&tonight(summary, past));
    for bug in views.iter_mut().filter(|bug| bug.state == State::NotSeen) {
        bug.find_files(folder.parent().unwrap_or(folder), &summary.rows);
    }
    summary.bugs = views;
    if left_out > 0 {
        let note = format!("{left_out} more open bugs did not show; failing-plans/bugs has them");
        summary.notes.push(note);
    }
}

/// Adds the figures that span several nights: the trend, and how often each known issue showed.
fn add_earlier_nights(summary: &mut Summary, past: &[PastNight]) {
    let earlier = past.iter().filter(|night| night.began < summary.began);
    let earlier = earlier.map(|night| (&*night.began, night.outcome, &night.rows[..]));
    let own = (&*summary.began, summary.outcome, &summary.rows[..]);
    let nights: Vec<_> = earlier.chain([own]).collect();
    let rows: Vec<_> = nights.iter().map(|(began, _, rows)| (*began, *rows)).collect();
    summary.known_issues = times_shown::counted(&summary.settings, &rows);
    let recent = &nights[nights.len().saturating_sub(TREND_NIGHTS)..];
    summary.trend =
        recent.iter().map(|(began, outcome, rows)| Trend::of(began, *outcome, rows)).collect();
}
