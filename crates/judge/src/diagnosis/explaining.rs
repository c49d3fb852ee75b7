//! Gathers what [`explain`] needs for a run that failed, and stores its result.
//!
//! A short history is gathered while it is checked. A longer one is read again if it has failed:
//! whole if that takes little memory, or else only its invalid keys and a sample of the others.

use crate::{Calls, JudgeError, OPERATIONS, Verdict, input::Input, reading::EventReader};
use checker::{Collector, History, HistoryVerdict, KeyVerdict, Options, Validity, trace::KeyTrace};
use evidence::{Header, MalformedRecord, header::Ask};
use explain::{
    Case, Cause, Explanation, TransactionLog,
    timeline::{Recording, Timeline},
};
use findings::{Finding, Kind, Severity, Subject};
use histories::{Attempt, EventRef, Key, OperationRef, Process, WhatRef};
use plan::{config::ClientName, options::Evidence};
use run_directory::RunDirectory;
use std::{borrow::Cow, collections::BTreeSet, path::Path};
use transactions::TransactionOption;

/// A timeline has all operations of a history of up to this many.
const OPERATIONS_MAX: usize = Collector::HELD_CALLS;
/// The number of operations that are kept to save a second reading, if the file is so large that
/// they are unlikely to be all.
const OPERATIONS_KEPT: usize = 60_000;
const LARGE_BYTES: u64 = 128 << 20;
/// The number of calls that are traced on invalid keys, and on valid ones.
const INVALID_CALLS_MAX: u64 = 4_000_000;
const VALID_CALLS_MAX: u64 = 10_000;
/// If a history has at most this much time for each line, its times are line numbers.
const LINE_NS_MAX: u64 = 2;

/// What one reading of a history keeps for the timeline.
#[derive(Default)]
pub(crate) struct Gathered {
    recording: Recording,
    transactions: TransactionLog,
    operations_max: usize,
    is_cut: bool,
}

impl EventReader for Gathered {
    fn observe(
        &mut self,
        event: EventRef<'_>,
        attempts: &[Attempt],
    ) -> Result<(), MalformedRecord> {
        if !self.is_cut || event.process == Process::Nemesis {
            self.keep(event, attempts);
            self.is_cut |= self.recording.operation_count() > self.operations_max;
        }
        Ok(())
    }
}

impl Gathered {
    /// Begins the first reading of a history.
    pub fn of(input: Input<'_>) -> Self {
        let is_large = input.can_reread()
            && input.path.metadata().is_ok_and(|it| it.is_dir() || it.len() > LARGE_BYTES);
        let operations_max = if is_large { OPERATIONS_KEPT } else { OPERATIONS_MAX };
        Self { operations_max, ..Self::default() }
    }

    /// Reads the keys that the checker needs again, together with all that explaining will need.
    pub fn read_with(
        &mut self,
        input: Input<'_>,
        checked: &HistoryVerdict,
        mut keys: BTreeSet<Key>,
    ) -> Result<History, JudgeError> {
        keys.extend(traced_keys(checked, &BTreeSet::new()).iter().map(|it| it.key.0.clone()));
        let history;
        if self.is_cut {
            let counts = checked.operations;
            *self = Self::default();
            (history, *self) = Self::again(
                input,
                &keys,
                counts.ok + counts.fail + counts.info <= OPERATIONS_MAX as u64,
            )?;
        } else {
            history = input.read_keys(&keys, |_, _| {})?;
        }
        Ok(history)
    }

    fn keep(&mut self, event: EventRef<'_>, attempts: &[Attempt]) {
        self.recording.observe(event, attempts);
        self.transactions.observe(event, attempts);
    }

    fn again(
        input: Input<'_>,
        keys: &BTreeSet<Key>,
        keeps_others: bool,
    ) -> Result<(History, Self), JudgeError> {
        let mut gathered = Self::default();
        let history = input.read_keys(keys, |event, attempts| {
            use OperationRef::{Cas, Delete, Get, Put};
            let is_wanted = match event.what {
                WhatRef::Invoke(
                    Get { key } | Put { key, .. } | Delete { key } | Cas { key, .. },
                ) => keeps_others || keys.contains(key),
                _ => true,
            };
            if is_wanted {
                gathered.keep(event, attempts);
            }
        })?;
        Ok((history, gathered))
    }
}

/// The run directory that a history belongs to.
pub fn run_of(history: &Path) -> Option<RunDirectory> {
    let is_history = history.file_name()?.to_str()?.starts_with("history.jsonl");
    let run = RunDirectory::at(history.parent()?.to_owned());
    (is_history && (run.plan().exists() || run.samples().exists())).then_some(run)
}

