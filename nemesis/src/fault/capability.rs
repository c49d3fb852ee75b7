//! What faults require of a target, and what a given cluster provides.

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
    /// Changing the clocks of stores.
    Clocks,
    /// Changing PD's wall clock too.
    PdClock,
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
    /// A mount of the tester's file system that holds no server's data. This depends only on the
    /// machine, and is checked there.
    Mount,
}

/// A set of [`Capability`]s.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Capabilities(u64);

/// The capabilities and size of a cluster. Faults that need more are rejected, or left out of `mix`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Possible {
    /// What faults can do to it.
    pub capabilities: Capabilities,
    /// The number of stores.
    pub stores: u32,
    /// The number of replicas of a region.
    pub replicas: u32,
    /// The number of PDs.
    pub pds: u32,
}

impl Capabilities {
    /// Returns true if the set contains this capability.
    pub fn has(self, capability: Capability) -> bool {
        self.0 & capability.bit() != 0
    }

    /// Returns the set with these capabilities added.
    #[must_use]
    pub fn with(self, added: &[Capability]) -> Self {
        Self(added.iter().fold(self.0, |bits, capability| bits | capability.bit()))
    }

    /// Returns the set with these capabilities removed.
    #[must_use]
    pub fn without(self, removed: &[Capability]) -> Self {
        Self(self.0 & !Self::default().with(removed).0)
    }
}

impl Capability {
    /// Those that disk faults require.
    pub const OF_DISKS: [Self; 3] = [Self::Fuse, Self::SlowDisks, Self::FullDisks];

    fn bit(self) -> u64 {
        1 << self as u32
    }

    /// Returns what a cluster cannot do if it lacks this capability, to follow "cannot".
    pub(crate) fn missing(self, cluster: Capabilities) -> Option<&'static str> {
        if cluster.has(self) {
            return None;
        }
        let has_disk_faults = Self::OF_DISKS.into_iter().any(|disks| cluster.has(disks));
        Some(match self {
            Self::Pause => "pause and resume stores",
            Self::Kill => {
                "kill and restart stores (--target attach: with --kill-command and \
                 --start-command)"
            }
            Self::Operators => "move leaders and replicas, split or merge",
            Self::MaxReplicas => "change the number of replicas",
            Self::PdProcess => "pause, kill or restart PD",
            Self::PdLeadership => "transfer PD's leadership",
            Self::Network => {
                "inject network faults, which need processes that the run starts and --network \
                 auto or proxy"
            }
            Self::Delays => {
                "delay messages between network namespaces, which many kernels do not support: \
                 use --network proxy"
            }
            Self::Clocks | Self::PdClock => "change the clocks of its processes",
            Self::Fuse | Self::SlowDisks | Self::FullDisks if has_disk_faults => {
                "inject that fault without FUSE: --disk-faults system offers either slow-disk or \
                 disk-full"
            }
            Self::Fuse | Self::SlowDisks | Self::FullDisks => {
                "inject disk faults, which need processes that the run starts and --disk-faults \
                 auto or fuse"
            }
            Self::Cpu => "limit the CPU time of its stores",
            Self::Threads => "stall the threads of stores that the tester did not start",
            Self::Freezer => "freeze its stores",
            Self::Memory => "limit the memory of its stores",
            Self::Binaries => "inject a fault that needs real TiKV: use --target binaries",
            Self::Failpoints => "set failpoints: its TiKV was built without them",
            Self::SecondBinary => "upgrade without --upgrade-to PATH",
            // These do not depend on the cluster.
            Self::ClientProxy | Self::DirectTransactions | Self::Mount => return None,
        })
    }
}
