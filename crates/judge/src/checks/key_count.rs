//! Checks that a run finished both of its key counts.
//!
//! After healing, a run counts its keys by scanning their range, puts one more key, and counts
//! again. The scans are ordinary operations of the history, so the consistency checker detects a
//! wrong count. This check only reports a count that is missing.

use crate::{
    checks::{
        check::{Check, Outcome, missing},
        facts::Facts,
    },
    measurements::key_count::CountFinder,
    reading::EventReader,
    report::{Report, RunPart},
};
use evidence::{Header, MalformedRecord, records::key_counts::KeyCounts};
use histories::{Attempt, EventRef};

/// Holds `None` if the header announces no key count.
pub(crate) struct KeyCountCheck(Option<CountFinder>);

impl KeyCountCheck {
    pub fn of(header: &Header) -> Self {
        Self(header.key_count.get().cloned().map(CountFinder::new))
    }
}

impl EventReader for KeyCountCheck {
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

impl Check for KeyCountCheck {
    type Report = KeyCounts;

    fn name(&self) -> &'static str {
        "key-count"
    }

    fn obliged(&self, header: &Header) -> Option<&'static str> {
        header.key_count.is_present().then_some("both counts of the keys")
    }

    fn finish(self, facts: &Facts<'_>) -> Outcome<Self::Report> {
        let counts = self.0.as_ref().map_or_default(CountFinder::counts);
        let finished = u64::from(counts.before.is_some()) + u64::from(counts.after.is_some());
        let mut outcome = Outcome::default().covering("counts", finished);
        if finished < 2 && self.obliged(facts.header).is_some() {
            let gap = missing("the key count did not finish, so lost keys could go undetected");
            outcome.findings.push(gap);
        }
        outcome.with_report(counts)
    }
}

/// A long run (`--rotate-keys`) is checked in parts. Each part counts and deletes its own keys, so
/// the merged report has no count.
impl Report for KeyCounts {
    fn merge(&mut self, next: &Self, _: &RunPart) {
        let Self { before: _, after: _ } = next;
    }
}
