//! Turns raw events into events that obey the [rules of every history](crate::order).
//!
//! Times always increase with the lines, since that is the order that Jepsen's checkers use. The one
//! exception is the invocation that is made up for a lone completion: it is placed right after the
//! process's previous completion, the earliest moment at which it can have happened.

use std::collections::HashMap;

use rustc_hash::FxBuildHasher;

use super::elle::{self, Transactions};
use super::raw::{EventType, RawEvent, RawProcess, Reading};
use super::registers::Registers;
use super::survey::{Operations, Survey};
use super::{client_id, further_id, independent, workloads};
use crate::borrowed::{AnswerRef, EventRef, OperationRef, OutcomeRef, WhatRef};
use crate::error::MalformedReason;
use crate::event::{ClientId, Process};
use crate::fault::FaultEvent;
use crate::open_operation::OpenOperation;
use crate::operation::{Answer, Operation};
use crate::order::TIME_NS_MAX;

/// Later times are ignored, to leave a nanosecond for each of the events that may follow.
const OWN_TIME_NS_MAX: u64 = TIME_NS_MAX - (1 << 40);

/// The reason why an event was not delivered.
pub(super) enum Stop<E> {
    Malformed(MalformedReason),
    Listener(E),
}

impl<E> From<MalformedReason> for Stop<E> {
    fn from(reason: MalformedReason) -> Self {
        Self::Malformed(reason)
    }
}

pub(super) struct Converter {
    reading: Reading,
    pub(super) survey: Survey,
    pub(super) registers: Registers,
    pub(super) transactions: Transactions,
    clients: HashMap<ClientId, Client, FxBuildHasher>,
    /// The response to the last transaction.
    committed: Answer,
    next_index: u64,
    next_ns: u64,
}

#[derive(Default)]
struct Client {
    is_open: bool,
    /// The earliest time of its next invocation.
    idle_ns: u64,
    operation: OpenOperation,
    transaction: Option<Operation>,
}

impl Client {
    fn open(&self) -> Option<OperationRef<'_>> {
        let transaction = self.transaction.as_ref().map(OperationRef::Other);
        transaction.or_else(|| self.operation.get()).filter(|_| self.is_open)
    }
}

impl Converter {
    pub(super) fn new(reading: Reading, survey: Survey) -> Self {
        Self {
            reading,
            survey,
            registers: Registers::default(),
            transactions: Transactions::default(),
            clients: HashMap::default(),
            committed: Answer::Committed(Box::default()),
            next_index: 0,
            next_ns: 0,
        }
    }

