//! A trace as numbered requests and responses, for people.

use crate::{
    episode::Fate,
    errors::PdCall,
    trace::{Call, End, Event, KeyError, Method, Record, Request, Response, Trace, Ts, shown_ts},
};
use serde::{Deserialize, Serialize};
use std::collections::BTreeMap;

/// One event of an episode.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", default)]
pub struct SequenceRow {
    /// The client; empty for an event of the cluster.
    pub client: String,
    /// The request; empty if the row is a remark.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub request: String,
    /// The store's response; empty if there was none at this point.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub response: String,
    /// What the network did to the request, or what happened.
    #[serde(skip_serializing_if = "String::is_empty")]
    pub remark: String,
    /// True if this row shows the violation.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub is_marked: bool,
}

impl SequenceRow {
    /// The row without its number and client.
    pub fn text(&self) -> String {
        let mut text = self.request.clone();
        if !self.response.is_empty() {
            text = format!("{text} → {}", self.response);
        }
        match (text.is_empty(), self.remark.is_empty()) {
            (true, _) => self.remark.clone(),
            (false, true) => text,
            (false, false) => format!("{text} ({})", self.remark),
        }
    }
}

/// Returns the rows of a trace, with a mark on one event.
pub(crate) fn rows(trace: &Trace, marked: Option<usize>) -> Vec<SequenceRow> {
    // The final read and an idle cleanup would only repeat the MVCC records.
    let mut is_needed: Vec<bool> =
        trace.clients.iter().map(|it| it.name.starts_with(['S', 'T'])).collect();
    for (event, call) in trace.calls() {
        is_needed[call.client] |=
            Some(event) == marked || !call.is_ok() || call.request.method.resolves();
    }
    let returns = trace.returns();
    let mut numbers = BTreeMap::new();
    let mut rows = Vec::new();
    for (index, event) in trace.events.iter().enumerate() {
        let remark = |remark: String| SequenceRow { remark, ..SequenceRow::default() };
        let of =
            |client: usize, row| SequenceRow { client: trace.clients[client].name.clone(), ..row };
        let row = match event {
            Event::Call(call) if is_needed[call.client] => {
                of(call.client, of_call(call, returns[index] != index))
            }
            Event::Ended(client) if trace.clients[*client].name.starts_with('T') => {
                of(*client, remark(outcome(&trace.clients[*client].end)))
            }
            Event::Returned(call) => {
                let (Some(number), Event::Call(call)) = (numbers.get(call), &trace.events[*call])
                else {
                    continue;
                };
                let response = call.response.as_ref().map_or_default(response);
                of(call.client, remark(format!("request {number} returns: {response}")))
            }
            Event::Call(_) | Event::Ended(_) => continue,
            Event::PdRefused(client, call) => of(*client, remark(refusal(*call))),
            Event::Wait(ms) => remark(format!("{} s pass", f64::from(*ms) / 1e3)),
            Event::Split(key) => remark(format!("the region is split at {key}")),
            Event::Merge(key) => remark(format!("the regions that meet at {key} are merged")),
            Event::Transfer(key) => remark(format!("the leader of {key} moves to another store")),
            Event::Restart(key) => {
                remark(format!("the store that leads {key} is killed and started"))
            }
            Event::Subscribed(key, is_held) => remark(format!(
                "a change feed subscribes to {}{}",
                key.map_or_else(|| "all keys".to_owned(), |key| key.to_string()),
                if *is_held { ", and is held after its lock scan until the end" } else { "" }
            )),
            Event::AllDied => remark("all clients die".into()),
            Event::Untracked(..) => remark("the store tracks no lock for safe-ts".into()),
            Event::SafeTs(safe_ts, _) => {
                let of_keys: Vec<String> =
                    safe_ts.iter().map(|(key, ts)| format!("{key} {ts}")).collect();
                remark(format!("safe-ts advances: {}", of_keys.join(", ")))
            }
            Event::RangeDeleted(it) => {
                let keys: Vec<String> = it.keys.iter().map(ToString::to_string).collect();
                let end = if it.is_open { " no_upper_bound" } else { "" };
                let request = format!("{} {}{end}", it.method(), keys.join(" "));
                let response = it.error.clone().unwrap_or_else(|| "ok".into());
                SequenceRow {
                    request,
                    response,
                    ..remark("the records below are from before it".into())
                }
            }
            Event::Collected(..) => {
                remark("GC advances its safe point, and the stores compact".into())
            }
        };
        rows.push(SequenceRow { is_marked: Some(index) == marked, ..row });
        numbers.insert(index, rows.len());
    }
    while rows.last().is_some_and(|row| row.client.is_empty() && row.remark.ends_with(" s pass")) {
        rows.pop();
    }
    rows
}

fn refusal(call: PdCall) -> String {
    let what = match call {
        PdCall::Timestamp => "timestamp",
        PdCall::Route => "route",
    };
    format!("gets no {what} (injected: PD has no leader)")
}

