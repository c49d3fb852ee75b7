//! Describes the operations and faults of a history.

use histories::{
    Answer, EventRef, FaultEvent, Key, Operation, Outcome, StepKind, What, WhatRef,
    fault::field::{self, StoreRole},
    jsonl::Text,
    transaction::{Seen, Step},
};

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
        match event.what {
            WhatRef::FaultInvoke(step) => return Some(("invoke", fault(step, false)?)),
            WhatRef::FaultComplete(step) => return Some(("info", fault(step, true)?)),
            _ => {}
        }
        Some(match event.to_event().what {
            What::Invoke(it) => ("invoke", self.request(&it)?),
            What::Complete(it, Outcome::Fail) => ("fail", self.request(&it)?),
            What::Complete(it, Outcome::Info) => ("info", self.request(&it)?),
            What::Complete(Operation::Transaction(it), Outcome::Ok(Answer::Committed(answer))) => {
                ("ok", format!("txn {}", self.steps(it.steps_seen(Some(&answer)))?))
            }
            What::Complete(it, Outcome::Ok(answer)) => {
                let request = self.request(&it)?;
                let response = self.response(&answer).map(|it| format!(" → {it}"));
                ("ok", request + &response.unwrap_or_default())
            }
            What::FaultInvoke(_) | What::FaultComplete(_) => return None,
        })
    }

    fn key(&self, key: &Key) -> Option<String> {
        self.key.as_ref().is_none_or(|it| it == key).then(|| Text(key.clone()).to_string())
    }

    fn pair(&self, key: &Key, bytes: Option<&[u8]>) -> Option<String> {
        Some(format!("{} = {}", self.key(key)?, value(bytes)))
    }

    fn range(&self, start: &Key, end: Option<&Key>) -> Option<String> {
        let end = end.cloned().unwrap_or_default();
        let covers =
            self.key.as_ref().is_none_or(|it| start <= it && (end.is_empty() || *it < end));
        covers.then(|| format!("{}..{}", Text(start.clone()), Text(end)))
    }

    fn step(&self, step: &Step) -> Option<String> {
        let arguments = match (step, step.value()) {
            (Step::Scan(scan), _) => self.range(&scan.start, Some(&scan.end)),
            (_, Some(bytes)) => self.pair(step.key(), Some(bytes)),
            (_, None) => self.key(step.key()),
        };
        Some(format!("{} {}", step.name(), arguments?))
    }

    fn request(&self, operation: &Operation) -> Option<String> {
        let arguments = match operation {
            Operation::Get { key } | Operation::Delete { key } => self.key(key)?,
            Operation::Put { key, value, .. } => self.pair(key, Some(value))?,
            Operation::Cas { key, expected, new } => {
                let key = self.key(key)?;
                format!("{key} from {} to {}", value(expected.as_deref()), value(Some(new)))
            }
            Operation::BatchGet { keys } | Operation::BatchDelete { keys } => {
                items(keys.iter().filter_map(|it| self.key(it)))?
            }
            Operation::BatchPut { pairs } => self.pairs(pairs)?,
            Operation::Scan { start, end, limit, .. } => {
                format!("{} limit {limit}", self.range(start, end.as_ref())?)
            }
            Operation::DeleteRange { start, end } => self.range(start, end.as_ref())?,
            Operation::Transaction(it) => self.steps(it.steps_seen(None))?,
        };
        Some(format!("{} {arguments}", operation.name()))
    }

    /// A transaction makes sense only as a whole, unless it has too many steps to read.
    fn steps<'a>(&self, all: impl Iterator<Item = (&'a Step, Option<&'a Seen>)>) -> Option<String> {
        let all: Vec<_> = all.collect();
        all.iter().find_map(|it| self.step(it.0))?;
        let words = if all.len() > STEPS_MAX { self } else { &Self { key: None } };
        let shown = all.iter().filter_map(|(step, saw)| {
            Some(words.step(step)? + &saw.map(|it| format!(" → {}", seen(it))).unwrap_or_default())
        });
        let mut shown: Vec<String> = shown.collect();
        let others = all.len() - shown.len();
        shown.extend((others > 0).then(|| format!("and {others} more on other keys")));
        Some(shown.join(", "))
    }

    fn pairs(&self, pairs: &[(Key, Vec<u8>)]) -> Option<String> {
        items(pairs.iter().filter_map(|(key, bytes)| self.pair(key, Some(bytes))))
    }

    fn response(&self, answer: &Answer) -> Option<String> {
        let found = match answer {
            Answer::Done | Answer::Cas { swapped: true, .. } | Answer::Committed(_) => return None,
            Answer::Got(it) => Some(value(it.as_deref())),
            Answer::Cas { previous, .. } => {
                Some(format!("not swapped, found {}", value(previous.as_deref())))
            }
            Answer::CasFailed => Some("not swapped".to_owned()),
            Answer::GotBatch(pairs) => {
                items(pairs.iter().filter_map(|(key, it)| self.pair(key, it.as_deref())))
            }
            Answer::Scanned(pairs) => self.pairs(pairs),
            Answer::ScannedKeys(keys) => items(keys.iter().filter_map(|it| self.key(it))),
        };
        Some(
            found.unwrap_or_else(|| {
                if self.key.is_some() { "not this key" } else { "nothing" }.into()
            }),
        )
    }
}

fn seen(seen: &Seen) -> String {
    let list = match seen {
        Seen::Value(it) => return value(it.as_deref()),
        Seen::List(all) => all.iter().map(|it| value(Some(it))).collect::<Vec<_>>().join(" "),
        Seen::Pairs(pairs) => Words { key: None }.pairs(pairs).unwrap_or_default(),
    };
    format!("[{list}]")
}

pub(super) fn items(mut all: impl Iterator<Item = String>) -> Option<String> {
    let shown: Vec<String> = all.by_ref().take(ITEMS_MAX).collect();
    match all.count() {
        0 => (!shown.is_empty()).then(|| shown.join(", ")),
        more => Some(format!("{} and {more} more", shown.join(", "))),
    }
}

/// Returns a value without the dots that workloads pad it with.
fn value(bytes: Option<&[u8]>) -> String {
    let Some(bytes) = bytes else { return "nothing".to_owned() };
    let text = Text(bytes.to_vec()).to_string();
    let text = Some(text.trim_end_matches('.')).filter(|it| !it.is_empty()).unwrap_or(&text);
    ::text::words::shortened(text, VALUE_CHARS_MAX)
}

/// Describes the beginning of a fault's step by its victims, and its end by its effects, if any.
fn fault(step: &FaultEvent, is_end: bool) -> Option<String> {
    let (name, fields) = (step.step.name(), step.value());
    let observes = step.step.kind() == StepKind::Observes
        || [
            "liveness",
            judge::checks::admin::NAME,
            judge::records::audit::NAME,
            judge::records::membership::STEP,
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
