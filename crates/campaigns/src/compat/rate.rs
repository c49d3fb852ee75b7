//! The released counters of runs, as views of a ledger.

use super::PlanAttempt;
use crate::{
    CampaignError,
    attempts::Attempt,
    ledger::{Ledger, Policy, Record, Scope},
    replay::Likeness,
    seed_shards::SeedRecord,
};
use findings::Finding;
use judge::{Assessment, RunVerdict, anomalies::Anomalies};
use plan::Plan;

/// The rate and the kinds of a plan's failures.
#[derive(Debug, Default)]
pub struct Rate {
    ledger: Ledger,
    likeness: Likeness,
}

fn record(it: &PlanAttempt, plan: Option<&Plan>) -> (Record, Vec<Finding>) {
    let judged = it.judged.clone().map(Assessment::from);
    let attempt = Attempt { run: it.run.clone(), judged, troubles: Vec::new() };
    let findings = attempt.findings().to_vec();
    (Record::of(&attempt, plan, findings.clone(), &Policy::default()), findings)
}

impl Rate {
    /// Counts one more attempt.
    #[deprecated(note = "use `replay::many`")]
    pub fn count(&mut self, attempt: &PlanAttempt, compare: bool) -> Result<(), CampaignError> {
        let (record, findings) = record(attempt, None);
        self.ledger.append(record);
        self.likeness.add(&findings, compare.then_some(&attempt.run))
    }

    /// Returns lines with the rate, and a comparison with the original run.
    #[deprecated(note = "use `replay::many`")]
    pub fn describe(&self, original: Option<&Anomalies>) -> Vec<String> {
        let original = original.and_then(Anomalies::failure);
        self.likeness.lines(&self.ledger.tally(&Scope::default()), original.as_ref())
    }

    /// Returns the worst failure of any attempt; otherwise valid, unless most were unknown or one
    /// may hide a failure.
    pub fn verdict(&self) -> RunVerdict {
        self.ledger.tally(&Scope::default()).verdict
    }
}

impl SeedRecord {
    /// Counts a run. A failure is on disk at once.
    #[deprecated(note = "use `replay::seeds`")]
    pub fn count(&mut self, seed: u64, plan: &Plan, attempt: &PlanAttempt) {
        if let Ok(judged) = &attempt.judged {
            self.coverage.count(plan, &judged.coverage);
        }
        let mut ledger = self.ledger();
        ledger.append(Record { seed, ..record(attempt, Some(plan)).0 });
        self.store(&ledger, &self.scope());
    }
}
