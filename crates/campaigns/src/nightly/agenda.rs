//! The order of a nightly run's steps, and the division of its time limit among them.
//!
//! In: the settings, the matrix, what earlier nightly runs did, and the rows so far. Out: the next
//! step. It starts nothing and reads no clock, so `--dry-run` uses it too.

use super::{
    earlier::Earlier,
    failing_plans::FailingPlans,
    journal::NightHeader,
    matrix::{self, Cell, Choice, Matrix, ReadPlan},
    outcome::{NightRow, RunOutcome, StepReason},
    steps::{Step, again_label},
    swept,
};
use crate::CampaignError;
use plan::{
    Plan,
    config::{ClusterShape, TargetConfig},
};
use std::collections::VecDeque;

/// The self-test needs some luck to catch a defect, so it has a second try.
const SELF_TEST_TRIES: u64 = 2;
/// So many runs in a row without a verdict mean that the machine or the target is broken.
const ERRORS_MAX: usize = 10;
/// The number of cells among which one is looked for that fits the cluster of the last.
const CELLS_AHEAD: usize = 8;
/// The assumed time of a run beyond its plan's, until one was measured.
pub const OVERHEAD_MS: u64 = 8_000;
/// Steps that repeat something share a sixth of the limit. That leaves four fifths to new tests
/// even if the last of them ends a little early.
const REPEATS_DIVISOR: u64 = 6;
/// The shortest limit that repeats the registry's bugs of clients. They say nothing about TiKV.
const REGISTRY_FROM_MS: u64 = 3_600_000;
/// One search of episodes gets a quarter of the limit at most, so that other probes run too.
const SEARCH_DIVISOR: u64 = 4;
/// It is not cut shorter than this.
const SEARCH_MS_MIN: u64 = 20_000;

/// The steps that are left.
pub struct Agenda {
    limit_ms: u64,
    is_shard: bool,
    /// The steps that come before the matrix.
    first: VecDeque<Step>,
    /// The labels of the earlier failures that have not passed since.
    unresolved: Vec<String>,
    choice: Choice,
    /// The cluster that the last cell needed.
    cluster: Option<(TargetConfig, ClusterShape)>,
    /// The labels of the steps that were left out.
    pub not_run: Vec<String>,
}

impl Agenda {
    /// Lists the self-test, declared fixes, earlier failures, known issues and the matrix.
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
            first: (1..=SELF_TEST_TRIES).map(self_test).collect(),
            unresolved: Vec::new(),
            choice: matrix.choice(rows.iter().map(|row| (&*row.label, row.gain()))),
            cluster: None,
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

    /// Returns the next step that fits, after these rows.
    pub fn next(&mut self, rows: &[NightRow]) -> Option<Step> {
        if rows.iter().rev().take_while(|row| row.outcome == RunOutcome::Crash).count()
            >= ERRORS_MAX
        {
            terminal::note(format_args!("giving up after {ERRORS_MAX} errors in a row"));
            return None;
        }
        loop {
            let mut step = self.first.pop_front().or_else(|| self.next_cell())?;
            let label = step.label();
            // Only an escape is tried again: a false positive or an error is not a matter of luck.
            let last_try = of_kind(rows, StepReason::SelfTest).last();
            let is_settled = step.kind() == StepReason::SelfTest
                && last_try.is_some_and(|row| row.outcome != RunOutcome::Unknown);
            if is_settled || rows.iter().any(|row| row.label == label) {
                continue;
            }
            // A few seconds that fit no test would be much of a very short limit.
            let is_owed = step.kind() == StepReason::Matrix && new_ms(rows) < self.limit_ms / 5 * 4;
            let leeway_ms = if is_owed { OVERHEAD_MS } else { 0 };
            let room_ms = (self.room_ms(&step, rows) + leeway_ms).saturating_sub(overhead_ms(rows));
            if let Step::Cell(cell, StepReason::Matrix) = &mut step {
                shorten(cell, room_ms.min((self.limit_ms / SEARCH_DIVISOR).max(SEARCH_MS_MIN)));
            }
            if step.plan().is_none_or(|plan| plan.config.time_ms <= room_ms) {
                self.cluster = step.plan().map(Plan::cluster_needed);
                self.cluster.take_if(|_| step.kind() != StepReason::Matrix);
                return Some(step);
            }
            self.not_run.push(label);
        }
    }

