//! The reason that a file is not read as a history: [`ReadError`], each variant one clear sentence
//! with a line number.
//!
//! In: the findings of the readers. Out: an error that the caller shows unchanged. A malformed
//! history is an error and never a verdict. This file does not know which format was read.

use std::io;

use crate::client_ids::number_in_file;
use crate::event::ClientId;

/// The reason that a history could not be read.
#[derive(Debug, thiserror::Error)]
pub enum ReadError {
    /// The file could not be opened or read.
    #[error("cannot read the history: {0}")]
    Io(#[source] io::Error),
    /// The file is not a history.
    #[error("not a history: {reason}")]
    Foreign {
        /// The expected content, and the actual one.
        reason: String,
    },
    /// The file is compressed, and damaged or without its end.
    #[error("cannot read the history: {reason}")]
    Damaged {
        /// The compression and the damage.
        reason: String,
    },
    /// The format is ours, the version is not.
    #[error("history format version {found} is not supported (this build reads versions 1 and 2)")]
    Version {
        /// The version that the header names.
        found: u64,
    },
    /// The last line is incomplete: the writer was killed in the middle of it. Every event before
    /// it was read, and the caller decides whether they are worth anything without the rest.
    #[error(
        "line {line}: the history ends in the middle of a line (its writer was killed, or the copy is incomplete)"
    )]
    TornTail {
        /// The line that is torn, counted from 1.
        line: u64,
    },
    /// A line breaks the format or a rule that every history obeys.
    #[error("line {line}: {reason}")]
    Malformed {
        /// The line, counted from 1.
        line: u64,
        /// The broken rule.
        reason: MalformedReason,
    },
}

/// The characters of the input that an error quotes at once.
const EXCERPT_MAX: usize = 80;
/// The characters of a whole message. Those of `serde_json` quote their input in full.
const MESSAGE_MAX: usize = 360;

/// The beginning of a part of the input, on one line.
pub(crate) fn excerpt(text: &[u8]) -> String {
    let start = String::from_utf8_lossy(&text[..text.len().min(4 * EXCERPT_MAX + 1)]);
    let mut characters = start.chars().map(|it| if it.is_ascii_whitespace() { ' ' } else { it });
    let excerpt: String = characters.by_ref().take(EXCERPT_MAX).collect();
    if characters.next().is_some() { excerpt + "…" } else { excerpt }
}

/// A message without its middle, if it is long.
pub(crate) fn shortened(error: &ReadError) -> String {
    let message = error.to_string();
    let starts = || message.char_indices().map(|(at, _)| at);
    match (starts().nth(MESSAGE_MAX / 2), starts().nth_back(MESSAGE_MAX / 2)) {
        (Some(head), Some(tail)) if head < tail => {
            format!("{}…{}", &message[..head], &message[tail..])
        }
        _ => message,
    }
}

impl ReadError {
    pub(crate) fn shape(line: u64, reason: String) -> Self {
        Self::Malformed { line, reason: MalformedReason::Shape(reason) }
    }
}

impl From<io::Error> for ReadError {
    /// Damage of a compressed file, and a kind that is not read, are the file's fault. Other errors
    /// are the disk's.
    fn from(error: io::Error) -> Self {
        let reason = error.to_string();
        match error.kind() {
            io::ErrorKind::InvalidData | io::ErrorKind::UnexpectedEof => Self::Damaged { reason },
            io::ErrorKind::Unsupported if error.raw_os_error().is_none() => {
                Self::Foreign { reason }
            }
            _ => Self::Io(error),
        }
    }
}

/// The fault in one line of a history.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub enum MalformedReason {
    /// The line does not parse, or a value has the wrong shape.
    #[error("{0}")]
    Shape(String),
    /// An event's `type` is none of the four.
    #[error("unknown type \"{0}\" (known: invoke, ok, fail, info)")]
    UnknownType(String),
    /// An unknown operation.
    #[error("unknown operation \"{0}\"")]
    UnknownOperation(String),
    /// Indexes must be 0, 1, 2 … .
    #[error("expected index {expected}, found {found}")]
    Index {
        /// The expected index.
        expected: u64,
        /// The index in the file.
        found: u64,
    },
    /// A completion without an open operation.
    #[error("client {} completes an operation that it did not invoke", number_in_file(*.0))]
    ReturnWithoutInvoke(ClientId),
    /// A client invokes while another operation of it is open.
    #[error("client {} invokes an operation while its previous one is still open", number_in_file(*.0))]
    TwoOpenOperations(ClientId),
    /// A client's events must not go back in time.
    #[error(
        "the time of client {} runs backwards, from {before_ns} to {now_ns} ns",
        number_in_file(*client)
    )]
    TimeBackwards {
        /// The client.
        client: ClientId,
        /// The time of its previous event.
        before_ns: u64,
        /// The time of this event.
        now_ns: u64,
    },
    /// A time that is too large to calculate with.
    #[error("the time {0} ns exceeds the maximum (2^63 - 1 ns, 292 years)")]
    TimeTooLarge(u64),
    /// A completion names another operation, key or value than its invocation.
    #[error(
        "client {} completes {returned}, but its open operation is {open}",
        number_in_file(*client)
    )]
    OtherOperation {
        /// The client.
        client: ClientId,
        /// The operation in the completion.
        returned: String,
        /// The invoked operation.
        open: String,
    },
}
