//! Checks that PD's timestamps are unique, and never go backwards.
//!
//! `measurements::timestamps` examines the timestamps that the run recorded. This check turns its
//! result into a finding. It also reports on the `pd_reads` that the same clients made.

use super::pd_reads::CaughtPanics;
use crate::{
    checks::{
        check::{Check, Outcome, SoFar, announced},
        facts::Facts,
    },
    measurements::timestamps::{TimestampFinder, TimestampsJudged},
    reading::EventReader,
    report::{Report, RunPart},
};
use evidence::{Header, MalformedRecord, Promise};
use findings::{Finding, Kind};
use histories::{Attempt, EventRef};

#[derive(Clone, Default)]
pub(crate) struct TimestampCheck {
    timestamps: TimestampFinder,
    panics: CaughtPanics,
}

impl EventReader for TimestampCheck {
    fn reads_operations(&self) -> bool {
        false
    }

    fn observe(&mut self, event: EventRef<'_>, _: &[Attempt]) -> Result<(), MalformedRecord> {
        self.timestamps.observe(event);
        self.panics.observe(event)
    }
}

impl Check for TimestampCheck {
    type Report = Option<TimestampsJudged>;

    fn name(&self) -> &'static str {
        "timestamps"
    }

    fn obliged(&self, header: &Header) -> Option<&'static str> {
        announced(header, Promise::TIMESTAMPS, "PD's timestamps")
    }

    fn so_far(&mut self) -> Option<SoFar<Self>> {
        Some(SoFar::Copy(self.clone()))
    }

    fn finish(self, _: &Facts<'_>) -> Outcome<Self::Report> {
        let mut outcome = self.panics.finish();
        let Some(timestamps) = self.timestamps.finish() else { return outcome.with_report(None) };
        outcome.findings.extend(finding(&timestamps));
        outcome.covering("timestamps", timestamps.given).with_report(Some(timestamps))
    }
}

/// A long run (`--rotate-keys`) is checked in parts, and keeps only the report of the part that
/// failed. The check's coverage has the total of all parts.
impl Report for Option<TimestampsJudged> {
    fn merge(&mut self, next: &Self, part: &RunPart) {
        if part.has_failed {
            self.clone_from(next);
        }
    }
}

pub(crate) fn finding(timestamps: &TimestampsJudged) -> Option<Finding> {
    Some(Finding::new(Kind::Timestamps, "timestamps went back", timestamps.reason()?))
}
