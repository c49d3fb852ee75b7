//! Faults of the tester's own clients. They need nothing of the cluster, so every target has them.

use crate::{
    action::{Action, Shape},
    capability::Capability,
    spec::{Confirmation, Family, FaultSpec, Layer, Search, Topology, Victim, Victims, VotersLost},
};

pub(super) const PARTITION_CLIENT: FaultSpec = FaultSpec {
    name: "partition-client",
    description: "Cuts one client off from the leader of a region.",
    family: Family::Client,
    requires: &[Capability::ClientProxy],
    topology: Topology::ANY,
    voters_lost: VotersLost::None,
    victims: Victims::ByRole(&[Victim::Leader]),
    search: Search { weight: 2, guided: (Layer::Ambient, 1), nightly: false },
    confirmed_by: Confirmation::Measured("bytes or connections held back"),
    draw: |draw| Action::Partition { shape: Shape::Client, length_ms: draw.length_ms },
};

pub(super) const ABANDON_TRANSACTION: FaultSpec = FaultSpec {
    name: "abandon-transaction",
    description: "Abandons every second transaction between prewrite and commit, so that other \
                  clients encounter its locks.",
    family: Family::Client,
    requires: &[Capability::DirectTransactions],
    topology: Topology::ANY,
    voters_lost: VotersLost::None,
    victims: Victims::ByRole(&[Victim::Nobody]),
    search: Search { weight: 2, guided: (Layer::Ambient, 1), nightly: false },
    confirmed_by: Confirmation::Measured("commits abandoned"),
    draw: |draw| Action::AbandonTransactions { length_ms: draw.length_ms },
};
