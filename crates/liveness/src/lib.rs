//! Checks that a cluster keeps serving and repairs itself.
//!
//! A run records [`Observation`]s: the servers' [`Timing`], each time in which a region served no
//! write, and each wait after healing. The [`Checker`] reads them with the faults from the history.
//! `impairments` says which stores were affected when, `outages` how long a region had to serve and
//! did not, and `timing` derives the bounds.
//!
//! This crate has no socket, clock or file.

mod checker;
mod impairments;
mod observation;
mod outages;
mod result;
#[cfg(test)]
mod tests;
mod timing;

pub use checker::Checker;
pub use observation::{Conditions, Degraded, Observation, Outage, Setup, Wait};
pub use result::{FaultTimes, Liveness, Spread, Violation};
pub use timing::{Bound, Check, Timing, seconds};
