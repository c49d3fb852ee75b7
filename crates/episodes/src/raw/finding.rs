//! A sequence that failed: how the search compares it with others, and what the history keeps of it.

use super::{
    Call, Response, Sequence, Step, Trace, Verb,
    check::{Symptom, Violation, crash, violations, written_keys},
    known,
    model::Model,
    rows, shrink,
};
use crate::searching::{Failure, Group};
use crate::{ClusterStep, Culprit, FindingReport, Party, Severity, check::by_known_bug};
use serde::{Deserialize, Serialize};
use std::{
    collections::{BTreeMap, BTreeSet},
    time::Duration,
};

/// The time for shrinking a new finding during a search, and a known one.
const SHRINK_NEW: Duration = Duration::from_secs(45);
const SHRINK_KNOWN: Duration = Duration::from_secs(1);
/// One bug has many forms, and each costs the time to shrink it.
const FORMS_MAX: usize = 4;

/// The sequences that failed in the same way, and the smallest of them. It stores no verdict.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct RawFinding {
    number: u32,
    episodes: u64,
    first_after_ms: u64,
    /// These two select the violation that it stands for, if its trace has several.
    symptom: Symptom,
    #[serde(default, skip_serializing_if = "Option::is_none")]
    known: Option<String>,
    pub(super) sequence: Sequence,
    pub(super) trace: Trace,
}

impl RawFinding {
    pub(super) fn of(group: &Group<Failed>) -> Self {
        let Failed { violation, sequence, trace } = group.failure.clone();
        Self {
            number: group.number,
            episodes: group.episodes,
            first_after_ms: group.first_after.as_millis() as u64,
            symptom: violation.symptom,
            known: violation.known.map(str::to_owned),
            sequence,
            trace,
        }
    }

    /// Its number in the run.
    pub fn number(&self) -> u32 {
        self.number
    }

    /// The smallest sequence that shows it.
    pub fn sequence(&self) -> &Sequence {
        &self.sequence
    }

    /// Checks the trace again, and returns a report for each cause in it, its own first.
    pub fn reports(&self) -> Result<Vec<FindingReport>, String> {
        self.sequence.check()?;
        self.trace.check(&self.sequence)?;
        let mut found = violations(&self.sequence, &self.trace);
        found.sort_by_key(|it| (it.symptom != self.symptom, it.known != self.known.as_deref()));
        let model = Model::of(&self.sequence, &self.trace);
        Ok(found.iter().map(|it| self.report_of(&model, it)).collect())
    }

    fn report_of(&self, model: &Model<'_>, violation: &Violation) -> FindingReport {
        let (symptom, guarantee) = violation.symptom.words();
        FindingReport {
            cluster_steps: self.trace.calls.iter().filter_map(cluster_step).collect(),
            steps_during_write: steps_during_write(model, violation).unwrap_or_default(),
            commands: Vec::new(),
            number: self.number,
            severity: violation.symptom.severity(),
            symptom: symptom.into(),
            guarantee: guarantee.into(),
            sentence: rows::sentence(model, violation),
            known: violation.known.map(str::to_owned),
            cause: violation.known.and_then(findings::known::named).map(|it| it.cause.into()),
            crash: self.trace.crash.clone().filter(|_| violation.symptom == Symptom::Crash),
            read_path: None,
            episodes: self.episodes,
            first_after_ms: self.first_after_ms,
            regions: BTreeMap::new(),
            culprit: culprit(model, violation).or_else(|| by_known_bug(violation.known?)),
            setup: Some(rows::setup(&self.sequence, &self.trace)),
            sequence: rows::rows(&self.sequence, &self.trace, violation.call),
            records: BTreeMap::new(),
        }
    }
}

/// Returns what a call did to the cluster, unless it had nothing to do.
fn cluster_step(call: &Call) -> Option<ClusterStep> {
    match call.verb {
        _ if call.response == Response::Idle => None,
        Verb::Restart => Some(ClusterStep::Restart),
        Verb::Merge => Some(ClusterStep::Merge),
        Verb::Split => Some(ClusterStep::Split),
        _ => None,
    }
}

/// Returns the changes of the cluster that overlapped a write which a violation may have missed.
fn steps_during_write(model: &Model<'_>, violation: &Violation) -> Option<BTreeSet<ClusterStep>> {
    let calls = &model.trace.calls;
    let read = &calls[violation.call?];
    let keys = match violation.symptom {
        Symptom::OldValue | Symptom::MissingValue => vec![violation.key?.0],
        // A checksum does not say which of its keys is wrong.
        Symptom::WrongChecksum => written_keys(model, read).collect(),
        _ => return None,
    };
    let writes: Vec<&Call> =
        keys.into_iter().filter_map(|key| model.visible(read, key)[0].write).collect();
    let changes = calls.iter().filter(|call| cluster_step(call).is_some());
    let during = changes.filter(|change| writes.iter().any(|write| change.overlaps(write)));
    Some(during.filter_map(cluster_step).collect())
}

/// Blames a library that hung or crashed, or whose wrong result came with an injected error. The
/// trace lacks the stores' responses, so it shows no more.
fn culprit(model: &Model<'_>, violation: &Violation) -> Option<Culprit> {
    let call = &model.trace.calls[violation.call?];
    let last_write = violation.key.and_then(|(key, _)| model.visible(call, key)[0].write);
    let reason = match violation.symptom {
        Symptom::StuckClient | Symptom::ClientCrash => "its call did not return".into(),
        _ => {
            let failed =
                [call].into_iter().chain(last_write).find(|call| !call.errors.is_empty())?;
            format!("its {} met an error, and reported a result all the same", failed.verb.name())
        }
    };
    Some(Culprit { party: Party::Client, reason })
}

