//! The matrix: every combination of workload, nemesis, target, profile and client mode, in an order
//! drawn from a seed.
//!
//! In: settings, the night's seed, what earlier nights tried, and what tonight's runs gained. Out:
//! [`Cell`]s, each a command that a user could type, and the impossible combinations, with reasons.
//! Cells that were tried least come first. Among these a bandit chooses: values that were not tried
//! tonight, so that a short night still sees every value of every axis, and then those whose runs
//! still fail or reach something new. Pure: the same input gives the same order and the same seeds
//! of runs.

use super::{
    NightSettings,
    flag_text::{label, words},
    swept,
    targets::Targets,
    unused_flags,
};
use crate::{
    CampaignError,
    agenda::{Group, Series, Test},
    fuzz::{Impossible, is_upgrade},
    ledger::{Role, Skip, Skipped, Step},
};
use histories::Shard;
use plan::{
    Plan,
    config::{Config, hidden_line, line_until_private},
};
use rand::{RngExt, SeedableRng, seq::SliceRandom};
use rand_chacha::ChaCha8Rng;
use std::collections::BTreeMap;

pub use crate::agenda::cell::{Cell, Choice, Tried};

/// The place of the target among the axes.
const TARGET_AXIS: usize = 2;
/// The most faults in the schedules of all cells, which are in memory together.
const FAULTS_MAX: usize = 5_000_000;

/// Parses a command line that begins with `test` into its checked plan.
pub type ReadPlan<'a> = &'a dyn Fn(&[String]) -> Result<Plan, String>;

/// All possible runs, in order, and the impossible ones.
#[derive(Debug, Default)]
pub struct Matrix {
    /// The possible runs, in order.
    pub cells: Vec<Cell>,
    /// The impossible combinations: the label, and the sentence that refuses it.
    pub impossible: Vec<(String, String)>,
    /// The rounds that follow the cells, for each target that has any.
    pub(crate) rounds: Vec<Series>,
    /// The step of each cell, and of each impossible one, by label.
    steps: BTreeMap<String, Step>,
    /// The cells that earlier nights tried.
    tried: Tried,
    /// True for a sweep, whose order is not drawn.
    is_fixed: bool,
    /// Each probe's place in its sweep, by label. Impossible probes have places too, so that
    /// machines with different privileges agree on the shards.
    probe_places: BTreeMap<String, u64>,
}