/// Explains a run's failures. Calls that it needs and that were forgotten are read again.
pub(crate) fn add(
    run: &mut Verdict,
    input: Input<'_>,
    options: &Options,
    header: &Header,
    mut gathered: Gathered,
    calls: &mut Calls,
) -> Timeline {
    if run.failure().is_none() {
        return Timeline::default();
    }
    let differences = run
        .reports
        .replica_comparison
        .iter()
        .flat_map(|it| it.differences.iter().chain(&it.before_catching_up));
    let differing: BTreeSet<_> = differences.map(|it| &it.key.0).collect();
    let keys = traced_keys(&run.checked, &differing);
    let traced_invalid = keys.iter().filter(|key| key.validity == Validity::Invalid).count();
    // The checker selected its keys without knowing those that differ.
    if matches!(calls, Calls::OfInvalidKeys(_)) && !differing.is_empty() {
        *calls = Calls::Forgotten;
    }
    let needs_operations = !keys.is_empty() || run.checked.validity == Validity::Invalid;
    let fits = run.operation_count() <= OPERATIONS_MAX as u64;
    if (needs_operations || fits)
        && (gathered.is_cut || calls.history().is_none() && !keys.is_empty())
        && input.can_reread()
    {
        let traced = keys.iter().map(|it| it.key.0.clone()).collect();
        // If the file has changed, the findings alone are explained.
        if let Ok((history, again)) = Gathered::again(input, &traced, fits) {
            gathered = again;
            if !matches!(calls, Calls::All(_)) {
                *calls = Calls::OfInvalidKeys(history);
            }
        }
    }
    gathered.transactions.is_cut = gathered.is_cut;
    gathered.transactions.is_two_phase = is_two_phase(header);
    gathered.transactions.has_initial_value = input.judging.initial.is_some();
    gathered.transactions.missing_commits = run
        .evidence
        .transactions
        .iter()
        .flat_map(crate::measurements::transaction_evidence::Evidence::missing_commits)
        .collect();
    let empty = History::default();
    let history = calls.history().unwrap_or(&empty);
    let files = run_of(input.path);
    let (traces, timeline) =
        (history.brief_traces(&keys), gathered.recording.finish(files.as_ref()));
    run.explanations =
        explain::explain(&run.case(&traces, &gathered.transactions, &timeline, files.as_ref()));
    crate::diagnosis::counterexamples::aligned::align(run, history, &traces, options);
    crate::diagnosis::counterexamples::marks::move_to_wrong_transactions(run);
    crate::diagnosis::counterexamples::further::draw(run);
    let is_invalid = |key: &&KeyVerdict| key.validity == Validity::Invalid;
    let lacks_keys = traced_invalid < run.checked.keys.iter().filter(is_invalid).count();
    if lacks_keys && matches!(calls, Calls::OfInvalidKeys(_)) {
        *calls = Calls::Forgotten;
    }
    timeline
}

/// Returns true if a header shows that no transaction used async commit or 1PC.
fn is_two_phase(header: &Header) -> bool {
    let options = [TransactionOption::AsyncCommit, TransactionOption::OnePc];
    let enables_one = |goal: &Ask| match &goal.shown_by {
        Evidence::Option(name) => options.iter().any(|option| option.name() == name),
        _ => false,
    };
    matches!(header.client.get(), Some(ClientName::Direct | ClientName::TikvClient))
        && header.commits_early() == Some(false)
        && header.requests.is_present()
        && header.requests.get().is_some_and(|goals| !goals.iter().any(enables_one))
}

/// The keys with wrong data, and an even sample of the others. None if no data is wrong.
fn traced_keys<'a>(checked: &'a HistoryVerdict, differing: &BTreeSet<&Key>) -> Vec<&'a KeyVerdict> {
    let is_wrong =
        |it: &&KeyVerdict| it.validity == Validity::Invalid || differing.contains(&it.key.0);
    let (mut keys, mut others): (Vec<_>, Vec<_>) = checked.keys.iter().partition(is_wrong);
    let mut calls = 0;
    keys.retain(|it| {
        calls += it.calls;
        calls - it.calls < INVALID_CALLS_MAX
    });
    others.retain(|it| !keys.is_empty() && it.calls <= VALID_CALLS_MAX);
    let step = others.iter().map(|it| it.calls).sum::<u64>() / VALID_CALLS_MAX + 1;
    keys.extend(others.into_iter().step_by(step as usize));
    keys
}

