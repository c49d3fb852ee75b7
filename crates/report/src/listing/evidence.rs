//! Gathers what a listing adds to a history: the timeline, and the responses that were wrong.
//!
//! Nothing here fails a listing. Whatever cannot be found out becomes a gap.

use super::{Selection, objections, row::Note};
use checker::{
    Collector, History, KeyVerdict, RangeDetail, Validity,
    trace::{Blame, KeyTrace},
};
use explain::timeline::Timeline;
use histories::{Format, Key, Source, jsonl::Text};
use judge::{Calls, Verdict};
use std::collections::BTreeMap;
use text::words::counted;

/// The number of calls on invalid keys that are held in memory.
const CALLS_MAX: u64 = 4_000_000;

/// The marks of each operation, by the index of its invocation.
pub(super) type Marks = BTreeMap<u64, Vec<Mark>>;

/// Why a response is wrong.
pub(super) enum Mark {
    /// It has a state that the key cannot have had.
    State { key: Key, found: Option<String>, expected: String, is_certain: bool },
    /// It missed keys, or its transaction broke a rule or may be the wrong one of an anomaly.
    Anomaly { text: String, is_certain: bool },
    /// Not a mark of a wrong response, but its transaction's name in the example.
    Named(String),
}

impl Mark {
    pub fn key(&self) -> Option<&[u8]> {
        match self {
            Self::State { key, .. } => Some(key),
            Self::Anomaly { .. } | Self::Named(_) => None,
        }
    }

    pub fn note(&self, names_key: bool) -> Note {
        let is_doubtful = matches!(
            self,
            Self::State { is_certain: false, .. } | Self::Anomaly { is_certain: false, .. }
        );
        let kind = match self {
            Self::Named(_) => "note",
            _ if is_doubtful => "WRONG?",
            _ => "WRONG",
        };
        Note { kind, text: self.describe(names_key) }
    }

    fn describe(&self, names_key: bool) -> String {
        match self {
            Self::State { key, found: Some(found), expected, .. } if names_key => {
                format!("{} = {found}, {expected}", Text(key.clone()))
            }
            Self::State { expected: text, .. } | Self::Anomaly { text, .. } | Self::Named(text) => {
                text.clone()
            }
        }
    }
}

#[derive(Default)]
pub(super) struct Evidence {
    pub timeline: Timeline,
    pub marks: Marks,
    /// What the listing lacks or assumes, in sentences.
    pub gaps: Vec<String>,
}

/// The selected keys whose wrong responses are marked.
#[derive(Default)]
pub(super) struct InvalidKeys<'a> {
    traced: Vec<&'a KeyVerdict>,
    /// The number of further keys, which are undecided or have too many calls.
    untraced: usize,
}

impl<'a> InvalidKeys<'a> {
    pub fn of(judged: &'a Verdict, selection: &Selection) -> Self {
        let key = selection.key.as_ref();
        let selected =
            judged.checked.keys.iter().filter(|it| key.is_none_or(|key| it.key.0 == *key));
        let mut room = CALLS_MAX;
        let (traced, others): (Vec<&KeyVerdict>, Vec<_>) =
            selected.filter(|it| it.validity != Validity::Valid).partition(|it| {
                let fits = it.validity == Validity::Invalid && it.calls <= room;
                room -= if fits { it.calls } else { 0 };
                fits
            });
        Self { traced, untraced: others.len() }
    }

    pub fn is_empty(&self) -> bool {
        self.traced.is_empty()
    }

    /// Returns a collector of their calls. A single key gets every scan that covers it.
    pub fn collector(&self, source: &Source) -> Collector {
        let detail = if self.traced.len() == 1 { RangeDetail::Full } else { RangeDetail::Bounded };
        Collector::of_keys(self.traced.iter().map(|it| it.key.0.clone()))
            .with_range_detail(detail)
            .with_impossible(source.impossible_responses())
            .lacking_times(source.lacks_times())
            .with_literal_values(matches!(source.format, Format::Edn | Format::Json | Format::Log))
    }

    /// Returns the calls that a check has kept, if they are all that [`Self::collector`] would get.
    pub fn among(&self, calls: Calls) -> Option<History> {
        let history = match calls {
            Calls::All(history) | Calls::OfInvalidKeys(history) => history,
            Calls::Forgotten => return None,
        };
        let lacks_scans = matches!(
            self.traced[..], [only] if history.abridged_keys().contains_key(&only.key.0)
        );
        (!lacks_scans).then_some(history)
    }
}

impl Evidence {
    pub fn of_pipe() -> Self {
        let gap = "a pipe is read only once, so wrong responses are not marked, and --key needs a whole key";
        Self { gaps: vec![gap.into()], ..Self::default() }
    }

