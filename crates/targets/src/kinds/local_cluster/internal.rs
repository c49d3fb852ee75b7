//! The hidden subcommands: this binary serves as one process of the embedded cluster.
//!
//! In: flags that only [`crate`] writes. Out: a process that serves until it is terminated. Writing
//! and parsing of the flags are both here, so that they cannot disagree. stdout carries the one
//! line that reports readiness, stderr is the log.

use crate::{
    UnderTestError,
    faults::small_disks,
    kinds::local_cluster::server_log::{self, TikvLogFormat},
};
use clap::Args;
use cluster::{
    pd::{GroupConfig, MemberPlace, PdConfig},
    process_clock::refuse_before_1970,
    store::StoreConfig,
};
use cluster_settings::{defects::Defect, profile::Profile, read_mode::ReadMode};
use plan::config::ApiVersion;
use std::{
    ffi::CStr,
    net::SocketAddr,
    os::{fd::AsFd, unix::process::CommandExt},
    path::PathBuf,
};

/// The flags of `internal-pd`.
#[derive(Debug, Clone, Args)]
pub struct PdArgs {
    /// The parent process; this one exits when it does.
    #[arg(long)]
    pub parent_pid: u32,
    /// PD's name.
    #[arg(long)]
    pub name: String,
    /// The directory of PD's data.
    #[arg(long)]
    pub data_dir: PathBuf,
    /// The address on which PD serves; port 0 = pick one.
    #[arg(long)]
    pub client_addr: SocketAddr,
    /// Timing: fast or TiKV's defaults.
    #[arg(long, value_enum)]
    pub profile: Profile,
    /// The initial number of replicas of a region.
    #[arg(long)]
    pub max_replicas: u32,
    /// The address on which PD listens for other members; absent = single member.
    #[arg(long, requires = "member")]
    pub peer_addr: Option<SocketAddr>,
    /// All members, including this one: `pd1=http://127.0.0.1:2380`.
    #[arg(long)]
    pub member: Vec<MemberPlace>,
    /// The defects injected into the cluster.
    #[arg(long, value_parser = plan::config::defect_named)]
    pub defect: Vec<Defect>,
}

/// The flags of `internal-store`.
#[derive(Debug, Clone, Args)]
pub struct StoreArgs {
    /// The parent process; this one exits when it does.
    #[arg(long)]
    pub parent_pid: u32,
    /// The store's id, if its directory is new.
    #[arg(long)]
    pub store_id: u64,
    /// The addresses of PD's members, separated by commas.
    #[arg(long)]
    pub pd_endpoints: String,
    /// The address on which the store serves; port 0 = pick one.
    #[arg(long)]
    pub addr: SocketAddr,
    /// The address at which other stores call it; absent = `addr`.
    #[arg(long)]
    pub advertise_peer: Option<SocketAddr>,
    /// The address of the store's status; port 0 = pick one.
    #[arg(long)]
    pub status_addr: SocketAddr,
    /// The directory of the store's data.
    #[arg(long)]
    pub data_dir: PathBuf,
    /// Timing: fast or TiKV's defaults.
    #[arg(long, value_enum)]
    pub profile: Profile,
    /// The number of keys above which a region is split.
    #[arg(long)]
    pub region_max_keys: Option<u64>,
    /// Allows values with a time to live.
    #[arg(long)]
    pub enable_ttl: bool,
    /// The version of TiKV's API that clients must use.
    #[arg(long, value_enum, default_value = "1")]
    pub api_version: ApiVersion,
    /// The confirmation of leadership before a leader serves a read.
    #[arg(long, value_enum)]
    pub read: ReadMode,
    /// True if the disk under its data can lose power.
    #[arg(long)]
    pub loses_power: bool,
    /// The defects injected into the store.
    #[arg(long, value_parser = plan::config::defect_named)]
    pub defect: Vec<Defect>,
}

/// The flags of `internal-exec`.
#[derive(Debug, Clone, Args)]
pub struct ExecArgs {
    /// The parent process; this one exits when it does.
    #[arg(long)]
    pub parent_pid: u32,
    /// The program's first argument: the name by which it is called.
    #[arg(long)]
    pub called: Option<String>,
    /// The directory over which a disk of the tester's is mounted. Its descriptor goes to the
    /// socket that is stdin.
    #[arg(long)]
    pub disk: Option<PathBuf>,
    /// The program and its arguments.
    #[arg(trailing_var_arg = true, allow_hyphen_values = true, required = true)]
    pub command: Vec<String>,
}

impl ExecArgs {
    /// Becomes the given program, which ends when the tester does: the parent-death signal outlives
    /// exec.
    pub fn run(self) -> Result<(), UnderTestError> {
        if let Some(directory) = &self.disk {
            let no_disk =
                |error| UnderTestError::Equipment(format!("cannot mount the disk: {error}"));
            crate::faults::fuse::enter(directory, std::io::stdin().as_fd()).map_err(no_disk)?;
            // A process of our own gets its orders over the same socket.
            if self.called.is_none() {
                let nothing = std::fs::File::open("/dev/null").map_err(no_disk)?;
                nix::unistd::dup2_stdin(nothing)
                    .map_err(|error| UnderTestError::Unexpected(error.to_string()))?;
            }
        }
        // A new user namespace would undo it.
        cluster::process::die_with_parent(self.parent_pid).map_err(UnderTestError::System)?;
        let (program, arguments) = self
            .command
            .split_first()
            .ok_or_else(|| UnderTestError::Unsuited("no program was given".into()))?;
        let mut command = std::process::Command::new(program);
        command.arg0(self.called.as_ref().unwrap_or(program));
        let error = command.args(arguments).exec();
        Err(UnderTestError::Process(format!("cannot start {program}: {error}")))
    }
}

