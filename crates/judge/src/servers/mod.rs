//! The part of the servers in the findings of an invalid run: what their logs say about the regions
//! under fault, and which store answered where the client recorded it.
//!
//! In: a run directory and its assessment. Out: [`Servers`], a part of `verdict.json`. It explains
//! and decides nothing: the verdict rests on the history alone. Unknown facts are left out: logs
//! of other machines, and all times while a fault bends the stores' clocks.

#[expect(deprecated, reason = "its released path")]
pub use crate::compat::read_servers as read;
use crate::{
    Assessment,
    logs::{self, LogLine},
};
use checker::FindingRole;
use histories::jsonl::{self, Text};
use run_directory::{RunDirectory, plain_file};
use serde::{Deserialize, Serialize};
use std::{collections::BTreeSet, path::Path};

/// Lines are kept if they were written this long before the first finding or later.
const BEFORE_NS: u64 = 10_000_000_000;
/// The maximal number of lines kept.
const LINES_MAX: usize = 200;
/// The maximal number of answers of which the store is looked up.
const ANSWERS_MAX: usize = 10_000;

/// The part of the servers in the findings.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct Servers {
    /// Every election won in a region under fault before the last finding, in time.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    pub elected: Vec<Elected>,
    /// Lines of the stores' logs about these regions, in time.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    pub lines: Vec<SaidLine>,
    /// The stores that gave the answers of findings.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    pub answered: Vec<Answered>,
}

/// An election that a store won, by its own log.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct Elected {
    /// The region.
    pub region: u64,
    /// The store.
    pub store: u64,
    /// The term.
    pub term: u64,
    /// The time, nanoseconds since the run's start.
    pub at_ns: u64,
}

/// A line of a store's log.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct SaidLine {
    /// The region.
    pub region: u64,
    /// The store.
    pub store: u64,
    /// The time, nanoseconds since the run's start.
    pub at_ns: u64,
    /// The message.
    pub text: Text,
}

/// The store that answered an operation.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct Answered {
    /// The client.
    pub client: u64,
    /// The time of the answer, nanoseconds since the run's start.
    pub finish_ns: u64,
    /// The store.
    pub store: u64,
    /// The region.
    pub region: u64,
}

impl Servers {
    /// Returns true if nothing is known.
    pub fn is_empty(&self) -> bool {
        *self == Self::default()
    }

    /// Returns the election by which a region was led at a moment, and the one before it.
    pub fn leaders_at(&self, region: u64, at_ns: u64) -> (Option<&Elected>, Option<&Elected>) {
        let won = self.elected.iter().filter(|it| it.region == region && it.at_ns <= at_ns);
        let mut terms: Vec<&Elected> = won.collect();
        terms.sort_by_key(|it| it.term);
        (terms.pop(), terms.pop())
    }
}

/// Reads what the run's files say about the servers' part in the findings.
pub(crate) fn of_run(run: &RunDirectory, judged: &Assessment) -> Servers {
    let findings = &judged.checked().findings;
    let transactions = || judged.transaction_evidence().iter().flat_map(|it| &it.transactions);
    let invoked = findings.iter().map(|it| it.invoke_ns);
    let Some(first_ns) = invoked.chain(transactions().map(|it| it.invoke_ns)).min() else {
        return Servers::default();
    };
    let observers = findings.iter().filter_map(|it| it.participant(FindingRole::Observer));
    let answers = observers.filter_map(|it| Some((it.client.cast_unsigned(), it.finish_ns?)));
    let answers: BTreeSet<(u64, u64)> = answers.take(ANSWERS_MAX).collect();
    let finished = transactions().map(|it| it.finish_ns.unwrap_or(it.invoke_ns));
    let last_ns = answers.iter().map(|(_, ns)| *ns).chain(finished).max().unwrap_or(first_ns);
    let answered = answered(&run.history(), &answers);
    let faults = judged.faults().iter().map(|fault| &fault.seen);
    let regions: BTreeSet<u64> = faults
        .filter(|fault| fault.begin_ns <= last_ns)
        .filter_map(|fault| fault.region)
        .chain(answered.iter().map(|it| it.region))
        .chain(transactions().flat_map(|it| &it.served_by).map(|it| it.region))
        .collect();
    let mut lines = lines(run, judged, &regions);
    lines.retain(|(at_ns, ..)| *at_ns <= last_ns);
    lines.sort_by_key(|(at_ns, store, _)| (*at_ns, *store));
    let elected = lines.iter().filter_map(|(at_ns, store, line)| {
        Some(Elected { region: line.region?, store: *store, term: line.elected()?, at_ns: *at_ns })
    });
    let elected = elected.collect();
    lines.retain(|(at_ns, ..)| at_ns + BEFORE_NS >= first_ns);
    let said = lines.into_iter().rev().take(LINES_MAX).filter_map(|(at_ns, store, line)| {
        Some(SaidLine { region: line.region?, store, at_ns, text: Text(line.message.into()) })
    });
    let mut lines: Vec<SaidLine> = said.collect();
    lines.reverse();
    Servers { elected, lines, answered }
}

/// Returns the lines of all stores' logs about these regions: time, store, line.
fn lines(
    run: &RunDirectory,
    judged: &Assessment,
    regions: &BTreeSet<u64>,
) -> Vec<(u64, u64, LogLine)> {
    let bends_clocks = judged.faults().iter().any(|it| it.seen.bends_clocks());
    if regions.is_empty() || bends_clocks {
        return Vec::new();
    }
    let mut found = Vec::new();
    logs::visit(run, |at_ns, store, line| {
        if line.region.is_some_and(|region| regions.contains(&region)) {
            found.push((at_ns, store, line));
        }
    });
    found
}

/// Returns the stores that gave these answers (client and time), where the client recorded them.
fn answered(history: &Path, answers: &BTreeSet<(u64, u64)>) -> Vec<Answered> {
    /// The fields of an event that matter here.
    #[derive(Deserialize)]
    struct Completion {
        time: u64,
        process: u64,
        attempts: Vec<RecordedAttempt>,
    }
    #[derive(Deserialize)]
    struct RecordedAttempt {
        store: Option<u64>,
        region: Option<u64>,
        error: Option<String>,
    }
    let mut found = Vec::new();
    if answers.is_empty() {
        return found;
    }
    let Ok(text) = jsonl::text(history) else { return found };
    plain_file::each_line(text, |line| {
        if !line.ends_with(b"]}") {
            return;
        }
        let Ok(it) = serde_json::from_slice::<Completion>(line) else { return };
        if !answers.contains(&(it.process, it.time)) {
            return;
        }
        let answer = it.attempts.iter().find(|attempt| attempt.error.is_none());
        if let Some((store, region)) = answer.and_then(|it| it.store.zip(it.region)) {
            found.push(Answered { client: it.process, finish_ns: it.time, store, region });
        }
    });
    found
}

#[cfg(test)]
mod tests;
