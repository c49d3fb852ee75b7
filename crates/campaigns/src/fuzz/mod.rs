//! `fuzz`: executes random plans, one after the other, until one fails or the time is over.
//!
//! In: a seed, limits of runs and time, and a space to draw from. Out: a line for each run; the
//! seeds that failed, in a regressions file, which the next fuzzing tries first; the first failing
//! run in full. An unknown run is not a failure: it is counted and reported. Plans are the same in
//! virtual time and on real processes.

mod comparison;
mod edge;
mod generate;
mod guide;
#[cfg(test)]
mod options_tests;
mod regressions;
mod rounds;
mod space;
mod sweep;
mod turns;
mod upcoming;

pub use comparison::compare;
pub use space::{FuzzProfile, Space};
pub(crate) use sweep::planned;
pub use sweep::{SweepOptions, probe_names, sweep};

use crate::{
    CampaignError,
    attempts::{Attempts, PlanAttempt, held::HeldCluster},
    bug_report,
    coverage::RunsCounted,
    plural::counted,
    seed_shards::SeedRecord,
};
use checker::Validity;
use guide::Plans;
use histories::Shard;
use judge::{Judgement, Judging, RunVerdict};
use plan::{Plan, config::TargetConfig};
use rand::{RngExt, SeedableRng};
use rand_chacha::ChaCha8Rng;
use regressions::Regressions;
use report::{Output, RunContext, conclude_with};
use run::interrupt;
use run_directory::shown;
use std::{
    collections::BTreeMap,
    path::PathBuf,
    time::{Duration, Instant},
};
use targets::heal;

/// The number of plans in a row that cannot be executed before fuzzing gives up.
const NOT_CARRIED_OUT_MAX: u64 = 10;

/// The options of a fuzzing.
#[derive(Debug, Clone)]
pub struct Fuzzing {
    /// The seed of the plans' seeds.
    pub seed: u64,
    /// The part of the seeds that this machine has; the limit of runs is that of all parts.
    pub shard: Shard,
    /// The most runs.
    pub runs_max: u64,
    /// The longest time.
    pub time_max: Option<Duration>,
    /// True to continue after a failure.
    pub keep_going: bool,
    /// True if runs that did not fail keep their directories.
    pub keep_runs: bool,
    /// True to let what earlier plans reached guide the choice of the next ones.
    pub guided: bool,
    /// The space that plans are drawn from.
    pub space: Space,
    /// The folder for run directories.
    pub runs_dir: PathBuf,
}

/// The results of the runs.
#[derive(Debug)]
struct Tally {
    seeds: SeedRecord,
    /// The clusters' working time, by their own clocks.
    worked: Duration,
    not_carried_out_in_a_row: u64,
}

