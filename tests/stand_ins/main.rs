//! Stand-ins for real PD and TiKV: this binary, called by the name `pd-server` or `tikv-server`,
//! takes their flags and configuration files and serves as the embedded PD or store.
//! In: the command lines of the real programs. Out: a process that serves until it is terminated,
//! or a refusal of anything that the real one would refuse. The stand-ins test `--target binaries`
//! and `playground` without TiKV. They honour addresses, directories, the log file, `max-replicas`,
//! and, as far as the two profiles go, the length of a tick.

use clap::Parser;
use cluster::{
    pd::{GroupConfig, MemberPlace, PdConfig},
    store::StoreConfig,
};
use cluster_settings::{api_version::ApiVersion, defects::Defects, profile::Profile};
use std::{
    ffi::OsStr,
    fs::{File, OpenOptions},
    net::SocketAddr,
    path::{Path, PathBuf},
    process::ExitCode,
};

/// The known keys of TiKV's configuration; any other is taken for a mistake.
const TIKV_KEYS: &[&str] = &[
    "memory-usage-limit",
    "security.redact-info-log",
    "server.graceful-shutdown-timeout",
    "server.simplify-metrics",
    "storage.api-version",
    "storage.enable-ttl",
    "storage.reserve-space",
    "storage.reserve-raft-space",
    "storage.block-cache.capacity",
    "rocksdb.max-open-files",
    "raftdb.max-open-files",
    "raftstore.capacity",
    "server.inspect-network-interval",
    "raftstore.inspect-interval",
    "raftstore.inspect-kvdb-interval",
    "raftstore.raft-max-inflight-msgs",
    "raftstore.raft-base-tick-interval",
    "raftstore.raft-election-timeout-ticks",
    "raftstore.raft-heartbeat-ticks",
    "raftstore.raft-store-max-leader-lease",
    "raftstore.hibernate-regions",
    "raftstore.pd-heartbeat-tick-interval",
    "raftstore.pd-store-heartbeat-tick-interval",
    "raftstore.merge-max-log-gap",
    "raftstore.merge-check-tick-interval",
    "raftstore.raft-log-gc-count-limit",
    "raftstore.raft-log-gc-threshold",
    "raftstore.raft-log-gc-tick-interval",
    "raftstore.peer-stale-state-check-interval",
    "raftstore.abnormal-leader-missing-duration",
    "raftstore.max-leader-missing-duration",
    "raft-engine.purge-threshold",
    "resolved-ts.advance-ts-interval",
    "raftstore.store-io-pool-size",
    "raftstore.store-pool-size",
    "raftstore.max-peer-down-duration",
    "pessimistic-txn.wake-up-delay-duration",
    "cdc.min-ts-interval",
    "gc.enable-compaction-filter",
    "gc.ratio-threshold",
    "coprocessor.region-split-size",
    "coprocessor.region-max-size",
    "raftstore.consistency-check-interval",
    "coprocessor.consistency-check-method",
];
const PD_KEYS: [&str; 4] =
    ["election-interval", "tick-interval", "replication.max-replicas", "security.redact-info-log"];

/// The flags of pd-server that are used.
#[derive(Debug, Parser)]
#[command(name = "pd-server")]
struct PdFlags {
    #[arg(long)]
    name: String,
    #[arg(long)]
    data_dir: PathBuf,
    #[arg(long)]
    config: Option<PathBuf>,
    #[arg(long)]
    client_urls: String,
    #[arg(long)]
    advertise_client_urls: Option<String>,
    #[arg(long)]
    peer_urls: Option<String>,
    #[arg(long)]
    advertise_peer_urls: Option<String>,
    #[arg(long)]
    initial_cluster: Option<String>,
    #[arg(long)]
    log_file: Option<PathBuf>,
}

/// The flags of tikv-server that are used.
#[derive(Debug, Parser)]
#[command(name = "tikv-server")]
struct TikvFlags {
    #[arg(long, alias = "pd")]
    pd_endpoints: String,
    #[arg(long)]
    addr: SocketAddr,
    #[arg(long)]
    advertise_addr: Option<String>,
    #[arg(long)]
    status_addr: SocketAddr,
    #[arg(long)]
    data_dir: PathBuf,
    #[arg(long)]
    config: Option<PathBuf>,
    #[arg(long)]
    log_file: Option<PathBuf>,
}

fn main() -> ExitCode {
    let program = std::env::args_os().next().unwrap_or_default();
    let name = Path::new(&program).file_name().and_then(OsStr::to_str).unwrap_or_default();
    if let [check, _, file] = &*std::env::args().skip(1).collect::<Vec<_>>()
        && check == "--config-check"
    {
        return check_configuration(name == "pd-server", Path::new(file));
    }
    if std::env::args().skip(1).eq(["--config-info", "json"]) {
        let keys: Vec<_> = TIKV_KEYS.iter().map(|key| serde_json::json!({ "Name": key })).collect();
        text::result(serde_json::json!({ "Parameters": keys }));
        return ExitCode::SUCCESS;
    }
    let ended = match name {
        "pd-server" => PdFlags::try_parse().map_err(|it| it.to_string()).and_then(serve_pd),
        "tikv-server" => TikvFlags::try_parse().map_err(|it| it.to_string()).and_then(serve_store),
        _ => Err("call this program by a link named pd-server or tikv-server".into()),
    };
    match ended {
        Ok(()) => ExitCode::SUCCESS,
        Err(reason) => {
            targets::kinds::local_cluster::server_log::fatal(&reason);
            text::note(format_args!("{reason}"));
            ExitCode::FAILURE
        }
    }
}

