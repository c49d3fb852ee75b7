//! The one scheduler of `nightly` and of the sweep of `fuzz`: the order of a search's steps, and the
//! division of its time limit among them.
//!
//! In: the tests, the steps that have ended, and the time. Out: a job's next test, and the reason for
//! each that is skipped. It starts nothing and reads no clock, so `--dry-run` uses it too.

pub mod cell;
mod rounds;
mod usage;

#[cfg(test)]
pub use rounds::ROUND_MS_MIN;
pub use rounds::{Group, Planner, Series};
pub use usage::{Ended, Share};

use crate::CampaignError;
use crate::ledger::{Role, RunOutcome, Skip, Skipped, Step};
use cell::{Cell, Choice, Tried};
use histories::Shard;
use plan::{
    Plan,
    config::{ClusterShape, TargetConfig},
};
use rounds::Rounds;
use std::collections::{BTreeMap, VecDeque};
use usage::{Running, Usage};

/// The number of cells among which one is looked for that fits the cluster of the last.
const CELLS_AHEAD: usize = 8;
/// Steps that repeat something share a sixth of the limit. That leaves four fifths to new tests
/// even if the last of them ends a little early.
const REPEATS_DIVISOR: u64 = 6;
/// Probes get a third of the time that they share with rounds.
const PROBES_DIVISOR: u64 = 3;
/// The probe that has waited longest may take half of it, or else a long one would never run.
const FIRST_PROBE_DIVISOR: u64 = 2;
/// One search of episodes gets a quarter of the probes' time at most, so that others run too.
const SEARCH_DIVISOR: u64 = 4;
/// It is not cut shorter than this.
const SEARCH_MS_MIN: u64 = 20_000;
/// No other plan is cut shorter than this.
const CUT_MS_MIN: u64 = 4_000;

/// A step before it runs.
#[derive(Debug, Clone)]
pub struct Test {
    pub step: Step,
    pub cell: Cell,
}

/// The time that a search has.
#[derive(Debug, Clone, Copy)]
pub struct Limit {
    pub ms: u64,
    pub shard: Shard,
    pub cut: Cut,
}

/// The schedules of faults that are cut to the time left, instead of being skipped.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Cut {
    None,
    /// The first, if nothing would run otherwise.
    First,
    /// All, because the user has named them. They then come before the rounds, whatever their share.
    Named,
}

/// What a search has to run.
#[derive(Debug, Default)]
pub struct Tests {
    /// Those of one role begin in this order, unless [`Choice`] prefers another.
    pub listed: Vec<Test>,
    /// The labels of the earlier failures that have not passed since.
    pub unresolved: Vec<String>,
    /// The labels of the reproducers of open bugs, which come before the standard tests.
    pub reproducers: Vec<String>,
    /// How often earlier searches ran each cell of a matrix.
    pub tried: Tried,
    pub rounds: Vec<Series>,
}

/// The steps that are left.
pub struct Agenda {
    limit: Limit,
    jobs: usize,
    /// The end of the limit that probes and rounds leave to other work.
    reserved_ms: u64,
    /// Declared fixes, reproducers, standard tests, tests of the user's client, earlier failures and
    /// known issues, in this order.
    first: VecDeque<Test>,
    /// The second tries of the tests that need a verdict, by the label of the first.
    second_tries: BTreeMap<String, Test>,
    unresolved: Vec<String>,
    reproducers: Vec<String>,
    choice: Choice,
    /// The steps of the cells in `choice`, by label.
    steps: BTreeMap<String, Step>,
    rounds: Rounds,
    /// The cluster that each job's last cell needed.
    clusters: BTreeMap<usize, (TargetConfig, ClusterShape)>,
    running: Vec<Running>,
    ended: Vec<Ended>,
    skipped: Vec<Skipped>,
}

