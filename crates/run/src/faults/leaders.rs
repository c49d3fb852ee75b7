//! Observes leaders that move while a fault is in force: each move is an event of the history and a
//! readable line.
//!
//! In: the nemesis's events, and PD's answers a few times a second. Out: the pair of events
//! `leader-moved` (`fault`, `region`, and `regions` with the leader before and after), recorded
//! when PD first reports the new leader. Only regions that a fault in force is about are looked at.
//! It injects no faults and decides nothing.

use histories::{
    FaultEvent, FaultStep, What,
    fault::field::{self, RegionChange, StoreRole},
};
use nemesis::{Cluster, Fault, Observer, Verb};
use parking_lot::Mutex;
use std::{collections::BTreeMap, time::Duration};
use tokio::time::Instant;

/// The time between two questions to PD.
const LOOK_EVERY: Duration = Duration::from_millis(200);
/// The time after a fault in which a moved leader is still its effect, unless another fault begins.
const AFTERMATH: Duration = Duration::from_secs(3);
/// The deadline of PD's answer.
const ANSWER_WITHIN: Duration = Duration::from_secs(1);

/// The regions that faults in force are about.
#[derive(Debug, Default)]
pub struct LeadersWatched {
    watched: Mutex<Vec<Watched>>,
}

#[derive(Debug, Clone, PartialEq, Eq)]
struct Watched {
    fault: u64,
    name: String,
    region: u64,
    leader: u64,
    /// The time at which it was over.
    over: Option<Instant>,
}

impl LeadersWatched {
    /// Notes a fault that begins with killing or pausing a store, and names its region's leader.
    pub fn observe(&self, what: &What) {
        let What::FaultInvoke(begun) = what else { return };
        // Whatever kind of fault begins may move leaders, too.
        if let Some(fault) = begun.get(field::FAULT) {
            self.watched.lock().retain(|it| it.over.is_none() || it.fault == fault);
        }
        if !matches!(begun.step, FaultStep::Pause | FaultStep::Kill | FaultStep::PowerFailure) {
            return;
        }
        let named = (begun.get(field::FAULT), begun.get(field::NAME), begun.get(field::REGION));
        let stores = begun.stores();
        let led = stores.iter().find(|store| store.role == Some(StoreRole::Leader));
        // A fault that moved leadership first names the leader at that time.
        let leader = led.map_or_else(|| begun.get(field::LEADER), |store| store.id);
        if let ((Some(fault), Some(name), Some(region)), Some(leader)) = (named, leader) {
            let mut watched = self.watched.lock();
            // A fault that starts over pauses the same leader again.
            watched.retain(|it| (it.fault, it.region, it.leader) != (fault, region, leader));
            watched.push(Watched { fault, name, region, leader, over: None });
        }
    }

    /// Notes which faults are over.
    pub fn in_force(&self, names: &[&str]) {
        // Under churn, leaders move all the time.
        if names.iter().filter_map(|it| Fault::named(it)).any(|it| it.action == Verb::Churn) {
            return self.watched.lock().clear();
        }
        let mut left: BTreeMap<&str, usize> = BTreeMap::new();
        for name in names {
            *left.entry(name).or_default() += 1;
        }
        // If several faults have the same name, the one that began first is over first.
        for it in self.watched.lock().iter_mut().rev().filter(|it| it.over.is_none()) {
            match left.get_mut(&*it.name).filter(|left| **left > 0) {
                Some(left) => *left -= 1,
                None => it.over = Some(Instant::now()),
            }
        }
    }

    /// Looks for moved leaders until the future is dropped.
    pub async fn watch(&self, target: &dyn Cluster, observer: &dyn Observer) {
        loop {
            tokio::time::sleep(LOOK_EVERY).await;
            self.watched.lock().retain(|it| it.over.is_none_or(|at| at.elapsed() < AFTERMATH));
            if self.watched.lock().is_empty() {
                continue;
            }
            let Ok(Ok(regions)) = tokio::time::timeout(ANSWER_WITHIN, target.regions()).await
            else {
                continue;
            };
            let leads = |it: &Watched| {
                let region = regions.iter().find(|region| region.id == it.region)?;
                region.leader.filter(|leader| *leader != it.leader)
            };
            let mut moves: Vec<(Watched, u64)> = Vec::new();
            for it in self.watched.lock().iter_mut() {
                if let Some(leader) = leads(it) {
                    moves.push((it.clone(), leader));
                    it.leader = leader;
                }
            }
            for (before, leader) in moves {
                let Watched { fault, name, region, leader: old, over: _ } = before;
                let change = RegionChange {
                    region: Some(region),
                    leader_before: Some(old),
                    leader_after: Some(leader),
                    ..RegionChange::default()
                };
                let step = FaultEvent::new(FaultStep::LeaderMoved).with(field::FAULT, fault);
                let seen = step.clone().with(field::REGIONS, vec![change]);
                let begun = step.with(field::NAME, name).with(field::REGION, region);
                observer.record(What::FaultInvoke(begun));
                observer.record(What::FaultComplete(seen));
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn a_fault_is_watched_while_it_is_in_force() {
        let leaders = LeadersWatched::default();
        let begin = |fault: u64, name: &str| {
            let value = json!({ "fault": fault, "name": name, "region": 13, "leader": 4 });
            leaders.observe(&What::FaultInvoke(FaultEvent::read("pause", value)));
        };
        begin(0, "pause-one");
        begin(1, "pause-one");
        begin(2, "pause-two");
        let faults = || {
            let watched = leaders.watched.lock();
            watched.iter().filter(|it| it.over.is_none()).map(|it| it.fault).collect::<Vec<_>>()
        };
        leaders.in_force(&["pause-one", "pause-two"]);
        assert_eq!(faults(), [1, 2]);
        leaders.in_force(&["pause-two"]);
        assert_eq!(faults(), [2]);
        leaders.in_force(&[]);
        assert!(faults().is_empty());
        assert_eq!(leaders.watched.lock().len(), 3, "a move may still be their effect");
        let resumed = FaultEvent::read("resume", json!({ "fault": 2 }));
        leaders.observe(&What::FaultInvoke(resumed));
        assert!(
            leaders.watched.lock().iter().any(|it| it.fault == 2),
            "its own steps change nothing"
        );
        let moving = FaultEvent::read("transfer-leader", json!({ "fault": 3, "region": 13 }));
        leaders.observe(&What::FaultInvoke(moving));
        assert!(leaders.watched.lock().is_empty(), "a move would be the effect of the new one");
    }
}
