//! Decides whether a step of a fault may begin now. Pure.

use crate::{Disturbance, Limits, NetworkPlace, Scope, StoreId, TargetError};
use tokio::time::Instant;

/// What a step does to its victims.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Harm {
    /// Their processes are paused.
    Paused,
    /// Their processes end, and have to be started again.
    Killed,
    /// Their disks hang.
    Hung,
    /// They run on with a fault, for example of their network.
    Impaired,
}

/// One change that a fault makes.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Step {
    /// The fault's index in its schedule.
    pub fault: usize,
    /// What it does.
    pub harm: Harm,
    /// The servers that it hits. A request to PD has none.
    pub victims: Vec<NetworkPlace>,
}

/// How an outage is known.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Evidence {
    /// The server's process or port shows it.
    Direct,
    /// PD reports it, which a network or disk fault can cause too.
    Reported,
    /// PD does not respond, so that any server may be down.
    Missing,
}

/// A server that is down.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Outage {
    /// The server. A member that faults cannot reach is [`NetworkPlace::Pd`].
    pub server: NetworkPlace,
    /// How it is known.
    pub evidence: Evidence,
    /// Its name, address and state, for the user.
    pub sentence: String,
}

impl Outage {
    /// The outage of a server.
    pub fn new(server: NetworkPlace, evidence: Evidence, sentence: String) -> Self {
        Self { server, evidence, sentence }
    }

    /// Returns true for a store, and false for PD.
    pub fn is_of_store(&self) -> bool {
        is_store(self.server)
    }
}

fn is_store(place: NetworkPlace) -> bool {
    matches!(place, NetworkPlace::Store(_))
}

impl Step {
    /// A request to PD, such as a split.
    pub fn request(fault: usize) -> Self {
        Self::on_stores(fault, Harm::Impaired, &[])
    }

    /// A step that hits stores.
    pub fn on_stores(fault: usize, harm: Harm, stores: &[StoreId]) -> Self {
        Self { fault, harm, victims: stores.iter().copied().map(NetworkPlace::Store).collect() }
    }

    pub(crate) fn disturbing(fault: usize, what: &Disturbance, scope: Option<&Scope>) -> Self {
        let (harm, mut victims) = match what {
            Disturbance::PdPaused(place) => (Harm::Paused, vec![*place]),
            Disturbance::PdKilled(place) => (Harm::Killed, vec![*place]),
            Disturbance::HungDisk { place } => (Harm::Hung, vec![*place]),
            Disturbance::SlowDisk { place, .. } => (Harm::Impaired, vec![*place]),
            Disturbance::Cut(cuts) => {
                let links = cuts.iter().map(|it| [it.0, it.1]);
                let of_servers = links.filter(|it| !it.contains(&NetworkPlace::Client));
                (Harm::Impaired, of_servers.flatten().collect())
            }
            _ => (Harm::Impaired, scope.map(|it| it.others.clone()).unwrap_or_default()),
        };
        victims.extend(scope.iter().flat_map(|it| &it.victims));
        victims.sort_unstable();
        victims.dedup();
        Self { fault, harm, victims }
    }

    /// Returns true if a member of PD is among its victims.
    pub fn hits_pd(&self) -> bool {
        !self.victims.iter().copied().all(is_store)
    }

    fn hits(&self, server: NetworkPlace) -> bool {
        let has = |place| self.victims.contains(&place);
        has(server) || !is_store(server) && has(NetworkPlace::Pd)
    }

    fn takes_down(&self) -> bool {
        matches!(self.harm, Harm::Paused | Harm::Killed)
    }

    fn stops_pd(&self) -> bool {
        self.harm != Harm::Impaired && self.hits_pd()
    }

    fn explains(&self, outage: &Outage) -> bool {
        self.hits(outage.server) && (self.takes_down() || outage.evidence == Evidence::Reported)
    }
}

pub(super) enum Decision {
    Admit,
    /// The obstacle may pass.
    Wait(String),
    Skip(String),
}

#[derive(Debug, Default)]
pub(super) struct State {
    pub limits: Option<Limits>,
    /// The admitted steps, with the victims that are not yet healed.
    pub active: Vec<Step>,
    /// The number of healings under way.
    pub healings: usize,
    /// The latest step, unless it was admitted or skipped.
    pub waiting: Option<Step>,
    pub reading: Option<(Instant, Vec<Outage>)>,
    pub closed: Option<String>,
}

impl State {
    pub fn decide(&self, step: &Step, reading: Result<Vec<Outage>, String>) -> Decision {
        if let Some(why) = &self.closed {
            return Decision::Skip(why.clone());
        }
        if self.healings > 0 || step.stops_pd() && self.active.iter().any(Step::stops_pd) {
            return Decision::Wait("another fault is not yet healed".into());
        }
        let mut outages = match reading {
            Ok(outages) => outages,
            Err(why) => return Decision::Wait(why),
        };
        if let Some(unknown) = outages.iter().find(|it| it.evidence == Evidence::Missing) {
            return Decision::Wait(unknown.sentence.clone());
        }
        outages.retain(|outage| !self.active.iter().any(|it| it.explains(outage)));
        if !self.limits.unwrap_or_default().accepts(&outages) {
            let sentences: Vec<_> = outages.into_iter().map(|it| it.sentence).collect();
            return Decision::Wait(sentences.join("; "));
        }
        // Its healing would resume or start a server that an administrator may have stopped.
        if let Some(victim) = outages.iter().find(|it| step.takes_down() && step.hits(it.server)) {
            return Decision::Skip(victim.sentence.clone());
        }
        let down = self.active.iter().chain([step]).filter(|it| it.takes_down());
        let down = down.flat_map(|it| it.victims.iter().map(move |victim| (*victim, it.harm)));
        if self.limits.is_some_and(|it| !it.allows(down)) {
            return Decision::Skip("it would take down more servers than was announced".into());
        }
        Decision::Admit
    }

    pub fn is_busy(&self) -> bool {
        self.healings > 0 || !self.active.is_empty()
    }

    pub fn end_healing(
        &mut self,
        fault: usize,
        victims: &[NetworkPlace],
        error: Option<&TargetError>,
    ) {
        (self.healings, self.reading) = (self.healings.saturating_sub(1), None);
        for step in self.active.iter_mut().filter(|it| it.fault == fault) {
            step.victims.retain(|it| !victims.contains(it));
        }
        self.active.retain(|it| !it.victims.is_empty());
        if let Some(error) = error {
            self.closed.get_or_insert_with(|| format!("a fault could not be healed: {error}"));
        }
    }

    /// Forgets the faults that only the final healing has ended. Returns the step that was waiting.
    pub fn end_faults(&mut self) -> Option<Step> {
        (self.active, self.healings) = (Vec::new(), 0);
        self.waiting.take()
    }
}
