//! The interface of every check, and how their results become a verdict.
//!
//! A check cannot change the verdict. It returns findings and what it covered; [`conclude`] adds a
//! finding for every check that was obliged to have evidence and covered nothing, and passes all
//! to the stage that applies excuses.

use crate::{
    Verdict,
    excuses::{Claim, Operations, Premise, Stage},
    measurements::traffic::Traffic,
    verdict::AuxiliaryKeys,
};
use evidence::{Header, Promise};
use findings::{Coverage, Finding, Kind, Requested, Severity};
use histories::EventRef;
use std::collections::BTreeMap;

/// The checks that read from the stores after healing.
const FINAL_READS: [&str; 4] = ["key-count", "transactions", "replicas", "expiry"];

/// Faults can fail fewer attempts in a row, so only then a run without a success is too short.
pub(crate) const FRUITLESS_ATTEMPTS: u64 = 30;

/// One check of one history. `checks::all` lists them.
pub(crate) trait Check: Send {
    /// Its name in `verdict.json`.
    fn name(&self) -> &'static str;

    /// The evidence that a run with this header had to record, as a noun phrase. `None` if it
    /// promised none.
    fn obliged(&self, header: &Header) -> Option<&'static str>;

    /// Returns true if its evidence comes from a run that starts a crashed store again, and goes on.
    fn restarts_stores(&self) -> bool {
        false
    }

    /// Returns false if it needs only the nemesis's events, which are a tiny part of a history.
    fn reads_operations(&self) -> bool {
        true
    }

    /// Takes the next event. The error says why it is malformed.
    fn observe(&mut self, _event: EventRef<'_>) -> Result<(), String> {
        Ok(())
    }

    /// Takes the attempts behind the event that it has just observed, if the client recorded any.
    fn observe_attempts(&mut self, _event: EventRef<'_>, _attempts: &[histories::Attempt]) {}

    /// Returns a check of the events so far, whose failures no later event can undo. `None` if it
    /// always needs the end of the run.
    fn so_far(&mut self) -> Option<Box<dyn Check>> {
        None
    }

    /// Returns its result.
    fn finish(self: Box<Self>, facts: &Facts<'_>) -> Outcome;
}

/// A check that reads no events of its own.
#[derive(Clone)]
pub(crate) struct OfFacts {
    pub name: &'static str,
    pub obliged: fn(&Header) -> Option<&'static str>,
    pub outcome: fn(&Facts<'_>) -> Outcome,
}

impl Check for OfFacts {
    fn name(&self) -> &'static str {
        self.name
    }

    fn obliged(&self, header: &Header) -> Option<&'static str> {
        (self.obliged)(header)
    }

    fn reads_operations(&self) -> bool {
        false
    }

    fn so_far(&mut self) -> Option<Box<dyn Check>> {
        Some(Box::new(self.clone()))
    }

    fn finish(self: Box<Self>, facts: &Facts<'_>) -> Outcome {
        (self.outcome)(facts)
    }
}

/// The name of a check, and what it has found so far.
pub(crate) struct Found(pub &'static str, pub Vec<Finding>);

impl Check for Found {
    fn name(&self) -> &'static str {
        self.0
    }

    fn obliged(&self, _: &Header) -> Option<&'static str> {
        None
    }

    fn finish(self: Box<Self>, _: &Facts<'_>) -> Outcome {
        Outcome::of(self.1)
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

/// What the whole history showed.
pub(crate) struct Facts<'a> {
    pub header: &'a Header,
    pub traffic: &'a Traffic,
    /// The measurements, and the results of the checks that come before.
    pub verdict: &'a Verdict,
    /// True if any check [says so](Check::restarts_stores).
    pub restarts_stores: bool,
}

/// The result of one check.
#[derive(Default)]
pub(crate) struct Outcome {
    pub findings: Vec<Finding>,
    /// The findings that have premises. They come before the others.
    pub claims: Vec<Claim>,
    pub covered: BTreeMap<String, u64>,
    /// The results of the requests that this check follows.
    pub results: Vec<Requested>,
    pub report: Option<Report>,
}

/// Stores what a check has besides findings in its own field of the verdict.
type Report = Box<dyn FnOnce(&mut Verdict)>;

impl Outcome {
    pub fn of(findings: impl IntoIterator<Item = Finding>) -> Self {
        Self { findings: findings.into_iter().collect(), ..Self::default() }
    }

    pub fn claiming(claims: impl IntoIterator<Item = Claim>) -> Self {
        Self { claims: claims.into_iter().collect(), ..Self::default() }
    }

    /// Adds what the check has besides findings. `store` sets the check's own field of the verdict.
    pub fn reporting(self, store: impl FnOnce(&mut Verdict) + 'static) -> Self {
        Self { report: Some(Box::new(store)), ..self }
    }

    /// Notes how many things of one kind were checked.
    pub fn covering(mut self, what: &str, count: u64) -> Self {
        self.covered.extend((count > 0).then(|| (what.to_owned(), count)));
        self
    }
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

/// Finishes the checks, and adds their findings and coverage to the measurements.
pub(crate) fn conclude(
    checks: Vec<Box<dyn Check>>,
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
        let facts = Facts { header, traffic, verdict: &verdict, restarts_stores };
        let Outcome { findings, mut claims, covered, results, report } = check.finish(&facts);
        if let Some(store) = report {
            store(&mut verdict);
        }
        verdict.requests.extend(results);
        claims.extend(findings.into_iter().map(Claim::from));
        let is_silent = claims.iter().all(|claim| claim.finding.severity == Severity::Leak)
            && covered.values().all(|count| *count == 0);
        if is_silent && let Some(evidence) = obliged {
            let premises = FINAL_READS.contains(&name).then_some(Premise::FINAL_READS);
            let premises = [Premise::Healthy].into_iter().chain(premises);
            claims.push(Claim::new(missing(format!("the history lacks {evidence}")), premises));
        }
        stage.admit(name, claims, &mut verdict);
        if obliged.is_some() || !covered.is_empty() {
            verdict.checks.push(Coverage::new(name, obliged, covered));
        }
    }
    stage.finish(operations, &mut verdict);
    verdict.concluded()
}

/// A finding of a violated guarantee.
pub(crate) fn violation(guarantee: &str, sentence: String) -> Finding {
    Finding::new(Kind::Violation, guarantee, sentence).distinguished_by(guarantee)
}

/// A finding of an exceeded bound.
pub(crate) fn stall(kind: Kind, bound: &str, sentence: String) -> Finding {
    Finding::new(kind, bound, sentence).distinguished_by(bound)
}
