//! Turns the settings into tests: a cell for every combination of workload, nemesis, target, profile
//! and client, and a run for each known issue.
//!
//! In: the settings, their parsed values, and the night's seed. Out: a [`Matrix`], whose cells each
//! have a plan and the command that a user could type for it. The same input gives the same seeds.
//!
//! An *axis* is one of those five lists in the settings, a *cell* is one test, and its *label* is
//! its name. If the settings ask for a *sweep*, the built-in set of tests, `swept` supplies the
//! tests instead. A *known issue* is a bug that the user has declared in the settings, so that it
//! does not fail the run.

use super::{
    NightSettings, ParsedCommand, ParsedSettings,
    flag_text::{label, rejected_text},
    matrix::{Cell, Matrix},
    swept, unused_flags,
};
use crate::{
    CampaignError, Rejection,
    agenda::Test,
    fuzz::Impossible,
    ledger::{Role, Step},
};
use rand::{RngExt, SeedableRng};
use rand_chacha::ChaCha8Rng;
use std::collections::BTreeMap;

/// The place of the target among the axes.
const TARGET_AXIS: usize = 2;
/// The most faults in the schedules of all cells, which are in memory together.
const FAULTS_MAX: usize = 5_000_000;

/// One value of each axis.
#[derive(Debug, Clone)]
pub struct Combination<'a> {
    /// The number of each value on its axis.
    place: Vec<usize>,
    /// The flag of each axis, without its dashes, and the value.
    pub values: Vec<(&'static str, &'a str)>,
}

/// The run that shows a known issue.
#[derive(Debug)]
pub struct IssueRun {
    name: String,
    label: String,
    /// Its flags of `test`.
    pub flags: String,
    /// The number of the target on which it runs; `None` if its flags name their own.
    pub target: Option<usize>,
}

impl NightSettings {
    /// Returns every combination of the axes; the last axis varies fastest.
    pub fn combinations(&self) -> Result<Vec<Combination<'_>>, CampaignError> {
        self.check_size()?;
        let mut all = vec![Combination { place: Vec::new(), values: Vec::new() }];
        for (flag, values) in self.axes() {
            let mut longer = Vec::new();
            for combination in &all {
                for (number, value) in values.iter().enumerate() {
                    let mut next = combination.clone();
                    next.place.push(number);
                    next.values.push((flag, value));
                    longer.push(next);
                }
            }
            all = longer;
        }
        Ok(all)
    }

    /// Returns the runs that show known issues. They use real TiKV if the settings name it.
    pub fn issue_runs(&self) -> Vec<IssueRun> {
        let preferred = self.real_target().or_else(|| self.targets.first());
        let number = self.targets.iter().position(|target| Some(target) == preferred);
        let mut runs = Vec::new();
        for issue in self.issues() {
            let label = issue.label();
            let Some(flags) = issue.shown_by else { continue };
            let target = if flags.contains("--target") { None } else { number };
            runs.push(IssueRun { name: issue.name, label, flags, target });
        }
        runs
    }
}

/// Validates the user's settings and returns their tests. A setting that no test would use is an
/// error.
pub fn combine(
    settings: &NightSettings,
    seed: u64,
    parsed: &ParsedSettings,
) -> Result<Matrix, CampaignError> {
    settings.check_size()?;
    unused_flags::reject_in_settings(settings, parsed)?;
    if settings.sweep != Some(true) {
        reject_equal_labels(settings)?;
    }
    let matrix = planned(settings, seed, parsed)?;
    unused_flags::reject_untested(settings, &matrix)?;
    Ok(matrix)
}

/// Returns the tests of settings that were already accepted, perhaps by an earlier release, and so
/// skips the extra validation of `combine`.
pub fn planned(
    settings: &NightSettings,
    seed: u64,
    parsed: &ParsedSettings,
) -> Result<Matrix, CampaignError> {
    settings.check_size()?;
    if settings.sweep == Some(true) {
        return swept::of(settings, seed, parsed);
    }
    let combinations = settings.combinations()?;
    if combinations.len() != parsed.cells.len() {
        return Err(CampaignError::Unexpected("the cells of the matrix were not parsed".into()));
    }
    let mut tests = Vec::new();
    let mut rejected = Vec::new();
    let mut faults = 0;
    for (Combination { place, values }, command) in combinations.into_iter().zip(&parsed.cells) {
        let role = Role::Cell { values: values.iter().map(|value| label(&[*value])).collect() };
        let step = Step::new(role, &settings.target_name(place[TARGET_AXIS]));
        let label = label(&values);
        match cell_of_matrix(command, settings, seed, &label) {
            Ok(cell) => {
                count_faults(&mut faults, &cell)?;
                tests.push(Ok(Test { step, cell: Cell { place, ..cell } }));
            }
            Err(rejection) => {
                tests.push(Err(Impossible { label, step, why: rejection.to_string() }));
                rejected.push((place, rejection));
            }
        }
    }
    let matrix = Matrix::of_cells(tests, seed);
    reject_unused_values(settings, &matrix.cells, &rejected, parsed.culprit)?;
    Ok(matrix)
}

