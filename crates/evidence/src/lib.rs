//! What a run records for the checks besides operations and faults, as types.
//!
//! `run` writes these types into `history.jsonl`, and `judge` reads them back. This crate owns their
//! stored form, and knows nothing of clusters or verdicts.
//!
//! - [`Header`] is the first line: what the run is, and each [`Promise`] of evidence that it makes.
//! - A [`Record`] is one piece of evidence, stored as a pair of nemesis events. [`records`] has them
//!   all, and [`read`] finds them in a history.
//! - [`migrate`] converts what earlier releases wrote. [`read`] and [`Header::read`] call it.
//! - [`outages`], [`audit_limits`] and [`known_bugs`] have the rules that a run and its checks share.
//!
//! A *promise* is a field of the history's header which declares that the run will record some
//! evidence. A history that lacks promised evidence is never valid. The *audit* is the comparison,
//! at the end of a run, of PD's metadata with what the stores hold.

pub mod audit_limits;
pub mod header;
pub mod known_bugs;
pub mod migrate;
pub mod named;
pub mod outages;
mod quoting;
mod reading;
mod record;
pub mod records;

pub use header::{Field, Header};
pub use quoting::quoted;
pub use reading::{MalformedRecord, read};
pub use record::{Promise, Record};
