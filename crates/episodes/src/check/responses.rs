//! Checks what responses say about the data: values, and the reasons for rejections.

use super::versions::Versions;
use super::violation::{Symptom, Violation};
use super::{Subject, is_undecided, shown_value};
use crate::episode::KeyName;
use crate::trace::{
    Call, Condition, End, Event, Flag, KeyError, MAX_TS, Method, Read, Response, Trace, Ts,
    shown_ts,
};
use std::collections::BTreeSet;

pub(super) fn violations(trace: &Trace, versions: &Versions<'_>) -> Vec<Violation> {
    let (mut found, returns) = (Vec::new(), trace.returns());
    let sent = trace.calls().flat_map(|(_, call)| &call.request.keys);
    let written: BTreeSet<&String> = sent.filter_map(|it| it.value.as_ref()).collect();
    for (event, call) in trace.calls() {
        let Some(response) = call.heard() else { continue };
        let (name, method) = (&trace.clients[call.client].name, call.request.method.name());
        let name = if call.request.method.is_on_table() {
            format!("{name}'s {method}")
        } else {
            name.clone()
        };
        let mut add = |symptom: Symptom, what: &str, subject: Subject, sentence: String| {
            let subject = subject.at(returns[event]);
            let (event, detail) = (Some(event), format!("{method} {what}"));
            found.push(Violation {
                event,
                detail,
                ..symptom.because(subject, format!("{name} {sentence}"))
            });
        };
        if let Some(flaw) = &response.flaw {
            let (what, sentence) =
                (flaw.split(':').next().unwrap_or_default(), format!("is wrong: {flaw}"));
            let symptom = if flaw == crate::trace::LEFT_CLOSED {
                Symptom::UnexpectedError
            } else {
                Symptom::WrongRead
            };
            add(symptom, what, Subject::of_call(call), sentence);
        }
        let flashed_back = call
            .request
            .keys
            .iter()
            .map(|it| it.key)
            .filter(|_| call.request.method == Method::Flashback);
        for key in flashed_back.filter(|key| !is_undecided(trace, *key)) {
            if let Some(sentence) = of_flashback(call, response, key, versions) {
                add(Symptom::WrongFlashback, "", Subject::of([], [key]), sentence);
            }
        }
        for read in response.reads.iter().filter(|read| !is_undecided(trace, read.key)) {
            let sentence = match call.request.method {
                // The history checker compares these with the transaction's own writes.
                Method::BufferBatchGet => None,
                _ if call.request.ts(Ts::Read) == MAX_TS => of_latest(trace, call, read, versions),
                _ => of_read(call, response, read, versions),
            };
            if let Some(sentence) = sentence {
                let is_invented = read.value.as_ref().is_some_and(|it| !written.contains(it));
                let subject = Subject { is_invented, ..Subject::of([], [read.key]) };
                add(Symptom::WrongRead, "", subject, sentence);
            }
        }
        for error in
            response.errors.iter().filter(|it| it.key.is_some_and(|key| !is_undecided(trace, key)))
        {
            if let Some(sentence) = of_rejection(call, error, versions) {
                add(Symptom::FalseRejection, &error.name, Subject::of([], error.key), sentence);
            }
        }
    }
    found
}

/// The timestamp whose versions a response must show.
pub(crate) fn snapshot_ts(call: &Call, response: &Response) -> u64 {
    match call.request.method {
        Method::PessimisticLock => call.request.ts(Ts::ForUpdate).max(response.ts(Ts::ForUpdate)),
        // A log backup ends at its checkpoint. A read that checks its timestamp returns the newest data.
        _ => match response.ts(Ts::Checkpoint).max(response.ts(Ts::Newest)) {
            0 => call.request.ts(Ts::Read),
            ts => ts,
        },
    }
}

