//! [`Matrix`]: the tests of a nightly run in their order, and the impossible ones with their
//! reasons.
//!
//! A *cell* is one test, a *label* is its name, and a *night* is one nightly run. The cells come
//! from one of two sources.
//!
//! The first is every combination of the *axes*, the lists of workloads, nemeses and so on in the
//! settings. Cells that earlier nights tried least come first. Among those, a multi-armed bandit
//! prefers values not yet tried tonight, so that a short night covers every value, and then values
//! with a high *gain*: their runs fail or reach something new. The same input gives the same order.
//!
//! The second is the sweep. A *sweep* is the default set of tests: *probes* (short runs that each
//! aim at one mechanism) and *rounds* (runs that share a long-lived cluster). The standard test comes
//! first, then the probes by how long ago they last ran, and then the remaining tests, such as random
//! combinations.

use super::swept;
use crate::{
    agenda::{Group, Series, Test, Tests},
    fuzz::{Impossible, is_upgrade},
    ledger::{Role, Skip, Skipped, Step},
};
use histories::Shard;
use plan::Plan;
use rand::{SeedableRng, seq::SliceRandom};
use rand_chacha::ChaCha8Rng;
use std::collections::BTreeMap;

pub use crate::agenda::cell::{Cell, Choice, Tried};

/// All possible runs, in order, and the impossible ones.
#[derive(Debug, Default)]
pub struct Matrix {
    /// The possible runs, in order.
    pub cells: Vec<Cell>,
    /// The label of each test that cannot run, and the reason.
    pub impossible: Vec<(String, String)>,
    /// The rounds, for each target that has any.
    pub(crate) rounds: Vec<Series>,
    /// The purpose and target of each test, including the impossible ones, by label.
    steps: BTreeMap<String, Step>,
    source: Source,
    /// The place in the sweep of each test that was possible when it was built, by label. The place
    /// decides the test's shard. Empty unless the source is a sweep.
    probe_places: BTreeMap<String, u64>,
}

/// Where the cells come from, which decides how they are ordered.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
enum Source {
    /// The combinations of the axes, which `least_tried_first` orders.
    #[default]
    Axes,
    /// The sweep, which `longest_waiting_first` orders.
    Sweep,
}

impl Matrix {
    /// Returns the cells of a matrix in the order that the seed draws.
    pub(super) fn of_cells(tests: Vec<Result<Test, Impossible>>, seed: u64) -> Self {
        let mut matrix = Self::default();
        for test in tests {
            match test {
                Ok(Test { step, cell }) => {
                    matrix.steps.insert(cell.label.clone(), step);
                    matrix.cells.push(cell);
                }
                Err(impossible) => matrix.add_impossible(impossible),
            }
        }
        matrix.cells = ordered(matrix.cells, seed, &Tried::new());
        matrix
    }

    /// Returns a sweep in the given order. An impossible probe uses up a place, but gets no entry
    /// in `probe_places`, so that machines with different privileges agree on the others' shards.
    pub(crate) fn of_probes(probes: impl Iterator<Item = Result<Test, Impossible>>) -> Self {
        let mut matrix = Self { source: Source::Sweep, ..Self::default() };
        for (place, probe) in (0_u64..).zip(probes) {
            match probe {
                Ok(Test { step, cell }) => {
                    matrix.probe_places.insert(cell.label.clone(), place);
                    matrix.steps.insert(cell.label.clone(), step);
                    matrix.cells.push(cell);
                }
                // Random combinations only fill spare time, so a missing one is not reported.
                Err(impossible) if impossible.step.role == Role::Random => {}
                Err(impossible) => matrix.add_impossible(impossible),
            }
        }
        matrix
    }

    pub(crate) fn add_impossible(&mut self, Impossible { label, step, why }: Impossible) {
        self.steps.insert(label.clone(), step);
        self.impossible.push((label, why));
    }

    /// Gives a cell another plan of the same length.
    pub(crate) fn replace_plan(&mut self, label: &str, plan: Plan) {
        if let Some(cell) = self.cells.iter_mut().find(|cell| cell.label == label) {
            cell.plan = plan;
        }
    }

    /// Returns true if a shard keeps this cell of a sweep.
    pub(crate) fn is_in(&self, shard: Shard, label: &str) -> bool {
        self.probe_places.get(label).is_some_and(|place| shard.has_place(*place))
    }

    /// Makes a cell impossible. The others keep their shards.
    pub(crate) fn rule_out(&mut self, label: &str, why: String) {
        self.cells.retain(|cell| cell.label != label);
        self.impossible.push((label.into(), why));
    }

    /// Returns the index of each cell, by its label.
    pub(crate) fn places(&self) -> BTreeMap<&str, usize> {
        self.cells.iter().enumerate().map(|(place, cell)| (&*cell.label, place)).collect()
    }

    pub(crate) fn step_of(&self, label: &str) -> Step {
        self.steps.get(label).cloned().unwrap_or_default()
    }

