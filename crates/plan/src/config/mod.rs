//! The checked configuration of a run: every value is usable, and the combination makes sense.
//!
//! In: values as the command line gives them. Out: a [`Config`], which goes into plan.json
//! verbatim, or one sentence that says which flag to change. Units stand in the names. Knows
//! nothing of the run itself.

mod access;
pub mod bounds;
mod capabilities;
mod choices;
mod defaults;
mod defects;
mod failpoints;
mod liveness;
pub mod migrate;
mod named_commands;
mod operations;
mod private_words;
mod settings;
pub mod stress;
mod stress_groups;
mod target;
pub mod times;
mod transactions;
mod transport;
mod user_command;
mod workloads;

pub use access::Access;
pub use capabilities::TargetCapabilities;
pub(crate) use choices::is_default;
pub use choices::{
    AtomicMode, ClientName, DiskMode, Distribution, GroupsNeeded, Lie, NetworkMode, ReplicaRead,
    value_name,
};
pub use defaults::FaultTimes;
pub(crate) use defaults::default_name;
pub use defects::{DefectSpec, defect_named};
pub use failpoints::{FailpointAction, OwnFailpoint};
pub use liveness::LivenessConfig;
pub use operations::{OperationName, OperationWeights, parse_weight};
pub use private_words::{
    flag_values, hidden_line, hidden_words, line_until_private, reject_credentials,
    without_credentials,
};
pub use settings::{ServerSetting, Servers, SettingError};
pub use target::{
    ATTACHED_PREFIX, AttachConfig, BinariesConfig, Found, PlaygroundConfig, SecurityConfig,
    TargetConfig, check_prefix,
};
pub use text::shell::shell_word;
pub use transactions::{TransactionConfig, TransactionFeature, TransactionMode};
pub use transport::Transport;
pub use user_command::{COMMAND_FLAGS, UserCommand, hide_arguments};
pub use workloads::{WorkloadName, WorkloadSpec};

use crate::PlanError;
pub use cluster_settings::api_version::ApiVersion;
use cluster_settings::{profile::Profile, read_mode::ReadMode};
use proto::read_paths::ReadPath;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// The longest prefix of keys, a small part of the 8 KiB that TiKV lets a key have.
const PREFIX_BYTES_MAX: usize = 1 << 10;
/// An upper limit of the data, more than any cluster on one machine holds.
const DATA_BYTES_MAX: u64 = 1 << 40;

/// The largest number of PDs; etcd, in which real ones keep their state, advises no more.
const PDS_MAX: u32 = 7;

/// The configuration of a run.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
pub struct Config {
    /// The test's name: its directory under the runs directory.
    pub name: String,
    /// The seed for all random choices.
    pub seed: u64,
    /// The cluster under test.
    #[serde(default)]
    pub target: TargetConfig,
    /// The shape of the cluster.
    pub cluster: ClusterShape,
    /// The client workload.
    pub workload: WorkloadConfig,
    /// The faults of the nemesis.
    pub nemesis: NemesisConfig,
    /// The liveness checks.
    #[serde(default, skip_serializing_if = "is_default")]
    pub liveness: LivenessConfig,
    /// The duration for which clients and nemesis run, milliseconds.
    pub time_ms: u64,
}

