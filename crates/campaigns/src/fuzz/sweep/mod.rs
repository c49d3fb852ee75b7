//! The sweep: what `fuzz` does with real binaries unless its flags narrow the search.
//!
//! Most of the time goes to `rounds` on a long-lived cluster, where many features meet. The rest
//! goes to fixed probes of single mechanisms (`probes`, `loads`). Nothing here knows which bug a
//! build has.

mod loads;
mod overlaps;
mod plans;
mod probes;
#[cfg(test)]
mod round_tests;
mod rounds;
mod stalls;
mod summary;
#[cfg(test)]
mod tests;
mod turns;

use super::{
    Fix, Fuzzing, Space, generate,
    search::{self, Candidate, Label, Next, Source},
};
use crate::{
    CampaignError,
    ledger::{Ledger, Tally, Tolerated},
};
use judge::RunVerdict;
use plan::{Plan, config::TargetConfig};
use plans::Step;
pub use probes::probe_names;
use std::{
    collections::VecDeque,
    iter::Peekable,
    path::Path,
    time::{Duration, Instant},
};
use summary::{Skipped, Summary};
use targets::survey::has_failpoints;
use turns::Spent;

/// A round that would be cut shorter than this by `--for` is not begun.
const SHORTEST_ROUND: Duration = Duration::from_secs(20);

/// The plans of a sweep: the regressions, then probes and rounds in turns.
struct Sweep<'a, S: Iterator<Item = Step>> {
    space: &'a Space,
    time_max: Option<Duration>,
    /// True if the user has named the probes, which then all run, and at their full length.
    is_named: bool,
    regressions: VecDeque<(u64, Space)>,
    probes: VecDeque<Step>,
    later: Peekable<S>,
    /// True if a round could not be planned.
    lacks_rounds: bool,
    jobs: Vec<Job>,
    skipped: Skipped,
}

/// The state of one job.
#[derive(Default, Clone)]
struct Job {
    /// The remaining steps on its cluster.
    steps: VecDeque<Step>,
    spent: Spent,
    /// The start of its last step.
    began: Option<Instant>,
    is_in_round: bool,
}

/// Runs the sweep on `jobs` clusters at once. The target must be real binaries. Named `probes` run
/// once each; without any, the default ones take turns with rounds on a long-lived cluster.
pub fn run_sweep(
    fuzzing: &Fuzzing,
    jobs: u32,
    probes: &[String],
) -> Result<RunVerdict, CampaignError> {
    sweep_with_fixes(fuzzing, jobs, probes, &[])
}

/// Tests these fixes, and then runs the sweep as [`run_sweep`] does.
pub fn sweep_with_fixes(
    fuzzing: &Fuzzing,
    jobs: u32,
    probes: &[String],
    fixes: &[Fix],
) -> Result<RunVerdict, CampaignError> {
    sweep_tolerating(fuzzing, jobs, probes, Tolerated::KnownBugs, fixes)
}

pub(crate) fn sweep_tolerating(
    fuzzing: &Fuzzing,
    jobs: u32,
    probes: &[String],
    tolerated: Tolerated,
    fixes: &[Fix],
) -> Result<RunVerdict, CampaignError> {
    let space = &inspected(&fuzzing.space);
    search::run(fuzzing, jobs, tolerated, fixes, probes, |earlier| {
        let steps = plans::chosen_steps(fuzzing.seed, space, probes);
        let steps = (earlier.len() as u64..fuzzing.runs_max).zip(steps).map(|(_, step)| step);
        let earlier = (0..fuzzing.runs_max).zip(earlier).filter(|it| fuzzing.shard.has_place(it.0));
        let mut later = steps.filter(|step| fuzzing.shard.has_place(step.cluster)).peekable();
        let is_fixed = |step: &Step| step.cluster < probes::FIRST_PASS.len() as u64;
        let mut pass: Vec<_> = std::iter::from_fn(|| later.next_if(is_fixed)).collect();
        if probes.is_empty() && fuzzing.time_max.is_some() {
            // Not all will fit, so searches with different seeds begin with different ones.
            let first = fuzzing.seed.wrapping_sub(1) % probes::FIRST_PASS.len() as u64;
            pass.sort_by_key(|step| step.cluster < first);
        }
        Sweep {
            space,
            time_max: fuzzing.time_max,
            is_named: !probes.is_empty(),
            regressions: earlier.map(|(_, failed)| failed).collect(),
            probes: pass.into(),
            later,
            lacks_rounds: false,
            jobs: vec![Job::default(); jobs.max(1) as usize],
            skipped: Skipped::new(),
        }
    })
}

