//! Describes the operations and faults of a history.

use core::fmt::NumBuffer;
use evidence::{
    Promise, Record,
    records::{audit::AuditRecord, membership::MembershipRecord},
};
use histories::{
    Answer, AnswerRef, Committed, EventRef, FaultEvent, Key, Mode, Operation, OperationRef,
    OutcomeRef, StepKind, Transaction, WhatRef,
    fault::field::{self, StoreRole},
    jsonl::Text,
    transaction::{Seen, Step},
};
use std::{borrow::Cow, fmt::Write};

/// The number of items shown of a batch, a scan or a list.
pub(super) const ITEMS_MAX: usize = 8;
/// A longer transaction is reduced to its steps on the selected key.
const STEPS_MAX: usize = 6;
/// The number of characters shown of a value.
const VALUE_CHARS_MAX: usize = 40;

/// The column `type`.
#[derive(Debug, Clone, Copy)]
pub(super) enum EventType {
    Invoke,
    Ok,
    Fail,
    Info,
}

impl EventType {
    pub fn name(self) -> &'static str {
        match self {
            Self::Invoke => "invoke",
            Self::Ok => "ok",
            Self::Fail => "fail",
            Self::Info => "info",
        }
    }
}

/// Describes events. Batches and scans are reduced to the key, if there is one.
///
/// A listing has millions of rows, so each method appends to a text. One that returns `None` has
/// found nothing about the key.
#[derive(Clone, Copy)]
pub(super) struct Words<'k> {
    pub key: Option<&'k [u8]>,
}

