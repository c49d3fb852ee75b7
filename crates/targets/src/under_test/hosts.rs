//! Passes faults on to the hosts of a cluster with a topology, off the runtime.

use super::{UnderTest, faults::failed};
use crate::{
    hosts::{Hosts, Server},
    observe::ProcessSeen,
};
use nemesis::{NetworkPlace, ProcessState, SeenProcess, StoreId, TargetError};
use std::sync::Arc;
use tokio::task::spawn_blocking;

/// Runs a blocking action on hosts.
pub(super) async fn on<T: Send + 'static>(
    hosts: &Arc<Hosts>,
    act: impl FnOnce(&Hosts) -> Result<T, String> + Send + 'static,
) -> Result<T, TargetError> {
    let hosts = Arc::clone(hosts);
    spawn_blocking(move || act(&hosts)).await.map_err(failed)?.map_err(failed)
}

/// Acts on stores at the same time, and returns the states that their hosts then saw.
pub(super) async fn on_stores(
    hosts: &Arc<Hosts>,
    stores: Vec<StoreId>,
    act: fn(&Hosts, &Server) -> Result<ProcessState, String>,
) -> Result<Vec<SeenProcess>, TargetError> {
    on(hosts, move |hosts| {
        hosts.each_store(&stores, |server| {
            let (before, state) = (server.pid(), act(hosts, server)?);
            let (store, pid) = (server.store().unwrap_or_default(), server.pid().or(before));
            Ok(SeenProcess { store, pid, state, signalled: None })
        })
    })
    .await
}

/// The stores' processes as their hosts last reported them.
pub(super) fn last_seen(hosts: &Hosts) -> Vec<ProcessSeen> {
    let seen = |it: &Server| {
        Some(ProcessSeen { store: it.store()?, pid: it.pid(), state: it.state().into() })
    };
    hosts.servers.iter().filter_map(seen).collect()
}

impl UnderTest {
    /// The PID of a store on its host.
    pub(super) fn pid_on_host(&self, store: StoreId) -> Option<u32> {
        self.hosts.as_ref()?.server(NetworkPlace::Store(store)).ok()?.pid()
    }

    /// Returns true if a host runs the server of this name, or a fault is keeping it down.
    pub(super) fn is_back_on_host(&self, name: &str) -> bool {
        let mut servers = self.hosts.iter().flat_map(|hosts| &hosts.servers);
        servers.any(|it| it.name == name && (it.pid().is_some() || it.is_killed()))
    }

    /// The name by which PD knows a member, counted from 1.
    pub(super) fn member_name(&self, member: u32) -> String {
        let server =
            self.hosts.as_ref().and_then(|it| it.server(NetworkPlace::Member(member)).ok());
        server.map_or_else(|| format!("pd{member}"), |it| it.known_as.clone())
    }
}
