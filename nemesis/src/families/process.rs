//! Faults of store processes: pauses, kills, freezing, and CPU and memory pressure.

use crate::{
    action::{Action, Whom},
    capability::Capability,
    disturb::{Aim, Disturbing},
    disturbance::{Disturbance, NetworkPlace},
    injection::{Ended, Injection},
    select::choose,
    shared_state::{Down, SharedState},
    spec::{Confirmation, Family, FaultSpec, Layer, Search, Topology, Victim, Victims, VotersLost},
    target::{Region, StoreId},
};

/// The largest share of the CPU time that pressure leaves to a store.
const CPU_PERCENT_MAX: u64 = 20;

pub(super) const PAUSE_ONE: FaultSpec = FaultSpec {
    name: "pause-one",
    description: "Pauses one store that holds a voter of a workload region.",
    family: Family::Process,
    requires: &[Capability::Pause],
    topology: Topology::ANY,
    voters_lost: VotersLost::One,
    victims: Victims::ByRole(&[Victim::Leader, Victim::Follower]),
    search: Search { weight: 2, guided: (Layer::Outage, 1), nightly: true },
    confirmed_by: Confirmation::ProcessState,
    draw: |draw| Action::Pause { whom: Whom::One, length_ms: draw.length_ms },
};

pub(super) const PAUSE_TWO: FaultSpec = FaultSpec {
    name: "pause-two",
    description: "Pauses two followers of a region at once, never its leader.",
    family: Family::Process,
    requires: &[Capability::Pause],
    topology: Topology::replicas(3),
    voters_lost: VotersLost::Two,
    victims: Victims::ByRole(&[Victim::Follower]),
    search: Search { weight: 2, guided: (Layer::Outage, 1), nightly: true },
    confirmed_by: Confirmation::ProcessState,
    draw: |draw| Action::Pause { whom: Whom::TwoFollowers, length_ms: draw.length_ms },
};

pub(super) const PAUSE_TWO_ANY: FaultSpec = FaultSpec {
    name: "pause-two-any",
    description: "Pauses two voters of a region at once, possibly including the leader.",
    family: Family::Process,
    requires: &[Capability::Pause],
    topology: Topology::replicas(2),
    voters_lost: VotersLost::Two,
    victims: Victims::ByRole(&[Victim::Follower, Victim::Both]),
    search: Search { weight: 2, guided: (Layer::Outage, 1), nightly: false },
    confirmed_by: Confirmation::ProcessState,
    draw: |draw| Action::Pause { whom: Whom::Two, length_ms: draw.length_ms },
};

pub(super) const PAUSE_LEADER: FaultSpec = FaultSpec {
    name: "pause-leader",
    description: "Pauses the store that leads a region.",
    family: Family::Process,
    requires: &[Capability::Pause],
    topology: Topology::ANY,
    voters_lost: VotersLost::One,
    victims: Victims::ByRole(&[Victim::Leader]),
    search: Search { weight: 2, guided: (Layer::Outage, 4), nightly: true },
    confirmed_by: Confirmation::ProcessState,
    draw: |draw| Action::Pause { whom: Whom::Leader, length_ms: draw.length_ms },
};

pub(super) const KILL_ONE: FaultSpec = FaultSpec {
    name: "kill-one",
    description: "Kills one store that holds a voter of a region, and restarts it.",
    family: Family::Process,
    requires: &[Capability::Kill],
    topology: Topology::ANY,
    voters_lost: VotersLost::One,
    victims: Victims::ByRole(&[Victim::Leader, Victim::Follower]),
    search: Search { weight: 2, guided: (Layer::Outage, 1), nightly: true },
    confirmed_by: Confirmation::ProcessState,
    draw: |draw| Action::Kill { whom: Whom::One, length_ms: draw.length_ms },
};

pub(super) const KILL_TWO: FaultSpec = FaultSpec {
    name: "kill-two",
    description: "Kills two voters of a region at once, and restarts them.",
    family: Family::Process,
    requires: &[Capability::Kill],
    topology: Topology::replicas(2),
    voters_lost: VotersLost::Two,
    victims: Victims::ByRole(&[Victim::Follower, Victim::Both]),
    search: Search { weight: 2, guided: (Layer::Outage, 1), nightly: true },
    confirmed_by: Confirmation::ProcessState,
    draw: |draw| Action::Kill { whom: Whom::Two, length_ms: draw.length_ms },
};

pub(super) const KILL_ALL: FaultSpec = FaultSpec {
    name: "kill-all",
    description: "Kills every store at once, and restarts them.",
    family: Family::Process,
    requires: &[Capability::Kill],
    topology: Topology::ANY,
    voters_lost: VotersLost::All,
    victims: Victims::ByRole(&[Victim::Both]),
    search: Search { weight: 2, guided: (Layer::Outage, 1), nightly: true },
    confirmed_by: Confirmation::ProcessState,
    draw: |draw| Action::Kill { whom: Whom::All, length_ms: draw.length_ms },
};

