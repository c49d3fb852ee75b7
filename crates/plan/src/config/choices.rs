//! The settings whose value is one of a few names.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// Returns the name of a flag's value.
pub fn value_name(value: &impl clap::ValueEnum) -> String {
    value.to_possible_value().map_or_else(String::new, |value| value.get_name().to_owned())
}

pub(crate) fn is_default<T: Default + PartialEq>(value: &T) -> bool {
    *value == T::default()
}

/// The distribution from which keys are drawn.
#[derive(
    Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema, clap::ValueEnum,
)]
#[serde(rename_all = "kebab-case")]
pub enum Distribution {
    /// All keys are equally likely.
    Uniform,
    /// A few keys get most of the traffic (constant 0.99, as YCSB).
    Zipfian,
}

/// The client library that connects to the target.
#[derive(
    Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema, clap::ValueEnum,
)]
#[serde(rename_all = "kebab-case")]
pub enum ClientName {
    /// The tikv-client crate, with each write sent once.
    TikvClient,
    /// The crate as shipped, with its own retries, scans and batches.
    TikvClientStock,
    /// The built-in client: one RPC per operation.
    Direct,
    /// An external program that implements the line protocol.
    #[value(skip)]
    Command,
}

/// The TiKV mode for raw writes.
#[derive(
    Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema, clap::ValueEnum,
)]
#[serde(rename_all = "kebab-case")]
pub enum AtomicMode {
    /// All writes in atomic mode, as CAS requires
    #[value(aliases = ["true", "yes", "1"])]
    On,
    /// No write in atomic mode; CAS is not possible
    #[default]
    #[value(aliases = ["false", "no", "0"])]
    Off,
    /// CAS alongside non-atomic writes: a misuse for which TiKV guarantees nothing
    Mixed,
}

/// A misbehaviour injected by a proxy between the clients and the cluster.
#[derive(
    Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema, clap::ValueEnum,
)]
#[serde(rename_all = "kebab-case")]
pub enum Lie {
    /// Acknowledges a put that no store receives
    ForgetWrite,
    /// Reports a write as rejected although it took effect
    DenyWrite,
    /// Returns an overwritten value to a read
    StaleRead,
    /// Resends a put after a later one
    RepeatWrite,
    /// Swaps the responses of two reads of different keys
    SwapAnswers,
    /// Drops a response, as a network may; a correct client tolerates this
    LoseAnswer,
    /// Delays a response by a second; a correct client tolerates this too
    DelayAnswer,
}

impl Lie {
    /// Those that break a promise.
    pub const LIES: [Self; 5] =
        [Self::ForgetWrite, Self::DenyWrite, Self::StaleRead, Self::RepeatWrite, Self::SwapAnswers];
}

/// The replicas of a region that serve the clients' reads.
#[derive(
    Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema, clap::ValueEnum,
)]
#[serde(rename_all = "kebab-case")]
pub enum ReplicaRead {
    /// Only the leader
    #[default]
    Leader,
    /// The followers in turn; a follower asks the leader which index it must have applied
    Follower,
    /// All replicas in turn
    Any,
    /// Also former leaders and regions, which must reject them (raw workloads)
    Former,
}

/// How the processes that the run starts connect to each other.
#[derive(
    Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema, clap::ValueEnum,
)]
#[serde(rename_all = "kebab-case")]
pub enum NetworkMode {
    /// Through a proxy if the plan has a network fault, otherwise directly
    #[default]
    Auto,
    /// Through the tester's proxy, which can partition and delay traffic
    Proxy,
    /// Directly, without network faults
    Direct,
    /// Each process in its own network namespace; needs root, `ip` and `nft`
    Namespaces,
}

/// The control groups of stores that the run starts.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct GroupsNeeded {
    /// True if a fault freezes stores.
    pub freezer: bool,
    /// True if a fault keeps stores short of memory.
    pub memory: bool,
    /// True if a fault slows their disks down without FUSE.
    pub disk: bool,
}

/// The disks of stores that the run starts.
#[derive(
    Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema, clap::ValueEnum,
)]
#[serde(rename_all = "kebab-case")]
pub enum DiskMode {
    /// The tester's FUSE file system if a disk fault is requested, otherwise none
    #[default]
    Auto,
    /// The tester's FUSE file system, which can be slow, full or faulty, and lose power
    Fuse,
    /// The host's file system, for either slow-disk (cgroups) or disk-full (in memory); needs root
    System,
    /// The host's file system, without disk faults
    Off,
}
