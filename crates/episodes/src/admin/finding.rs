//! The failures of a trace, and their reports. A history stores no verdict, only the trace.

use super::{
    Family, Fault, Request, Trace,
    execution::forgotten_store,
    known::{self, Cause},
    model::{Model, Symptom, Violation},
    routes::curl,
    trace::{End, Entry},
    view::VIEWS,
};
use crate::finding::UNPROMISED_LOSS;
use crate::{ClusterStep, FindingReport, SequenceRow, Severity};
use serde::{Deserialize, Serialize};
use serde_json::Value;
use std::collections::{BTreeMap, BTreeSet};

/// The episodes that failed in the same way, and the smallest of them.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
#[expect(missing_docs, reason = "the names of the fields explain them")]
pub struct AdminFinding {
    /// Findings count from 1. A later record of a finding replaces an earlier one.
    pub number: u32,
    pub(super) episodes: u64,
    pub(super) first_after_ms: u64,
    /// The item whose violation in the last step it stands for.
    pub(super) item: String,
    pub trace: Trace,
}

/// A violation, and the known bug that explains it.
#[derive(Clone)]
pub(super) struct Explained {
    pub violation: Violation,
    pub cause: Option<&'static Cause>,
}

impl AdminFinding {
    /// Checks the trace again. Fails if it is malformed.
    pub fn report(&self) -> Result<Option<FindingReport>, String> {
        let Self { number, episodes, first_after_ms, ref item, ref trace } = *self;
        trace.check()?;
        let violation = Model::of(trace).violations.into_iter().rfind(|it| it.item == *item);
        let report = violation.map(|it| Explained::new(trace, it).report(trace));
        Ok(report.map(|it| FindingReport { number, episodes, first_after_ms, ..it }))
    }
}

impl Trace {
    /// Returns the number of changes that were read back, and a report for each kind of failure.
    pub fn reports(&self) -> Result<(u64, Vec<FindingReport>), String> {
        self.check()?;
        // A silence may be the machine's fault. If a search repeats it, it has a finding.
        let sure = self.explained().filter(|it| it.violation.symptom != Symptom::Silence);
        Ok((Model::of(self).compared, sure.map(|it| it.report(self)).collect()))
    }

    /// Why the episode ended early, unless a crash or a known hang ended it.
    pub(super) fn why_unfinished(&self) -> Option<&str> {
        let is_known = |it: Explained| it.violation.item.is_empty() && it.cause.is_some();
        match self.end.as_ref()? {
            End::Crash(_) => None,
            End::Silence(_) if self.explained().any(is_known) => None,
            End::Silence(why) | End::Abandoned(why) => Some(why),
        }
    }

    /// The first violation of each signature.
    pub(super) fn explained(&self) -> impl Iterator<Item = Explained> {
        let mut seen = BTreeSet::new();
        let all = Model::of(self).violations.into_iter().map(|it| Explained::new(self, it));
        all.filter(move |it| seen.insert(it.signature()))
    }
}

impl Explained {
    fn new(trace: &Trace, violation: Violation) -> Self {
        Self { cause: known::cause(trace, &violation), violation }
    }

    pub fn signature(&self) -> String {
        match (self.cause, self.violation.symptom) {
            // A crash must not hide behind a milder form of its bug.
            (Some(cause), Symptom::Crash | Symptom::Silence) => format!("{} (fatal)", cause.bug),
            (Some(cause), _) => cause.bug.into(),
            (_, Symptom::Crash) => self.violation.seen.to_string().replace(char::is_numeric, ""),
            _ => self.name(),
        }
    }

    /// It leaves out the names that the generator has chosen.
    fn name(&self) -> String {
        let item = match &*self.violation.item {
            // PD stores all settings of a scheduler in one record, and loses them together.
            item if self.violation.symptom == Symptom::Lost && item.starts_with("option.") => {
                format!("the settings of {}", item.split('.').nth(1).unwrap_or_default())
            }
            item if Family::of(item).is_some_and(Family::is_setting) => item.to_owned(),
            item => format!("{}s", item.split('.').next().unwrap_or_default()),
        };
        match self.violation.symptom {
            Symptom::Crash => "server crash".into(),
            Symptom::Panic => format!("caught panic in a change of {item}"),
            Symptom::Silence => "unresponsive server".into(),
            Symptom::Ignored => format!("ignored change of {item}"),
            Symptom::Lost => format!("lost change of {item}"),
            Symptom::Unrequested => format!("unrequested change of {item}"),
            Symptom::Disagreement => format!("conflicting views of {item}"),
            Symptom::Race => UNPROMISED_LOSS.into(),
        }
    }

