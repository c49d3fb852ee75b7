//! Checks that a cluster keeps serving and repairs itself.
//!
//! A run records [`Observation`]s: the servers' [`Timing`], each time in which a region served no
//! write, and each wait after healing. The [`Checker`] reads them with the faults from the history.
//! `impairments` says which stores were affected when, `outages` how long a region had to serve and
//! did not, and `timing` derives the bounds. `starvation` says when an exceeded bound proves
//! nothing, and `gaps` which checks have no result. `pd` checks PD's failover, and `service` the
//! user's bounds on throughput and latency. `context` says which stalls an exit explains, and
//! `bound_results` whether each bound passed, failed or was not tested.
//!
//! This crate has no socket, clock or file.

mod bound_results;
mod checker;
mod conditions;
mod context;
mod eviction;
mod exceeded;
mod fault_span;
mod fault_times;
mod gaps;
mod impairments;
mod intervals;
mod migrate;
mod observation;
mod outages;
mod pd;
mod result;
mod service;
mod service_level;
mod starvation;
mod stretch;
#[cfg(test)]
mod tests;
mod times;
mod timing;
mod violation;
mod watched;

pub use checker::{Checker, FailureStreak, MissedFailover};
pub use conditions::Conditions;
pub use context::{Absence, Context};
pub use eviction::Eviction;
pub use exceeded::{Examined, Exceeded};
pub use fault_span::FaultSpan;
pub use gaps::Gap;
pub use observation::{Degraded, FAILOVER_MAX, Observation, Outage, Setup, Unchecked, Wait};
pub use result::{FaultTimes, Liveness, Spread};
pub use service::Series;
pub use service_level::{
    limits::{ServiceBounds, ServiceLimit},
    measured::{FaultService, Level, Relapses},
    sample::Sample,
};
pub use timing::{Bound, Check, Timing};
pub use violation::Violation;
