//! The life of replicas: creation, snapshots, membership, splits, merges and removal.

use super::{Replay, Replica};
use crate::timeline::{
    Event, Kind, Role,
    fact::{Change, Fact, What},
    region::Members,
    units::SECOND,
};

/// Two records of one change are at most this far apart.
const SAME_CHANGE_NS: u64 = 5 * SECOND;
/// The number of a store's latest splits among which a new region's origin is sought.
const RECENT_SPLITS_MAX: usize = 64;

impl<'a> Replay<'a> {
    /// Takes a region's members from a log, unless a faster replica has shown newer ones.
    pub(super) fn describe(&mut self, fact: &Fact) {
        let (Some(described), Some(region)) = (&fact.described, fact.region) else { return };
        if described.conf_ver > self.memberships.get(&region).map_or(0, |it| it.0) {
            self.memberships.insert(region, (described.conf_ver, fact.run_ns()));
            self.region(region).members.set(fact.run_ns(), described.members.clone());
        }
    }

    /// Takes a region's members from PD, which may lag behind a recent change in a log.
    pub(super) fn see_members(&mut self, fact: &Fact, region: u64, new: &Members) {
        let at_ns = fact.run_ns();
        if self.memberships.get(&region).is_none_or(|it| it.1 + SAME_CHANGE_NS < at_ns) {
            self.region(region).members.set(at_ns, new.clone());
        }
        let Some(old) = self.reported_voters.insert(region, new.voters.clone()) else { return };
        for (these, others, kind, text) in [
            (&new.voters, &old, Kind::Promoted, "became a voter"),
            (&old, &new.voters, Kind::Removed, "ceased to be a voter"),
        ] {
            let changed = these.iter().filter(|it| others.binary_search(it).is_err());
            for store in changed.filter(|it| !self.logged.last.contains_key(it)) {
                self.events.push(Event { store: Some(*store), ..fact.event(kind, text) });
            }
        }
    }

    pub(super) fn change_replica(&mut self, fact: &'a Fact, replica: Replica) {
        let (store, region) = replica;
        let (kind, other, text) = match &fact.what {
            What::Created => {
                self.believe(fact.run_ns(), replica, Some((Role::Follower, None)));
                (Kind::Created, None, "created an empty replica".to_owned())
            }
            What::SnapshotApplied { from } => {
                self.believe_to_exist(fact, replica);
                let (sender, text) = self.snapshot(fact, replica, *from);
                self.snapshots.insert(replica, self.events.len());
                (Kind::SnapshotApplied, sender, text)
            }
            What::Described => {
                if let Some(snapshot) = self.snapshots.remove(&replica) {
                    self.events[snapshot].bounds = fact.bounds().cloned().map(Box::new);
                }
                return;
            }
            What::Changed(changes) => {
                return self.events.extend(changes.iter().map(|it| membership(fact, *it)));
            }
            What::Split => {
                self.splits.entry(store).or_default().extend(fact.bounds());
                (Kind::Split, None, format!("split region {region}"))
            }
            What::SplitOff => {
                let splits = self.splits.get(&store).into_iter().flatten();
                let mut recent = splits.rev().take(RECENT_SPLITS_MAX);
                let origin = fact.bounds().and_then(|new| {
                    recent.find(|it| it.version < new.version && it.contains(&new.start.0))
                });
                let from = origin.map_or_default(|it| format!(" from region {}", it.id));
                (Kind::Split, origin.map(|it| it.id), format!("split off region {region}{from}"))
            }
            What::Merged { source } => (
                Kind::Merged,
                Some(*source),
                format!("merged region {source} into region {region}"),
            ),
            What::Destroyed => {
                self.believe(fact.run_ns(), replica, None);
                match self.logged.merges.get(&replica) {
                    Some((at_ns, target)) if at_ns.abs_diff(fact.at_ns) < SAME_CHANGE_NS => {
                        let text = format!("handed region {region} over to region {target}");
                        (Kind::Merged, Some(*target), text)
                    }
                    _ => (Kind::Removed, None, "destroyed its replica".to_owned()),
                }
            }
            _ => return,
        };
        let mut event = Event { other, ..fact.event(kind, text) };
        if kind == Kind::Merged {
            let source = if let What::Merged { source } = fact.what { source } else { region };
            event.first_applied_ns = self.logged.first_merges.get(&source).copied();
        } else if matches!(kind, Kind::Split | Kind::SnapshotApplied) {
            event.bounds = fact.bounds().cloned().map(Box::new);
        }
        self.events.push(event);
    }

    /// The embedded stores of earlier releases did not log the creation of a replica.
    fn believe_to_exist(&mut self, fact: &Fact, replica: Replica) {
        if self.state.role(replica.0, replica.1, fact.run_ns()).is_none() {
            self.believe(fact.run_ns(), replica, Some((Role::Follower, None)));
        }
    }

    /// Returns a snapshot's sender and the event's text. In TiKV only the sender's log tells.
    fn snapshot(
        &mut self,
        fact: &Fact,
        replica: Replica,
        from: Option<u64>,
    ) -> (Option<u64>, String) {
        let (store, region) = replica;
        let (here, senders) = ((region, fact.at_ns), &self.logged.senders);
        let around = [senders.range(..here).next_back(), senders.range(here..).next()];
        let sent = around.into_iter().flatten().filter(|(at, by)| at.0 == region && **by != store);
        let nearest = sent.map(|(at, by)| (at.1.abs_diff(fact.at_ns), *by)).min();
        let sender = from.or(nearest.filter(|it| it.0 < SAME_CHANGE_NS).map(|it| it.1));
        let leader = self.region(region).winner.last().copied().filter(|it| *it != store);
        let text = match (sender, leader) {
            (Some(sender), _) => format!("applied a snapshot from store-{sender}"),
            (None, Some(leader)) => format!("applied a snapshot, probably from store-{leader}"),
            (None, None) => "applied a snapshot".to_owned(),
        };
        (sender.or(leader), text)
    }
}

fn membership(fact: &Fact, (store, change): (u64, Change)) -> Event {
    let is_own = fact.store == Some(store);
    let whom = if is_own { "itself".to_owned() } else { format!("store-{store}") };
    let changed = |text: String| fact.event(Kind::MembershipChanged, text);
    let event = match change {
        Change::Promoted if is_own => fact.event(Kind::Promoted, "became a voter"),
        Change::Promoted => changed(format!("made {whom} a voter")),
        Change::AddedLearner => changed(format!("added {whom} as a learner")),
        Change::Demoted => changed(format!("demoted {whom} to a learner")),
        Change::Removed => changed(format!("removed {whom} from the region")),
    };
    Event { other: Some(store), ..event }
}