impl Verdict {
    /// One explanation for each failure. A verdict that stores none is explained by its findings.
    pub fn explained(&self) -> Cow<'_, [Explanation]> {
        if self.explanations.is_empty() && self.failure().is_some() {
            Cow::Owned(self.explain_findings())
        } else {
            Cow::Borrowed(&self.explanations)
        }
    }

    /// Explains the failures without their history.
    pub(crate) fn explain_findings(&self) -> Vec<Explanation> {
        explain::explain(&self.case(&[], &TransactionLog::default(), &Timeline::default(), None))
    }

    /// The names of the failures, such as `lost keys`. They are the same for runs that fail alike.
    pub fn failure_titles(&self) -> Vec<String> {
        let (mut titles, mut others) = (Vec::new(), self.findings.clone());
        for it in self.explained().iter() {
            if let Some(title) = it.title().filter(|title| !titles.contains(title)) {
                titles.push(title);
                others
                    .retain(|own| own.check != OPERATIONS || !it.findings.contains(&own.identity));
            }
        }
        titles.extend(crate::failure_names(&others));
        titles
    }

    /// The explanation of a finding. An episode explains itself.
    pub fn explanation_of(&self, finding: &Finding) -> Option<Explanation> {
        let all = self.explained();
        let own = all.iter().filter(|it| it.findings.contains(&finding.identity));
        own.min_by_key(|it| it.key.is_none()).filter(|_| finding.kind != Kind::Episode).cloned()
    }

    /// How the wrong data of a finding came about. Episodes with one symptom share an explanation,
    /// but each has a cause of its own.
    pub fn cause_of(&self, finding: &Finding) -> Option<Cause> {
        let mut episodes = self.reports.interleavings.iter().flat_map(|search| &search.findings);
        let episode = episodes.find(|report| {
            finding.subject == Some(Subject::Episode(report.number))
                && finding.sentence == report.sentence
        });
        match episode {
            Some(report) => super::episode_causes::cause(report),
            None => self.explanation_of(finding)?.cause,
        }
    }

    /// One line for each failure with an example, then one for each other finding.
    pub fn accounts(&self) -> Vec<String> {
        let mut all = self.explained().into_owned();
        all.retain(|it| it.key.is_some());
        if all.is_empty() {
            return self.reasons.clone();
        }
        let others = self.findings.iter().filter(|it| {
            it.severity != Severity::Leak
                && all.iter().all(|own| !own.findings.contains(&it.identity))
        });
        let lines = all.iter().map(|it| format!("{}; {}", it.headline, it.in_one_line()));
        lines.chain(others.map(Finding::reason)).collect()
    }

    /// Returns true if the history's times are more than the order of its lines.
    pub fn has_clock(&self) -> bool {
        let lines = 2 * (self.operation_count() + 1);
        !self.import.lacks_times && self.workload.ended_ns.is_none_or(|ns| ns > lines * LINE_NS_MAX)
    }

    fn case<'a>(
        &'a self,
        traces: &'a [KeyTrace<'a>],
        transactions: &'a TransactionLog,
        timeline: &'a Timeline,
        files: Option<&'a RunDirectory>,
    ) -> Case<'a> {
        let failures = self.findings.iter().filter(|it| it.severity.is_failure());
        let (anomalies, others) = failures.partition(|it| it.check == OPERATIONS);
        Case {
            anomalies,
            troubles: crate::diagnosis::troubles::of(self, others, timeline, files),
            checked: &self.checked,
            traces,
            transactions,
            requests: files.map(|run| run as &dyn explain::RequestRecord),
            timeline,
            has_clock: self.has_clock(),
            comparison: self.reports.replica_comparison.as_ref(),
            ended_ns: self.workload.ended_ns,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::fmt::Write;

    #[test]
    fn a_failed_history_that_is_read_twice_has_all_operations_in_its_timeline() {
        let others = (0..20_000).map(|it| ("put", it % 100 + 1, it));
        let stale = [("put", 0, 1), ("put", 0, 2), ("get", 0, 1)];
        let mut text = "{\"format\":\"jepsen-tikv history\",\"version\":2}\n".to_owned();
        for (at, (f, key, value)) in others.chain(stale).enumerate() {
            for (index, kind) in [(2 * at, "invoke"), (2 * at + 1, "ok")] {
                let is_null = (f, kind) == ("get", "invoke");
                let value = if is_null { "null".into() } else { format!("\"{value}\"") };
                let head = format!(r#""index":{index},"time":{index},"process":0,"type":"{kind}""#);
                writeln!(text, r#"{{{head},"f":"{f}","key":"{key}","value":{value}}}"#)
                    .expect("a line");
            }
        }
        let file = tempfile::NamedTempFile::new().expect("a file");
        std::fs::write(&file, text).expect("written");
        let judging = &crate::Judging { detail: crate::Detail::Findings, ..Default::default() };
        let mut run = crate::check_history(file.path(), judging).expect("well formed");
        let input = Input { path: file.path(), judging };
        let cut = Gathered { is_cut: true, ..Gathered::default() };
        let timeline =
            add(&mut run, input, &judging.options, &Header::default(), cut, &mut Calls::Forgotten);
        assert_eq!(timeline.operations().len(), 20_000 + stale.len());
        assert_eq!(run.explanations[0].example.len(), stale.len());
    }
}
