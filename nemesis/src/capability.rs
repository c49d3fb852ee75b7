//! What faults require of a target, and whether a given cluster provides it.
//!
//! In: a fault's specification and a cluster's capabilities and size. Out: success, or an error
//! that gives the reason in one sentence. Pure.

use crate::{
    faults::FaultsError,
    spec::{FaultSpec, Topology},
    target::BendableClocks,
};

/// Something that a fault requires of a target.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Capability {
    /// Pausing and resuming stores.
    Pause,
    /// Killing and restarting stores.
    Kill,
    /// PD operators that transfer leaders, move replicas, split and merge.
    Operators,
    /// Changing PD's `max-replicas`.
    MaxReplicas,
    /// Pausing, killing and restarting PD.
    PdProcess,
    /// Transferring PD's leadership.
    PdLeadership,
    /// Control of the connections between processes.
    Network,
    /// Delaying messages on those connections.
    Delays,
    /// Changing the clocks of processes.
    Clocks,
    /// The tester's own file system under each process.
    Fuse,
    /// Slowing a disk, by FUSE or by a cgroup.
    SlowDisks,
    /// Filling a disk, by FUSE or by a tmpfs.
    FullDisks,
    /// Limiting a store's CPU time.
    Cpu,
    /// A freezer cgroup for each store.
    Freezer,
    /// A memory cgroup for each store.
    Memory,
    /// A client that connects through the tester's proxy.
    ClientProxy,
    /// A transactional workload on the direct client. The plan checks this, since it depends on
    /// the workload and not on the cluster.
    DirectTransactions,
    /// Real TiKV and PD, started by the tester. Such a fault needs no embedded or simulated
    /// counterpart.
    Binaries,
    /// A build of TiKV with the feature `failpoints`.
    Failpoints,
    /// A second TiKV binary to upgrade to.
    SecondBinary,
    /// Stopping single threads of a store.
    Threads,
}

/// The faults that the disks of a cluster can have.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum DisksToHurt {
    /// None.
    Untouched,
    /// They can be slow.
    Slow,
    /// They can be full.
    Full,
    /// They can be slow, hang, be full, fail, and lose what was not synced.
    All,
}

/// The capabilities and size of a cluster. Kinds that need more are refused, or left out of `mix`.
#[expect(clippy::struct_excessive_bools, reason = "each is a capability of its own")]
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Possible {
    /// Processes can be paused and resumed.
    pub pause: bool,
    /// Processes can be killed and started again.
    pub kill: bool,
    /// PD can be asked to move leaders, and to split and merge regions.
    pub schedule: bool,
    /// PD can be told how many replicas a region shall have.
    pub max_replicas: bool,
    /// PD can be paused and resumed, killed and started again.
    pub pd: bool,
    /// Connections between processes can be cut and throttled, and lose messages.
    pub network: bool,
    /// Messages between processes can be delayed, if anything can be done to their connections.
    pub delays: bool,
    /// The clocks that can be bent.
    pub clocks: BendableClocks,
    /// The faults that disks can have.
    pub disks: DisksToHurt,
    /// Stores can get less of the processor.
    pub processor: bool,
    /// Stores can be frozen.
    pub freezer: bool,
    /// Stores can be kept short of memory.
    pub memory: bool,
    /// The processes are TiKV's and PD's own binaries, started by the tester.
    pub binaries: bool,
    /// The stores are not known to lack failpoints.
    pub failpoints: bool,
    /// The user has named a second TiKV binary.
    pub second_binary: bool,
    /// The number of stores.
    pub stores: u32,
    /// The number of replicas of a region.
    pub replicas: u32,
    /// The number of PDs.
    pub pds: u32,
}

