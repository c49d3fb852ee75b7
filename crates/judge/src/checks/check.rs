//! [`Check`]: the interface of every check, and constructors of the findings that many return.
//!
//! A check reads a history's events, and then returns an [`Outcome`]: its *findings* (the problems
//! that it saw), counts of what it covered, and its own report. It cannot change the verdict.
//! `pipeline::conclusion` builds that from the outcomes of all checks.
//!
//! A history's header *promises* the evidence that the run will record. A check whose evidence was
//! promised is *obliged* to see some, so that a run cannot pass by recording nothing.

use super::{claim::Claim, facts::Facts};
use crate::{reading::EventReader, report::Report, warning::Warning};
use evidence::{Header, MalformedRecord, Promise};
use findings::{Finding, Kind, Requested};
use histories::{Attempt, EventRef};
use std::collections::BTreeMap;

/// The number of attempts without a success from which something is reported as never working.
/// Faults alone can make fewer attempts fail in a row, so the run then counts as too short.
pub(crate) const FRUITLESS_ATTEMPTS: u64 = 30;

/// One check of one history. `checks/mod.rs` lists them.
pub(crate) trait Check: EventReader + Sized + 'static {
    /// What it adds to the verdict besides findings and coverage; `()` if nothing.
    type Report: Report;

    /// Its name in `verdict.json`.
    fn name(&self) -> &'static str;

    /// Names the evidence that the header promises to this check, or returns `None` if it promises
    /// none. The name is a noun phrase that completes "the history lacks ...".
    fn obliged(&self, header: &Header) -> Option<&'static str>;

    /// Returns true if this check's evidence shows a kind of run that restarts a crashed store and
    /// continues. A crash then excuses an outage only for a limited time.
    fn restarts_stores(&self) -> bool {
        false
    }

    /// Returns the check's state in the middle of a run, for `--fail-fast`. It must yield only
    /// failures that no later event can undo. `None` means that the check needs the whole history.
    fn so_far(&mut self) -> Option<SoFar<Self>> {
        None
    }

    /// Returns the result after the last event. `facts` has the run's measurements, and the results
    /// of the checks that are listed earlier.
    fn finish(self, facts: &Facts<'_>) -> Outcome<Self::Report>;
}

/// The state of a check that has read only the beginning of a history.
pub(crate) enum SoFar<C> {
    /// A copy of the check, to be finished now.
    Copy(C),
    /// The findings until now, from a check that does not copy itself.
    Findings(Vec<Finding>),
}

/// The result of one check.
#[derive(Default)]
pub(crate) struct Outcome<R = ()> {
    /// The findings that have no premises.
    pub findings: Vec<Finding>,
    /// The findings that count in full only if their premises hold, such as a healthy cluster. They
    /// enter the verdict before `findings`.
    pub claims: Vec<Claim>,
    /// Suspicious observations that do not change the run's result.
    pub warnings: Vec<Warning>,
    /// The number of things checked, by kind, such as `timestamps`.
    pub covered: BTreeMap<String, u64>,
    /// The goals that this check reports on, each with its result. A goal (`Requested`) is
    /// something that the user asked the run to test, such as a kind of fault.
    pub goals: Vec<Requested>,
    /// A replacement for [`Facts::goals`], if this check corrects the results of earlier checks.
    pub corrected_goals: Option<Vec<Requested>>,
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
        let Self { findings, claims, warnings, covered, goals, corrected_goals, report } = self;
        let report = convert(report);
        Outcome { findings, claims, warnings, covered, goals, corrected_goals, report }
    }
}

/// A check that needs only the `Facts`: it reads no events, and has no report. Its fields implement
/// `Check::name`, `Check::obliged` and `Check::finish`.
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

/// The name of a [`missing`] finding. A damaged record has a name of its own.
pub(crate) const MISSING: &str = "missing evidence";

/// A finding for evidence that is missing, empty, cut short or partial.
pub(crate) fn missing(sentence: impl Into<String>) -> Finding {
    Finding::new(Kind::MissingEvidence, MISSING, sentence)
}

/// An inconclusive finding for something that was attempted often and never worked, when the run
/// has no evidence of whether the client or the cluster is at fault.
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
