//! Fits the lengths of faults to the timers in the servers' configuration.
//!
//! Pauses should fall on both sides of the lease and of the election timeout. The fitted plan goes
//! into plan.json, so that a replay is the same. On an attached cluster it is fitted before the
//! user consents, and never afterwards.

use super::risk::Risk;
use crate::RunError;
use ::liveness::Timing;
use nemesis::{Fault, Scheduled, Verb};
use plan::{
    Execution, Plan,
    config::{Config, NemesisConfig},
};
use targets::{UnderTestError, preflight::survey::Survey};
use text::words::seconds;

/// The interval leaves room for this many faults, however slow the cluster is.
const FAULTS_MIN: u64 = 4;

/// The longest pause that is chosen without `--pause-ms-max`, whatever the servers' timers.
const CHOSEN_MS_MAX: u64 = 45_000;
/// A hung disk is healed this long before its store would exit.
const HANG_MARGIN_MS: u64 = 5_000;

/// Returns true if a plan has a schedule that the servers' timers may change.
pub(crate) fn applies_to(plan: &Plan) -> bool {
    !plan.faults.is_empty() && plan.traits().has_schedule
}

/// Returns true if a plan has stalls, or may get some when its schedule is drawn again.
pub(crate) fn may_have_stalls(plan: &Plan) -> bool {
    plan.has_fault(Fault::is_stall)
        || plan.is_standard_test()
        || plan.requested_faults().iter().any(|(spec, _)| spec.fault.is_stall())
}

/// Returns the plan with the lengths that the user left open fitted to the servers' timers. It
/// stays unchanged if the survey has no timers, or if the user has already consented to it.
pub fn fit_lengths(plan: &Plan, survey: &Survey) -> Result<Plan, RunError> {
    match &survey.timing {
        Some(timing) if !plan.faults.is_empty() && plan.execution.limits.is_none() => {
            fitted(plan, timing)
        }
        _ => Ok(plan.clone()),
    }
}

/// Returns the lines that state a paced plan's lengths, and warn of what it cannot test.
pub(super) fn describe(plan: &Plan, paced: &Plan, timing: &Timing) -> Vec<String> {
    let mut lines = Vec::new();
    if !plan.config.target.capabilities().defects {
        let NemesisConfig { interval_ms, pause_ms_min, pause_ms_max, .. } = paced.config.nemesis;
        let [interval, min, max] = [interval_ms, pause_ms_min, pause_ms_max].map(seconds);
        let lengths = if min == max {
            format!("faults of {max}")
        } else {
            format!("pauses of {min} to {max}")
        };
        lines.push(format!("{}: {lengths}, {interval} apart", timing.describe()));
    }
    lines.extend(warning(paced, timing));
    // Longer faults may leave no room for one that had fitted. Its goal then makes the run unknown.
    let earlier = plan.untested();
    let mut lost = paced.untested();
    lost.retain(|untested| {
        plan.strict && !untested.is_fault_length() && !earlier.contains(untested)
    });
    for untested in &lost {
        lines.push(format!("warning: the run cannot pass, since {untested}"));
    }
    lines
}

/// Leaves out the stalls that the machine or the build does not allow, unless the user has named them.
pub(super) fn with_possible_stalls(
    plan: Plan,
    survey: &Survey,
    lines: &mut Vec<String>,
) -> Result<Plan, RunError> {
    let Some(pools) = &survey.stallable_pools else { return Ok(plan) };
    if !plan.has_fault(Fault::is_stall) {
        return Ok(plan);
    }
    // A shrunk standard test names its stalls, but the user did not.
    let are_named = plan.strict && !plan.is_standard_test();
    let requested = if are_named { plan.requested_faults() } else { Vec::new() };
    for (spec, _) in &requested {
        let why = match (spec.fault.action, pools) {
            (Verb::Stall(_), Err(why)) => why.clone(),
            (Verb::Stall(Some(pool)), Ok(all)) if !all.contains(&pool) => {
                let names: Vec<_> = all.iter().map(|it| it.name()).collect();
                format!("these stores have only {}", names.join(", "))
            }
            _ => continue,
        };
        return Err(UnderTestError::MissingPrerequisite(format!(
            "nemesis {} cannot be used here: {why}",
            spec.name
        ))
        .into());
    }
    let all = match pools {
        Ok(all) => all,
        Err(why) => {
            lines.push(format!("warning: running without stalls: {why}"));
            return Ok(plan.without_stalls());
        }
    };
    // `lacks` names these.
    let is_lacking =
        |it: &Fault| matches!(it.action, Verb::Stall(Some(pool)) if pool.among(all).is_none());
    let drops = plan.config.target.capabilities().real_tikv && plan.has_fault(is_lacking);
    Ok(if drops { plan.without_faults(is_lacking) } else { plan })
}

