//! What a name of `--nemesis` stands for: a fault, the smallest cluster for it, and its weight in
//! searches. `table` lists the named ones, and `fault::syntax` reads aimed ones.

use crate::{
    Capability, Confirmation, Family, Fault, Verb, VotersLost, Who,
    fault::{size::Size, traits::Traits},
};
use std::{mem::discriminant, sync::LazyLock};

/// The definition of one name.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct FaultSpec {
    /// The name on the command line, in plans and in histories.
    pub name: &'static str,
    /// What the fault does, as one sentence for help and the manual.
    pub description: &'static str,
    /// The part of the system that the fault is injected into.
    pub family: Family,
    /// What the target must support. The first missing capability is the one reported.
    pub requires: &'static [Capability],
    /// The smallest cluster on which the fault makes sense.
    pub topology: Topology,
    /// The voters of a region that are unavailable at once.
    pub voters_lost: VotersLost,
    /// How victims are chosen.
    pub victims: Victims,
    /// How often `fuzz` and `nightly` choose the fault.
    pub search: Search,
    /// The observation without which the fault does not count.
    pub confirmed_by: Confirmation,
    /// The fault, without the length and sizes that a schedule draws.
    pub fault: Fault,
    /// The size that replaces a drawn one.
    pub(crate) size: Option<Size>,
}

impl FaultSpec {
    /// The named faults that searches choose from. The others run only where they are asked for.
    pub fn searchable() -> impl Iterator<Item = &'static Self> + Clone {
        Self::all().iter().filter(|it| it.search.weight > 0)
    }

    /// The searchable faults by family. Within a family, those that kill stores come last.
    pub fn by_family() -> Vec<&'static Self> {
        let mut all: Vec<_> = Self::searchable().collect();
        all.sort_by_key(|it| (it.family, it.fault.requires(Capability::Kill)));
        all
    }

    /// Returns the definition of a named or aimed fault.
    pub fn named(name: &str) -> Option<Self> {
        let name = name.trim();
        Self::all().iter().find(|it| it.name == name).copied().or_else(|| Self::aimed(name).ok())
    }

    /// Returns the row with this victim and this action, whatever its size.
    pub fn of(action: Verb, victim: Who) -> Option<&'static Self> {
        let kind = discriminant::<Verb>;
        let is_alike = |own: Verb| match own {
            Verb::PauseInChange(_) | Verb::LogBackup(_) => own == action,
            _ => kind(&own) == kind(&action),
        };
        Self::all().iter().find(|it| is_alike(it.fault.action) && it.fault.victim == victim)
    }

    /// The plain row with the nearest action and victim. A fault with an aim is drawn like that row,
    /// and takes its turns in a schedule.
    pub fn basis(&self) -> &'static Self {
        &Self::all()[self.rank()]
    }

    /// The position of its basis in the table, by which lists of faults are ordered.
    pub fn rank(&self) -> usize {
        /// The rows without an aim, with their positions. Checking one plan asks for many ranks.
        static PLAIN: LazyLock<Vec<(usize, &Fault)>> = LazyLock::new(|| {
            let rows = FaultSpec::all().iter().map(|row| &row.fault).enumerate();
            rows.filter(|(_, row)| !row.has_aim()).collect()
        });
        let fault = &self.fault;
        let action = discriminant(&fault.action.general_form());
        let has_role = fault.peer.is_none() && matches!(fault.victim, Who::Leader | Who::All);
        let differences = |row: &Fault| {
            [
                row.name != fault.name,
                discriminant(&row.action) != action,
                row.victim.is_pd() != fault.victim.is_pd(),
                has_role && row.victim != fault.victim,
            ]
        };
        PLAIN.iter().min_by_key(|(_, row)| differences(row)).map_or(0, |(rank, _)| *rank)
    }

    /// Gives a fault the size that this name has, if it has one.
    pub fn sized(&self, fault: Fault) -> Fault {
        Fault { action: fault.action.with_size(self.size), ..fault }
    }

    pub(crate) fn new(name: &'static str, action: Verb, victim: Who) -> Self {
        let fault = Fault::new(name, action, victim);
        let Traits { family, requires, confirmed_by, .. } = fault.traits();
        let victims = Victims::ByRole(match victim {
            _ if victim.is_pd() => &[Victim::Pd],
            Who::Leader => &[Victim::Leader],
            Who::Follower | Who::TwoFollowers => &[Victim::Follower],
            Who::Two => &[Victim::Follower, Victim::Both],
            Who::All => &[Victim::Both],
            Who::Cluster => &[Victim::Nobody],
            _ => &[Victim::Leader, Victim::Follower],
        });
        Self {
            name,
            description: "",
            family,
            requires,
            topology: Topology::ANY,
            voters_lost: fault.voters_lost(),
            victims,
            search: Search { weight: 0, guided: (Layer::Outage, 1), nightly: false },
            confirmed_by,
            fault,
            size: None,
        }
    }

    pub(crate) fn about(self, description: &'static str) -> Self {
        Self { description, ..self }
    }

    pub(crate) fn on(self, topology: Topology) -> Self {
        Self { topology, ..self }
    }

    pub(crate) fn searched(self, weight: usize, guided: (Layer, u64)) -> Self {
        Self { search: Search { weight, guided, ..self.search }, ..self }
    }

    pub(crate) fn nightly(self) -> Self {
        Self { search: Search { nightly: true, ..self.search }, ..self }
    }

    /// Gives the roles of victims that are drawn, or that the action's steps choose.
    pub(crate) fn hitting(self, roles: &'static [Victim]) -> Self {
        let how =
            if self.fault.action.is_choreography() { Victims::EachLeader } else { Victims::ByRole };
        Self { victims: how(roles), ..self }
    }
}

