//! The one stage that excuses findings. The verdict, `--fail-fast` and the ledger use its result.
//!
//! A check only adds findings. If one is no proof by itself, the check states its premises, and this
//! stage looks for evidence against them. `causes` then matches what is left.
//!
//! - No finding is deleted. One that does not count moves to [`Verdict::excused`].
//! - No excuse covers more than one finding, or lacks its evidence.
//! - No excuse but a known bug applies to a failure without premises.

mod causes;
pub mod known;
mod premises;
#[cfg(test)]
mod tests;

pub(crate) use causes::Operations;

use crate::{
    Verdict,
    checks::{claim::Claim, lock_waits},
    measurements::traffic::awake::Suspensions,
};
use evidence::Header;
use findings::{
    Finding, Kind, Severity,
    excuse::{Excuse, Ground},
    progress::FAILING_REQUESTS,
};
use histories::fault::field::EarlyEnd;

/// The evidence for the excuses of one run.
pub(crate) struct Stage<'a> {
    pub header: &'a Header,

    pub suspensions: &'a Suspensions,
    /// True if the run starts a crashed store again.
    pub restarts_stores: bool,
}

impl Stage<'_> {
    /// Adds the findings of one check, each with the excuse for its first premise that is false.
    pub fn admit(&self, check: &str, claims: Vec<Claim>, verdict: &mut Verdict) {
        for Claim { mut finding, premises } in claims {
            check.clone_into(&mut finding.check);
            let excuse = premises.into_iter().find_map(|it| self.refute(it, verdict));
            file(finding, excuse, verdict);
        }
        let has_stopped =
            verdict.workload.ended_early.is_some_and(|it| it.why == EarlyEnd::BrokenPromise);
        if has_stopped && verdict.findings.iter().any(|it| it.severity.is_failure()) {
            dismiss(Kind::Vacuous, "--fail-fast stopped the run at a failure", verdict);
        }
    }

    /// Matches the findings of all checks with known bugs, and updates the checks' own reports.
    pub fn finish(&self, operations: &Operations<'_>, verdict: &mut Verdict) {
        dismiss_after_hang(verdict);
        dismiss_after_failures(verdict);
        causes::mark(self, operations, verdict);
        let reports = [
            verdict.reports.raft_faults.as_mut(),
            verdict.reports.read_paths.as_mut(),
            verdict.reports.change_feed.as_mut().map(|feed| &mut feed.observed),
        ];
        for report in reports.into_iter().flatten() {
            for dismissed in &verdict.excused {
                let Finding { sentence, at_ns, .. } = dismissed;
                report.findings.retain(|it| it.sentence != *sentence || it.at_ns != *at_ns);
                report
                    .vacuous
                    .take_if(|it| it == sentence && dismissed.is_excused_by(Ground::Unhealthy));
            }
        }
    }
}

impl Verdict {
    /// The assessment of a run that is meant to go on until it is interrupted.
    #[must_use]
    pub fn without_interruption(mut self) -> Self {
        dismiss(Kind::Interrupted, "the run has no planned end", &mut self);
        self.concluded()
    }
}

/// Dismisses the findings of a kind that the intended end of a run brings with it.
fn dismiss(kind: Kind, evidence: &str, verdict: &mut Verdict) {
    for finding in std::mem::take(&mut verdict.findings) {
        let excuse = (finding.kind == kind).then(|| Ground::EarlyEnd.dismisses(evidence));
        file(finding, excuse, verdict);
    }
}

/// A run whose requests failed did not lack the time to test them.
fn dismiss_after_failures(verdict: &mut Verdict) {
    let is_cause = |finding: &&Finding| {
        finding.name == FAILING_REQUESTS && finding.kind != Kind::DoubtfulStall
    };
    let Some(evidence) = verdict.findings.iter().find(is_cause).map(Finding::reason) else {
        return;
    };
    for finding in std::mem::take(&mut verdict.findings) {
        let follows = finding.kind == Kind::Vacuous;
        file(finding, follows.then(|| Ground::OtherFinding.dismisses(&evidence)), verdict);
    }
}

/// A hung store stops its regions and ends the run. So what stalls or is missing from then on says
/// nothing more, while an earlier stall still counts.
fn dismiss_after_hang(verdict: &mut Verdict) {
    let Some(hang) = verdict.reports.lock_waits.as_ref().and_then(|it| it.hang) else { return };
    let evidence = format!(
        "store-{} hung after {}",
        hang.store,
        text::words::seconds(hang.since_ns / 1_000_000)
    );
    for finding in std::mem::take(&mut verdict.findings) {
        let follows = matches!(finding.severity, Severity::Stall | Severity::Undecided)
            && (finding.check != lock_waits::NAME || finding.kind == Kind::MissingEvidence)
            && finding.at_ns.is_none_or(|at_ns| at_ns >= hang.since_ns);
        file(finding, follows.then(|| Ground::OtherFinding.dismisses(&evidence)), verdict);
    }
}

fn file(mut finding: Finding, excuse: Option<Excuse>, verdict: &mut Verdict) {
    if let Some(excuse) = excuse {
        excuse.apply(&mut finding);
    }
    let list = if finding.is_dismissed() { &mut verdict.excused } else { &mut verdict.findings };
    list.push(finding);
}
