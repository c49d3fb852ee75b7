//! Decides whether a step of a fault may begin now. Pure.

use super::{Evidence, Outage, Step};
use crate::{Limits, NetworkPlace, TargetError};
use tokio::time::Instant;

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
