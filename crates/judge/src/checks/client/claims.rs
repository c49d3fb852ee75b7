//! The ways in which a client can fail, as findings. Each names the client and its error.

use super::NAME;
use crate::{
    checks::{
        check::vacuous,
        claim::{Claim, Premise},
    },
    measurements::traffic::Window,
};
use evidence::{
    quoted,
    records::client::{ClientExit, Recovery},
};
use findings::{
    Finding, Kind, Severity,
    excuse::Ground,
    progress::{Attempts, FAILING_REQUESTS, Progress},
};
use liveness::{FailureStreak, MissedFailover};
use std::collections::BTreeSet;
use text::words::{counted, seconds};

const MISSED_FAILOVER: &str = "missed failover";

pub(super) fn of_exit(client: &str, exit: &ClientExit) -> Claim {
    let ClientExit { status, count, .. } = exit;
    let (kind, name, verb) = if exit.killed {
        (Kind::Inconclusive, "killed client", "was killed from outside")
    } else {
        (Kind::Crash, "client crash", "crashed")
    };
    let times = if *count == 1 { "once".to_owned() } else { format!("{count} times") };
    Finding::new(kind, name, format!("{client} {verb} {times} ({status})"))
        .distinguished_by(&format!("client program: {status}"))
        .at(Some(exit.at_ns))
        .shown_by(exit.stderr.clone())
        .into()
}

pub(super) fn of_recovery(client: &str, recovery: &Recovery, recorded_ns: u64) -> Option<Claim> {
    let (verb, what, waited_s, error) = match recovery {
        Recovery::Failing { failing, instances, request, error, waited_s } => {
            let what = format!("{failing} of {instances} instances failed every {request}");
            let error = format!("last error: {error}");
            ("did not serve again after healing", what, waited_s, Some(error))
        }
        Recovery::Hanging { processes, request, waited_s } => {
            let first = (!request.is_empty()).then(|| format!("unanswered request: {request}"));
            ("hangs", format!("{processes} of its processes did not respond"), waited_s, first)
        }
        _ => return None,
    };
    let what = format!("{what} for {waited_s} s, while the tester's own client was served");
    let finding = Finding::new(Kind::Stall, NAME, format!("{client} {verb}"))
        .distinguished_by(NAME)
        .at(Some(recorded_ns))
        .shown_by([what].into_iter().chain(error).collect());
    let length_ns = waited_s.saturating_mul(1_000_000_000);
    Some(Claim::new(finding, [Premise::waited(length_ns, recorded_ns)]))
}

pub(super) fn of_failover(client: &str, streak: &FailureStreak, missed: &MissedFailover) -> Claim {
    let MissedFailover { fault, bound, begin_ns, failing_ns: [first_ns, last_ns] } = missed;
    let length = |from_ns: &u64| seconds(last_ns.saturating_sub(*from_ns) / 1_000_000);
    let requests = if streak.is_write { "write" } else { "read" };
    let evidence = vec![
        format!("one instance failed every {requests}{} for {}", streak.scope, length(begin_ns)),
        format!("every region served the tester's writes for the last {}", length(first_ns)),
        format!("bound: {}", bound.describe(liveness::Check::Failover)),
        format!("last error: {}", quoted(&streak.error)),
    ];
    let sentence = format!("{client} did not fail over during {}", quoted(fault));
    let finding = Finding::new(Kind::Stall, MISSED_FAILOVER, sentence)
        .distinguished_by(&format!("{NAME}: {MISSED_FAILOVER}"))
        .at(Some(*last_ns))
        .shown_by(evidence);
    let premises = [
        Premise::ServersUp { at_ns: *last_ns },
        Premise::Awake(Window { begin_ns: *begin_ns, end_ns: *last_ns }),
    ];
    Claim::new(finding, premises.into_iter().chain(doubt(streak.doubt.as_deref())))
}

/// Returns the best founded attempts of each kind of request that mostly fails.
pub(super) fn failing(all: &[Attempts]) -> Vec<&Attempts> {
    let mut failing: Vec<&Attempts> = all.iter().collect();
    failing.retain(|own| matches!(own.progress(), Progress::ClientFails | Progress::Unserved));
    failing.sort_by_key(|own| (own.doubt.is_some(), own.progress() == Progress::Unserved));
    let mut seen = BTreeSet::new();
    failing.retain(|own| seen.insert(own.request.clone()));
    failing
}

/// Applies the rule of progress. `client` is `None` for the tester's own, which is never blamed.
pub(super) fn of_attempts(client: Option<&str>, all: &[Attempts]) -> Vec<Claim> {
    let failing = failing(all);
    let mut claims: Vec<Claim> = failing.iter().map(|own| failing_kind(client, own)).collect();

    let succeeding = all.iter().filter(|own| own.ok > 0);
    let mut seen: BTreeSet<_> = succeeding.chain(failing).map(|own| &own.request).collect();
    for attempts in all.iter().filter(|own| own.failures() > 0) {
        if seen.insert(&attempts.request) {
            let request = quoted(&attempts.request);
            let failed = counted(attempts.failures(), "attempt");
            let error = quoted(&attempts.error);
            let sentence = format!("{request} was not tested: its only {failed} failed ({error})");
            claims.push(vacuous(sentence).into());
        }
    }
    claims
}

fn failing_kind(client: Option<&str>, attempts: &Attempts) -> Claim {
    let request = quoted(&attempts.request);
    let what = format!("{request}{}", attempts.scope);
    let error = quoted(&attempts.error);
    let share = |failed: u64| format!("{failed} of {}", failed.saturating_add(attempts.ok));
    let (finding, premise) = match client {
        Some(client) if attempts.progress() == Progress::ClientFails => {
            let how_often = if attempts.ok == 0 { "always" } else { "mostly" };
            let sentence = format!("{client} {how_often} fails {what}");
            let counts = format!("{} failed that the cluster could serve", share(attempts.failed));
            let finding = Finding::new(Kind::Stall, FAILING_REQUESTS, sentence)
                .shown_by(vec![counts, format!("last error: {error}")]);
            (finding, Premise::NoFinding(explains_failures))
        }
        _ => {
            let sentence = format!(
                "{} attempts of {what} failed{}, and the cluster may be the cause: {error}",
                share(attempts.failures()),
                client.map_or_default(|name| format!(" with {name}")),
            );
            let finding = Finding::new(Kind::Inconclusive, FAILING_REQUESTS, sentence);
            (finding, Premise::NoFinding(can_stop_service))
        }
    };
    let finding = finding.distinguished_by(&format!("{NAME}: {request}"));
    Claim::new(finding, [premise].into_iter().chain(doubt(attempts.doubt.as_deref())))
}

fn doubt(starvation: Option<&str>) -> Option<Premise> {
    starvation.map(|why| Premise::Refuted(Ground::Conditions.doubts(quoted(why))))
}

/// A client that crashes, breaks the protocol or never returns fails its requests for that reason.
fn explains_failures(finding: &Finding) -> bool {
    finding.kind == Kind::EndlessCalls
        || finding.check == NAME && matches!(finding.kind, Kind::Crash | Kind::MissingEvidence)
}

/// A wrong response is no reason for a cluster not to serve, but a store that diverges exits.
pub(super) fn can_stop_service(finding: &Finding) -> bool {
    match finding.severity {
        Severity::WrongData | Severity::Leak => finding.check == crate::checks::exits::NAME,
        _ => finding.kind != Kind::Vacuous,
    }
}
