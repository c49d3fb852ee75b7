//! Recognises the Jepsen workloads that have no model here, so that none is checked as a register.

use super::raw::RawEvent;
use crate::edn::{Edn, Kind};
use crate::error::{MalformedReason, ReadError};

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

/// Rejects the registers of Jepsen's etcd test, whose values are `[version value]`: writes are
/// invoked with `[nil value]` and reads with `[nil nil]`, perhaps behind a key.
pub(super) fn check_unversioned(requests: &[&RawEvent]) -> Result<(), ReadError> {
    // True if the value is nil too; `None` if there is no empty place for a version.
    let unversioned = |raw: &RawEvent| {
        let [first, second] = raw.value().tuple()?;
        let [version, value] =
            second.tuple().filter(|_| !first.is_nil()).unwrap_or([first, second]);
        version.is_nil().then(|| value.is_nil())
    };
    let mut writes = requests.iter().filter(|raw| raw.f == "write").peekable();
    let has_writes = writes.peek().is_some() && writes.all(|raw| unversioned(raw) == Some(false));
    match requests.iter().find(|raw| has_writes && raw.is_read() && unversioned(raw) == Some(true))
    {
        None => Ok(()),
        Some(read) => Err(ReadError::shape(
            read.line,
            format!(
                "a read of {} indicates a versioned register, as in Jepsen's etcd test, which is \
                 not supported: replace each [version value] with its value",
                read.value()
            ),
        )),
    }
}

fn unsupported(workload: &str, evidence: &str) -> MalformedReason {
    MalformedReason::Shape(format!(
        "{evidence} indicates Jepsen's {workload} workload, which is not supported; only registers, list-append \
         and rw-register can be checked"
    ))
}