    /// Takes the result of a step.
    pub fn learn(&mut self, step: &Step, row: &NightRow) {
        if let Step::Cell(cell, StepReason::Matrix) = step {
            self.choice.learn(cell, row.gain());
        }
    }

    /// Returns the used part of the limit. A self-test that outlasts its share extends the nightly
    /// run instead of displacing tests. That of a shard does not count, because every shard has one.
    pub fn used_ms(&self, rows: &[NightRow]) -> u64 {
        let counted_max = if self.is_shard { 0 } else { self.limit_ms / REPEATS_DIVISOR };
        let others = rows.iter().filter(|row| row.kind != StepReason::SelfTest);
        sum_ms(of_kind(rows, StepReason::SelfTest)).min(counted_max) + sum_ms(others)
    }

    fn room_ms(&self, step: &Step, rows: &[NightRow]) -> u64 {
        let used_ms = self.used_ms(rows);
        let left_ms = self.limit_ms.saturating_sub(used_ms);
        let has_failed = rows.iter().any(|row| row.outcome >= RunOutcome::Invalid);
        match step.kind() {
            StepReason::DeclaredFix => u64::MAX,
            StepReason::Matrix => left_ms,
            // Otherwise a failed job would pass the next time only because other probes ran.
            _ if !has_failed && self.unresolved.contains(&step.label()) => left_ms,
            _ => (self.limit_ms / REPEATS_DIVISOR + new_ms(rows))
                .saturating_sub(used_ms)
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

    fn next_cell(&mut self) -> Option<Step> {
        // One of the next few that fits the cluster of the last cell spares the start of another.
        let fits = |it: &Cell| {
            it.plan.kind().leaves_cluster_reusable && Some(it.plan.cluster_needed()) == self.cluster
        };
        let cell = self.choice.take_next(CELLS_AHEAD, fits)?;
        Some(Step::Cell(Box::new(cell), StepReason::Matrix))
    }
}

/// Cuts a probe that searches episodes to the time that it has. A schedule of faults stays whole.
fn shorten(cell: &mut Cell, room_ms: u64) {
    if cell.is_probe() && !cell.plan.kind().has_schedule && room_ms >= SEARCH_MS_MIN {
        cell.time_ms = cell.time_ms.min(room_ms / 1_000 * 1_000);
        cell.plan.config.time_ms = cell.time_ms;
    }
}

/// Returns the usual time of a run beyond its plan's: the median, as one stall takes minutes.
fn overhead_ms(rows: &[NightRow]) -> u64 {
    let beyond = |row: &NightRow| Some(((row.seconds - row.measured?.under_test_s) * 1e3) as u64);
    let mut all: Vec<u64> = of_kind(rows, StepReason::Matrix).filter_map(beyond).collect();
    all.sort_unstable();
    all.get(all.len().saturating_sub(1) / 2).copied().unwrap_or(OVERHEAD_MS)
}

fn of_kind(rows: &[NightRow], kind: StepReason) -> impl Iterator<Item = &NightRow> {
    rows.iter().filter(move |row| row.kind == kind)
}

fn new_ms(rows: &[NightRow]) -> u64 {
    sum_ms(rows.iter().filter(|row| row.kind.is_new_test()))
}

fn sum_ms<'a>(rows: impl Iterator<Item = &'a NightRow>) -> u64 {
    (rows.map(|row| row.seconds).sum::<f64>() * 1e3) as u64
}
