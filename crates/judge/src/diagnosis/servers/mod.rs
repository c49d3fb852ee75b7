//! The part of the servers in the findings of an invalid run: what their logs say about the regions
//! under fault, and which store answered where the client recorded it.
//!
//! In: a run directory and its assessment. Out: [`Servers`], a part of `verdict.json`. It explains
//! and decides nothing: the verdict rests on the history alone. Unknown facts are left out: logs
//! of other machines, and all times while a fault bends the stores' clocks.

use crate::{
    Verdict,
    verdict::servers::{Answered, Elected, SaidLine, Servers},
};
use checker::FindingRole;
use explain::timeline::{Kind, Timeline};
use histories::jsonl::Text;
use run_directory::RunDirectory;
use std::{collections::BTreeSet, ops::RangeInclusive};

/// Lines are kept if they were written this long before the first finding or later.
const BEFORE_NS: u64 = 10_000_000_000;
/// The maximal number of lines kept.
const LINES_MAX: usize = 200;
/// The maximal number of answers of which the store is looked up.
const ANSWERS_MAX: usize = 10_000;

/// Reads what the run's files say about the servers' part in the findings.
pub(crate) fn of_timeline(run: &RunDirectory, judged: &Verdict, timeline: &Timeline) -> Servers {
    let findings = &judged.checked.findings;
    let transactions = || judged.evidence.transactions.iter().flat_map(|it| &it.transactions);
    let invoked = findings.iter().map(|it| it.invoke_ns);
    let Some(first_ns) = invoked.chain(transactions().map(|it| it.invoke_ns)).min() else {
        return Servers::default();
    };
    let observers = findings.iter().filter_map(|it| it.participant(FindingRole::Observer));
    let answers = observers.filter_map(|it| Some((it.client.cast_unsigned(), it.finish_ns?)));
    let answers: BTreeSet<(u64, u64)> = answers.take(ANSWERS_MAX).collect();
    let finished = transactions().map(|it| it.finish_ns.unwrap_or(it.invoke_ns));
    let last_ns = answers.iter().map(|(_, ns)| *ns).chain(finished).max().unwrap_or(first_ns);
    let answered = answered(timeline, &answers);
    let faults = judged.nemesis.faults.iter().map(|fault| &fault.seen);
    let regions: BTreeSet<u64> = faults
        .filter(|fault| fault.begin_ns <= last_ns)
        .filter_map(|fault| fault.region)
        .chain(answered.iter().map(|it| it.region))
        .chain(transactions().flat_map(|it| &it.served_by).map(|it| it.region))
        .collect();
    if regions.is_empty() || judged.nemesis.faults.iter().any(|it| it.seen.bends_clocks()) {
        return Servers { answered, ..Servers::default() };
    }
    let won = timeline.events().iter().filter(|it| it.kind == Kind::Elected && it.at_ns <= last_ns);
    let elected = won.filter_map(|it| {
        let region = it.region.filter(|it| regions.contains(it))?;
        Some(Elected { region, store: it.store?, term: it.term?, at_ns: it.at_ns })
    });
    let lines = last_lines(run, &regions, &(first_ns.saturating_sub(BEFORE_NS)..=last_ns));
    Servers { elected: elected.collect(), lines, answered }
}

/// Returns the stores' last lines about these regions in a time span.
fn last_lines(
    run: &RunDirectory,
    regions: &BTreeSet<u64>,
    during: &RangeInclusive<u64>,
) -> Vec<SaidLine> {
    let trim = |lines: &mut Vec<SaidLine>| {
        lines.sort_by_key(|it| (it.at_ns, it.store));
        lines.drain(..lines.len().saturating_sub(LINES_MAX));
    };
    let mut lines = Vec::new();
    explain::timeline::visit_logs_during(run, during, &mut |it| {
        if let Some((store, region)) = it.store.zip(it.region.filter(|it| regions.contains(it))) {
            lines.push(SaidLine { region, store, at_ns: it.at_ns, text: Text(it.message.into()) });
        }
        if lines.len() > 10 * LINES_MAX {
            trim(&mut lines);
        }
    });
    trim(&mut lines);
    lines
}

/// Returns the stores that gave these answers (client and time), where the client recorded them.
fn answered(timeline: &Timeline, answers: &BTreeSet<(u64, u64)>) -> Vec<Answered> {
    let found = timeline.operations().iter().filter_map(|it| {
        let &(client, finish_ns) = answers.get(&(it.client.cast_unsigned(), it.finish_ns?))?;
        let (store, region) = timeline.first_response(it)?;
        Some(Answered { client, finish_ns, store, region })
    });
    let mut found: Vec<Answered> = found.collect();
    found.sort_by_key(|it| it.finish_ns);
    found
}

#[cfg(test)]
mod tests;
