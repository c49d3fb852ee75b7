//! Decides whether a client or a server broke the rule behind a violation.
//!
//! A client did if it acted or reported without a response that justifies it. A server did if its
//! response contradicts the MVCC records, and every client was justified. Otherwise the trace does
//! not show who did.

use super::commits;
use super::versions::Versions;
use super::violation::{Symptom, Violation};
use crate::{
    episode::KeyName,
    trace::{Call, End, Event, Flag, KeyRequest, Method, Trace, Ts},
};
use serde::{Deserialize, Serialize};

/// Who broke a rule.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum Party {
    /// The client library.
    Client,
    /// A store or PD.
    Server,
    /// A store's change feed.
    ChangeFeed,
}

/// The party that broke a rule, and the evidence.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Culprit {
    /// Who did.
    pub party: Party,
    /// What it did.
    pub reason: String,
}

/// An unjustified act of a client.
struct Breach {
    /// The transaction that it harms.
    start_ts: u64,
    reason: String,
}

impl Culprit {
    /// The sentence for a finding of transactions that has no culprit.
    pub(crate) const NOT_SHOWN: &str =
        "the requests do not show whether a client or a server is at fault";

    /// The party and the reason in a sentence.
    pub fn sentence(&self) -> String {
        let party = match self.party {
            Party::Client => "the client",
            Party::Server => "the server",
            Party::ChangeFeed => "the server's change feed",
        };
        format!("{party} is at fault: {}", self.reason)
    }
}

pub(crate) fn culprit(trace: &Trace, violation: &Violation) -> Option<Culprit> {
    let by = |party, reason: &str| Some(Culprit { party, reason: reason.into() });
    match violation.symptom {
        Symptom::Crash => return by(Party::Server, "no request may crash it"),
        Symptom::ClientCrash => return by(Party::Client, "no response may crash it"),
        _ => {}
    }
    let breaches = breaches(trace, violation.symptom);
    let is_concerned = |breach: &&Breach| violation.subject.transactions.contains(&breach.start_ts);
    match breaches.iter().find(is_concerned) {
        Some(breach) => by(Party::Client, &breach.reason),
        // It may have caused this violation indirectly.
        None if !breaches.is_empty() => None,
        None => of_server(trace, violation),
    }
}

/// The culprit of a violation that no known bug explains, if the clients were the model. Apart
/// from those bugs, it follows the protocol.
pub(crate) fn by_elimination(trace: &Trace, violation: &Violation) -> Option<Culprit> {
    let is_shown = trace.library.is_none() && breaches(trace, violation.symptom).is_empty();
    let reason = "the tester's own client did only what its responses justified";
    is_shown.then(|| Culprit { party: Party::Server, reason: reason.into() })
}

/// The culprit of a violation that a known bug explains.
pub(crate) fn by_known_bug(name: &str) -> Option<Culprit> {
    let is_client = findings::known::named(name)?.affected.is_client();
    let party = if is_client { Party::Client } else { Party::Server };
    Some(Culprit { party, reason: "the requests show the cause of its known bug".into() })
}

fn breaches(trace: &Trace, symptom: Symptom) -> Vec<Breach> {
    let mut breaches = unjustified_resolutions(trace);
    if symptom == Symptom::UnresolvableLock {
        breaches.extend(abandoned_resolution(trace));
    }
    breaches.extend((0..trace.clients.len()).filter_map(|client| {
        let reason = unjustified_report(trace, client, symptom)?;
        let client = &trace.clients[client];
        Some(Breach { start_ts: client.start_ts, reason: format!("{} {reason}", client.name) })
    }));
    breaches
}

/// Finds the resolvers that gave a transaction an outcome which their responses do not support.
fn unjustified_resolutions(trace: &Trace) -> Vec<Breach> {
    let mut breaches = Vec::new();
    let resolves = |method| matches!(method, Method::ResolveLock | Method::BatchRollback);
    for (event, call) in trace.calls().filter(|(_, call)| resolves(call.request.method)) {
        let (request, client) = (&call.request, &trace.clients[call.client]);
        let single = (request.ts(Ts::Start), request.ts(Ts::Commit));
        for (start_ts, commit_ts) in request.transactions.iter().copied().chain([single]) {
            if [0, client.start_ts].contains(&start_ts) || !call.is_ok() {
                continue;
            }
            let earlier: Vec<&Call> = calls_of(trace, call.client)
                .filter(|(at, check)| *at < event && check.request.is_about(start_ts))
                .map(|(_, check)| check)
                .collect();
            let (act, objection) = match commit_ts {
                0 if !may_roll_back(&earlier) => {
                    ("rolled back", "no response said that it had failed")
                }
                1.. if lacks_secondary(&earlier) => {
                    ("committed", "a response said that one of its keys was rolled back")
                }
                _ => continue,
            };
            let reason =
                format!("{} {act} transaction {start_ts}, although {objection}", client.name);
            breaches.push(Breach { start_ts, reason });
        }
    }
    breaches
}