impl Matrix {
    /// Returns a sweep in a fixed order.
    pub(crate) fn of_probes(probes: impl Iterator<Item = Result<Test, Impossible>>) -> Self {
        let mut matrix = Self { is_fixed: true, ..Self::default() };
        for (place, probe) in (0_u64..).zip(probes) {
            match probe {
                Ok(Test { step, cell }) => {
                    matrix.probe_places.insert(cell.label.clone(), place);
                    matrix.steps.insert(cell.label.clone(), step);
                    matrix.cells.push(cell);
                }
                Err(it) if it.step.role == Role::Random => {}
                Err(it) => matrix.add_impossible(it),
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

    pub(crate) fn step_of(&self, label: &str) -> Step {
        self.steps.get(label).cloned().unwrap_or_default()
    }

    pub(crate) fn tests(&self) -> impl Iterator<Item = Test> {
        self.cells.iter().map(|it| Test { step: self.step_of(&it.label), cell: it.clone() })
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
        let outside = cells.filter(|(_, place)| !shards.iter().any(|it| it.has_place(*place)));
        let all = outside.map(|(cell, _)| self.skip(&cell.label, Skip::NoShard));
        all.filter(|it| it.step.role != Role::Random).collect()
    }

    /// Keeps the cells of a shard. The order that the seed draws decides, not earlier nights, which
    /// other machines may not know.
    pub fn keep(&mut self, shard: Shard) {
        let mut place = self.shard_places().into_iter();
        self.cells.retain(|_| place.next().is_some_and(|place| shard.has_place(place)));
    }

    /// Puts the cells first that were tried least in earlier nights. The seed, which is that of the
    /// matrix, decides between equals.
    pub fn least_tried_first(&mut self, seed: u64, tried: &Tried) {
        if self.is_fixed {
            return;
        }
        self.tried.clone_from(tried);
        self.cells = ordered(std::mem::take(&mut self.cells), seed, tried);
    }

    /// Orders the probes of a sweep by the night of their last run, with random combinations last.
    /// Groups of rounds differ in their kind of cluster, and a short limit reaches only one, so
    /// those and their targets are ordered in the same way.
    pub(crate) fn longest_waiting_first(&mut self, last_run: impl Fn(&str) -> Option<usize>) {
        if !self.is_fixed {
            return;
        }
        let has_rounds = !self.rounds.is_empty();
        self.cells.sort_by_cached_key(|Cell { label, plan, .. }| {
            match self.steps.get(label).map(|it| &it.role) {
                Some(Role::StandardTest) => (None, None),
                // A search cannot pass without it.
                Some(Role::Probe { .. }) if is_upgrade(plan) => (None, None),
                Some(Role::Probe { name }) => {
                    (last_run(label), has_rounds.then(|| swept::precedence(name)))
                }
                _ => (Some(usize::MAX), None),
            }
        });
        let of_group =
            |it: &Group| it.rounds.iter().filter_map(|it| last_run(&it.cell.label)).max();
        for series in &mut self.rounds {
            series.waiting.make_contiguous().sort_by_cached_key(of_group);
        }
        self.rounds.sort_by_cached_key(|it| it.waiting.back().and_then(of_group));
    }

    /// Begins to choose from the cells, given what some of them gained already, by label.
    pub fn choice<'a>(&self, gains: impl Iterator<Item = (&'a str, f64)>) -> Choice {
        Choice::after(self.cells.clone(), &self.tried, gains)
    }
}

/// Returns the runs of the user's settings, and rejects any part of those that would not be tested.
pub fn combine(
    settings: &NightSettings,
    seed: u64,
    read: ReadPlan<'_>,
) -> Result<Matrix, CampaignError> {
    settings.check_size()?;
    unused_flags::reject_in_settings(settings, read)?;
    if settings.sweep != Some(true) {
        refuse_namesakes(settings)?;
    }
    let matrix = planned(settings, seed, read)?;
    unused_flags::reject_untested(settings, &matrix)?;
    Ok(matrix)
}

/// Combines the axes of settings that have been accepted, perhaps by an earlier release. A value
/// that cannot be combined with anything is refused: it is a mistake, unless nobody chose it.
pub(crate) fn planned(
    settings: &NightSettings,
    seed: u64,
    read: ReadPlan<'_>,
) -> Result<Matrix, CampaignError> {
    settings.check_size()?;
    if settings.sweep == Some(true) {
        return swept::of(settings, seed, read);
    }
    let axes = settings.axes();
    let (mut matrix, mut faults) = (Matrix::default(), 0);
    for place in places(&axes.map(|(_, values)| values.len())) {
        let values: Vec<(&str, &str)> = axes
            .iter()
            .zip(&place)
            .map(|((flag, values), &at)| (*flag, values[at].as_str()))
            .collect();
        let role = Role::Cell { values: values.iter().map(|it| label(&[*it])).collect() };
        let label = label(&values);
        matrix
            .steps
            .insert(label.clone(), Step::new(role, &settings.target_name(place[TARGET_AXIS])));
        match cell(&values, settings, (seed, read), &label, &place) {
            Ok(cell) => {
                count_faults(&mut faults, &cell)?;
                matrix.cells.push(cell);
            }
            Err(failure) => matrix.impossible.push((label, failure.to_string())),
        }
    }
    refuse_lonely_values(settings, &matrix, read)?;
    matrix.cells = ordered(matrix.cells, seed, &Tried::new());
    Ok(matrix)
}

fn count_faults(faults: &mut usize, cell: &Cell) -> Result<(), CampaignError> {
    *faults += cell.plan.faults.len();
    if *faults > FAULTS_MAX {
        return Err(CampaignError::Malformed(format!(
            "the runs of the settings exceed the limit of {FAULTS_MAX} faults: use a shorter time"
        )));
    }
    Ok(())
}

/// Returns every combination; the last axis varies fastest.
fn places(lengths: &[usize]) -> Vec<Vec<usize>> {
    lengths.iter().fold(vec![Vec::new()], |places, &length| {
        let longer = |place: &Vec<usize>, at: usize| [place.as_slice(), &[at]].concat();
        places.iter().flat_map(|place| (0..length).map(move |at| longer(place, at))).collect()
    })
}

fn cell(
    values: &[(&str, &str)],
    settings: &NightSettings,
    (seed, read): (u64, ReadPlan<'_>),
    label: &str,
    place: &[usize],
) -> Result<Cell, CampaignError> {
    let arguments = test_arguments(values)?;
    let of_values = arguments.len();
    let mut cell = finished(arguments, settings, (seed, read), label, place)?;
    if settings.fails_fast(&cell.plan) && !cell.plan.execution.fail_fast {
        cell.plan.execution.fail_fast = true;
        cell.arguments.insert(of_values, "--fail-fast".to_owned());
    }
    unused_flags::remove_untested(&mut cell);
    // Such a cell runs as a command, which would be rejected.
    if !cell.plan.config.target.is_ours()
        && let Some(value) = cell.plan.untested().iter().find(|it| !it.is_whole_flag())
    {
        return Err(CampaignError::Settings(value.to_string()));
    }
    Ok(cell)
}

/// Returns the command line for values of the axes.
pub(crate) fn test_arguments(values: &[(&str, &str)]) -> Result<Vec<String>, CampaignError> {
    let mut arguments = vec!["test".to_owned()];
    for (flag, value) in values {
        // A value that is a flag itself stands alone, as `--client-command`.
        arguments.extend((!value.starts_with("--")).then(|| format!("--{flag}")));
        arguments.extend(words(value)?);
    }
    Ok(arguments)
}

/// Returns the runs that show known issues. They take real TiKV, where the settings name it.
pub(crate) fn known_tests(
    settings: &NightSettings,
    seed: u64,
    read: ReadPlan<'_>,
) -> Result<Vec<Test>, CampaignError> {
    let target = settings.real_target().or_else(|| settings.targets.first());
    let number = settings.targets.iter().position(|it| Some(it) == target);
    let (mut cells, mut faults) = (Vec::new(), 0);
    for issue in settings.issues() {
        let Some(flags) = &issue.shown_by else { continue };
        let mut arguments = vec!["test".to_owned()];
        if let Some(target) = target.filter(|_| !flags.contains("--target")) {
            arguments.push("--target".to_owned());
            arguments.extend(words(target)?);
        }
        arguments.extend(words(flags)?);
        let mut cell = finished(arguments, settings, (seed, read), &issue.label(), &[]).map_err(
            |failure| {
                CampaignError::Settings(format!(
                    "the known issue {:?} cannot be run: {failure}",
                    issue.name
                ))
            },
        )?;
        unused_flags::remove_untested(&mut cell);
        count_faults(&mut faults, &cell)?;
        let own = number.filter(|_| !flags.contains("--target")).map(|it| settings.target_name(it));
        let step = Step::new(Role::KnownIssue { name: issue.name }, &own.unwrap_or_default());
        cells.push(Test { step, cell });
    }
    Ok(cells)
}

/// Returns a cell with its time and seed.
fn finished(
    mut arguments: Vec<String>,
    settings: &NightSettings,
    (seed, read): (u64, ReadPlan<'_>),
    label: &str,
    place: &[usize],
) -> Result<Cell, CampaignError> {
    if !arguments.iter().any(|word| word == "--time" || word.starts_with("--time=")) {
        arguments.extend(["--time".to_owned(), String::from(settings.time)]);
    }
    // A combination keeps its seed, whatever else is in the settings.
    let own = u64::from(crc32fast::hash(label.as_bytes()));
    let seed = u64::from(ChaCha8Rng::seed_from_u64(seed ^ (own << 32)).random::<u32>());
    arguments.extend(["--seed".to_owned(), seed.to_string()]);
    let plan = read(&arguments).map_err(CampaignError::Settings)?;
    let time_ms = plan.config.time_ms;
    let (label, place) = (label.to_owned(), place.to_vec());
    Ok(Cell { label, arguments, seed, plan, time_ms, place })
}

/// Returns the flags for what a plan may not choose: its target's programs and hosts, and the
/// client's program. `None` if the night's settings do not have them.
pub fn replay_flags(
    settings: &NightSettings,
    config: &Config,
    read: ReadPlan<'_>,
) -> Option<Vec<String>> {
    Some(Targets::of(settings, read).retry(config, None).ok()?.flags)
}

/// Runs are told apart by their labels, so only one of two values with the same label would run.
fn refuse_namesakes(settings: &NightSettings) -> Result<(), CampaignError> {
    for (flag, values) in settings.axes() {
        let mut by_label = BTreeMap::new();
        for value in values {
            let name = label(&[(flag, value)]);
            if by_label.insert(name.clone(), value).is_some_and(|other| other != value) {
                return Err(CampaignError::Settings(format!(
                    "two values of the {flag} in the settings would both be called {name}: let them \
                     differ in more than punctuation"
                )));
            }
        }
    }
    Ok(())
}

fn refuse_lonely_values(
    settings: &NightSettings,
    matrix: &Matrix,
    read: ReadPlan<'_>,
) -> Result<(), CampaignError> {
    let defaults = NightSettings::default();
    for (axis, (flag, values)) in settings.axes().into_iter().enumerate() {
        let used = |at: usize| matrix.cells.iter().any(|cell| cell.place[axis] == at);
        // The user did not choose the defaults, so those that the targets do not support are left
        // out.
        if values == defaults.axes()[axis].1 && !matrix.cells.is_empty() {
            continue;
        }
        let Some(lonely) = (0..values.len()).find(|&at| !used(at)) else { continue };
        let part = label(&[(flag, &values[lonely])]);
        let about = |label: &str| matches!(matrix.step_of(label).role, Role::Cell { values } if values[axis] == part);
        let reason = matrix.impossible.iter().find(|(label, _)| about(label));
        // Without any cell, every value is lonely. The reason is that of the first combination.
        let first: Vec<_> =
            settings.axes().iter().filter_map(|it| Some((it.0, it.1.first()?.as_str()))).collect();
        let culprit =
            matrix.cells.is_empty().then(|| super::blame::culprit(&first, read)).flatten();
        let (flag, value) = culprit.unwrap_or((flag, &values[lonely]));
        let hint = if value.contains(", ") { "; write a list without spaces" } else { "" };
        let reason = reason.map_or("no combination is left", |(_, sentence)| sentence.as_str());
        // Without quotes, a command's arguments look like flags of ours.
        let is_unparsed = reason.starts_with("unexpected argument");
        let shown = if is_unparsed { line_until_private(value) } else { hidden_line(value) };
        return Err(CampaignError::Settings(format!(
            "the {flag} {shown:?} in the settings cannot be run: {reason}{hint}"
        )));
    }
    Ok(())
}

/// Orders cells as a night would run them if none gained anything. The seed decides between equals.
fn ordered(mut cells: Vec<Cell>, seed: u64, tried: &Tried) -> Vec<Cell> {
    // Sorted cells are shuffled to the same order, independent of their original order.
    cells.sort_by(|a, b| a.place.cmp(&b.place));
    cells.shuffle(&mut ChaCha8Rng::seed_from_u64(seed));
    let mut choice = Choice::after(cells, tried, std::iter::empty());
    let next = || {
        let cell = choice.take_next(1, |_| true)?;
        choice.learn(&cell, 0.0);
        Some(cell)
    };
    std::iter::from_fn(next).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::executor::Work;

    /// Knows no flags, and a target that refuses wrong clocks.
    fn read(words: &[String]) -> Result<Plan, String> {
        let is_refused = words.iter().any(|word| word == "clock-skew");
        let plan = Plan::draw(Config::default()).expect("a plan");
        if is_refused { Err("no wrong clocks".into()) } else { Ok(plan) }
    }

    #[test]
    fn of_the_defaults_only_what_the_targets_can_suffer_is_run() {
        let mut settings = NightSettings::default();
        let matrix = combine(&settings, 1, &read).expect("some can be run");
        assert!(!matrix.cells.is_empty() && !matrix.impossible.is_empty());
        settings.nemeses = vec!["none".to_owned(), "clock-skew".to_owned()];
        let refused = combine(&settings, 1, &read).expect_err("it was asked for");
        assert!(refused.to_string().contains("\"clock-skew\""), "{refused}");
    }

    #[test]
    fn settings_beyond_a_limit_are_rejected_before_any_cell_is_read() {
        let values = |count| vec!["a".to_owned(); count];
        let (workloads, nemeses, clients) = (values(500), values(500), values(400));
        let issue = "[[known-issues]]\nname = 'a'\n";
        for (settings, limit) in [
            (NightSettings { workloads, nemeses, clients, ..Default::default() }, "5000 cells"),
            (NightSettings { targets: values(33), sweep: Some(true), ..Default::default() }, "32"),
            (NightSettings::parse(&issue.repeat(1_001)).expect("TOML"), "1000 known issues"),
        ] {
            let error = combine(&settings, 1, &|_| panic!("a cell was read")).expect_err(limit);
            assert!(
                matches!(&error, CampaignError::Malformed(it) if it.contains(limit)),
                "{error}"
            );
        }
    }

    #[test]
    fn the_faults_of_all_cells_are_limited() {
        let cell = &combine(&NightSettings::default(), 1, &read).expect("a matrix").cells[0];
        let mut faults = FAULTS_MAX - cell.plan.faults.len();
        assert!(count_faults(&mut faults, cell).is_ok());
        assert!(matches!(count_faults(&mut faults, cell), Err(CampaignError::Malformed(_))));
    }

    #[test]
    fn cells_and_probes_fail_fast_unless_an_issue_is_declared_or_they_run_episodes() {
        for sweep in [false, true] {
            for (issues, fails_fast) in [("", true), ("[[known-issues]]\nname = 'a'", false)] {
                let text = format!("sweep = {sweep}\ntargets = ['embedded']\n{issues}");
                let settings = NightSettings::parse(&text).expect("TOML");
                for cell in combine(&settings, 1, &read).expect("a matrix").cells {
                    let Work::PlanAsCommand(plan) = cell.work() else { panic!("{}", cell.label) };
                    let expected = fails_fast && !plan.traits().continues_after_failure;
                    assert_eq!(plan.execution.fail_fast, expected, "{}", cell.label);
                    let is_printed = cell.arguments.contains(&"--fail-fast".to_owned());
                    assert_eq!(is_printed, expected && !sweep, "{}", cell.label);
                }
            }
        }
    }
}
