//! Checks that transactions are atomic, end as their clients were told, and stay as they ended.

use super::versions::Versions;
use super::violation::{Symptom, Violation};
use super::{Subject, is_undecided, shown_value};
use crate::{
    episode::KeyName,
    trace::{ClientRecord, End, Event, KeyOp, Method, Record, Records, Trace, Ts},
};
use std::collections::BTreeMap;

pub(super) fn violations(trace: &Trace, versions: &Versions<'_>) -> Vec<Violation> {
    let mut found = Vec::new();
    for (index, client) in trace.clients.iter().enumerate().filter(|(_, it)| it.start_ts != 0) {
        let ended = trace.events.iter().position(|event| *event == Event::Ended(index));
        let of_outcome = of_outcome(trace, client, versions).into_iter();
        found.extend(of_outcome.map(|it| Violation { event: ended, ..it }));
        found.extend(of_locks(trace, index, versions));
    }
    for (index, event) in trace.events.iter().enumerate() {
        let is_inferred = matches!(event, Event::Untracked(..));
        let violations = match event {
            Event::SafeTs(safe_ts, then) | Event::Untracked(safe_ts, then) => {
                of_safe_ts(trace, (safe_ts, then), versions, is_inferred)
            }
            Event::Collected(before, after) => of_gc(before, after),
            _ => continue,
        };
        found.extend(violations.into_iter().map(|it| Violation {
            event: Some(index),
            subject: it.subject.at(index),
            is_inferred,
            ..it
        }));
    }
    found
}

fn of_outcome(trace: &Trace, client: &ClientRecord, versions: &Versions<'_>) -> Vec<Violation> {
    let name = &client.name;
    let on = |keys: &[KeyName]| Subject::of([client.start_ts], keys.iter().copied());
    let own = |key: KeyName| versions.of_key(key).filter(|it| it.start_ts == client.start_ts);
    let mut committed = versions.0.keys().flat_map(|key| own(*key).map(move |it| (*key, it)));
    let writes = client.writes.iter().filter(|(key, _)| !is_undecided(trace, **key));
    let Some((first_key, first)) = committed.next() else {
        let End::Committed(at) = client.end else { return Vec::new() };
        let lost = |(key, _): (&KeyName, _)| {
            let sentence =
                format!("{name} was told that it committed at {at}, but {key} lacks its write");
            Symptom::LostCommit.because(on(&[*key]), sentence)
        };
        return writes.map(lost).collect();
    };
    let (at, mut found) = (first.commit_ts, Vec::new());
    for (key, other) in committed.filter(|(_, it)| it.commit_ts != at) {
        let sentence = if key == first_key {
            format!("{name} committed {key} twice, at {at} and at {}", other.commit_ts)
        } else {
            format!("{name} committed {first_key} at {at}, and {key} at {}", other.commit_ts)
        };
        found.push(Symptom::TornCommit.because(on(&[first_key, key]), sentence));
    }
    for (key, value) in writes {
        let sentence = match own(*key).next() {
            Some(version) if version.value == *value => continue,
            Some(version) => format!(
                "{name} left {} in {key}, but {} was committed",
                shown_value(value.as_deref()),
                shown_value(version.value.as_deref())
            ),
            None => format!("{name} committed {first_key} at {at}, but not {key}"),
        };
        let subject = Subject { is_invented: own(*key).next().is_some(), ..on(&[*key]) };
        found.push(Symptom::TornCommit.because(subject, sentence));
    }
    let (symptom, told) = match client.end {
        End::Committed(told) if told != at => (Symptom::LostCommit, format!("committed at {told}")),
        End::Failed(_) => (Symptom::FailedCommit, "failed".into()),
        _ => return found,
    };
    let sentence = format!("{name} was told that it {told}, but committed {first_key} at {at}");
    found.push(symptom.because(on(&[first_key]), sentence));
    found
}