    /// `judged` is `None` for a history that was rejected, and `calls` if its calls were.
    pub fn of(
        timeline: Timeline,
        judged: Option<&Verdict>,
        (invalid, calls): (&InvalidKeys<'_>, Option<&History>),
        selection: &Selection,
    ) -> Self {
        let mut evidence = Self { gaps: timeline.gaps().to_vec(), timeline, marks: Marks::new() };
        let marked = judged.and_then(|it| {
            evidence.gaps.extend(it.import.assumed.iter().cloned());
            evidence.mark_transactions(it);
            evidence.mark_examples(it);
            let traces =
                if invalid.is_empty() { Vec::new() } else { calls?.traces(&invalid.traced) };
            evidence.mark_keys(&traces, invalid.untraced, it.has_clock(), selection);
            if selection.key.is_none() {
                evidence.mark_misses(it);
            }
            Some(())
        });
        if marked.is_none() {
            evidence.gaps.push(
                "wrong responses are not marked, because `check` rejects this history".into(),
            );
        }
        evidence
    }

    /// Marks the responses that other checks found wrong, and names the example's transactions.
    fn mark_examples(&mut self, judged: &Verdict) {
        for it in judged.explained().iter() {
            for operation in it.marked.iter().map(|it| &it.operation) {
                // The details are those of the example.
                let is_example = it.wrong().is_some_and(|it| it.operation == *operation);
                let detail =
                    it.details.first().filter(|_| is_example).map(|it| format!(": {}", it.text));
                let text = it.plain_name.clone() + &detail.unwrap_or_default();
                self.marks
                    .entry(*operation)
                    .or_default()
                    .push(Mark::Anomaly { text, is_certain: true });
            }
            for step in it.example.iter().filter(|_| it.protocol.rule.is_some()) {
                let mark = Mark::Named(step.text.clone());
                self.marks.entry(step.operation).or_default().insert(0, mark);
            }
        }
    }

    fn mark_transactions(&mut self, judged: &Verdict) {
        let Some(verdict) = &judged.checked.transactions else { return };
        let failures = judged.explained();
        let wrong = || failures.iter().flat_map(|it| &it.protocol.wrong_transactions);
        let own = wrong().map(|it| (it.operation, it));
        for (event, it) in own.chain(wrong().filter_map(|it| Some((it.or?, it)))) {
            let mark = Mark::Anomaly { text: it.statement.clone(), is_certain: it.or.is_none() };
            self.marks.entry(event).or_insert(vec![mark]);
        }
        if !self.marks.is_empty() {
            let gap = "transactions are marked only where a broken rule is proven, up to 1,000";
            return self.gaps.push(gap.into());
        }
        for (anomaly, number) in verdict.ranked().into_iter().zip(1..) {
            let events = &anomaly.counterexample.operations;
            for (event, place) in events.iter().zip(1..) {
                let text = format!("T{place} of anomaly {number}: {}", verdict.title(anomaly.kind));
                let mark = Mark::Anomaly { text, is_certain: events.len() == 1 };
                self.marks.entry(*event).or_default().push(mark);
            }
        }
        if !self.marks.is_empty() {
            self.gaps.push("only the transactions in the checker's examples are marked".into());
        }
    }

    /// Marks the scans that missed keys, unless the traces have marked each of those misses.
    fn mark_misses(&mut self, judged: &Verdict) {
        for scan in &judged.checked.key_counts {
            let Some(first) = scan.missing.first() else { continue };
            let marks = self.marks.entry(scan.event).or_default();
            if (marks.len() as u64) < scan.missing_count() {
                let keys = counted(scan.missing_count(), "key");
                let text = format!("missed {keys} that must exist, starting with {first}");
                marks.insert(0, Mark::Anomaly { text, is_certain: true });
            }
        }
    }

    fn mark_keys(
        &mut self,
        traces: &[KeyTrace<'_>],
        untraced: usize,
        has_clock: bool,
        selection: &Selection,
    ) {
        for trace in traces {
            self.mark(trace, has_clock, |ns| !has_clock || selection.has_time(ns));
        }
        let incomplete = untraced + traces.iter().filter(|trace| !trace.is_complete).count();
        if incomplete > 0 {
            self.gaps.push(format!(
                "marks may be missing on {incomplete} of the keys, which are undecided or too costly to trace"
            ));
        }
    }

    fn mark(&mut self, trace: &KeyTrace<'_>, has_clock: bool, is_listed: impl Fn(u64) -> bool) {
        let names = objections::StateNames::of(trace);
        for access in trace.accesses.iter().filter(|it| it.finish_ns.is_none_or(&is_listed)) {
            let Some(expected) = objections::against(&names, access, has_clock) else { continue };
            let (key, found) = (trace.key.to_vec(), access.found.map(|it| names.name(it)));
            let is_certain = access.wrong.as_ref().is_some_and(|it| it.blame == Blame::Certain);
            let mark = Mark::State { key, found, expected, is_certain };
            self.marks.entry(access.operation).or_default().push(mark);
        }
    }
}
