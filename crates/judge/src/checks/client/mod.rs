//! A client must achieve what the cluster can serve: it must not crash or hang, mostly fail a kind
//! of request, or keep failing after a failover or after healing.
//!
//! The evidence is a run's [`ClientReport`], which its header promises, or the totals
//! of a search. The tester's own client gets a report only if some of its requests mostly failed.

mod claims;
#[cfg(test)]
mod tests;

use crate::{
    checks::{
        check::{Check, Outcome, SoFar, announced, missing, vacuous},
        claim::{Claim, Premise},
        facts::Facts,
        operation_kinds::result_name,
        progress::LIVENESS,
    },
    reading::EventReader,
};
use evidence::{
    Header, MalformedRecord, Record, quoted,
    records::client::{ClientReport, Recovery},
};
use findings::{
    Finding, Kind, Requested, Severity, Status, Topic,
    progress::{Attempts, Progress},
};
use histories::{Attempt, EventRef, Process};

/// The name of the check and of its result.
pub const NAME: &str = "client";

/// Finds the report, and turns it into findings.
#[derive(Default)]
pub(crate) struct ClientCheck {
    report: Option<ClientReport>,
    recorded_ns: u64,
    /// The faults, and the times at which regions did not serve.
    cluster: liveness::Checker,
}

impl EventReader for ClientCheck {
    fn reads_operations(&self) -> bool {
        false
    }

    fn observe(&mut self, event: EventRef<'_>, _: &[Attempt]) -> Result<(), MalformedRecord> {
        if event.process != Process::Nemesis {
            return Ok(());
        }
        self.cluster
            .observe(event)
            .map_err(|error| MalformedRecord::named(event, LIVENESS, error))?;
        if let Some(report) = evidence::read(event)? {
            self.report = Some(report);
            self.recorded_ns = event.time_ns;
        }
        Ok(())
    }
}

impl Check for ClientCheck {
    type Report = ();

    fn name(&self) -> &'static str {
        NAME
    }

    fn obliged(&self, header: &Header) -> Option<&'static str> {
        announced(header, ClientReport::PROMISE, "the client's recovery after healing")
    }

    /// Only exits are known before the end of a run.
    fn so_far(&mut self) -> Option<SoFar<Self>> {
        let report = self.report.clone();
        Some(SoFar::Copy(Self { report, recorded_ns: self.recorded_ns, ..Self::default() }))
    }

    fn finish(self, facts: &Facts<'_>) -> Outcome {
        let Some(report) = &self.report else {
            let search = facts.interleavings.map(|search| &search.totals);
            let claims = search.map_or_default(|totals| {
                claims::of_attempts(totals.client.as_deref(), &totals.attempts)
            });
            let absent = |_| result(Status::NotTested, "its recovery was not recorded");
            let goals = Vec::from_iter(self.obliged(facts.header).map(absent));
            return Outcome { goals, ..Outcome::claiming(claims) };
        };
        if report.recovery == Recovery::OwnClient {
            let claims = claims::of_attempts(None, &report.requests);
            return Outcome { goals: operation_results(report), ..Outcome::claiming(claims) };
        }

        let client = &*report.client;
        let mut all: Vec<Claim> =
            report.exits.iter().map(|exit| claims::of_exit(client, exit)).collect();
        // Such a response may have been a wrong one.
        let broken = |why| missing(format!("{client} broke the protocol: {why}")).into();
        all.extend(report.malformed.as_ref().map(broken));
        all.extend(claims::of_recovery(client, &report.recovery, self.recorded_ns));
        let missed = self.cluster.missed_failovers(&report.streaks);
        let surest = missed.iter().min_by_key(|(streak, _)| streak.doubt.is_some());
        all.extend(surest.map(|(streak, missed)| claims::of_failover(client, streak, missed)));
        all.extend(claims::of_attempts(Some(client), &report.requests));

        let own = own_result(report, &all);
        if own.result == Status::NotTested && all.is_empty() {
            all.push(untested(report, &own.detail));
        }
        let lacking = report.lacking.iter().map(|name| {
            let reason = "the client program does not support it";
            Requested::new(Topic::Operation, name, Status::NotTested, reason)
        });
        let goals = [own].into_iter().chain(operation_results(report)).chain(lacking).collect();
        let mut outcome = Outcome { goals, ..Outcome::claiming(all) }.covering("clients", 1);
        if surest.is_some_and(|(streak, _)| streak.doubt.is_none()) {
            outcome.corrected_goals = Some(with_failed_failover(facts.goals.to_vec()));
        }
        outcome
    }
}

