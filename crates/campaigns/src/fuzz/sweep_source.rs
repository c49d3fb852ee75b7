//! Runs the [sweep](super::sweep), which is what `fuzz` does by default on real binaries.
//!
//! A sweep has three kinds of test: plans that failed in earlier searches, *probes* (short fixed
//! tests of one mechanism each), and *rounds* of faults on a long-lived cluster. This file lists
//! them for an [`Agenda`], which chooses the most valuable test that fits, and adapts that
//! agenda to the [`Source`] from which a search takes its runs.

use super::{
    Fix, Fuzzing, Space, generate, is_upgrade, search,
    source::{Candidate, Label, Source},
    sweep::{FIRST_PASS, Impossible, ROUNDS, Summary, Sweep},
};
use crate::{
    CampaignError,
    agenda::{Agenda, Costs, Cut, Ended, Limit, Test, Tests},
    jobs::{self, Demand},
    ledger::{Ledger, Record, Role, Skipped, Tally, Tolerated},
};
use judge::RunVerdict;
use std::{path::Path, time::Duration};

/// Stands in for the time limit of a search that is limited only by its number of runs.
const ENDLESS: Duration = Duration::from_hours(1_000_000);

/// Supplies a search with the tests of a sweep.
struct Scheduled {
    space: Space,
    agenda: Agenda,
    /// The tests that could not be planned, until the search takes them to report them as skipped.
    impossible: Vec<Skipped>,
}

/// Tests these fixes, and then runs the sweep on `jobs` clusters at once, or on as many as fit.
/// The target must be real binaries. Named `probes` run once each, and then again until the time
/// limit, if there is one. Without any, the default ones take turns with rounds.
pub fn run_sweep(
    fuzzing: &Fuzzing,
    jobs: Option<u32>,
    probes: &[String],
    fixes: &[Fix],
) -> Result<RunVerdict, CampaignError> {
    search::run(fuzzing, Tolerated::KnownBugs, fixes, probes, |earlier| {
        Scheduled::new(fuzzing, jobs, probes, earlier)
    })
}

impl Scheduled {
    /// `earlier` has the seeds that failed in earlier searches, each with the space of options
    /// from which it generates its plan.
    fn new(
        fuzzing: &Fuzzing,
        jobs: Option<u32>,
        probes: &[String],
        earlier: Vec<(u64, Space)>,
    ) -> Result<Self, CampaignError> {
        let Fuzzing { seed, shard, runs_max, time_max, .. } = *fuzzing;
        let mut sweep = Sweep::new(seed, &fuzzing.space, "");
        sweep.names = probes.to_vec();
        sweep.steps_max =
            usize::try_from(runs_max).unwrap_or(usize::MAX).saturating_sub(earlier.len());
        let mut tests = Tests::default();
        let mut impossible = Vec::new();

        // Earlier failures run again as regression tests. Each shard takes its share of them.
        let numbered = (0..runs_max).zip(earlier);
        for (place, (seed, space)) in numbered.filter(|(place, _)| shard.has_place(*place)) {
            let label = format!("regression-{place}");
            let plan = generate::plan(seed, &space, None)?;
            let role = Role::EarlierFailure { issue: None };
            tests.required.push(Test::of_plan(label, role.into(), plan));
        }

        // The probes. `probe.cluster` is a probe's position in the fixed order. The sort is
        // stable, and moves the probes whose key is true to the end.
        let mut pass = sweep.first_pass()?;
        if probes.is_empty() && time_max.is_some() {
            // Not all will fit, so searches with different seeds begin with different ones.
            let first = seed.wrapping_sub(1) % FIRST_PASS.len() as u64;
            pass.sort_by_key(|probe| probe.cluster < first);
        }
        for probe in pass.into_iter().filter(|probe| shard.has_place(probe.cluster)) {
            match probe.test {
                // A search cannot pass without a named probe, or without its rolling upgrade.
                Ok(test) if !probes.is_empty() || is_upgrade(&test.cell.plan) => {
                    tests.required.push(test);
                }
                Ok(test) => tests.new.push(test),
                Err(probe) => impossible.push(probe.into()),
            }
        }

        // The first group of rounds.
        let mut rounds = Vec::new();
        if let Some(mut series) = sweep.series() {
            let why_no_rounds = series.plan_more(shard)?;
            let label = String::from(ROUNDS);
            let step = Role::Round { number: 1 }.into();
            impossible.extend(why_no_rounds.map(|why| Impossible { label, step, why }.into()));
            if !series.waiting.is_empty() {
                rounds.push(series);
            }
        }
        if rounds.is_empty() && !probes.is_empty() && time_max.is_some() {
            rounds.push(sweep.further_passes());
        }

        let ms = time_max.unwrap_or(ENDLESS).min(ENDLESS).as_millis() as u64;
        // Which tests are shortened to the time left, instead of being skipped.
        let cut = if probes.is_empty() { Cut::First } else { Cut::Named };
        let mut agenda =
            Agenda::new(Limit { ms, shard, cut }, tests, rounds, Costs::default(), Vec::new());
        let demand = Demand {
            asked: jobs.map(|jobs| jobs as usize),
            is_tikv: true,
            tests: if probes.is_empty() || time_max.is_some() { usize::MAX } else { probes.len() },
        };
        jobs::choose(demand, |jobs| agenda.set_jobs(jobs));
        Ok(Self { space: sweep.space, agenda, impossible })
    }
}

impl Source for Scheduled {
    fn jobs(&self) -> Option<usize> {
        Some(self.agenda.jobs())
    }

    fn next(&mut self, job: usize, after: Duration) -> Result<Option<Candidate>, CampaignError> {
        let test = self.agenda.next(job, after.as_millis() as u64)?;
        Ok(test.map(|Test { step, cell }| Candidate {
            label: Label::Scheduled { label: cell.label, step },
            seed: cell.seed,
            plan: cell.plan,
        }))
    }

    fn ended(&mut self, candidate: &Candidate, record: &Record, took: Duration) {
        let Label::Scheduled { label, step } = candidate.label.clone() else { return };
        let worked_ms = Some(record.effort.worked.as_millis() as u64).filter(|ms| *ms > 0);
        let took_ms = took.as_millis() as u64;
        self.agenda.learn(Ended { label, step, took_ms, worked_ms, ..Ended::of(record) }, None);
    }

    fn take_skipped(&mut self) -> Vec<Skipped> {
        [std::mem::take(&mut self.impossible), self.agenda.left_out()].concat()
    }

    fn conclude(&self, ledger: &Ledger, tally: &Tally, elapsed: Duration, runs_dir: &Path) {
        Summary { ledger, tally }.print(&self.space, elapsed, runs_dir);
    }
}
