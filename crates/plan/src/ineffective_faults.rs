//! Finds the faults of a plan that cannot take effect, which flags would not have produced.
//!
//! They are warnings, because a stored plan must open, and its other faults may be all that matters.

use crate::{Plan, options::in_plan_terms};
use nemesis::{BackupFault, Scheduled, Verb};

/// Further such faults are only counted.
const NAMED_MAX: usize = 3;

impl Plan {
    /// Prints a warning for the faults that cannot take effect.
    pub fn warn_of_ineffective_faults(&self) {
        let warnings = self.ineffective_faults();
        for warning in warnings.iter().take(NAMED_MAX) {
            text::note(format_args!("warning: {warning}"));
        }
        if let more @ 1.. = warnings.len().saturating_sub(NAMED_MAX) {
            text::note(format_args!("warning: and {more} more that cannot take effect"));
        }
    }

    fn ineffective_faults(&self) -> Vec<String> {
        let mut warnings = Vec::from_iter(self.blocked_fault());
        let mut replicas = self.config.cluster.replicas;
        for (index, Scheduled { fault, .. }) in self.faults.iter().enumerate() {
            let why = if changes_nothing(fault.action, replicas) {
                Some("the values of its `with` change nothing".to_owned())
            } else if fault.length_ms == 0 && acts_only_while_active(fault.action) {
                Some("its length-ms is 0".to_owned())
            } else {
                self.why_not_simulated(&fault.spec())
            };
            warnings.extend(
                why.map(|why| format!("faults[{index}], {}, has no effect: {why}", fault.name)),
            );
            if let Verb::MaxReplicas { to } = fault.action {
                replicas = to;
            }
        }
        // A search or a shrinker may have left names without faults, and requires none of them.
        if self.strict {
            for (spec, _) in self.requested_faults().iter().filter(|(_, is_named)| *is_named) {
                let Some(why) = self.why_unscheduled(spec) else { continue };
                let why = in_plan_terms(&why);
                warnings.push(format!("config.nemesis.faults: {} is not listed: {why}", spec.name));
            }
        }
        warnings
    }

    /// Describes the first fault that waits until the run is over. It follows the nemesis, for faults
    /// that take no longer than their lengths.
    fn blocked_fault(&self) -> Option<String> {
        let time_ms = self.config.time_ms;
        // When the active faults are over, and the index of the one that ends last.
        let mut busy = (0, 0);
        // How far waiting has moved the schedule, and the fault that was last waited for.
        let mut delay_ms = 0;
        let mut awaited = 0;
        let mut previous_ms = 0;
        let mut follows_required = false;
        for (index, scheduled) in self.faults.iter().enumerate() {
            let due_ms = (scheduled.begin_ms + delay_ms).max(previous_ms);
            let waits = !scheduled.overlaps || follows_required;
            let mut begin_ms = due_ms;
            if waits && busy.0 > due_ms {
                (begin_ms, awaited) = busy;
            }
            if begin_ms >= time_ms {
                return Some(format!(
                    "faults[{index}], {}, never begins, nor does any later fault: waiting for \
                     faults[{awaited}] delays it beyond config.time-ms {time_ms}; lower that \
                     fault's length-ms, or set overlaps",
                    scheduled.fault.name
                ));
            }
            // The standard test makes up for a delay.
            if !scheduled.overlaps && !self.is_standard_test() {
                delay_ms = begin_ms - scheduled.begin_ms;
            }
            let is_awaited = !scheduled.fault.is_background();
            if is_awaited && !scheduled.fault.awaits_service() {
                busy = busy.max((begin_ms + scheduled.fault.length_ms, index));
            }
            previous_ms = begin_ms;
            follows_required = is_awaited && scheduled.required;
        }
        None
    }
}

/// `replicas` is their number before the fault.
fn changes_nothing(action: Verb, replicas: u32) -> bool {
    match action {
        Verb::Delay { ms } | Verb::DiskDelay { ms } => ms == 0,
        Verb::Loss { lost, twice, late, .. } => lost == 0 && twice == 0 && late == 0,
        Verb::SlowDisk { times } => times < 2,
        Verb::CpuPressure { percent } => percent >= 100,
        Verb::ClockJump { ms } => ms == 0,
        Verb::ClockSkew { drift_ppm, wall_offset_ms } => drift_ppm == 0 && wall_offset_ms == 0,
        Verb::MaxReplicas { to } => to == replicas,
        _ => false,
    }
}