    fn report(&self, trace: &Trace) -> FindingReport {
        let Violation { symptom, entry, item, expected, seen } = &self.violation;
        let fact = VIEWS.iter().find(|it| it.setting == item && *symptom == Symptom::Disagreement);
        let sentence = match (symptom, fact, shown(expected), shown(seen)) {
            (Symptom::Crash, .., seen) => format!("A server exited: {seen}"),
            (Symptom::Panic, _, value, _) => {
                let message = seen.as_str().unwrap_or_default();
                format!("PD panicked as it set {item} to {value}, and went on: {message}")
            }
            (Symptom::Silence, .., seen) => format!("A server runs, but does not serve: {seen}"),
            (_, Some(fact), own, seen) => {
                format!("{item} is {own}, but {} has {seen}", fact.object)
            }
            (.., expected, seen) => format!("{item} should be {expected}, but is {seen}"),
        };
        let (severity, guarantee) = match symptom {
            Symptom::Crash => (Severity::Crash, "No request ends a server or prevents its restart"),
            Symptom::Panic => (Severity::Crash, "No request makes a server panic"),
            Symptom::Silence => (Severity::LostProgress, "No request keeps a server from serving"),
            Symptom::Ignored => (Severity::WrongData, "An acknowledged change reads back"),
            Symptom::Lost => (Severity::WrongData, "An acknowledged change stays"),
            Symptom::Unrequested => (Severity::WrongData, "Only what was requested changes"),
            Symptom::Disagreement => (Severity::WrongData, "Views of one fact agree"),
            Symptom::Race => (Severity::Leak, "Nothing, as PD does not order concurrent changes"),
        };
        let entries = || trace.entries.iter().take(entry + 1);
        let mut sequence: Vec<_> = entries().flat_map(rows).collect();
        sequence.last_mut().into_iter().for_each(|it| it.is_marked = true);
        let pages = [&**item].into_iter().chain(fact.map(|it| it.object));
        let read = |it| Some([format!("# Look for {it}."), Request::reading(it)?.curl()]);
        let reads = pages.filter_map(read).flatten();
        let has_restart = entries().any(|entry| entry.step.fault == Some(Fault::RestartStore));
        FindingReport {
            steps_during_write: [].into(),
            cluster_steps: has_restart.then_some(ClusterStep::Restart).into_iter().collect(),
            number: 0,
            severity,
            symptom: self.name(),
            guarantee: guarantee.into(),
            sentence,
            known: self.cause.map(|it| it.bug.into()),
            cause: None,
            crash: seen.as_str().filter(|_| *symptom == Symptom::Crash).map(str::to_owned),
            read_path: None,
            episodes: 1,
            first_after_ms: 0,
            regions: BTreeMap::new(),
            culprit: None,
            setup: Some("A new cluster without data".into()),
            sequence,
            records: BTreeMap::new(),
            commands: entries().flat_map(commands).chain(reads).collect(),
        }
    }
}

fn shown(value: &Value) -> String {
    if value.is_null() { "absent".into() } else { format!("{:.400}", value.to_string()) }
}

fn described(fault: Fault) -> &'static str {
    match fault {
        Fault::RestartStore => "kill the first store, and start it again",
        Fault::RestartPd => "kill all members of PD, and start them again",
        Fault::Election => "PD's leader resigns",
        Fault::AddStore => "start a new store",
    }
}

pub(super) fn rows(Entry { step, replies, .. }: &Entry) -> Vec<SequenceRow> {
    let row = |client, request, response, remark: &str| SequenceRow {
        client,
        request,
        response,
        remark: remark.into(),
        is_marked: false,
    };
    let changes = (1..).zip(step.changes.iter().zip(replies)).map(|(client, (change, reply))| {
        let request = match &change.value {
            Value::Null => format!("delete {}", change.item),
            value => format!("set {} = {value}", change.item),
        };
        let remark = if step.is_race() { "concurrent" } else { "" };
        row(format!("C{client}"), request, reply.to_string(), remark)
    });
    let fault =
        step.fault.map(|it| row(String::new(), String::new(), String::new(), described(it)));
    changes.chain(fault).collect()
}

/// The lines of a shell script. They have no text from a server but the checked names of items.
fn commands(Entry { step, .. }: &Entry) -> Vec<String> {
    let end = if step.is_race() { " &" } else { "" };
    let waits = step.changes.iter().filter_map(forgotten_store);
    let waits = waits.map(|it| format!("# Wait until PD lists store $STORE{it} as Tombstone."));
    let requests = step.changes.iter().filter_map(curl).map(|it| it + end);
    let mut lines: Vec<_> = waits.chain(requests).collect();
    lines.extend(step.fault.map(|fault| match fault {
        Fault::Election => "curl -X POST $PD/pd/api/v1/leader/resign; sleep 15".into(),
        _ => format!("# Now {}. Wait until the cluster serves.", described(fault)),
    }));
    lines.extend(step.is_race().then(|| "wait".into()));
    lines
}