fn fitted(plan: &Plan, timing: &Timing) -> Result<Plan, RunError> {
    let Execution { free_interval, free_pause_max, .. } = plan.execution;
    let survivable_ms = survivable_hang_ms(timing).filter(|_| longest_hang_ms(plan).is_some());
    let most_ms = survivable_ms.unwrap_or(u64::MAX).min(CHOSEN_MS_MAX);
    let (mut config, long_ms) = (plan.config.clone(), timing.outlasts_election_ms().min(most_ms));
    let nemesis = &mut config.nemesis;
    if free_interval {
        nemesis.interval_ms =
            nemesis.interval_ms.max(interval_ms(timing).min(config.time_ms / FAULTS_MIN));
    }
    if free_pause_max && long_ms > nemesis.pause_ms_max {
        nemesis.pause_ms_min = nemesis.pause_ms_min.max(timing.lease_ms / 3).min(long_ms);
        nemesis.pause_ms_max = long_ms;
    }
    let mut plan = if config == plan.config { plan.clone() } else { redrawn(plan, config)? };
    // A few short faults must not be all that a run draws.
    if free_pause_max
        && longest_on_leader(&plan).is_some_and(|ms| ms < long_ms)
        && let Some(first) = plan.faults.iter().position(aims_at_leader)
    {
        plan.faults[first].fault.length_ms = long_ms;
    }
    Ok(plan)
}

/// Keeps the schedule if slower faults leave no room for one that an option such as `--upgrade-to`
/// needs. Unlike a named fault, such an option has no goal that the run would then miss.
fn redrawn(plan: &Plan, config: Config) -> Result<Plan, RunError> {
    let unused_options = |plan: &Plan| {
        plan.untested()
            .iter()
            .filter(|option| option.is_whole_flag() && !option.is_fault_length())
            .count()
    };
    let slower = plan.redrawn(config)?;
    let loses_option = plan.strict && unused_options(&slower) > unused_options(plan);
    Ok(if loses_option { plan.clone() } else { slower })
}

fn survivable_hang_ms(timing: &Timing) -> Option<u64> {
    Some(timing.disk_hang_ms?.saturating_sub(HANG_MARGIN_MS))
}

fn longest_hang_ms(plan: &Plan) -> Option<u64> {
    let faults = plan.faults.iter().map(|it| it.fault);
    faults
        .filter(|it| it.action == Verb::HungDisk && !it.victim.is_pd())
        .map(|it| it.length_ms)
        .max()
}

/// The name by which `--allow-crash` accepts a [`fatal_hang`].
pub(crate) const FATAL_HANG: &str = "disk-hang-timeout";

/// Explains why a plan would make a correct store exit.
pub(crate) fn fatal_hang(plan: &Plan, timing: &Timing) -> Option<Risk> {
    let most_ms = survivable_hang_ms(timing)?;
    longest_hang_ms(plan).filter(|ms| *ms > most_ms)?;
    let sentence = format!(
        "hung-disk can crash a store, whose raftstore.disk-hang-timeout is {} \
         (--pause-ms-max {most_ms} avoids that)",
        seconds(timing.disk_hang_ms?)
    );
    Some(Risk { name: FATAL_HANG, sentence })
}

/// The time between faults in which the last election is usually over.
fn interval_ms(timing: &Timing) -> u64 {
    timing.outlasts_election_ms().min(CHOSEN_MS_MAX) / 2
}

fn aims_at_leader(it: &Scheduled) -> bool {
    it.fault.deposes_leader() && !it.overlaps
}

