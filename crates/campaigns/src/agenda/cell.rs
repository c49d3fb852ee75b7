//! [`Cell`], a plan with its name, and the [`Choice`] of the next among many.

use crate::executor::Work;
use harness::OutputOptions;
use plan::Plan;
use std::{cmp::Ordering, collections::BTreeMap};
use targets::preflight::survey::surveyed;

/// One run of the matrix.
#[derive(Debug, Clone, PartialEq)]
pub struct Cell {
    /// The cell's name, which is also its folder's.
    pub label: String,
    /// The arguments that a user would type after `jepsen-tikv`; none for a probe of the sweep.
    pub arguments: Vec<String>,
    /// The seed, the last of the arguments.
    pub seed: u64,
    /// The plan that the arguments give.
    pub plan: Plan,
    /// The options of the run's output that the arguments or the target give.
    pub options: OutputOptions,
    /// The time that clients and faults run side by side, milliseconds.
    pub time_ms: u64,
    /// The cell's index on each axis.
    pub place: Vec<usize>,
}

impl Cell {
    /// Returns true for a probe of the sweep, which no flags of `test` stand for.
    pub(crate) fn is_probe(&self) -> bool {
        self.arguments.is_empty()
    }

    /// Cuts its plan to the whole seconds of this time, if it is longer.
    pub(crate) fn shorten(&mut self, time_ms: u64) {
        if time_ms >= self.time_ms {
            return;
        }
        let time_ms = time_ms / 1_000 * 1_000;
        if self.plan.traits().has_schedule {
            self.plan.shorten_round(time_ms);
        }
        (self.time_ms, self.plan.config.time_ms) = (time_ms, time_ms);
    }

    /// Returns the work of a cell on a cluster that the tester starts. Like `test`, it fits the plan
    /// to this machine and build. The matrix must not, because all shards need the same one.
    pub(crate) fn work(&self) -> Work {
        let fitted = || match surveyed(self.plan.config.clone()).ok()? {
            config if config == self.plan.config => Some(self.plan.clone()),
            config => self.plan.redrawn(config).ok(),
        };
        match if self.is_probe() { Some(self.plan.clone()) } else { fitted() } {
            Some(plan) => Work::PlanAsCommand(Box::new(plan), self.options),
            // `test` prints the reason, and exits with its code.
            None => Work::Command(self.arguments.clone()),
        }
    }
}

/// The number of times that each cell ran in earlier nights, by label.
pub type Tried = BTreeMap<String, u64>;

/// A choice of cells, one after the other, by what those before gained: a bandit whose arms are the
/// values of the axes.
#[derive(Debug, Default)]
pub struct Choice {
    /// The cells, each with the number of its runs in earlier nights.
    waiting: Vec<(u64, Cell)>,
    /// The number of runs of each value, and the sum of their gains, by axis.
    seen: Vec<Vec<(f64, f64)>>,
}

/// What decides the place of a cell.
struct Rank<'a> {
    runs: u64,
    promise: f64,
    cell: &'a Cell,
}

impl Rank<'_> {
    /// The least-run cell comes first, and then the most promising.
    fn compare(&self, other: &Self) -> Ordering {
        self.runs.cmp(&other.runs).then(other.promise.total_cmp(&self.promise))
    }
}

impl Choice {
    /// Begins to choose from cells, given what some of them gained already, by label.
    pub fn after<'a>(
        cells: Vec<Cell>,
        tried: &Tried,
        gains: impl Iterator<Item = (&'a str, f64)>,
    ) -> Self {
        let times = |cell: &Cell| tried.get(&cell.label).copied().unwrap_or_default();
        let mut choice = Self::default();
        for cell in cells {
            choice.seen.resize(cell.place.len().max(choice.seen.len()), Vec::new());
            for (values, value) in choice.seen.iter_mut().zip(&cell.place) {
                values.resize(values.len().max(value + 1), (0.0, 0.0));
            }
            choice.waiting.push((times(&cell), cell));
        }
        for (label, gain) in gains {
            if let Some(cell) = choice.take(label) {
                choice.learn(&cell, gain);
            }
        }
        choice
    }

    /// Returns the cells that are left, the best first.
    pub(crate) fn in_order(&self) -> Vec<&Cell> {
        let mut ranked: Vec<_> = self.ranked().collect();
        ranked.sort_by(Rank::compare);
        ranked.into_iter().map(|rank| rank.cell).collect()
    }

    /// Takes the best cell.
    pub fn take_next(&mut self) -> Option<Cell> {
        let best = self.ranked().min_by(Rank::compare)?;
        let label = best.cell.label.clone();
        self.take(&label)
    }

    pub(crate) fn take(&mut self, label: &str) -> Option<Cell> {
        let place = self.waiting.iter().position(|(_, cell)| cell.label == label)?;
        Some(self.waiting.remove(place).1)
    }

    fn ranked(&self) -> impl Iterator<Item = Rank<'_>> {
        self.waiting.iter().map(|(runs, cell)| Rank {
            runs: *runs,
            promise: self.promise(cell),
            cell,
        })
    }

    /// Notes what the run of a cell gained, from 0 to 1.
    pub fn learn(&mut self, cell: &Cell, gain: f64) {
        for (values, value) in self.seen.iter_mut().zip(&cell.place) {
            let (runs, gained) = &mut values[*value];
            (*runs, *gained) = (*runs + 1.0, *gained + gain);
        }
    }

    /// The sum of what the cell's values can be expected to gain, as if each had one more run that
    /// gained everything. So values without a run come first, and no value is given up for ever.
    fn promise(&self, cell: &Cell) -> f64 {
        let of_value = |(runs, gained): (f64, f64)| (gained + 1.0) / (runs + 1.0);
        self.seen.iter().zip(&cell.place).map(|(values, value)| of_value(values[*value])).sum()
    }
}
