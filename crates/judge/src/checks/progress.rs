//! The liveness checks as findings.
//!
//! A bound that was exceeded makes a run stuck, or unknown if the machine was starved.

use crate::{
    checks::check::{Check, Facts, Outcome, announced, missing, stall, vacuous},
    excuses::{Claim, Premise},
};
use evidence::{Header, Promise};
use findings::{Kind, Subject, excuse::Ground};
use histories::EventRef;
use liveness::{Absence, Checker, Context, Examined, Exceeded};

/// The name of the check.
pub const LIVENESS: &str = "liveness";

/// Collects the observations of liveness.
#[derive(Debug, Clone, Default)]
pub(crate) struct LivenessCheck(Checker);

impl Check for LivenessCheck {
    fn name(&self) -> &'static str {
        LIVENESS
    }

    fn obliged(&self, header: &Header) -> Option<&'static str> {
        announced(header, Promise::LIVENESS, "the results of the liveness checks")
    }

    fn observe(&mut self, event: EventRef<'_>) -> Result<(), String> {
        self.0.observe(event)
    }

    fn so_far(&mut self) -> Option<Box<dyn Check>> {
        Some(Box::new(self.clone()))
    }

    fn finish(self: Box<Self>, facts: &Facts<'_>) -> Outcome {
        let unusable = self.0.unusable_evidence().map(missing);
        let Some(examined) = self.0.examine(&context(facts)) else {
            return Outcome::of(unusable);
        };
        let Examined { liveness, results, exceeded, has_abandoned, lost_majority } = examined;
        let mut claims: Vec<Claim> = exceeded.into_iter().map(claim).collect();
        let untested = liveness.no_failover.iter().filter(|_| liveness.is_vacuous);
        claims.extend(untested.map(|it| Claim::from(vacuous(it))));
        // Any exit leaves the cluster unhealthy, but a region with a majority must still serve.
        let had_to_serve =
            has_abandoned && lost_majority.is_none() && facts.exits().next().is_some();
        let premises = || {
            let lost = lost_majority.iter().map(|it| Premise::Refuted(Ground::Exit.explains(it)));
            (!had_to_serve).then_some(Premise::Healthy).into_iter().chain(lost)
        };
        let gap = |gap: &String| match results.iter().find(|it| gap.starts_with(&it.name)) {
            Some(bound) => missing(gap).distinguished_by(&bound.name),
            None => missing(gap),
        };
        claims.extend(liveness.gaps.iter().map(|it| Claim::new(gap(it), premises())));
        Outcome { claims, results, ..Outcome::of(unusable) }
            .covering("regions served", liveness.served_regions)
            .covering("checks after healing", liveness.passed.len() as u64)
            .covering("failovers", liveness.failover().map_or(0, |it| it.count))
            .reporting(|verdict| verdict.liveness = Some(liveness))
    }
}

fn context(facts: &Facts<'_>) -> Context {
    let (mut context, measured) = (Context::default(), facts.verdict);
    let stopped = measured.not_whole.iter().flat_map(|it| &it.paused);
    context.absences = facts.exits().chain(stopped.map(|it| Absence::stopped(it))).collect();
    context.confirmed_ns = Some(measured.confirmed_faults().map(|it| it.seen.begin_ns).collect());
    context.suspensions_ns = facts.traffic.suspensions().all();
    for (name, count) in facts.header.planned.counts() {
        let seen = measured.confirmed_faults().filter(|it| it.seen.name == name);
        if (seen.count() as u64) < count {
            context.ineffective.push(name);
        }
    }
    context
}

fn claim(Exceeded { violation, excuse }: Exceeded) -> Claim {
    let finding = stall(Kind::Stall, violation.check.name(), violation.describe())
        .about(violation.region.map(Subject::Region))
        .at(Some(violation.exceeded_ns()))
        .shown_by(violation.reports);
    Claim::new(finding, excuse.map(Premise::Refuted))
}