impl Agenda {
    /// `ended` has the steps before an interruption, which do not run again.
    pub fn new(limit: Limit, tests: Tests, ended: Vec<Ended>) -> Self {
        let (mut first, chosen): (Vec<_>, Vec<_>) =
            tests.listed.into_iter().partition(|it| Share::of(&it.step) != Share::Probes);
        // No number of saved plans can then displace a standard test.
        first.sort_by_key(|it| {
            Share::of(&it.step) == Share::Repeats && !tests.reproducers.contains(&it.cell.label)
        });
        let required = first.iter().filter(|test| test.step.needs_verdict());
        let steps = chosen.iter().map(|it| (it.cell.label.clone(), it.step.clone())).collect();
        let gains = ended.iter().map(|it| (&*it.label, it.gain));
        Self {
            limit,
            jobs: 1,
            reserved_ms: 0,
            second_tries: required.map(|it| (it.cell.label.clone(), it.second_try())).collect(),
            first: first.into(),
            unresolved: tests.unresolved,
            reproducers: tests.reproducers,
            choice: Choice::after(
                chosen.into_iter().map(|it| it.cell).collect(),
                &tests.tried,
                gains,
            ),
            steps,
            rounds: Rounds::new(tests.rounds, limit.shard),
            clusters: BTreeMap::new(),
            running: Vec::new(),
            ended,
            skipped: Vec::new(),
        }
    }

