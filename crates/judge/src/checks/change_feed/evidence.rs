//! Reads a feed and its history again after a violation, for the write and the subscription's records.

use explain::{FeedEvidence, Part, Step};
use histories::{
    Answer, Committed, Event, Key, Operation, Outcome, Process, Value, What, jsonl::Text,
};
use std::{collections::BTreeMap, io::BufRead};
use transactions::change_feed::{Record, Row, RowKind, Subject, Violation};

/// The most records of a subscription that are shown, and the most characters of a value.
const RECORDS_MAX: usize = 8;
const VALUE_CHARS_MAX: usize = 24;

pub(crate) fn collect(
    violation: &Violation,
    history: impl Iterator<Item = Event>,
    feed: impl BufRead,
) -> FeedEvidence {
    let mut subject = violation.subject.clone();
    let key = subject.key.clone().map(Text);
    let mut it = FeedEvidence { name: violation.name.into(), key, ..FeedEvidence::default() };
    if let Some((mut step, own)) = (!violation.is_stall).then(|| write(&subject, history)).flatten()
    {
        for (name, ts) in [("start", own.start_ts), ("commit", own.commit_ts)] {
            step.text.extend(ts.map(|ts| format!(", {name} {ts}")));
            it.timestamps.extend(ts.map(|ts| (ts, format!("the write's {name}-ts"))));
        }
        subject.start_ts = subject.start_ts.or(own.start_ts);
        it.write = Some(step);
    }
    it.timestamps.extend(subject.commit_ts.map(|ts| (ts, "the version's commit-ts".into())));
    it.timestamps.extend(subject.resolved_ts.map(|ts| (ts, "a resolved timestamp".into())));
    for record in excerpt(&subject, feed) {
        describe(&record, &mut it);
    }
    match it.steps.last_mut().filter(|_| subject.record.is_some()) {
        Some(last) => *last = format!("{last}: {}", violation.name),
        None => it.steps.push(violation.sentence.clone()),
    }
    it.timestamps.sort_by_key(|it| it.0);
    it.timestamps.dedup_by_key(|it| it.0);
    it
}

/// The operation that wrote the key at the subject's timestamps, or else the one that wrote its value.
fn write(subject: &Subject, history: impl Iterator<Item = Event>) -> Option<(Step, Committed)> {
    let (key, mut open, mut by_value) = (subject.key.as_ref()?, BTreeMap::new(), None);
    for event in history {
        let Process::Client(client) = event.process else { continue };
        let What::Complete(request, outcome) = event.what else {
            open.insert(client, (event.index, event.time_ns));
            continue;
        };
        let Some((verb, value)) = change(&request, key) else { continue };
        let (operation, invoke_ns) = open.remove(&client)?;
        let finish_ns = (outcome != Outcome::Info).then_some(event.time_ns);
        let (note, own) = match outcome {
            Outcome::Ok(Answer::Committed(it)) => ("", *it),
            Outcome::Fail | Outcome::Ok(Answer::Cas { swapped: false, .. } | Answer::CasFailed) => {
                (" (failed)", Committed::default())
            }
            Outcome::Ok(_) => ("", Committed::default()),
            Outcome::Info => (" (unknown)", Committed::default()),
        };
        let step = Step {
            part: Part::LastWrite,
            operation,
            client: Some(histories::number_in_file(client)),
            text: format!("{verb}{}{note}", value.map_or_default(|it| format!(" {}", shown(it)))),
            invoke_ns,
            finish_ns,
            server: None,
        };
        let pairs = [own.commit_ts.zip(subject.commit_ts), own.start_ts.zip(subject.start_ts)];
        if pairs.into_iter().flatten().any(|(own, wanted)| own == wanted) {
            return Some((step, own));
        }
        if value.is_some() && value == subject.value.as_ref() {
            by_value = Some((step, own));
        }
    }
    by_value
}

/// An operation's last change of a key: its verb and its value.
fn change<'a>(request: &'a Operation, of: &Key) -> Option<(&'static str, Option<&'a Value>)> {
    match request {
        Operation::Transaction(it) => {
            let step = it.steps.iter().rfind(|it| it.is_write() && it.key() == of)?;
            let is_named = matches!(step, histories::Step::Append(..) | histories::Step::Delete(_));
            Some((if is_named { step.name() } else { "write" }, step.value()))
        }
        Operation::Put { key, value, .. } | Operation::Cas { key, new: value, .. } => {
            (key == of).then_some(("write", Some(value)))
        }
        Operation::BatchPut { pairs } => {
            Some(("write", Some(&pairs.iter().rfind(|it| it.0 == *of)?.1)))
        }
        _ => None,
    }
}