impl Capability {
    /// Returns what the cluster cannot do if it lacks this capability, to follow "cannot".
    fn missing(self, cluster: &Possible) -> Option<&'static str> {
        let disks = |also: DisksToHurt| match cluster.disks {
            DisksToHurt::Untouched => (
                false,
                "inject disk faults, which need processes that the run starts and --disk-faults \
                 auto or fuse",
            ),
            disks => (
                disks == DisksToHurt::All || disks == also,
                "inject that fault without FUSE: --disk-faults system offers either slow-disk or \
                 disk-full",
            ),
        };
        let (present, action) = match self {
            Self::Pause => (cluster.pause, "pause and resume stores"),
            Self::Kill => (
                cluster.kill,
                "kill and restart stores (--target attach: with --kill-command and \
                 --start-command)",
            ),
            Self::Operators => (cluster.schedule, "move leaders and replicas, split or merge"),
            Self::MaxReplicas => (cluster.max_replicas, "change the number of replicas"),
            Self::PdProcess => (cluster.pd, "pause, kill or restart PD"),
            Self::PdLeadership => (cluster.pd, "transfer PD's leadership"),
            Self::Network => (
                cluster.network,
                "inject network faults, which need processes that the run starts and --network \
                 auto or proxy",
            ),
            Self::Delays => (
                cluster.delays,
                "delay messages between network namespaces, which many kernels do not support: \
                 use --network proxy",
            ),
            Self::Clocks => {
                (cluster.clocks != BendableClocks::None, "change the clocks of its processes")
            }
            Self::Fuse => disks(DisksToHurt::All),
            Self::SlowDisks => disks(DisksToHurt::Slow),
            Self::FullDisks => disks(DisksToHurt::Full),
            Self::Cpu => (cluster.processor, "limit the CPU time of its stores"),
            Self::Threads => {
                (cluster.processor, "stall the threads of stores that the tester did not start")
            }
            Self::Freezer => (cluster.freezer, "freeze its stores"),
            Self::Memory => (cluster.memory, "limit the memory of its stores"),
            Self::Binaries => {
                (cluster.binaries, "inject a fault that needs real TiKV: use --target binaries")
            }
            Self::Failpoints => {
                (cluster.failpoints, "set failpoints: its TiKV was built without them")
            }
            Self::SecondBinary => (cluster.second_binary, "upgrade without --upgrade-to PATH"),
            // The clients are the tester's own.
            Self::ClientProxy | Self::DirectTransactions => return None,
        };
        (!present).then_some(action)
    }
}

impl FaultSpec {
    /// Rejects the fault if the cluster lacks a capability, or is too small while regions have
    /// this number of replicas.
    pub(crate) fn fits(&self, cluster: &Possible, replicas: u32) -> Result<(), FaultsError> {
        let name = self.name;
        if let Some(what) = self.requires.iter().find_map(|it| it.missing(cluster)) {
            return Err(FaultsError::Unsupported { name, what });
        }
        let least = self.topology;
        let (needs, there, instead) =
            if least.spare_stores > 0 && cluster.stores < replicas + least.spare_stores {
                let (stores, spare) = (replicas + least.spare_stores, least.spare_stores);
                let needs = format!("{stores} stores, {spare} more than replicas");
                (needs, cluster.stores, "use more --stores or fewer --replicas")
            } else if least.pds > 1 && cluster.pds < least.pds {
                let instead = "use --pd-count 3, or pause-pd, kill-pd or partition-pd";
                ("several PDs".to_owned(), cluster.pds, instead)
            } else if cluster.stores < least.stores {
                let instead = "use more --stores, or another nemesis";
                (format!("{} stores", least.stores), cluster.stores, instead)
            } else if replicas < least.replicas {
                let instead = "use more --replicas, or another nemesis";
                (format!("{} replicas", least.replicas), replicas, instead)
            } else {
                return Ok(());
            };
        Err(FaultsError::TooSmall { name, needs, there, instead })
    }

    /// Returns the cluster size or workload that the fault needs, in words; `None` = any.
    pub fn needs(&self) -> Option<String> {
        if self.requires.contains(&Capability::DirectTransactions) {
            return Some("transactions and --client direct".into());
        }
        match self.topology {
            Topology { spare_stores: 1, .. } => Some("1 more store than replicas".into()),
            Topology { spare_stores: spare @ 2.., .. } => {
                Some(format!("{spare} more stores than replicas"))
            }
            Topology { replicas: replicas @ 2.., .. } => Some(format!("{replicas} replicas")),
            Topology { stores: stores @ 2.., .. } => Some(format!("{stores} stores")),
            Topology { pds: pds @ 2.., .. } => Some(format!("{pds} PDs (--pd-count 3)")),
            Topology { .. } => None,
        }
    }
}