impl Words<'_> {
    /// Appends an event's description and returns its type, unless it is of no interest.
    pub fn event(self, event: EventRef<'_>, out: &mut String) -> Option<EventType> {
        let start = out.len();
        let (event_type, written) = match event.what {
            WhatRef::FaultInvoke(step) => {
                (EventType::Invoke, fault(step, false).map(|it| *out += &it))
            }
            WhatRef::FaultComplete(step) => {
                (EventType::Info, fault(step, true).map(|it| *out += &it))
            }
            WhatRef::Invoke(request) => (EventType::Invoke, self.request(out, request)),
            WhatRef::Complete(request, OutcomeRef::Fail) => {
                (EventType::Fail, self.request(out, request))
            }
            WhatRef::Complete(request, OutcomeRef::Info) => {
                (EventType::Info, self.request(out, request))
            }
            WhatRef::Complete(
                OperationRef::Other(Operation::Transaction(request)),
                OutcomeRef::Ok(AnswerRef::Other(Answer::Committed(answer))),
            ) => {
                out.push_str("txn ");
                (EventType::Ok, self.steps(out, request, Some(answer)))
            }
            WhatRef::Complete(request, OutcomeRef::Ok(answer)) => {
                (EventType::Ok, self.request(out, request).map(|()| self.response(out, answer)))
            }
        };
        if written.is_none() {
            out.truncate(start);
        }
        written.map(|()| event_type)
    }

    fn is_selected(self, key: &[u8]) -> bool {
        self.key.is_none_or(|selected| selected == key)
    }

    fn covers(self, start: &[u8], end: &[u8]) -> bool {
        self.key.is_none_or(|key| start <= key && (end.is_empty() || key < end))
    }

    fn concerns(self, step: &Step) -> bool {
        match step {
            Step::Scan(scan) => self.covers(&scan.start, &scan.end),
            _ => self.is_selected(step.key()),
        }
    }

    fn key(self, out: &mut String, key: &[u8]) -> Option<()> {
        self.is_selected(key).then(|| out.push_str(&as_text(key)))
    }

    fn keys(self, out: &mut String, keys: &[Key]) -> Option<()> {
        let selected = keys.iter().filter(|key| self.is_selected(key));
        write_items(out, selected, |out, key| out.push_str(&as_text(key)))
    }

    fn pairs(self, out: &mut String, pairs: &[(Key, Vec<u8>)]) -> Option<()> {
        let selected = pairs.iter().filter(|(key, _)| self.is_selected(key));
        write_items(out, selected, |out, (key, bytes)| write_pair(out, key, Some(bytes)))
    }

    fn range(self, out: &mut String, start: &Key, end: Option<&Key>) -> Option<()> {
        let end = end.map_or(&[][..], Vec::as_slice);
        self.covers(start, end).then(|| write_range(out, start, end))
    }

    fn request(self, out: &mut String, operation: OperationRef<'_>) -> Option<()> {
        use OperationRef::{Cas, Delete, Get, Other, Put};
        out.push_str(operation.name());
        out.push(' ');
        match operation {
            Get { key } | Delete { key } => self.key(out, key),
            Put { key, value } => self.is_selected(key).then(|| write_pair(out, key, Some(value))),
            Cas { key, expected, new } => self
                .key(out, key)
                .map(|()| out.extend([" from ", &value(expected), " to ", &value(Some(new))])),
            Other(Operation::Put { key, value, .. }) => {
                self.is_selected(key).then(|| write_pair(out, key, Some(value)))
            }
            Other(Operation::BatchGet { keys } | Operation::BatchDelete { keys }) => {
                self.keys(out, keys)
            }
            Other(Operation::BatchPut { pairs }) => self.pairs(out, pairs),
            Other(Operation::Scan { start, end, limit, .. }) => self
                .range(out, start, end.as_ref())
                .map(|()| out.extend([" limit ", limit.format_into(&mut NumBuffer::new())])),
            Other(Operation::DeleteRange { start, end }) => self.range(out, start, end.as_ref()),
            Other(Operation::Transaction(request)) => self.steps(out, request, None),
            // These always have a form of their own.
            Other(Operation::Get { .. } | Operation::Delete { .. } | Operation::Cas { .. }) => None,
        }
    }

    /// A transaction makes sense only as a whole, unless it has too many steps to read.
    fn steps(
        self,
        out: &mut String,
        request: &Transaction,
        answer: Option<&Committed>,
    ) -> Option<()> {
        request.steps.iter().find(|step| self.concerns(step))?;
        // These modes change what a read may return.
        match request.mode {
            Mode::Stale(ms) => _ = write!(out, "(up to {ms} ms stale) "),
            Mode::Latest => out.push_str("(at the maximum timestamp) "),
            Mode::Optimistic | Mode::Pessimistic => {}
        }
        let is_short = request.steps.len() <= STEPS_MAX;
        let mut shown = 0;
        for (step, seen) in request.steps_seen(answer) {
            if is_short || self.concerns(step) {
                out.push_str(if shown > 0 { ", " } else { "" });
                write_step(out, step, seen);
                shown += 1;
            }
        }
        if let others @ 1.. = request.steps.len() - shown {
            _ = write!(out, ", and {others} more on other keys");
        }
        Some(())
    }

    fn response(self, out: &mut String, answer: AnswerRef<'_>) {
        let start = out.len();
        out.push_str(" → ");
        let found = match answer {
            AnswerRef::Got(bytes) => return out.push_str(&value(bytes)),
            AnswerRef::Cas { swapped: false, previous } => {
                return out.extend(["not swapped, found ", &value(previous)]);
            }
            AnswerRef::Other(Answer::CasFailed) => return out.push_str("not swapped"),
            AnswerRef::Other(Answer::GotBatch(pairs)) => {
                let selected = pairs.iter().filter(|(key, _)| self.is_selected(key));
                write_items(out, selected, |out, (key, bytes)| {
                    write_pair(out, key, bytes.as_deref());
                })
            }
            AnswerRef::Other(Answer::Scanned(pairs)) => self.pairs(out, pairs),
            AnswerRef::Other(Answer::ScannedKeys(keys)) => self.keys(out, keys),
            AnswerRef::Done | AnswerRef::Cas { swapped: true, .. } | AnswerRef::Other(_) => {
                return out.truncate(start);
            }
        };
        if found.is_none() {
            out.push_str(if self.key.is_some() { "not this key" } else { "nothing" });
        }
    }
}

