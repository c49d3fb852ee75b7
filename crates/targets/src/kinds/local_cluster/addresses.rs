//! The addresses at which the processes of a local cluster listen.

use plan::config::ClusterShape;
use std::net::{Ipv4Addr, SocketAddr};

/// The addresses for the processes; port 0 = pick one.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Addresses {
    /// The address of each PD for clients.
    pub pds: Vec<SocketAddr>,
    /// Each store's address for clients, and for its status.
    pub stores: Vec<(SocketAddr, SocketAddr)>,
}

impl Addresses {
    /// The addresses of a shape, on this machine's loopback interface.
    pub fn of(shape: &ClusterShape) -> Self {
        let store = |index| {
            let port = if shape.store_port == 0 { 0 } else { shape.store_port + index as u16 };
            (loopback(port), loopback(0))
        };
        let pd = |index| {
            let port = if shape.pd_port == 0 { 0 } else { shape.pd_port + index as u16 };
            loopback(port)
        };
        Self {
            pds: (0..shape.pds).map(pd).collect(),
            stores: (0..shape.stores).map(store).collect(),
        }
    }
}

pub(super) fn loopback(port: u16) -> SocketAddr {
    SocketAddr::from((Ipv4Addr::LOCALHOST, port))
}
