//! Checks that requests can succeed, and that nothing is left at the end.

use super::violation::{Symptom, Violation};
use super::{Subject, subject};
use crate::{
    episode::Kind,
    trace::{
        Call, End, Event, Flag, KEY_NOT_IN_REGION, KeyError, KeyOp, Method, Records, Trace, Ts,
    },
};
use std::rc::Rc;

pub(super) fn violations(trace: &Trace) -> Vec<Violation> {
    let (mut found, obstacles) = (of_errors(trace), subject::obstacles(trace));
    // A scan fails while a held prewrite has its lock in memory, and the next round of GC succeeds.
    let met_memory_lock = trace
        .calls()
        .any(|(_, it)| it.request.method == Method::ScanLock && it.errors().next().is_some());
    let erred = found.iter().filter_map(|it| match trace.events.get(it.event?)? {
        Event::Call(call) => Some(call.client),
        _ => None,
    });
    let erred: Vec<usize> = erred.collect();
    for (index, client) in trace.clients.iter().enumerate() {
        let has_excuse = trace.has_injected_error(index)
            || trace.calls().any(|(_, call)| {
                call.client == index && call.errors().any(|error| is_overdue(call, error))
            });
        let ignored = trace.ignored_errors(index).next();
        let (symptom, what) = match &client.end {
            End::Unfinished if client.is_silent => {
                (Symptom::StuckClient, "neither ended nor sent another request".into())
            }
            End::Unfinished => {
                (Symptom::StuckClient, "kept retrying after all other locks had expired".into())
            }
            End::Failed(why)
                if client.kind == Kind::Gc
                    && !met_memory_lock
                    && !erred.contains(&index)
                    && !has_excuse =>
            {
                (Symptom::GcFails, format!("failed: {why}"))
            }
            End::Committed(_) if client.kind == Kind::Gc && ignored.is_some() => (
                Symptom::GcFails,
                "reported success, but left out a request that had failed".into(),
            ),
            _ => continue,
        };
        let last =
            trace.calls().rfind(|(_, it)| it.client == index && it.errors().next().is_some());
        let keys = last.into_iter().flat_map(|(_, call)| call.errors()).filter_map(|it| it.key);
        let obstacles = Rc::clone(&obstacles[index]);
        let subject = Subject { obstacles, ..Subject::of([client.start_ts], keys) };
        found.push(symptom.because(subject, format!("{} {what}", client.name)));
    }
    found.extend(of_leftovers(trace, &obstacles.last().cloned().unwrap_or_default()));
    found.extend(trace.tracked.iter().map(|(key, safe_ts)| {
        let (symptom, sentence) = match safe_ts {
            Some(safe_ts) if *safe_ts >= trace.ended_ts => {
                (Symptom::TrackedLock, format!("the region of {key} still counts a lock that is gone"))
            }
            Some(safe_ts) => (
                Symptom::SafeTsStops,
                format!("the safe-ts of the region of {key} stays at {safe_ts}, although no key is locked"),
            ),
            None => (
                Symptom::SafeTsStops,
                format!("the region of {key} holds its resolved timestamp back for a lock that is gone"),
            ),
        };
        Violation { is_inferred: safe_ts.is_none(), ..symptom.because(Subject::of([], [*key]), sentence) }
    }));
    found
}

fn of_errors(trace: &Trace) -> Vec<Violation> {
    let (mut found, returns) = (Vec::new(), trace.returns());
    for (event, call) in trace.calls() {
        let client = &trace.clients[call.client];
        let mut errors = call.heard().into_iter().flat_map(|response| &response.errors);
        let is_of_gc = |it: &KeyError| {
            client.kind == Kind::Gc
                && matches!(client.end, End::Failed(_))
                && it.name == "PrimaryMismatch"
        };
        let region_error = call.heard().and_then(|it| it.region_error.clone());
        let misrouted = region_error
            .filter(|it| it == KEY_NOT_IN_REGION)
            .map(|name| KeyError { name, ..KeyError::default() });
        let Some(error) = errors
            .find(|it| !is_expected(trace, event, call, it) || is_of_gc(it))
            .or(misrouted.as_ref())
        else {
            continue;
        };
        let symptom =
            if client.kind == Kind::Gc { Symptom::GcFails } else { Symptom::UnexpectedError };
        let reason = error.reason.as_ref().map_or_default(|it| format!(" ({it})"));
        let detail = format!("{} failed with {}{reason}", call.request.method.name(), error.name);
        let (subject, sentence) =
            (Subject::of_call(call).at(returns[event]), format!("{}'s {detail}", client.name));
        found.push(Violation { event: Some(event), detail, ..symptom.because(subject, sentence) });
    }
    found
}

/// Checks the locks and values at the end. A lock also stays if the last resolver could not get
/// past one of its `obstacles`.
fn of_leftovers(trace: &Trace, obstacles: &Rc<subject::Transactions>) -> Vec<Violation> {
    // A resolver that was stopped to avoid a crash has not tried.
    let has_tried = !trace.is_resolver_stopped() && trace.range_delete().is_none();
    let each = |records: &'_ Records| {
        let all = records.iter().flat_map(|(key, all)| all.iter().map(|it| (*key, it.clone())));
        all.collect::<Vec<_>>()
    };
    let mut found = Vec::new();
    for (key, record) in each(&trace.records) {
        let (start_ts, subject) = (record.start_ts, Subject::of([record.start_ts], [key]));
        if record.is_lock() && has_tried {
            let sentence =
                format!("{key} keeps the lock of transaction {start_ts} after it has expired");
            let subject = Subject { obstacles: Rc::clone(obstacles), ..subject };
            found.push(Symptom::UnresolvableLock.because(subject, sentence));
        } else if record.op.is_none() {
            let sentence =
                format!("{key} keeps a value of transaction {start_ts} that no record refers to");
            found.push(Symptom::OrphanValue.because(subject, sentence));
        }
    }
    for (key, lock) in each(&trace.left_by_gc) {
        let is_harmless =
            matches!(lock.op, Some(KeyOp::PessimisticLock | KeyOp::SharedPessimisticLock));
        let symptom = if is_harmless { Symptom::PessimisticLockAfterGc } else { Symptom::GcFails };
        let sentence = format!("GC left the lock of transaction {} on {key}", lock.start_ts);
        found.push(symptom.because(Subject::of([lock.start_ts], [key]), sentence));
    }
    found
}

/// Returns true if client-go retries the request after this error, or takes it as an ordinary
/// failure of the transaction.
fn is_expected(trace: &Trace, event: usize, call: &Call, error: &KeyError) -> bool {
    if is_overdue(call, error) {
        return true;
    }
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
        Method::Flashback => &[],
        // Only a read that checks its timestamp is given a conflict.
        method if method.is_on_table() => &["KeyIsLocked", "WriteConflict"],
        _ => &[],
    };
    expected.contains(&&*error.name)
}

/// Returns true for the `abort` with which master ends a request whose snapshot misses its
/// deadline. Releases send a region error.
fn is_overdue(call: &Call, error: &KeyError) -> bool {
    call.request.has(Flag::Deadline) && error.name == "Timeout"
}