fn write_step(out: &mut String, step: &Step, seen: Option<&Seen>) {
    out.push_str(step.name());
    out.push(' ');
    match (step, step.value()) {
        (Step::Scan(scan), _) => write_range(out, &scan.start, &scan.end),
        (_, Some(bytes)) => write_pair(out, step.key(), Some(bytes)),
        (_, None) => out.push_str(&as_text(step.key())),
    }
    match seen {
        None => {}
        Some(Seen::Value(bytes)) => out.extend([" → ", &value(bytes.as_deref())]),
        Some(Seen::List(all)) => {
            out.push_str(" → [");
            for (number, element) in all.iter().enumerate() {
                out.push_str(if number > 0 { " " } else { "" });
                out.push_str(&value(Some(element)));
            }
            out.push(']');
        }
        Some(Seen::Pairs(pairs)) => {
            out.push_str(" → [");
            Words { key: None }.pairs(out, pairs);
            out.push(']');
        }
    }
}

pub(super) fn items(all: impl Iterator<Item = String>) -> Option<String> {
    let mut text = String::new();
    write_items(&mut text, all, |out, item| out.push_str(&item)).map(|()| text)
}

/// Describes the first items, and only counts the others. Returns `None` if there are none.
pub(super) fn write_items<T>(
    out: &mut String,
    mut all: impl Iterator<Item = T>,
    write: impl Fn(&mut String, T),
) -> Option<()> {
    write(out, all.next()?);
    for item in all.by_ref().take(ITEMS_MAX - 1) {
        out.push_str(", ");
        write(out, item);
    }
    if let more @ 1.. = all.count() {
        _ = write!(out, " and {more} more");
    }
    Some(())
}

/// Appends what `decimal_seconds` returns for six decimals, in a fraction of its time.
pub(super) fn write_seconds(out: &mut String, ns: u64) {
    let micros = ns.saturating_add(500) / 1_000;
    out.push_str((micros / 1_000_000).format_into(&mut NumBuffer::new()));
    out.push('.');
    // The leading 1 keeps the zeros after it.
    out.push_str(&(1_000_000 + micros % 1_000_000).format_into(&mut NumBuffer::new())[1..]);
}

fn write_pair(out: &mut String, key: &[u8], bytes: Option<&[u8]>) {
    out.push_str(&as_text(key));
    out.push_str(" = ");
    out.push_str(&value(bytes));
}

fn write_range(out: &mut String, start: &[u8], end: &[u8]) {
    out.extend([&as_text(start), "..", &as_text(end)]);
}

/// Returns bytes as [`Text`] shows them, without a copy if they are UTF-8.
fn as_text(bytes: &[u8]) -> Cow<'_, str> {
    str::from_utf8(bytes).map_or_else(|_| Text(bytes.to_vec()).to_string().into(), Cow::Borrowed)
}

/// Returns a value without the dots that workloads pad it with.
fn value(bytes: Option<&[u8]>) -> Cow<'_, str> {
    let Some(bytes) = bytes else { return "nothing".into() };
    let trimmed =
        bytes.iter().rposition(|byte| *byte != b'.').map_or(bytes, |last| &bytes[..=last]);
    let text = str::from_utf8(trimmed).map_or_else(|_| as_text(bytes), Cow::Borrowed);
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

#[cfg(test)]
mod tests {
    use super::{Mode, Step, Transaction, Words};

    #[test]
    fn a_read_of_the_past_says_so() {
        let words = |mode| {
            let steps = vec![Step::Read(b"k".into())];
            let mut out = String::new();
            Words { key: None }.steps(
                &mut out,
                &Transaction { mode, steps, ..Transaction::default() },
                None,
            );
            out
        };
        assert_eq!(words(Mode::Optimistic), "r k");
        assert_eq!(words(Mode::Stale(500)), "(up to 500 ms stale) r k");
    }

    #[test]
    fn a_time_is_written_as_everywhere_else() {
        for ns in [0, 499, 500, 1_000_000, 999_999_500, 17_000_042_000, u64::MAX] {
            let mut written = String::new();
            super::write_seconds(&mut written, ns);
            assert_eq!(written, text::words::decimal_seconds(ns, 6));
        }
    }
}
