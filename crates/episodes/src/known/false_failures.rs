//! Finds the causes of the libraries' known bugs that report a committed transaction as failed.
//!
//! Each begins with a request that decided the transaction, and whose response the client did not
//! get. If a store then rejected the transaction, the client was right, and nothing here applies.

use super::{
    case::{Case, Library},
    outcomes::{keys_of, torn},
    scope::Scope,
};
use crate::{
    episode::Fate,
    errors::StoreError,
    trace::{Call, End, Flag, Method, Ts},
};

/// A successful request whose client did not get the response, and then reported a failure.
struct Unheard<'a> {
    event: usize,
    call: &'a Call,
    /// That client's attempts to send all or part of the request.
    copies: Vec<&'a Call>,
}

impl Unheard<'_> {
    fn start_ts(&self) -> u64 {
        self.call.request.ts(Ts::Start)
    }

    /// Returns true if a copy ended with an RPC error, which client-go does remember.
    fn has_rpc_error(&self) -> bool {
        let is_lost = |fate| matches!(fate, Fate::ResponseLost | Fate::Delayed | Fate::Lost);
        self.copies.iter().any(|copy| is_lost(copy.fate))
    }

    fn is_pipelined(&self, case: &Case<'_>) -> bool {
        case.trace.calls().any(|(_, call)| {
            call.request.method == Method::Flush && call.request.is_about(self.start_ts())
        })
    }

    fn has_abort(&self) -> bool {
        self.copies.iter().any(|copy| copy.fate == Fate::Fails(StoreError::Abort))
    }
}

pub(super) fn aborts_retried_commit(case: &Case<'_>) -> Vec<Scope> {
    scopes(case, Library::ClientGo, Method::Commit, |commit| {
        commit.has_rpc_error() && commit.has_abort()
    })
}

pub(super) fn forgets_stale_commit(case: &Case<'_>) -> Vec<Scope> {
    scopes(case, Library::ClientGo, Method::Commit, |commit| !commit.has_rpc_error())
}

pub(super) fn forgets_stale_prewrite(case: &Case<'_>) -> Vec<Scope> {
    scopes(case, Library::ClientGo, Method::Prewrite, |prewrite| !prewrite.has_rpc_error())
}

/// The client has recorded its doubt, so it rolls nothing back.
pub(super) fn fails_pipelined_commit(case: &Case<'_>) -> Vec<Scope> {
    scopes(case, Library::ClientGo, Method::Commit, |commit| {
        commit.is_pipelined(case) && commit.has_rpc_error()
    })
}

/// An `abort` has erased that doubt.
pub(super) fn aborts_pipelined_commit(case: &Case<'_>) -> Vec<Scope> {
    scopes(case, Library::ClientGo, Method::Commit, |commit| {
        commit.is_pipelined(case) && commit.has_rpc_error() && commit.has_abort()
    })
}

/// The client never had a doubt, and has further keys to roll back.
pub(super) fn rolls_back_pipelined_commit(case: &Case<'_>) -> Vec<Scope> {
    scopes(case, Library::ClientGo, Method::Commit, |commit| {
        commit.is_pipelined(case)
            && !commit.has_rpc_error()
            && keys_of(case.trace, commit.start_ts()).len() > 1
    })
}

pub(super) fn divides_lost_prewrite(case: &Case<'_>) -> Vec<Scope> {
    scopes(case, Library::ClientGo, Method::Prewrite, |prewrite| {
        let keys = prewrite.call.request.keys.len();
        prewrite.copies.iter().any(|copy| copy.request.keys.len() < keys)
    })
}

pub(super) fn fails_unheard_commit(case: &Case<'_>) -> Vec<Scope> {
    scopes(case, Library::TikvClient, Method::Commit, |_| true)
}

pub(super) fn fails_unheard_prewrite(case: &Case<'_>) -> Vec<Scope> {
    scopes(case, Library::TikvClient, Method::Prewrite, |_| true)
}

fn scopes(
    case: &Case<'_>,
    library: Library,
    method: Method,
    has_cause: impl Fn(&Unheard<'_>) -> bool,
) -> Vec<Scope> {
    if !case.runs(library) {
        return Vec::new();
    }
    let mut scopes = Vec::new();
    for unheard in unheard(case, method).into_iter().filter(has_cause) {
        let start_ts = unheard.start_ts();
        scopes.extend(torn(start_ts, keys_of(case.trace, start_ts), unheard.event));
    }
    scopes
}

fn unheard<'a>(case: &Case<'a>, method: Method) -> Vec<Unheard<'a>> {
    let (trace, mut found) = (case.trace, Vec::new());
    for (event, call) in trace.calls().filter(|(_, call)| call.request.method == method) {
        let (request, client) = (&call.request, &trace.clients[call.client]);
        let decides =
            method == Method::Commit || request.has(Flag::Async) || request.has(Flag::OnePc);
        let has_failed = matches!(client.end, End::Failed(_) | End::Died);
        if !(decides && has_failed && call.is_ok() && call.heard().is_none()) {
            continue;
        }
        let own = trace.calls().map(|(_, other)| other).filter(|other| {
            other.client == call.client
                && other.request.method == method
                && other.request.is_about(client.start_ts)
        });
        // A client that died has shown its decision only if it began to roll back.
        let rolls_back = trace.calls().any(|(_, other)| {
            other.client == call.client && other.request.method == Method::BatchRollback
        });
        let mut errors = own.clone().filter_map(Call::heard).flat_map(|response| &response.errors);
        let is_rejected =
            errors.any(|error| !["KeyIsLocked", "CommitTsExpired"].contains(&&*error.name));
        let copies: Vec<&Call> = own.filter(|other| other.request.repeats(request)).collect();
        if !is_rejected && (client.end != End::Died || rolls_back) {
            found.push(Unheard { event, call, copies });
        }
    }
    found
}
