//! A run that `--fail-fast` stopped is never valid, even if its whole history has no failure.

use crate::{
    OPERATIONS, Verdict,
    checks::check::{Check, Facts, Outcome, missing},
    records::quoted,
};
use findings::Finding;
use histories::{EventRef, FaultEvent, Header, What, WhatRef};

pub(crate) const EVENT: &str = "failing-fast";

/// The events of a run that stops at this failure. Wrong operations need none, since every longer
/// history has them too.
pub fn stop_events(failure: &Finding) -> impl Iterator<Item = What> + use<> {
    let event = FaultEvent::read(
        EVENT.to_owned(),
        serde_json::json!({ "reason": failure.sentence, "check": failure.check }),
    );
    (failure.check != OPERATIONS).then(|| event.pair()).into_iter().flatten()
}

/// Finds those events. It follows every check that can find a failure.
#[derive(Default)]
pub(crate) struct StopCheck {
    reason: Option<String>,
    /// The check that found the failure. Earlier releases did not record it.
    check: Option<String>,
}

impl Check for StopCheck {
    fn name(&self) -> &'static str {
        "fail-fast"
    }

    fn obliged(&self, _: &Header) -> Option<&'static str> {
        None
    }

    fn reads_operations(&self) -> bool {
        false
    }

    fn observe(&mut self, event: EventRef<'_>) -> Result<(), String> {
        if let WhatRef::FaultComplete(it) = event.what
            && it.step.name() == EVENT
        {
            self.check = it.value()["check"].as_str().map(str::to_owned);
            self.reason = Some(quoted(it.value()["reason"].as_str().unwrap_or_default()));
        }
        Ok(())
    }

    fn finish(self: Box<Self>, facts: &Facts<'_>) -> Outcome {
        let Verdict { findings, excused, .. } = facts.verdict;
        let has_failed = findings.iter().any(|it| it.severity.is_failure());
        // A crash that was noticed later may have replaced it.
        let mut all = findings.iter().chain(excused);
        let is_own = |it: &Finding| self.check.as_ref().is_none_or(|check| *check == it.check);
        let is_confirmed = has_failed && all.any(|it| it.severity.is_failure() && is_own(it));
        Outcome::of(self.reason.filter(|_| !is_confirmed).map(|why| {
            missing(format!("--fail-fast stopped at a failure that was not confirmed: {why}"))
        }))
    }
}
