//! What each kind of target can do.
//!
//! In: a [`TargetConfig`]. Out: its [`TargetCapabilities`], which other code consults instead of
//! the kind. From those follow the [`Capabilities`] that faults require.

use super::{Access, TargetConfig};
use nemesis::{Capabilities, Capability};

/// What a run may rely on, and do, on a target.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
#[expect(clippy::struct_excessive_bools, reason = "they are the columns of a table")]
pub struct TargetCapabilities {
    /// It runs in virtual time: deterministically, and without processes or sockets.
    pub virtual_time: bool,
    /// It exists before the run, which did not configure it, and other applications may use it.
    pub shared: bool,
    /// Its servers are real TiKV and PD, with the whole protocol.
    pub real_tikv: bool,
    /// The run itself starts each process, so it can restart it and put a proxy before it.
    pub own_processes: bool,
    /// Its clients can be routed through the proxy, and so be cut off from chosen servers.
    pub(crate) proxied_clients: bool,
    /// Its servers take TiKV's and PD's settings from the plan.
    pub server_settings: bool,
    /// Its stores take failpoints from the plan.
    pub failpoints: bool,
    /// Its stores can be restarted from a second binary.
    pub(crate) upgrades: bool,
    /// Its stores can have defects.
    pub defects: bool,
    /// An inventory lists its stores and PD members, with the hosts on which faults reach them.
    pub(crate) inventory: bool,
    /// Its servers run in pods.
    pub(crate) pods: bool,
}

impl TargetConfig {
    /// Returns what the target can do.
    pub fn capabilities(&self) -> TargetCapabilities {
        let none = TargetCapabilities::default();
        match self {
            Self::Embedded => TargetCapabilities { own_processes: true, defects: true, ..none },
            Self::Simulated => TargetCapabilities { virtual_time: true, defects: true, ..none },
            Self::Binaries(it) => TargetCapabilities {
                real_tikv: true,
                own_processes: true,
                proxied_clients: true,
                server_settings: true,
                failpoints: !it.lacks_failpoints,
                upgrades: it.upgrades,
                ..none
            },
            Self::Playground(_) => TargetCapabilities { real_tikv: true, ..none },
            Self::Attach(it) => {
                let (inventory, pods) = match it.access {
                    Access::Local | Access::Ssh(_) => (false, false),
                    Access::TiupCluster(_) | Access::Topology(_) => (true, false),
                    Access::Kubernetes { .. } => (true, true),
                };
                TargetCapabilities { real_tikv: true, shared: true, inventory, pods, ..none }
            }
        }
    }

    /// Returns true if faults that require this capability can run on such a target.
    pub fn supports(&self, capability: Capability) -> bool {
        self.fault_capabilities().has(capability)
    }

    /// Returns what faults can do to such a target, if the plan's cluster is set up for it.
    pub fn fault_capabilities(&self) -> Capabilities {
        use Capability::{
            Binaries, Clocks, Cpu, Delays, Failpoints, Freezer, Kill, MaxReplicas, Memory, Network,
            Operators, Pause, PdClock, PdLeadership, PdProcess, SecondBinary, Threads,
        };
        let target = self.capabilities();
        let mut all = Capabilities::default().with(&[Pause, Operators, MaxReplicas, Delays]);
        // A store that tiup playground started could be started again only by tiup.
        let controls_processes = target.own_processes || target.virtual_time;
        if controls_processes || target.inventory {
            all = all.with(&[Kill, PdProcess, PdLeadership, Network]).with(&Capability::OF_DISKS);
        }
        if controls_processes {
            all = all.with(&[Clocks, Cpu, Threads, Freezer, Memory]);
        }
        for (is_present, capability) in [
            (!target.real_tikv, PdClock),
            (target.controls_tikv(), Binaries),
            (target.failpoints, Failpoints),
            (target.upgrades, SecondBinary),
        ] {
            if is_present {
                all = all.with(&[capability]);
            }
        }
        let Self::Attach(attach) = self else { return all };
        if attach.kill_command.is_some() && attach.start_command.is_some() {
            all = all.with(&[Kill]);
        }
        if attach.found.as_ref().is_some_and(|found| !found.pause) {
            all = all.without(&[Pause]);
        }
        if attach.found.as_ref().is_some_and(|found| !found.max_replicas) {
            all = all.without(&[MaxReplicas]);
        }
        all
    }
}

impl TargetCapabilities {
    /// Returns true if the servers are real and the run controls their processes.
    pub fn controls_tikv(self) -> bool {
        self.real_tikv && self.own_processes
    }

    /// Returns true if the servers are real and serve only this run, so that their logs and
    /// metrics describe it.
    pub fn has_dedicated_tikv(self) -> bool {
        self.real_tikv && !self.shared
    }

    /// Returns true if only the build of TiKV keeps the run from using failpoints.
    pub fn build_lacks_failpoints(self) -> bool {
        self.controls_tikv() && !self.failpoints
    }
}
