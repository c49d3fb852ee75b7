//! Finishes the checks of a history, and puts their outcomes into its verdict.
//!
//! The checks finish in the order of their list, and each sees the results of those before it.
//! Their findings pass through `excuses::Stage`, which weakens or dismisses a finding if the
//! history shows another cause for it, such as a crashed server or a known bug.

use crate::{
    Verdict,
    checks::{
        Listed,
        check::{MISSING, Outcome, missing},
        claim::{Claim, Premise},
        facts::Facts,
    },
    excuses::{Operations, Stage},
    measurements::traffic::Traffic,
    verdict::AuxiliaryKeys,
};
use evidence::Header;
use findings::{Coverage, Severity};

/// The checks that complete their evidence from the stores after healing. A server that is gone for
/// good cuts that short, and so explains whatever they miss.
const FINAL_READS: [&str; 5] = ["key-count", "transactions", "replicas", "expiry", "change-feed"];

/// Adds the outcome of each check to a verdict that has the measurements, and applies excuses.
///
/// If the header promised evidence to a check, and the check covered and found nothing, this adds a
/// finding that the evidence is missing.
pub(super) fn conclude(
    checks: Vec<Listed>,
    header: &Header,
    traffic: &Traffic,
    mut verdict: Verdict,
    operations: &Operations<'_>,
) -> Verdict {
    let restarts_stores = checks.iter().any(|check| check.restarts_stores());
    let stage = Stage { header, suspensions: traffic.suspensions(), restarts_stores };
    verdict.auxiliary_keys =
        header.key_count.get().map(|range| AuxiliaryKeys::of(&verdict.checked, range));
    for check in checks {
        let name = check.name();
        let obliged = check.obliged(header);
        let Outcome { findings, mut claims, warnings, covered, goals, corrected_goals, report } =
            check.finish(&facts(&verdict, &stage, traffic));

        // Store the parts of the outcome that no excuse applies to.
        if let Some(report) = report {
            verdict.reports.store(report);
        }
        if let Some(corrected) = corrected_goals {
            verdict.requests = corrected;
        }
        verdict.requests.extend(goals);
        verdict.warnings.extend(warnings);

        // Add the findings, with their excuses. A leak does not change the verdict, so a check that
        // found only leaks must still have covered something.
        claims.extend(findings.into_iter().map(Claim::from));
        let found_nothing = claims.iter().all(|claim| claim.finding.severity == Severity::Leak);
        let saw_no_evidence = found_nothing && covered.values().all(|count| *count == 0);
        if saw_no_evidence && let Some(evidence) = obliged {
            let gap = missing(format!("the history lacks {evidence}"));
            claims.push(Claim::new(gap, [Premise::Healthy]));
        }
        if FINAL_READS.contains(&name) {
            for claim in claims.iter_mut().filter(|claim| claim.finding.name == MISSING) {
                claim.premises.push(Premise::NoLoss { at_ns: u64::MAX });
            }
        }
        stage.admit(name, claims, &mut verdict);
        if obliged.is_some() || !covered.is_empty() {
            verdict.checks.push(Coverage::new(name, obliged, covered));
        }
    }
    // Known bugs, and findings that explain other findings, need the results of all checks.
    stage.finish(operations, &mut verdict);
    verdict.concluded()
}

fn facts<'a>(verdict: &'a Verdict, stage: &Stage<'a>, traffic: &'a Traffic) -> Facts<'a> {
    Facts {
        header: stage.header,
        traffic,
        setup: &verdict.setup,
        workload: &verdict.workload,
        nemesis: &verdict.nemesis,
        cluster: &verdict.cluster,
        checked: &verdict.checked,
        anomalies: &verdict.evidence.transactions,
        restarts_stores: stage.restarts_stores,
        findings: &verdict.findings,
        excused: &verdict.excused,
        coverage: &verdict.checks,
        goals: &verdict.requests,
        interleavings: verdict.reports.interleavings.as_ref(),
        liveness: verdict.reports.liveness.as_ref(),
    }
}
