//! The trait [`Observer`]: the steps of a run at which evidence can be gathered.
//!
//! An *observer* is a task besides the workload's clients, which gathers evidence for the checks.
//! It stores that with `Recording::note`, as a record of the crate `evidence`. The *load* is the
//! initial write of the workload's keys, before any fault.

use crate::RunError;
use futures::{
    FutureExt,
    future::{BoxFuture, ok, pending, ready},
};
use std::convert::Infallible;
use tokio::sync::watch;

/// A step that can end the run with an error.
pub(super) type Step<'a, T = ()> = BoxFuture<'a, Result<T, RunError>>;
/// Runs alongside the workload's clients.
pub(super) type Client<'a> = BoxFuture<'a, ()>;

/// The steps of an observer, in their order. Each does nothing by default.
///
/// After an error or a second Ctrl-C, the remaining steps are skipped and the observer is dropped.
/// Dropping it must therefore end its tasks.
pub(super) trait Observer<'a>: Send + Sync {
    /// Runs from before the load until `settled` has returned for all observers.
    fn background(&self) -> BoxFuture<'_, Infallible> {
        pending().boxed()
    }

    /// Called before the load. Prepares a client of the observer's own, which runs alongside the
    /// workload's until `stop` becomes true.
    fn client(&self, _stop: watch::Receiver<bool>) -> Step<'a, Option<Client<'a>>> {
        ok(None).boxed()
    }

    /// Called once the faults are healed and the final reads are over. `is_healthy` tells whether
    /// the cluster has recovered.
    fn settled(&self, _is_healthy: bool) -> BoxFuture<'_, ()> {
        ready(()).boxed()
    }

    /// Called when the future of `background` is no longer polled, just before it is dropped.
    fn stop(&self) {}

    /// What it changed in the cluster and could not undo, in sentences.
    fn left_behind(&self) -> Vec<String> {
        Vec::new()
    }

    /// Called last, to record any remaining evidence.
    fn finish(self: Box<Self>) -> Step<'a> {
        ok(()).boxed()
    }
}
