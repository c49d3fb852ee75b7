//! One event as EDN, JSON, text logs and tipocket have it, before its value is interpreted.

use std::borrow::Cow;

use super::elle;
use crate::edn::{Dialect, Edn, NodeId, Tape};
use crate::error::{MalformedReason, ReadError, excerpt};

/// The points on which the formats differ.
#[derive(Debug, Clone, Copy)]
#[expect(clippy::struct_excessive_bools, reason = "they are independent")]
pub(super) struct Reading {
    /// A read of `nil` saw absence; otherwise it asserts nothing.
    pub(super) nil_is_absence: bool,
    /// A CAS that failed without an error saw another value than it expected; otherwise it is left
    /// out.
    pub(super) failed_cas_observes: bool,
    /// A file may consist of completions only.
    pub(super) may_lack_invocations: bool,
    /// Events may have times that order them.
    pub(super) has_times: bool,
    /// Set for EDN and JSON, in which a read of `nil` may also mean that its result is not known.
    pub(super) dialect: Option<Dialect>,
    /// The format defines the order and the initial state, so no flag for them is suggested.
    pub(super) is_fixed: bool,
}

impl Reading {
    /// As Porcupine reads a text log.
    pub(super) const LOG: Self = Self {
        nil_is_absence: true,
        failed_cas_observes: true,
        may_lack_invocations: false,
        has_times: false,
        dialect: None,
        is_fixed: false,
    };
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
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) enum RawProcess {
    Number(i128),
    /// The nemesis, or a client with a name.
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
    /// The name of a process that may be a client.
    pub(super) name: NodeId,
    pub(super) kind: EventType,
    pub(super) f: Cow<'static, str>,
    pub(super) key: NodeId,
    pub(super) value: NodeId,
    pub(super) has_error: bool,
    /// The beginning of the error's text.
    pub(super) error: Option<String>,
    /// True if something beside the value says that the operation had no effect.
    pub(super) is_denied: bool,
    pub(super) index: NodeId,
    pub(super) time: NodeId,
    /// The time at which a text log printed it.
    pub(super) logged_ns: Option<i128>,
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
        [self.name, self.key, self.value, self.index, self.time] = [NodeId::default(); 5];
        (self.f, self.error, self.logged_ns) = (Cow::Borrowed(""), None, None);
        (self.has_error, self.is_denied) = (false, false);
    }

    /// Names the operation by its `:f`. Transactions are recognised by their value instead, because
    /// some workloads call them `:read` and `:write`.
    pub(super) fn set_f(&mut self, f: NodeId) {
        let name = self.tape.get(f).word().unwrap_or_default();
        self.f = match known(name) {
            Some(elle::TXN) => elle::TXN.into(),
            _ if !self.is_nemesis() && elle::is_transaction(self.value()) => elle::TXN.into(),
            Some(known) => known.into(),
            None => excerpt(name).into(),
        };
    }

    /// Takes a process that is not a number. A number in quotes is that number.
    pub(super) fn set_name(&mut self, id: NodeId) {
        let word = self.tape.get(id).word().unwrap_or_default();
        if let Some(number) = unsigned(word) {
            self.process = RawProcess::Number(number.into());
        } else if !word.to_ascii_lowercase().starts_with(b"nemesis") {
            self.name = id;
        }
    }

    pub(super) fn name(&self) -> Edn<'_> {
        self.tape.get(self.name)
    }

    pub(super) fn time(&self) -> Edn<'_> {
        self.tape.get(self.time)
    }

    fn is_nemesis(&self) -> bool {
        self.process == RawProcess::Named && self.name().is_nil()
    }

    pub(super) fn key(&self) -> Option<Edn<'_>> {
        Some(self.tape.get(self.key)).filter(|key| !key.is_nil())
    }

    pub(super) fn value(&self) -> Edn<'_> {
        self.tape.get(self.value)
    }

    /// Returns true for an operation of a client. Other events of a named or negative process, and
    /// other remarks without a process, are faults.
    pub(super) fn is_client_s(&self) -> bool {
        match self.process {
            RawProcess::Number(process) => process >= 0 || self.is_known(),
            RawProcess::Missing => self.kind != EventType::Info || self.is_known(),
            RawProcess::Named => !self.is_nemesis() && self.is_known(),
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