/// Others, such as a kill, have their effect at once.
fn acts_only_while_active(action: Verb) -> bool {
    matches!(
        action,
        Verb::Pause
            | Verb::PauseVm
            | Verb::Freeze
            | Verb::Stall(_)
            | Verb::CpuPressure { .. }
            | Verb::Partition(_)
            | Verb::Isolate
            | Verb::Delay { .. }
            | Verb::Loss { .. }
            | Verb::SlowNetwork { .. }
            | Verb::SlowDisk { .. }
            | Verb::DiskDelay { .. }
            | Verb::HungDisk
            | Verb::LogBackup(BackupFault::StorageError | BackupFault::StorageHang)
    )
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::config::Config;
    use serde_json::{Value, json};

    /// The warnings about these faults in a run of 10 s.
    fn warnings(faults: Value) -> Vec<String> {
        let mut config = Config { time_ms: 10_000, ..Config::default() };
        config.nemesis.faults = vec!["kill-one".into()];
        let mut plan = Plan::draw(config).expect("a plan");
        plan.faults = serde_json::from_value(faults).expect("faults");
        plan.ineffective_faults()
    }

    fn pause(begin_ms: u64, length_ms: u64) -> Value {
        json!({"begin-ms": begin_ms, "fault": "pause-one", "length-ms": length_ms})
    }

    fn with(mut fault: Value, field: &str) -> Value {
        fault[field] = true.into();
        fault
    }

    #[test]
    fn a_fault_that_waits_until_the_end_is_named_with_its_cause() {
        let overlapping = with(pause(3_000, 100), "overlaps");
        for (faults, blocked) in [
            (json!([pause(1_000, 60_000), pause(3_000, 100)]), Some(1)),
            (json!([pause(1_000, 60_000), overlapping]), None),
            (json!([with(pause(1_000, 60_000), "required"), overlapping]), Some(1)),
            (json!([pause(1_000, 60_000), overlapping, pause(4_000, 100)]), Some(2)),
            (json!([pause(1_000, 5_000), pause(2_000, 100), pause(7_000, 100)]), Some(2)),
            (json!([pause(1_000, 5_000), pause(2_000, 100), pause(5_000, 60_000)]), None),
        ] {
            let warnings = warnings(faults.clone());
            assert_eq!(warnings.len(), usize::from(blocked.is_some()), "{faults}: {warnings:?}");
            if let Some(index) = blocked {
                assert!(warnings[0].starts_with(&format!("faults[{index}], ")), "{warnings:?}");
                assert!(warnings[0].contains("waiting for faults[0]"), "{warnings:?}");
            }
        }
    }

    #[test]
    fn a_fault_without_a_size_or_a_length_has_no_effect() {
        let nothing = json!({
            "lost-per-mille": 0, "twice-per-mille": 0, "late-per-mille": 0, "late-ms-max": 1,
        });
        let loss =
            json!({"begin-ms": 1, "fault": "lose-messages", "length-ms": 9, "with": nothing});
        for fault in [loss, pause(1_000, 0)] {
            let warnings = warnings(json!([fault]));
            assert!(warnings.concat().contains("has no effect"), "{fault}: {warnings:?}");
        }
    }

    #[test]
    fn drawn_plans_have_no_warning() {
        for (seed, name) in (0..60).zip(["mix", "replicas,kill-one", "pause-two"].iter().cycle()) {
            let mut config = Config { seed, time_ms: 60_000, ..Config::default() };
            config.nemesis.faults = name.split(',').map(str::to_owned).collect();
            let request = crate::Request::default();
            let plan = request.plan(request.config(config).expect("valid")).expect("a plan");
            assert_eq!(plan.ineffective_faults(), Vec::<String>::new(), "{name}, seed {seed}");
        }
    }
}