/// Runs the fuzzing.
pub fn command(fuzzing: &Fuzzing) -> Result<RunVerdict, CampaignError> {
    let mut regressions = Regressions::open(&fuzzing.runs_dir)?;
    let earlier = regressions.failed_in(&fuzzing.space);
    print_beginning(fuzzing, &regressions);
    heal::before_a_run()?;
    let attempts = Attempts::new()?;
    let started = Instant::now();
    let mut tally = Tally::begin(fuzzing);
    let mut counted = RunsCounted::new(&fuzzing.runs_dir);
    let seeds = fuzzing.seeds(earlier.iter().map(|(seed, _)| *seed).collect());
    let mut plans = Plans::new(&fuzzing.space, seeds, earlier, fuzzing.guided);
    let mut held = HeldCluster::default();
    loop {
        let time_is_over = fuzzing.time_max.is_some_and(|time_max| started.elapsed() >= time_max);
        if time_is_over || attempts.are_interrupted() {
            break;
        }
        let Some((run, seed, plan)) = plans.take_next()? else { break };
        let attempt = attempts.make_held(&mut held, &plan, &fuzzing.runs_dir)?;
        let validity = attempt.validity();
        if attempts.are_interrupted() && validity != Validity::Invalid {
            // The run was interrupted, so its judgement covers only a part of its plan.
            fuzzing.discard(attempt);
            break;
        }
        tally.count(seed, &plan, &attempt)?;
        if let Ok(judgement) = &attempt.judged {
            counted.count(&plan, &judgement.coverage);
            plans.learn(seed, &plan, judgement);
        }
        if validity != Validity::Invalid {
            terminal::note(line(seed, &plan, &attempt));
            fuzzing.discard(attempt);
            continue;
        }
        attempt.keep(&fuzzing.runs_dir);
        terminal::complain(bug_report::write(&attempt.run));
        // A guided plan is more than its seed: it stays in its run directory.
        if !fuzzing.guided && !regressions.failed_in(&fuzzing.space).iter().any(|it| it.0 == seed) {
            regressions.add(seed, &fuzzing.space)?;
        }
        print_report(&plan, &attempt)?;
        terminal::result(format_args!(
            "run {run} (seed {seed}) failed after {:.1} s",
            started.elapsed().as_secs_f64()
        ));
        plans.edge().into_iter().for_each(terminal::result);
        if !fuzzing.keep_going {
            break;
        }
    }
    conclude_search(fuzzing, tally, attempts.are_interrupted(), started.elapsed())
}

fn print_beginning(fuzzing: &Fuzzing, regressions: &Regressions) {
    let part =
        if fuzzing.shard.is_whole() { String::new() } else { format!(", shard {}", fuzzing.shard) };
    let earlier = match regressions.failed_in(&fuzzing.space).len() {
        0 => String::new(),
        count => format!(", {} first", counted(count, "regression")),
    };
    terminal::result(format_args!(
        "seed {}{part}{earlier}; target: {}",
        fuzzing.seed,
        fuzzing.space.target.described()
    ));
    if let Some(sentence) = regressions.note(&fuzzing.space) {
        terminal::note(sentence);
    }
}

/// Prints the totals, and returns the verdict on all runs.
fn conclude_search(
    fuzzing: &Fuzzing,
    mut tally: Tally,
    is_interrupted: bool,
    elapsed: Duration,
) -> Result<RunVerdict, CampaignError> {
    tally.seeds.end(is_interrupted);
    print_result(&tally, elapsed);
    if is_interrupted {
        let said = tally.interrupted(fuzzing.runs_max);
        if tally.seeds.failed.is_empty() {
            return Err(CampaignError::Interrupted(said));
        }
        terminal::note(said);
    }
    Ok(tally.seeds.verdict())
}

impl Fuzzing {
    /// Returns this machine's part of all seeds, each with the number of its run: those that failed
    /// before, and fresh ones without end.
    fn seeds(&self, earlier: Vec<u64>) -> impl Iterator<Item = (u64, u64)> + use<> {
        let mut random = ChaCha8Rng::seed_from_u64(self.seed);
        let fresh = std::iter::repeat_with(move || u64::from(random.random::<u32>()));
        let shard = self.shard;
        // Each list is shared by itself, so that machines with other regressions share the fresh
        // seeds.
        let seeds = (0..).zip(earlier).chain((0..).zip(fresh));
        let seeds = (0..self.runs_max).zip(seeds);
        let seeds = seeds.filter(move |(_, (place, _))| shard.has_place(*place));
        seeds.map(|(run, (_, seed))| (run, seed))
    }

    /// Removes an attempt that is of no further use.
    fn discard(&self, attempt: PlanAttempt) {
        if self.keep_runs {
            attempt.keep(&self.runs_dir);
        } else {
            attempt.discard();
        }
    }
}

impl Tally {
    fn begin(fuzzing: &Fuzzing) -> Self {
        let Fuzzing { seed, runs_max, guided, space, shard, runs_dir, .. } = fuzzing;
        let options =
            serde_json::json!({ "seed": seed, "runs": runs_max, "guided": guided, "space": space });
        let seeds = SeedRecord::begin(&options, *shard, runs_dir);
        Self { seeds, worked: Duration::ZERO, not_carried_out_in_a_row: 0 }
    }