fn may_roll_back(checks: &[&Call]) -> bool {
    // These leave no rollback record, so a later inquiry overrides them.
    let is_final =
        |note| !["TTLExpirePessimisticRollback", "LockNotExistDoNothing"].contains(&note);
    let latest = latest_inquiry(checks);
    checks.iter().enumerate().any(|(at, check)| {
        heard_note(check)
            .is_some_and(|note| note != "MinCommitTSPushed" && (at >= latest || is_final(note)))
    })
}

fn lacks_secondary(checks: &[&Call]) -> bool {
    checks[latest_inquiry(checks)..].iter().any(|check| {
        check.request.method == Method::CheckSecondaryLocks
            && heard_note(check) == Some("rolled back")
    })
}

/// The place of the last check of the primary key, with which an inquiry begins.
fn latest_inquiry(checks: &[&Call]) -> usize {
    checks.iter().rposition(|check| check.request.method == Method::CheckTxnStatus).unwrap_or(0)
}

fn heard_note(call: &Call) -> Option<&str> {
    call.heard()?.note.as_deref()
}

/// Finds the last resolver if it gave up on a transaction whose primary key has no record. A store
/// rolls that back only on request.
fn abandoned_resolution(trace: &Trace) -> Option<Breach> {
    let resolver = trace.calls().last()?.1.client;
    let calls = calls_of(trace, resolver).map(|(_, call)| call);
    let last = calls.filter(|call| call.request.method == Method::CheckTxnStatus).last()?;
    let is_missing = last.heard()?.errors.iter().any(|error| &*error.name == "TxnNotFound");
    (is_missing && !last.request.has(Flag::RollbackIfMissing)).then(|| Breach {
        start_ts: last.request.ts(Ts::Start),
        reason: format!(
            "{} got TxnNotFound, and did not ask again with rollback_if_not_exist",
            trace.clients[resolver].name
        ),
    })
}

/// Says how a client's report to the application went beyond its responses, if it did.
fn unjustified_report(trace: &Trace, index: usize, symptom: Symptom) -> Option<String> {
    let client = &trace.clients[index];
    let calls = || calls_of(trace, index).map(|(_, call)| call);
    let own = || calls().filter(|call| call.request.is_about(client.start_ts));
    let locks = |call: &Call| matches!(call.request.method, Method::Prewrite | Method::Flush);
    let decides = |call: &Call| {
        let request = &call.request;
        request.method == Method::Commit || request.has(Flag::Async) || request.has(Flag::OnePc)
    };
    match client.end {
        End::Failed(_) => {
            let heard = own().filter(|call| locks(call) || decides(call)).filter_map(Call::heard);
            let mut errors = heard.flat_map(|response| &response.errors);
            // Clients go on after these.
            let passing = ["KeyIsLocked", "CommitTsExpired"];
            let is_rejected = errors.any(|error| !passing.contains(&&*error.name));
            let is_committed =
                client.writes.keys().any(|key| commit_ts(trace, *key, client.start_ts).is_some());
            let unheard =
                own().find(|call| decides(call) && call.is_ok() && call.heard().is_none());
            let method = unheard?.request.method.name();
            (is_committed && !is_rejected).then(|| {
                format!("reported a failure, although no response ruled out that its {method} took effect")
            })
        }
        End::Committed(told) => {
            let has_committed = |call: &Call| {
                let commit_ts =
                    call.response.as_ref().map_or(0, |response| response.ts(Ts::Commit));
                call.request.has(Flag::OnePc)
                    && call.heard().is_none()
                    && ![0, told].contains(&commit_ts)
            };
            // A retry of the same request is correct, and a store must not commit it twice.
            let mut later = own().skip_while(|call| !has_committed(call));
            if told != 0 && later.any(|call| !call.request.has(Flag::OnePc) && decides(call)) {
                return Some("committed again after a one-phase commit of unknown outcome".into());
            }
            let is_locked = |key: KeyName| {
                own().any(|call| locks(call) && call.is_ok() && call.request.on(key).is_some())
            };
            if let Some(key) = client.writes.keys().find(|key| !is_locked(**key)) {
                return Some(format!(
                    "reported success, although no store took its write of {key}"
                ));
            }
            let mut sent = own().filter(|call| locks(call)).flat_map(|call| &call.request.keys);
            if let Some(KeyRequest { key, .. }) = sent.find(|of_key| !is_locked(of_key.key)) {
                return Some(format!(
                    "reported success, although no store took its prewrite of {key}"
                ));
            }
            if !client.writes.is_empty() && !own().any(|call| decides(call) && call.is_ok()) {
                return Some("reported success, although no store took its commit".into());
            }
            let (_, ignored) = trace.ignored_errors(index).next()?;
            let method = ignored.request.method.name();
            matches!(symptom, Symptom::Anomaly | Symptom::GcFails)
                .then(|| format!("reported success, although its {method} had failed"))
        }
        End::Unfinished if client.is_silent => Some("hangs, although every call has ended".into()),
        End::Unfinished | End::Died | End::Unknown(_) => None,
    }
}

