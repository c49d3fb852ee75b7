//! The account of one failure, as `verdict.json` stores it in `explanations`.

pub(crate) mod cause;
pub(crate) mod component;
pub(crate) mod protocol;
pub(crate) mod trigger;

use crate::{
    Cause, Component, Trigger,
    timeline::{Event, Kind, LogRef, RegionChange, Repetition, Responder, Role},
};
use findings::Severity;
use histories::jsonl::Text;
use serde::{Deserialize, Serialize};
use std::{collections::BTreeSet, fmt};
use text::words::listed;

/// One failure, with all its symptoms.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", default)]
pub struct Explanation {
    /// A fixed term, such as `lost-keys`.
    pub name: String,
    /// What a user would call it, such as `no failover`. Earlier releases stored none.
    pub plain_name: String,
    /// Its effect on the verdict.
    pub severity: Severity,
    /// What happened, such as `24 keys were lost`.
    pub headline: String,
    /// The number of keys that the headline is about.
    pub keys: usize,
    /// The number of times that it happened. Reads that repeat one wrong state count once.
    pub times: usize,
    /// The other symptoms of the same event.
    pub also: Vec<String>,
    /// The identities of the findings that it explains.
    pub findings: BTreeSet<String>,
    /// Why the example is wrong.
    pub sentence: String,
    /// The same without the names of the example's transactions, if `sentence` has those.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub plain_sentence: Option<String>,
    /// When it first showed.
    pub at_ns: Option<u64>,
    /// When the trouble began, as far as the evidence goes.
    pub since_ns: Option<u64>,
    /// When a stall ended, or the run gave up on it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub until_ns: Option<u64>,
    /// What its check reports besides, such as a bound or a crash's message.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub details: Vec<Detail>,
    /// What the suspects kept logging during a stall, but not before.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub repeated: Vec<Repetition>,
    /// The responses that another check than that of the operations found wrong, up to 1,000.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub marked: Vec<Marked>,
    /// The example's key.
    pub key: Option<Text>,
    /// The example's region.
    pub region: Option<u64>,
    /// The first wrong response and the operations that contradict it, in the order of time.
    pub example: Vec<Step>,
    /// What the example's replicas went through.
    pub events: Vec<Happening>,
    /// The number of further events that `events` leaves out.
    pub more_events: u64,
    /// The most relevant of those, in the order of time.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub further_events: Vec<Happening>,
    /// The splits and merges of the key's regions between the example's write and its read.
    pub region_changes: Vec<RegionChange>,
    /// The number of earlier ones that `region_changes` leaves out.
    pub earlier_region_changes: u64,
    /// What sets the wrong responses apart from correct ones.
    pub pattern: Vec<String>,
    /// Where the evidence points, or that it points nowhere. Empty if there was none to examine.
    pub conclusion: String,
    /// The store that the evidence points to.
    pub store: Option<u64>,
    /// The stores that may be at fault, if the evidence does not single one out.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub suspects: Vec<u64>,
    /// The component whose owner should look, if this run alone shows it.
    pub component: Option<Component>,
    /// What the suspected replica went through shortly before the failure, the likeliest trigger
    /// first.
    pub preceded_by: Vec<Trigger>,
    /// How wrong data came about. `None` for other failures, and from earlier releases.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub cause: Option<Cause>,
    /// The indexes of the faults that the evidence involves.
    pub faults: BTreeSet<u64>,
    /// The kinds of operation that it involves.
    pub operations: BTreeSet<String>,
    /// The evidence that was missing.
    pub gaps: Vec<String>,
    /// The broken rule of a transaction, or the steps of a feed.
    #[serde(flatten)]
    pub protocol: crate::Protocol,
}

