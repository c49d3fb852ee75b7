//! [`Waiting`]: the tests of a search that have not begun, apart from its rounds, in the order of
//! their queues. It knows nothing of time.

use super::{
    cell::{Cell, Choice, Tried},
    test::Test,
    usage::Ended,
    value::Purpose,
};
use crate::ledger::{Role, Step};
use plan::config::{ClusterShape, TargetConfig};
use std::collections::{BTreeMap, BTreeSet};

/// The number of new tests among which one is looked for that fits the cluster of the last.
const CELLS_AHEAD: usize = 8;

/// What a search has to run, apart from its rounds. Each list is in the order of preference.
#[derive(Debug, Default)]
pub struct Tests {
    /// The search cannot pass without these.
    pub required: Vec<Test>,
    /// The plans of known issues, and the earlier failures that have passed since.
    pub repetitions: Vec<Test>,
    /// Probes and random combinations, or the cells of a matrix.
    pub new: Vec<Test>,
    /// The labels of the probes that this build has had.
    pub had: BTreeSet<String>,
    /// How often earlier searches ran each cell of a matrix.
    pub tried: Tried,
}

pub(super) struct Waiting {
    /// The required tests and the repetitions.
    listed: Vec<Cell>,
    new: Choice,
    /// The purpose and the step of each test, also after it has begun, by label.
    steps: BTreeMap<String, (Purpose, Step)>,
    /// The second tries of the tests that need a verdict, by the label of the first.
    second_tries: BTreeMap<String, Test>,
}

/// A test that has not begun.
#[derive(Clone, Copy)]
pub(super) struct Entry<'a> {
    pub purpose: Purpose,
    pub step: &'a Step,
    pub cell: &'a Cell,
}

impl Waiting {
    /// `ended` has the steps before an interruption. Pass each of them to [`Self::learn`] too.
    pub fn new(tests: Tests, ended: &[Ended]) -> Self {
        let Tests { required, repetitions, new, had, mut tried } = tests;
        let mut steps = BTreeMap::new();
        let mut note = |purpose, Test { step, cell }| {
            steps.insert(cell.label.clone(), (purpose, step));
            cell
        };
        let needing_verdict = required.iter().filter(|test| test.step.needs_verdict());
        let second_tries =
            needing_verdict.map(|test| (test.cell.label.clone(), test.second_try())).collect();
        let mut listed = Vec::new();
        listed.extend(required.into_iter().map(|test| note(Purpose::Required, test)));
        listed.extend(repetitions.into_iter().map(|test| note(Purpose::Repetition, test)));
        let mut cells = Vec::new();
        for test in new {
            let label = &test.cell.label;
            // `Choice` prefers what was tried least, so missing probes lead and random plans come last.
            let (purpose, runs) = match test.step.role {
                Role::Cell { .. } => (Purpose::Cell, tried.get(label).copied().unwrap_or_default()),
                Role::Random => (Purpose::OtherProbe, 2),
                _ if had.contains(label) => (Purpose::OtherProbe, 1),
                _ => (Purpose::MissingProbe, 0),
            };
            tried.insert(label.clone(), runs);
            cells.push(note(purpose, test));
        }
        let gains = ended.iter().map(|ended| (&*ended.label, ended.gain));
        Self { listed, new: Choice::after(cells, &tried, gains), steps, second_tries }
    }

    /// Returns the tests in their order. A new one that can have this cluster may overtake a few of
    /// its kind, which spares the start of another.
    pub fn in_order(&self, cluster: Option<&(TargetConfig, ClusterShape)>) -> Vec<Entry<'_>> {
        let mut new: Vec<_> =
            self.new.in_order().into_iter().map(|cell| self.entry(cell)).collect();
        let can_overtake = |Entry { purpose, cell, .. }: &Entry<'_>| {
            *purpose == new[0].purpose
                && cell.plan.traits().leaves_cluster_reusable
                && cluster.is_some_and(|cluster| *cluster == cell.plan.cluster_needed())
        };
        if let Some(place) = new.iter().take(CELLS_AHEAD).position(can_overtake) {
            new[..=place].rotate_right(1);
        }
        self.listed.iter().map(|cell| self.entry(cell)).chain(new).collect()
    }

    fn entry<'a>(&'a self, cell: &'a Cell) -> Entry<'a> {
        let (purpose, step) = &self.steps[&cell.label];
        Entry { purpose: *purpose, step, cell }
    }

    pub fn take(&mut self, label: &str) -> Option<Test> {
        let cell = match self.listed.iter().position(|cell| cell.label == label) {
            Some(place) => self.listed.remove(place),
            None => self.new.take(label)?,
        };
        Some(Test { step: self.steps[label].1.clone(), cell })
    }

    /// Returns the purpose of a step, or `None` if it is no test.
    pub fn purpose_of(&self, label: &str, step: &Step) -> Option<Purpose> {
        if let Some((purpose, _)) = self.steps.get(label) {
            return Some(*purpose);
        }
        match step.role {
            Role::SelfTest | Role::Triage { .. } | Role::Missing => None,
            Role::Round { .. } => Some(Purpose::Round),
            // A resumed search no longer lists the saved plans that it has run.
            _ => Some(Purpose::Repetition),
        }
    }

    /// Takes the result of a step. Only one that this process began has a cell.
    pub fn learn(&mut self, ended: &Ended, cell: Option<&Cell>) {
        self.listed.retain(|cell| cell.label != ended.label);
        if let Some(cell) = cell
            && self.purpose_of(&ended.label, &ended.step) == Some(Purpose::Cell)
        {
            self.new.learn(cell, ended.gain);
        }
        // A search cannot pass without a verdict of these tests, which a busy minute can spoil.
        if ended.is_tolerated
            && let Some(Test { step, cell }) = self.second_tries.remove(&ended.label)
        {
            self.steps.insert(cell.label.clone(), (Purpose::Required, step));
            self.listed.insert(0, cell);
        }
    }
}
