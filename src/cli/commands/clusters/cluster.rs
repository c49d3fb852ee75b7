//! The flags of `cluster` and its subcommands, named as those of `tiup playground` where it has
//! them.

use crate::{
    cli::values::suggested::{Suggested, defect_names},
    failure::Exit,
};
use clap::{Args, Subcommand};
use cluster_settings::{profile::Profile, read_mode::ReadMode};
use plan::config::ApiVersion;
use serde::{Deserialize, Serialize};
use std::{net::IpAddr, path::PathBuf};

/// The flags of `cluster`.
#[derive(Debug, Args)]
#[command(after_long_help = Exit::table())]
pub struct ClusterArgs {
    /// The subcommand.
    #[command(subcommand)]
    pub command: ClusterCommand,
}

/// The subcommands of `cluster`.
#[derive(Debug, Subcommand)]
pub enum ClusterCommand {
    /// Start a cluster, and run it until Ctrl-C or `cluster down`
    Up(UpArgs),
    /// Show every process: address, PID, state, leaders, regions, and its state in PD
    Status(StatusArgs),
    /// Kill stores (SIGKILL); `start` restarts them
    Kill(ChosenArgs),
    /// Restart killed stores with the same address and data
    Start(ChosenArgs),
    /// Pause stores (SIGSTOP); `resume` resumes them
    Pause(ChosenArgs),
    /// Resume paused stores (SIGCONT)
    Resume(ChosenArgs),
    /// Shut down a cluster: resume paused processes, terminate all, and wait for them
    Down(DownArgs),
    /// Remove the data of stopped clusters
    Clean(CleanArgs),
    /// Not a command: it could mean `pause` or `down`
    #[command(hide = true)]
    Stop(StopArgs),
}

/// The flags that choose a cluster.
#[derive(Debug, Clone, Args)]
pub struct PlaceArgs {
    /// The cluster's tag [default: the only running cluster]
    #[arg(short = 'T', long)]
    pub tag: Option<String>,
    /// Directory for runs; clusters are in its subdirectory `clusters`
    #[arg(long, value_name = "DIR", default_value = "runs")]
    pub runs_dir: PathBuf,
}

/// The flags of `cluster up`.
#[derive(Debug, Clone, Args, Serialize, Deserialize)]
#[command(after_long_help = Exit::table())]
pub struct UpArgs {
    /// The playground's version of TiKV, which is refused: the embedded cluster has none
    #[arg(value_name = "VERSION", hide = true)]
    pub version: Option<String>,
    /// The playground's mode; the embedded cluster is `tikv-slim`
    #[arg(long, hide = true)]
    pub mode: Option<String>,
    /// Components of the playground that this cluster does not have: 0 of them.
    #[command(flatten)]
    pub components: ComponentArgs,
    /// Number of stores [default: 6, or as many as the tag's data has]
    #[arg(long, value_name = "N")]
    pub kv: Option<u32>,
    /// Number of PDs; 3 tolerate a failure [default: 1, or as many as the tag's data has]
    #[arg(long, value_name = "N")]
    #[arg(hide_short_help = true)]
    pub pd: Option<u32>,
    /// The cluster's tag; its data is kept and reused [default: random, and the data is removed on
    /// exit]
    #[arg(short = 'T', long)]
    pub tag: Option<String>,
    /// Local address that every process listens on
    #[arg(long, value_name = "IP", default_value = "127.0.0.1")]
    pub host: IpAddr,
    /// Offset added to every default port, such as 10000 or 20000
    #[arg(long, value_name = "N", default_value_t = 0)]
    #[arg(hide_short_help = true)]
    pub port_offset: u16,
    /// PD's port, or the next free one [default: 2379]
    #[arg(long = "pd.port", value_name = "PORT")]
    pub pd_port: Option<u16>,
    /// The first store's port; every store takes the next free one [default: 20160]
    #[arg(long = "kv.port", value_name = "PORT")]
    pub kv_port: Option<u16>,
    /// Do not serve the dashboard
    #[arg(long)]
    #[arg(hide_short_help = true)]
    pub without_monitor: bool,
    /// Return once the cluster is ready, and leave it running until `cluster down`
    #[arg(short = 'd', long)]
    pub detach: bool,
    /// Number of replicas of a region [default: 3, or as many as there are stores]
    #[arg(long, value_name = "N")]
    pub replicas: Option<u32>,
    /// Number of regions that the keys of go-ycsb's table are split into [default: 1]
    #[arg(long, value_name = "N")]
    pub regions: Option<u32>,
    /// Split a region whenever it has more keys than this
    #[arg(long, value_name = "N")]
    #[arg(hide_short_help = true)]
    pub region_max_keys: Option<u64>,
    /// Allow values with a TTL (TiKV's storage.enable-ttl); otherwise they are rejected
    #[arg(long)]
    #[arg(hide_short_help = true)]
    pub enable_ttl: bool,
    /// TiKV API version (storage.api-version) [default: 1]
    #[arg(long, value_name = "VERSION", value_enum)]
    #[arg(hide_short_help = true)]
    pub api_version: Option<ApiVersion>,
    /// Timing: fast (elections 1-2 s) or TiKV's defaults (10-20 s) [default: fast]
    #[arg(long, value_name = "TIMING", value_enum)]
    pub profile: Option<Profile>,
    /// How a leader confirms its leadership before a read [default: read-index]
    #[arg(long, value_name = "MODE", value_enum)]
    #[arg(hide_short_help = true)]
    pub read: Option<ReadMode>,
    /// Inject a bug into the cluster (see `jepsen-tikv defects`)
    ///
    /// NAME@1+3 enables the defect on stores 1 and 3 only.
    #[arg(long, value_name = "NAME[@STORES]", value_delimiter = ',')]
    #[arg(value_parser = Suggested(defect_names), hide_possible_values = true)]
    pub defect: Vec<String>,
    /// Directory for runs; the cluster is in its subdirectory `clusters`
    #[arg(long, value_name = "DIR", default_value = "runs")]
    pub runs_dir: PathBuf,
}

