//! Describes the operations and faults of a history.

use evidence::{
    Promise, Record,
    records::{audit::AuditRecord, membership::MembershipRecord},
};
use histories::{
    Answer, AnswerRef, EventRef, FaultEvent, Key, Operation, OperationRef, OutcomeRef, StepKind,
    WhatRef,
    fault::field::{self, StoreRole},
    jsonl::Text,
    transaction::{Seen, Step},
};
use std::borrow::Cow;

/// The number of items shown of a batch, a scan or a list.
pub(super) const ITEMS_MAX: usize = 8;
/// A longer transaction is reduced to its steps on the selected key.
const STEPS_MAX: usize = 6;
/// The number of characters shown of a value.
const VALUE_CHARS_MAX: usize = 40;

/// Describes events. Batches and scans are reduced to the key, if there is one.
pub(super) struct Words {
    pub key: Option<Key>,
}

impl Words {
    /// Returns an event's type and description, unless it is of no interest.
    pub fn event(&self, event: EventRef<'_>) -> Option<(&'static str, String)> {
        Some(match event.what {
            WhatRef::FaultInvoke(step) => ("invoke", fault(step, false)?),
            WhatRef::FaultComplete(step) => ("info", fault(step, true)?),
            WhatRef::Invoke(request) => ("invoke", self.request(request)?),
            WhatRef::Complete(request, OutcomeRef::Fail) => ("fail", self.request(request)?),
            WhatRef::Complete(request, OutcomeRef::Info) => ("info", self.request(request)?),
            WhatRef::Complete(
                OperationRef::Other(Operation::Transaction(request)),
                OutcomeRef::Ok(AnswerRef::Other(Answer::Committed(answer))),
            ) => ("ok", format!("txn {}", self.steps(request.steps_seen(Some(answer)))?)),
            WhatRef::Complete(request, OutcomeRef::Ok(answer)) => {
                let request = self.request(request)?;
                match self.response(answer) {
                    Some(response) => ("ok", [&request, " → ", &response].concat()),
                    None => ("ok", request),
                }
            }
        })
    }

    fn is_selected(&self, key: &[u8]) -> bool {
        self.key.as_ref().is_none_or(|selected| selected == key)
    }

