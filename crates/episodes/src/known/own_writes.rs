//! Finds the causes of the libraries' known bugs that lose track of a transaction's own writes.

use super::{
    case::{Case, Library},
    locks::done,
    outcomes::torn,
    scope::Scope,
};
use crate::{
    episode::{Client, KeyName, Kind, Op, Statement},
    errors::PdCall,
    trace::{Call, End, Event, Flag, KeyOp, Method, Ts},
};

/// The transactions that went on without a request whose region PD did not name.
pub(super) fn skips_unrouted_request(case: &Case<'_>) -> Vec<Scope> {
    let (trace, mut scopes) = (case.trace, Vec::new());
    if !case.runs(Library::TikvClient) {
        return scopes;
    }
    for (since, event) in trace.events.iter().enumerate() {
        let Event::PdRefused(index, PdCall::Route) = *event else { continue };
        let client = &trace.clients[index];
        let own = || trace.calls().map(|(_, call)| call).filter(|call| call.client == index);
        let accepted = || own().filter(|call| call.is_ok() && call.heard().is_some());
        let is_prewritten = |key: &KeyName| {
            accepted().any(|call| {
                call.request.method == Method::Prewrite && call.request.on(*key).is_some()
            })
        };
        let decides = |call: &Call| {
            let request = &call.request;
            request.method == Method::Commit || request.has(Flag::Async) || request.has(Flag::OnePc)
        };
        let is_acknowledged = matches!(client.end, End::Committed(_));
        let goes_on = is_acknowledged || own().any(|call| call.request.method == Method::Commit);
        let skips_prewrite = !client.writes.keys().all(is_prewritten);
        if goes_on && skips_prewrite || is_acknowledged && !accepted().any(decides) {
            scopes.extend(torn(client.start_ts, client.writes.keys().copied().collect(), since));
        }
        // Without its prewrite, a key that is only locked or checked conflicts with nothing.
        let statements = case.episode.clients.get(index).into_iter().flat_map(|it| &it.statements);
        let mut guards =
            statements.filter(|it| matches!(it.op, Op::AssertAbsent | Op::Lock | Op::ReadLocked));
        if goes_on && !guards.all(|guard| is_prewritten(&guard.key)) {
            scopes.push(Scope::Observations(client.start_ts));
        }
        // An async commit without any response panics.
        if !accepted().any(|call| call.request.method == Method::Prewrite) {
            scopes.push(Scope::ClientCrash(client.start_ts));
        }
    }
    scopes
}

/// The transactions that treat a key as locked although it is only checked: an async commit lists
/// it, and any other tries to commit it.
pub(super) fn lists_checked_key(case: &Case<'_>) -> Vec<Scope> {
    let (trace, mut scopes) = (case.trace, Vec::new());
    if !case.runs(Library::TikvClient) {
        return scopes;
    }
    for check in done(trace, Method::Prewrite) {
        if check.key.op != Some(KeyOp::CheckNotExists) {
            continue;
        }
        if check.call.request.has(Flag::Async) {
            let written = trace.clients[check.call.client].writes.keys().copied();
            scopes.extend(torn(
                check.start_ts,
                written.chain([check.key.key]).collect(),
                check.event,
            ));
        }
        let commits = trace.calls().filter(|(_, call)| {
            call.request.method == Method::Commit
                && call.request.is_about(check.start_ts)
                && call.request.on(check.key.key).is_some()
                && call.errors().all(|error| error.name == "TxnLockNotFound")
        });
        scopes.extend(commits.map(|(event, _)| Scope::Response(event, None)));
    }
    scopes
}

/// The one-phase commits whose client missed the response, and went on with two phases.
pub(super) fn commits_again(case: &Case<'_>, library: Library) -> Vec<Scope> {
    let (prewrites, mut scopes) = (done(case.trace, Method::Prewrite), Vec::new());
    if !case.runs(library) {
        return scopes;
    }
    for first in prewrites.iter().filter(|prewrite| prewrite.call.heard().is_none()) {
        let (start_ts, key) = (first.start_ts, first.key.key);
        let commit_ts = first.call.response.as_ref().map_or(0, |response| response.ts(Ts::Commit));
        let is_committed = case.records(key).any(|record| {
            record.is_version() && (record.start_ts, record.commit_ts) == (start_ts, commit_ts)
        });
        let falls_back = prewrites
            .iter()
            .any(|retry| retry.is_like(first) && !retry.call.request.has(Flag::OnePc));
        if is_committed && falls_back {
            scopes.push(Scope::Outcome { start_ts, key });
        }
    }
    scopes
}

pub(super) fn scans_past_insert(case: &Case<'_>) -> Vec<Scope> {
    let transactions = with_statements(case, |_, earlier, later| {
        matches!(earlier.op, Op::Insert | Op::AssertAbsent)
            && matches!(later.op, Op::Scan | Op::ReverseScan)
            && case.shares_lane(earlier.key, later.key)
    });
    let scopes = |start_ts| [Scope::Observations(start_ts), Scope::ClientCrash(start_ts)];
    transactions.into_iter().flat_map(scopes).collect()
}

pub(super) fn locks_past_write(case: &Case<'_>) -> Vec<Scope> {
    let transactions = with_statements(case, |client, earlier, later| {
        client.kind == Kind::Pessimistic
            && matches!(earlier.op, Op::Write | Op::Delete | Op::Insert)
            && (later.op, later.key) == (Op::ReadLocked, earlier.key)
    });
    transactions.into_iter().map(Scope::Observations).collect()
}

/// The start timestamps of tikv-client's transactions that have two such statements.
fn with_statements(
    case: &Case<'_>,
    is_pair: impl Fn(&Client, &Statement, &Statement) -> bool,
) -> Vec<u64> {
    if !case.runs(Library::TikvClient) {
        return Vec::new();
    }
    let has_pair = |client: &Client| {
        let all = &client.statements;
        (0..all.len()).any(|at| all[..at].iter().any(|earlier| is_pair(client, earlier, &all[at])))
    };
    let clients = case.episode.clients.iter().chain(&case.episode.earlier).zip(&case.trace.clients);
    clients.filter(|(client, _)| has_pair(client)).map(|(_, record)| record.start_ts).collect()
}
