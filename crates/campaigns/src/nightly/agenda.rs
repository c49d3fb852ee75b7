//! The order of a nightly run's steps, and the division of its time limit among them.
//!
//! In: the settings, the matrix, what earlier nightly runs did, the rows so far and the time. Out:
//! a job's next step. It starts nothing and reads no clock, so `--dry-run` uses it too.

use super::{
    earlier::Earlier,
    failing_plans::FailingPlans,
    journal::NightHeader,
    matrix::{self, Cell, Choice, Matrix, ReadPlan},
    outcome::{NightRow, RunOutcome, StepReason},
    rounds::Rounds,
    steps::{Step, again_label},
    swept,
    usage::{OVERHEAD_MS, Running, Share, Usage, of_share, sum_ms},
};
use crate::CampaignError;
use plan::{
    Plan,
    config::{ClusterShape, TargetConfig},
};
use std::collections::{BTreeMap, VecDeque};

/// The self-test needs some luck to catch a defect, so it has a second try.
const SELF_TEST_TRIES: u64 = 2;
/// So many runs in a row without a verdict mean that the machine or the target is broken.
const ERRORS_MAX: usize = 10;
/// The number of cells among which one is looked for that fits the cluster of the last.
const CELLS_AHEAD: usize = 8;
/// Steps that repeat something share a sixth of the limit. That leaves four fifths to new tests
/// even if the last of them ends a little early.
const REPEATS_DIVISOR: u64 = 6;
/// The shortest limit that repeats the registry's bugs of clients. They say nothing about TiKV.
const REGISTRY_FROM_MS: u64 = 3_600_000;
/// Probes get a third of the time that they share with rounds.
const PROBES_DIVISOR: u64 = 3;
/// The probe that has waited longest may take half of it, or else a long one would never run.
const FIRST_PROBE_DIVISOR: u64 = 2;
/// One search of episodes gets a quarter of the probes' time at most, so that others run too.
const SEARCH_DIVISOR: u64 = 4;
/// It is not cut shorter than this.
const SEARCH_MS_MIN: u64 = 20_000;

/// The steps that are left.
pub struct Agenda {
    limit_ms: u64,
    is_shard: bool,
    jobs: usize,
    self_tests: VecDeque<Step>,
    /// The steps between the self-test and the matrix.
    first: VecDeque<Step>,
    /// The labels of the earlier failures that have not passed since.
    unresolved: Vec<String>,
    choice: Choice,
    rounds: Rounds,
    /// The cluster that each job's last cell needed.
    clusters: BTreeMap<usize, (TargetConfig, ClusterShape)>,
    running: Vec<Running>,
    has_given_up: bool,
    /// The labels of the steps that were left out.
    pub not_run: Vec<String>,
}

impl Agenda {
    /// Lists the self-test, declared fixes, earlier failures, known issues, matrix and rounds.
    pub fn new(
        (header, rows): (&NightHeader, &[NightRow]),
        matrix: &Matrix,
        (earlier, failing): (&Earlier, &FailingPlans),
        read: ReadPlan<'_>,
    ) -> Result<Self, CampaignError> {
        let (settings, seed) = (&header.settings, header.seed);
        let extent = settings.self_test_extent();
        let self_test =
            |number| Step::SelfTest { number, seed: seed.wrapping_add(number - 1), extent };
        let mut agenda = Self {
            limit_ms: settings.budget.ms,
            is_shard: !header.shard.is_whole(),
            jobs: 1,
            self_tests: (1..=SELF_TEST_TRIES).map(self_test).collect(),
            first: VecDeque::new(),
            unresolved: Vec::new(),
            choice: matrix.choice(rows.iter().map(|row| (&*row.label, row.gain()))),
            rounds: Rounds::new(matrix.rounds.clone(), header.shard, earlier),
            clusters: BTreeMap::new(),
            running: Vec::new(),
            has_given_up: false,
            not_run: Vec::new(),
        };
        let fixes = swept::fixes(settings, &header.fixed, seed, read)?;
        agenda.add(fixes, StepReason::DeclaredFix);
        agenda.add_earlier_failures((header, rows), (earlier, failing), read);
        let mut known = matrix::known_cells(settings, seed, read)?;
        let is_declared = |label: &str| settings.known_issues.iter().any(|it| it.label() == label);
        known.retain(|it| is_declared(&it.label) || agenda.limit_ms >= REGISTRY_FROM_MS);
        known.sort_by_key(|it| earlier.last_run(&it.label));
        agenda.add(known, StepReason::KnownIssue);
        Ok(agenda)
    }

