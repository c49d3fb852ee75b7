//! Transactions as TiKV has them: Percolator's two phases, with pessimistic locks, asynchronous and
//! one-phase commit.
//!
//! In: transactional requests at a region's leader. Out: mutations of the families default, lock
//! and write for the region's log, and answers. A transaction's primary key alone decides whether
//! it is committed; the others follow it, by its own client or by whoever meets their locks.
//! Invariants:
//! - a reader at a timestamp sees the newest version committed at or before it, and none is
//!   committed there afterwards;
//! - of two transactions that write the same key, one begins after the other was committed;
//! - a transaction that was rolled back on a key is never committed there, nor the other way round.

mod collection;
pub mod commands;
mod ending;
mod errors;
mod evaluation;
pub mod inspection;
mod latches;
mod pessimistic;
mod prewrite;
pub mod records;
mod snapshots;
mod status;
mod waits;

pub use proto::keys;
