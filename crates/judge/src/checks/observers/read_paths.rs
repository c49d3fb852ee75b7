//! Gives each read path of a concurrent run its result. A path that served must serve after healing.

use crate::checks::{
    check::{FRUITLESS_ATTEMPTS, Outcome, missing, never_worked, stall, vacuous},
    claim::{Claim, Premise},
    facts::Facts,
};
use evidence::{
    migrate::PathResults,
    records::observers::{ObserverReport, PathEnd, PathReport},
};
use findings::{Kind, Requested, Status, Topic, excuse::Ground};
use histories::ClientId;
use text::words::{counted, seconds};

const UNSEEN: &str = "was not seen to serve after healing";

/// Adds each path's result, and a finding for each that stopped serving.
pub(super) fn check(
    results: &PathResults,
    (report, at_ns): (&ObserverReport, u64),
    facts: &Facts<'_>,
    outcome: &mut Outcome,
) {
    let mut own_reason = report.vacuous.clone();
    let has_exit = facts.exits().any(|it| it.covers(at_ns) == Some(true));
    for (path, PathReport { client, end, lacking, failures }) in results.of(report, at_ns) {
        let reads = report.counts.get(&path).copied().unwrap_or(0);
        let sentence = |detail: &str| format!("--read-paths {path} {detail}");
        let (status, detail, claim) = match end {
            PathEnd::Needs(versions) => (Status::NotTested, format!("needs TiKV {versions}"), None),
            _ if reads == 0 => {
                let detail = "served no read";
                let why = own_reason.take().unwrap_or_else(|| sentence(detail));
                let has_failed = failures >= Some(FRUITLESS_ATTEMPTS) && lacking.is_empty();
                let finding =
                    if has_failed && !has_exit { never_worked(&path, why) } else { vacuous(why) };
                (Status::NotTested, detail.into(), Some(Claim::from(finding)))
            }
            PathEnd::Served => (Status::Passed, counted(reads, "read"), None),
            PathEnd::Failed { tried_ms, error, doubt } => {
                let failed =
                    format!("served no read for {} after healing ({error})", seconds(tried_ms));
                let finding = stall(Kind::Stall, &path, sentence(&failed)).at(Some(at_ns));
                let (status, detail) = match &doubt {
                    _ if has_exit => (Status::NotTested, UNSEEN.into()),
                    None => (Status::Failed, failed),
                    Some(it) => (Status::NotTested, format!("{failed}, but {it}")),
                };
                let waited_ns = tried_ms.saturating_mul(1_000_000).max(Premise::WAIT_NS_MAX);
                let premises = [Premise::ServersUp { at_ns }, Premise::waited(waited_ns, at_ns)];
                let doubt = doubt.map(|it| Premise::Refuted(Ground::Conditions.doubts(it)));
                (status, detail, Some(Claim::new(finding, premises.into_iter().chain(doubt))))
            }
            PathEnd::NotRead => {
                let premises = [Premise::ServersUp { at_ns }, Premise::Healthy];
                (
                    Status::NotTested,
                    UNSEEN.into(),
                    Some(Claim::new(missing(sentence(UNSEEN)), premises)),
                )
            }
        };
        outcome
            .claims
            .extend(claim.map(|it| Claim::new(it.finding.distinguished_by(&path), it.premises)));
        let wrong = wrong_read(report, &path, client, facts).map(|it| (Status::Failed, it));
        let (status, detail) = wrong.unwrap_or((status, detail));
        outcome.goals.push(Requested::new(Topic::ReadPath, path, status, detail));
        outcome.goals.extend(lacking.into_iter().map(|call| {
            Requested::new(Topic::ReadPath, call, Status::NotTested, "missing from this build")
        }));
    }
    outcome.findings.extend(own_reason.map(vacuous));
}

fn wrong_read(
    report: &ObserverReport,
    path: &str,
    client: Option<ClientId>,
    facts: &Facts<'_>,
) -> Option<String> {
    let own = report.findings.iter().find(|it| it.name == PathReport::wrong_rows(path));
    let mut involved = facts.anomalies.iter().flat_map(|it| &it.transactions);
    let anomalous = involved.find(|it| Some(i128::from(it.client)) == client.map(i128::from));
    own.map(|it| it.sentence.clone())
        .or_else(|| Some(format!("its read at event {} is part of an anomaly", anomalous?.event)))
}