pub(super) const FREEZE: FaultSpec = FaultSpec {
    name: "freeze",
    description: "Freezes one store, as a paused container is frozen.",
    family: Family::Process,
    requires: &[Capability::Freezer],
    topology: Topology::ANY,
    voters_lost: VotersLost::One,
    victims: Victims::ByRole(&[Victim::Leader, Victim::Follower]),
    search: Search { weight: 2, guided: (Layer::Outage, 1), nightly: false },
    confirmed_by: Confirmation::Measured("the cgroup's state"),
    draw: |draw| Action::Freeze { whom: draw.leader_or_one(), length_ms: draw.length_ms },
};

pub(super) const CPU_PRESSURE: FaultSpec = FaultSpec {
    name: "cpu-pressure",
    description: "Limits one store to between 1 and 20 % of the CPU time.",
    family: Family::Process,
    requires: &[Capability::Cpu],
    topology: Topology::ANY,
    voters_lost: VotersLost::None,
    victims: Victims::ByRole(&[Victim::Leader, Victim::Follower]),
    search: Search { weight: 2, guided: (Layer::Ambient, 1), nightly: false },
    confirmed_by: Confirmation::Measured("time slices withheld"),
    draw: |draw| Action::CpuPressure {
        percent: draw.between(1, CPU_PERCENT_MAX),
        whom: draw.leader_or_one(),
        length_ms: draw.length_ms,
    },
};

pub(super) const MEMORY_PRESSURE: FaultSpec = FaultSpec {
    name: "memory-pressure",
    description: "Limits one store to the memory that it already uses.",
    family: Family::Process,
    requires: &[Capability::Memory],
    topology: Topology::ANY,
    voters_lost: VotersLost::One,
    victims: Victims::ByRole(&[Victim::Leader, Victim::Follower]),
    search: Search { weight: 2, guided: (Layer::Ambient, 1), nightly: false },
    confirmed_by: Confirmation::Measured("allocations that hit the limit"),
    draw: |draw| Action::MemoryPressure { whom: draw.leader_or_one(), length_ms: draw.length_ms },
};

pub(super) fn freeze(whom: Whom) -> Disturbing {
    Disturbing::new(Aim::Store(whom), |site| Some(Disturbance::Frozen { store: site.store()? }))
}

pub(super) fn cpu_pressure(whom: Whom, percent: u64) -> Disturbing {
    Disturbing::new(Aim::Store(whom), move |site| {
        Some(Disturbance::CpuPressure { store: site.store()?, percent })
    })
}

pub(super) fn memory_pressure(whom: Whom) -> Disturbing {
    Disturbing::new(Aim::Store(whom), |site| {
        Some(Disturbance::MemoryPressure { store: site.store()? })
    })
}

impl Injection {
    pub(super) async fn down(
        &mut self,
        how: Down,
        whom: Whom,
        length_ms: u64,
    ) -> Result<(), Ended> {
        let (region, stores, pd) = if let Some(aim) = self.aim.clone() {
            let (region, scope) = self.take_aim(&aim, Some(how)).await?;
            let stores = scope.stores();
            self.scope = scope.of_pd();
            (region, stores, self.scope.as_ref().map(|it| it.victims[0]))
        } else {
            let (region, mut stores) = self.take(how, whom).await?;
            let pd = match (how, whom) {
                (Down::Killed, Whom::One) => self.take_domain(&mut stores),
                _ => None,
            };
            (region, stores, pd)
        };
        self.hurt(how, &region, &stores, length_ms).await?;
        if let Some(pd) = pd {
            let what = match how {
                Down::Paused => Disturbance::PdPaused(pd),
                _ => Disturbance::PdKilled(pd),
            };
            self.begin_resolved(&region, Vec::new(), what, length_ms).await?;
        }
        self.hold(length_ms).await
    }

    /// Takes the other stores of the first one's failure domain, and returns its PD member.
    fn take_domain(&mut self, stores: &mut Vec<StoreId>) -> Option<NetworkPlace> {
        let domain = self.shared.target.failure_domain(self.record.fault, *stores.first()?)?;
        let ((), others) = self.shared.take(Down::Killed, |down| {
            Some(((), domain.stores.iter().copied().filter(|it| !down.contains(it)).collect()))
        })?;
        self.taken.extend(others.iter().map(|store| (*store, Down::Killed)));
        stores.extend(others);
        self.domain = Some(domain.name);
        domain.pd
    }

    /// Finds a region with stores of these roles and takes these stores.
    async fn take(&mut self, how: Down, whom: Whom) -> Result<(Region, Vec<StoreId>), Ended> {
        let every: Vec<StoreId> = match whom {
            Whom::All => self.shared.target.stores().await?.iter().map(|store| store.id).collect(),
            _ => Vec::new(),
        };
        let pick = |shared: &SharedState, regions: &[Region], random: &mut _| {
            shared.take(how, |down| {
                let (region, mut stores) = choose(whom, regions, down, random)?;
                if whom == Whom::All {
                    stores = every.iter().copied().filter(|store| !down.contains(store)).collect();
                }
                Some((region, stores))
            })
        };
        let (region, stores) = self.find(pick).await?;
        self.taken.extend(stores.iter().map(|store| (*store, how)));
        Ok((region, stores))
    }
}
