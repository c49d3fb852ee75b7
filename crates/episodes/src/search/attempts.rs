//! Counts which transactions of a search commit, for the rule of [`findings::progress`].
//!
//! The trace shows what the cluster could serve: a failure is the client's own if the stores
//! granted each of its requests, and every response arrived.

use crate::{
    episode::{Fate, Kind, Op},
    scheduler::{Completion, Executed},
    trace::{Call, ClientRecord, End},
};
use findings::progress::{Attempts, Scope};
use std::collections::BTreeSet;

/// Episodes provoke conflicts. These explain fewer refusals, or any number if one such transaction
/// has committed.
const REFUSALS_MIN: u64 = 30;

pub(super) fn count(all: &mut Vec<Attempts>, executed: &Executed) {
    let Executed { episode, trace, completion: Completion::Checked, .. } = executed else { return };
    for (index, (planned, client)) in episode.clients.iter().zip(&trace.clients).enumerate() {
        let Some(request) = request(client).filter(|_| !planned.rolls_back) else { continue };
        let lanes: BTreeSet<_> =
            client.writes.keys().map(|key| episode.regions[key.index()]).collect();
        let scope = if lanes.len() > 1 { Scope::Across } else { Scope::Any };
        let mut calls = trace.calls().map(|(_, call)| call).filter(|call| call.client == index);
        let is_disturbed = trace.has_injected_error(index)
            || calls.clone().any(|call| call.fate != Fate::Delivered);
        // A client may itself notice that such a key exists.
        let needs_absence =
            planned.statements.iter().any(|own| matches!(own.op, Op::Insert | Op::AssertAbsent));
        match &client.end {
            End::Committed(_) => Attempts::entry(all, request, scope).ok += 1,
            End::Failed(error) | End::Unknown(error) if !is_disturbed && !needs_absence => {
                let was_granted = calls.all(Call::is_ok);
                Attempts::entry(all, request, scope).count_failure(error, was_granted);
            }
            _ => {}
        }
    }
}

/// Returns the counts without the refusals that conflicts can explain.
pub(super) fn without_conflicts(all: &[Attempts]) -> Vec<Attempts> {
    let mut all = all.to_vec();
    for attempts in &mut all {
        if attempts.ok > 0 || attempts.unserved < REFUSALS_MIN {
            attempts.unserved = 0;
        }
        if attempts.failures() == 0 {
            attempts.error.clear();
        }
    }
    all
}

/// GC has a check of its own.
fn request(client: &ClientRecord) -> Option<&'static str> {
    match client.kind {
        Kind::Gc => None,
        Kind::Latest => Some("latest read"),
        Kind::Optimistic | Kind::Pessimistic if client.writes.is_empty() => {
            Some("read-only transaction")
        }
        Kind::Optimistic => Some("optimistic transaction"),
        Kind::Pessimistic => Some("pessimistic transaction"),
    }
}
