//! The end of a run. A history that was interrupted or cut off, or whose faults had to stop, can be
//! invalid, but never valid.

use crate::{
    checks::check::{Check, Facts, Outcome, announced, missing},
    measurements::ended_early::EndedEarly,
    records::quoted,
};
use findings::{Finding, Kind};
use histories::{EventRef, FaultEvent, Header, What, WhatRef};

/// The header field by which a run promises to record its end.
pub const FIELD: &str = "records-end";
/// The name of the check.
pub const NAME: &str = crate::measurements::ended_early::CHECK;
const EVENT: &str = "run-ended";
const STOPPED: &str = "faults-stopped";
/// The event of a run whose driver has panicked.
pub(crate) const FAILED: &str = "tester-failed";
pub(crate) const INTERNAL_ERROR: &str = "internal error";

/// The last events of a history.
pub fn events() -> [What; 2] {
    FaultEvent::read(EVENT.to_owned(), serde_json::json!({})).pair()
}

/// The events of a run that stopped injecting faults, because more would not have been safe.
pub fn stop_events(why: &str) -> [What; 2] {
    FaultEvent::read(STOPPED.to_owned(), serde_json::json!({ "reason": why })).pair()
}

/// A finding for a fault of the tester itself.
pub(crate) fn internal_error(why: &str) -> Finding {
    Finding::new(Kind::Inconclusive, INTERNAL_ERROR, format!("internal error in the tester: {why}"))
        .distinguished_by(INTERNAL_ERROR)
}

/// Looks for those events.
#[derive(Debug, Default)]
pub(crate) struct EndCheck {
    has_ended: bool,
    why_stopped: Option<String>,
    why_failed: Option<String>,
}

impl Check for EndCheck {
    fn name(&self) -> &'static str {
        NAME
    }

    fn obliged(&self, header: &Header) -> Option<&'static str> {
        announced(header, FIELD, "the end of the run")
    }

    fn reads_operations(&self) -> bool {
        false
    }

    fn observe(&mut self, event: EventRef<'_>) -> Result<(), String> {
        if let WhatRef::FaultComplete(it) = event.what {
            let reason = || Some(quoted(it.value()["reason"].as_str().unwrap_or_default()));
            match it.step.name() {
                STOPPED => self.why_stopped = reason(),
                FAILED => self.why_failed = reason(),
                _ => {}
            }
        }
        self.has_ended |=
            matches!(event.what, WhatRef::FaultComplete(it) if it.step.name() == EVENT);
        Ok(())
    }

    fn finish(self: Box<Self>, facts: &Facts<'_>) -> Outcome {
        let is_cut = self.obliged(facts.header).is_some() && !self.has_ended;
        let cut = "the history stops before the end of the run: the tester was killed, or the \
                   file was cut off";
        let interrupted = facts.verdict.ended_early.and_then(EndedEarly::finding);
        let stopped =
            self.why_stopped.map(|why| missing(format!("stopped injecting faults: {why}")));
        let failed = self.why_failed.as_deref().map(internal_error);
        let found = [failed, is_cut.then(|| missing(cut)), stopped, interrupted];
        Outcome::of(found.into_iter().flatten()).covering("ends", self.has_ended.into())
    }
}
