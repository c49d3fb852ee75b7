//! Detects from its history that a run ended early. An interrupted run can be invalid, but never valid.

use evidence::records::ending::EndedEarly;
use findings::{Finding, Kind};
use histories::{EventRef, fault::field::EarlyEnd};

/// The name of the check that reports an interruption.
pub(crate) const CHECK: &str = "end";

/// The finding of a run that was interrupted.
pub(crate) fn finding(early: EndedEarly) -> Option<Finding> {
    let of = early.of_ms.map_or_default(|ms| format!(" of {:.0}", ms as f64 / 1e3));
    let sentence =
        format!("the run was interrupted after {:.0}{of} s", early.after_ms as f64 / 1e3);
    let mut finding = Finding::new(Kind::Interrupted, "interrupted", sentence);
    finding.check = CHECK.into();
    (early.why == EarlyEnd::Interrupted).then_some(finding)
}

/// Finds the early end in a history.
#[derive(Debug, Clone, Default)]
pub(crate) struct EarlyFinder {
    found: Option<EndedEarly>,
}

impl EarlyFinder {
    /// Takes one event of the history, in order.
    pub fn observe(&mut self, event: EventRef<'_>) {
        if let Some(read) = evidence::read(event).transpose() {
            self.found = read.ok();
        }
    }

    /// The early end, or None if there was none.
    pub fn finish(self) -> Option<EndedEarly> {
        self.found
    }
}
