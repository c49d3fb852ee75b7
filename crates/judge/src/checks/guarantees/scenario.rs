//! Checks the expectations of a scenario, such as a bound on the gap in service during a pause.
//!
//! A *scenario* is a predefined test with expectations of its own; `measurements::experiment` calls
//! it an *experiment*. That module grades each result with a `Weight`, and this check turns the bad
//! or undecided results into findings.

use crate::{
    checks::{
        check::{Check, Outcome, stall},
        facts::Facts,
    },
    measurements::experiment::{ExperimentFinder, ExperimentResult, Weight},
    reading::EventReader,
    report::{Report, RunPart},
};
use evidence::{Header, MalformedRecord};
use findings::{Finding, Kind};
use histories::{Attempt, EventRef};

/// The name of the check.
pub const NAME: &str = "scenario";

/// Holds `None`, and finds nothing, unless the run is a scenario.
pub(crate) struct ScenarioCheck(Option<ExperimentFinder>);

impl ScenarioCheck {
    pub fn of(header: &Header) -> Self {
        Self(ExperimentFinder::of(header))
    }
}

impl EventReader for ScenarioCheck {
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

impl Check for ScenarioCheck {
    type Report = Vec<ExperimentResult>;

    fn name(&self) -> &'static str {
        NAME
    }

    fn obliged(&self, header: &Header) -> Option<&'static str> {
        header.scenario.is_present().then_some("the results of the scenario")
    }

    fn finish(self, facts: &Facts<'_>) -> Outcome<Self::Report> {
        let results = self.0.map_or_default(|finder| finder.finish(facts.traffic));
        Outcome::of(results.iter().filter_map(finding))
            .covering("results", results.len() as u64)
            .with_report(results)
    }
}

impl Report for Vec<ExperimentResult> {
    fn merge(&mut self, next: &Self, _: &RunPart) {
        self.extend_from_slice(next);
    }
}

/// Returns the finding for a result, or `None` if the result violates no guarantee and is decided.
pub(crate) fn finding(result: &ExperimentResult) -> Option<Finding> {
    let sentence = result.said.clone();
    match result.weight {
        Weight::Good | Weight::Note => None,
        Weight::Unknown => Some(Finding::new(Kind::Inconclusive, "undecided scenario", sentence)),
        // A stall is named after its bound. `--ops-back` bounds the recovery of throughput.
        Weight::Stuck => Some(stall(Kind::Stall, "--ops-back", sentence)),
        Weight::Invalid => Some(Finding::new(Kind::Scenario, "failed scenario", sentence)),
    }
}
