//! Translates between the names that a workload, a goal and a history give to a kind of operation.
//!
//! A *goal* is something that the user asked the run to test, and has a result in the verdict. The
//! workload's names are the most specific, and the history's the least:
//!
//! ```text
//! workload                   goal (result_name)    history (operation_name)
//! "optimistic transaction"   "optimistic txn"      "txn"
//! "latest read"              "read-only txn"       "txn"
//! ```

/// The goal of the puts and CAS operations with large values.
pub(crate) const LARGE_WRITE: &str = "large write";

/// Returns the goal that a workload's kind of request, such as `large put`, counts towards.
pub(crate) fn result_name(request: &str) -> &str {
    match request {
        "large put" | "large cas" => LARGE_WRITE,
        "optimistic transaction" => "optimistic txn",
        "pessimistic transaction" => "pessimistic txn",
        "read-only transaction" | "latest read" => "read-only txn",
        "stale read" => "stale read-only txn",
        other => other,
    }
}

/// Returns the history's name for the operations of a goal. Each mode of transaction is a goal of
/// its own, but the history calls them all `txn`.
pub(crate) fn operation_name(goal: &str) -> &str {
    match goal {
        "optimistic txn" | "pessimistic txn" | "read-only txn" | "stale read-only txn" => "txn",
        other => other,
    }
}
