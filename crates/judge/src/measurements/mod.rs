//! What a history shows of its run: faults, traffic, exits and the like. Nothing here is a finding.
//!
//! Most modules have a *finder*, which takes the events in order and returns one measurement.
//! It is part of an `EventReader`: of `pipeline::measuring`, or of the one check that needs it.

pub mod clock_drift;
pub mod crashes;
pub mod ended_early;
pub mod ended_processes;
pub mod endless_calls;
pub mod experiment;
pub mod fault_effect;
pub mod faults_seen;
pub mod foreign_faults;
pub(crate) mod internals;
pub mod key_count;
pub mod leaders_under_faults;
pub(crate) mod modes;
pub mod not_whole;
pub mod recovery;
pub mod region_service;
pub mod timestamps;
pub mod traffic;
pub mod transaction_evidence;
pub mod transactions;