/// The components that `tiup playground` starts besides PD and TiKV. Only the number 0 is accepted.
#[derive(Debug, Clone, Args, Serialize, Deserialize)]
pub struct ComponentArgs {
    /// Number of `TiDB` servers
    #[arg(long, hide = true, value_name = "N")]
    pub db: Option<u16>,
    /// Number of `TiFlash` servers
    #[arg(long, hide = true, value_name = "N")]
    pub tiflash: Option<u16>,
    /// Number of `TiCDC` servers
    #[arg(long, hide = true, value_name = "N")]
    pub ticdc: Option<u16>,
    /// Number of TiKV-CDC servers
    #[arg(long, hide = true, value_name = "N")]
    pub kvcdc: Option<u16>,
    /// Number of `TiProxy` servers
    #[arg(long, hide = true, value_name = "N")]
    pub tiproxy: Option<u16>,
    /// Number of pumps
    #[arg(long, hide = true, value_name = "N")]
    pub pump: Option<u16>,
    /// Number of drainers
    #[arg(long, hide = true, value_name = "N")]
    pub drainer: Option<u16>,
}

impl ComponentArgs {
    /// Returns the flags that were given, each with its number.
    pub fn requested(&self) -> impl Iterator<Item = (&'static str, u16)> {
        let all = [
            ("--db", self.db),
            ("--tiflash", self.tiflash),
            ("--ticdc", self.ticdc),
            ("--kvcdc", self.kvcdc),
            ("--tiproxy", self.tiproxy),
            ("--pump", self.pump),
            ("--drainer", self.drainer),
        ];
        all.into_iter().filter_map(|(flag, count)| Some((flag, count?)))
    }
}

/// The flags of `cluster status`.
#[derive(Debug, Args)]
#[command(after_long_help = Exit::table())]
pub struct StatusArgs {
    /// The cluster to show.
    #[command(flatten)]
    pub place: PlaceArgs,
    /// Show an external cluster, using the first of these PD endpoints that responds
    #[arg(long, value_name = "HOST:PORT", value_delimiter = ',', conflicts_with = "tag")]
    pub pd: Vec<String>,
    /// Refresh every second until Ctrl-C
    #[arg(long)]
    pub watch: bool,
    /// Print JSON (fields: docs/cluster.md); with --watch, one line per second
    #[arg(long)]
    pub json: bool,
}

/// The flags of `cluster kill`, `start`, `pause` and `resume`.
#[derive(Debug, Args)]
#[command(after_long_help = Exit::table())]
pub struct ChosenArgs {
    /// Stores by id (4), name (store-2) or address (127.0.0.1:20160)
    #[arg(value_name = "STORE", required_unless_present = "pd")]
    pub stores: Vec<String>,
    /// Include all PD members; to select one, pass its name like a store's (pd2)
    #[arg(long)]
    pub pd: bool,
    /// The cluster of the stores.
    #[command(flatten)]
    pub place: PlaceArgs,
}

/// The flags of `cluster down`.
#[derive(Debug, Args)]
#[command(after_long_help = Exit::table())]
pub struct DownArgs {
    /// The cluster to end.
    #[command(flatten)]
    pub place: PlaceArgs,
    /// Shut down every cluster
    #[arg(long, conflicts_with = "tag")]
    pub all: bool,
}

/// The flags of `cluster clean`.
#[derive(Debug, Args)]
#[command(after_long_help = Exit::table())]
pub struct CleanArgs {
    /// The tag of the cluster whose data is removed
    #[arg(short = 'T', long, required_unless_present = "all")]
    pub tag: Option<String>,
    /// Remove the data of every stopped cluster
    #[arg(long, conflicts_with = "tag")]
    pub all: bool,
    /// Directory for runs; clusters are in its subdirectory `clusters`
    #[arg(long, value_name = "DIR", default_value = "runs")]
    pub runs_dir: PathBuf,
}

/// The arguments behind `cluster stop`, accepted so that the command can explain itself.
#[derive(Debug, Args)]
pub struct StopArgs {
    /// The arguments, unparsed.
    #[arg(trailing_var_arg = true, allow_hyphen_values = true)]
    pub rest: Vec<String>,
}