/// The flags of `internal-probe`.
#[derive(Debug, Clone, Args)]
pub struct ProbeArgs {
    /// An empty directory.
    pub directory: PathBuf,
    /// Try a small disk in memory instead.
    #[arg(long)]
    pub in_memory: bool,
}

impl ProbeArgs {
    /// Tries to mount a disk. The failure says why that is not possible here.
    pub fn run(self) -> Result<(), UnderTestError> {
        let probe = if self.in_memory { small_disks::probe } else { crate::faults::fuse::probe };
        probe(&self.directory).map_err(UnderTestError::Io)
    }
}

impl PdArgs {
    /// The process's name for `ps`, `lsof` and `pgrep`: the program that it stands for.
    pub(crate) const PROGRAM: &CStr = c"pd-server";

    /// The arguments that parse to this.
    pub(crate) fn to_arguments(&self) -> Vec<String> {
        let mut arguments = vec![
            "internal-pd".into(),
            format!("--parent-pid={}", self.parent_pid),
            format!("--name={}", self.name),
            format!("--data-dir={}", self.data_dir.display()),
            format!("--client-addr={}", self.client_addr),
            format!("--profile={}", self.profile.name()),
            format!("--max-replicas={}", self.max_replicas),
        ];
        arguments.extend(self.peer_addr.map(|addr| format!("--peer-addr={addr}")));
        arguments.extend(self.member.iter().map(|member| format!("--member={member}")));
        arguments.extend(self.defect.iter().map(|it| format!("--defect={}", it.name())));
        arguments
    }

    /// Serves until terminated.
    pub fn run(self) -> Result<(), UnderTestError> {
        begin(self.parent_pid, Self::PROGRAM)?;
        let config = PdConfig {
            name: self.name,
            data_dir: self.data_dir,
            client_addr: self.client_addr,
            advertise: None,
            profile: self.profile,
            max_replicas: self.max_replicas,
            group: self.peer_addr.map(|peer_addr| GroupConfig { peer_addr, members: self.member }),
            defects: self.defect.into_iter().collect(),
        };
        cluster::pd::run(config).map_err(|error| ended("PD", error))
    }
}

impl StoreArgs {
    /// The process's name for `ps`, `lsof` and `pgrep`: the program that it stands for.
    pub(crate) const PROGRAM: &CStr = c"tikv-server";

    /// The arguments that parse to this.
    pub(crate) fn to_arguments(&self) -> Vec<String> {
        let mut arguments = vec![
            "internal-store".into(),
            format!("--parent-pid={}", self.parent_pid),
            format!("--store-id={}", self.store_id),
            format!("--pd-endpoints={}", self.pd_endpoints),
            format!("--addr={}", self.addr),
            format!("--status-addr={}", self.status_addr),
            format!("--data-dir={}", self.data_dir.display()),
            format!("--profile={}", self.profile.name()),
            format!("--read={}", self.read.name()),
        ];
        arguments.extend(self.advertise_peer.map(|addr| format!("--advertise-peer={addr}")));
        arguments.extend(self.region_max_keys.map(|keys| format!("--region-max-keys={keys}")));
        arguments.extend(self.enable_ttl.then(|| "--enable-ttl".to_owned()));
        arguments.push(format!("--api-version={}", self.api_version.number()));
        arguments.extend(self.loses_power.then(|| "--loses-power".to_owned()));
        arguments.extend(self.defect.iter().map(|it| format!("--defect={}", it.name())));
        arguments
    }

    /// Serves until terminated.
    pub fn run(self) -> Result<(), UnderTestError> {
        begin(self.parent_pid, Self::PROGRAM)?;
        let config = StoreConfig {
            store_id: Some(self.store_id),
            pd_endpoints: self.pd_endpoints,
            addr: self.addr,
            advertise: None,
            advertise_peer: self.advertise_peer,
            status_addr: self.status_addr,
            data_dir: self.data_dir,
            profile: self.profile,
            region_max_keys: self.region_max_keys,
            enable_ttl: self.enable_ttl,
            api_version: self.api_version,
            read: self.read,
            loses_power: self.loses_power,
            defects: self.defect.into_iter().collect(),
        };
        cluster::store::run(config).map_err(|error| ended("the store", error))
    }
}

/// The common start: never outlive the tester, bear the program's name, and log to stderr.
fn begin(parent_pid: u32, program: &CStr) -> Result<(), UnderTestError> {
    cluster::process::die_with_parent(parent_pid).map_err(UnderTestError::System)?;
    cluster::process::take_name(program).map_err(UnderTestError::System)?;
    refuse_before_1970()?;
    let print = std::panic::take_hook();
    std::panic::set_hook(Box::new(move |panic| {
        print(panic);
        // Unwinding out of a half-built tokio runtime can block for ever.
        if panic.payload_as_str().is_some_and(|it| it.contains("can't spawn worker thread")) {
            std::process::abort();
        }
    }));
    cluster::process::obey().map_err(UnderTestError::System)?;
    tracing_subscriber::fmt()
        .with_env_filter(
            tracing_subscriber::EnvFilter::builder()
                .with_default_directive(tracing::Level::INFO.into())
                .with_env_var("JEPSEN_TIKV_LOG")
                .from_env_lossy(),
        )
        .with_ansi(false)
        .event_format(TikvLogFormat)
        .with_writer(std::io::stderr)
        .init();
    Ok(())
}

/// The failure of an embedded process that ended with an error. The process logs it, the tester
/// reports it.
fn ended(who: &str, error: impl std::fmt::Display) -> UnderTestError {
    let error = UnderTestError::Process(format!("{who} cannot continue: {error}"));
    server_log::fatal(&error);
    error
}
