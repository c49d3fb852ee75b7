//! One event as EDN, JSON, text logs and tipocket have it, before its value is interpreted.

use std::borrow::Cow;

use super::elle;
use crate::edn::{Edn, NodeId, Tape};
use crate::error::{MalformedReason, ReadError, excerpt};
use crate::order;

/// The reason against an operation of a process that is no number.
pub(super) const NO_CLIENT: &str =
    "a client must be a number; other processes can only report faults";

/// The points on which the formats differ.
#[derive(Debug, Clone, Copy)]
pub(super) struct Reading {
    /// A read of `nil` saw absence; otherwise it asserts nothing.
    pub(super) nil_is_absence: bool,
    /// A CAS that failed without an error saw another value than it expected; otherwise it is left
    /// out.
    pub(super) failed_cas_observes: bool,
    /// A file may consist of completions only.
    pub(super) may_lack_invocations: bool,
}

/// An event's `:type`.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(super) enum EventType {
    Invoke,
    Ok,
    Fail,
    #[default]
    Info,
}

/// An event's `:process`.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(super) enum RawProcess {
    Number(i128),
    /// The nemesis, under any name.
    #[default]
    Named,
    Missing,
}

/// An event. Its values are on its own tape, which the next event reuses.
#[derive(Debug, Clone, Default)]
pub(super) struct RawEvent {
    pub(super) tape: Tape,
    pub(super) line: u64,
    pub(super) process: RawProcess,
    pub(super) kind: EventType,
    pub(super) f: Cow<'static, str>,
    pub(super) key: NodeId,
    pub(super) value: NodeId,
    pub(super) has_error: bool,
    pub(super) index: NodeId,
    pub(super) time: NodeId,
    /// The time in nanoseconds, if the file has one in that unit.
    pub(super) time_ns: Option<u64>,
}

impl EventType {
    pub(super) fn named(name: &[u8]) -> Result<Self, MalformedReason> {
        match name {
            b"invoke" => Ok(Self::Invoke),
            b"ok" => Ok(Self::Ok),
            b"fail" => Ok(Self::Fail),
            b"info" => Ok(Self::Info),
            other => Err(MalformedReason::UnknownType(excerpt(other))),
        }
    }
}

impl RawEvent {
    /// Makes this an empty event of a line.
    pub(super) fn reset(&mut self, line: u64) {
        self.tape.clear();
        (self.line, self.process, self.kind) = (line, RawProcess::Named, EventType::Info);
        [self.key, self.value, self.index, self.time] = [NodeId::default(); 4];
        (self.f, self.has_error, self.time_ns) = (Cow::Borrowed(""), false, None);
    }

    /// Names the operation by its `:f`. Transactions are recognised by their value instead, because
    /// some workloads call them `:read` and `:write`.
    pub(super) fn set_f(&mut self, f: NodeId) {
        let name = self.tape.get(f).word().unwrap_or_default();
        self.f = match known(name) {
            Some(elle::TXN) => elle::TXN.into(),
            _ if self.process != RawProcess::Named && elle::is_transaction(self.value()) => {
                elle::TXN.into()
            }
            Some(known) => known.into(),
            None => excerpt(name).into(),
        };
    }

    /// Takes the time from a number. Jepsen writes -1 where there is none.
    pub(super) fn set_time(&mut self, id: NodeId) -> Result<(), MalformedReason> {
        let time = self.tape.get(id);
        self.time = id;
        self.time_ns = unsigned(time.atom());
        match self.time_ns {
            Some(time_ns) => order::time(time_ns),
            None if time.atom() == b"-1" => Ok(()),
            None => Err(MalformedReason::Shape(
                if time.atom().iter().all(|it| it.is_ascii_digit() || *it == b'-') {
                    format!(
                        "the time {time} is negative or too large: it counts nanoseconds from the test's start"
                    )
                } else {
                    format!("the :time {time} is not an integer number of nanoseconds")
                },
            )),
        }
    }

    pub(super) fn key(&self) -> Option<Edn<'_>> {
        Some(self.tape.get(self.key)).filter(|key| !key.is_nil())
    }

    pub(super) fn value(&self) -> Edn<'_> {
        self.tape.get(self.value)
    }

    /// Returns true for an operation of a client. Other events of a negative process are faults.
    pub(super) fn is_client_s(&self) -> bool {
        match self.process {
            RawProcess::Number(process) => process >= 0 || self.is_known(),
            RawProcess::Missing => true,
            RawProcess::Named => false,
        }
    }

    /// Returns true if clients have operations of this name.
    pub(super) fn is_known(&self) -> bool {
        known(self.f.as_bytes()).is_some()
    }

    pub(super) fn is_read(&self) -> bool {
        matches!(&*self.f, "read" | "get")
    }

    pub(super) fn malformed(&self, reason: MalformedReason) -> ReadError {
        ReadError::Malformed { line: self.line, reason }
    }
}

fn known(f: &[u8]) -> Option<&'static str> {
    Some(match f {
        b"read" => "read",
        b"get" => "get",
        b"write" => "write",
        b"put" => "put",
        b"delete" => "delete",
        b"cas" => "cas",
        b"txn" => elle::TXN,
        _ => return None,
    })
}

/// Parses decimal digits.
pub(super) fn unsigned(digits: &[u8]) -> Option<u64> {
    let digit = |number: u64, byte: &u8| {
        let digit = byte.is_ascii_digit().then(|| u64::from(byte - b'0'))?;
        number.checked_mul(10)?.checked_add(digit)
    };
    digits.iter().try_fold(0, digit).filter(|_| !digits.is_empty())
}
