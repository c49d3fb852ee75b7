//! The locks in a trace: which requests took them, and until when they can have been held.

use super::case::Case;
use crate::{
    episode::KeyName,
    trace::{Call, KeyOp, KeyRequest, Method, Trace, Ts},
};

/// A key of a request that succeeded.
#[derive(Clone, Copy)]
pub(super) struct Done<'a> {
    pub(super) event: usize,
    /// The event at which the request returned.
    pub(super) returned: usize,
    pub(super) call: &'a Call,
    pub(super) key: &'a KeyRequest,
    pub(super) start_ts: u64,
}

impl Done<'_> {
    pub(super) fn is_like(&self, other: &Self) -> bool {
        (self.start_ts, self.key.key) == (other.start_ts, other.key.key)
    }

    pub(super) fn is_write(&self) -> bool {
        matches!(self.key.op, Some(KeyOp::Put | KeyOp::Delete | KeyOp::Insert))
    }

    pub(super) fn is_primary(&self) -> bool {
        self.call.request.primary == Some(self.key.key)
    }
}

pub(super) fn done(trace: &Trace, method: Method) -> Vec<Done<'_>> {
    let returns = trace.returns();
    let calls = trace.calls().filter(move |(_, it)| it.request.method == method && it.is_ok());
    let keys = calls.flat_map(|(event, call)| {
        let (start_ts, returned) = (call.request.ts(Ts::Start), returns[event]);
        call.request.keys.iter().map(move |key| Done { event, returned, call, key, start_ts })
    });
    keys.collect()
}

pub(super) fn done_with(trace: &Trace, method: Method, op: KeyOp) -> Vec<Done<'_>> {
    done(trace, method).into_iter().filter(|it| it.key.op == Some(op)).collect()
}

/// The locks that prewrites and flushes left.
pub(super) fn prewritten(trace: &Trace) -> Vec<Done<'_>> {
    let all = [Method::Prewrite, Method::Flush].into_iter().flat_map(|it| done(trace, it));
    let is_one_phase = |it: &Done<'_>| decision(it.call, it.start_ts).is_some();
    all.filter(|it| it.key.op != Some(KeyOp::CheckNotExists) && !is_one_phase(it)).collect()
}

/// The shared locks, before and after their prewrites.
pub(super) fn shared(trace: &Trace) -> Vec<Done<'_>> {
    let mut locks = done_with(trace, Method::PessimisticLock, KeyOp::SharedPessimisticLock);
    locks.extend(done_with(trace, Method::Prewrite, KeyOp::SharedLock));
    locks
}

/// The commit timestamp that a request gives a transaction; 0 for a rollback.
pub(super) fn decision(call: &Call, start_ts: u64) -> Option<u64> {
    let (request, response) = (&call.request, call.response.as_ref()?);
    let of_batch = request.transactions.iter().find(|it| it.0 == start_ts).map(|it| it.1);
    match request.method {
        Method::BatchRollback => Some(0),
        Method::Commit | Method::ResolveLock => of_batch.or(Some(request.ts(Ts::Commit))),
        Method::CheckSecondaryLocks if response.locks.is_empty() => Some(response.ts(Ts::Commit)),
        Method::Prewrite => Some(response.ts(Ts::Commit)).filter(|ts| *ts != 0),
        _ => None,
    }
}

/// Returns true if a request names a key, or is for a whole region. A trace does not say which.
pub(super) fn may_reach(call: &Call, key: KeyName) -> bool {
    call.request.keys.is_empty() || call.request.on(key).is_some()
}

impl Case<'_> {
    /// Returns true if a lock was taken before the call at an event returned, and no request had
    /// certainly ended it when that call began.
    pub(super) fn may_hold(&self, lock: &Done<'_>, event: usize) -> bool {
        let mut later = self.trace.calls().filter(|(at, _)| *at > lock.returned);
        lock.event < self.returns[event]
            && !later.any(|(at, call)| self.returns[at] < event && self.ends(lock, call, at))
    }

    fn ends(&self, lock: &Done<'_>, call: &Call, at: usize) -> bool {
        let (request, key) = (&call.request, lock.key.key);
        let is_pessimistic = lock.call.request.method == Method::PessimisticLock;
        let for_update_ts = |it: &Call| {
            let forced = it.response.as_ref().map_or(0, |it| it.ts(Ts::ForUpdate));
            it.request.ts(Ts::ForUpdate).max(forced)
        };
        match request.method {
            Method::Flashback => call.is_ok() && !is_pessimistic,
            _ if !call.is_ok() || !request.is_about(lock.start_ts) => false,
            Method::ResolveLock if request.keys.is_empty() => {
                // It misses locks in memory, and a pipelined transaction also sends it elsewhere.
                lock.call.request.method == Method::Prewrite && self.is_one_region(at)
            }
            _ if request.on(key).is_none() => false,
            Method::Commit | Method::BatchRollback | Method::ResolveLock => true,
            Method::CheckTxnStatus => {
                call.response.iter().any(|it| it.note.as_deref() == Some("TTLExpireRollback"))
            }
            Method::Prewrite => is_pessimistic,
            Method::PessimisticRollback => {
                is_pessimistic && for_update_ts(call) >= for_update_ts(lock.call)
            }
            _ => false,
        }
    }

    /// The events at which the requests returned that can have rolled a transaction back on a key.
    pub(super) fn rollbacks(&self, start_ts: u64, key: KeyName) -> impl Iterator<Item = usize> {
        let calls = self.trace.calls().filter(move |(_, call)| {
            let method = call.request.method;
            let is_own = (method.resolves() || method == Method::BatchRollback)
                && call.request.is_about(start_ts);
            (is_own || method == Method::Flashback) && call.is_ok() && may_reach(call, key)
        });
        calls.map(|(at, _)| self.returns[at])
    }
}