/// Returns the runs that show known issues.
pub fn known_tests(
    settings: &NightSettings,
    seed: u64,
    parsed: &ParsedSettings,
) -> Result<Vec<Test>, CampaignError> {
    let mut tests = Vec::new();
    let mut faults = 0;
    for (run, command) in settings.issue_runs().into_iter().zip(&parsed.issues) {
        let command = command.as_ref().map_err(Rejection::clone);
        let cell = command.and_then(|command| cell(command, seed, &run.label));
        let mut cell = cell.map_err(|rejection| {
            let name = &run.name;
            CampaignError::Settings(format!("the known issue {name:?} cannot be run: {rejection}"))
        })?;
        unused_flags::remove_untested(&mut cell);
        count_faults(&mut faults, &cell)?;
        let target = run.target.map_or_default(|number| settings.target_name(number));
        tests.push(Test { step: Step::new(Role::KnownIssue { name: run.name }, &target), cell });
    }
    Ok(tests)
}

/// Builds the cell of one combination, with `--fail-fast` if the settings imply it.
fn cell_of_matrix(
    command: &Result<ParsedCommand, Rejection>,
    settings: &NightSettings,
    night_seed: u64,
    label: &str,
) -> Result<Cell, Rejection> {
    let command = command.as_ref().map_err(Rejection::clone)?;
    let mut cell = cell(command, night_seed, label)?;
    if settings.fails_fast(&cell.plan) && !cell.plan.execution.fail_fast {
        cell.plan.execution.fail_fast = true;
        let after_own_flags = 1 + command.own_flags.len();
        cell.arguments.insert(after_own_flags, "--fail-fast".to_owned());
    }
    unused_flags::remove_untested(&mut cell);
    // On a cluster that the tester does not start, a cell runs as a `test` command, which would
    // reject a value that it cannot test.
    if !cell.plan.config.target.is_ours()
        && let Some(value) = cell.plan.untested().iter().find(|option| !option.is_whole_flag())
    {
        return Err(Rejection::because(value));
    }
    Ok(cell)
}

/// Draws the plan of a test. Its seed depends only on the night's seed and on its label, so it stays
/// the same whatever else is in the settings.
fn cell(command: &ParsedCommand, night_seed: u64, label: &str) -> Result<Cell, Rejection> {
    let label_hash = u64::from(crc32fast::hash(label.as_bytes()));
    let mut random = ChaCha8Rng::seed_from_u64(night_seed ^ (label_hash << 32));
    let seed = u64::from(random.random::<u32>());
    let plan = command.test.plan(seed).map_err(Rejection::because)?;

    let mut arguments = vec!["test".to_owned()];
    arguments.extend_from_slice(&command.own_flags);
    arguments.extend_from_slice(&command.default_flags);
    arguments.extend(["--seed".to_owned(), seed.to_string()]);
    Ok(Cell {
        label: label.to_owned(),
        arguments,
        seed,
        time_ms: plan.config.time_ms,
        plan,
        options: command.test.options,
        place: Vec::new(),
    })
}

/// Adds a cell's faults to the total in `faults`, and fails if that exceeds `FAULTS_MAX`.
fn count_faults(faults: &mut usize, cell: &Cell) -> Result<(), CampaignError> {
    *faults += cell.plan.faults.len();
    if *faults > FAULTS_MAX {
        return Err(CampaignError::Malformed(format!(
            "the runs of the settings exceed the limit of {FAULTS_MAX} faults: use a shorter time"
        )));
    }
    Ok(())
}

