//! Faults of the connections between stores and PD: partitions, delay, loss and low bandwidth.

use crate::{
    action::{Action, Shape},
    capability::Capability,
    disturb::{Aim, Disturbing},
    disturbance::{self, Disturbance},
    spec::{Confirmation, Family, FaultSpec, Layer, Search, Topology, Victim, Victims, VotersLost},
};

/// The highest bandwidth of a slow network: a few busy clients exhaust it.
const KIB_PER_S_MAX: u64 = 128;

pub(super) const PARTITION_ONE: FaultSpec = FaultSpec {
    name: "partition-one",
    description: "Isolates one voter from all other stores and PD.",
    family: Family::Network,
    requires: &[Capability::Network],
    topology: Topology::stores(2),
    voters_lost: VotersLost::One,
    victims: Victims::ByRole(&[Victim::Leader, Victim::Follower]),
    search: Search { weight: 2, guided: (Layer::Outage, 8), nightly: false },
    confirmed_by: Confirmation::Measured("bytes or connections held back"),
    draw: |draw| Action::Partition { shape: Shape::One, length_ms: draw.length_ms },
};

pub(super) const PARTITION_LEADER: FaultSpec = FaultSpec {
    name: "partition-leader",
    description: "Isolates a leader from all other stores and PD.",
    family: Family::Network,
    requires: &[Capability::Network],
    topology: Topology::stores(2),
    voters_lost: VotersLost::One,
    victims: Victims::ByRole(&[Victim::Leader]),
    search: Search { weight: 2, guided: (Layer::Outage, 8), nightly: true },
    confirmed_by: Confirmation::Measured("bytes or connections held back"),
    draw: |draw| Action::Partition { shape: Shape::Leader, length_ms: draw.length_ms },
};

pub(super) const PARTITION_HALVES: FaultSpec = FaultSpec {
    name: "partition-halves",
    description: "Separates PD and a majority of the stores from the other stores.",
    family: Family::Network,
    requires: &[Capability::Network],
    topology: Topology::stores(2),
    voters_lost: VotersLost::None,
    victims: Victims::ByRole(&[Victim::Leader, Victim::Follower, Victim::Both]),
    search: Search { weight: 2, guided: (Layer::Outage, 1), nightly: true },
    confirmed_by: Confirmation::Measured("bytes or connections held back"),
    draw: |draw| Action::Partition { shape: Shape::Halves, length_ms: draw.length_ms },
};

pub(super) const PARTITION_RING: FaultSpec = FaultSpec {
    name: "partition-ring",
    description: "Lets every store reach a majority, but no two the same one.",
    family: Family::Network,
    requires: &[Capability::Network],
    // Among three stores, every store reaches all others.
    topology: Topology::stores(4),
    voters_lost: VotersLost::None,
    victims: Victims::ByRole(&[Victim::Both]),
    search: Search { weight: 2, guided: (Layer::Outage, 1), nightly: false },
    confirmed_by: Confirmation::Measured("bytes or connections held back"),
    draw: |draw| Action::Partition { shape: Shape::Ring, length_ms: draw.length_ms },
};

pub(super) const PARTITION_BRIDGE: FaultSpec = FaultSpec {
    name: "partition-bridge",
    description: "Separates two halves of the stores, except for one store that reaches both.",
    family: Family::Network,
    requires: &[Capability::Network],
    topology: Topology::stores(3),
    voters_lost: VotersLost::None,
    victims: Victims::ByRole(&[Victim::Leader, Victim::Follower]),
    search: Search { weight: 2, guided: (Layer::Outage, 1), nightly: false },
    confirmed_by: Confirmation::Measured("bytes or connections held back"),
    draw: |draw| Action::Partition { shape: Shape::Bridge, length_ms: draw.length_ms },
};

pub(super) const PARTITION_ONE_WAY: FaultSpec = FaultSpec {
    name: "partition-one-way",
    description: "Blocks either the incoming or the outgoing messages of one store.",
    family: Family::Network,
    requires: &[Capability::Network],
    topology: Topology::stores(2),
    voters_lost: VotersLost::One,
    victims: Victims::ByRole(&[Victim::Leader, Victim::Follower]),
    search: Search { weight: 2, guided: (Layer::Outage, 1), nightly: false },
    confirmed_by: Confirmation::Measured("bytes or connections held back"),
    draw: |draw| Action::Partition { shape: Shape::OneWay, length_ms: draw.length_ms },
};

