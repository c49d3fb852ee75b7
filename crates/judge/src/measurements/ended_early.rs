//! Detects from its history that a run ended early.
//!
//! In: the pair of events `ended-early`, whose value has the milliseconds worked and planned
//! (`after_ms`, `of_ms`: none if the run ends by itself) and `why`. Out: an [`EndedEarly`]. An
//! interrupted run can be invalid, but never valid.

use findings::{Finding, Kind};
pub use histories::fault::field::EarlyEnd as Why;
use histories::{EventRef, FaultEvent, FaultStep, What, fault::field};
use serde::{Deserialize, Serialize};
use std::{fmt, time::Duration};

/// The name of the check that reports an interruption.
pub(crate) const CHECK: &str = "end";

/// A run that ended early.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct EndedEarly {
    /// The time that clients and faults worked, in milliseconds.
    pub after_ms: u64,
    /// The planned working time in milliseconds; none if the run ends by itself.
    pub of_ms: Option<u64>,
    /// The reason.
    pub why: Why,
}

impl EndedEarly {
    /// A run that ends now.
    pub fn now(after: Duration, of_ms: Option<u64>, why: Why) -> Self {
        Self { after_ms: after.as_millis() as u64, of_ms, why }
    }

    /// Returns true if `--fail-fast` ended the run.
    pub fn is_at_violation(self) -> bool {
        self.why == Why::BrokenPromise
    }

    /// The pair of events for the history.
    pub fn events(self) -> [What; 2] {
        let seen = FaultEvent::new(FaultStep::EndedEarly)
            .with(field::AFTER_MS, self.after_ms)
            .with(field::OF_MS, self.of_ms)
            .with(field::WHY, self.why);
        seen.pair()
    }

    /// The finding of a run that was interrupted.
    pub(crate) fn finding(self) -> Option<Finding> {
        let of = self.of_ms.map_or_default(|ms| format!(" of {:.0}", ms as f64 / 1e3));
        let sentence =
            format!("the run was interrupted after {:.0}{of} s", self.after_ms as f64 / 1e3);
        let mut finding = Finding::new(Kind::Interrupted, "interrupted", sentence);
        finding.check = CHECK.into();
        (self.why == Why::Interrupted).then_some(finding)
    }

    fn read(seen: &FaultEvent) -> Option<Self> {
        Some(Self {
            after_ms: seen.get(field::AFTER_MS)?,
            of_ms: seen.get(field::OF_MS),
            why: seen.get(field::WHY)?,
        })
    }
}

impl fmt::Display for EndedEarly {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let after_s = self.after_ms as f64 / 1e3;
        // Episodes finish their shrinking after the time is over.
        match self.of_ms.filter(|it| *it >= self.after_ms) {
            Some(of_ms) => write!(f, "ended early: {after_s:.0} of {:.0} s", of_ms as f64 / 1e3)?,
            None => write!(f, "ended early, after {after_s:.0} s")?,
        }
        match self.why {
            Why::Interrupted => Ok(()),
            Why::BrokenPromise => f.write_str(", at the first violation"),
            Why::NotLoaded => f.write_str(", before the keys were loaded"),
        }
    }
}

/// Finds the early end in a history.
#[derive(Debug, Clone, Default)]
pub(crate) struct EarlyFinder {
    found: Option<EndedEarly>,
}

impl EarlyFinder {
    /// Takes one event of the history, in order.
    pub fn observe(&mut self, event: EventRef<'_>) {
        if let Some(seen) = event.observed(&FaultStep::EndedEarly) {
            self.found = EndedEarly::read(seen);
        }
    }

    /// The early end, or None if there was none.
    pub fn finish(self) -> Option<EndedEarly> {
        self.found
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn it_says_how_much_of_the_time_there_was() {
        let after = Duration::from_millis(17_200);
        let ended = EndedEarly::now(after, Some(30_000), Why::Interrupted);
        assert_eq!(ended.to_string(), "ended early: 17 of 30 s");
        let [_, What::FaultComplete(seen)] = ended.events() else { panic!("a pair") };
        assert_eq!(EndedEarly::read(&seen), Some(ended));
        let scenario = EndedEarly::now(after, None, Why::BrokenPromise);
        assert_eq!(scenario.to_string(), "ended early, after 17 s, at the first violation");
        let bored = json!({ "after_ms": 1, "why": "bored" });
        assert_eq!(EndedEarly::read(&FaultEvent::read(FaultStep::EndedEarly, bored)), None);
    }
}