/// Runs are told apart by their labels, so only one of two values with the same label would run.
fn reject_equal_labels(settings: &NightSettings) -> Result<(), CampaignError> {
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

/// Rejects a value that is in no possible combination. `rejected` has the position on each axis of
/// every impossible combination. `culprit` is the axis that makes the first one impossible.
fn reject_unused_values(
    settings: &NightSettings,
    cells: &[Cell],
    rejected: &[(Vec<usize>, Rejection)],
    culprit: Option<usize>,
) -> Result<(), CampaignError> {
    let axes = settings.axes();
    let defaults = NightSettings::default();
    for (axis, (flag, values)) in axes.into_iter().enumerate() {
        // The user did not choose the defaults, so those that the targets lack are only left out.
        if values == defaults.axes()[axis].1 && !cells.is_empty() {
            continue;
        }
        let is_used = |number: usize| cells.iter().any(|cell| cell.place[axis] == number);
        let Some(unused) = (0..values.len()).find(|number| !is_used(*number)) else { continue };
        let first_with_value = rejected.iter().find(|(place, _rejection)| place[axis] == unused);
        let rejection = match first_with_value {
            Some((_place, rejection)) => rejection,
            None => &Rejection::because("no combination is left"),
        };
        return Err(match culprit {
            // Without any cell every value is unused, and the rejection is of the first combination.
            Some(culprit) if cells.is_empty() => {
                let (flag, values) = axes[culprit];
                unusable_value(flag, &values[0], rejection)
            }
            _ => unusable_value(flag, &values[unused], rejection),
        });
    }
    Ok(())
}

fn unusable_value(flag: &str, value: &str, rejection: &Rejection) -> CampaignError {
    let hint = if value.contains(", ") { "; write a list without spaces" } else { "" };
    let shown = rejected_text(value, rejection);
    CampaignError::Settings(format!(
        "the {flag} {shown:?} in the settings cannot be run: {rejection}{hint}"
    ))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{executor::Work, nightly::settings::fixtures::on_embedded};

    /// Combines settings whose target has no clock faults.
    fn without_clock_skew(settings: &NightSettings) -> Result<Matrix, CampaignError> {
        let mut parsed = on_embedded(settings);
        for (combination, cell) in settings.combinations()?.iter().zip(&mut parsed.cells) {
            if combination.values.contains(&("nemesis", "clock-skew")) {
                *cell = Err(Rejection::because("no wrong clocks"));
            }
        }
        combine(settings, 1, &parsed)
    }

    #[test]
    fn of_the_defaults_only_what_the_targets_can_suffer_is_run() {
        let mut settings = NightSettings::default();
        let matrix = without_clock_skew(&settings).expect("some can be run");
        assert!(!matrix.cells.is_empty() && !matrix.impossible.is_empty());
        settings.nemeses = vec!["none".to_owned(), "clock-skew".to_owned()];
        let rejected = without_clock_skew(&settings).expect_err("it was asked for");
        assert!(rejected.to_string().contains("\"clock-skew\""), "{rejected}");
    }

    #[test]
    fn settings_beyond_a_limit_are_rejected_before_any_cell_is_read() {
        let values = |count| vec!["a".to_owned(); count];
        let issue = "[[known-issues]]\nname = 'a'\n";
        let large_matrix = NightSettings {
            workloads: values(500),
            nemeses: values(500),
            clients: values(400),
            ..NightSettings::default()
        };
        for (settings, limit) in [
            (large_matrix, "5000 cells"),
            (NightSettings { targets: values(33), sweep: Some(true), ..Default::default() }, "32"),
            (NightSettings::parse(&issue.repeat(1_001)).expect("TOML"), "1000 known issues"),
        ] {
            let error = combine(&settings, 1, &ParsedSettings::default()).expect_err(limit);
            assert!(
                matches!(&error, CampaignError::Malformed(reason) if reason.contains(limit)),
                "{error}"
            );
        }
    }

    #[test]
    fn the_faults_of_all_cells_are_limited() {
        let cell = &without_clock_skew(&NightSettings::default()).expect("a matrix").cells[0];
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
                for cell in without_clock_skew(&settings).expect("a matrix").cells {
                    let Work::PlanAsCommand(plan, _options) = cell.work() else {
                        panic!("{}", cell.label)
                    };
                    let expected = fails_fast && !plan.traits().continues_after_failure;
                    assert_eq!(plan.execution.fail_fast, expected, "{}", cell.label);
                    let is_printed = cell.arguments.contains(&"--fail-fast".to_owned());
                    assert_eq!(is_printed, expected && !sweep, "{}", cell.label);
                }
            }
        }
    }
}