pub(super) const DELAY_MESSAGES: FaultSpec = FaultSpec {
    name: "delay-messages",
    description: "Delays all messages.",
    family: Family::Network,
    requires: &[Capability::Network, Capability::Delays],
    topology: Topology::ANY,
    voters_lost: VotersLost::None,
    victims: Victims::ByRole(&[Victim::Nobody]),
    search: Search { weight: 2, guided: (Layer::Ambient, 1), nightly: false },
    confirmed_by: Confirmation::Measured("messages delayed"),
    draw: |draw| Action::DelayMessages {
        delay_ms_max: draw.between(10, draw.config.pause_ms_max / 8),
        length_ms: draw.length_ms,
    },
};

pub(super) const LOSE_MESSAGES: FaultSpec = FaultSpec {
    name: "lose-messages",
    description: "Drops, duplicates and reorders messages between stores.",
    family: Family::Network,
    requires: &[Capability::Network],
    topology: Topology::stores(2),
    voters_lost: VotersLost::None,
    victims: Victims::ByRole(&[Victim::Nobody]),
    search: Search { weight: 2, guided: (Layer::Ambient, 1), nightly: true },
    confirmed_by: Confirmation::Measured("messages dropped, duplicated or delayed"),
    draw: |draw| Action::LoseMessages {
        lost_per_mille: draw.between(10, 300) as u32,
        twice_per_mille: draw.between(0, 200) as u32,
        late_per_mille: draw.between(0, 200) as u32,
        late_ms_max: draw.between(1, draw.config.pause_ms_max / 4),
        length_ms: draw.length_ms,
    },
};

pub(super) const PARTITION_PD: FaultSpec = FaultSpec {
    name: "partition-pd",
    description: "Isolates PD from all stores.",
    family: Family::Network,
    requires: &[Capability::Network],
    topology: Topology::ANY,
    voters_lost: VotersLost::None,
    victims: Victims::ByRole(&[Victim::Pd]),
    search: Search { weight: 2, guided: (Layer::Ambient, 1), nightly: false },
    confirmed_by: Confirmation::Measured("bytes or connections held back"),
    draw: |draw| Action::Partition { shape: Shape::Pd, length_ms: draw.length_ms },
};

pub(super) const SLOW_NETWORK: FaultSpec = FaultSpec {
    name: "slow-network",
    description: "Limits each link between stores to between 4 and 128 KiB/s.",
    family: Family::Network,
    requires: &[Capability::Network],
    topology: Topology::stores(2),
    voters_lost: VotersLost::None,
    victims: Victims::ByRole(&[Victim::Nobody]),
    search: Search { weight: 2, guided: (Layer::Ambient, 1), nightly: false },
    confirmed_by: Confirmation::Measured("bytes delayed by 10 ms or more"),
    draw: |draw| Action::SlowNetwork {
        kib_per_s: draw.between(4, KIB_PER_S_MAX),
        length_ms: draw.length_ms,
    },
};

pub(super) const PARTITION_PD_LEADER: FaultSpec = FaultSpec {
    name: "partition-pd-leader",
    description: "Isolates PD's leader from the other members and all stores.",
    family: Family::Network,
    requires: &[Capability::Network],
    topology: Topology::SEVERAL_PDS,
    voters_lost: VotersLost::None,
    victims: Victims::ByRole(&[Victim::Pd]),
    search: Search { weight: 2, guided: (Layer::Ambient, 1), nightly: false },
    confirmed_by: Confirmation::Measured("bytes or connections held back"),
    draw: |draw| Action::Partition { shape: Shape::PdLeader, length_ms: draw.length_ms },
};

pub(super) fn partition(shape: Shape) -> Disturbing {
    let aim = if shape == Shape::PdLeader { Aim::Pd } else { Aim::Cluster };
    Disturbing::new(aim, move |site| {
        let cluster = (site.stores, site.pds);
        let (victims, cuts) = disturbance::partition(shape, cluster, site.region, site.random)?;
        site.victims = victims;
        Some(Disturbance::Cut(cuts))
    })
}
