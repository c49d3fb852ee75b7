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
mod ending;
pub mod errors;
pub mod evaluation;
pub mod inspection;
mod latches;
pub mod pending;
mod pessimistic;
mod prewrite;
pub mod records;
pub mod snapshots;
mod status;

pub use proto::keys;