impl Default for Explanation {
    fn default() -> Self {
        Self {
            name: String::new(),
            plain_name: String::new(),
            severity: Severity::WrongData,
            headline: String::new(),
            keys: 0,
            times: 0,
            also: Vec::new(),
            findings: BTreeSet::new(),
            sentence: String::new(),
            plain_sentence: None,
            at_ns: None,
            since_ns: None,
            until_ns: None,
            details: Vec::new(),
            repeated: Vec::new(),
            marked: Vec::new(),
            key: None,
            region: None,
            example: Vec::new(),
            events: Vec::new(),
            more_events: 0,
            further_events: Vec::new(),
            region_changes: Vec::new(),
            earlier_region_changes: 0,
            pattern: Vec::new(),
            conclusion: String::new(),
            store: None,
            suspects: Vec::new(),
            component: None,
            preceded_by: Vec::new(),
            cause: None,
            faults: BTreeSet::new(),
            operations: BTreeSet::new(),
            gaps: Vec::new(),
            protocol: crate::Protocol::default(),
        }
    }
}

impl Explanation {
    /// The first wrong response.
    pub fn wrong(&self) -> Option<&Step> {
        self.example.iter().find(|it| it.part == Part::FirstWrong)
    }

    /// Its name in words, if that replaces the checker's names for its findings.
    pub fn title(&self) -> Option<String> {
        let is_renamed = self.is_of_responses() && !self.is_of_transactions();
        let words = self.name.replace('-', " ").replace("non ", "non-").replace("cas", "CAS");
        is_renamed.then_some(words)
    }

    /// Returns true if the checker of operations found its example wrong.
    pub fn is_of_responses(&self) -> bool {
        self.wrong().is_some() && self.name != findings::Kind::Violation.id()
    }

    /// Returns true if it is about anomalies of transactions.
    pub fn is_of_transactions(&self) -> bool {
        self.operations.contains("txn")
    }

    /// The event that the evidence points to.
    pub fn trigger(&self) -> Option<&Happening> {
        self.events.iter().find(|it| it.is_trigger)
    }

    /// Why it is wrong, in words that need no example beside them.
    pub fn standalone(&self) -> &str {
        self.plain_sentence.as_ref().unwrap_or(&self.sentence)
    }

    /// The component and the events before the failure, unless the run shows nothing of its servers.
    pub fn component_line(&self) -> Option<String> {
        let has_servers = self.store.is_some() || !self.suspects.is_empty();
        let component = match self.component {
            Some(component) => format!("component: {component}"),
            None if has_servers || !self.preceded_by.is_empty() => "component unknown".into(),
            None => return None,
        };
        if self.preceded_by.is_empty() {
            return Some(component);
        }
        let triggers: Vec<String> = self.preceded_by.iter().map(Trigger::to_string).collect();
        Some(format!("{component} · preceded by {}", listed(&triggers)))
    }

    /// The example and the conclusion in one line, for tables and messages.
    pub fn in_one_line(&self) -> String {
        let key = self.key.as_ref().filter(|_| !self.example.is_empty());
        let key = key.map_or_default(|key| format!("key {key}: "));
        let is_pointed =
            (self.store.is_some() || !self.suspects.is_empty()) && !self.conclusion.is_empty();
        let conclusion = if is_pointed { format!("; {}", self.conclusion) } else { String::new() };
        if let Some(sentence) = &self.plain_sentence {
            return format!("{sentence}{conclusion}");
        }
        let served =
            self.example.iter().filter_map(|it| Some(format!("{} on {}", it.text, it.server?)));
        let served = served.collect::<Vec<_>>().join("; ");
        let served = if served.is_empty() { served } else { format!(" ({served})") };
        format!("{key}{}{served}{conclusion}", self.sentence)
    }
}

/// A wrong response.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Marked {
    /// The index of the event that invoked it.
    pub operation: u64,
    /// The key of the request.
    pub key: Text,
}

/// A line of a check's own evidence.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Detail {
    /// What it is about.
    pub kind: DetailKind,
    /// The evidence in words.
    pub text: String,
}

