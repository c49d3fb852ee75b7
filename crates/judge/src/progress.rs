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
use liveness::{Absence, Checker, Context, Violation};

/// The name of the check, and the header field that announces it.
pub const LIVENESS: &str = "liveness";

/// Collects the observations of liveness.
#[derive(Debug, Clone, Default)]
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

    fn so_far(&mut self) -> Option<Box<dyn Check>> {
        Some(Box::new(self.clone()))
    }

    fn finish(self: Box<Self>, facts: &Facts<'_>, details: &mut Details) -> Outcome {
        let unusable = self.0.unusable_evidence().map(missing);
        let Some((liveness, results)) = self.0.finish_in(&context(facts)) else {
            return Outcome::of(unusable);
        };
        let mut findings: Vec<Finding> = liveness.violations.iter().map(finding).collect();
        findings.extend(liveness.no_failover.iter().filter(|_| liveness.is_vacuous).map(vacuous));
        let gap = |gap: &String| match results.iter().find(|it| gap.starts_with(&it.name)) {
            Some(bound) => missing(gap).distinguished_by(&bound.name),
            None => missing(gap),
        };
        findings.extend(liveness.gaps.iter().filter(|_| !facts.is_unhealthy()).map(gap));
        findings.extend(unusable);
        let outcome = Outcome { results, ..Outcome::of(findings) }
            .covering("regions served", liveness.served_regions)
            .covering("checks after healing", liveness.passed.len() as u64)
            .covering("failovers", liveness.failover().map_or(0, |it| it.count));
        details.liveness = Some(liveness);
        outcome
    }
}

fn context(facts: &Facts<'_>) -> Context {
    let (mut context, measured) = (Context::default(), facts.measured);
    let stopped = measured.not_whole().into_iter().flat_map(|it| &it.paused);
    context.absences = facts.exits().chain(stopped.map(|it| Absence::stopped(it))).collect();
    context.confirmed_ns = Some(measured.confirmed_faults().map(|it| it.seen.begin_ns).collect());
    context.suspensions_ns = facts.traffic.suspensions().all();
    let planned = facts.header.fields.get("planned").and_then(|it| it.as_object());
    for (name, count) in planned.into_iter().flatten() {
        let seen = measured.confirmed_faults().filter(|it| it.seen.name == *name);
        if Some(seen.count() as u64) < count.as_u64() {
            context.ineffective.push(name.clone());
        }
    }
    context
}

fn finding(it: &Violation) -> Finding {
    let (kind, sentence) = match &it.doubt {
        None => (Kind::Stall, it.describe()),
        Some(doubt) => (Kind::DoubtfulStall, format!("{}, but {doubt}", it.describe())),
    };
    stall(kind, it.check.name(), sentence)
        .about(it.region.map(Subject::Region))
        .at(Some(it.exceeded_ns()))
        .shown_by(it.reports.clone())
}

/// A finding of an exceeded bound.
pub(crate) fn stall(kind: Kind, bound: &str, sentence: String) -> Finding {
    Finding::new(kind, bound, sentence).distinguished_by(bound)
}
