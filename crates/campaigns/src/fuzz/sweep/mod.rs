//! The sweep: what `fuzz` does with real binaries unless its flags narrow the search.
//!
//! Real TiKV manages only a few dozen short runs in a quarter of an hour, too few for random plans
//! to meet each mechanism. So a fixed pass of probes comes first (`probes`, `loads`), and random
//! combinations follow (`plans`). Nothing here knows which bug a build has.

mod bug_report;
mod loads;
mod plans;
mod probes;
mod summary;
#[cfg(test)]
mod tests;

use super::{Fuzzing, Space, Tally, generate, print_report, regressions::Regressions};
use crate::{
    CampaignError,
    attempts::{Attempts, PlanAttempt, held::HeldCluster},
    coverage::RunsCounted,
    nightly::known,
};
use checker::Validity;
use judge::RunVerdict;
use plan::{Plan, config::TargetConfig};
use std::time::{Duration, Instant};
use summary::Summary;
use targets::{
    heal,
    survey::{has_failpoints, surveyed, tikv_version},
};

/// A probe that would be cut shorter than this by `--for` is not begun.
const SHORTEST_PROBE: Duration = Duration::from_secs(4);

/// A sweep in progress.
struct Sweep<'a> {
    fuzzing: &'a Fuzzing,
    attempts: Attempts,
    held: HeldCluster,
    tally: Tally,
    counted: RunsCounted,
    summary: Summary,
    started: Instant,
}

/// Runs the sweep. The target must be real binaries.
pub fn sweep(fuzzing: &Fuzzing) -> Result<RunVerdict, CampaignError> {
    let regressions = Regressions::open(&fuzzing.runs_dir)?;
    let earlier = regressions.seeds(&fuzzing.space);
    super::print_beginning(fuzzing, &regressions);
    heal::before_a_run()?;
    let space = inspected(&fuzzing.space);
    let mut sweep = Sweep {
        fuzzing,
        attempts: Attempts::new()?,
        held: HeldCluster::default(),
        tally: Tally::begin(fuzzing),
        counted: RunsCounted::new(&fuzzing.runs_dir),
        summary: Summary::default(),
        started: Instant::now(),
    };
    for (place, seed) in (0..fuzzing.runs_max).zip(&earlier) {
        if fuzzing.shard.has_place(place) && sweep.time_left().is_some() {
            sweep.run("regression", &generate::plan(*seed, &fuzzing.space, None)?)?;
        }
    }
    let steps = (earlier.len() as u64..fuzzing.runs_max).zip(plans::steps(fuzzing.seed, &space));
    for (_, step) in steps.filter(|(_, step)| fuzzing.shard.has_place(step.round)) {
        let Some(left) = sweep.time_left() else { break };
        let config = step.config(&space, u64::try_from(left.as_millis()).unwrap_or(u64::MAX))?;
        // The machine or the build may lack what a fault needs.
        let possible = surveyed(config.clone()).map_err(|error| error.to_string());
        match possible.and_then(|_| step.plan(config).map_err(|error| error.to_string())) {
            Ok(plan) => sweep.run(step.probe.name, &plan)?,
            Err(reason) => sweep.summary.skip(step.probe.name, &reason),
        }
    }
    let Sweep { attempts, held, tally, summary, started, .. } = sweep;
    drop(held);
    summary.print(&space, started.elapsed());
    super::conclude_search(fuzzing, tally, attempts.are_interrupted(), started.elapsed())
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
    /// Returns the time that the next probe may take, or `None` if the sweep is over.
    fn time_left(&self) -> Option<Duration> {
        let has_failed = !self.tally.seeds.failed.is_empty() && !self.fuzzing.keep_going;
        let time_max = self.fuzzing.time_max.unwrap_or(Duration::MAX);
        let left = time_max.saturating_sub(self.started.elapsed() + self.summary.mean_overhead());
        let is_first = self.tally.seeds.runs() == 0;
        let goes_on = !has_failed && !self.attempts.are_interrupted();
        (goes_on && (left >= SHORTEST_PROBE || is_first)).then_some(left.max(SHORTEST_PROBE))
    }

    /// Runs one plan, counts it and prints its result.
    fn run(&mut self, name: &'static str, plan: &Plan) -> Result<(), CampaignError> {
        let Self { fuzzing, attempts, held, .. } = self;
        let begun = Instant::now();
        let attempt = attempts.make_held(held, plan, &fuzzing.runs_dir)?;
        let is_invalid = attempt.validity() == Validity::Invalid;
        if attempts.are_interrupted() && !is_invalid {
            fuzzing.discard(attempt);
            return Ok(());
        }
        self.summary.count(name, plan, &attempt, begun.elapsed());
        let known = known_issue(plan, &attempt);
        if known.is_some() {
            self.tally.seeds.unknown += 1;
        } else {
            self.tally.count(plan.config.seed, plan, &attempt)?;
        }
        if let Ok(judgement) = &attempt.judged {
            self.counted.count(plan, &judgement.coverage);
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
        terminal::complain(bug_report::write(&attempt));
        if known.is_none() {
            print_report(plan, &attempt)?;
        }
        self.summary.found(&attempt, known, self.started.elapsed());
        Ok(())
    }
}

/// Returns the names of the known bugs of TiKV and PD that explain all that is wrong in a run.
fn known_issue(plan: &Plan, attempt: &PlanAttempt) -> Option<String> {
    let judgement = attempt.judged.as_ref().ok().filter(|it| it.is_only_crashed())?;
    let names = known::explained(&known::track_record(), "", plan, judgement)?;
    Some(Vec::from_iter(names).join(", "))
}