impl<S: Iterator<Item = Step>> Sweep<'_, S> {
    /// Returns a job's next step. A job takes all steps on a cluster.
    fn next_step(&mut self, job: usize) -> Option<Step> {
        let Self { probes, later, .. } = self;
        let Job { steps, spent, began, is_in_round } = &mut self.jobs[job];
        let account = if *is_in_round { &mut spent.on_rounds } else { &mut spent.on_probes };
        *account += began.replace(Instant::now()).map_or(Duration::ZERO, |it| it.elapsed());
        if self.lacks_rounds {
            return steps
                .pop_front()
                .filter(|it| it.round.is_none())
                .or_else(|| probes.pop_front());
        }
        let is_due = self.is_named || spent.owes_probes(self.time_max) || later.peek().is_none();
        if !is_due && !*is_in_round {
            steps.drain(..).rev().for_each(|it| probes.push_front(it));
        }
        if steps.is_empty() {
            if let Some(cluster) = probes.front().map(|it| it.cluster).filter(|_| is_due) {
                let count = probes.iter().take_while(|it| it.cluster == cluster).count();
                steps.extend(probes.drain(..count));
            } else {
                let cluster = later.peek()?.cluster;
                steps.extend(std::iter::from_fn(|| later.next_if(|it| it.cluster == cluster)));
            }
        }
        steps.pop_front().inspect(|it| *is_in_round = it.cluster >= probes::FIRST_PASS.len() as u64)
    }
}

impl<S: Iterator<Item = Step> + Send> Source for Sweep<'_, S> {
    const TAKES_JOBS: bool = true;

    fn next(&mut self, job: usize, time_left: Duration) -> Result<Next, CampaignError> {
        let run = |name, plan: Plan| {
            Next::Run(Box::new(Candidate {
                label: Label::Probe(name),
                seed: plan.config.seed,
                plan,
            }))
        };
        if let Some((seed, space)) = self.regressions.pop_front() {
            return Ok(run("regression", generate::plan(seed, &space, None)?));
        }
        let is_first = self.jobs[job].began.is_none();
        let Some(step) = self.next_step(job) else { return Ok(Next::End) };
        if step.round.is_some() && time_left < SHORTEST_ROUND && !is_first {
            return Ok(Next::End);
        }
        let is_cut = step.probe.load.is_generated() && !self.is_named;
        let time = if is_cut { time_left.min(turns::search_max(self.time_max)) } else { time_left };
        let time_ms = u64::try_from(time.as_millis()).unwrap_or(u64::MAX);
        Ok(match step.possible_plan(self.space, time_ms)? {
            Ok(plan) => run(step.probe.name, plan),
            Err(reason) => {
                self.skipped.entry(reason).or_default().insert(step.probe.name);
                // Later rounds would be refused for the same reason, without end.
                self.lacks_rounds |= step.round.is_some();
                Next::Skip
            }
        })
    }

    fn conclude(&self, ledger: &Ledger, tally: &Tally, elapsed: Duration, runs_dir: &Path) {
        Summary { ledger, tally, skipped: &self.skipped }.print(self.space, elapsed, runs_dir);
    }
}

/// A probe with its plan, or with the reason why it cannot run.
pub(crate) struct Planned {
    pub(crate) round: u64,
    pub(crate) is_random: bool,
    pub(crate) name: String,
    /// True if only delays at failpoints provoke its race, and the build lacks them.
    pub(crate) lacks_delays: bool,
    pub(crate) plan: Result<Plan, String>,
}

/// Returns the first pass of a sweep and so many clusters of random combinations, for a caller that
/// runs them itself. On real TiKV two rounds, which take about as long, replace each such cluster.
pub(crate) fn planned(
    seed: u64,
    space: &Space,
    random_rounds: u64,
) -> Result<Vec<Planned>, CampaignError> {
    let (space, fixed) = (inspected(space), probes::FIRST_PASS.len() as u64);
    let steps = plans::chosen_steps(seed, &space, &[]).take_while(|step| {
        step.round.map_or(step.cluster < fixed + random_rounds, |it| it <= 2 * random_rounds)
    });
    let planned = |(number, step): (usize, Step)| {
        let (name, is_random) = (step.probe.name, step.cluster >= fixed);
        let name = match step.round {
            Some(round) => format!("round-{round}"),
            None if is_random => format!("{name}-{number}"),
            None => name.to_owned(),
        };
        Ok(Planned {
            round: step.cluster,
            is_random,
            name,
            lacks_delays: space.target.capabilities().build_lacks_failpoints()
                && step.probe.faults.is_empty()
                && !step.probe.load.delays.is_empty(),
            plan: step.possible_plan(&space, u64::MAX)?,
        })
    };
    steps.enumerate().map(planned).collect()
}

/// Notes in a space whether TiKV has failpoints.
fn inspected(space: &Space) -> Space {
    let mut space = space.clone();
    if let TargetConfig::Binaries(binaries) = &mut space.target {
        binaries.lacks_failpoints = !has_failpoints(&binaries.tikv_server);
        // With `--stress` the groups are absent, and every round draws them.
        binaries.stress.get_or_insert_with(|| plan::stress::Stress {
            tikv_version: None,
            groups: Some(Vec::new()),
        });
    }
    space
}
