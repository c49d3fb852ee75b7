//! Simulated connections of the direct client.

use client::direct::{Connection, ConnectionError, Connector};
use cluster::simulation::{NetworkNode, Simulation};
use std::time::Duration;
use tower::{ServiceExt, util::BoxCloneSyncService};

/// Connects clients to simulated processes.
#[derive(Debug)]
pub struct Simulated {
    /// The simulation.
    pub simulation: Simulation,
    /// The caller: the client that can be cut off, or the others.
    pub caller: NetworkNode,
}

impl Connector for Simulated {
    fn connect(&self, address: &str, _: Duration) -> Result<Connection, String> {
        let wire = self.simulation.wire(self.caller, address).map_err(ConnectionError::from);
        Ok(BoxCloneSyncService::new(wire))
    }
}
