//! The trait [`Observer`]: the steps of a run at which evidence can be gathered.
//!
//! An observer stores its evidence with `Recording::note`, as a record of the crate `evidence`.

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

/// The steps of an observer, in their order. After an error or a second signal it is only dropped,
/// which must end its tasks.
pub(super) trait Observer<'a>: Send + Sync {
    /// Runs from before the load until all observers have settled.
    fn background(&self) -> BoxFuture<'_, Infallible> {
        pending().boxed()
    }

    /// Before the load, prepares a client that runs until the signal.
    fn client(&self, _stop: watch::Receiver<bool>) -> Step<'a, Option<Client<'a>>> {
        ok(None).boxed()
    }

    /// The faults are healed, and the final reads are over.
    fn settled(&self, _is_healthy: bool) -> BoxFuture<'_, ()> {
        ready(()).boxed()
    }

    /// The background work is no longer polled, and is dropped next.
    fn stop(&self) {}

    /// What it changed in the cluster and could not undo, in sentences.
    fn left_behind(&self) -> Vec<String> {
        Vec::new()
    }

    /// Completes its evidence.
    fn finish(self: Box<Self>) -> Step<'a> {
        ok(()).boxed()
    }
}