/// Checks that no other version lies between a committed transaction's lock and its commit.
fn of_locks(trace: &Trace, index: usize, versions: &Versions<'_>) -> Vec<Violation> {
    let client = &trace.clients[index];
    let End::Committed(commit_ts @ 1..) = client.end else { return Vec::new() };
    let granted = trace.calls().filter(|(_, call)| call.client == index && call.is_ok());
    // The timestamp from which on each key was locked.
    let (mut pessimistic, mut locked) = (BTreeMap::new(), BTreeMap::new());
    for (event, call) in granted {
        let (Some(response), request) = (call.heard(), &call.request) else { continue };
        for of_key in request.keys.iter().filter(|it| it.op != Some(KeyOp::CheckNotExists)) {
            let since = match request.method {
                Method::PessimisticLock => {
                    let since = request.ts(Ts::ForUpdate).max(response.ts(Ts::ForUpdate));
                    pessimistic.insert(of_key.key, since);
                    continue;
                }
                Method::Prewrite | Method::Flush if request.ts(Ts::ForUpdate) == 0 => {
                    client.start_ts
                }
                // An unlocked key is protected by the lock on its row.
                Method::Prewrite => {
                    *pessimistic.get(&of_key.key).unwrap_or(&request.ts(Ts::ForUpdate))
                }
                _ => continue,
            };
            locked.insert(of_key.key, (since, event));
        }
    }
    let broken = locked.into_iter().filter_map(|(key, (since, event))| {
        let is_between = |it: &&Record| since < it.commit_ts && it.commit_ts < commit_ts;
        let other = versions.of_key(key).filter(|it| it.start_ts != client.start_ts).find(is_between)?;
        let sentence = format!(
            "{} locked {key} as of {since} and committed at {commit_ts}, but {key} has a version at {}",
            client.name, other.commit_ts
        );
        let subject = Subject::of([client.start_ts, other.start_ts], [key]);
        Some(Violation { event: Some(event), ..Symptom::BrokenLock.because(subject, sentence) })
    });
    broken.collect()
}

fn of_safe_ts(
    trace: &Trace,
    (safe_ts, then): (&BTreeMap<KeyName, u64>, &Records),
    versions: &Versions<'_>,
    is_inferred: bool,
) -> Vec<Violation> {
    // By design, a pipelined transaction holds safe-ts back only until its primary key commits.
    let is_exempt = |version: &&Record| {
        let mut flushes = trace.calls().filter(|(_, call)| call.request.method == Method::Flush);
        flushes.any(|(_, call)| call.request.is_about(version.start_ts))
            && then
                .values()
                .flatten()
                .any(|it| it.start_ts == version.start_ts && it.commit_ts != 0)
    };
    let passed = safe_ts.iter().filter_map(|(key, safe_ts)| {
        let old = || then.get(key).into_iter().flatten();
        let was_there =
            |it: &&Record| old().any(|old| old.commit_ts >= it.commit_ts && old.is_version());
        // A real advance would have pushed later prewrites above it.
        let is_shown = |it: &&Record| {
            !is_inferred || old().any(|old| old.is_lock() && old.start_ts == it.start_ts)
        };
        let missed = versions
            .at(*key, *safe_ts)
            .filter(|it| !was_there(it) && is_shown(it) && !is_exempt(it))?;
        let sentence = format!(
            "the safe-ts of {key} reached {safe_ts} before its version at {} was written",
            missed.commit_ts
        );
        Some(Symptom::SafeTsTooNew.because(Subject::of([missed.start_ts], [*key]), sentence))
    });
    passed.collect()
}

fn of_gc(before: &Records, after: &Records) -> Vec<Violation> {
    let newest = |records: &Records, key: &KeyName| {
        records.get(key)?.iter().find(|record| record.is_version())?.value.clone()
    };
    let changed = |key: &KeyName| {
        let sentence = format!(
            "{key} had {} before GC, and {} after it",
            shown_value(newest(before, key).as_deref()),
            shown_value(newest(after, key).as_deref())
        );
        Symptom::ChangedByGc.because(Subject::of([], [*key]), sentence)
    };
    before.keys().filter(|key| newest(before, key) != newest(after, key)).map(changed).collect()
}