/// What a detail is about.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum DetailKind {
    /// The bound that was exceeded, and its derivation.
    Bound,
    /// What PD or a store responded.
    Reported,
    /// A crash's message.
    Crash,
    /// A crash's places in the source and the log.
    Source,
    /// A crash's recurrence.
    Again,
    /// The tester's repair of a crashed server.
    Repair,
    /// The end of a client program's output.
    Stderr,
    /// The voters that were running.
    Voters,
    /// Any other evidence.
    #[serde(other)]
    Other,
}

impl DetailKind {
    /// A detail of this kind.
    pub fn of(self, text: impl Into<String>) -> Detail {
        Detail { kind: self, text: text.into() }
    }

    /// The label of its row.
    pub fn label(self) -> &'static str {
        match self {
            Self::Bound => "bound",
            Self::Reported => "reported",
            Self::Crash => "crash",
            Self::Source => "source",
            Self::Again => "again",
            Self::Repair => "repair",
            Self::Stderr => "stderr",
            Self::Voters => "voters",
            Self::Other => "evidence",
        }
    }
}

/// An operation of an example.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct Step {
    /// Why it is in the example.
    pub part: Part,
    /// The index of the event that invoked it.
    pub operation: u64,
    /// Its client; `None` for a key's initial value.
    pub client: Option<i64>,
    /// The request and its response, such as `get → 8-509`.
    pub text: String,
    /// The time of the request.
    pub invoke_ns: u64,
    /// The time of the response; `None` if the outcome is unknown.
    pub finish_ns: Option<u64>,
    /// The replica that responded.
    pub server: Option<Server>,
}

/// The part that an operation has in an example.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Part {
    /// The write of the value that the wrong response has.
    Source,
    /// The last write that had taken effect.
    LastWrite,
    /// The last correct read.
    LastCorrect,
    /// A CAS or a transaction that conflicts with the wrong response.
    Conflict,
    /// The first wrong response.
    FirstWrong,
    /// An earlier read that may be the wrong one instead.
    OtherSide,
    /// The write of unknown outcome that would explain the other side.
    Assumed,
    /// Any other operation of the minimized counterexample.
    Context,
}

/// A store, and its role in the key's region at the time.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct Server {
    /// The store.
    pub store: u64,
    /// Its role.
    pub role: Option<Role>,
    /// Its term.
    pub term: Option<u64>,
    /// True if the client did not record the store.
    pub inferred: bool,
}

impl From<&Responder> for Server {
    fn from(it: &Responder) -> Self {
        Self { store: it.store, role: it.role, term: it.term, inferred: it.inferred }
    }
}

impl fmt::Display for Server {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "store-{}", self.store)?;
        if let Some(role) = self.role {
            write!(f, ", {}", crate::words::role(role))?;
        }
        f.write_str(if self.inferred { " (inferred)" } else { "" })
    }
}

/// An event of the timeline.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct Happening {
    /// Its time.
    pub at_ns: u64,
    /// Its kind.
    pub kind: Kind,
    /// The store that it happened to.
    pub store: Option<u64>,
    /// What happened.
    pub text: String,
    /// True if no log or record states it.
    pub inferred: bool,
    /// True if the evidence points to it.
    pub is_trigger: bool,
    /// The log line that shows it.
    pub log: Option<LogRef>,
}

impl Happening {
    /// Returns true if both show one event, whatever their texts add to it.
    pub(crate) fn is_same(&self, other: &Self) -> bool {
        (self.at_ns, self.kind, self.store, &self.log)
            == (other.at_ns, other.kind, other.store, &other.log)
    }

    /// Its text names the event's region, if that is not the explanation's own.
    pub(crate) fn of(event: &Event, is_trigger: bool, own_region: Option<u64>) -> Self {
        let Event { at_ns, kind, store, inferred, .. } = *event;
        let is_named = matches!(kind, Kind::Split | Kind::Merged);
        let text = match event.region {
            Some(region) if Some(region) != own_region && !is_named => {
                format!("region {region}: {event}")
            }
            _ => event.to_string(),
        };
        let log = event.log.clone();
        Self { at_ns, kind, store, text, inferred, is_trigger, log }
    }
}
