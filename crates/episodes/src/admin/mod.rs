//! Administration as a workload (docs/admin.md): what an operator changes must survive faults.
//!
//! `listing` reads the servers' pages into a flat view of items. `generate` draws changes of them,
//! with `values` by type, and `routes` makes their requests. An `execution` records a `trace`, which
//! the `model` checks, apart from the `exceptions`. The `search` runs each episode on a new cluster
//! and shrinks its failures; a `round` makes harmless changes alongside a data workload.
//! A search begins with `orders`, on which PD must act.

mod exceptions;
mod execution;
mod finding;
mod generate;
mod known;
mod listing;
mod model;
mod orders;
mod round;
mod routes;
mod search;
mod shrink;
#[cfg(test)]
mod tests;
mod trace;
mod values;

pub use execution::READY_WITHIN;
pub use finding::{AdminFinding, UNPROMISED_LOSS};
pub use known::known_bugs;
pub use orders::{NotGiven, Order, OrderedStores};
pub(crate) use plan::episodes::admin::{Change, Family, Fault, Step};
pub use round::Round;
pub use routes::{Request, Server};
pub use search::{Goal, ORDERS_FROM, run};
pub use trace::{Reply, Trace};

use crate::Trouble;
use std::time::Duration;

/// The value of each item that exists.
type View = std::collections::BTreeMap<String, serde_json::Value>;

/// The HTTP ports of a cluster.
pub trait Servers {
    /// The time since the run began.
    fn elapsed(&self) -> Duration;
    /// Lets this much time pass.
    fn sleep(&mut self, time: Duration);
    /// The status address of each store, in the order of their first start.
    fn stores(&self) -> Vec<String>;
    /// Sends a request once, with a timeout.
    fn send(&mut self, request: &Request) -> Reply;
}

/// A cluster that episodes may destroy.
pub trait Bed {
    /// The HTTP ports of its servers.
    fn servers(&mut self) -> &mut dyn Servers;
    /// The same as [`Servers::elapsed`].
    fn now(&self) -> Duration;
    /// Returns true if another member of PD can become the leader.
    fn has_elections(&self) -> bool;
    /// Makes it a cluster on which no episode has run.
    fn renew(&mut self) -> Result<(), Trouble>;
    /// Sends the requests concurrently during the fault. Fails unless the fault's effect was seen.
    fn perform(
        &mut self,
        all: &[Request],
        fault: Option<Fault>,
    ) -> (Vec<Reply>, Result<(), Trouble>);
    /// Fails if a server has exited. If patient, it first waits for a panic that has begun.
    fn check_exits(&mut self, is_patient: bool) -> Result<(), Trouble>;
}

/// Returns true if a name fits one of these patterns, each of which may have one `*`.
fn fits(patterns: &str, name: &str) -> bool {
    patterns.split(' ').any(|pattern| match pattern.split_once('*') {
        Some((start, end)) => name.strip_prefix(start).is_some_and(|it| it.ends_with(end)),
        None => pattern == name,
    })
}