/// The shape of the embedded cluster.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
pub struct ClusterShape {
    /// The number of stores.
    pub stores: u32,
    /// The number of replicas of a region.
    pub replicas: u32,
    /// The number of PD members.
    #[serde(default = "one", skip_serializing_if = "is_one")]
    pub pds: u32,
    /// The number of zones of a cluster that the tester starts.
    #[serde(default, skip_serializing_if = "is_default")]
    pub zones: u32,
    /// The number of regions into which the workload's key range is split.
    pub regions: u32,
    /// The number of keys above which a region is split.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub region_max_keys: Option<u64>,
    /// Allows values with a TTL, which TiKV rejects by default.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub enable_ttl: bool,
    /// The TiKV API version that stores and clients use.
    #[serde(default, skip_serializing_if = "ApiVersion::is_default")]
    pub api_version: ApiVersion,
    /// Timing: `fast` (elections 1-2 s) or `tikv` (TiKV's defaults, 10-20 s).
    pub profile: Profile,
    /// PD's port; 0 = choose a free one.
    pub pd_port: u16,
    /// The first store's port; the others use consecutive ports. 0 = choose free ones.
    pub store_port: u16,
    /// How processes connect to each other.
    #[serde(default, skip_serializing_if = "is_default")]
    pub network: NetworkMode,
    /// How disk faults are injected.
    #[serde(default, skip_serializing_if = "is_default")]
    pub disk_faults: DiskMode,
    /// True if the plan's faults fill in-memory disks, set when the cluster is started.
    #[serde(skip)]
    pub small_disks: bool,
    /// The control groups that the plan's faults need, set when the cluster is started.
    #[serde(skip)]
    pub groups: GroupsNeeded,
    /// True if the plan's faults skew the wall clocks of real stores, set when the cluster is
    /// started.
    #[serde(skip)]
    pub wall_clocks: bool,
    /// How a leader confirms its leadership before it serves a read: `read-index` or `lease`.
    #[serde(default)]
    pub read: ReadMode,
    /// The injected defects: `NAME` or `NAME@STORE+STORE`, with stores numbered from 1.
    #[schemars(with = "Vec<String>")]
    pub defects: Vec<DefectSpec>,
}

fn one() -> u32 {
    1
}

#[expect(clippy::trivially_copy_pass_by_ref, reason = "serde gives a reference")]
fn is_one(number: &u32) -> bool {
    *number == 1
}

/// The client workload.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
pub struct WorkloadConfig {
    /// The workload's name.
    pub name: WorkloadName,
    /// The relative weight of each operation; absent = the workload's defaults. Only `register`
    /// takes weights.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub operations: Option<OperationWeights>,
    /// The number of keys that are loaded or used.
    pub keys: u64,
    /// The distribution from which keys are drawn.
    pub distribution: Distribution,
    /// The length of a value, bytes.
    pub value_bytes: usize,
    /// The client library.
    pub client: ClientName,
    /// The client program's command line, if `client` is `command`. Run without a shell.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    #[schemars(with = "Option<String>")]
    pub client_command: Option<UserCommand>,
    /// The misbehaviour that a proxy injects; `None` = no proxy.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub lie: Option<Lie>,
    /// The mode for raw writes.
    #[serde(default)]
    pub atomic: AtomicMode,
    /// The replicas that serve reads.
    #[serde(default, skip_serializing_if = "is_default")]
    pub replica_read: ReplicaRead,
    /// The gRPC transport of the direct client.
    #[serde(default, skip_serializing_if = "Transport::is_unary")]
    pub transport: Transport,
    /// Transaction settings; only for transactional workloads.
    #[serde(default, skip_serializing_if = "TransactionConfig::is_default")]
    pub transactions: TransactionConfig,
    /// The options from which transactions draw. Interleavings draw from all if none is given.
    #[serde(default, skip_serializing_if = "is_default")]
    pub txn_options: ::transactions::Options,
    /// The ways of reading besides get and scan.
    #[serde(default, skip_serializing_if = "is_default")]
    pub read_paths: BTreeSet<ReadPath>,
    /// True if subscribers follow the change feed.
    #[serde(default, skip_serializing_if = "is_default")]
    pub change_feed: bool,
    /// True if some sizes, limits and TTLs are at their boundaries.
    #[serde(default, skip_serializing_if = "is_default")]
    pub boundary_values: bool,
    /// The prefix of every key.
    #[serde(default, skip_serializing_if = "String::is_empty")]
    pub prefix: String,
    /// The number of logical clients.
    pub concurrency: u32,
    /// The number of mostly idle clients, each with its own connection and region cache.
    pub idle_clients: u32,
    /// Operations per second across all clients; `None` = unlimited.
    pub rate: Option<u64>,
    /// The timeout of one operation, milliseconds.
    pub op_timeout_ms: u64,
}