    pub(crate) fn tests(&self) -> impl Iterator<Item = Test> {
        self.cells.iter().map(|it| Test { step: self.step_of(&it.label), cell: it.clone() })
    }

    /// Adds its cells to the tests of an agenda.
    pub(crate) fn add_to(&self, tests: &mut Tests) {
        for test in self.tests() {
            let is_probe = matches!(test.step.role, Role::Probe { .. });
            if test.step.needs_verdict() || is_probe && is_upgrade(&test.cell.plan) {
                tests.required.push(test);
            } else {
                tests.new.push(test);
            }
        }
    }

    /// Returns the impossible runs.
    pub(crate) fn skipped(&self) -> impl Iterator<Item = Skipped> {
        self.impossible.iter().map(|(label, why)| self.skip(label, Skip::Impossible(why.clone())))
    }

    fn skip(&self, label: &str, reason: Skip) -> Skipped {
        Skipped { label: label.into(), step: self.step_of(label), reason }
    }

    /// Returns the cells, and the rounds that are planned so far.
    pub(crate) fn cells_and_rounds(&self) -> impl Iterator<Item = &Cell> {
        self.cells.iter().chain(self.rounds.iter().flat_map(Series::planned).map(|it| &it.cell))
    }

    /// Returns for each cell the place that determines its shard.
    fn shard_places(&self) -> Vec<u64> {
        let cells = (0_u64..).zip(&self.cells);
        cells.map(|(at, cell)| self.probe_places.get(&cell.label).copied().unwrap_or(at)).collect()
    }

    /// Returns the cells that none of these shards keeps, without the random ones.
    pub(crate) fn outside(&self, shards: &[Shard]) -> Vec<Skipped> {
        let cells = self.cells.iter().zip(self.shard_places());
        let is_kept = |place: u64| shards.iter().any(|shard| shard.has_place(place));
        let outside = cells.filter(|(_, place)| !is_kept(*place));
        let all = outside.map(|(cell, _)| self.skip(&cell.label, Skip::NoShard));
        all.filter(|skipped| skipped.step.role != Role::Random).collect()
    }

    /// Keeps only the cells of a shard, one machine's share of the tests. Call it before reordering
    /// by earlier nights: other machines may not know those, and all must agree on the division.
    pub fn keep(&mut self, shard: Shard) {
        let mut place = self.shard_places().into_iter();
        self.cells.retain(|_| place.next().is_some_and(|place| shard.has_place(place)));
    }

    /// Puts the cells first that were tried least in earlier nights. The seed, which is that of the
    /// matrix, decides between equals. Does nothing to a sweep.
    pub fn least_tried_first(&mut self, seed: u64, tried: &Tried) {
        if self.source == Source::Sweep {
            return;
        }
        self.cells = ordered(std::mem::take(&mut self.cells), seed, tried);
    }

    /// Orders a sweep as the module's header describes, and does nothing to other matrices.
    /// `last_run` returns the number of the last night that ran a label.
    ///
    /// Groups of rounds differ in their kind of cluster, and a short limit reaches only one, so
    /// those and their targets are also ordered by their last run.
    pub(crate) fn longest_waiting_first(&mut self, last_run: impl Fn(&str) -> Option<usize>) {
        if self.source == Source::Axes {
            return;
        }
        let has_rounds = !self.rounds.is_empty();
        // The key is (night of the last run, precedence). `None` sorts first, so probes that have
        // never run also lead.
        self.cells.sort_by_cached_key(|Cell { label, .. }| {
            match self.steps.get(label).map(|it| &it.role) {
                Some(Role::StandardTest) => (None, None),
                Some(Role::Probe { name }) => {
                    (last_run(label), has_rounds.then(|| swept::precedence(name)))
                }
                _ => (Some(usize::MAX), None),
            }
        });
        let last_run_of_group = |group: &Group| {
            group.rounds.iter().filter_map(|round| last_run(&round.cell.label)).max()
        };
        for series in &mut self.rounds {
            series.waiting.make_contiguous().sort_by_cached_key(last_run_of_group);
        }
        self.rounds.sort_by_cached_key(|series| series.waiting.back().and_then(last_run_of_group));
    }
}

/// Orders cells as a night would run them if none gained anything. The seed decides between equals.
fn ordered(mut cells: Vec<Cell>, seed: u64, tried: &Tried) -> Vec<Cell> {
    // Sorted cells are shuffled to the same order, independent of their original order.
    cells.sort_by(|a, b| a.place.cmp(&b.place));
    cells.shuffle(&mut ChaCha8Rng::seed_from_u64(seed));
    let mut choice = Choice::after(cells, tried, std::iter::empty());
    let next = || {
        let cell = choice.take_next()?;
        choice.learn(&cell, 0.0);
        Some(cell)
    };
    std::iter::from_fn(next).collect()
}
