//! Counts the requests that met a former leader, by operation.
//!
//! ```text
//! old leader    ── write ok ── paused ══════════════════════════ resumed ── responds
//! successor                              write ok
//! request                                          ├──────────────────────────┤
//! ```
//!
//! Such a request waits in the store's socket next to the messages that depose it. This check only
//! reports coverage: a wrong response is found by the check of the operations.

use crate::{
    checks::{
        check::{Check, Outcome},
        facts::Facts,
    },
    reading::EventReader,
};
use evidence::{
    Header, MalformedRecord,
    outages::{Loss, Outages},
};
use histories::{Attempt, EventRef, Operation, OperationRef, OutcomeRef, WhatRef};
use nemesis::{RegionId, StoreId};
use rustc_hash::FxHashMap;
use std::collections::BTreeMap;

/// The name of the check.
pub const NAME: &str = "former-leaders";

/// The raw operations that can meet a former leader, as the coverage names them.
pub const OPERATIONS: [&str; 9] = [
    "get",
    "batch-get",
    "scan",
    "reverse-scan",
    "cas",
    "put",
    "batch-put",
    "delete",
    "batch-delete",
];

#[derive(Debug, Clone, Copy)]
struct Leader {
    store: StoreId,
    /// When it first acknowledged a write.
    since_ns: u64,
}

#[derive(Debug, Clone, Copy)]
struct Replaced {
    at_ns: u64,
    /// The index of the pause during which that happened.
    pause: usize,
}

#[derive(Debug, Default)]
pub(crate) struct FormerLeaders {
    outages: Outages,
    leaders: FxHashMap<RegionId, Leader>,
    replaced: FxHashMap<(RegionId, StoreId), Replaced>,
    met: BTreeMap<&'static str, u64>,
}

impl FormerLeaders {
    fn acknowledged(&mut self, region: RegionId, store: StoreId, write: &Attempt) {
        let new = Leader { store, since_ns: write.end_ns };
        let old = *self.leaders.entry(region).or_insert(new);
        // A resumed leader still acknowledges the writes that it had committed.
        if old.store == store || write.begin_ns < old.since_ns {
            return;
        }
        self.leaders.insert(region, new);
        let is_its_pause = |it: &&usize| self.outages.all[**it].loss == Loss::Paused(old.store);
        if let Some(&pause) = self.outages.active.iter().find(is_its_pause) {
            self.replaced.insert((region, old.store), Replaced { at_ns: write.end_ns, pause });
        }
    }

    fn attempted(&mut self, event: EventRef<'_>, attempts: &[Attempt]) {
        let WhatRef::Complete(operation, outcome) = event.what else { return };
        let name = match operation {
            OperationRef::Other(Operation::Scan { reverse: true, .. }) => "reverse-scan",
            other => other.name(),
        };
        let is_stored = matches!(outcome, OutcomeRef::Ok(_))
            && matches!(name, "put" | "batch-put" | "delete" | "batch-delete");
        for attempt in attempts {
            let Some((region, store)) = attempt.region.zip(attempt.store) else { continue };
            if self.met_one(region, store, attempt) && OPERATIONS.contains(&name) {
                *self.met.entry(name).or_default() += 1;
            } else if is_stored && attempt.error.is_none() {
                self.acknowledged(region, store, attempt);
            }
        }
    }

    fn met_one(&self, region: RegionId, store: StoreId, attempt: &Attempt) -> bool {
        self.replaced.get(&(region, store)).is_some_and(|it| {
            let resumed_ns = self.outages.all[it.pause].end_ns;
            (it.at_ns..resumed_ns).contains(&attempt.begin_ns) && attempt.end_ns > resumed_ns
        })
    }
}

impl EventReader for FormerLeaders {
    fn observe(
        &mut self,
        event: EventRef<'_>,
        attempts: &[Attempt],
    ) -> Result<(), MalformedRecord> {
        match event.what {
            WhatRef::FaultInvoke(step) => self.outages.invoked(step, event.time_ns),
            WhatRef::FaultComplete(step) => self.outages.completed(step, event.time_ns),
            WhatRef::Complete(..) if !attempts.is_empty() => self.attempted(event, attempts),
            _ => {}
        }
        Ok(())
    }
}

impl Check for FormerLeaders {
    type Report = ();

    fn name(&self) -> &'static str {
        NAME
    }

    fn obliged(&self, _: &Header) -> Option<&'static str> {
        None
    }

    fn finish(self, _: &Facts<'_>) -> Outcome {
        self.met
            .into_iter()
            .fold(Outcome::default(), |all, (name, count)| all.covering(name, count))
    }
}

#[cfg(test)]
mod tests;
