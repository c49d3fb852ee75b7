//! Translates between the names that a workload, a goal and a history give to a kind of operation.

/// The goal of the puts and CAS operations with large values.
pub(crate) const LARGE_WRITE: &str = "large write";

/// The name under which a workload's kind of request, such as `large put`, has its result.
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

/// The name that a history gives to the operations of a kind. Transactions have one kind for each mode.
pub(crate) fn operation_name(kind: &str) -> &str {
    match kind {
        "optimistic txn" | "pessimistic txn" | "read-only txn" | "stale read-only txn" => "txn",
        other => other,
    }
}