    /// Plans for this many jobs. Returns the reason why there can be only one, if there is any.
    pub fn set_jobs(&mut self, jobs: usize, matrix: &Matrix) -> Option<&'static str> {
        let cells = matrix.cells_and_rounds().map(|it| &it.plan);
        let reason = self.first.iter().filter_map(Step::plan).chain(cells).find_map(why_alone);
        self.jobs = if reason.is_some() { 1 } else { jobs.max(1) };
        reason
    }

    pub fn jobs(&self) -> usize {
        self.jobs
    }

    /// Returns the next try of the self-test. They all come before any other step.
    pub fn next_self_test(&mut self, rows: &[NightRow]) -> Option<Step> {
        // Only an escape is tried again: a false positive or an error is not a matter of luck.
        let last_try = of_share(rows, Share::SelfTest).last();
        let is_due = last_try.is_none_or(|row| row.outcome == RunOutcome::Unknown);
        self.self_tests.retain(|it| is_due && rows.iter().all(|row| row.label != it.label()));
        self.self_tests.pop_front()
    }

    /// Returns a job's next step that fits. Only rounds follow a round, so its cluster lives on.
    pub fn next(
        &mut self,
        job: usize,
        rows: &[NightRow],
        now_ms: u64,
    ) -> Result<Option<Step>, CampaignError> {
        let errors = rows.iter().rev().take_while(|row| row.outcome == RunOutcome::Crash).count();
        if errors >= ERRORS_MAX && !std::mem::replace(&mut self.has_given_up, true) {
            terminal::note(format_args!("giving up after {ERRORS_MAX} errors in a row"));
        }
        if self.has_given_up {
            return Ok(None);
        }
        // The job's last round may still be checked.
        self.running.iter_mut().filter(|it| it.job == job).for_each(|it| it.until_ms = now_ms);
        let left_ms = self.limit_ms.saturating_sub(self.used_ms(rows, now_ms));
        let running = &self.running.clone();
        let usage = Usage { rows, running, jobs: self.jobs as u64, now_ms, left_ms };
        let step = match self.next_before_rounds(job, &usage) {
            None => self.rounds.next(job, &usage)?.map(new_plan),
            step => step,
        };
        self.running.extend(step.as_ref().map(|step| {
            let (label, share) = (step.label(), step.share());
            let until_ms = now_ms + step.time_ms() + usage.overhead_ms(share);
            Running { job, label, share, began_ms: now_ms, until_ms }
        }));
        Ok(step)
    }

    /// Takes the result of a step.
    pub fn learn(&mut self, step: &Step, row: &NightRow) {
        self.running.retain(|it| it.label != row.label);
        if let Step::Cell(cell, StepReason::Matrix) = step {
            self.choice.learn(cell, row.gain());
        }
    }

    /// Returns the used part of the limit.
    pub fn used_ms(&self, rows: &[NightRow], now_ms: u64) -> u64 {
        now_ms.saturating_sub(sum_ms(of_share(rows, Share::SelfTest))) + self.self_test_ms(rows)
    }

    /// A self-test that outlasts its share extends the nightly run instead of displacing tests.
    /// That of a shard does not count, because every shard has one.
    fn self_test_ms(&self, rows: &[NightRow]) -> u64 {
        let counted_max = if self.is_shard { 0 } else { self.limit_ms / REPEATS_DIVISOR };
        sum_ms(of_share(rows, Share::SelfTest)).min(counted_max)
    }

    fn next_before_rounds(&mut self, job: usize, usage: &Usage<'_>) -> Option<Step> {
        loop {
            let mut step = self.first.pop_front().or_else(|| self.next_cell(job, usage))?;
            let label = step.label();
            let ended = usage.rows.iter().map(|it| &it.label);
            if ended.chain(usage.running.iter().map(|it| &it.label)).any(|it| *it == label) {
                continue;
            }
            let room_ms =
                self.room_ms(&step, usage).saturating_sub(usage.overhead_ms(step.share()));
            if let Step::Cell(cell, StepReason::Matrix) = &mut step {
                let probes_ms =
                    self.shared_ms(usage).map_or(self.limit_ms, |it| it / PROBES_DIVISOR);
                shorten(cell, room_ms.min((probes_ms / SEARCH_DIVISOR).max(SEARCH_MS_MIN)));
            }
            if step.time_ms() <= room_ms {
                match step.plan().filter(|_| step.kind() == StepReason::Matrix) {
                    Some(plan) => self.clusters.insert(job, plan.cluster_needed()),
                    None => self.clusters.remove(&job),
                };
                return Some(step);
            }
            self.not_run.push(label);
        }
    }

    /// Returns the job time that probes and rounds share; `None` if no round has run or will.
    fn shared_ms(&self, usage: &Usage<'_>) -> Option<u64> {
        let [probes, rounds] = [Share::Probes, Share::Rounds].map(|it| usage.spent_ms(it));
        let has_rounds = rounds > 0 || self.rounds.shortest_ms(usage).is_some();
        has_rounds.then(|| usage.free_ms().saturating_add(probes + rounds))
    }

    /// Returns the time that a step may take, with the start of its cluster and its checks.
    fn room_ms(&self, step: &Step, usage: &Usage<'_>) -> u64 {
        let Usage { rows, left_ms, jobs, .. } = *usage;
        let probes_ms = usage.spent_ms(Share::Probes);
        if let Some(shared_ms) = self.shared_ms(usage).filter(|_| step.share() == Share::Probes) {
            let divisor = if probes_ms == 0 { FIRST_PROBE_DIVISOR } else { PROBES_DIVISOR };
            let round_ms = self.rounds.shortest_ms(usage).unwrap_or_default();
            let spare_ms = usage.free_ms().saturating_sub(round_ms.saturating_mul(jobs));
            return (shared_ms / divisor).saturating_sub(probes_ms).min(spare_ms).min(left_ms);
        }
        let new_ms = (probes_ms + usage.spent_ms(Share::EveryNight)) / jobs;
        let has_failed = rows.iter().any(|row| row.outcome >= RunOutcome::Invalid);
        match step.kind() {
            StepReason::DeclaredFix => u64::MAX,
            // A few seconds that fit no test would be much of a very short limit.
            StepReason::Matrix if new_ms < self.limit_ms / 5 * 4 => left_ms + OVERHEAD_MS,
            StepReason::Matrix => left_ms,
            // Otherwise a failed job would pass the next time only because other probes ran.
            _ if !has_failed && self.unresolved.contains(&step.label()) => left_ms,
            _ => (self.limit_ms / REPEATS_DIVISOR - self.self_test_ms(rows))
                .saturating_mul(jobs)
                .saturating_sub(usage.spent_ms(Share::Repeats))
                .min(left_ms),
        }
    }

    fn add(&mut self, cells: Vec<Cell>, kind: StepReason) {
        self.first.extend(cells.into_iter().map(|it| Step::Cell(Box::new(it), kind)));
    }

    fn add_earlier_failures(
        &mut self,
        (header, rows): (&NightHeader, &[NightRow]),
        (earlier, failing): (&Earlier, &FailingPlans),
        read: ReadPlan<'_>,
    ) {
        let mut all = failing.all();
        all.sort_by_cached_key(|it| earlier.last_pass(&again_label(it)));
        for failing in all {
            let label = again_label(&failing);
            if !header.shard.has_name(failing.name.as_bytes()) {
                terminal::note(format_args!("{label} belongs to another shard"));
                continue;
            }
            // A plan that failed first in this very night is not an earlier failure.
            if rows.iter().any(|row| row.plan_name() == failing.first_run() || row.label == label) {
                continue;
            }
            let why = match Plan::read(&failing.path) {
                Err(failure) => failure.to_string(),
                Ok(plan) => match matrix::replay_flags(&header.settings, &plan.config, read) {
                    Some(named) => {
                        self.unresolved
                            .extend(earlier.last_pass(&label).is_none().then_some(label));
                        self.first.push_back(Step::Earlier(failing, Box::new(plan), named));
                        continue;
                    }
                    None => format!(
                        "its target kind ({}) or client program is not in the nightly settings",
                        plan.config.target.name()
                    ),
                },
            };
            terminal::note(format_args!("{label} is skipped: {why}"));
            self.not_run.push(label);
        }
    }

    fn next_cell(&mut self, job: usize, usage: &Usage<'_>) -> Option<Step> {
        // One of the next few that fits the cluster of the last cell spares the start of another.
        // None overtakes a standard test, or the probe that has waited longest.
        let cluster = self.clusters.get(&job).filter(|_| usage.spent_ms(Share::Probes) > 0);
        let fits = |it: &Cell| {
            it.plan.kind().leaves_cluster_reusable && Some(&it.plan.cluster_needed()) == cluster
        };
        self.choice.take_next(CELLS_AHEAD, fits).map(new_plan)
    }
}

fn new_plan(cell: Cell) -> Step {
    Step::Cell(Box::new(cell), StepReason::Matrix)
}

/// Returns the reason why a plan cannot run alongside others like it.
fn why_alone(plan: &Plan) -> Option<&'static str> {
    let target = plan.config.target.capabilities();
    if target.shared {
        Some("an attached cluster takes one run at a time")
    } else if !target.own_processes && !target.virtual_time {
        Some("playgrounds would compete for their ports")
    } else {
        let has_port = plan.config.cluster.pd_port != 0 || plan.execution.is_watched();
        has_port.then_some("runs with --pd-port, --live or --metrics would compete for a port")
    }
}

/// Cuts a probe that searches episodes to the time that it has. A schedule of faults stays whole.
fn shorten(cell: &mut Cell, room_ms: u64) {
    if cell.is_probe() && !cell.plan.kind().has_schedule && room_ms >= SEARCH_MS_MIN {
        cell.time_ms = cell.time_ms.min(room_ms / 1_000 * 1_000);
        cell.plan.config.time_ms = cell.time_ms;
    }
}
