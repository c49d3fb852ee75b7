//! Decides whether a run tested too little for its verdict to mean anything.

use crate::{
    fault_effect::FaultJudged,
    key_count::KeyCounts,
    traffic::{OutcomeCounts, Traffic},
};
use histories::Header;

/// A run with fewer successes per client than this tested nothing.
const OK_PER_CLIENT_MIN: u64 = 10;

/// The name of transactions among the operations.
pub(crate) const TRANSACTION: &str = "txn";

/// The reasons why a run tested nothing, in sentences. Checks only for the things that the header
/// announces.
pub(crate) fn vacuous(
    header: &Header,
    traffic: &Traffic,
    faults: &[FaultJudged],
    counts: Option<KeyCounts>,
) -> Vec<String> {
    let mut reasons = Vec::new();
    if let Some(clients) = header.fields.get("concurrency").and_then(serde_json::Value::as_u64) {
        let (ok, least) = (traffic.total().ok, clients.saturating_mul(OK_PER_CLIENT_MIN));
        if ok < least {
            let noun = if ok == 1 { "operation" } else { "operations" };
            reasons.push(format!("vacuous: only {ok} {noun} succeeded, fewer than {least}"));
        }
        if traffic.ok_of(&["get", "scan", "batch-get", TRANSACTION]) == 0 {
            reasons.push("vacuous: nothing was read".into());
        }
        if traffic.ok_of(&["put", "cas", "batch-put", TRANSACTION]) == 0 {
            reasons.push("vacuous: nothing was written".into());
        }
    } else if traffic.total() == OutcomeCounts::default() {
        reasons.push("vacuous: the history has no operations".into());
    } else if traffic.total().ok == 0 {
        reasons.push("vacuous: no operation succeeded".into());
    } else if traffic.says_nothing() {
        reasons
            .push("vacuous: the only successful operations are reads that assert nothing".into());
    }
    let planned = header.fields.get("nemesis").and_then(|names| names.as_array());
    if planned.is_some_and(|names| !names.is_empty()) {
        if !faults.iter().any(|fault| fault.seen.confirmed) {
            reasons.push("vacuous: no fault was confirmed".into());
        } else if !faults.iter().any(|fault| fault.seen.confirmed && fault.ok_during > 0) {
            reasons
                .push("vacuous: no operation succeeded during a fault, not even partially".into());
        }
    }
    if let Some(counts) = counts
        && (counts.before.is_none() || counts.after.is_none())
    {
        reasons.push("the key count did not finish, so lost keys could go undetected".into());
    }
    reasons
}
