//! Faults of PD's processes and leadership. Its partitions, disks and clocks are in those families.

use crate::{
    action::Action,
    capability::Capability,
    disturb::{Aim, Disturbing},
    disturbance::Disturbance,
    injection::{Ended, Injection},
    spec::{Confirmation, Family, FaultSpec, Layer, Search, Topology, Victim, Victims, VotersLost},
};
use histories::{FaultEvent, FaultStep, fault::field};

pub(super) const PAUSE_PD: FaultSpec = FaultSpec {
    name: "pause-pd",
    description: "Pauses PD, or one of several members.",
    family: Family::Pd,
    requires: &[Capability::PdProcess],
    topology: Topology::ANY,
    voters_lost: VotersLost::None,
    victims: Victims::ByRole(&[Victim::Pd]),
    search: Search { weight: 2, guided: (Layer::Ambient, 1), nightly: false },
    confirmed_by: Confirmation::ProcessState,
    draw: |draw| Action::PausePd { leader: false, length_ms: draw.length_ms },
};

pub(super) const KILL_PD: FaultSpec = FaultSpec {
    name: "kill-pd",
    description: "Kills PD, or one of several members, and restarts it.",
    family: Family::Pd,
    requires: &[Capability::PdProcess],
    topology: Topology::ANY,
    voters_lost: VotersLost::None,
    victims: Victims::ByRole(&[Victim::Pd]),
    search: Search { weight: 2, guided: (Layer::Ambient, 8), nightly: true },
    confirmed_by: Confirmation::ProcessState,
    draw: |draw| Action::KillPd { leader: false, length_ms: draw.length_ms },
};

pub(super) const PAUSE_PD_LEADER: FaultSpec = FaultSpec {
    name: "pause-pd-leader",
    description: "Pauses PD's leader.",
    family: Family::Pd,
    requires: &[Capability::PdProcess],
    topology: Topology::SEVERAL_PDS,
    voters_lost: VotersLost::None,
    victims: Victims::ByRole(&[Victim::Pd]),
    search: Search { weight: 2, guided: (Layer::Ambient, 1), nightly: false },
    confirmed_by: Confirmation::ProcessState,
    draw: |draw| Action::PausePd { leader: true, length_ms: draw.length_ms },
};

pub(super) const KILL_PD_LEADER: FaultSpec = FaultSpec {
    name: "kill-pd-leader",
    description: "Kills PD's leader, and restarts it.",
    family: Family::Pd,
    requires: &[Capability::PdProcess],
    topology: Topology::SEVERAL_PDS,
    voters_lost: VotersLost::None,
    victims: Victims::ByRole(&[Victim::Pd]),
    search: Search { weight: 2, guided: (Layer::Ambient, 8), nightly: false },
    confirmed_by: Confirmation::ProcessState,
    draw: |draw| Action::KillPd { leader: true, length_ms: draw.length_ms },
};

pub(super) const TRANSFER_PD_LEADER: FaultSpec = FaultSpec {
    name: "transfer-pd-leader",
    description: "Asks PD's leader to transfer leadership to another member.",
    family: Family::Pd,
    requires: &[Capability::PdLeadership],
    topology: Topology::SEVERAL_PDS,
    voters_lost: VotersLost::None,
    victims: Victims::ByRole(&[Victim::Pd]),
    search: Search { weight: 2, guided: (Layer::Ambient, 1), nightly: false },
    confirmed_by: Confirmation::ChangeAtPd,
    draw: |_| Action::TransferPdLeader,
};

pub(super) fn pause(leader: bool) -> Disturbing {
    Disturbing::new(Aim::Pd, move |site| site.pd_member(leader).map(Disturbance::PdPaused))
}

pub(super) fn kill(leader: bool) -> Disturbing {
    Disturbing::new(Aim::Pd, move |site| site.pd_member(leader).map(Disturbance::PdKilled))
}

impl Injection {
    pub(super) async fn transfer_pd_leader(&mut self) -> Result<(), Ended> {
        self.before = self.shared.target.regions().await?;
        let step = FaultEvent::new(FaultStep::TransferPdLeader);
        self.begin(step.clone());
        let moved = self.shared.target.transfer_pd_leader().await;
        let mut ended = step;
        match &moved {
            Ok(Some(change)) => {
                ended.set(field::CHANGED, change.clone());
                self.record.effects.push(change.clone());
            }
            // A leadership that did not move in time had no effect.
            Ok(None) => {}
            Err(error) => ended.set(field::ERROR, error.to_string()),
        }
        self.complete(ended);
        Ok(moved.map(|_| ())?)
    }
}
