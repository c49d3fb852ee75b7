//! The times at which stores were certainly down, and links certainly cut.
//!
//! An outage lasts from the *completion* of its step to the *invocation* of its healing, so it is
//! never longer than the real one. The liveness checks need the opposite, and have their own.

use histories::{
    Event, FaultEvent, FaultStep, StepKind, What,
    cluster_sample::ProcessWord,
    fault::field::{self, Cut, NetworkPlace},
};
use nemesis::{Fault, Membership, StoreId, Verb};
use std::{
    collections::{BTreeMap, BTreeSet},
    ops::Range,
};

/// Further outages at the same time are ignored, which can only hide a violation.
const ACTIVE_MAX: usize = 64;

/// What an outage takes from the cluster.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Loss {
    /// A store is paused.
    Paused(StoreId),
    /// A store's process is gone.
    Killed(StoreId),
    /// The pairs of stores of which the first cannot reach the second.
    Links(BTreeSet<[StoreId; 2]>),
}

/// One loss, and the time for which it certainly lasted.
#[derive(Debug, Clone)]
pub struct Outage {
    /// What was lost.
    pub loss: Loss,
    /// The index of its fault in the plan.
    pub fault: Option<u64>,
    /// When the fault's step completed.
    pub begin_ns: u64,
    /// When healing began; `u64::MAX` until then.
    pub end_ns: u64,
    /// The time until which its effect was seen. Someone else may have undone the fault.
    pub seen_until_ns: u64,
}

/// The outages of a history so far.
#[derive(Debug, Clone, Default)]
pub struct Outages {
    /// All of them, in the order in which they began.
    pub all: Vec<Outage>,
    /// The indexes of those that have not ended, the oldest first.
    pub active: Vec<usize>,
    /// The steps that have begun to take stores down or to cut links, by fault.
    begun: BTreeMap<Option<u64>, FaultEvent>,
    last_of_store: BTreeMap<StoreId, usize>,
    partition_of_fault: BTreeMap<Option<u64>, usize>,
}

impl Outage {
    /// The store that is down; `None` for a partition.
    pub fn store(&self) -> Option<StoreId> {
        match self.loss {
            Loss::Paused(store) | Loss::Killed(store) => Some(store),
            Loss::Links(_) => None,
        }
    }

    /// Returns true if the store is down, or at either end of a cut link.
    pub fn affects(&self, store: StoreId) -> bool {
        match &self.loss {
            Loss::Links(links) => links.iter().any(|link| link.contains(&store)),
            _ => self.store() == Some(store),
        }
    }
}

/// Returns true if some replica can exchange messages with a majority in spite of these outages.
/// With `asked`, that store must also reach the replica and hear from it, if only through others.
pub fn has_majority<'a>(
    members: &Membership,
    asked: Option<StoreId>,
    outages: &(impl Iterator<Item = &'a Outage> + Clone),
) -> bool {
    let reaches = |from, to| {
        outages.clone().all(|outage| match &outage.loss {
            Loss::Paused(store) | Loss::Killed(store) => ![from, to].contains(store),
            Loss::Links(links) => !links.contains(&[from, to]),
        })
    };
    let has_path = |from, to| {
        let mut frontier = vec![from];
        let mut others = members.stores();
        while let Some(store) = frontier.pop() {
            frontier.extend(others.extract_if(.., |other| reaches(store, *other)));
        }
        !others.contains(&to)
    };
    members.halves().flatten().any(|&leader| {
        members.has_majority(|voter| reaches(leader, voter) && reaches(voter, leader))
            && asked.is_none_or(|store| has_path(store, leader) && has_path(leader, store))
    })
}

impl Outages {
    /// The outages of a whole history.
    pub fn of_events(events: &[Event]) -> Self {
        let mut outages = Self::default();
        for event in events {
            outages.observe(&event.what, event.time_ns);
        }
        outages
    }

    /// Takes the next event.
    pub fn observe(&mut self, what: &What, at_ns: u64) {
        match what {
            What::FaultInvoke(step) => self.invoked(step, at_ns),
            What::FaultComplete(step) => self.completed(step, at_ns),
            _ => {}
        }
    }

    /// Returns true if a fault had a store down for the whole of a time.
    pub fn was_down(&self, store: StoreId, during: Range<u64>) -> bool {
        let earlier =
            &self.all[..self.all.partition_point(|outage| outage.begin_ns < during.start)];
        earlier
            .iter()
            .rfind(|outage| outage.store() == Some(store))
            .is_some_and(|outage| outage.end_ns > during.end)
    }

    /// Returns true if a partition kept one of two stores from reaching the other for the whole of
    /// a time.
    pub fn were_apart(&self, [one, other]: [StoreId; 2], during: Range<u64>) -> bool {
        let earlier =
            &self.all[..self.all.partition_point(|outage| outage.begin_ns < during.start)];
        earlier.iter().filter(|outage| outage.end_ns > during.end).any(|outage| {
            match &outage.loss {
                Loss::Links(links) => {
                    links.contains(&[one, other]) || links.contains(&[other, one])
                }
                Loss::Paused(_) | Loss::Killed(_) => false,
            }
        })
    }

