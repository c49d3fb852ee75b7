//! The schedule of a run with service bounds: a baseline, then each fault in the given order, held
//! for one length, with a rest after it.

use crate::{Plan, PlanError};
use nemesis::{Deck, FAULTS_MAX, Family};

/// A fault lasts at least this long after recovery is due.
const RECOVERED_MS: u64 = 10_000;
/// The least that gives a baseline.
const REST_MS_MIN: u64 = 13_000;
const RATE_MIN: u64 = 20;
const BOUND_MS_MAX: u64 = 3_600_000;

impl Plan {
    /// Replaces the schedule. Without a given rest or length, every fault runs once and lasts twice
    /// as long as a rest.
    pub(crate) fn into_experiment(
        mut self,
        rest_ms: Option<u64>,
        length_ms: Option<u64>,
    ) -> Result<Self, PlanError> {
        self.check_experiment()?;
        let (time_ms, count) = (self.config.time_ms, self.config.nemesis.faults.len() as u64);
        let rest = rest_ms.unwrap_or(match length_ms {
            Some(ms) => time_ms.saturating_sub(count * ms) / (count + 1),
            None => time_ms / (3 * count + 1),
        });
        let length = length_ms.unwrap_or(time_ms.saturating_sub((count + 1) * rest) / count);
        let recovery_ms = self.config.liveness.recovery_max_ms.unwrap_or(0);
        if rest_ms.is_some_and(|ms| ms < REST_MS_MIN)
            || self.config.workload.rate.is_some_and(|it| it < RATE_MIN)
        {
            return Err(PlanError::Config(format!(
                "a baseline needs at least --nemesis-interval {} and --rate {RATE_MIN}",
                REST_MS_MIN / 1_000
            )));
        }
        let watched_ms = recovery_ms + RECOVERED_MS;
        // Recovery must be due while the fault lasts, unless the user chose a shorter fault.
        let least = length_ms.unwrap_or(watched_ms);
        let least_rest = watched_ms.saturating_sub(least).max(REST_MS_MIN);
        if rest_ms.is_some_and(|ms| ms < least_rest) {
            return Err(PlanError::Config(format!(
                "--recovery-max needs a longer fault, or --nemesis-interval {} or more",
                least_rest.div_ceil(1_000)
            )));
        }
        if length < least || rest < least_rest || count * (length + rest) + rest > time_ms {
            let rest = rest_ms.unwrap_or(least.div_ceil(2).max(least_rest));
            let length = length_ms.or(rest_ms.and(Some(least))).unwrap_or(2 * rest);
            let needed_s = (count * (length + rest) + rest).div_ceil(1_000);
            return Err(PlanError::Config(format!(
                "--time is too short for a baseline and {} s of each fault: use --time {needed_s} or more",
                least.div_ceil(1_000)
            )));
        }
        let nemesis = &mut self.config.nemesis;
        (nemesis.interval_ms, nemesis.pause_ms_min, nemesis.pause_ms_max) = (rest, length, length);
        (self.execution.free_interval, self.execution.free_pause_max) = (false, false);
        self.redrawn(self.config.clone())
    }

    /// Repeats the named faults for as long as one and its rest fit.
    pub(crate) fn hold_faults(&mut self) -> Result<(), PlanError> {
        let drawn = super::pace(&self.config);
        let (rest_ms, length_ms) = (drawn.interval_ms, drawn.pause_ms_max);
        let count = drawn.duration_ms.saturating_sub(rest_ms) / (length_ms + rest_ms).max(1);
        let (mut faults, mut alone) = (Vec::new(), drawn);
        (alone.pause_ms_min, alone.duration_ms) = (length_ms, 2 * (length_ms + rest_ms));
        let names = self.config.nemesis.faults.iter().map(|it| it.trim()).cycle();
        for (turn, name) in (0..count).zip(names).take(FAULTS_MAX) {
            alone.seed = drawn.seed.wrapping_add(turn);
            let Some(mut it) = Deck::parse(&[name])?.deal(&alone).first().copied() else {
                continue;
            };
            it.begin_ms = rest_ms + turn * (length_ms + rest_ms);
            if it.fault.family() == Family::Operation {
                // It is the pause between two stores, whose restarts need time too.
                it.fault.length_ms /= 2 * u64::from(self.config.cluster.stores.max(1));
            }
            if it.fault.is_background() {
                (it.fault.length_ms, it.overlaps) = (length_ms, false);
            }
            faults.push(it);
        }
        self.set_drawn_faults(faults)
    }