/// The bound has not passed if only the cluster met it.
fn with_failed_failover(mut results: Vec<Requested>) -> Vec<Requested> {
    let names = [liveness::FAILOVER_MAX, liveness::Check::Failover.name()];
    for bound in &mut results {
        if bound.topic == Topic::Bound && names.contains(&bound.name.as_str()) {
            bound.result = Status::Failed;
            bound.detail = format!("the client exceeded it; the cluster: {}", bound.detail);
        }
    }
    results
}

fn result(status: Status, detail: &str) -> Requested {
    Requested::new(Topic::Setting, NAME, status, detail)
}

/// A kind of request that hangs or mostly fails has not passed, although some succeeded.
fn operation_results(report: &ClientReport) -> Vec<Requested> {
    let of_kind = |attempts: &Attempts| {
        let is_blamed = attempts.progress() == Progress::ClientFails && attempts.doubt.is_none();
        let status = if is_blamed { Status::Failed } else { Status::NotTested };
        let name = quoted(result_name(&attempts.request));
        Requested::new(Topic::Operation, name, status, format!("most failed{}", attempts.scope))
    };
    let mut results: Vec<Requested> =
        claims::failing(&report.requests).into_iter().map(of_kind).collect();
    let (request, detail) = match &report.recovery {
        Recovery::Failing { request, .. } => (request, "it kept failing at the end of the run"),
        Recovery::Hanging { request, .. } if !request.is_empty() => (request, "it hangs"),
        _ => return results,
    };
    let name = quoted(result_name(request));
    results.retain(|other| other.name != name);
    results.push(Requested::new(Topic::Operation, name, Status::Failed, detail));
    results
}

fn own_result(report: &ClientReport, claims: &[Claim]) -> Requested {
    let is_doubted =
        |claim: &&Claim| claim.premises.iter().any(|own| matches!(own, Premise::Refuted(_)));
    let certain = claims.iter().filter(|claim| !is_doubted(claim));
    let worst = certain.map(|claim| claim.finding.severity).min();
    match (worst, &report.recovery) {
        (Some(Severity::Crash), _) => result(Status::Failed, "crashed"),
        (Some(Severity::Stall), _) => result(Status::Failed, "failed what the cluster could serve"),
        _ if report.exits.iter().any(|exit| exit.killed) => {
            result(Status::NotTested, "it was killed from outside")
        }
        (_, Recovery::NeverServed) => result(Status::NotTested, "none of its requests succeeded"),
        (_, Recovery::Served) if claims.is_empty() => {
            result(Status::Passed, "served again after healing")
        }
        (_, Recovery::Served) => result(Status::NotTested, "its failures are not explained"),
        _ => result(Status::NotTested, "the cluster did not serve after healing"),
    }
}

/// Usually an earlier check has found the cause.
fn untested(report: &ClientReport, why: &str) -> Claim {
    let sentence = format!("{} was not tested: {why}", report.client);
    if report.recovery == Recovery::NeverServed {
        let is_reason = |finding: &Finding| finding.severity != Severity::Leak;
        Claim::new(vacuous(sentence), [Premise::NoFinding(is_reason)])
    } else {
        let finding = Finding::new(Kind::Inconclusive, "untested client", sentence);
        Claim::new(finding, [Premise::NoFinding(claims::can_stop_service)])
    }
}
