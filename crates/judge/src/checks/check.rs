//! [`Check`]: the interface of every check, and the findings that many of them return.
//!
//! A check cannot change the verdict. It returns an [`Outcome`]: findings, what it covered, and its
//! own report. `pipeline::conclusion` puts those together.

use super::{claim::Claim, facts::Facts};
use crate::{reading::EventReader, report::Report, warning::Warning};
use evidence::{Header, MalformedRecord, Promise};
use findings::{Finding, Kind, Requested};
use histories::{Attempt, EventRef};
use std::collections::BTreeMap;

/// Faults can fail fewer attempts in a row, so only then a run without a success is too short.
pub(crate) const FRUITLESS_ATTEMPTS: u64 = 30;

/// One check of one history. `checks/mod.rs` lists them.
pub(crate) trait Check: EventReader + Sized + 'static {
    /// What it adds to the verdict besides findings and coverage; `()` if nothing.
    type Report: Report;

    /// Its name in `verdict.json`.
    fn name(&self) -> &'static str;

    /// The evidence that a run with this header had to record, as a noun phrase. `None` if it
    /// promised none.
    fn obliged(&self, header: &Header) -> Option<&'static str>;

    /// Returns true if its evidence comes from a run that starts a crashed store again, and goes on.
    fn restarts_stores(&self) -> bool {
        false
    }

    /// Returns its state for `--fail-fast`, with only those failures that no later event can undo.
    /// `None` if it always needs the end of the run.
    fn so_far(&mut self) -> Option<SoFar<Self>> {
        None
    }

    /// Returns its result.
    fn finish(self, facts: &Facts<'_>) -> Outcome<Self::Report>;
}

/// A check of the beginning of a history.
pub(crate) enum SoFar<C> {
    /// A copy of the check, to be finished now.
    Copy(C),
    /// What it has found.
    Findings(Vec<Finding>),
}

/// The result of one check.
#[derive(Default)]
pub(crate) struct Outcome<R = ()> {
    pub findings: Vec<Finding>,
    /// The findings that have premises. They come before the others.
    pub claims: Vec<Claim>,
    pub warnings: Vec<Warning>,
    pub covered: BTreeMap<String, u64>,
    /// The results of the requests that this check follows.
    pub results: Vec<Requested>,
    /// A replacement for [`Facts::requests`], if it corrects the results of earlier checks.
    pub corrected_results: Option<Vec<Requested>>,
    pub report: R,
}

impl Outcome {
    pub fn of(findings: impl IntoIterator<Item = Finding>) -> Self {
        Self { findings: findings.into_iter().collect(), ..Self::default() }
    }

    pub fn claiming(claims: impl IntoIterator<Item = Claim>) -> Self {
        Self { claims: claims.into_iter().collect(), ..Self::default() }
    }

    /// Notes how many things of one kind were checked.
    pub fn covering(mut self, what: &str, count: u64) -> Self {
        if count > 0 {
            self.covered.insert(what.to_owned(), count);
        }
        self
    }

    pub fn with_report<R>(self, report: R) -> Outcome<R> {
        self.map_report(|()| report)
    }
}

impl<R> Outcome<R> {
    pub(super) fn map_report<S>(self, convert: impl FnOnce(R) -> S) -> Outcome<S> {
        let Self { findings, claims, warnings, covered, results, corrected_results, report } = self;
        let report = convert(report);
        Outcome { findings, claims, warnings, covered, results, corrected_results, report }
    }
}

/// A check that reads no events of its own, and has no report.
#[derive(Clone)]
pub(crate) struct OfFacts {
    pub name: &'static str,
    pub obliged: fn(&Header) -> Option<&'static str>,
    pub outcome: fn(&Facts<'_>) -> Outcome,
}

impl EventReader for OfFacts {
    fn reads_operations(&self) -> bool {
        false
    }

    fn observe(&mut self, _: EventRef<'_>, _: &[Attempt]) -> Result<(), MalformedRecord> {
        Ok(())
    }
}

impl Check for OfFacts {
    type Report = ();

    fn name(&self) -> &'static str {
        self.name
    }

    fn obliged(&self, header: &Header) -> Option<&'static str> {
        (self.obliged)(header)
    }

    fn so_far(&mut self) -> Option<SoFar<Self>> {
        Some(SoFar::Copy(self.clone()))
    }

    fn finish(self, facts: &Facts<'_>) -> Outcome {
        (self.outcome)(facts)
    }
}

/// Returns `evidence` if the header makes this promise.
pub(crate) fn announced(
    header: &Header,
    promise: Promise,
    evidence: &'static str,
) -> Option<&'static str> {
    header.promises(promise).then_some(evidence)
}

/// A finding for evidence that is missing, empty, cut short or partial.
pub(crate) fn missing(sentence: impl Into<String>) -> Finding {
    Finding::new(Kind::MissingEvidence, "missing evidence", sentence)
}

/// A finding for something that was tried often and never worked, where no trial shows why.
pub(crate) fn never_worked(what: &str, sentence: String) -> Finding {
    Finding::new(Kind::Inconclusive, findings::progress::FAILING_REQUESTS, sentence)
        .distinguished_by(what)
}

/// A finding for a run that tested too little.
pub(crate) fn vacuous(sentence: impl Into<String>) -> Finding {
    Finding::new(Kind::Vacuous, "vacuous", sentence)
}

/// A finding of a violated guarantee.
pub(crate) fn violation(guarantee: &str, sentence: String) -> Finding {
    Finding::new(Kind::Violation, guarantee, sentence).distinguished_by(guarantee)
}

/// A finding of an exceeded bound.
pub(crate) fn stall(kind: Kind, bound: &str, sentence: String) -> Finding {
    Finding::new(kind, bound, sentence).distinguished_by(bound)
}