    /// Plans for this many jobs. Returns the reason why there can be only one, if there is any.
    pub fn set_jobs(&mut self, jobs: usize) -> Option<&'static str> {
        let first = self.first.iter().chain(self.rounds.planned()).map(|it| &it.cell);
        let reason = first.chain(self.choice.waiting()).find_map(why_alone);
        self.jobs = if reason.is_some() { 1 } else { jobs.max(1) };
        reason
    }

    pub fn jobs(&self) -> usize {
        self.jobs
    }

    /// Keeps probes and rounds out of the end of the limit, until the next call.
    pub fn reserve(&mut self, ms: u64) {
        self.reserved_ms = ms;
    }

    /// Returns a job's next test that fits. Only rounds follow a round, so its cluster lives on.
    pub fn next(&mut self, job: usize, now_ms: u64) -> Result<Option<Test>, CampaignError> {
        // The job's last round may still be checked.
        self.running.iter_mut().filter(|it| it.job == job).for_each(|it| it.until_ms = now_ms);
        let mut left_ms = self.limit.ms.saturating_sub(self.used_ms(now_ms));
        let is_unlucky = |it: &Ended| it.is_tolerated && self.second_tries.contains_key(&it.label);
        if self.reserved_ms > 0 && self.first.is_empty() && !self.ended.iter().any(is_unlucky) {
            left_ms = left_ms.saturating_sub(self.reserved_ms);
            if left_ms == 0 {
                return Ok(None);
            }
        }
        let (ended, running) = (&self.ended.clone(), &self.running.clone());
        let usage = Usage { ended, running, jobs: self.jobs as u64, now_ms, left_ms };
        let test = match self.next_before_rounds(job, &usage) {
            None if self.must_begin(&usage) => {
                let left_ms = left_ms.max(rounds::ROUND_MS_MIN) + usage.overhead_ms(Share::Rounds);
                let is_short = self.rounds.shortest_ms(&usage).is_none();
                self.rounds.next(job, &if is_short { Usage { left_ms, ..usage } } else { usage })?
            }
            None => self.rounds.next(job, &usage)?,
            test => test,
        };
        let test = if test.is_some() || self.reserved_ms > 0 {
            test
        } else {
            self.rounds.overtime(job, &usage)?
        };
        self.running.extend(test.as_ref().map(|Test { step, cell }| {
            let until_ms = now_ms + cell.time_ms + usage.overhead_ms(Share::of(step));
            Running {
                job,
                label: cell.label.clone(),
                step: step.clone(),
                began_ms: now_ms,
                until_ms,
            }
        }));
        Ok(test)
    }

    /// Takes the result of a step, which has a cell unless it is the self-test.
    pub fn learn(&mut self, ended: Ended, cell: Option<&Cell>) {
        self.running.retain(|it| it.label != ended.label);
        if let Some(cell) = cell.filter(|it| self.steps.contains_key(&it.label)) {
            self.choice.learn(cell, ended.gain);
        }
        self.ended.push(ended);
    }

    /// Returns the steps that were skipped since the last call.
    pub fn take_skipped(&mut self) -> Vec<Skipped> {
        std::mem::take(&mut self.skipped)
    }

    /// Returns the used part of the limit.
    pub fn used_ms(&self, now_ms: u64) -> u64 {
        now_ms.saturating_sub(usage::sum_ms(&self.ended, Share::SelfTest)) + self.self_test_ms()
    }

    /// A self-test that outlasts its share extends the search instead of displacing tests.
    /// That of a shard does not count, because every shard has one.
    fn self_test_ms(&self) -> u64 {
        let counted_max =
            if self.limit.shard.is_whole() { self.limit.ms / REPEATS_DIVISOR } else { 0 };
        usage::sum_ms(&self.ended, Share::SelfTest).min(counted_max)
    }

    fn must_begin(&self, usage: &Usage<'_>) -> bool {
        self.limit.cut != Cut::None && usage.ended.is_empty() && usage.running.is_empty()
    }

    fn next_before_rounds(&mut self, job: usize, usage: &Usage<'_>) -> Option<Test> {
        loop {
            let mut test = self.next_candidate(job, usage)?;
            if usage.has_begun(&test.cell.label) {
                continue;
            }
            if let Err(reason) = self.fit(&mut test, usage) {
                // Random plans only fill the time that is left.
                if test.step.role != Role::Random {
                    self.skipped.push(Skipped { label: test.cell.label, step: test.step, reason });
                }
                continue;
            }
            if test.step.is_new_test() {
                self.clusters.insert(job, test.cell.plan.cluster_needed());
            } else {
                self.clusters.remove(&job);
            }
            return Some(test);
        }
    }

    fn next_candidate(&mut self, job: usize, usage: &Usage<'_>) -> Option<Test> {
        // A search cannot pass without a verdict of these tests, which a busy minute can spoil.
        let mut unlucky = usage.ended.iter().filter(|it| it.is_tolerated);
        let second_try = unlucky.find_map(|it| self.second_tries.remove(&it.label));
        second_try.or_else(|| self.first.pop_front()).or_else(|| {
            // One of the next few that fits the cluster of the last cell spares the start of another.
            // None overtakes the probe that has waited longest.
            let cluster = self.clusters.get(&job).filter(|_| usage.spent_ms(Share::Probes) > 0);
            let fits = |it: &Cell| {
                it.plan.traits().leaves_cluster_reusable
                    && Some(&it.plan.cluster_needed()) == cluster
            };
            let cell = self.choice.take_next(CELLS_AHEAD, fits)?;
            Some(Test { step: self.steps[&cell.label].clone(), cell })
        })
    }

    /// Cuts a test to its time if it may be cut, or returns why it is skipped.
    fn fit(&self, Test { step, cell }: &mut Test, usage: &Usage<'_>) -> Result<(), Skip> {
        if usage.has_given_up(&step.target) {
            return Err(Skip::GaveUp);
        }
        let overhead_ms = usage.overhead_ms(Share::of(step));
        let room_ms = self.room_ms(step, &cell.label, usage).saturating_sub(overhead_ms);
        if matches!(step.role, Role::Probe { .. } | Role::Random) {
            let is_named = self.limit.cut == Cut::Named;
            if !is_named && !cell.plan.traits().has_schedule && room_ms >= SEARCH_MS_MIN {
                let probes_ms =
                    self.shared_ms(usage).map_or(self.limit.ms, |it| it / PROBES_DIVISOR);
                cell.shorten(room_ms.min((probes_ms / SEARCH_DIVISOR).max(SEARCH_MS_MIN)));
            }
            if self.must_begin(usage) && (is_named || self.rounds.shortest_ms(usage).is_none()) {
                cell.shorten(usage.left_ms.max(CUT_MS_MIN));
                return Ok(());
            }
            if is_named && room_ms >= CUT_MS_MIN {
                cell.shorten(room_ms);
            }
        }
        let fits_limit = cell.time_ms + overhead_ms <= usage.left_ms;
        match Share::of(step) {
            _ if cell.time_ms <= room_ms => Ok(()),
            Share::Repeats if fits_limit => Err(Skip::NoShare),
            _ => Err(Skip::NoTime),
        }
    }

    /// Returns the job time that probes and rounds share; `None` if no round has run or will.
    fn shared_ms(&self, usage: &Usage<'_>) -> Option<u64> {
        let [probes, rounds] = [Share::Probes, Share::Rounds].map(|it| usage.spent_ms(it));
        let has_rounds = rounds > 0 || self.rounds.shortest_ms(usage).is_some();
        (has_rounds && self.limit.cut != Cut::Named)
            .then(|| usage.free_ms().saturating_add(probes + rounds))
    }

    /// Returns the time that a step may take, with the start of its cluster and its checks.
    fn room_ms(&self, step: &Step, label: &str, usage: &Usage<'_>) -> u64 {
        let (Usage { ended, left_ms, jobs, .. }, share) = (*usage, Share::of(step));
        let probes_ms = usage.spent_ms(Share::Probes);
        if let Some(shared_ms) = self.shared_ms(usage).filter(|_| share == Share::Probes) {
            let divisor = if probes_ms == 0 { FIRST_PROBE_DIVISOR } else { PROBES_DIVISOR };
            let round_ms = self.rounds.shortest_ms(usage).unwrap_or_default();
            let spare_ms = usage.free_ms().saturating_sub(round_ms.saturating_mul(jobs));
            return (shared_ms / divisor).saturating_sub(probes_ms).min(spare_ms).min(left_ms);
        }
        let new_ms = (probes_ms + usage.spent_ms(Share::EveryNight)) / jobs;
        let has_failed = ended.iter().any(|it| it.outcome >= RunOutcome::Invalid);
        match step.role {
            Role::Fix { .. } | Role::ClientTest { .. } => u64::MAX,
            // A few seconds that fit no test would be much of a very short limit.
            _ if step.is_new_test() && new_ms < self.limit.ms / 5 * 4 => {
                left_ms + share.assumed_overhead_ms()
            }
            _ if step.is_new_test() => left_ms,
            // Every open bug gets an answer, as long as the required tests still fit. Those of a
            // client run in any case, so they need not take all of a short limit.
            _ if self.reproducers.iter().any(|it| it == label) => {
                let needed_ms = |is_meant: fn(&Role) -> bool| -> u64 {
                    let tests = self.first.iter().filter(|test| is_meant(&test.step.role));
                    tests.map(|test| test.cell.time_ms + share.assumed_overhead_ms()).sum()
                };
                let standard_ms = needed_ms(|role| *role == Role::StandardTest);
                let client_ms = needed_ms(|role| matches!(role, Role::ClientTest { .. }));
                left_ms.saturating_sub(standard_ms + client_ms.min(self.limit.ms / 3))
            }
            // Otherwise a failed job would pass the next time only because other probes ran.
            _ if !has_failed && self.unresolved.iter().any(|it| it == label) => left_ms,
            _ => (self.limit.ms / REPEATS_DIVISOR - self.self_test_ms())
                .saturating_mul(jobs)
                .saturating_sub(usage.spent_ms(Share::Repeats))
                .min(left_ms),
        }
    }
}

