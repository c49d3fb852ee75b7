//! How each [kind of run](plan::kind) is driven.
//!
//! A kind with keys and clients of its own implements [`Driver`]. One that runs the configured
//! workload implements [`activity::Activity`] instead, and gets the load, the observers and the
//! final reads from `concurrent`.

mod activity;
mod admin;
mod client;
mod concurrent;
mod interleavings;
mod keys;
mod raft_faults;
mod raw_sequences;
mod scenario;
mod scheduler;

use crate::{RunError, recording::fail_fast::FailFast, stage::session::Session};
use futures::future::BoxFuture;
use plan::{Plan, RunKind};

/// Ends with the failures of healing, in sentences.
type Driving<'a> = BoxFuture<'a, Result<Vec<String>, RunError>>;

pub(crate) trait Driver: Sync {
    /// Does everything between the history's header and its end. `fail_fast` follows the workload's
    /// operations if the run ends at its first violation.
    fn drive<'a>(&'a self, session: &'a Session<'a>, fail_fast: Option<FailFast>) -> Driving<'a>;
}

pub(crate) fn driver(plan: &Plan) -> Box<dyn Driver + Send> {
    match &plan.kind {
        RunKind::Workload | RunKind::StandardTest(_) => Box::new(activity::Schedule),
        RunKind::Scenario(it) => Box::new(it.clone()),
        RunKind::Interleavings(it) => Box::new(it.clone()),
        RunKind::RawSequences(it) => Box::new(it.clone()),
        RunKind::Admin(it) => Box::new(it.clone()),
        RunKind::RaftFaults(it) => Box::new(it.clone()),
    }
}
