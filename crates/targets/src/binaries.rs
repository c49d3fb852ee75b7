//! Real PD and TiKV from their binaries: their command lines, and the checks that they serve.
//!
//! In: the programs, a place for each process, and PD's address. Out: arguments, and PD's answer
//! about a started process. [`super::local_cluster`] holds the processes and treats these as its
//! own.

use super::{configuration_check, configuration_files};
use crate::UnderTestError;
use client::PdHttp;
use cluster::{pd::MemberPlace, process::Ready};
use plan::config::{BinariesConfig, ClusterShape, ServerSetting, Servers};
use run_directory::write_whole;
use std::{
    collections::BTreeMap,
    net::{Ipv4Addr, SocketAddr, TcpListener},
    path::{Path, PathBuf},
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

/// Writes the configuration files of a cluster, and has the servers check those with settings of
/// the user's. Returns the paths of PD's and of the one that stores share.
pub fn write_configuration(
    programs: &BinariesConfig,
    shape: &ClusterShape,
    run_path: &Path,
) -> Result<(PathBuf, PathBuf), UnderTestError> {
    let folder = run_path.join("config");
    std::fs::create_dir_all(&folder).map_err(UnderTestError::Io)?;
    let (pd, tikv) = (folder.join("pd.toml"), folder.join("tikv.toml"));
    let given = |servers| programs.settings.iter().filter(move |it| it.servers() == servers);
    let write = |program: &Path, file: &Path, text: String, given: &[&ServerSetting]| {
        write_whole(file, text.as_bytes())?;
        if given.is_empty() {
            return Ok(());
        }
        let keys: Vec<&str> = given.iter().map(|setting| setting.key()).collect();
        let checked =
            blocking(async { Some(configuration_check::check(program, file, &keys).await) });
        checked.ok_or_else(|| UnderTestError::Unexpected("the settings were not checked".into()))?
    };
    let of_pd: Vec<_> = given(Servers::Pd).collect();
    write(&programs.pd_server, &pd, configuration_files::pd(shape.replicas, &of_pd), &of_pd)?;
    let size = programs.region_split_size.as_deref();
    let mut files = BTreeMap::from([(tikv.clone(), given(Servers::Stores).collect::<Vec<_>>())]);
    for store in 1..=shape.stores {
        let settings = given(Servers::Stores).chain(given(Servers::Store(store)));
        files.insert(configuration_of(programs, &tikv, store), settings.collect());
    }
    for (file, given) in files {
        write(
            &programs.tikv_server,
            &file,
            configuration_files::tikv(shape, size, &given),
            &given,
        )?;
    }
    Ok((pd, tikv))
}

/// Returns a store's configuration file: the shared one, unless it has settings of its own.
pub fn configuration_of(programs: &BinariesConfig, shared: &Path, store: u32) -> PathBuf {
    if programs.settings.iter().any(|setting| setting.servers() == Servers::Store(store)) {
        shared.with_file_name(format!("tikv-{store}.toml"))
    } else {
        shared.to_owned()
    }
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
    let stores = blocking(async move { pd.stores().await.ok() })?;
    let id = stores.iter().find(|store| store.address == called.to_string())?.id;
    // A registered store stays known for ever; only its port shows that it runs again.
    std::net::TcpStream::connect_timeout(&addr, ASK_WITHIN).ok()?;
    Some(Ready::Store { id, addr, status_addr })
}

/// Blocks until the answer, on a thread of its own that has no runtime.
fn blocking<T: Send>(question: impl Future<Output = Option<T>> + Send) -> Option<T> {
    std::thread::scope(|scope| {
        let ask = || {
            let runtime = tokio::runtime::Builder::new_current_thread().enable_all().build();
            runtime.ok()?.block_on(question)
        };
        scope.spawn(ask).join().ok().flatten()
    })
}
