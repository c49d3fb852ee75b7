//! Checks that the client under test completes its calls while the cluster serves other clients.
//!
//! A kind of operation has *endless calls* if more of its calls were late on an undisturbed cluster
//! than succeeded in the whole run. `measurements::endless_calls` finds those kinds, and this check
//! turns each into a finding.

use crate::{
    checks::{
        check::{Check, Outcome},
        facts::Facts,
    },
    measurements::endless_calls::{EndlessCalls, EndlessFinder},
    reading::EventReader,
    report::{CASES_MAX, Report, RunPart, extend_up_to},
};
use evidence::{Header, MalformedRecord};
use findings::{Finding, Kind};
use histories::{Attempt, EventRef};

/// Holds `None`, and finds nothing, unless the run's client is itself under test.
pub(crate) struct ClientCallCheck(Option<EndlessFinder>);

impl ClientCallCheck {
    pub fn of(header: &Header) -> Self {
        Self(EndlessFinder::of(header))
    }
}

impl EventReader for ClientCallCheck {
    fn reads_operations(&self) -> bool {
        self.0.is_some()
    }

    fn observe(&mut self, event: EventRef<'_>, _: &[Attempt]) -> Result<(), MalformedRecord> {
        if let Some(finder) = &mut self.0 {
            finder.observe(event);
        }
        Ok(())
    }
}

impl Check for ClientCallCheck {
    type Report = Vec<EndlessCalls>;

    fn name(&self) -> &'static str {
        "client-calls"
    }

    fn obliged(&self, _: &Header) -> Option<&'static str> {
        None
    }

    fn finish(self, facts: &Facts<'_>) -> Outcome<Self::Report> {
        let calls = self.0.map_or_default(|finder| finder.finish(&facts.nemesis.faults));
        Outcome::of(calls.iter().map(finding)).with_report(calls)
    }
}

impl Report for Vec<EndlessCalls> {
    fn merge(&mut self, next: &Self, _: &RunPart) {
        extend_up_to(self, CASES_MAX, next.iter().cloned());
    }
}

pub(crate) fn finding(calls: &EndlessCalls) -> Finding {
    Finding::new(Kind::EndlessCalls, "endless calls", calls.reason())
        .distinguished_by(&calls.operation)
}