/// The records of one subscription that concern a subject.
#[derive(Default)]
struct Excerpt {
    records: Vec<Record>,
    received: u64,
    has_row: bool,
    is_complete: bool,
}

/// If the violation names no subscription, this is the one that passed the write or sent a row of
/// it, or else the only one of its key.
fn excerpt(subject: &Subject, feed: impl BufRead) -> Vec<Record> {
    let mut all: BTreeMap<u64, Excerpt> = BTreeMap::new();
    // The check has reported a damaged file.
    let _damaged = transactions::change_feed::read(feed, |record| match record {
        Record::Subscribed { id, ref start, ref end, checkpoint, .. } => {
            let covers = subject.key.as_ref().is_some_and(|it| (&start.0..&end.0).contains(&it))
                && subject.commit_ts.is_none_or(|ts| checkpoint < ts);
            if subject.subscription.map_or(covers, |it| it == id) {
                all.entry(id).or_default().records.push(record);
            }
        }
        Record::Row(id, _)
        | Record::Initialized(id)
        | Record::Resolved { id, .. }
        | Record::Ended { id, .. } => {
            if let Some(it) = all.get_mut(&id).filter(|it| !it.is_complete) {
                it.add(subject, record);
            }
        }
        _ => {}
    });
    let is_only = all.len() == 1;
    let telling = all.into_values().filter(|it| is_only || it.is_complete || it.has_row);
    telling.min_by_key(|it| !it.is_complete).map_or_default(|it| it.records)
}

impl Excerpt {
    fn add(&mut self, subject: &Subject, record: Record) {
        self.received += 1;
        self.is_complete = subject.record == Some(self.received);
        match &record {
            Record::Row(_, row) if self.is_complete || is_of(row, subject) => self.has_row = true,
            Record::Row(..) => return,
            Record::Resolved { ts, .. } => {
                let passes = subject.commit_ts.is_some_and(|it| it <= *ts);
                self.is_complete |= passes && subject.record.is_none();
                self.records
                    .pop_if(|it| !self.is_complete && matches!(it, Record::Resolved { .. }));
            }
            _ => {}
        }
        if self.records.len() == RECORDS_MAX {
            self.records.remove(1);
        }
        self.records.push(record);
    }
}

fn is_of(row: &Row, subject: &Subject) -> bool {
    Some(&row.key.0) == subject.key.as_ref()
        && (Some(row.commit_ts) == subject.commit_ts
            || Some(row.start_ts) == subject.start_ts
            || row.value.as_ref().is_some_and(|it| Some(&it.0) == subject.value.as_ref()))
}

fn describe(record: &Record, to: &mut FeedEvidence) {
    let mut noted = |ts: u64, of: &str| {
        to.timestamps.push((ts, of.into()));
        ts
    };
    to.steps.push(match record {
        Record::Subscribed { id, region, start, end, checkpoint } => {
            to.region = Some(*region);
            let ts = noted(*checkpoint, "the checkpoint");
            format!("subscription {id} asked region {region} for the changes of [{start}, {end}) after {ts}")
        }
        Record::Initialized(_) => "its initial scan ended".into(),
        Record::Resolved { ts, .. } => format!("it got the resolved timestamp {}", noted(*ts, "a resolved timestamp")),
        Record::Ended { why, .. } => format!("it ended: {why}"),
        Record::Row(_, Row { kind, key, start_ts, commit_ts, value, .. }) => {
            let kind = match kind {
                RowKind::Prewrite => "prewrite",
                RowKind::Commit => "commit",
                RowKind::Rollback => "rollback",
                RowKind::Committed => "version",
            };
            let mut text = format!("it got a {kind} of {key}");
            text.extend(value.as_ref().map(|it| format!(" = {}", shown(&it.0))));
            for (name, ts) in [("start", *start_ts), ("commit", *commit_ts)] {
                text.extend((ts > 0).then(|| format!(", {name} {}", noted(ts, &format!("a row's {name}-ts")))));
            }
            text
        }
        _ => return,
    });
}

fn shown(value: &Value) -> String {
    Text(value.clone()).to_string().trim_end_matches('.').chars().take(VALUE_CHARS_MAX).collect()
}