    fn key<'a>(&self, key: &'a [u8]) -> Option<Cow<'a, str>> {
        self.is_selected(key).then(|| as_text(key))
    }

    fn keys(&self, keys: &[Key]) -> Option<String> {
        items_with(keys.iter().filter(|key| self.is_selected(key)), |key| as_text(key).into())
    }

    fn range(&self, start: &Key, end: Option<&Key>) -> Option<String> {
        let end = end.map_or(&[][..], Vec::as_slice);
        let covers =
            self.key.as_ref().is_none_or(|key| start <= key && (end.is_empty() || key[..] < *end));
        covers.then(|| [&as_text(start), "..", &as_text(end)].concat())
    }

    fn step(&self, step: &Step) -> Option<String> {
        Some(match (step, step.value()) {
            (Step::Scan(scan), _) => {
                [step.name(), " ", &self.range(&scan.start, Some(&scan.end))?].concat()
            }
            (_, Some(bytes)) => {
                [step.name(), " ", &self.key(step.key())?, " = ", &value(Some(bytes))].concat()
            }
            (_, None) => [step.name(), " ", &self.key(step.key())?].concat(),
        })
    }

    fn request(&self, operation: OperationRef<'_>) -> Option<String> {
        use OperationRef::{Cas, Delete, Get, Other, Put};
        let arguments: Cow<'_, str> = match operation {
            Get { key } | Delete { key } => self.key(key)?,
            Put { key, value } => self.is_selected(key).then(|| pair(key, Some(value)))?.into(),
            Cas { key, expected, new } => {
                let key = self.key(key)?;
                format!("{key} from {} to {}", value(expected), value(Some(new))).into()
            }
            Other(Operation::Put { key, value, .. }) => return self.request(Put { key, value }),
            Other(Operation::BatchGet { keys } | Operation::BatchDelete { keys }) => {
                self.keys(keys)?.into()
            }
            Other(Operation::BatchPut { pairs }) => self.pairs(pairs)?.into(),
            Other(Operation::Scan { start, end, limit, .. }) => {
                format!("{} limit {limit}", self.range(start, end.as_ref())?).into()
            }
            Other(Operation::DeleteRange { start, end }) => self.range(start, end.as_ref())?.into(),
            Other(Operation::Transaction(request)) => self.steps(request.steps_seen(None))?.into(),
            Other(
                single @ (Operation::Get { .. } | Operation::Delete { .. } | Operation::Cas { .. }),
            ) => return self.request(single.borrowed()),
        };
        Some([operation.name(), " ", &arguments].concat())
    }

    /// A transaction makes sense only as a whole, unless it has too many steps to read.
    fn steps<'a>(&self, all: impl Iterator<Item = (&'a Step, Option<&'a Seen>)>) -> Option<String> {
        let all: Vec<_> = all.collect();
        all.iter().find_map(|it| self.step(it.0))?;
        let words = if all.len() > STEPS_MAX { self } else { &Self { key: None } };
        let shown = all.iter().filter_map(|(step, saw)| {
            Some(words.step(step)? + &saw.map_or_default(|it| format!(" → {}", seen(it))))
        });
        let mut shown: Vec<String> = shown.collect();
        let others = all.len() - shown.len();
        shown.extend((others > 0).then(|| format!("and {others} more on other keys")));
        Some(shown.join(", "))
    }

    fn pairs(&self, pairs: &[(Key, Vec<u8>)]) -> Option<String> {
        let selected = pairs.iter().filter(|(key, _)| self.is_selected(key));
        items_with(selected, |(key, bytes)| pair(key, Some(bytes)))
    }

    fn response<'a>(&self, answer: AnswerRef<'a>) -> Option<Cow<'a, str>> {
        let found = match answer {
            AnswerRef::Got(bytes) => return Some(value(bytes)),
            AnswerRef::Cas { swapped: false, previous } => {
                Some(format!("not swapped, found {}", value(previous)))
            }
            AnswerRef::Other(Answer::CasFailed) => Some("not swapped".to_owned()),
            AnswerRef::Other(Answer::GotBatch(pairs)) => {
                let selected = pairs.iter().filter(|(key, _)| self.is_selected(key));
                items_with(selected, |(key, bytes)| pair(key, bytes.as_deref()))
            }
            AnswerRef::Other(Answer::Scanned(pairs)) => self.pairs(pairs),
            AnswerRef::Other(Answer::ScannedKeys(keys)) => self.keys(keys),
            AnswerRef::Done | AnswerRef::Cas { swapped: true, .. } | AnswerRef::Other(_) => {
                return None;
            }
        };
        let nothing = if self.key.is_some() { "not this key" } else { "nothing" };
        Some(found.map_or(nothing.into(), Cow::Owned))
    }
}

fn seen(seen: &Seen) -> String {
    let list = match seen {
        Seen::Value(it) => return value(it.as_deref()).into(),
        Seen::List(all) => all.iter().map(|it| value(Some(it))).collect::<Vec<_>>().join(" "),
        Seen::Pairs(pairs) => Words { key: None }.pairs(pairs).unwrap_or_default(),
    };
    format!("[{list}]")
}

pub(super) fn items(all: impl Iterator<Item = String>) -> Option<String> {
    items_with(all, |item| item)
}

/// Describes the first items, and only counts the others.
fn items_with<T>(
    mut all: impl Iterator<Item = T>,
    describe: impl Fn(T) -> String,
) -> Option<String> {
    let mut shown = describe(all.next()?);
    for item in all.by_ref().take(ITEMS_MAX - 1) {
        shown.push_str(", ");
        shown.push_str(&describe(item));
    }
    match all.count() {
        0 => Some(shown),
        more => Some(format!("{shown} and {more} more")),
    }
}

