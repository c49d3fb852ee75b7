//! `history.jsonl`, format version 2: UTF-8, one JSON object a line, written and read here.
//! Version 1 is the same without `txn`; it is read, and means what it always meant.
//!
//! # Specification
//!
//! **Line 1, the header**: `{"format":"jepsen-tikv history","version":2, …}` with free further
//! fields (target, client, seed, plan hash, tool version).
//!
//! **Every other line, an event** with these fields, in this order when we write; any order when we
//! read. Unknown fields are ignored, an unknown `type` or (of a client) `f` is refused.
//!
//! | field | what it holds |
//! |---|---|
//! | `index` | 0, 1, 2 … in the order of recording |
//! | `time` | nanoseconds since the run's start from one monotonic clock; authoritative; within one client never backwards, across clients it may run behind the index |
//! | `process` | a client's id, an integer, a new one after `info`; or `"nemesis"` |
//! | `type` | `invoke`, `ok`, `fail` (certainly not applied), `info` (unknown) |
//! | `f` | the operation, or the fault's name |
//! | `key` | of get, put, delete, cas; else `null` |
//! | `value` | the arguments at `invoke`, `fail` and `info`; the answer at `ok`; see below |
//! | `error` | text, where something went wrong |
//! | `attempts` | `[{"store":n,"region":n,"begin":ns,"end":ns,"error":text}, …]` where the client records them |
//!
//! A client has at most one open operation. An `invoke` without a completion counts as `info`. The
//! nemesis writes `invoke` when a fault begins and `info` when a step of it has ended; its faults
//! overlap.
//!
//! Keys and values are strings; bytes that are not UTF-8 are `{"hex":"00ff"}`. Absent is `null`.
//!
//! | `f` | `value` at invoke | `value` at ok |
//! |---|---|---|
//! | `get` | null | the value or null |
//! | `put` | the new value (with TTL: `{"put":…,"ttl_s":n}`) | the same |
//! | `delete` | null | null |
//! | `cas` | `{"expected":v or null,"new":v}` | the same with `"swapped":bool,"previous":v or null`; an imported CAS that failed without saying what it saw has no `previous` |
//! | `batch-get` | keys | `[[key, value or null], …]` |
//! | `batch-put`, `batch-delete` | `[[key, value], …]`, keys | the same |
//! | `scan` | `{"start":k,"end":k or null,"limit":n,"reverse":bool,"key_only":bool}` | `[[key, value], …]`; key-only: `[key, …]` |
//! | `delete-range` | `{"start":k,"end":k or null}` | null |
//! | `txn` | `{"mode":m,"isolation":"snapshot","steps":[[name, key, content], …]}` | the same with what the reads saw, and `"start_ts":n,"commit_ts":n,"for_update_ts":n` where they are known |
//! | a fault ([names and fields](crate::fault)) | whom: stores by id, address, PID, role; how long | what was seen of it; of each store that was signalled `signalled_ns`, when (the event's own `time` is when that was confirmed) |
//!
//! A `txn` is a transaction: all of its steps took effect, or none. Its mode is `optimistic` or
//! `pessimistic`; or `{"stale":ms}` if it only reads, as of a timestamp (`start_ts`) that lies at
//! most so many milliseconds before it began; or `latest` if it is one `r` at the maximum
//! timestamp. `ok` means that it committed, `fail` that it certainly did not. Its steps:
//!
//! | step | what it does | content at `ok` |
//! |---|---|---|
//! | `["r", key, null]` | reads the state at the start | a value, a list `[v, …]`, or null |
//! | `["r-locked", key, null]` | reads and locks; if pessimistic, the newest state | the same |
//! | `["w", key, value]` | writes | the same as at `invoke` |
//! | `["append", key, value]` | appends to a list | the same as at `invoke` |
//! | `["delete", key, null]` | removes | null |
//! | `["scan", start, {"end":k,"limit":n,"reverse":bool}]` | reads a range at the start; limit 0 and an empty end are unbounded | the same with `"pairs":[[key, value], …]` |
//! | `["insert", key, value]` | writes a key that has no value | the same as at `invoke` |
//! | `["assert-absent", key, null]` | commits only if the key had no value at the start | null |
//! | `["w-unlocked", key, value]` | writes without a pessimistic lock | the same as at `invoke` |
//! | `["lock", key, null]` | locks without reading | null |
//!
//! A key that has values has no lists. `start_ts` is the timestamp of the snapshot, `commit_ts`
//! that of the writes; a transaction that neither wrote nor locked has none.
//!
//! A long history is cut into [segments], files that are one history when concatenated. A header
//! with the field `follows` between two events says only that the next segment begins.
//!
//! Empty lines are skipped. A history that was reformatted (`jq .`, an array) is read as well, by
//! [`source`](crate::source).
//!
//! A reader may meet a file whose writer was killed: everything up to the last newline is whole;
//! the rest is [`ReadError::TornTail`](crate::ReadError::TornTail).

pub mod exchange;
mod line;
mod open;
mod plain_line;
mod read;
pub mod segments;
mod shapes;
mod stream;
mod transactions;
mod values;
mod write;

pub use crate::text::Text;
pub use open::{Position, open, text};
pub(crate) use open::{open_bytes, open_found};
pub use read::Reader;
pub(crate) use values::ValueReader;
pub use write::{Writer, event_line};

/// The value of the header's `format`.
pub(crate) const FORMAT: &str = "jepsen-tikv history";
/// The version that is written. It is read, and so are all earlier ones.
pub(crate) const VERSION: u64 = 2;