    /// Returns true if a region has no majority now, or a partition may keep a replica from it.
    pub fn endanger(&self, members: &Membership) -> bool {
        let mut partitions = self.of(&self.active).filter(|outage| outage.store().is_none());
        self.take_majority_of(members)
            || partitions
                .any(|outage| members.halves().flatten().any(|store| outage.affects(*store)))
    }

    /// Returns true if a region has no majority now.
    pub fn take_majority_of(&self, members: &Membership) -> bool {
        !has_majority(members, None, &self.of(&self.active))
    }

    /// The stores that are down now, each with the time since when.
    pub fn stores_down(&self) -> BTreeMap<StoreId, u64> {
        self.of(&self.active)
            .filter_map(|outage| Some((outage.store()?, outage.begin_ns)))
            .collect()
    }

    /// Takes the beginning of a step.
    pub fn invoked(&mut self, step: &FaultEvent, at_ns: u64) {
        let fault = step.get(field::FAULT);
        match (&step.step, step.step.kind()) {
            (FaultStep::StartPartition, _) | (_, StepKind::Hurts) => {
                self.begun.insert(fault, step.clone());
            }
            // The healing at the end of a run names no fault.
            (FaultStep::StopPartition, _) => {
                self.end(at_ns, |outage| {
                    outage.store().is_none() && (fault.is_none() || outage.fault == fault)
                });
            }
            (_, StepKind::Heals) => {
                let stores = step.stores();
                // On other hosts, a new process escapes a partition until its rules are renewed.
                let restarts = step.step == FaultStep::Start;
                self.end(at_ns, |outage| {
                    let mut ids = stores.iter().map(|store| store.id);
                    (restarts || outage.store().is_some())
                        && (stores.is_empty()
                            || ids.any(|id| id.is_none_or(|id| outage.affects(id))))
                });
            }
            _ => {}
        }
    }

    /// Takes the end of a step.
    pub fn completed(&mut self, step: &FaultEvent, at_ns: u64) {
        let fault = step.get(field::FAULT);
        if step.step == FaultStep::StopPartition
            && let Some(index) = self.partition_of_fault.remove(&fault)
            && step.get(field::TOUCHED).is_some()
        {
            self.all[index].seen_until_ns = at_ns;
        }
        if self.begun.get(&fault).is_none_or(|begun| begun.step != step.step) {
            return;
        }
        let Some(begun) = self.begun.remove(&fault) else { return };
        if step.get(field::ERROR).is_some() {
            return;
        }
        for loss in losses(&begun, step) {
            if self.active.len() == ACTIVE_MAX {
                break;
            }
            let outage =
                Outage { loss, fault, begin_ns: at_ns, end_ns: u64::MAX, seen_until_ns: 0 };
            match outage.store() {
                Some(store) => self.last_of_store.insert(store, self.all.len()),
                None => self.partition_of_fault.insert(fault, self.all.len()),
            };
            self.active.push(self.all.len());
            self.all.push(outage);
        }
    }

    /// Notes that a store did not respond at this time, which confirms its last outage until then.
    pub fn note_silent(&mut self, store: StoreId, at_ns: u64) {
        if let Some(index) = self.last_of_store.get(&store) {
            self.all[*index].seen_until_ns = at_ns;
        }
    }

    /// Ends the active outages for which `is_over` is true.
    pub fn end(&mut self, at_ns: u64, is_over: impl Fn(&Outage) -> bool) {
        let over: Vec<_> = self.active.extract_if(.., |index| is_over(&self.all[*index])).collect();
        for index in over {
            self.all[index].end_ns = at_ns;
        }
    }

    /// The outages with these indexes.
    pub fn of<'a>(&'a self, indexes: &'a [usize]) -> impl Iterator<Item = &'a Outage> + Clone {
        indexes.iter().map(|index| &self.all[*index])
    }
}

fn losses(begun: &FaultEvent, ended: &FaultEvent) -> Vec<Loss> {
    if begun.step == FaultStep::StartPartition {
        let links = begun.get(field::CUTS).into_iter().flatten().filter_map(|cut| match cut {
            Cut(NetworkPlace::Store(from), NetworkPlace::Store(to)) => Some([from, to]),
            _ => None,
        });
        return vec![Loss::Links(links.collect())];
    }
    // Kubernetes replaces a pod at once, and stores may find the new one before the tester does.
    let fault = begun.get(field::NAME).and_then(|name| Fault::named(&name));
    if fault.is_some_and(|fault| fault.action == Verb::DeletePod) {
        return Vec::new();
    }
    let loss = |store: field::StoreSaid| match store.state? {
        ProcessWord::Paused => store.id.map(Loss::Paused),
        ProcessWord::Gone => store.id.map(Loss::Killed),
        ProcessWord::Running => None,
    };
    ended.stores().into_iter().filter_map(loss).collect()
}
