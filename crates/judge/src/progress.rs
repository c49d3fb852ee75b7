//! Adds the liveness checks to a verdict.
//!
//! A bound that was exceeded makes a run stuck, or unknown if the machine was starved.

use crate::{Assessment, Judgement, check::Check};
use checker::Validity;
use histories::EventRef;
use liveness::Checker;

/// The beginning of the reason for each bound that was exceeded beyond doubt.
const STUCK: &str = "stuck: ";

/// The name of each violated check, and the rest of its reason.
pub fn failures(judgement: &Judgement) -> impl Iterator<Item = (&str, &str)> {
    judgement.reasons.iter().filter_map(|reason| reason.strip_prefix(STUCK)?.split_once(": "))
}

impl Check for Checker {
    fn observe(&mut self, event: EventRef<'_>) -> Result<(), String> {
        Self::observe(self, event)
    }

    fn finish(self: Box<Self>, Assessment { judgement, details }: &mut Assessment) {
        let Some(mut liveness) = Self::finish(*self) else { return };
        // A process that exited or hangs is a reason of its own, and explains any stall.
        let has_hung = judgement.not_whole.as_ref().is_some_and(|it| !it.paused.is_empty());
        if has_hung || !judgement.ended_by_themselves.is_empty() {
            liveness.violations.clear();
        }
        for it in &liveness.violations {
            let (name, sentence) = (it.check.name(), it.describe());
            let (validity, reason) = match &it.doubt {
                None => (Validity::Invalid, format!("{STUCK}{name}: {sentence}")),
                Some(doubt) => (Validity::Unknown, format!("{name}: {sentence}, but {doubt}")),
            };
            judgement.validity = judgement.validity.merge(validity);
            judgement.reasons.push(reason);
        }
        if let Some(why) = liveness.no_failover.as_ref().filter(|_| liveness.is_vacuous) {
            judgement.validity = judgement.validity.merge(Validity::Unknown);
            judgement.reasons.push(format!("vacuous: {why}"));
            judgement.vacuous = true;
        }
        details.liveness = Some(liveness);
    }
}
