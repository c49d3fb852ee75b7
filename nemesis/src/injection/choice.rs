//! Chooses the victims of a fault, at the moment when it begins.

use crate::{
    Fault, NetworkPlace, Pds, Region, Scope, Server, Shape, StoreId, Verb, Who,
    disturbance::{
        down::Down,
        partition::{both_ways, partition},
    },
    fault::{ELECTION_MS_MIN, victims::Roles},
    injection::{
        Ended, Injection,
        select::{LeadersHurt, choose, choose_next_leader},
    },
};
use rand::seq::IndexedRandom;
use rand_chacha::ChaCha8Rng;
use std::collections::BTreeSet;

/// The cluster at that moment.
struct Scene<'a> {
    servers: &'a [Server],
    pds: Pds,
    regions: &'a [Region],
    /// The stores that other faults have.
    down: &'a BTreeSet<StoreId>,
    /// The region and store that the fault's round has chosen for it.
    side: Option<&'a (Region, StoreId)>,
}

pub(crate) struct Choice {
    /// The region that the victims' roles refer to.
    pub region: Region,
    pub scope: Scope,
    /// The links that a partition cuts.
    pub cuts: Vec<(NetworkPlace, NetworkPlace)>,
    /// The host or zone, in words.
    pub domain: Option<String>,
}

/// Returns `None` if the cluster has no such victims now.
fn victims(fault: &Fault, scene: &Scene<'_>, random: &mut ChaCha8Rng) -> Option<Choice> {
    let Scene { servers, pds, regions, down, side } = *scene;
    let mut stores: Vec<StoreId> = servers.iter().filter_map(Server::store).collect();
    let of = |stores: Vec<StoreId>| {
        let victims = stores.into_iter().map(NetworkPlace::Store).collect();
        Scope::new(fault, victims, servers.iter().map(|it| it.place).collect())
    };
    if let Some((region, store)) = side.filter(|it| !down.contains(&it.1)).cloned() {
        return Some(Choice { region, scope: of(vec![store]), cuts: Vec::new(), domain: None });
    }
    let (mut region, voters) = choose(fault.victim, regions, down, random)?;
    if let Some(shape) = shape(fault) {
        let (hit, cuts) = partition(shape, (&stores, pds), &region, random)?;
        return Some(Choice { region, scope: of(hit), cuts, domain: None });
    }
    let (scope, domain) = match (fault.victim, fault.peer) {
        (Who::Cluster, _) => (of(Vec::new()), None),
        (Who::Leader | Who::One | Who::Two | Who::TwoFollowers, None) => (of(voters), None),
        (Who::All, None) => {
            stores.retain(|it| !down.contains(it));
            (of(stores), None)
        }
        _ => {
            let pd_leader = if pds.count > 1 { pds.leader.map(u64::from) } else { Some(1) };
            let groups = fault.choices(servers, Some(&Roles { region: &region, pd_leader }));
            let (group, others) = groups.choose(random)?;
            let places = |all: &[&Server]| all.iter().map(|it| it.place).collect();
            let mut scope = Scope::new(fault, places(group), places(others));
            let had_stores = !scope.stores().is_empty();
            scope.victims.retain(|it| !matches!(it, NetworkPlace::Store(id) if down.contains(id)));
            scope.victims.sort_unstable();
            let hit = scope.stores();
            if scope.victims.is_empty() || had_stores && hit.is_empty() {
                return None;
            }
            // A victim that is named need not have a replica of the drawn region.
            let is_hit = |it: &Region| it.voters.iter().any(|id| hit.contains(id));
            if !is_hit(&region)
                && let Some(other) = regions.iter().find(|it| is_hit(it))
            {
                region = other.clone();
            }
            (scope, fault.victim.domain_of(group[0]))
        }
    };
    Some(Choice { region, cuts: both_ways(&scope.victims, &scope.others), scope, domain })
}

fn shape(fault: &Fault) -> Option<Shape> {
    match (fault.action, fault.victim, fault.peer) {
        (Verb::Partition(None), Who::One, None) => Some(Shape::One),
        (Verb::Partition(None), Who::Leader, None) => Some(Shape::Leader),
        (Verb::Partition(shape), ..) => shape,
        _ => None,
    }
}

impl Injection {
    /// Waits until the cluster has the fault's victims. With `how`, it takes their stores.
    pub(crate) async fn choose(&mut self, how: Option<Down>) -> Result<Choice, Ended> {
        let (fault, stores) = (self.fault, self.store_ids().await?);
        let mut named = None;
        if fault.has_aim() {
            fault.check(named.insert(self.shared.target.servers().await?)).map_err(Ended::Error)?;
        }
        let asks_pd =
            fault.ends().any(|it| matches!(it, Who::AnyMember | Who::PdLeader | Who::PdFollower));
        // Every store is deposed before one is deposed twice.
        let takes_turn = self.shared.options.provokes_races
            && fault.victim == Who::Leader
            && fault.length_ms >= 2 * ELECTION_MS_MIN;
        let found = self.find_with_pds(asks_pd, |shared, regions, pds, random| {
            let servers = named.clone().unwrap_or_else(|| Server::all(pds.count, stores.clone()));
            let side = shared.round(|it| it.side(fault.victim)).or_else(|| {
                let (down, hurt) = takes_turn.then(|| (shared.down(), shared.leaders_hurt()))?;
                choose_next_leader(
                    regions,
                    &down,
                    &LeadersHurt { changed: None, ..hurt },
                    false,
                    random,
                )
            });
            let side = side
                .as_ref()
                .filter(|_| fault.is_stall() || fault.action.general_form() == Verb::Pause);
            let mut among = |down: &BTreeSet<StoreId>| {
                victims(&fault, &Scene { servers: &servers, pds, regions, down, side }, random)
            };
            match how {
                Some(how) => Some(
                    shared
                        .take(how, |down| {
                            let choice = among(down)?;
                            let stores = choice.scope.stores();
                            Some((choice, stores))
                        })?
                        .0,
                ),
                // Another fault may be about to remove a replica.
                None if fault.action == Verb::Operate(crate::Operation::Replace) => {
                    among(&BTreeSet::new()).filter(|_| shared.down().is_empty())
                }
                None => among(&shared.down()),
            }
        });
        let choice = found.await?;
        self.shared.round(|it| it.note_victims(&choice.region, &choice.scope.stores()));
        choice.region.leader.filter(|_| takes_turn).inspect(|it| self.shared.note_led(*it));
        self.taken.extend(choice.scope.stores().into_iter().filter_map(|it| Some((it, how?))));
        Ok(choice)
    }

    pub(crate) async fn store_ids(&self) -> Result<Vec<StoreId>, Ended> {
        Ok(self.shared.target.stores().await?.iter().map(|store| store.id).collect())
    }
}