/// Reports on a configuration file as the real programs do: PD exits with 0 in any case, and TiKV
/// overlooks unknown keys of `raftstore`.
fn check_configuration(is_pd: bool, file: &Path) -> ExitCode {
    let checked = settings(Some(file), if is_pd { &PD_KEYS } else { TIKV_KEYS });
    let objection = match checked {
        Ok(known) if known.values().any(toml::Value::is_array) => "invalid type: sequence".into(),
        Err(reason) if is_pd => {
            reason.replace("unknown configuration options", "Config contains undefined item")
        }
        Err(reason) if !reason.contains("options: raftstore.") => reason,
        Ok(_) | Err(_) => {
            text::result("config check successful");
            return ExitCode::SUCCESS;
        }
    };
    text::result(objection);
    if is_pd { ExitCode::SUCCESS } else { ExitCode::FAILURE }
}

fn serve_pd(flags: PdFlags) -> Result<(), String> {
    let settings = settings(flags.config.as_deref(), &PD_KEYS)?;
    log_to(flags.log_file.as_deref())?;
    let replicas = settings.get("replication.max-replicas").and_then(toml::Value::as_integer);
    let members = flags.initial_cluster.iter().flat_map(|members| members.split(','));
    let members = members.map(str::parse).collect::<Result<Vec<MemberPlace>, _>>()?;
    // A PD alone listens for no other.
    let peer_addr = flags.peer_urls.as_deref().filter(|_| members.len() > 1);
    let peer_addr = peer_addr.map(address_of).transpose()?;
    let config = PdConfig {
        name: flags.name,
        data_dir: flags.data_dir,
        client_addr: address_of(&flags.client_urls)?,
        advertise: flags.advertise_client_urls.as_deref().map(address_of).transpose()?,
        // A real PD has no ticks to configure: it waits only for messages of the stores.
        profile: Profile::Fast,
        max_replicas: replicas.and_then(|replicas| u32::try_from(replicas).ok()).unwrap_or(3),
        group: peer_addr.map(|peer_addr| GroupConfig { peer_addr, members }),
        defects: Defects::default(),
    };
    cluster::pd::run(config).map_err(|error| error.to_string())
}

/// The address in a URL, or alone.
fn address_of(url: &str) -> Result<SocketAddr, String> {
    url.trim_start_matches("http://").parse().map_err(|error| format!("{url}: {error}"))
}

fn serve_store(flags: TikvFlags) -> Result<(), String> {
    let settings = settings(flags.config.as_deref(), TIKV_KEYS)?;
    log_to(flags.log_file.as_deref())?;
    let enable_ttl =
        settings.get("storage.enable-ttl").and_then(toml::Value::as_bool) == Some(true);
    let api_version = match settings.get("storage.api-version").and_then(toml::Value::as_integer) {
        None | Some(1) => ApiVersion::V1,
        Some(2) if enable_ttl => ApiVersion::V2,
        Some(2) => return Err("storage.enable_ttl must be true in API V2".into()),
        Some(_) => return Err("storage.api_version can only be set to 1 or 2".into()),
    };
    let tick = settings.get("raftstore.raft-base-tick-interval").and_then(toml::Value::as_str);
    let config = StoreConfig {
        // A real store has sorted files early: it writes one whenever it finds a log at its start.
        loses_power: true,
        store_id: None,
        pd_endpoints: flags.pd_endpoints,
        addr: flags.addr,
        advertise: flags.advertise_addr.as_deref().map(address_of).transpose()?,
        advertise_peer: None,
        status_addr: flags.status_addr,
        data_dir: flags.data_dir,
        profile: if tick.is_some_and(|tick| tick.ends_with("ms")) {
            Profile::Fast
        } else {
            Profile::Tikv
        },
        defects: Defects::default(),
        region_max_keys: None,
        enable_ttl,
        api_version,
        // Real stores have leases; these confirm every read, and no client can see the difference.
        read: cluster_settings::read_mode::ReadMode::default(),
    };
    cluster::store::run(config).map_err(|error| error.to_string())
}

/// Reads a configuration file by dotted keys.
fn settings(path: Option<&Path>, known: &[&str]) -> Result<toml::Table, String> {
    let mut flat = toml::Table::new();
    let Some(path) = path else { return Ok(flat) };
    let read = std::fs::read_to_string(path);
    let text = read.map_err(|error| format!("cannot read {}: {error}", path.display()))?;
    let table: toml::Table =
        text.parse().map_err(|error| format!("invalid configuration file: {error}"))?;
    flatten("", table, &mut flat);
    match flat.keys().find(|key| !known.contains(&key.as_str())) {
        Some(unknown) => Err(format!("unknown configuration options: {unknown}")),
        None => Ok(flat),
    }
}

fn flatten(prefix: &str, table: toml::Table, flat: &mut toml::Table) {
    for (key, value) in table {
        let key = if prefix.is_empty() { key } else { format!("{prefix}.{key}") };
        match value {
            toml::Value::Table(inner) => flatten(&key, inner, flat),
            value => _ = flat.insert(key, value),
        }
    }
}

fn log_to(path: Option<&Path>) -> Result<(), String> {
    let open = |path: &Path| -> std::io::Result<File> {
        OpenOptions::new().create(true).append(true).open(path)
    };
    let Some(path) = path else { return Ok(()) };
    let file = open(path).map_err(|error| format!("--log-file {}: {error}", path.display()))?;
    tracing_subscriber::fmt()
        .with_ansi(false)
        .event_format(targets::kinds::local_cluster::server_log::TikvLogFormat)
        .with_writer(std::sync::Mutex::new(file))
        .init();
    Ok(())
}
