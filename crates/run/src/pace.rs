//! Fits the lengths of faults to the timers in the servers' configuration.
//!
//! Pauses should fall on both sides of the lease and of the election timeout. The fitted plan goes
//! into plan.json, so that a replay is the same.

use crate::RunError;
use ::liveness::{Timing, seconds};
use nemesis::{Action, FaultKind, PlannedFault};
use plan::{Plan, config::NemesisConfig};
use std::time::Duration;
use targets::{observed_cluster::ObservedCluster, under_test::UnderTest};
use terminal::progress::Progress;

/// The time in which a cluster must become whole.
const WHOLE_WITHIN: Duration = Duration::from_mins(5);

/// The interval leaves room for this many faults, however slow the cluster is.
const FAULTS_MIN: u64 = 4;

/// The values that a user left open.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Free {
    /// The time between two faults.
    pub interval: bool,
    /// The longest pause.
    pub pause_max: bool,
}

/// Returns the plan at the target's pace, or `None` if it stays unchanged. Warns if its faults
/// cannot cause an election.
pub async fn paced(
    plan: &Plan,
    free: Free,
    target: &UnderTest,
    progress: &Progress,
) -> Result<Option<Plan>, RunError> {
    if plan.schedule.is_empty() || plan.scenario.is_some() {
        return Ok(None);
    }
    progress.phase("reading the servers' timers", None);
    target.await_whole(WHOLE_WITHIN).await?;
    let timing = target.timing().await;
    let paced = fitted(plan, free, &timing)?;
    if !target.offers().defects {
        let NemesisConfig { interval_ms, pause_ms_min, pause_ms_max, .. } = paced.config.nemesis;
        let [interval, min, max] = [interval_ms, pause_ms_min, pause_ms_max].map(seconds);
        progress
            .line(&format!("{}: pauses of {min} to {max}, {interval} apart", timing.describe()));
    }
    if let Some(warning) = warning(&paced, &timing) {
        progress.line(&warning);
    }
    Ok((paced != *plan).then_some(paced))
}

fn fitted(plan: &Plan, free: Free, timing: &Timing) -> Result<Plan, RunError> {
    let (mut config, long_ms) = (plan.config.clone(), timing.outlasts_election_ms());
    let nemesis = &mut config.nemesis;
    if free.interval {
        nemesis.interval_ms =
            nemesis.interval_ms.max(interval_ms(timing).min(config.time_ms / FAULTS_MIN));
    }
    if free.pause_max && long_ms > nemesis.pause_ms_max {
        nemesis.pause_ms_min = nemesis.pause_ms_min.max(timing.lease_ms / 3).min(long_ms);
        nemesis.pause_ms_max = long_ms;
    }
    let mut plan = if config == plan.config { plan.clone() } else { plan.redrawn(config)? };
    // A few short faults must not be all that a run draws.
    if free.pause_max && longest_on_leader(&plan).is_some_and(|ms| ms < long_ms) {
        let first = plan.schedule.iter_mut().find(|it| aims_at_leader(it)).map(|it| &mut it.what);
        if let Some(Action::Pause { length_ms, .. } | Action::Partition { length_ms, .. }) = first {
            *length_ms = long_ms;
        }
    }
    Ok(plan)
}

/// The time between faults in which the last election is usually over.
fn interval_ms(timing: &Timing) -> u64 {
    timing.election_max_ms / 4 * 3
}

fn aims_at_leader(fault: &PlannedFault) -> bool {
    matches!(fault.kind, FaultKind::PauseLeader | FaultKind::PartitionLeader) && !fault.overlaps
}

/// The longest fault on a leader, as far as it lies within the run's time.
fn longest_on_leader(plan: &Plan) -> Option<u64> {
    let length = |it: &PlannedFault| {
        it.what.expected_ms().min(plan.config.time_ms.saturating_sub(it.begin_ms))
    };
    plan.schedule.iter().filter(|it| aims_at_leader(it)).map(length).max()
}

fn warning(plan: &Plan, timing: &Timing) -> Option<String> {
    let long_ms = timing.outlasts_election_ms();
    longest_on_leader(plan).filter(|ms| *ms < long_ms)?;
    let NemesisConfig { interval_ms: given_ms, pause_ms_max, .. } = plan.config.nemesis;
    let advice = if pause_ms_max < long_ms {
        format!("the pauses are too short to be sure of one: use --pause-ms-max {long_ms}")
    } else {
        let needed_s = (2 * given_ms.max(interval_ms(timing)) + long_ms).div_ceil(1_000);
        format!("--time is too short to be sure of one: use --time {needed_s} or more")
    };
    Some(format!("warning: an election can take {}, and {advice}", seconds(long_ms)))
}

#[cfg(test)]
mod tests {
    use super::*;
    use plan::config::Config;

    const ALL: Free = Free { interval: true, pause_max: true };

    fn plan(time_s: u64, seed: u64) -> Plan {
        let mut config = Config { time_ms: time_s * 1_000, seed, ..Config::default() };
        config.nemesis.faults = vec!["pause-leader".into()];
        Plan::draw(config).unwrap()
    }

    fn defaults_of_tikv() -> Timing {
        Timing::read(&[], &serde_json::Value::Null)
    }

    #[test]
    fn every_run_that_has_the_time_gets_a_pause_that_outlasts_an_election() {
        for seed in 0..50 {
            let paced = fitted(&plan(60, seed), ALL, &defaults_of_tikv()).unwrap();
            let NemesisConfig { pause_ms_min, pause_ms_max, .. } = paced.config.nemesis;
            assert_eq!((pause_ms_min, pause_ms_max), (3_000, 30_000));
            assert_eq!(warning(&paced, &defaults_of_tikv()), None, "seed {seed}");
        }
    }

    #[test]
    fn the_users_lengths_stay_and_a_short_run_gets_a_warning() {
        let (given, timing) = (plan(60, 1), defaults_of_tikv());
        assert_eq!(fitted(&given, Free::default(), &timing).unwrap(), given);
        assert!(warning(&given, &timing).unwrap().contains("--pause-ms-max 30000"));
        let short = fitted(&plan(30, 1), ALL, &timing).unwrap();
        assert!(warning(&short, &timing).unwrap().contains("--time 60"));
    }
}
