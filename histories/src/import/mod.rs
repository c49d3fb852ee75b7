//! Histories of other projects: Jepsen's EDN and JSON, the text logs of Jepsen, Knossos and Porcupine,
//! tipocket's lines, etcd's operations.
//!
//! In: a file's bytes, streamed. Out: events in our own form, checked against the same rules, or the line and
//! the reason of an error; and the place of each event in the file. `etcd` has times and keys of
//! its own, and describes their conversion itself. Facts that the other files lack are filled in:
//!
//! - Events are ordered by their times, or else by their lines (`clock`). Completions that are
//!   listed client by client have only each client's order (`sessions`).
//! - There is one register, the key [`REGISTER`], unless an event names a `:key` or the values are
//!   pairs of a key and a value (`independent`).
//! - A list of micro-operations is a transaction, as Elle has them (`elle`).
//! - `:read`/`:get`, `:write`/`:put`, `:delete` and `:cas` with `[expected new]` are known; any
//!   other operation of a client is refused. Values keep their type (`spelling`); `nil` is absence.
//! - A read of `nil` asserts nothing in EDN (as Knossos reads it), and saw absence elsewhere. A
//!   failed CAS is left out, except in a text log (as Porcupine reads it), where one that failed
//!   without an error saw another value than it expected.
//!   A CAS that failed with an error was not applied,
//!   and saw nothing.
//! - Porcupine's key-value logs read `""` from a key that was never written, so there it is absence.
//! - A named process is a client if it has these operations; its other events are faults. An
//!   `:info` of a process that has nothing open, or about another operation than the open one, is
//!   a remark and is skipped.

mod clock;
mod conventions;
mod convert;
pub(crate) mod edn_history;
mod elle;
mod etcd;
mod etcd_record;
mod etcd_revisions;
mod importer;
mod independent;
mod initial_state;
mod line_order;
mod positions;
mod raw;
mod registers;
mod sessions;
mod spelling;
mod survey;
pub(crate) mod text_log;
mod time_fields;
mod timed;
pub(crate) mod tipocket;
mod workloads;

pub use conventions::{Assumed, Conventions, FailedCas, NilReads, OrderSource};
pub use edn_history::{read_edn, read_json};
pub use etcd::read_etcd;
pub(crate) use etcd::read_etcd_files;
pub(crate) use importer::Importer;
pub use positions::{FilePosition, FilePositions};
pub use text_log::read_text_log;
pub use tipocket::read_tipocket;

use crate::edn::{Dialect, Kind, Parser, Tape};
use crate::error::ReadError;
use crate::event::{ClientId, Event};
use crate::operation::Value;

/// The key of a history that has only one register.
pub const REGISTER: &str = "register";

/// The client that stands for the initial state: its puts are no requests of the history. The number
/// is the largest that every JSON reader keeps exact.
pub const INITIAL_CLIENT: ClientId = (1 << 53) - 1;

/// A response that its own format rules out, for a reason that events cannot express.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ImpossibleResponse {
    /// The index of the event that invoked it, or of the next event if the operation was skipped.
    pub event: u64,
    /// The client, by its number in the file.
    pub client: i64,
    /// The time of the response, on the clock of the events.
    pub finish_ns: u64,
    /// A sentence that says why it is impossible.
    pub sentence: String,
}

/// The result of reading a file.
#[derive(Debug, Default)]
pub struct Imported {
    /// The events; an error is the last.
    pub events: Vec<Result<Event, ReadError>>,
    /// The place in the file of the event of each index.
    pub(crate) places: Vec<FilePosition>,
    /// The parts left out, in words; empty = nothing.
    pub left_out: Vec<String>,
}

/// The bytes of the value that a text stands for in EDN, however it is spelled there; `None` for
/// nil. A text that is not one value stands for itself.
pub(crate) fn value_of(text: &str) -> Option<Value> {
    let (mut parser, mut tape) = (Parser::new(text.as_bytes(), Dialect::Edn), Tape::default());
    match (parser.value(&mut tape), parser.peek()) {
        (Ok(id), Ok(None)) if tape.get(id).kind() != Kind::Symbol => {
            let mut bytes = Vec::new();
            spelling::Spelling::default().write(tape.get(id), &mut bytes).then_some(bytes)
        }
        _ => Some(text.as_bytes().to_vec()),
    }
}
