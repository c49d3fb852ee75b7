//! Real PD and TiKV from their binaries: their command lines, and the checks that they serve.
//!
//! In: the programs, a place for each process, and PD's address. Out: arguments, and PD's answer
//! about a started process. [`crate::kinds::local_cluster`] holds the processes and treats these as its
//! own.

use crate::{UnderTestError, blocking};
use client::PdHttp;
use cluster::{pd::MemberPlace, process::Ready};
use plan::config::BinariesConfig;
use std::{
    net::{Ipv4Addr, SocketAddr, TcpListener},
    path::Path,
    time::Duration,
};

/// The deadline of one question to PD while processes start.
const ASK_WITHIN: Duration = Duration::from_secs(2);

/// Addresses as programs take them, separated by commas.
pub fn joined(addresses: &[SocketAddr]) -> String {
    let addresses: Vec<String> = addresses.iter().map(ToString::to_string).collect();
    addresses.join(",")
}

/// The command line of a PD that serves clients at `client`, which call it at `called`, and listens
/// for the other members at `peer`. It is one of `members`, each at the address where others call
/// it.
pub fn pd_command(
    programs: &BinariesConfig,
    (name, members): (&str, &[MemberPlace]),
    (client, called, peer): (SocketAddr, SocketAddr, SocketAddr),
    (data_dir, log, config): (&Path, &Path, &Path),
) -> Vec<String> {
    let cluster: Vec<String> = members.iter().map(ToString::to_string).collect();
    let own = members.iter().find(|member| member.name == name);
    let called_by_peers = own.map_or(peer, |member| member.peer);
    vec![
        programs.pd_server.display().to_string(),
        format!("--name={name}"),
        format!("--data-dir={}", data_dir.display()),
        format!("--config={}", config.display()),
        format!("--client-urls=http://{client}"),
        format!("--advertise-client-urls=http://{called}"),
        format!("--peer-urls=http://{peer}"),
        format!("--advertise-peer-urls=http://{called_by_peers}"),
        format!("--initial-cluster={}", cluster.join(",")),
        format!("--log-file={}", log.display()),
    ]
}

/// The command line of a TiKV, which others call at `called`.
pub fn tikv_command(
    programs: &BinariesConfig,
    pds: &[SocketAddr],
    ((addr, status_addr), called): ((SocketAddr, SocketAddr), SocketAddr),
    (data_dir, log, config): (&Path, &Path, &Path),
) -> Vec<String> {
    vec![
        programs.tikv_server.display().to_string(),
        format!("--pd-endpoints={}", joined(pds)),
        format!("--addr={addr}"),
        format!("--advertise-addr={called}"),
        format!("--status-addr={status_addr}"),
        format!("--data-dir={}", data_dir.display()),
        format!("--config={}", config.display()),
        format!("--log-file={}", log.display()),
    ]
}

/// Replaces port 0 by a port that is free now, since real servers must be told their port.
pub fn settled(addr: SocketAddr) -> Result<SocketAddr, UnderTestError> {
    if addr.port() != 0 {
        return Ok(addr);
    }
    let free = TcpListener::bind((Ipv4Addr::LOCALHOST, 0)).and_then(|it| it.local_addr());
    free.map_err(UnderTestError::Io)
}

/// Asks if PD serves; None if it does not yet.
pub fn pd_serves(client_addr: SocketAddr) -> Option<Ready> {
    let pd = PdHttp::new(&client_addr.to_string(), ASK_WITHIN).ok()?;
    // PD has no stores until the first bootstraps the cluster, but has settings once it has a
    // leader.
    blocking(async move { pd.max_replicas().await.ok() })?;
    Some(Ready::Pd { client_addr })
}

/// Asks if PD knows the store of this address; None if not yet. Its state becomes Up only with its
/// first heartbeat, about 10 s later.
pub fn store_serves(
    pds: &[SocketAddr],
    ((addr, status_addr), called): ((SocketAddr, SocketAddr), SocketAddr),
) -> Option<Ready> {
    let pds: Vec<String> = pds.iter().map(ToString::to_string).collect();
    let pd = PdHttp::of_members(&pds, ASK_WITHIN, None).ok()?;
    // A registered store stays known for ever; only its port shows that it runs again.
    std::net::TcpStream::connect_timeout(&addr, ASK_WITHIN).ok()?;
    let stores = blocking(async move { pd.stores().await.ok() })?;
    // A store that was replaced may still be listed at the address, with a lower id.
    let id = stores.iter().rfind(|store| store.address == called.to_string())?.id;
    Some(Ready::Store { id, addr, status_addr })
}