fn of_server(trace: &Trace, violation: &Violation) -> Option<Culprit> {
    let is_of_outcome = |symptom| {
        matches!(symptom, Symptom::TornCommit | Symptom::LostCommit | Symptom::FailedCommit)
    };
    if is_of_outcome(violation.symptom) {
        let transactions = &violation.subject.transactions;
        let calls = trace.calls().map(|(_, call)| call);
        let mut calls = calls.filter(|call| transactions.contains(&call.request.ts(Ts::Start)));
        let reason = calls.find_map(|call| false_outcome(trace, call))?;
        return Some(Culprit { party: Party::Server, reason });
    }
    // The records of a transaction that ended wrongly can contradict true responses.
    let of_commits = commits::violations(trace, &Versions::of(trace));
    if of_commits.iter().any(|other| is_of_outcome(other.symptom)) {
        return None;
    }
    let skips_locks = match violation.event.and_then(|event| trace.events.get(event)) {
        Some(Event::Call(call)) => {
            call.request.has(Flag::PassesLocks) || call.request.has(Flag::ReadsThroughLocks)
        }
        _ => false,
    };
    let (party, reason) = match violation.symptom {
        Symptom::WrongRead | Symptom::FalseRejection | Symptom::WrongFlashback if !skips_locks => {
            (Party::Server, "its response contradicts the MVCC records")
        }
        Symptom::WrongFeed | Symptom::FeedStops => {
            (Party::ChangeFeed, "its events do not follow the MVCC records")
        }
        Symptom::SafeTsTooNew
        | Symptom::SafeTsStops
        | Symptom::TrackedLock
        | Symptom::ChangedByGc
        | Symptom::WrongRangeDelete
        | Symptom::LockAfterRangeDelete
        | Symptom::OrphanValue => (Party::Server, "only the stores maintain what is wrong"),
        _ => return None,
    };
    Some(Culprit { party, reason: reason.into() })
}

/// Says how a response about a transaction's outcome contradicts the records, if it does.
fn false_outcome(trace: &Trace, call: &Call) -> Option<String> {
    let (request, response) = (&call.request, call.response.as_ref()?);
    let has_gc = trace.events.iter().any(|event| matches!(event, Event::Collected(..)));
    if has_gc || !response.is_ok() || request.keys.is_empty() {
        return None;
    }
    let (method, start_ts) = (request.method.name(), request.ts(Ts::Start));
    let mut keys = request.keys.iter().map(|of_key| of_key.key);
    if request.method == Method::Commit {
        let at = request.ts(Ts::Commit);
        // A store also accepts it if another request has already committed the key.
        let is_requested = |ts: u64| {
            trace.calls().any(|(_, other)| {
                other.request.transactions.contains(&(start_ts, ts))
                    || other.request.is_about(start_ts) && other.request.ts(Ts::Commit) == ts
            })
        };
        let key = keys.find(|key| !commit_ts(trace, *key, start_ts).is_some_and(is_requested))?;
        return Some(format!("it accepted a Commit of {key} at {at}, which the MVCC records lack"));
    }
    let says_rolled_back = request.method == Method::BatchRollback
        || matches!(
            response.note.as_deref(),
            Some("rolled back" | "TTLExpireRollback" | "LockNotExistRollback")
        );
    (says_rolled_back && keys.all(|key| commit_ts(trace, key, start_ts).is_some())).then(|| {
        format!("its response to {method} says that {start_ts} is rolled back, but it is committed")
    })
}

fn calls_of(trace: &Trace, client: usize) -> impl Iterator<Item = (usize, &Call)> {
    trace.calls().filter(move |(_, call)| call.client == client)
}

/// The timestamp at which a transaction is committed on a key.
fn commit_ts(trace: &Trace, key: KeyName, start_ts: u64) -> Option<u64> {
    let mut records = trace.records.get(&key)?.iter();
    let own = records.find(|record| record.start_ts == start_ts && record.commit_ts > start_ts)?;
    Some(own.commit_ts)
}
