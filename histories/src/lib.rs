//! Facts about a run: operations, events, faults, and the files that hold them.
//!
//! In: the actions of clients and the nemesis. Out: `history.jsonl`, and histories read back from
//! it or imported. This crate knows nothing of verdicts, of a network, or of TiKV.
//!
//! - [`Recorder`] appends events to a file during a run, from many threads, without making them
//!   wait for the disk.
//! - [`jsonl`] is the format: its specification, [`jsonl::Writer`] and [`jsonl::Reader`].
//! - [`source`] opens a history in any format that we read, [`import`] reads those of other
//!   projects, [`export`] writes one.
//! - [`plain_file`] opens files found in a run directory, which may be somebody else's.
//! - [`order`] holds the rules every history obeys, in any format.
//! - [`Shard`] is a part of a history's keys, or of other work, for one of several machines.

mod beginning;
mod borrowed;
mod client_ids;
pub mod cluster_sample;
mod compressed;
mod edn;
pub mod error;
pub mod event;
pub mod export;
pub mod fault;
mod folder;
pub mod import;
pub mod json_numbers;
mod json_values;
pub mod jsonl;
mod limits;
pub mod log_fields;
mod open_operation;
pub mod operation;
pub mod order;
mod peeked;
pub mod plain_file;
mod recorder;
mod shard;
pub mod source;
mod text;
mod torn_end;
mod touched_keys;
pub mod transaction;
mod window;

pub use borrowed::{AnswerRef, EventRef, OperationRef, OutcomeRef, WhatRef};
pub use client_ids::number_in_file;
pub use compressed::decompressed;
pub use error::{MalformedReason, ReadError};
pub use event::{Attempt, ClientId, Event, Header, Outcome, Process, What};
pub use fault::{FaultEvent, FaultStep, StepKind};
pub use open_operation::OpenOperation;
pub use operation::{Answer, Key, Operation, Value};
pub use recorder::{RecordError, RecordedEvent, Recorder, RecorderHandle, RecorderOptions};
pub use shard::Shard;
pub use source::{Format, ReadOptions, Source};
pub use transaction::{Committed, Isolation, Mode, Scan, Seen, Step, Transaction};
