//! Faults of the disks of stores and PD: slow, hung, full, failing, corrupt, or without power.

use crate::{
    action::{Action, DiskErrors, Whom},
    capability::Capability,
    disturb::{Aim, Disturbing},
    disturbance::Disturbance,
    draw::Draw,
    spec::{Confirmation, Family, FaultSpec, Layer, Search, Topology, Victim, Victims, VotersLost},
};

pub(super) const SLOW_DISK: FaultSpec = FaultSpec {
    name: "slow-disk",
    description: "Makes the disk of one store 10 to 400 times slower.",
    family: Family::Disk,
    requires: &[Capability::SlowDisks],
    topology: Topology::ANY,
    voters_lost: VotersLost::None,
    victims: Victims::ByRole(&[Victim::Leader, Victim::Follower]),
    search: Search { weight: 1, guided: (Layer::Ambient, 1), nightly: false },
    confirmed_by: Confirmation::Measured("I/O delayed"),
    draw: |draw| Action::SlowDisk {
        times: slowdown(draw),
        whom: Some(draw.leader_or_one()),
        length_ms: draw.length_ms,
    },
};

pub(super) const DISK_ERROR: FaultSpec = FaultSpec {
    name: "disk-error",
    description: "Fails reads, writes or syncs of one store until it exits, and restarts it.",
    family: Family::Disk,
    requires: &[Capability::Fuse],
    topology: Topology::ANY,
    voters_lost: VotersLost::One,
    victims: Victims::ByRole(&[Victim::Leader, Victim::Follower]),
    search: Search { weight: 1, guided: (Layer::Outage, 1), nightly: false },
    confirmed_by: Confirmation::ProcessState,
    draw: draw_error,
};

pub(super) const POWER_FAILURE: FaultSpec = FaultSpec {
    name: "power-failure",
    description: "Kills one store, or all stores and PD, discards unsynced writes, and restarts \
                  them.",
    family: Family::Disk,
    requires: &[Capability::Fuse],
    topology: Topology::ANY,
    voters_lost: VotersLost::AllAndPd,
    victims: Victims::ByRole(&[Victim::Leader, Victim::Follower, Victim::Both]),
    search: Search { weight: 1, guided: (Layer::Outage, 1), nightly: false },
    confirmed_by: Confirmation::ProcessState,
    draw: |draw| Action::PowerFailure {
        whom: if draw.chance(0.5) { Whom::All } else { draw.leader_or_one() },
        length_ms: draw.length_ms,
    },
};

pub(super) const HUNG_DISK: FaultSpec = FaultSpec {
    name: "hung-disk",
    description: "Blocks all disk I/O of one store.",
    family: Family::Disk,
    requires: &[Capability::Fuse],
    topology: Topology::ANY,
    voters_lost: VotersLost::One,
    victims: Victims::ByRole(&[Victim::Leader, Victim::Follower]),
    search: Search { weight: 1, guided: (Layer::Outage, 1), nightly: false },
    confirmed_by: Confirmation::Measured("I/O blocked"),
    draw: |draw| Action::HungDisk { whom: Some(draw.leader_or_one()), length_ms: draw.length_ms },
};

pub(super) const DISK_FULL: FaultSpec = FaultSpec {
    name: "disk-full",
    description: "Fills the disk of one store completely or almost, and restarts the store if it \
                  exits.",
    family: Family::Disk,
    requires: &[Capability::FullDisks],
    topology: Topology::ANY,
    voters_lost: VotersLost::One,
    victims: Victims::ByRole(&[Victim::Leader, Victim::Follower]),
    search: Search { weight: 1, guided: (Layer::Outage, 1), nightly: false },
    confirmed_by: Confirmation::Measured("ENOSPC, or the store's log of its disk usage"),
    draw: |draw| Action::DiskFull {
        whom: draw.leader_or_one(),
        almost: draw.turn.is_multiple_of(2),
        length_ms: draw.length_ms,
    },
};

pub(super) const SLOW_PD_DISK: FaultSpec = FaultSpec {
    name: "slow-pd-disk",
    description: "Makes the disk of PD's leader 10 to 400 times slower.",
    family: Family::Disk,
    requires: &[Capability::Fuse],
    topology: Topology::ANY,
    voters_lost: VotersLost::None,
    victims: Victims::ByRole(&[Victim::Pd]),
    search: Search { weight: 1, guided: (Layer::Ambient, 1), nightly: false },
    confirmed_by: Confirmation::Measured("I/O delayed"),
    draw: |draw| Action::SlowDisk { whom: None, times: slowdown(draw), length_ms: draw.length_ms },
};

pub(super) const HUNG_PD_DISK: FaultSpec = FaultSpec {
    name: "hung-pd-disk",
    description: "Blocks all disk I/O of PD's leader.",
    family: Family::Disk,
    requires: &[Capability::Fuse],
    topology: Topology::ANY,
    voters_lost: VotersLost::None,
    victims: Victims::ByRole(&[Victim::Pd]),
    search: Search { weight: 1, guided: (Layer::Ambient, 1), nightly: false },
    confirmed_by: Confirmation::Measured("I/O blocked"),
    draw: |draw| Action::HungDisk { whom: None, length_ms: draw.length_ms },
};

pub(super) const FLIP_BIT: FaultSpec = FaultSpec {
    name: "flip-bit",
    description: "Restarts one store with a bit flipped in the data that it reads, then restarts \
                  it with intact data.",
    family: Family::Disk,
    requires: &[Capability::Fuse],
    topology: Topology::ANY,
    voters_lost: VotersLost::One,
    victims: Victims::ByRole(&[Victim::Leader, Victim::Follower]),
    search: Search { weight: 1, guided: (Layer::Outage, 1), nightly: false },
    confirmed_by: Confirmation::Measured("a read that returned the flipped bit"),
    draw: |draw| Action::FlipBit { whom: draw.leader_or_one(), length_ms: draw.length_ms },
};

fn slowdown(draw: &mut Draw<'_>) -> u64 {
    draw.between(10, 400)
}

fn draw_error(draw: &mut Draw<'_>) -> Action {
    let DiskErrors { operation, once } =
        DiskErrors::ALL[(draw.turn % DiskErrors::ALL.len() as u64) as usize];
    Action::DiskError { whom: draw.leader_or_one(), operation, once, length_ms: draw.length_ms }
}

pub(super) fn slow(whom: Option<Whom>, times: u64) -> Disturbing {
    Disturbing::new(Aim::store_or_pd(whom), move |site| {
        Some(Disturbance::SlowDisk { place: site.owner()?, times })
    })
}

pub(super) fn hung(whom: Option<Whom>) -> Disturbing {
    Disturbing::new(Aim::store_or_pd(whom), |site| {
        Some(Disturbance::HungDisk { place: site.owner()? })
    })
}

pub(super) fn full(whom: Whom, almost: bool) -> Disturbing {
    Disturbing::new(Aim::Store(whom), move |site| {
        let store = site.store()?;
        Some(if almost && !site.capabilities.simulated {
            Disturbance::DiskAlmostFull { store }
        } else {
            Disturbance::DiskFull { store }
        })
    })
}

pub(super) fn flip_bit(whom: Whom) -> Disturbing {
    Disturbing::new(Aim::Store(whom), |site| Some(Disturbance::FlippedBit { store: site.store()? }))
}
