//! The released ways to ask a fault's kind, action or aim, answered by its value.

use crate::{Action, Capability, Family, Fault, FaultKind, FaultSpec, Server, Verb, Who};
use std::{collections::BTreeMap, str::FromStr};

impl FaultKind {
    /// Returns the kind with this name, or the one that injects an aimed fault.
    pub fn named(name: &str) -> Option<Self> {
        let spec =
            FaultSpec::named(name).filter(|it| it.name == name && !it.fault.is_stored_by_name())?;
        (spec.is_aimed() || spec == *spec.basis()).then(|| spec.fault.stored_kind())
    }

    /// Returns every kind, by family. Within a family, those that kill stores come last.
    pub fn by_family() -> Vec<Self> {
        FaultSpec::by_family().into_iter().filter_map(|it| Self::named(it.name)).collect()
    }

    /// Returns the name on the command line and in a history.
    pub fn name(self) -> &'static str {
        self.spec().name
    }

    /// Returns the effect on a cluster, as one sentence.
    pub fn effect(self) -> &'static str {
        self.spec().description
    }

    /// Returns the cluster size or workload that it needs, in words; `None` = any.
    pub fn needs(self) -> Option<String> {
        self.spec().needs()
    }

    /// Returns true if the target must have this capability.
    pub fn requires(self, capability: Capability) -> bool {
        self.spec().requires.contains(&capability)
    }

    /// Returns true if it kills stores and restarts them.
    pub fn kills(self) -> bool {
        self.requires(Capability::Kill)
    }

    /// Returns true if it affects PD, and so may disturb the order of timestamps.
    pub fn hurts_timestamps(self) -> bool {
        self.spec().fault.risks_timestamps()
    }

    /// Returns true if it needs several PD members.
    pub fn needs_pds(self) -> bool {
        self.spec().topology.pds > 1
    }

    /// Returns true if it changes the clocks of processes.
    pub fn hurts_clocks(self) -> bool {
        self.requires(Capability::Clocks)
    }

    /// Returns true if it is a disk fault.
    pub fn hurts_disks(self) -> bool {
        self.spec().family == Family::Disk
    }

    /// Returns true if stores need cgroups for it, which few users may create.
    pub fn needs_groups(self) -> bool {
        self.requires(Capability::Freezer) || self.requires(Capability::Memory)
    }

    /// Returns true if it affects the connections between stores and PD.
    pub fn hurts_network(self) -> bool {
        self.requires(Capability::Network)
    }

    /// Returns true if it transfers leadership itself, so that each store is hit as a leader.
    pub fn is_choreography(self) -> bool {
        self.spec().fault.action.is_choreography()
    }
}

impl Action {
    /// Returns the expected length in milliseconds.
    pub fn expected_ms(self) -> u64 {
        Fault::of_stored("", self).expected_ms()
    }

    /// Returns this action with no part longer than `most_ms`.
    #[must_use]
    pub fn no_longer_than(self, most_ms: u64) -> Self {
        Fault::of_stored("", self).no_longer_than(most_ms).stored()
    }
}

/// The aimed faults of a schedule, by their index in it.
pub type Aims = BTreeMap<usize, AimedFault>;

/// An action with its victim and size.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct AimedFault(pub(super) FaultSpec);

impl FromStr for AimedFault {
    type Err = String;

    fn from_str(text: &str) -> Result<Self, String> {
        let row = FaultSpec::named(text).filter(|it| it != it.basis());
        row.map_or_else(|| FaultSpec::aimed(text), Ok).map(Self)
    }
}

impl AimedFault {
    /// The forms of victims.
    pub const VICTIMS: &str = Who::FORMS;

    /// Each action, with examples of its sizes.
    pub fn actions() -> impl Iterator<Item = (&'static str, &'static [&'static str])> {
        Verb::WORDS.iter().map(|it| (it.0, it.2))
    }

    /// The fault as the user wrote it.
    pub fn text(&self) -> &str {
        self.0.name
    }

    /// Its name in a history.
    pub fn name(&self) -> &'static str {
        self.0.fault.recorded_name()
    }

    /// The kind under which a plan stores it.
    pub fn kind(&self) -> FaultKind {
        self.0.fault.stored_kind()
    }

    /// The kind that has its effect on PD, if it can affect a member.
    pub fn kind_on_pd(&self) -> Option<FaultKind> {
        self.0.fault.impairs_pd().then(|| Fault { victim: Who::Pd, ..self.0.fault }.stored_kind())
    }

    /// Returns true if it ends its victims by deleting their pods.
    pub fn deletes_pods(&self) -> bool {
        self.0.fault.action == Verb::DeletePod
    }

    /// Returns true if it cuts clients off too.
    pub fn cuts_clients(&self) -> bool {
        self.0.fault.action == Verb::Isolate
    }

    /// The time that it adds to each disk operation.
    pub fn disk_delay_ms(&self) -> Option<u64> {
        if let Verb::DiskDelay { ms } = self.0.fault.action { Some(ms) } else { None }
    }

    /// Gives an action of its kind the user's size.
    #[must_use]
    pub fn sized(&self, action: Action) -> Action {
        self.0.sized(Fault::of_stored("", action)).stored()
    }

    /// Returns the most stores that it hits. The error says why these servers have no such victim.
    pub fn check(&self, all: &[Server]) -> Result<u32, String> {
        self.0.fault.check(all)
    }
}
