//! Administration as a workload (docs/admin.md): what an operator changes must survive faults.
//!
//! `listing` reads the servers' pages into a flat view of items. `generate` draws changes of them,
//! with `values` by type, and `routes` makes their requests. An `execution` records a `trace`, which
//! the `model` checks, apart from the `exceptions`. The `search` runs each episode on a new cluster
//! and shrinks its failures; a `round` makes harmless changes alongside a data workload.
//! A search begins with `orders`, on which PD must act.

mod bed;
mod exceptions;
mod execution;
mod finding;
mod generate;
mod known;
mod listing;
mod model;
mod observer;
mod orders;
mod round;
mod routes;
mod search;
mod shrink;
#[cfg(test)]
mod tests;
mod trace;
mod values;
mod view;

pub use crate::finding::UNPROMISED_LOSS;
pub use bed::{Bed, Servers};
pub use execution::READY_WITHIN;
pub use finding::AdminFinding;
pub use known::known_bugs;
pub use observer::AdminObserver;
pub use orders::{NotGiven, Order, OrderedStores};
pub(crate) use plan::episodes::admin::{Change, Family, Fault, Step};
pub use round::Round;
pub use routes::{Request, Server};
pub use search::{Goal, ORDERS_FROM, run};
pub use trace::{Reply, Trace};

/// Returns true if a name fits one of these patterns, each of which may have one `*`.
fn fits(patterns: &str, name: &str) -> bool {
    patterns.split(' ').any(|pattern| match pattern.split_once('*') {
        Some((start, end)) => name.strip_prefix(start).is_some_and(|it| it.ends_with(end)),
        None => pattern == name,
    })
}