fn of_read(
    call: &Call,
    response: &Response,
    read: &Read,
    versions: &Versions<'_>,
) -> Option<String> {
    let ts = snapshot_ts(call, response);
    let (key, version) = (read.key, versions.at(read.key, ts));
    let (value, commit_ts) = (versions.value_at(key, ts), version.map_or(0, |it| it.commit_ts));
    let is_right = read.exists == value.is_some()
        && (read.value.is_none() || read.value.as_deref() == value)
        && (read.commit_ts == 0 || read.commit_ts == commit_ts);
    let seen = read.value.as_deref().unwrap_or(if read.exists { "a value" } else { "no value" });
    let dated = if read.commit_ts == 0 {
        String::new()
    } else {
        format!(" with commit_ts {}", read.commit_ts)
    };
    let truth = match version {
        Some(_) => format!("{} was committed at {commit_ts}", value.unwrap_or("a delete")),
        None => "it has no version that old".into(),
    };
    let when = if response.ts(Ts::Newest) == 0 {
        format!("at {ts}")
    } else {
        "as its newest state".into()
    };
    (!is_right).then(|| format!("saw {seen}{dated} in {key} {when}, but {truth}"))
}

fn of_flashback(
    call: &Call,
    response: &Response,
    key: KeyName,
    versions: &Versions<'_>,
) -> Option<String> {
    let (version, commit_ts) = (call.request.ts(Ts::Read), *response.ts.get(&Ts::Commit)?);
    let [then, now] = [version, commit_ts].map(|ts| shown_value(versions.value_at(key, ts)));
    (then != now).then(|| {
        format!("went back to {version}, when {key} had {then}, but it has {now} at {commit_ts}")
    })
}

/// A read at the maximum timestamp sees a committed version, and none older than a write that was
/// acknowledged before its client began.
fn of_latest(trace: &Trace, call: &Call, read: &Read, versions: &Versions<'_>) -> Option<String> {
    let began =
        trace.calls().find(|(_, it)| it.client == call.client).map_or(0, |(event, _)| event);
    let acknowledged = trace.events[..began].iter().filter_map(|event| {
        let Event::Ended(client) = event else { return None };
        let client = &trace.clients[*client];
        let End::Committed(commit_ts) = client.end else { return None };
        client.writes.contains_key(&read.key).then_some(commit_ts)
    });
    let (key, oldest) = (read.key, acknowledged.max().unwrap_or_default());
    let mut possible = versions.of_key(key).filter(|it| it.commit_ts >= oldest);
    let is_right = oldest == 0 && !read.exists || possible.any(|it| it.value == read.value);
    let seen = shown_value(read.value.as_deref());
    (!is_right)
        .then(|| format!("saw {seen} in {key} at max, which no version from {oldest} on has"))
}

fn of_rejection(call: &Call, error: &KeyError, versions: &Versions<'_>) -> Option<String> {
    let (request, key) = (&call.request, error.key?);
    let conditions = &request.on(key)?.conditions;
    let start_ts = request.ts(Ts::Start);
    // A pessimistic transaction checks the key as of its lock, unless it took none.
    let ts = match request.ts(Ts::ForUpdate) {
        _ if request.method.is_read() => request.ts(Ts::Read),
        0 => start_ts,
        _ if conditions.contains(&Condition::Constraint) => start_ts,
        for_update_ts => for_update_ts,
    };
    let exists = versions.value_at(key, ts).is_some();
    let at = shown_ts(ts);
    match &*error.name {
        "AlreadyExist" if !exists => {
            Some(format!("was told that {key} already exists at {at}, but it has no value then"))
        }
        "AssertionFailed" if exists == conditions.contains(&Condition::Exists) => {
            let has = if exists { "has a value" } else { "has no value" };
            Some(format!("was told that its assertion on {key} failed, but {key} {has} at {at}"))
        }
        // A store wakes a waiting request with this error, whatever the timestamps are.
        "WriteConflict" if !request.has(Flag::Waits) => {
            let (other, commit_ts) = (*error.ts.get(&Ts::Start)?, *error.ts.get(&Ts::Commit)?);
            let is_own_rollback = error.reason.as_deref() == Some("SelfRolledBack");
            // A rollback has its start timestamp as its commit timestamp.
            let is_rollback = other == commit_ts;
            let is_newer =
                commit_ts > start_ts || is_own_rollback || is_rollback && commit_ts == start_ts;
            // Locks and rollbacks conflict too, so only a version at another time contradicts it.
            let moved =
                versions.of_key(key).any(|it| it.start_ts == other && it.commit_ts != commit_ts);
            let is_true = request.method.is_read() || is_newer && (is_rollback || !moved);
            (!is_true).then(|| {
                format!("was told of a conflict on {key} at {commit_ts}, which is no newer version than {at}")
            })
        }
        _ => None,
    }
}