/// The smallest cluster that a fault needs.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Topology {
    /// The number of stores.
    pub stores: u32,
    /// The number of replicas of a region.
    pub replicas: u32,
    /// The number of stores that hold no replica of a given region.
    pub(crate) spare_stores: u32,
    /// The number of PD members.
    pub pds: u32,
}

impl Topology {
    /// One store and one PD.
    pub(crate) const ANY: Self = Self { stores: 1, replicas: 1, spare_stores: 0, pds: 1 };
    /// A PD cluster with a leader and a follower.
    pub(crate) const SEVERAL_PDS: Self = Self { pds: 2, ..Self::ANY };

    pub(crate) const fn stores(stores: u32) -> Self {
        Self { stores, ..Self::ANY }
    }

    pub(crate) const fn replicas(replicas: u32) -> Self {
        Self { replicas, ..Self::ANY }
    }

    /// Returns the stores that must be added to a cluster of three, each with a replica.
    pub fn stores_beyond_three(self) -> u32 {
        self.spare_stores.max(self.stores.saturating_sub(3))
    }
}

/// How a fault chooses its victims, with the roles that they can have.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Victims {
    /// By the roles that stores have when the fault begins.
    ByRole(&'static [Victim]),
    /// The fault transfers leadership first, so that each store is its victim as a leader in turn.
    EachLeader(&'static [Victim]),
}

impl Victims {
    /// Returns the roles that the victims can have.
    pub fn roles(self) -> &'static [Victim] {
        match self {
            Self::ByRole(roles) | Self::EachLeader(roles) => roles,
        }
    }
}

/// The role of a fault's victims in its region.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Victim {
    /// The leader.
    Leader,
    /// One or more followers.
    Follower,
    /// The leader together with followers.
    Both,
    /// A PD member.
    Pd,
    /// No process in particular.
    Nobody,
}

/// How often the searches choose a fault. Weights are part of what a saved seed means.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Search {
    /// The weight in random plans. Faults of several steps weigh most, because single faults reach
    /// the same states only by luck.
    pub weight: usize,
    /// The layer and weight in the rounds of guided plans. Of several similar faults, one has a
    /// high weight and stands for the others.
    pub guided: (Layer, u64),
    /// True if the default nightly matrix has a row for the fault alone, besides `mix`.
    pub nightly: bool,
}

/// The part that a fault plays in a round of a guided plan.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Layer {
    /// PD changes a region, which goes on serving.
    Change,
    /// Stores are down or cut off.
    Outage,
    /// All stores serve, under worse conditions.
    Ambient,
}
