//! The lines that a search prints for its beginning, its runs and its totals.

use super::{
    Fuzzing,
    regressions::Regressions,
    source::{Candidate, Label},
};
use crate::{
    CampaignError,
    attempts::Attempt,
    ledger::{Ledger, Record, RunOutcome, Tally},
};
use checker::Validity;
use judge::Verdict;
use report::{Form, Output, RunContext};
use run_directory::shown;
use std::{collections::BTreeMap, time::Duration};
use text::words::{counted, wrapped};

/// The indentation of a continued line.
const INDENT: usize = 8;

pub fn beginning(fuzzing: &Fuzzing, regressions: &Regressions) {
    let part =
        if fuzzing.shard.is_whole() { String::new() } else { format!(", shard {}", fuzzing.shard) };
    let earlier = match regressions.failed_in(&fuzzing.space).len() {
        0 => String::new(),
        count => format!(", {} first", counted(count, "regression")),
    };
    text::result(format_args!(
        "seed {}{part}{earlier}; target: {}",
        fuzzing.seed,
        fuzzing.space.target.described()
    ));
    if let Some(sentence) = regressions.note(&fuzzing.space) {
        text::note(sentence);
    }
}

/// Prints the line about one run. What does not fit continues below it.
pub fn note(line: &str) {
    let room = Form::of_stdout().room();
    let (head, rest) = line.split_at(line.floor_char_boundary(room + INDENT));
    if rest.is_empty() {
        return text::note(line);
    }
    let (head, rest) = line.split_at(head.rfind(' ').unwrap_or(head.len()));
    text::note(head);
    for text in wrapped(rest.trim_start(), room) {
        text::note(format_args!("{:INDENT$}{text}", ""));
    }
}

/// Announces a probe that will be silent for a minute or more.
pub fn start(Candidate { label, plan, .. }: &Candidate, after: Duration) {
    if let (Label::Scheduled { .. }, seconds @ 60..) = (label, plan.config.time_ms / 1_000) {
        let name = if plan.is_round() { "a round" } else { label.name() };
        note(&format!("{:>4} s  {name} starts, and runs for about {seconds} s", after.as_secs()));
    }
}

/// Returns the line about one run.
pub fn line(candidate: &Candidate, attempt: &Attempt, record: &Record) -> String {
    let Candidate { label, seed, plan } = candidate;
    let operations = attempt.operations();
    let faults = match &attempt.judged {
        Ok(judgement) => confirmed_faults(judgement),
        Err(_) => "no fault".to_owned(),
    };
    let known = match &record.findings[..] {
        [only] => only.title.clone(),
        all => counted(all.len(), "bug"),
    };
    let result = match record.outcome {
        RunOutcome::Known => format!("known: {known}"),
        RunOutcome::Unknown if attempt.validity() == Validity::Invalid => {
            format!("known: {known}; unknown: {}", record.reason())
        }
        _ => attempt.describe(),
    };
    match label {
        Label::Scheduled { .. } | Label::Fix(_) => format!(
            "{:>4} s  {:<18} {operations:>6} operations, {faults}: {result}",
            record.ended_after().as_secs(),
            label.name()
        ),
        Label::Random { .. } | Label::Guided { .. } => format!(
            "seed {seed:<10} {:>2} s {operations:>6} operations, {}, {faults}: {result}",
            plan.config.time_ms / 1_000,
            counted(plan.config.cluster.stores, "store"),
        ),
    }
}

/// Counts the confirmed faults of a run, by kind if there are few kinds.
fn confirmed_faults(judgement: &Verdict) -> String {
    let interleaved = judgement.reports.interleavings.as_ref().map(|_| "interleaved");
    if let Some(instead) = judgement.unscheduled_faults().or(interleaved) {
        return instead.to_owned();
    }
    let mut kinds: BTreeMap<&str, u64> = BTreeMap::new();
    for fault in judgement.confirmed_faults() {
        *kinds.entry(&fault.seen.name).or_default() += 1;
    }
    let each: Vec<String> = kinds.iter().map(|(kind, times)| format!("{kind} ×{times}")).collect();
    match each.len() {
        0 => "no fault".to_owned(),
        1..=3 => each.join(", "),
        many => format!("{} faults of {many} kinds", kinds.values().sum::<u64>()),
    }
}

/// Prints the report of a failed run, and the next steps with it.
pub fn failure(
    candidate: &Candidate,
    attempt: &Attempt,
    after: Duration,
) -> Result<(), CampaignError> {
    let (Candidate { label, seed, plan }, run) = (candidate, &attempt.run);
    if plan.config.target.capabilities().virtual_time {
        let repeat = plan.repeated_by(&run.plan())?;
        harness::report_later(run, &attempt.troubles, repeat)?;
    } else if let Ok(judgement) = &attempt.judged {
        let repeat = format!("jepsen-tikv replay {} --times 10", plan.named_again(run.path()));
        let around =
            RunContext { run: Some(shown(run)), repeat: Some(repeat), ..RunContext::default() };
        report::print_summary(judgement, &around, Output::default());
    }
    crate::next::Next::after(run).print();
    if let Label::Random { run } | Label::Guided { run } = label {
        let seconds = after.as_secs_f64();
        text::result(format_args!("run {run} (seed {seed}) failed after {seconds:.1} s"));
    }
    Ok(())
}

pub fn totals(ledger: &Ledger, tally: &Tally, elapsed: Duration) {
    let (worked, elapsed) = (tally.effort.worked.as_secs_f64(), elapsed.as_secs_f64());
    let runs = tally.describe();
    text::result(format_args!("{runs}; {worked:.0} s of cluster time in {elapsed:.1} s"));
    let failed = ledger.records().iter().filter(|it| it.outcome == RunOutcome::Invalid);
    let failed: Vec<String> = failed.filter_map(|it| Some(it.seed?.to_string())).collect();
    if !failed.is_empty() {
        text::result(format_args!("seeds that failed: {}", failed.join(", ")));
    }
}
