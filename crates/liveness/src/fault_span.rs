//! When a fault began and ended, and when it was certainly active.
//!
//! ```text
//! ├ pause ┤              ├ resume ┤      leader-moved
//!         └─── active ───┘
//! └──────────── whole ────────────┘
//! ```
//!
//! Requests that a fault has held up complete as soon as its healing begins. So the service during
//! a fault is measured over the inner interval.

use histories::{FaultStep, StepKind};

/// The times of one fault, in nanoseconds since the run's start.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct FaultSpan {
    whole: (u64, u64),
    active: (u64, u64),
    has_completed_step: bool,
    /// True if its last step left nothing to heal.
    is_over: bool,
}

impl FaultSpan {
    /// A fault whose first event is at this time.
    pub fn beginning(at_ns: u64) -> Self {
        Self { whole: (at_ns, at_ns), active: (at_ns, at_ns), ..Self::default() }
    }

    /// Takes the invocation or the completion of one of its steps.
    pub fn observe(&mut self, step: &FaultStep, is_completion: bool, at_ns: u64) {
        let is_election = *step == FaultStep::LeaderMoved;
        if is_election && self.is_over {
            return;
        }
        self.whole.1 = self.whole.1.max(at_ns);
        let (kind, end_ns) = (step.kind(), self.whole.1);
        let injects = matches!(kind, StepKind::Hurts | StepKind::Disturbs);
        let heals = matches!(kind, StepKind::Heals | StepKind::Restores);
        // An administrator's operation, such as a rolling restart, takes place within its steps.
        let switches = !matches!(step, FaultStep::StartOperation | FaultStep::StopOperation);
        if !(is_completion && heals && switches) {
            self.active.1 = end_ns;
        }
        if is_election {
            return;
        }
        if is_completion && injects && switches && !self.has_completed_step {
            self.active.0 = end_ns;
        }
        self.has_completed_step |= is_completion;
        self.is_over = heals || is_completion && !injects;
    }

    /// From the start of its injection to the end of its healing.
    pub fn whole(self) -> (u64, u64) {
        self.whole
    }

    /// From the end of its injection to the start of its healing.
    pub fn active(self) -> (u64, u64) {
        self.active
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_fault_ends_with_its_healing() {
        // Step N is invoked at 10 N, and completes at 10 N + 1.
        for (steps, whole, active) in [
            ("pause resume", (0, 11), (1, 10)),
            ("pause resume leader-moved", (0, 11), (1, 10)),
            ("pause leader-moved", (0, 11), (1, 11)),
            ("pause pause resume leader-moved resume", (0, 41), (1, 40)),
            ("start-partition stop-partition leader-moved", (0, 11), (1, 10)),
            ("split leader-moved", (0, 1), (0, 1)),
            ("start-operation stop-operation", (0, 11), (0, 11)),
            ("resume", (0, 1), (0, 0)),
        ] {
            let mut span = FaultSpan::beginning(0);
            for (step, at) in steps.split(' ').zip(0..) {
                span.observe(&step.into(), false, at * 10);
                span.observe(&step.into(), true, at * 10 + 1);
            }
            assert_eq!((span.whole(), span.active()), (whole, active), "{steps}");
        }
    }
}
