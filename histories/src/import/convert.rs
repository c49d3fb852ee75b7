//! Turns raw events into events that obey the [rules of every history](crate::order).
//!
//! Two kinds of invocation are delivered late, just before their completion. One that is made up
//! for a lone completion is placed right after the process's previous completion, the earliest
//! moment at which it can have happened. A read that names its key only when it completes keeps its
//! own time.

mod assumed;

use std::collections::HashMap;

use rustc_hash::FxBuildHasher;

use super::clock::{Clock, LastEvent};
use super::conventions::{Conventions, FailedCas, NilReads, OrderSource};
use super::line_order::LineOrder;
use super::raw::{EventType, RawEvent, RawProcess, Reading};
use super::registers::Registers;
use super::survey::{Operations, Survey};
use super::{
    elle::{self, Transactions},
    independent,
    sessions::{self, Listing},
    workloads,
};
use crate::borrowed::{AnswerRef, EventRef, OperationRef, OutcomeRef, WhatRef};
use crate::client_ids::{client_id, further_id};
use crate::error::MalformedReason;
use crate::event::{ClientId, Event, Process};
use crate::fault::FaultEvent;
use crate::open_operation::OpenOperation;
use crate::operation::{Answer, Operation};
use crate::order::TIME_NS_MAX;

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
    conventions: Conventions,
    pub(super) survey: Survey,
    pub(super) clock: Clock,
    /// Set if the lines are taken as real time without the user's word.
    line_order: Option<LineOrder>,
    pub(super) registers: Registers,
    pub(super) transactions: Transactions,
    clients: HashMap<ClientId, Client, FxBuildHasher>,
    named: HashMap<Vec<u8>, ClientId, FxBuildHasher>,
    /// True once a client had a second operation.
    has_sessions: bool,
    /// The response to the last transaction.
    committed: Answer,
    delivery: Delivery,
}

#[derive(Default)]
struct Client {
    is_open: bool,
    last: LastEvent,
    /// The earliest time of an invocation that is made up.
    idle_ns: u64,
    operation: OpenOperation,
    transaction: Option<Operation>,
    /// The invocation of an open read whose key is not known yet.
    keyless_read: Option<Box<RawEvent>>,
}

impl Client {
    fn open(&self) -> Option<OperationRef<'_>> {
        let transaction = self.transaction.as_ref().map(OperationRef::Other);
        transaction.or_else(|| self.operation.get()).filter(|_| self.is_open)
    }
}

/// Numbers the events and passes them on.
#[derive(Default)]
struct Delivery {
    next_index: u64,
    /// True if single operations become transactions.
    wraps_operations: bool,
}

impl Delivery {
    #[inline]
    fn deliver<E>(
        &mut self,
        (raw, process, time_ns): (&RawEvent, Process, u64),
        what: WhatRef<'_>,
        listener: &mut impl FnMut(EventRef<'_>, &RawEvent) -> Result<(), E>,
    ) -> Result<(), Stop<E>> {
        let index = self.next_index;
        self.next_index += 1;
        let has_failed = matches!(what, WhatRef::Complete(_, OutcomeRef::Fail | OutcomeRef::Info));
        let error = raw.error.as_deref().filter(|_| has_failed);
        let what = match what {
            WhatRef::Invoke(it) if self.wraps_operations => sessions::as_transaction(it, None)?,
            WhatRef::Complete(it, outcome) if self.wraps_operations => {
                sessions::as_transaction(it, Some(outcome))?
            }
            _ => {
                let event = EventRef { index, time_ns, process, what, error };
                return listener(event, raw).map_err(Stop::Listener);
            }
        };
        let error = error.map(str::to_owned);
        let event = Event { index, time_ns, process, what, error, attempts: Vec::new() };
        listener(event.borrowed(), raw).map_err(Stop::Listener)
    }
}

impl Converter {
    pub(super) fn new(mut reading: Reading, survey: Survey, conventions: Conventions) -> Self {
        if let Some(nil_reads) = conventions.nil_reads {
            reading.nil_is_absence = nil_reads == NilReads::Absent;
        }
        if let Some(failed_cas) = conventions.failed_cas {
            reading.failed_cas_observes = failed_cas == FailedCas::Mismatch;
        }
        let order = conventions.order.or((!reading.has_times).then_some(OrderSource::Lines));
        let clock = Clock::new(survey.times, order);
        let trusts_lines =
            conventions.order.is_none() && !clock.has_times() && !survey.lacks_invocations;
        let mut converter = Self {
            reading,
            conventions,
            survey,
            clock,
            line_order: trusts_lines.then(LineOrder::default),
            registers: Registers::default(),
            transactions: Transactions::default(),
            clients: HashMap::default(),
            named: HashMap::default(),
            has_sessions: false,
            committed: Answer::Committed(Box::default()),
            delivery: Delivery::default(),
        };
        converter.registers.values.is_literal = conventions.literal_values;
        converter.registers.values.empty_is_nil =
            survey.empty_is_absence && conventions.nil_reads.is_none();
        converter.transactions.values.is_literal = conventions.literal_values;
        converter.delivery.wraps_operations = converter.lacks_real_time()
            && !matches!(survey.operations, Operations::Transactions(_));
        converter
    }

