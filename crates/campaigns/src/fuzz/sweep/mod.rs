//! The sweep: what `fuzz` does with real binaries unless its flags narrow the search.
//!
//! Real TiKV manages only a few dozen short runs in a quarter of an hour, too few for random plans
//! to meet each mechanism. So a fixed pass of probes comes first (`probes`, `loads`), and random
//! combinations follow (`plans`). Nothing here knows which bug a build has.

mod loads;
mod plans;
mod probes;
mod summary;
#[cfg(test)]
mod tests;

use super::{Fuzzing, Space, Tally, generate, print_report, regressions::Regressions};
use crate::{
    CampaignError,
    attempts::{Attempts, held::HeldCluster},
    bug_report,
    coverage::RunsCounted,
};
use checker::Validity;
use judge::{Judgement, RunVerdict};
use plan::{Plan, config::TargetConfig};
use plans::Step;
pub use probes::probe_names;
use std::{
    panic::resume_unwind,
    sync::{Mutex, MutexGuard, PoisonError},
    time::{Duration, Instant},
};
use summary::Summary;
use targets::{
    heal,
    survey::{has_failpoints, tikv_version},
};

/// A probe that would be cut shorter than this by `--for` is not begun.
const SHORTEST_PROBE: Duration = Duration::from_secs(4);

/// The options that only a sweep has.
#[derive(Debug, Clone)]
pub struct SweepOptions {
    /// The number of clusters that run at once.
    pub jobs: u32,
    /// The probes to run, once each; empty = all, and then random combinations.
    pub probes: Vec<String>,
    /// Names the known bugs that explain all that is wrong in a run.
    pub known: fn(&Plan, &Judgement) -> Option<String>,
}

/// A sweep in progress, which its jobs share.
struct Sweep<'a> {
    fuzzing: &'a Fuzzing,
    options: &'a SweepOptions,
    space: Space,
    attempts: Attempts,
    results: Mutex<Results>,
    started: Instant,
}

struct Results {
    tally: Tally,
    counted: RunsCounted,
    summary: Summary,
    /// True once a job has ended with an error.
    is_broken: bool,
}

/// Runs the sweep. The target must be real binaries.
pub fn sweep(fuzzing: &Fuzzing, options: &SweepOptions) -> Result<RunVerdict, CampaignError> {
    let started = Instant::now();
    let regressions = Regressions::open(&fuzzing.runs_dir)?;
    let earlier = regressions.failed_in(&fuzzing.space);
    super::print_beginning(fuzzing, &regressions);
    heal::before_a_run()?;
    let sweep = Sweep {
        fuzzing,
        options,
        space: inspected(&fuzzing.space),
        attempts: Attempts::new()?,
        results: Mutex::new(Results {
            tally: Tally::begin(fuzzing),
            counted: RunsCounted::new(&fuzzing.runs_dir),
            summary: Summary::default(),
            is_broken: false,
        }),
        started,
    };
    let mut held = HeldCluster::failing_fast();
    for (place, (seed, space)) in (0..fuzzing.runs_max).zip(&earlier) {
        if fuzzing.shard.has_place(place) && sweep.time_left().is_some() {
            sweep.run(&mut held, "regression", &generate::plan(*seed, space, None)?)?;
        }
    }
    drop(held);
    let steps = plans::chosen_steps(fuzzing.seed, &sweep.space, &options.probes);
    let steps = (earlier.len() as u64..fuzzing.runs_max).zip(steps).map(|(_, step)| step);
    let steps = Mutex::new(steps.filter(|step| fuzzing.shard.has_place(step.round)).peekable());
    // A job takes a whole round, because its probes share a cluster.
    let next_round = || {
        let mut steps = steps.lock().unwrap_or_else(PoisonError::into_inner);
        let round = steps.peek()?.round;
        Some(std::iter::from_fn(|| steps.next_if(|step| step.round == round)).collect::<Vec<_>>())
    };
    let job = || {
        let done = sweep.work(std::iter::from_fn(&next_round).flatten());
        done.inspect_err(|_| sweep.results().is_broken = true)
    };
    std::thread::scope(|scope| {
        let others: Vec<_> = (1..options.jobs).map(|_| scope.spawn(job)).collect();
        job()?;
        others.into_iter().try_for_each(|it| it.join().unwrap_or_else(|it| resume_unwind(it)))
    })?;
    drop(steps);
    let Sweep { space, attempts, results, .. } = sweep;
    let Results { tally, summary, .. } =
        results.into_inner().unwrap_or_else(PoisonError::into_inner);
    summary.print(&space, started.elapsed() * options.jobs);
    super::conclude_search(fuzzing, tally, attempts.are_interrupted(), started.elapsed())
}

/// A probe with its plan, or with the reason why it cannot run.
pub(crate) struct Planned {
    pub(crate) round: u64,
    pub(crate) is_random: bool,
    pub(crate) name: String,
    pub(crate) plan: Result<Plan, String>,
}

