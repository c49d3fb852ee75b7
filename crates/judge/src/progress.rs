//! The liveness checks as findings.
//!
//! A bound that was exceeded makes a run stuck, or unknown if the machine was starved.

#[expect(deprecated, reason = "its released path")]
pub use crate::compat::stalls as failures;

use crate::{
    Details,
    check::{Check, Facts, Outcome, announced, missing, vacuous},
};
use findings::{Finding, Kind, Subject};
use histories::{EventRef, Header};
use liveness::{Checker, Violation};

/// The name of the check, and the header field that announces it.
pub const LIVENESS: &str = "liveness";

/// Collects the observations of liveness.
#[derive(Debug, Default)]
pub(crate) struct LivenessCheck(Checker);

impl Check for LivenessCheck {
    fn name(&self) -> &'static str {
        LIVENESS
    }

    fn obliged(&self, header: &Header) -> Option<&'static str> {
        announced(header, LIVENESS, "the results of the liveness checks")
    }

    fn observe(&mut self, event: EventRef<'_>) -> Result<(), String> {
        self.0.observe(event)
    }

    fn finish(self: Box<Self>, facts: &Facts<'_>, details: &mut Details) -> Outcome {
        let Some(mut liveness) = self.0.finish() else { return Outcome::default() };
        // The history does not say when a process was paused from outside.
        let has_hung = facts.measured.not_whole().is_some_and(|it| !it.paused.is_empty());
        liveness
            .violations
            .retain(|it| !has_hung && !facts.exit_explains(exceeded_ns(it), &it.voters));
        if liveness.service_bounds.is_some() {
            // A bound is about one fault, so another fault's effect cannot stand in for it.
            let planned = facts.header.fields.get("planned").and_then(|it| it.as_object());
            for (name, count) in planned.into_iter().flatten() {
                let seen = facts.measured.confirmed_faults().filter(|it| it.seen.name == *name);
                if Some(seen.count() as u64) < count.as_u64() {
                    liveness.gaps.push(format!(
                        "the service bounds were not checked: {name} did not take effect as planned"
                    ));
                }
            }
            for it in liveness.violations.iter_mut().filter(|it| it.check.is_of_service()) {
                if facts.measured.confirmed_faults().all(|fault| fault.seen.begin_ns != it.begin_ns)
                {
                    it.doubt.get_or_insert("the fault did not take effect as planned".into());
                }
            }
        }
        let mut findings: Vec<Finding> = liveness.violations.iter().map(finding).collect();
        findings.extend(liveness.no_failover.iter().filter(|_| liveness.is_vacuous).map(vacuous));
        findings.extend(liveness.gaps.iter().filter(|_| !facts.is_unhealthy()).map(missing));
        let outcome = Outcome::of(findings)
            .covering("regions served", liveness.served_regions)
            .covering("checks after healing", liveness.passed.len() as u64)
            .covering("failovers", liveness.failover().map_or(0, |it| it.count));
        details.liveness = Some(liveness);
        outcome
    }
}

fn exceeded_ns(violation: &Violation) -> u64 {
    // The service can miss its bound at any time up to its recovery.
    let ms = if violation.check.is_of_service() { violation.length_ms } else { violation.bound.ms };
    violation.begin_ns.saturating_add(ms.saturating_mul(1_000_000))
}

fn finding(it: &Violation) -> Finding {
    let (kind, sentence) = match &it.doubt {
        None => (Kind::Stall, it.describe()),
        Some(doubt) => (Kind::DoubtfulStall, format!("{}, but {doubt}", it.describe())),
    };
    stall(kind, it.check.name(), sentence)
        .about(it.region.map(Subject::Region))
        .at(Some(exceeded_ns(it)))
        .shown_by(it.reports.clone())
}

/// A finding of an exceeded bound.
pub(crate) fn stall(kind: Kind, bound: &str, sentence: String) -> Finding {
    Finding::new(kind, bound, sentence).distinguished_by(bound)
}
