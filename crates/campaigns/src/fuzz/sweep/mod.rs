//! The sweep: what `fuzz` does with real binaries unless its flags narrow the search.
//!
//! Real TiKV manages only a few dozen short runs in a quarter of an hour, too few for random plans
//! to meet each mechanism. So a fixed pass of probes comes first (`probes`, `loads`), and random
//! combinations follow (`plans`). Nothing here knows which bug a build has.

mod loads;
mod plans;
mod probes;
mod stalls;
mod summary;
#[cfg(test)]
mod tests;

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
use std::{collections::VecDeque, iter::Peekable, path::Path, time::Duration};
use summary::{Skipped, Summary};
use targets::survey::has_failpoints;

/// The plans of a sweep: the regressions, then the steps.
struct Sweep<'a, S: Iterator<Item = Step>> {
    space: &'a Space,
    regressions: VecDeque<(u64, Space)>,
    steps: Peekable<S>,
    /// The rest of each job's round. A job takes a whole round, because its probes share a cluster.
    rounds: Vec<VecDeque<Step>>,
    skipped: Skipped,
}

/// Runs the sweep on `jobs` clusters at once. The target must be real binaries. Named `probes` run
/// once each; without any, the default ones do, and then random combinations.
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
        Sweep {
            space,
            regressions: earlier.map(|(_, failed)| failed).collect(),
            steps: steps.filter(|step| fuzzing.shard.has_place(step.round)).peekable(),
            rounds: vec![VecDeque::new(); jobs.max(1) as usize],
            skipped: Skipped::new(),
        }
    })
}

impl<S: Iterator<Item = Step> + Send> Source for Sweep<'_, S> {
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
        let Self { steps, rounds, space, .. } = self;
        if rounds[job].is_empty()
            && let Some(round) = steps.peek().map(|step| step.round)
        {
            rounds[job].extend(std::iter::from_fn(|| steps.next_if(|step| step.round == round)));
        }
        let Some(step) = rounds[job].pop_front() else { return Ok(Next::End) };
        let left_ms = u64::try_from(time_left.as_millis()).unwrap_or(u64::MAX);
        Ok(match step.possible_plan(space, left_ms)? {
            Ok(plan) => run(step.probe.name, plan),
            Err(reason) => {
                self.skipped.entry(reason).or_default().insert(step.probe.name);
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

/// Returns the first pass of a sweep and so many random rounds, for a caller that runs them itself.
pub(crate) fn planned(
    seed: u64,
    space: &Space,
    random_rounds: u64,
) -> Result<Vec<Planned>, CampaignError> {
    let (space, fixed) = (inspected(space), probes::FIRST_PASS.len() as u64);
    let steps = plans::chosen_steps(seed, &space, &[])
        .take_while(|step| step.round < fixed + random_rounds);
    let planned = |(number, step): (usize, Step)| {
        let (name, is_random) = (step.probe.name, step.round >= fixed);
        let name = if is_random { format!("{name}-{number}") } else { name.to_owned() };
        Ok(Planned {
            round: step.round,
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