    /// Returns true if the run measures throughput and latency around its faults.
    pub fn measures_service(&self) -> bool {
        let target = &self.config.target;
        self.checks_liveness()
            && !self.faults.is_empty()
            && !target.capabilities().virtual_time
            && !target.needs_idle_regions()
    }

    /// Rejects service bounds that the run could not check.
    pub(crate) fn check_experiment(&self) -> Result<(), PlanError> {
        let (it, faults) = (&self.config.liveness, &self.config.nemesis.faults);
        let mut times = it.p99_max_ms.into_iter().chain(it.recovery_max_ms);
        let why = match () {
            () if !it.has_service_bounds() => return Ok(()),
            () if it.throughput_min_percent.is_some_and(|it| !(1..=99).contains(&it)) => {
                return Err(PlanError::Config("--throughput-min must be 1% to 99%".into()));
            }
            () if times.any(|ms| !(1..=BOUND_MS_MAX).contains(&ms)) => {
                "times above 0 and of at most an hour"
            }
            () if faults.is_empty()
                || self.loses_store()
                || faults.iter().any(|it| it == "mix") =>
            {
                "faults that take turns and heal, such as --nemesis kill@leader"
            }
            () if !self.measures_service() => {
                "a fault, the liveness checks, real processes and no --stress that pauses clients"
            }
            () => return Ok(()),
        };
        let flags = [
            it.throughput_min_percent.and(Some("--throughput-min")),
            it.p99_max_ms.and(Some("--p99-max")),
            it.recovery_max_ms.and(Some("--recovery-max")),
        ];
        let given: Vec<_> = flags.into_iter().flatten().collect();
        let need = if given.len() == 1 { "needs" } else { "need" };
        Err(PlanError::Config(format!("{} {need} {why}", given.join(" and "))))
    }
}

#[cfg(test)]
mod tests {
    use crate::{Plan, config::Config};
    use std::path::Path;

    fn experiment(time_s: u64, rest: Option<u64>, length: Option<u64>) -> Result<Plan, String> {
        let mut config = Config { time_ms: time_s * 1_000, ..Config::default() };
        config.nemesis.faults = vec!["delay@store-2=50ms".into(), "kill-one".into()];
        let mut plan = Plan::draw(config).expect("a plan");
        plan.config.liveness.recovery_max_ms = Some(30_000);
        plan.into_experiment(rest, length).map_err(|it| it.to_string())
    }

    fn seconds(plan: &Plan) -> Vec<(u64, u64)> {
        plan.faults.iter().map(|it| (it.begin_ms / 1_000, it.fault.expected_ms() / 1_000)).collect()
    }

    #[test]
    fn each_fault_is_held_in_order_after_a_baseline() {
        let plan = experiment(140, None, None).expect("fits");
        assert_eq!(seconds(&plan), [(20, 40), (80, 40)]);
        assert_eq!(plan.faults[0].fault.name, "delay@store-2=50ms");
        let again = plan.repeated_by(Path::new("plan.json")).expect("a command");
        assert!(again.starts_with("jepsen-tikv test") && again.contains("--recovery-max 30"));
        assert_eq!(Plan::parse(&plan.to_json().expect("JSON")), Ok(plan));
        let repeated = experiment(140, Some(35_000), Some(5_000)).expect("fits");
        assert_eq!(seconds(&repeated), [(35, 5), (75, 5)]);
    }

    #[test]
    fn a_run_in_which_healing_would_meet_the_bound_is_rejected_with_a_time_that_fits() {
        assert!(experiment(139, None, None).expect_err("short").contains("--time 140 "));
        assert!(experiment(900, Some(5_000), None).expect_err("short").contains("baseline"));
        assert!(experiment(60, None, Some(5_000)).expect_err("short").contains("--time 115 "));
    }
}
