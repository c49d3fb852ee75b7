//! What an episode of administration needs of a cluster. `run` implements it.

use std::time::Duration;

use plan::episodes::admin::Fault;

use super::{routes::Request, trace::Reply};
use crate::testbed::Trouble;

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
