//! Checks the invariant of a transactional workload, such as a bank's total, and that the run read
//! every key again after its last write.
//!
//! `measurements::transactions` does the counting. It calls the invariant the workload's `promise`,
//! and the number of times that it was checked its `looks`.

use crate::{
    checks::{
        check::{Check, Outcome, SoFar, missing, vacuous},
        facts::Facts,
    },
    measurements::transactions::{PromiseFinder, TransactionsSeen},
    reading::EventReader,
    report::{Report, RunPart},
};
use evidence::{Header, MalformedRecord};
use findings::{Finding, Kind};
use histories::{Attempt, EventRef};

/// Holds `None`, and finds nothing, unless the workload is transactional.
pub(crate) struct TransactionCheck(Option<PromiseFinder>);

impl TransactionCheck {
    pub fn of(header: &Header) -> Self {
        Self(PromiseFinder::of(header))
    }
}

impl EventReader for TransactionCheck {
    fn reads_operations(&self) -> bool {
        self.0.is_some()
    }

    fn observe(&mut self, event: EventRef<'_>, _: &[Attempt]) -> Result<(), MalformedRecord> {
        if let Some(finder) = &mut self.0 {
            finder.observe(event);
        }
        Ok(())
    }
}

impl Check for TransactionCheck {
    type Report = Option<TransactionsSeen>;

    fn name(&self) -> &'static str {
        "transactions"
    }

    fn obliged(&self, header: &Header) -> Option<&'static str> {
        header.transactions.is_present().then_some("a read of each key after its last write")
    }

    fn so_far(&mut self) -> Option<SoFar<Self>> {
        Some(SoFar::Copy(Self(self.0.as_ref().map(PromiseFinder::so_far))))
    }

    fn finish(self, _: &Facts<'_>) -> Outcome<Self::Report> {
        let Some(seen) = self.0.map(PromiseFinder::finish) else { return Outcome::default() };
        Outcome::of(violation(&seen).into_iter().chain(gaps(&seen)))
            .covering("keys read again", seen.keys.saturating_sub(seen.unread))
            .covering("invariants", seen.promise.as_ref().map_or(0, |invariant| invariant.looks))
            .with_report(Some(seen))
    }
}

/// A long run (`--rotate-keys`) is checked in parts, and keeps only the report of the part that
/// failed. The check's coverage has the totals of all parts.
impl Report for Option<TransactionsSeen> {
    fn merge(&mut self, next: &Self, part: &RunPart) {
        if part.has_failed {
            self.clone_from(next);
        }
    }
}

pub(crate) fn violation(seen: &TransactionsSeen) -> Option<Finding> {
    Some(Finding::new(Kind::Invariant, "invariant violation", seen.broken()?))
}

/// Returns a finding for each way in which a run of transactions tested too little.
pub(crate) fn gaps(seen: &TransactionsSeen) -> Vec<Finding> {
    let TransactionsSeen { writers, readers, keys, unread, promise } = seen;
    let mut gaps = Vec::new();
    if *writers == 0 {
        gaps.push(vacuous("no write transaction committed"));
    }
    if *readers == 0 {
        gaps.push(vacuous("no read-only transaction succeeded"));
    }
    if promise.as_ref().is_some_and(|invariant| invariant.looks == 0) {
        gaps.push(vacuous("the workload's invariant was never checked"));
    }
    if *unread > 0 {
        gaps.push(missing(format!(
            "{unread} of {keys} keys were not read again after their last write, so lost writes \
             could go undetected"
        )));
    }
    gaps
}