/// The faults of the nemesis.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
pub struct NemesisConfig {
    /// The names that were given to `--nemesis`. The plan's own `faults` were drawn from them.
    pub faults: Vec<String>,
    /// The approximate time from one fault's end to the next one's start, milliseconds.
    pub interval_ms: u64,
    /// The shortest pause, milliseconds.
    pub pause_ms_min: u64,
    /// The longest pause, milliseconds.
    pub pause_ms_max: u64,
    /// The largest drift that `clock-skew` draws, instead of what leases tolerate.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub clock_drift_percent: Option<u32>,
    /// True if a real PD gets read-only requests while it starts or elects. Only searches set it.
    #[serde(default, skip_serializing_if = "is_default")]
    pub polls_pd: bool,
}

impl WorkloadConfig {
    /// Returns true if replicas hold the same bytes at the same log index, as TiKV's consistency check
    /// assumes. Each replica drops expired values and old versions when it compacts, and deleting a
    /// range removes files from under the snapshot that is being hashed.
    pub(crate) fn replicas_stay_identical(&self) -> bool {
        let mut weights = self.operations.iter().flat_map(OperationWeights::weights);
        !self.has_ttl()
            && !self.transactions.gc
            && !self.txn_options.contains(&::transactions::TransactionOption::RangeDeletes)
            && !weights.any(|(name, weight)| name == OperationName::DeleteRange && weight > 0)
    }

    /// The lie of a proxy in words, for the end of a target's description.
    pub fn lie_shown(&self) -> String {
        let lie = self
            .lie
            .as_ref()
            .map(|lie| format!(", behind a proxy that injects {}", value_name(lie)));
        lie.unwrap_or_default()
    }

    /// Returns true if clients write values that end by the wall clock.
    pub fn has_ttl(&self) -> bool {
        self.operations.as_ref().is_some_and(OperationWeights::has_ttl)
    }

    /// The words of the client's program; empty if there is none, or if a quote is open.
    pub fn client_words(&self) -> Vec<String> {
        self.client_command.as_ref().map_or_default(UserCommand::words)
    }
}

impl ClusterShape {
    /// Returns true if values may have a time to live, as they always may under API V2.
    pub fn has_ttl(&self) -> bool {
        self.enable_ttl || self.api_version == ApiVersion::V2
    }

    /// The read mode in words for a target's description; empty for the usual one.
    pub fn describe_reads(&self) -> &'static str {
        match self.read {
            ReadMode::Lease => ", lease reads",
            ReadMode::ReadIndex => "",
        }
    }

    /// The enabled defects in words, for the end of a target's description.
    pub fn defects_shown(&self) -> String {
        match self.defects.as_slice() {
            [] => String::new(),
            _ => format!(", injected defects: {}", self.defects_joined(", ")),
        }
    }

    /// Refuses a cluster that cannot be started, in one sentence that says what to change.
    pub fn check(&self) -> Result<(), PlanError> {
        let refuse = |sentence: String| Err(PlanError::Config(sentence));
        if self.stores == 0 {
            return refuse("--stores is 0: a cluster needs at least one store".into());
        }
        if self.replicas == 0 {
            return refuse("--replicas is 0: a region needs at least one replica".into());
        }
        if self.replicas > self.stores {
            return refuse(format!(
                "--replicas {} is more than --stores {}: a store holds at most one replica of a region; \
                 use more stores or fewer replicas",
                self.replicas, self.stores
            ));
        }
        if self.pds == 0 || self.pds > PDS_MAX {
            return refuse(format!(
                "--pd-count is {}: use 1, or 3 to 7 to tolerate PD failures",
                self.pds
            ));
        }
        if self.stores > 100 {
            return refuse(format!(
                "--stores {} is too many for one machine: use 100 or fewer",
                self.stores
            ));
        }
        if self.regions == 0 || self.regions > 1000 {
            return refuse(format!("--regions is {}: use 1 to 1000", self.regions));
        }
        if self.region_max_keys.is_some_and(|keys| keys < 10) {
            return refuse(
                "--region-max-keys is below 10: that would be a region for almost every key; use 10 or more"
                    .into(),
            );
        }
        if self.store_port != 0 && u32::from(self.store_port) + self.stores > 65_536 {
            return refuse(format!(
                "--store-port {} leaves no room for {} ports below 65536",
                self.store_port, self.stores
            ));
        }
        self.check_defects()
    }
}

