//! The ports of a cluster: TiKV's defaults, or the next free ones.
//!
//! In: the ports to begin with, and the addresses that the stores had before. Out: an address for
//! every process. A port is tried by listening on it. Another process may take it before ours
//! listens; the supervisor notices that and chooses again.

use crate::failure::Failure;
use report::pages::serving;
use serde::{Deserialize, Serialize};
use std::{
    collections::BTreeSet,
    io::ErrorKind,
    net::{IpAddr, Ipv4Addr, SocketAddr, TcpListener},
};
use targets::kinds::local_cluster::{Addresses, ClusterFile};

/// The number of ports tried for one process.
const TRIES_MAX: u16 = 1_000;

/// The ports to begin with.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct FirstPorts {
    /// PD's port.
    pub pd: u16,
    /// The first store's port.
    pub kv: u16,
    /// The first store's status port.
    pub status: u16,
    /// The dashboard's port.
    pub dashboard: u16,
    /// True if flags named the ports: then the ports of an earlier life do not matter.
    pub requested: bool,
}

/// The ports that were chosen.
#[derive(Debug)]
pub struct Chosen {
    /// The address of each process.
    pub addresses: Addresses,
    /// Sentences about wanted ports that were taken, and their replacements.
    pub taken: Vec<String>,
}

/// Chooses the dashboard's address, on this machine's loopback interface, with a port that browsers
/// open.
pub fn choose_dashboard(wanted: u16) -> Result<SocketAddr, Failure> {
    Chooser::at(Ipv4Addr::LOCALHOST.into()).next("the dashboard", wanted, &serving::blocked())
}

/// Chooses an address for each PD and each store.
pub fn choose(
    host: IpAddr,
    wanted: FirstPorts,
    (pds, stores): (u32, u32),
    earlier: Option<&ClusterFile>,
) -> Result<Chosen, Failure> {
    let mut chooser = Chooser::at(host);
    let before: Vec<_> = earlier.iter().flat_map(|file| file.processes()).collect();
    // Each process of a kind wants its earlier port, or else the one after its predecessor's.
    let mut series = |kind: &str, count: u32, mut next: u16, is_status: bool| {
        let choose_one = |number| {
            let name = format!("{kind}{number}");
            let own = before.iter().find(|entry| entry.name == name && !wanted.requested);
            let own = own.and_then(|it| if is_status { it.status_addr } else { Some(it.addr) });
            let own = own.filter(|addr| addr.ip() == host && addr.port() != 0);
            // PD refuses a store at an address that another store had.
            let others = before.iter().filter(|it| it.store_id.is_some() && it.name != name);
            let forbidden = others.filter(|_| kind != "pd" && !is_status).map(|it| it.addr.port());
            let who = if is_status { format!("{name}'s status") } else { name.clone() };
            let addr =
                chooser.next(&who, own.map_or(next, |it| it.port()), &forbidden.collect())?;
            next = addr.port().saturating_add(1);
            Ok(addr)
        };
        (1..=count).map(choose_one).collect::<Result<Vec<_>, Failure>>()
    };
    let pds = series("pd", pds, wanted.pd, false)?;
    let served = series("store-", stores, wanted.kv, false)?;
    let stores = served.into_iter().zip(series("store-", stores, wanted.status, true)?).collect();
    Ok(Chosen { addresses: Addresses { pds, stores }, taken: chooser.taken })
}

struct Chooser {
    host: IpAddr,
    /// Listeners on the chosen ports, kept until all are chosen, so that none is given twice.
    held: Vec<TcpListener>,
    taken: Vec<String>,
}

impl Chooser {
    fn at(host: IpAddr) -> Self {
        Self { host, held: Vec::new(), taken: Vec::new() }
    }

    /// Returns the first port from `wanted` on that is free and not forbidden.
    fn next(
        &mut self,
        who: &str,
        wanted: u16,
        forbidden: &BTreeSet<u16>,
    ) -> Result<SocketAddr, Failure> {
        let ports = wanted..=wanted.saturating_add(TRIES_MAX);
        for port in ports.filter(|port| !forbidden.contains(port)) {
            let addr = SocketAddr::new(self.host, port);
            match TcpListener::bind(addr) {
                Ok(listener) => {
                    self.held.push(listener);
                    if port != wanted {
                        self.taken.push(format!("port {wanted} is taken: {who} uses {port}"));
                    }
                    return Ok(addr);
                }
                Err(error) if error.kind() == ErrorKind::AddrInUse => {}
                Err(error) => {
                    return Err(Failure::target_or_disk(format!(
                        "{who} cannot listen on {addr}: {error}; choose another --host or \
                         --port-offset"
                    )));
                }
            }
        }
        Err(Failure::target_or_disk(format!(
            "no port at or above {wanted} is free for {who}; choose another --port-offset"
        )))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const HOST: IpAddr = IpAddr::V4(Ipv4Addr::LOCALHOST);

    /// Returns a free port; the next few are most likely free too.
    fn free_port() -> u16 {
        let listener = TcpListener::bind((HOST, 0)).expect("a port");
        listener.local_addr().expect("an address").port().min(60_000)
    }

    #[test]
    fn a_taken_port_gives_way_to_the_next_and_is_told() {
        let first = free_port();
        let taken = TcpListener::bind((HOST, first)).expect("free");
        let wanted =
            FirstPorts { pd: first, kv: first, status: first, dashboard: 1, requested: true };
        let chosen = choose(HOST, wanted, (3, 2), None).expect("free ports");
        drop(taken);
        let mut ports: Vec<u16> = chosen.addresses.pds.iter().map(SocketAddr::port).collect();
        for (addr, status_addr) in &chosen.addresses.stores {
            ports.extend([addr.port(), status_addr.port()]);
        }
        assert!(ports.iter().all(|port| *port > first), "{ports:?}");
        assert_eq!(ports.iter().collect::<BTreeSet<_>>().len(), 7, "each its own: {ports:?}");
        assert!(chosen.taken[0].contains("pd1 uses"), "{:?}", chosen.taken);
    }

    #[test]
    fn a_host_that_is_not_ours_is_refused() {
        let wanted = FirstPorts { pd: 1, kv: 1, status: 1, dashboard: 1, requested: true };
        let host = "192.0.2.1".parse().expect("an address");
        let failure = choose(host, wanted, (1, 1), None).expect_err("not this machine's");
        assert!(failure.sentence.contains("--host"), "{failure}");
    }
}
