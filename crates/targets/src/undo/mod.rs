//! Undoes what a run has changed, at its end or after the tester was killed.
//!
//! `state` is the record that is written before each change, and `heal` acts on it. `changes` restores
//! an attached cluster's keys, regions and settings, and `leases` ends the faults on its hosts.

pub(crate) mod changes;
pub mod heal;
pub(crate) mod leases;
pub mod state;
pub(crate) mod undo_copy;