fn pair(key: &[u8], bytes: Option<&[u8]>) -> String {
    [&as_text(key), " = ", &value(bytes)].concat()
}

/// Returns bytes as [`Text`] shows them, without a copy if they are UTF-8.
fn as_text(bytes: &[u8]) -> Cow<'_, str> {
    str::from_utf8(bytes).map_or_else(|_| Text(bytes.to_vec()).to_string().into(), Cow::Borrowed)
}

/// Returns a value without the dots that workloads pad it with.
fn value(bytes: Option<&[u8]>) -> Cow<'_, str> {
    let Some(bytes) = bytes else { return "nothing".into() };
    let mut text = as_text(bytes);
    if let Cow::Borrowed(padded) = text {
        let trimmed = padded.trim_end_matches('.');
        text = Cow::Borrowed(if trimmed.is_empty() { padded } else { trimmed });
    }
    if text.len() <= VALUE_CHARS_MAX || text.chars().count() <= VALUE_CHARS_MAX {
        return text;
    }
    format!("{text:.VALUE_CHARS_MAX$}…").into()
}

/// Describes the beginning of a fault's step by its victims, and its end by its effects, if any.
fn fault(step: &FaultEvent, is_end: bool) -> Option<String> {
    let (name, fields) = (step.step.name(), step.value());
    let observes = step.step.kind() == StepKind::Observes
        || [
            Promise::LIVENESS.name(),
            judge::checks::admin::NAME,
            AuditRecord::NAME,
            MembershipRecord::NAME,
        ]
        .contains(&name);
    let unit = if matches!(name, "transfer-leader" | "move-replica") { "store-" } else { "" };
    let ends =
        ["from", "to"].map(|end| Some(format!("{end} {unit}{}", fields.get(end)?.as_u64()?)));
    let Some(number) = step.get(field::FAULT) else {
        // This is an observation of the tester, or an operation of another tool's nemesis.
        let ends = ends.into_iter().flatten().collect::<Vec<_>>().join(" ");
        let text = format!("{name} {}", fields.as_str().unwrap_or(&ends));
        return (!observes || !fields.is_object()).then(|| text.trim_end().to_owned());
    };
    if is_end {
        return Some(format!("fault {number}: {}", items(effects(step).into_iter())?));
    }
    let stores = step.stores();
    let stores = stores.iter().filter_map(|it| {
        let role = if it.role == Some(StoreRole::Leader) { " (leader)" } else { "" };
        Some(format!("store-{}{role}", it.id?))
    });
    // A stall is recorded with the steps of CPU pressure.
    let action = match (name, fields["pool"].as_str()) {
        ("start-cpu-pressure", Some(pool)) => format!("stall the {pool} threads of"),
        ("stop-cpu-pressure", Some(pool)) => format!("release the {pool} threads"),
        _ => name.to_owned(),
    };
    let region = fields["region"].as_u64().filter(|_| !unit.is_empty());
    let region = region.map(|it| format!("in region {it}"));
    let words = [Some(action), items(stores)].into_iter().chain(ends).chain([region]).flatten();
    let kind = step.get(field::NAME).map(|it| format!(" ({})", step.shown_name(it)));
    let kind = kind.unwrap_or_default();
    (step.step != histories::FaultStep::LeaderMoved)
        .then(|| format!("fault {number}{kind}: {}", words.collect::<Vec<_>>().join(" ")))
}

fn effects(step: &FaultEvent) -> Vec<String> {
    let mut effects = Vec::from_iter(step.get(field::CHANGED));
    for it in step.get(field::REGIONS).into_iter().flatten() {
        let region = it.region.unwrap_or_default();
        let leader = it.leader_after.filter(|_| it.leader_after != it.leader_before);
        effects.extend(leader.map(|store| format!("store-{store} leads region {region}")));
        let voters = it.voters_after.filter(|_| it.voters_after != it.voters_before);
        effects.extend(voters.map(|voters| format!("region {region} has {voters} voters")));
    }
    effects.extend(step.get(field::ERROR).map(|it| format!("{} failed: {it}", step.step.name())));
    effects
}