    /// Passes the events of a raw event to the listener: none for a remark, two for a completion
    /// that stands for a whole operation.
    pub(super) fn convert<E>(
        &mut self,
        raw: &RawEvent,
        listener: &mut impl FnMut(EventRef<'_>) -> Result<(), E>,
    ) -> Result<(), Stop<E>> {
        let own_ns = raw.time_ns.filter(|ns| self.survey.has_times && *ns <= OWN_TIME_NS_MAX);
        let time_ns = self.next_ns.max(own_ns.unwrap_or(0));
        let id = self.client_id(raw)?;
        let mut emit = |time_ns: u64, what: WhatRef<'_>| {
            let (index, process) = (self.next_index, id.map_or(Process::Nemesis, Process::Client));
            self.next_index += 1;
            self.next_ns = self.next_ns.max(time_ns + 1);
            listener(EventRef { index, time_ns, process, what, error: None })
                .map_err(Stop::Listener)
        };
        let Some(id) = id else {
            let fault = &FaultEvent::read(raw.f.to_string(), serde_json::Value::Null);
            return match raw.kind {
                EventType::Invoke => emit(time_ns, WhatRef::FaultInvoke(fault)),
                _ => emit(time_ns, WhatRef::FaultComplete(fault)),
            };
        };
        let client = self.clients.entry(id).or_default();
        let operations = self.survey.operations;
        let keyed = || independent::split(raw, operations == Operations::Independent);
        let is_whole = self.survey.lacks_invocations
            && !client.is_open
            && (raw.kind != EventType::Info || raw.is_known() && !raw.value().is_nil());
        if raw.kind == EventType::Invoke || is_whole {
            check_request(raw, operations)?;
            if let Operations::Transactions(_) = operations {
                let new = || Operation::Transaction(Box::default());
                if let Operation::Transaction(request) = client.transaction.get_or_insert_with(new)
                {
                    self.transactions.request(raw.value(), request)?;
                }
            } else {
                client.operation.set(self.registers.request(raw, keyed()?)?);
            }
            let was_open = std::mem::replace(&mut client.is_open, true);
            if was_open && raw.process == RawProcess::Missing {
                return Err(
                    MalformedReason::Shape("concurrent operations need a :process".into()).into()
                );
            }
            let request = client.open().filter(|_| !was_open);
            let request = WhatRef::Invoke(request.ok_or(MalformedReason::TwoOpenOperations(id))?);
            if raw.kind == EventType::Invoke {
                return emit(time_ns, request);
            }
            emit(client.idle_ns, request)?;
        }
        let open = match client.open() {
            Some(open) if names(&raw.f, open) => open,
            _ if raw.kind == EventType::Info => return Ok(()),
            None => return Err(MalformedReason::ReturnWithoutInvoke(id).into()),
            Some(open) => {
                let (returned, open) = (raw.f.to_string(), open.name().to_owned());
                return Err(MalformedReason::OtherOperation { client: id, returned, open }.into());
            }
        };
        let outcome = match (open, raw.kind) {
            (OperationRef::Other(Operation::Transaction(request)), EventType::Ok) => {
                if let Answer::Committed(committed) = &mut self.committed {
                    self.transactions.response(raw.value(), request, committed)?;
                }
                OutcomeRef::Ok(AnswerRef::Other(&self.committed))
            }
            (OperationRef::Other(_), EventType::Fail) => OutcomeRef::Fail,
            (OperationRef::Other(_), _) => OutcomeRef::Info,
            _ => self.registers.outcome(self.reading, open, raw, keyed()?)?,
        };
        emit(time_ns, WhatRef::Complete(open, outcome))?;
        (client.is_open, client.idle_ns) = (false, time_ns + 1);
        Ok(())
    }

    /// The client of an event; `None` for a fault.
    fn client_id(&self, raw: &RawEvent) -> Result<Option<ClientId>, MalformedReason> {
        let id = match raw.process {
            _ if !raw.is_client_s() => return Ok(None),
            RawProcess::Number(process) => {
                client_id(process).ok_or_else(|| format!("{process} is not a client ID"))
            }
            // Lone completions are concurrent. Invocations must alternate with their completions.
            _ => further_id(0, if self.survey.lacks_invocations { self.next_index / 2 } else { 0 })
                .filter(|_| self.survey.lacks_processes)
                .ok_or_else(|| "an event needs a :process".to_owned()),
        };
        id.map(Some).map_err(MalformedReason::Shape)
    }
}

/// Rejects a request that does not fit the operations at the beginning of the file.
fn check_request(raw: &RawEvent, operations: Operations) -> Result<(), MalformedReason> {
    let mixed = |what: String| {
        Err(MalformedReason::Shape(format!(
            "{what}: a file cannot mix transactions and single operations"
        )))
    };
    let is_empty = || raw.value().elements().is_some_and(|steps| steps.len() == 0);
    match operations {
        Operations::Transactions(_) if raw.f == elle::TXN => Ok(()),
        _ if !raw.is_known() => Err(workloads::of_operation(raw, None)),
        Operations::Transactions(_) if is_empty() => Ok(()),
        Operations::Transactions(line) => {
            mixed(format!("a {} in a file with a transaction on line {line}", raw.f))
        }
        _ if raw.f == elle::TXN => mixed("a transaction after single operations".to_owned()),
        Operations::SeeminglyPlain if raw.is_read() => independent::check_plain_read(raw),
        _ => Ok(()),
    }
}

/// Returns true if an event's `f` names this operation. A write of nil is a delete.
fn names(f: &str, open: OperationRef<'_>) -> bool {
    match (f, open) {
        ("read" | "get", OperationRef::Get { .. })
        | ("write" | "put", OperationRef::Put { .. } | OperationRef::Delete { .. })
        | ("read" | "write", OperationRef::Other(_)) => true,
        _ => f == open.name(),
    }
}