    /// Returns true if only the operations of each client are ordered.
    pub(super) fn lacks_real_time(&self) -> bool {
        match (self.conventions.order, self.survey.listing) {
            (Some(order), _) => order == OrderSource::Sessions,
            (None, Some(Listing::BySession)) => true,
            (None, Some(Listing::Trivial)) => {
                matches!(self.survey.operations, Operations::Transactions(_))
            }
            (None, Some(Listing::Interleaved) | None) => false,
        }
    }

    /// Passes the events of a raw event to the listener, each with the raw event that it comes
    /// from: none for a remark, two for a completion that stands for a whole operation.
    pub(super) fn convert<E>(
        &mut self,
        raw: &RawEvent,
        listener: &mut impl FnMut(EventRef<'_>, &RawEvent) -> Result<(), E>,
    ) -> Result<(), Stop<E>> {
        if raw.process == RawProcess::Missing && raw.kind == EventType::Info && raw.f.is_empty() {
            return Ok(());
        }
        let Some(id) = self.client_id(raw)? else { return self.fault(raw, listener) };
        self.line_order.as_mut().map_or(Ok(()), |it| it.check(raw))?;
        let is_whole = self.survey.lacks_invocations
            && self.clients.get(&id).is_none_or(|client| !client.is_open)
            && (raw.kind != EventType::Info || raw.is_known() && !raw.value().is_nil());
        if raw.kind == EventType::Invoke || is_whole {
            self.invoke(id, raw, listener)?;
        }
        if raw.kind == EventType::Invoke { Ok(()) } else { self.complete(id, raw, listener) }
    }

    fn fault<E>(
        &mut self,
        raw: &RawEvent,
        listener: &mut impl FnMut(EventRef<'_>, &RawEvent) -> Result<(), E>,
    ) -> Result<(), Stop<E>> {
        if let Some(line_order) = &mut self.line_order {
            line_order.observe_fault(raw);
        }
        let value = Some(raw.value()).filter(|it| !it.is_nil()).map(|it| it.to_string());
        let fault = &FaultEvent::read(raw.f.to_string(), value.into());
        let what = match raw.kind {
            EventType::Invoke => WhatRef::FaultInvoke(fault),
            _ => WhatRef::FaultComplete(fault),
        };
        self.delivery.deliver((raw, Process::Nemesis, self.clock.of_fault(raw)?), what, listener)
    }

    fn invoke<E>(
        &mut self,
        id: ClientId,
        raw: &RawEvent,
        listener: &mut impl FnMut(EventRef<'_>, &RawEvent) -> Result<(), E>,
    ) -> Result<(), Stop<E>> {
        let (client, operations) = (self.clients.entry(id).or_default(), self.survey.operations);
        check_request(raw, operations)?;
        let is_independent = operations == Operations::Independent;
        let lacks_key = is_independent && independent::is_keyless_read(raw);
        if let Operations::Transactions(_) = operations {
            let new = || Operation::Transaction(Box::default());
            if let Operation::Transaction(request) = client.transaction.get_or_insert_with(new) {
                self.transactions.request(raw.value(), request)?;
            }
        } else if lacks_key {
            client.operation.set(OperationRef::Get { key: &[] });
        } else {
            let keyed = independent::split(raw, is_independent)?;
            client.operation.set(self.registers.request(raw, keyed)?);
        }
        let was_open = std::mem::replace(&mut client.is_open, true);
        if was_open && raw.process == RawProcess::Missing {
            let reason = "concurrent operations need a :process".to_owned();
            return Err(MalformedReason::Shape(reason).into());
        }
        self.has_sessions |= client.idle_ns > 0;
        let mut time_ns = client.idle_ns;
        if raw.kind == EventType::Invoke {
            time_ns = self.clock.of_operation(raw, &mut client.last)?;
        }
        client.keyless_read = lacks_key.then(|| Box::new(raw.clone()));
        let request = client.open().filter(|_| !was_open);
        let request = WhatRef::Invoke(request.ok_or(MalformedReason::TwoOpenOperations(id))?);
        if lacks_key {
            return Ok(());
        }
        self.delivery.deliver((raw, Process::Client(id), time_ns), request, listener)
    }

    fn complete<E>(
        &mut self,
        id: ClientId,
        raw: &RawEvent,
        listener: &mut impl FnMut(EventRef<'_>, &RawEvent) -> Result<(), E>,
    ) -> Result<(), Stop<E>> {
        let (client, process) = (self.clients.entry(id).or_default(), Process::Client(id));
        match client.open() {
            Some(open) if names(&raw.f, open) => {}
            _ if raw.kind == EventType::Info => return Ok(()),
            None => return Err(MalformedReason::ReturnWithoutInvoke(id).into()),
            Some(open) => {
                let (returned, open) = (raw.f.to_string(), open.name().to_owned());
                return Err(MalformedReason::OtherOperation { client: id, returned, open }.into());
            }
        }
        let keyed = || independent::split(raw, self.survey.operations == Operations::Independent);
        let invoked_ns = client.last.time_ns;
        let earliest_ns = if self.survey.lacks_invocations { client.idle_ns } else { 0 };
        let time_ns = self.clock.of_operation(raw, &mut client.last)?.max(earliest_ns);
        client.idle_ns = (time_ns + 1).min(TIME_NS_MAX);
        if let Some(invocation) = client.keyless_read.take() {
            // Without a key, the read says nothing.
            if raw.kind != EventType::Ok || independent::is_keyless_read(raw) {
                client.is_open = false;
                return Ok(());
            }
            let request = self.registers.request(raw, keyed()?)?;
            client.operation.set(request);
            let request = WhatRef::Invoke(request);
            self.delivery.deliver((&invocation, process, invoked_ns), request, listener)?;
        }
        let open = client.open().expect("it was open above");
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
        self.delivery.deliver(
            (raw, process, time_ns),
            WhatRef::Complete(open, outcome),
            listener,
        )?;
        client.is_open = false;
        Ok(())
    }

    /// The client of an event; `None` for a fault.
    fn client_id(&mut self, raw: &RawEvent) -> Result<Option<ClientId>, MalformedReason> {
        // Dropping a client's unknown operation as a fault could drop a write.
        let may_be_client = !raw.name().is_nil() && !self.named.is_empty();
        let id = match raw.process {
            _ if may_be_client && raw.kind != EventType::Info && !raw.is_known() => {
                return Err(workloads::of_operation(raw, None));
            }
            _ if !raw.is_client_s() => return Ok(None),
            RawProcess::Number(process) => {
                client_id(process).ok_or_else(|| format!("{process} is not a client ID"))
            }
            RawProcess::Named => {
                self.named_client(raw).ok_or_else(|| "too many clients".to_owned())
            }
            // Lone completions are concurrent. Invocations must alternate with their completions.
            RawProcess::Missing => {
                let operations = self.delivery.next_index / 2;
                further_id(0, if self.survey.lacks_invocations { operations } else { 0 })
                    .filter(|_| self.survey.lacks_processes)
                    .ok_or_else(|| "an event needs a :process".to_owned())
            }
        };
        id.map(Some).map_err(MalformedReason::Shape)
    }

    /// Named clients are numbered as they appear, after the file's own numbers.
    fn named_client(&mut self, raw: &RawEvent) -> Option<ClientId> {
        let name = raw.name().word().map_or_else(|| raw.name().text(), Vec::from);
        let next = further_id(self.survey.free_number + self.named.len() as u64, 1)?;
        Some(*self.named.entry(name).or_insert(next))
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
        Operations::SeeminglyPlain | Operations::PerhapsIndependent if raw.is_read() => {
            independent::check_plain_read(raw)
        }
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
