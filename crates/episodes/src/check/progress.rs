//! Checks that requests can succeed, and that nothing is left at the end.

use super::{Symptom, Violation};
use crate::{
    episode::{Fate, Kind},
    trace::{Call, End, Event, Flag, KeyError, KeyOp, Method, Trace, Ts},
};

pub(super) fn violations(trace: &Trace) -> Vec<Violation> {
    let mut found = Vec::new();
    for (event, call) in trace.calls() {
        let client = &trace.clients[call.client];
        let errors = call.heard().into_iter().flat_map(|response| &response.errors);
        let is_of_gc = |it: &KeyError| {
            client.kind == Kind::Gc
                && matches!(client.end, End::Failed(_))
                && it.name == "PrimaryMismatch"
        };
        let is_unexpected = |error: &&KeyError| !is_expected(trace, event, call, error);
        for error in errors.filter(|error| is_unexpected(error) || is_of_gc(error)).take(1) {
            let symptom =
                if client.kind == Kind::Gc { Symptom::GcFails } else { Symptom::UnexpectedError };
            let reason = error.reason.as_ref().map(|it| format!(" ({it})")).unwrap_or_default();
            let detail =
                format!("{} failed with {}{reason}", call.request.method.name(), error.name);
            let sentence = format!("{}'s {detail}", client.name);
            found.push(Violation { event: Some(event), detail, ..symptom.because(sentence) });
        }
    }
    // A scan fails while a held prewrite has its lock in memory, and the next round of GC succeeds.
    let met_memory_lock = trace
        .calls()
        .any(|(_, it)| it.request.method == Method::ScanLock && it.errors().next().is_some());
    for client in &trace.clients {
        if client.end == End::Unfinished {
            let sentence =
                format!("{} kept retrying after all other locks had expired", client.name);
            found.push(Symptom::StuckClient.because(sentence));
        } else if let (Kind::Gc, End::Failed(why)) = (client.kind, &client.end)
            && !met_memory_lock
            && found.iter().all(|it| it.symptom != Symptom::GcFails)
        {
            found.push(Symptom::GcFails.because(format!("{} failed: {why}", client.name)));
        }
    }
    // A resolver that was stopped to avoid a crash has not tried. It releases its own locks only
    // after it has ended.
    let stops_resolver =
        |call: &Call| call.fate == Fate::ClientDies && call.client + 1 == trace.clients.len();
    let has_tried = trace.clients.last().is_some_and(|client| client.end != End::Died)
        && !trace.calls().any(|(_, call)| stops_resolver(call));
    for (key, record) in
        trace.records.iter().flat_map(|(key, all)| all.iter().map(move |it| (key, it)))
    {
        let start_ts = record.start_ts;
        if record.is_lock() && has_tried {
            let sentence =
                format!("{key} keeps the lock of transaction {start_ts} after it has expired");
            found.push(Symptom::UnresolvableLock.because(sentence));
        } else if record.op.is_none() {
            let sentence =
                format!("{key} keeps a value of transaction {start_ts} that no record refers to");
            found.push(Symptom::OrphanValue.because(sentence));
        }
    }
    for (key, lock) in
        trace.left_by_gc.iter().filter_map(|(key, locks)| Some((key, locks.first()?)))
    {
        let is_harmless =
            matches!(lock.op, Some(KeyOp::PessimisticLock | KeyOp::SharedPessimisticLock));
        let symptom = if is_harmless { Symptom::PessimisticLockAfterGc } else { Symptom::GcFails };
        found.push(
            symptom.because(format!("GC left the lock of transaction {} on {key}", lock.start_ts)),
        );
    }
    found.extend(trace.tracked.iter().map(|(key, safe_ts)| {
        match safe_ts {
            Some(safe_ts) if *safe_ts >= trace.ended_ts => Symptom::TrackedLock
                .because(format!("the region of {key} still counts a lock that is gone")),
            Some(safe_ts) => Symptom::SafeTsStops.because(format!(
                "the safe-ts of the region of {key} stays at {safe_ts}, although no key is locked"
            )),
            None => Symptom::SafeTsStops.because(format!(
                "the region of {key} holds its resolved timestamp back for a lock that is gone"
            )),
        }
    }));
    found
}

/// Returns true if client-go retries the request after this error, or takes it as an ordinary
/// failure of the transaction.
fn is_expected(trace: &Trace, event: usize, call: &Call, error: &KeyError) -> bool {
    let request = &call.request;
    // The commits of TiDB 8.5's client-go name neither their primary key nor an async commit.
    let own = trace.calls().filter(|(at, it)| *at <= event && it.client == call.client);
    let own = own.filter(|(_, it)| it.request.ts(Ts::Start) == request.ts(Ts::Start));
    let primary = own.filter_map(|(_, it)| it.request.primary).next_back();
    let is_primary = primary.is_some_and(|primary| request.on(primary).is_some());
    let has_ended = |it: &Event| matches!(it, Event::Ended(client) if *client == call.client);
    let is_async = request.has(Flag::Async) || trace.events[..event].iter().any(has_ended);
    let expected: &[&str] = match request.method {
        Method::Get | Method::BatchGet | Method::Scan if request.has(Flag::CheckTs) => {
            &["KeyIsLocked", "WriteConflict"]
        }
        Method::Get
        | Method::BatchGet
        | Method::Scan
        | Method::ScanLock
        | Method::BufferBatchGet => &["KeyIsLocked"],
        Method::PessimisticLock => &[
            "KeyIsLocked",
            "WriteConflict",
            "AlreadyExist",
            "Deadlock",
            "LockFailed",
            "PessimisticLockRolledBack",
        ],
        Method::Prewrite | Method::Flush => &[
            "KeyIsLocked",
            "WriteConflict",
            "AlreadyExist",
            "AssertionFailed",
            "PessimisticLockNotFound",
        ],
        Method::Commit if is_primary && !is_async => {
            let is_pushed = error.name == "CommitTsExpired" && error.key == primary;
            return is_pushed || error.name == "TxnLockNotFound";
        }
        Method::CheckTxnStatus if request.has(Flag::OfPessimistic) => {
            &["TxnNotFound", "PrimaryMismatch"]
        }
        Method::CheckTxnStatus | Method::TxnHeartBeat => &["TxnNotFound"],
        _ => &[],
    };
    expected.contains(&&*error.name)
}