    fn interrupted(&self, runs_max: u64) -> String {
        let SeedRecord { valid, unknown, failed, .. } = &self.seeds;
        let outcomes = [(*valid, "valid"), (*unknown, "unknown"), (failed.len() as u64, "failed")];
        let of = Some(runs_max).filter(|runs_max| *runs_max < u64::MAX);
        interrupt::progress_summary(self.seeds.runs(), of, "plans", &outcomes)
    }

    fn count(
        &mut self,
        seed: u64,
        plan: &Plan,
        attempt: &PlanAttempt,
    ) -> Result<(), CampaignError> {
        self.worked += Duration::from_millis(plan.config.time_ms);
        self.seeds.count(seed, plan, attempt);
        match &attempt.judged {
            Ok(_) => self.not_carried_out_in_a_row = 0,
            Err(reason) => {
                self.not_carried_out_in_a_row += 1;
                if self.not_carried_out_in_a_row >= NOT_CARRIED_OUT_MAX {
                    return Err(CampaignError::NotCarriedOut(format!(
                        "{NOT_CARRIED_OUT_MAX} consecutive plans failed to run; the last one, {}: {reason}",
                        shown(&attempt.run)
                    )));
                }
            }
        }
        Ok(())
    }
}

/// Prints the report of a failed run, and the next steps with it.
fn print_report(plan: &Plan, attempt: &PlanAttempt) -> Result<(), CampaignError> {
    let run = &attempt.run;
    if plan.config.target == TargetConfig::Simulated {
        let repeat = plan.repeated_by(&run.plan())?;
        conclude_with(
            run,
            judge::assess_run(run, &Judging::default()),
            &attempt.troubles,
            &repeat,
            Output::default(),
        )?;
    } else if let Ok(judgement) = &attempt.judged {
        let repeat = format!("jepsen-tikv replay {} --times 10", plan.named_again(run.path()));
        let around =
            RunContext { run: Some(shown(run)), repeat: Some(repeat), ..RunContext::default() };
        report::print_with(judgement, &judge::Details::read(run), &around, Output::default());
    }
    terminal::result(format_args!("shrink   jepsen-tikv shrink {}", plan.named_again(run.path())));
    Ok(())
}

fn line(seed: u64, plan: &Plan, attempt: &PlanAttempt) -> String {
    let operations = attempt.operations();
    let faults = attempt.judged.as_ref().map_or_else(|_| "no fault".to_owned(), confirmed_faults);
    format!(
        "seed {seed:<10} {:>2} s {operations:>6} operations, {}, {faults}: {}",
        plan.config.time_ms / 1_000,
        counted(plan.config.cluster.stores, "store"),
        attempt.describe()
    )
}

/// Counts the confirmed faults of a run, by kind if there are few kinds.
fn confirmed_faults(judgement: &Judgement) -> String {
    let mut kinds: BTreeMap<&str, u64> = BTreeMap::new();
    for fault in judgement.confirmed_faults() {
        *kinds.entry(&fault.seen.name).or_default() += 1;
    }
    let each: Vec<String> = kinds.iter().map(|(kind, times)| format!("{kind} ×{times}")).collect();
    match each.len() {
        0 => "no fault".to_owned(),
        1..=3 => each.join(", "),
        many => format!("{} faults of {many} kinds", kinds.values().sum::<u64>()),
    }
}

fn print_result(tally: &Tally, elapsed: Duration) {
    terminal::result(format_args!(
        "{}; {:.0} s of cluster time in {:.1} s",
        tally.seeds.describe(),
        tally.worked.as_secs_f64(),
        elapsed.as_secs_f64()
    ));
    let seeds: Vec<String> = tally.seeds.failed.iter().map(|it| it.seed.to_string()).collect();
    if !seeds.is_empty() {
        terminal::result(format_args!("seeds that failed: {}", seeds.join(", ")));
    }
}
