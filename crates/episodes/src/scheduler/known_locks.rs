//! What a reader could have learned about the locks in its way, from their transactions' status.

use crate::trace::{Call, KeyOp, Method, Records, Trace, Ts};
use proto::read_paths::Query;
use std::collections::BTreeSet;

/// Lets a query pass, or read through, the locks whose outcome at its timestamp is certain.
pub(super) fn add(query: &mut Query, trace: &Trace, records: &Records) {
    let all = || records.values().flatten();
    let locks =
        all().filter(|it| it.is_lock() && matches!(it.op, Some(KeyOp::Put | KeyOp::Delete)));
    for start_ts in locks.map(|it| it.start_ts).collect::<BTreeSet<_>>() {
        let rules_out = |Call { request, response, .. }: &Call| {
            request.method == Method::CheckTxnStatus
                && request.is_about(start_ts)
                && match response.as_ref().and_then(|it| it.note.as_deref()) {
                    Some("rolled back" | "TTLExpireRollback" | "LockNotExistRollback") => true,
                    Some("MinCommitTSPushed") => request.ts(Ts::Caller) == query.ts,
                    _ => false,
                }
        };
        match all().find(|it| it.start_ts == start_ts && it.commit_ts > start_ts) {
            Some(commit) if commit.commit_ts <= query.ts => query.committed_locks.push(start_ts),
            None if !trace.calls().any(|(_, call)| rules_out(call)) => {}
            _ => query.resolved_locks.push(start_ts),
        }
    }
}