/// The longest fault on a leader, as far as it lies within the run's time.
fn longest_on_leader(plan: &Plan) -> Option<u64> {
    let length =
        |it: &Scheduled| it.fault.length_ms.min(plan.config.time_ms.saturating_sub(it.begin_ms));
    plan.faults.iter().filter(|it| aims_at_leader(it)).map(length).max()
}

fn warning(plan: &Plan, timing: &Timing) -> Option<String> {
    let long_ms = timing.outlasts_election_ms();
    // No flag changes the faults of a round.
    longest_on_leader(plan).filter(|ms| *ms < long_ms && !plan.is_round())?;
    let NemesisConfig { interval_ms: given_ms, pause_ms_max, .. } = plan.config.nemesis;
    let needed_s = (2 * given_ms.max(interval_ms(timing)) + long_ms).div_ceil(1_000);
    let advice = if pause_ms_max < long_ms {
        format!("the pauses are too short to be sure of one: use --pause-ms-max {long_ms}")
    } else if needed_s * 1_000 <= plan.config.time_ms {
        format!("no fault on a leader lasts that long: use --pause-ms-min {long_ms}")
    } else {
        format!("--time is too short to be sure of one: use --time {needed_s} or more")
    };
    Some(format!("warning: an election can take {}, and {advice}", seconds(long_ms)))
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Fits a plan whose user left all lengths open.
    fn fit_open(mut plan: Plan, timing: &Timing) -> Plan {
        plan.execution.free_interval = true;
        plan.execution.free_pause_max = true;
        fit_lengths(&plan, &Survey { timing: Some(timing.clone()), ..Survey::default() }).unwrap()
    }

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
            let paced = fit_open(plan(60, seed), &defaults_of_tikv());
            let NemesisConfig { pause_ms_min, pause_ms_max, .. } = paced.config.nemesis;
            assert_eq!((pause_ms_min, pause_ms_max), (3_000, 30_000));
            assert_eq!(warning(&paced, &defaults_of_tikv()), None, "seed {seed}");
        }
    }

    #[test]
    fn no_timer_stretches_faults_without_bound_or_after_consent() {
        let (mut plan, mut timing) = (plan(3_600, 1), defaults_of_tikv());
        timing.election_max_ms = 1_020_000;
        let paced = fit_open(plan.clone(), &timing);
        assert_eq!(longest_on_leader(&paced), Some(CHOSEN_MS_MAX));
        plan.execution.limits = Some(nemesis::Limits::default());
        let mut agreed = fit_open(plan.clone(), &timing);
        agreed.execution = plan.execution;
        assert_eq!(agreed, plan);
    }

    #[test]
    fn a_hang_that_crashes_a_store_is_never_chosen_but_stays_as_a_risk_if_given() {
        let (mut config, mut timing) = (plan(3_600, 1).config, defaults_of_tikv());
        (config.nemesis.faults, timing.disk_hang_ms) = (vec!["hung-disk".into()], Some(30_000));
        let chosen = fit_open(Plan::draw(config.clone()).unwrap(), &timing);
        assert_eq!(
            (chosen.config.nemesis.pause_ms_max, fatal_hang(&chosen, &timing)),
            (25_000, None)
        );

        config.nemesis.pause_ms_max = 90_000;
        let mut given = fitted(&Plan::draw(config).unwrap(), &timing).unwrap();
        given.config.target = crate::preflight::fixtures::attached();
        assert_eq!(fitted(&given, &timing).unwrap(), given);
        assert!(fatal_hang(&given, &timing).unwrap().sentence.contains("--pause-ms-max 25000"));
        assert_eq!(fatal_hang(&given, &defaults_of_tikv()), None);
    }

    #[test]
    fn the_users_lengths_stay_and_a_short_run_gets_a_warning() {
        let (given, timing) = (plan(60, 1), defaults_of_tikv());
        assert_eq!(fitted(&given, &timing).unwrap(), given);
        assert!(warning(&given, &timing).unwrap().contains("--pause-ms-max 30000"));
        let short = fit_open(plan(30, 1), &timing);
        assert!(warning(&short, &timing).unwrap().contains("--time 60"));
    }
}
