//! The embedded cluster: a small TiKV of stores and a PD that speaks TiKV's wire protocol over real
//! Raft.
//!
//! In: the configurations of one process ([`pd::PdConfig`], [`store::StoreConfig`]). Out: a process
//! that serves. Node logic is sans-IO, `step(now, input) -> outputs`, without clock, socket, file,
//! thread or randomness inside; the drivers provide those. This crate knows nothing of clients,
//! histories or faults.

pub mod pd;
pub mod process;
#[allow(
    clippy::disallowed_types,
    clippy::disallowed_methods,
    reason = "the one source of time of real processes"
)]
pub mod process_clock;
pub mod simulation;
pub mod store;