/// Returns the first pass of a sweep and so many random rounds, for a caller that runs them itself.
pub(crate) fn planned(
    seed: u64,
    space: &Space,
    random_rounds: u64,
) -> Result<Vec<Planned>, CampaignError> {
    let (space, fixed) = (inspected(space), probes::FIRST_PASS.len() as u64);
    let steps = plans::steps(seed, &space).take_while(|step| step.round < fixed + random_rounds);
    let planned = |(number, step): (usize, Step)| {
        let (name, is_random) = (step.probe.name, step.round >= fixed);
        let name = if is_random { format!("{name}-{number}") } else { name.to_owned() };
        Ok(Planned {
            round: step.round,
            is_random,
            name,
            plan: step.possible_plan(&space, u64::MAX)?,
        })
    };
    steps.enumerate().map(planned).collect()
}

/// Adds the version of TiKV to a space, and whether it has failpoints.
fn inspected(space: &Space) -> Space {
    let mut space = space.clone();
    if let TargetConfig::Binaries(binaries) = &mut space.target {
        binaries.lacks_failpoints = !has_failpoints(&binaries.tikv_server);
        // With `--stress` the groups are absent, and every round draws them.
        binaries.stress.get_or_insert_with(|| plan::stress::Stress {
            tikv_version: tikv_version(&binaries.tikv_server),
            groups: Some(Vec::new()),
        });
    }
    space
}

impl Sweep<'_> {
    fn results(&self) -> MutexGuard<'_, Results> {
        self.results.lock().unwrap_or_else(PoisonError::into_inner)
    }

    /// Runs steps until the sweep is over.
    fn work(&self, steps: impl Iterator<Item = Step>) -> Result<(), CampaignError> {
        let mut held = HeldCluster::failing_fast();
        for step in steps {
            let Some(left) = self.time_left() else { break };
            let left_ms = u64::try_from(left.as_millis()).unwrap_or(u64::MAX);
            match step.possible_plan(&self.space, left_ms)? {
                Ok(plan) => self.run(&mut held, step.probe.name, &plan)?,
                Err(reason) => self.results().summary.skip(step.probe.name, &reason),
            }
        }
        Ok(())
    }

    /// Returns the time that the next probe may take, or `None` if the sweep is over.
    fn time_left(&self) -> Option<Duration> {
        let Results { tally, summary, is_broken, .. } = &*self.results();
        let has_failed = !tally.seeds.failed.is_empty() && !self.fuzzing.keep_going;
        let time_max = self.fuzzing.time_max.unwrap_or(Duration::MAX);
        let left = time_max.saturating_sub(self.started.elapsed() + summary.mean_overhead());
        let is_first = tally.seeds.runs() == 0;
        let goes_on = !has_failed && !is_broken && !self.attempts.are_interrupted();
        (goes_on && (left >= SHORTEST_PROBE || is_first)).then_some(left.max(SHORTEST_PROBE))
    }

    /// Runs one plan, counts it and prints its result.
    fn run(
        &self,
        held: &mut HeldCluster,
        name: &'static str,
        plan: &Plan,
    ) -> Result<(), CampaignError> {
        let Self { fuzzing, attempts, .. } = self;
        let begun = Instant::now();
        let attempt = attempts.make_held(held, plan, &fuzzing.runs_dir)?;
        // The lock also keeps the lines of one run together.
        let Results { tally, counted, summary, .. } = &mut *self.results();
        let is_invalid = attempt.validity() == Validity::Invalid;
        if attempts.are_interrupted() && !is_invalid {
            fuzzing.discard(attempt);
            return Ok(());
        }
        summary.count(name, plan, &attempt, begun.elapsed());
        let known = attempt.judged.as_ref().ok().and_then(|it| (self.options.known)(plan, it));
        if known.is_some() {
            tally.seeds.unknown += 1;
            tally.worked += Duration::from_millis(plan.config.time_ms);
        } else {
            tally.count(plan.config.seed, plan, &attempt)?;
        }
        if let Ok(judgement) = &attempt.judged {
            counted.count(plan, &judgement.coverage);
        }
        let result = known.as_ref().map_or_else(|| attempt.describe(), |it| format!("known: {it}"));
        terminal::note(format_args!(
            "{:>4} s  {name:<18} {:>6} operations, {}: {result}",
            self.started.elapsed().as_secs(),
            attempt.operations(),
            attempt.judged.as_ref().map_or_else(|_| "no fault".into(), super::confirmed_faults),
        ));
        if !is_invalid {
            fuzzing.discard(attempt);
            return Ok(());
        }
        attempt.keep(&fuzzing.runs_dir);
        terminal::complain(bug_report::write(&attempt.run));
        if known.is_none() {
            print_report(plan, &attempt)?;
        }
        summary.found(&attempt, known, self.started.elapsed());
        Ok(())
    }
}
