//! Checks that a simulated cluster recovers after its last fault is healed.
//!
//! The simulation records whether every region served again in time, and whether the cluster was
//! complete at the end. `measurements::recovery` reads that record. Other runs have none, and so
//! get no finding or report here.

use crate::{
    checks::{
        check::{Check, Outcome, announced},
        facts::Facts,
    },
    measurements::recovery::{Recovery, RecoveryFinder},
    reading::EventReader,
    report::{Report, RunPart},
};
use evidence::{Header, MalformedRecord, Promise};
use findings::{Finding, Kind};
use histories::{Attempt, EventRef};

#[derive(Default)]
pub(crate) struct RecoveryCheck(RecoveryFinder);

impl EventReader for RecoveryCheck {
    fn reads_operations(&self) -> bool {
        false
    }

    fn observe(&mut self, event: EventRef<'_>, _: &[Attempt]) -> Result<(), MalformedRecord> {
        self.0.observe(event);
        Ok(())
    }
}

impl Check for RecoveryCheck {
    type Report = Option<Recovery>;

    fn name(&self) -> &'static str {
        "recovery"
    }

    fn obliged(&self, header: &Header) -> Option<&'static str> {
        announced(header, Promise::RECOVERY, "the recovery after the faults")
    }

    fn finish(self, _: &Facts<'_>) -> Outcome<Self::Report> {
        let recovery = self.0.finish();
        Outcome::of(recovery.iter().flat_map(findings))
            .covering("recoveries", u64::from(recovery.is_some()))
            .with_report(recovery)
    }
}

/// A long run (`--rotate-keys`) is checked in parts. A failed recovery ends the run, so only the
/// last recovery needs to be kept.
impl Report for Option<Recovery> {
    fn merge(&mut self, next: &Self, _: &RunPart) {
        if next.is_some() {
            self.clone_from(next);
        }
    }
}

pub(crate) fn findings(recovery: &Recovery) -> Vec<Finding> {
    let sentences = recovery.reasons().into_iter();
    sentences.map(|sentence| Finding::new(Kind::NotRecovered, "not recovered", sentence)).collect()
}