impl Config {
    /// Refuses a configuration that cannot be run, in one sentence that says what to change.
    pub fn check(&self) -> Result<(), PlanError> {
        if self.time_ms == 0 {
            return Err(PlanError::Config(
                "--time is 0: give the run at least a second, e.g. --time 60".into(),
            ));
        }
        self.check_bounds()?;
        self.cluster.check()?;
        self.target.check()?;
        if !self.cluster.defects.is_empty() && !self.target.capabilities().defects {
            return Err(PlanError::Config(format!(
                "--defect applies only to the embedded cluster, not to --target {}: omit it",
                self.target.name()
            )));
        }
        if self.cluster.pds > 1 && !self.target.supports(nemesis::Capability::PdProcess) {
            return Err(PlanError::Config(format!(
                "--pd-count {} needs processes that the run starts; --target {} has none: omit it",
                self.cluster.pds,
                self.target.name()
            )));
        }
        let needs_own = match self.cluster.network {
            NetworkMode::Proxy => Some("proxy"),
            NetworkMode::Namespaces => Some("namespaces"),
            NetworkMode::Auto | NetworkMode::Direct => None,
        };
        if let Some(network) = needs_own.filter(|_| !self.target.is_started_here()) {
            return Err(PlanError::NoProcesses(format!("--network {network}"), self.target.name()));
        }
        let disks = match self.cluster.disk_faults {
            DiskMode::Fuse => Some("fuse"),
            DiskMode::System => Some("system"),
            DiskMode::Auto | DiskMode::Off => None,
        };
        if let Some(disks) = disks.filter(|_| !self.target.is_started_here()) {
            return Err(PlanError::NoProcesses(
                format!("--disk-faults {disks}"),
                self.target.name(),
            ));
        }
        self.check_workload()?;
        self.check_nemesis()?;
        self.check_name()
    }

    /// Refuses a name that is no plain folder's name: it may come from somebody else's plan.
    fn check_name(&self) -> Result<(), PlanError> {
        let name = &*self.name;
        let plain = |c: char| c.is_ascii_alphanumeric() || matches!(c, '-' | '_' | '.');
        let is_taken = matches!(name, "latest" | "clusters");
        if name.is_empty() || name.starts_with('.') || is_taken || !name.chars().all(plain) {
            return Err(PlanError::Config(format!(
                "--name {name:?} is not a valid directory name: use letters, digits, '-', '_' and '.', not 'latest' or 'clusters'"
            )));
        }
        Ok(())
    }

    /// Refuses numbers beyond any run's bounds. A plan's times are in milliseconds, unlike the
    /// flags'.
    fn check_bounds(&self) -> Result<(), PlanError> {
        let Self { workload, nemesis, cluster, .. } = self;
        for (name, value) in [
            ("time-ms", self.time_ms),
            ("keys", workload.keys),
            ("value-bytes", workload.value_bytes as u64),
            ("concurrency", workload.concurrency.into()),
            ("idle-clients", workload.idle_clients.into()),
            ("rate", workload.rate.unwrap_or(0)),
            ("op-timeout-ms", workload.op_timeout_ms),
            ("interval-ms", nemesis.interval_ms),
            ("pause-ms-min", nemesis.pause_ms_min),
            ("pause-ms-max", nemesis.pause_ms_max),
            ("clock-drift", nemesis.clock_drift_percent.unwrap_or(0).into()),
            ("region-max-keys", cluster.region_max_keys.unwrap_or(0)),
            ("max-txn-length", workload.transactions.length_max.into()),
            ("read-staleness-ms", workload.transactions.read_staleness_ms.into()),
        ] {
            bounds::flag(name, value)?;
        }
        Ok(())
    }

