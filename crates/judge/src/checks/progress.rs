//! The liveness checks as findings.
//!
//! A bound that was exceeded makes a run stuck, or unknown if the machine was starved.

use crate::{
    checks::{
        check::{Check, Outcome, SoFar, announced, missing, stall, vacuous},
        claim::{Claim, Premise},
        facts::Facts,
    },
    reading::EventReader,
    report::{CASES_MAX, FAULTS_MAX, Report, RunPart},
};
use evidence::{Header, MalformedRecord, Promise};
use findings::{Kind, Subject, excuse::Ground};
use histories::{Attempt, EventRef};
use liveness::{Absence, Checker, Context, Examined, Exceeded, Gap, Liveness};

/// The name of the check.
pub const LIVENESS: &str = "liveness";

/// Collects the observations of liveness.
#[derive(Debug, Clone, Default)]
pub(crate) struct LivenessCheck(Checker);

impl EventReader for LivenessCheck {
    fn observe(&mut self, event: EventRef<'_>, _: &[Attempt]) -> Result<(), MalformedRecord> {
        self.0.observe(event).map_err(|error| MalformedRecord::named(event, LIVENESS, error))
    }
}

impl Check for LivenessCheck {
    type Report = Option<Liveness>;

    fn name(&self) -> &'static str {
        LIVENESS
    }

    fn obliged(&self, header: &Header) -> Option<&'static str> {
        announced(header, Promise::LIVENESS, "the results of the liveness checks")
    }

    fn so_far(&mut self) -> Option<SoFar<Self>> {
        Some(SoFar::Copy(self.clone()))
    }

    fn finish(self, facts: &Facts<'_>) -> Outcome<Self::Report> {
        let unusable = self.0.unusable_evidence().map(missing);
        let Some(examined) = self.0.examine(&context(facts)) else {
            return Outcome::of(unusable).with_report(None);
        };
        let Examined { liveness, results, exceeded, gaps, has_abandoned, lost_majority } = examined;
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
        for Gap { bound, sentence } in gaps {
            let finding = match bound {
                Some(bound) => missing(sentence).distinguished_by(bound),
                None => missing(sentence),
            };
            claims.push(Claim::new(finding, premises()));
        }
        Outcome { claims, goals: results, ..Outcome::of(unusable) }
            .covering("regions served", liveness.served_regions)
            .covering("checks after healing", liveness.passed.len() as u64)
            .covering("failovers", liveness.failover().map_or(0, |it| it.count))
            .with_report(Some(liveness))
    }
}

/// A long run has the faults and problems of all parts. Its bounds, and its checks after healing,
/// are those of the last part.
impl Report for Option<Liveness> {
    fn merge(&mut self, next: &Self, part: &RunPart) {
        let Some(mut merged) = next.clone() else { return };
        for times in &mut merged.faults {
            times.fault += part.first_fault;
            times.begin_ns += part.begin_ns;
        }
        for service in &mut merged.service {
            service.fault += part.first_fault;
        }
        for violation in &mut merged.violations {
            violation.begin_ns += part.begin_ns;
            violation.outage_ns = violation.outage_ns.map(|ends| ends.map(|ns| ns + part.begin_ns));
        }
        if let Some(earlier) = self.take() {
            add_earlier_parts(&mut merged, earlier);
        }
        *self = Some(merged);
    }
}

fn add_earlier_parts(merged: &mut Liveness, earlier: Liveness) {
    let Liveness {
        faults,
        service,
        violations,
        gaps,
        evictions,
        timing: _,
        failover_bound: _,
        recovery_bound: _,
        served_regions: _,
        passed: _,
        no_failover: _,
        is_vacuous: _,
        skipped: _,
        service_bounds: _,
        service_limits: _,
    } = earlier;
    merged.faults.splice(..0, faults);
    merged.faults.truncate(FAULTS_MAX);
    merged.service.splice(..0, service);
    merged.service.truncate(FAULTS_MAX);
    merged.violations.extend(violations);
    merged.violations.sort_by_key(|violation| (violation.doubt.is_some(), violation.begin_ns));
    merged.violations.truncate(CASES_MAX);
    merged.gaps.splice(..0, gaps);
    merged.gaps.truncate(CASES_MAX);
    // A part reports only the evictions that began in it.
    for eviction in evictions {
        if !merged.evictions.contains(&eviction) {
            merged.evictions.push(eviction);
        }
    }
}

fn context(facts: &Facts<'_>) -> Context {
    let mut context = Context::default();
    let stopped = facts.cluster.unhealthy.iter().flat_map(|it| &it.paused);
    context.absences = facts.exits().chain(stopped.map(|it| Absence::stopped(it))).collect();
    context.confirmed_ns = Some(facts.nemesis.confirmed().map(|it| it.seen.begin_ns).collect());
    context.suspensions_ns = facts.traffic.suspensions().all();
    for (name, count) in facts.header.planned.counts() {
        let seen = facts.nemesis.confirmed().filter(|it| it.seen.name == name);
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
