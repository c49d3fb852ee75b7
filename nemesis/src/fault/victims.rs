//! From the names of victims to servers. Pure.

use crate::{NetworkPlace, Region, StoreId};
use std::collections::BTreeSet;

/// A store or PD member, with what victims are named by.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Server {
    /// The server.
    pub place: NetworkPlace,
    /// The N of `store-N` or `pd-N`.
    pub number: u64,
    /// Its host, unless the tester started it.
    pub host: Option<String>,
    /// Its zone.
    pub zone: Option<String>,
}

impl Server {
    /// A server without a host or zone.
    pub fn new(place: NetworkPlace) -> Self {
        let number = match place {
            NetworkPlace::Store(id) => id,
            NetworkPlace::Member(number) => number.into(),
            NetworkPlace::Pd | NetworkPlace::Client => 1,
        };
        Self { place, number, host: None, zone: None }
    }

    /// The members of a PD of this size, and these stores.
    pub fn all(pds: u32, stores: impl IntoIterator<Item = StoreId>) -> Vec<Self> {
        let member = |it| if pds > 1 { NetworkPlace::Member(it) } else { NetworkPlace::Pd };
        let stores = stores.into_iter().map(NetworkPlace::Store);
        (1..=pds.max(1)).map(member).chain(stores).map(Self::new).collect()
    }

    /// Its id, if it is a store.
    pub fn store(&self) -> Option<StoreId> {
        if let NetworkPlace::Store(id) = self.place { Some(id) } else { None }
    }
}

/// A victim. Roles are those in the fault's region when the fault begins.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Who {
    /// The leader.
    Leader,
    /// One follower.
    Follower,
    /// One voter.
    One,
    /// Two voters.
    Two,
    /// Two followers.
    TwoFollowers,
    /// Every store.
    All,
    /// The store with this number.
    Store(u64),
    /// Every member of PD.
    Pd,
    /// One member of PD.
    AnyMember,
    /// PD's leader.
    PdLeader,
    /// One of PD's followers.
    PdFollower,
    /// The member with this number.
    Member(u64),
    /// The servers on this host, or on that of a voter.
    Host(Option<&'static str>),
    /// The servers in this zone, or in that of a voter.
    Zone(Option<&'static str>),
    /// No server in particular: the action affects all alike, or its steps choose.
    Cluster,
}

/// Servers that are hit together.
pub(crate) type Group<'a> = Vec<&'a Server>;

/// The roles when a fault begins.
pub(crate) struct Roles<'a> {
    pub region: &'a Region,
    pub pd_leader: Option<u64>,
}

impl Who {
    /// Returns true for members of PD.
    pub fn is_pd(self) -> bool {
        matches!(
            self,
            Self::Pd | Self::AnyMember | Self::PdLeader | Self::PdFollower | Self::Member(_)
        )
    }

    /// Returns true for a host or zone.
    pub fn is_domain(self) -> bool {
        matches!(self, Self::Host(_) | Self::Zone(_))
    }

    /// The host or zone of a server, if this names one.
    pub(crate) fn domain_of(&self, server: &Server) -> Option<String> {
        match self {
            Self::Host(_) => Some(format!("host {}", server.host.as_ref()?)),
            Self::Zone(_) => Some(format!("zone {}", server.zone.as_ref()?)),
            _ => None,
        }
    }

    /// The groups that it stands for under these roles, or under any.
    pub(super) fn groups<'a>(
        &self,
        all: &'a [Server],
        roles: Option<&Roles<'_>>,
    ) -> Vec<Group<'a>> {
        let members = all.iter().filter(|it| it.store().is_none()).count();
        let is_named = |it: &&Server| {
            let has = |role: &dyn Fn(&Roles<'_>) -> bool| roles.is_none_or(role);
            let votes = it.store().is_some_and(|id| has(&|now| now.region.voters.contains(&id)));
            match self {
                Self::Host(Some(name)) => it.host.as_deref() == Some(*name),
                Self::Zone(Some(name)) => it
                    .zone
                    .as_ref()
                    .is_some_and(|zone| zone == name || zone.strip_prefix("zone-") == Some(*name)),
                _ if self.is_pd() == it.store().is_some() => false,
                Self::Host(None) | Self::Zone(None) => votes && self.domain_of(it).is_some(),
                Self::All | Self::Cluster | Self::Pd | Self::AnyMember => true,
                Self::One | Self::Two => votes,
                Self::Store(number) | Self::Member(number) => it.number == *number,
                Self::Leader => has(&|now| now.region.leader == it.store()),
                Self::Follower | Self::TwoFollowers => {
                    votes && has(&|now| now.region.leader != it.store())
                }
                Self::PdLeader => has(&|now| now.pd_leader == Some(it.number)),
                Self::PdFollower => {
                    members > 1 && has(&|now| now.pd_leader.is_some_and(|its| its != it.number))
                }
            }
        };
        let group = |named: &Server| {
            let belongs = |it: &&Server| match self {
                Self::All | Self::Pd => is_named(it),
                Self::Host(_) | Self::Zone(_) => self.domain_of(it) == self.domain_of(named),
                _ => it.place == named.place,
            };
            all.iter().filter(belongs).collect()
        };
        let mut groups: Vec<Group<'a>> = all.iter().filter(is_named).map(group).collect();
        groups.sort_by_key(|it| it[0].place);
        groups.dedup();
        groups
    }

    /// Says what the cluster has instead.
    pub(super) fn lacking(&self, all: &[Server]) -> String {
        let name = |it: &Server| match self {
            Self::Host(_) | Self::Zone(_) => Some(self.domain_of(it)?.replacen(' ', "-", 1)),
            _ if self.is_pd() => it.store().is_none().then(|| format!("pd-{}", it.number)),
            _ => it.store().map(|_| format!("store-{}", it.number)),
        };
        let names = Vec::from_iter(all.iter().filter_map(name).collect::<BTreeSet<_>>());
        match self {
            Self::Zone(_) if names.is_empty() => {
                "the cluster has no zones: use test --zones 3, or --topology with zone labels"
                    .into()
            }
            _ if names.is_empty() => "this victim needs --tiup-cluster or --topology".into(),
            _ if self.is_pd() && names.len() == 1 => {
                "PD has only one member: use --pd-count 3".into()
            }
            _ => format!("the cluster has {}", names.join(", ")),
        }
    }
}