    fn check_workload(&self) -> Result<(), PlanError> {
        let workload = &self.workload;
        let refuse = |sentence: String| Err(PlanError::Config(sentence));
        if workload.prefix.len() > PREFIX_BYTES_MAX {
            return refuse(format!(
                "--prefix has {} bytes: use at most {PREFIX_BYTES_MAX}",
                workload.prefix.len()
            ));
        }
        if workload.keys == 0 {
            return refuse("--keys is 0: a workload needs at least one key".into());
        }
        if workload.keys.saturating_mul(workload.value_bytes as u64) > DATA_BYTES_MAX {
            return refuse(format!(
                "--keys {} with --value-bytes {} exceeds a TiB: use fewer keys or smaller values",
                workload.keys, workload.value_bytes
            ));
        }
        if workload.concurrency == 0 {
            return refuse("--concurrency is 0: a run needs at least one client".into());
        }
        if workload.idle_clients >= workload.concurrency {
            return refuse(format!(
                "--idle-clients {} leaves no busy client among --concurrency {}: keep at least one",
                workload.idle_clients, workload.concurrency
            ));
        }
        if workload.rate == Some(0) {
            return refuse("--rate is 0: omit it for an unlimited rate".into());
        }
        if workload.op_timeout_ms == 0 {
            return refuse("--op-timeout is 0: every operation would time out".into());
        }
        workload.check_transactions(&self.target, self.cluster.api_version)?;
        workload.check_transport(&self.target)?;
        if let Some(operations) = &workload.operations {
            operations.check(workload.name, workload.atomic)?;
        }
        if workload.has_ttl() && !self.cluster.has_ttl() {
            return refuse(
                "--operations put-ttl needs --enable-ttl: TiKV rejects values with a TTL otherwise"
                    .into(),
            );
        }
        if workload.has_ttl() && self.target.capabilities().shared {
            return refuse(
                "--operations put-ttl needs a single clock to check expiry: --target attach may span several machines"
                    .into(),
            );
        }
        if workload.atomic == AtomicMode::Mixed && !workload.name.uses_cas() {
            return refuse(
                "--atomic mixed runs CAS alongside non-atomic writes: it needs --workload register"
                    .into(),
            );
        }
        if workload.replica_read != ReplicaRead::Leader && workload.client != ClientName::Direct {
            return refuse(
                "--replica-read needs --client direct: tikv-client's raw client reads from leaders only"
                    .into(),
            );
        }
        if workload.replica_read == ReplicaRead::Former && workload.name.is_transactional() {
            return refuse("--replica-read former needs a raw workload, such as register".into());
        }
        if workload.atomic == AtomicMode::Mixed && workload.client == ClientName::Command {
            return refuse(
                "--atomic mixed is not supported by the --client-command protocol".into(),
            );
        }
        if workload.client != ClientName::Command && workload.client_command.is_some() {
            return refuse(format!(
                "--client is {}, which runs no client-command: set it to \"command\", or remove \
                 the command",
                value_name(&workload.client)
            ));
        }
        if workload.client == ClientName::Command && workload.client_command.is_none() {
            return refuse(
                "--client-command is missing, although the client is \"command\": give one, or \
                 choose another client"
                    .into(),
            );
        }
        if workload.client == ClientName::Command && workload.client_words().is_empty() {
            return refuse(
                "--client-command is not a valid command: pass a program and its arguments, with every quote closed"
                    .into(),
            );
        }
        Ok(())
    }

    fn check_nemesis(&self) -> Result<(), PlanError> {
        let nemesis = &self.nemesis;
        if nemesis.pause_ms_min > nemesis.pause_ms_max {
            return Err(PlanError::Config(format!(
                "--pause-ms-min {} is more than --pause-ms-max {}",
                nemesis.pause_ms_min, nemesis.pause_ms_max
            )));
        }
        if nemesis.pause_ms_max == 0 {
            return Err(PlanError::Config("--pause-ms-max is 0: use 1 or more".into()));
        }
        Ok(())
    }
}
