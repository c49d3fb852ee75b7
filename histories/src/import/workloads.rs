//! Recognises the Jepsen workloads that have no model here, so that none is checked as a register.

use super::raw::RawEvent;
use crate::edn::{Edn, Kind};
use crate::error::MalformedReason;

/// The error for an operation that is not a register's. `read` is what some read returned.
pub(super) fn of_operation(raw: &RawEvent, read: Option<Edn<'_>>) -> MalformedReason {
    let workload = match &*raw.f {
        "transfer" => "bank",
        "add" => match read.map(Edn::is_collection) {
            Some(true) => "set",
            Some(false) => "counter",
            None => "set or counter",
        },
        "inc" | "incr" | "increment" | "dec" | "decr" | "decrement" => "counter",
        "acquire" | "release" => "mutex",
        "enqueue" | "dequeue" | "drain" => "queue",
        "send" | "poll" | "assign" | "subscribe" => "Kafka",
        "broadcast" => "broadcast",
        "generate" => "unique-ids",
        "echo" => "echo",
        "read-init" => "causal",
        other => return MalformedReason::UnknownOperation(other.to_owned()),
    };
    unsupported(workload, &format!("the operation :{}", raw.f))
}

/// The error for a read of a collection in a history that writes only single values.
pub(super) fn of_read(value: Edn<'_>) -> MalformedReason {
    let workload = if value.kind() == Kind::Map { "bank" } else { "set, comments or sequential" };
    unsupported(workload, &format!("a read of {value} where no collection is written"))
}

fn unsupported(workload: &str, evidence: &str) -> MalformedReason {
    MalformedReason::Shape(format!(
        "{evidence} indicates Jepsen's {workload} workload, which is not supported; only registers, list-append \
         and rw-register can be checked"
    ))
}