/// A violation, with its sequence up to the step that shows it.
#[derive(Debug, Clone)]
pub(super) struct Failed {
    pub violation: Violation,
    pub sequence: Sequence,
    trace: Trace,
}

impl Failed {
    fn new(sequence: &Sequence, trace: &Trace, violation: Violation) -> Self {
        let (mut sequence, mut trace) = (sequence.clone(), trace.clone());
        if let Some(last) = violation.call.map(|it| trace.calls[it].step) {
            sequence.for_cas = sequence.is_atomic();
            sequence.steps.truncate(last + 1);
            sequence.for_cas &= !sequence.has(Verb::Cas);
            trace.calls.retain(|it| it.step <= last);
        }
        Self { violation, sequence, trace }
    }

    pub fn all(sequence: &Sequence, trace: &Trace) -> Vec<Self> {
        violations(sequence, trace).into_iter().map(|it| Self::new(sequence, trace, it)).collect()
    }

    /// The failure that blames a crash on this execution.
    pub(crate) fn by_crash(sequence: &Sequence, trace: &Trace, message: &str) -> Self {
        let trace = Trace { crash: Some(message.into()), ..trace.clone() };
        Self::new(sequence, &trace, crash(sequence, &trace))
    }

    pub(crate) fn is_crash(&self) -> bool {
        self.violation.symptom == Symptom::Crash
    }

    /// The duration of the call that shows it.
    pub fn waited_us(&self) -> u64 {
        let call = self.violation.call.map(|it| &self.trace.calls[it]);
        call.map_or(0, |it| it.time_us.end - it.time_us.start)
    }

    /// Returns true if another sequence would probably spend a cluster on the same bug.
    pub(crate) fn warns_of(&self, other: &Sequence) -> bool {
        match self.violation.known {
            Some(bug) => known::risks(other).any(|it| it == bug),
            None => self.is_crash() && ingredients(&self.sequence).is_subset(&ingredients(other)),
        }
    }

    /// What tells unknown bugs apart, and stays while they are shrunk: the severity, and the place of
    /// a crash.
    fn signature(&self) -> (Severity, Option<&str>) {
        (
            self.violation.symptom.severity(),
            self.trace.crash.as_deref().and_then(|it| it.rsplit(' ').next()),
        )
    }
}

/// What a sequence uses beyond plain reads and puts.
fn ingredients(sequence: &Sequence) -> BTreeSet<String> {
    let of_step = |it: &Step| {
        let verb = match it.verb {
            Verb::Get | Verb::BatchGet | Verb::Scan | Verb::Put | Verb::BatchPut => None,
            Verb::BatchDelete => Some(Verb::Delete),
            other => Some(other),
        };
        let names = [
            verb.map(Verb::name),
            it.cf.map(super::Cf::name),
            it.during.as_ref().and(Some("overlap")),
            (it.ttl > 0).then_some("TTL"),
            it.setup.as_ref().map(|it| it.format.name()),
        ];
        let flags = it.flags.iter().map(|it| format!("{it:?}"));
        let errors = (!it.errors.is_empty()).then(|| format!("errors in {}", it.verb.name()));
        names
            .into_iter()
            .flatten()
            .map(str::to_owned)
            .chain(flags)
            .chain(errors)
            .collect::<Vec<_>>()
    };
    let own = [
        Some(format!("{:?}", sequence.setup.format)),
        sequence.keys.binary.then(|| "binary".into()),
    ];
    sequence.all_steps().flat_map(of_step).chain(own.into_iter().flatten()).collect()
}

/// Returns true if a sequence takes seconds.
pub(super) fn is_slow(sequence: &Sequence) -> bool {
    [Verb::Gc, Verb::Wait, Verb::Restart].into_iter().any(|it| sequence.has(it))
}

/// Returns true if a sequence has overlapping calls, and is quick enough to repeat often.
pub(super) fn is_race(sequence: &Sequence) -> bool {
    !is_slow(sequence) && sequence.steps.iter().any(|it| it.during.is_some())
}

impl Failure for Failed {
    type Episode = Sequence;

    fn episode(&self) -> &Sequence {
        &self.sequence
    }

    fn smaller(sequence: &Sequence) -> Vec<Sequence> {
        shrink::smaller(sequence)
    }

    fn is_like(&self, other: &Self) -> bool {
        let known = self.violation.known;
        known == other.violation.known && (known.is_some() || self.signature() == other.signature())
    }

    fn can_replace(&self, like: &Self) -> bool {
        self.violation.symptom <= like.violation.symptom.max(Symptom::PhantomValue)
    }

    fn matters_beside(&self, wanted: &Self) -> bool {
        self.is_crash() || wanted.violation.known.is_some() || self.violation.known.is_some()
    }

    fn merge_into(&self, forms: &mut [&mut Self]) -> Option<usize> {
        let has_one_form = self.violation.known.is_some() || self.is_crash();
        let (own, symptom) = (ingredients(&self.sequence), self.violation.symptom);
        let alike = || {
            forms.iter().enumerate().filter(|it| has_one_form || it.1.violation.symptom == symptom)
        };
        let same = alike().find(|it| has_one_form || ingredients(&it.1.sequence).is_subset(&own));
        let at = same.or_else(|| alike().nth(FORMS_MAX - 1))?.0;
        let rank = |it: &Self| (it.violation.symptom, it.sequence.all_steps().count());
        if has_one_form && rank(self) < rank(forms[at]) {
            *forms[at] = self.clone();
        }
        Some(at)
    }

    fn shrink_time(&self) -> Duration {
        match self.violation.known {
            None => SHRINK_NEW,
            Some(_) if self.is_crash() || is_slow(&self.sequence) => Duration::ZERO,
            Some(_) => SHRINK_KNOWN,
        }
    }
}