impl Test {
    /// Returns a test that only its plan describes, and no command line.
    pub(crate) fn of_plan(label: String, step: Step, plan: Plan) -> Self {
        let (seed, time_ms) = (plan.config.seed, plan.config.time_ms);
        let (arguments, place) = (Vec::new(), Vec::new());
        let options = harness::OutputOptions::default();
        Self { step, cell: Cell { label, arguments, seed, plan, options, time_ms, place } }
    }

    #[cfg(test)]
    pub fn skipped(&self, reason: Skip) -> Skipped {
        Skipped { label: self.cell.label.clone(), step: self.step.clone(), reason }
    }

    fn second_try(&self) -> Self {
        let mut it = self.clone();
        it.cell.label += ".second-try";
        it
    }
}

/// Returns the reason why a cell cannot run alongside others like it.
fn why_alone(Cell { plan, options, .. }: &Cell) -> Option<&'static str> {
    let target = plan.config.target.capabilities();
    if target.shared {
        Some("an attached cluster takes one run at a time")
    } else if !target.own_processes && !target.virtual_time {
        Some("playgrounds would compete for their ports")
    } else {
        let has_port = plan.config.cluster.pd_port != 0 || options.is_watched();
        has_port.then_some("runs with --pd-port, --live or --metrics would compete for a port")
    }
}