fn outcome(end: &End) -> String {
    match end {
        End::Committed(0) => "is done".into(),
        End::Committed(commit_ts) => format!("is told: committed at {commit_ts}"),
        End::Failed(_) => "is told: failed".into(),
        End::Unknown(_) | End::Died | End::Unfinished => "is told: outcome unknown".into(),
    }
}

fn of_call(call: &Call, returns_later: bool) -> SequenceRow {
    if call.fate == Fate::ClientDies {
        let remark = format!("dies before {}", call.request.method.name());
        return SequenceRow { remark, ..SequenceRow::default() };
    }
    let remark = match call.fate {
        _ if call.is_late => "arrives late".into(),
        Fate::ResponseLost => "response lost".into(),
        Fate::Delayed => "delayed; times out".into(),
        Fate::Lost => "lost; times out".into(),
        Fate::Fails(error) => format!("injected: {}", error.condition()),
        Fate::Refused(error) => format!("injected, also for its retries: {}", error.condition()),
        Fate::FailsLate(error) => {
            format!("injected: the client gets {}, because {}", error.name(), error.condition())
        }
        Fate::Held(point) if returns_later => format!("held at {}", point.failpoint()),
        _ if returns_later => "waits".into(),
        _ => String::new(),
    };
    let response = match call.fate {
        Fate::Fails(error) | Fate::Refused(error) => error.name().into(),
        _ if returns_later => String::new(),
        _ => call.response.as_ref().map_or_default(response),
    };
    SequenceRow { request: request(&call.request), response, remark, ..SequenceRow::default() }
}

fn request(request: &Request) -> String {
    let mut words = vec![request.method.name().to_owned()];
    for it in &request.keys {
        let mut word = it.key.to_string();
        word.extend(it.op.map(|op| format!(":{}", op.name())));
        word.extend(it.value.as_ref().map(|value| format!("={value}")));
        word.extend(it.conditions.iter().map(|condition| format!(",{}", condition.name())));
        words.push(word);
    }
    words.extend(request.primary.map(|primary| format!("primary={primary}")));
    words.extend(timestamps(&request.ts));
    let resolves_one = request.method == Method::ResolveLock && request.ts(Ts::Start) != 0;
    words.extend((resolves_one && request.ts(Ts::Commit) == 0).then(|| "rollback".into()));
    words.extend((request.generation != 0).then(|| format!("generation={}", request.generation)));
    words.extend(request.transactions.iter().map(|(start_ts, commit_ts)| match commit_ts {
        0 => format!("{start_ts}:rollback"),
        _ => format!("{start_ts}:commit@{commit_ts}"),
    }));
    words.extend(request.flags.iter().map(|flag| flag.name().to_owned()));
    words.extend(request.options.iter().map(|option| option.name().to_owned()));
    words.extend((request.rows != 0).then(|| format!("other_rows={}", request.rows)));
    words.join(" ")
}

fn response(response: &Response) -> String {
    let mut parts = Vec::from_iter(response.region_error.clone());
    parts.extend(response.errors.iter().map(error));
    parts.extend(response.note.iter().chain(&response.flaw).cloned());
    parts.extend(response.reads.iter().map(|read| match (&read.value, read.exists) {
        (Some(value), _) => format!("{}={value}", read.key),
        (None, true) => format!("{} exists", read.key),
        (None, false) => format!("{} absent", read.key),
    }));
    parts.extend(response.locks.iter().map(|lock| {
        let key = lock.key.map_or_default(|key| format!("{key}:"));
        let mode = if lock.is_async { " async" } else { "" };
        format!("lock {key}{} start_ts={}{mode}", lock.op.name(), lock.start_ts)
    }));
    parts.extend(timestamps(&response.ts));
    if parts.is_empty() { "ok".into() } else { parts.join(", ") }
}

fn error(error: &KeyError) -> String {
    let mut words = vec![error.name.clone()];
    words.extend(error.key.map(|key| key.to_string()));
    words.extend(error.reason.clone());
    words.extend(timestamps(&error.ts));
    words.join(" ")
}

fn timestamps(all: &BTreeMap<Ts, u64>) -> impl Iterator<Item = String> {
    all.iter().map(|(name, ts)| format!("{}={}", name.name(), shown_ts(*ts)))
}

/// Describes the MVCC records of a key, newest first.
pub(crate) fn records(records: &[Record]) -> String {
    let record = |it: &Record| {
        let value = it.value.as_ref().map_or_default(|value| format!(" {value}"));
        let overlap = if it.has_overlapped_rollback { " with overlapped rollback" } else { "" };
        match it.op {
            None => format!("value{value} start_ts={}", it.start_ts),
            Some(op) if it.is_lock() => {
                format!("lock {}{value} start_ts={}", op.name(), it.start_ts)
            }
            Some(op) => format!("{}{value} {}→{}{overlap}", op.name(), it.start_ts, it.commit_ts),
        }
    };
    let all: Vec<String> = records.iter().map(record).collect();
    if all.is_empty() { "none".into() } else { all.join("; ") }
}
