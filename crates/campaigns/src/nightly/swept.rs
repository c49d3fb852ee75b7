//! The cells of a night that sweeps: the standard test, and the probes and rounds of `fuzz`, on
//! each target of the settings.

use super::{
    matrix::{Cell, Matrix, ReadPlan, label, words},
    rounds::Series,
    settings::NightSettings,
};
use crate::{
    CampaignError,
    fuzz::{Fix, FuzzProfile, Planned, Space, planned},
};
use plan::{
    Execution, Plan, PlanError, Request,
    config::{ApiVersion, Config},
    options::Given,
    stress::Stress,
};
use std::collections::VecDeque;

/// How much follows the probes: about five hours of random combinations on one target.
const RANDOM_ROUNDS: u64 = 120;
/// In the same unit, the rounds of one cluster of each kind. More are planned when they are needed.
const FIRST_ROUNDS: u64 = 48;

const STANDARD_TEST: &str = "standard-test";
/// The standard tests of all targets share a quarter of the limit, and each has a length in this range.
const STANDARD_DIVISOR: u64 = 4;
const STANDARD_SECONDS: (u64, u64) = (15, 300);

/// The flags after a target that its probes take. Each probe chooses the other options itself.
const TAKEN: [&str; 22] = [
    "--api-version",
    "--counterexamples-max",
    "--defect",
    "--details",
    "--fail-fast",
    "--failpoint",
    "--history-segment",
    "--json",
    "--live",
    "--metrics",
    "--pd-config",
    "--pd-server",
    "--per-key",
    "--prefix",
    "--read",
    "--region-split-size",
    "--set",
    "--stress",
    "--tikv-config",
    "--tikv-server",
    "--upgrade-to",
    "--version",
];

/// Returns each target of a sweep that has flags which no probe takes, with these flags.
pub fn ignored_by_sweep(settings: &NightSettings) -> Vec<(&str, Vec<String>)> {
    let ignored = |target: &str| {
        let words = words(target).unwrap_or_default();
        let names = words.iter().filter_map(|word| word.split('=').next());
        names.filter(|it| it.starts_with("--") && !TAKEN.contains(it)).map(str::to_owned).collect()
    };
    let targets = settings.targets.iter().filter(|_| settings.sweep == Some(true));
    let all = targets.map(|it| -> (&str, Vec<String>) { (it, ignored(it)) });
    all.filter(|(_, flags)| !flags.is_empty()).collect()
}

/// Returns a warning for each target whose server settings shape a cluster, as every probe does.
pub fn overridden_settings(settings: &NightSettings, read: ReadPlan<'_>) -> Vec<String> {
    let warning = |target: &String| {
        let flags = words(&format!("test --nemesis none --target {target}")).ok()?;
        let cluster = read(&flags).ok()?.config.cluster;
        let has_ttl = cluster.enable_ttl && cluster.api_version != ApiVersion::V2;
        (cluster.replicas != 3 || has_ttl).then(|| {
            format!("warning: each probe replaces the replicas and TTL of the target {target:?}")
        })
    };
    let targets = settings.targets.iter().filter(|it| it.starts_with("binaries"));
    targets.filter(|_| settings.sweep == Some(true)).filter_map(warning).collect()
}

/// What the plans of one target are made from.
#[derive(Debug, Clone)]
pub struct SweptTarget {
    /// The last part of its labels.
    pub name: String,
    seed: u64,
    space: Space,
    execution: Execution,
    settings: NightSettings,
    /// How much of the sweep is planned, in the unit of [`RANDOM_ROUNDS`].
    extent: u64,
    /// The number of groups in that.
    groups: usize,
}

/// The rounds of one long-lived cluster.
#[derive(Debug, Clone)]
pub struct Group {
    /// Its place among the groups of its target, which decides its shard.
    pub place: u64,
    pub rounds: VecDeque<Cell>,
}

impl SweptTarget {
    /// Plans as many rounds again as there were.
    pub fn more_rounds(&mut self) -> Result<VecDeque<Group>, CampaignError> {
        self.extent *= 2;
        let mut all = planned(self.seed, &self.space, self.extent)?;
        all.retain(|it| is_round(&it.name));
        Ok(self.new_groups(&all))
    }

    /// Returns the possible rounds of the groups that it has not returned before.
    fn new_groups(&mut self, rounds: &[Planned]) -> VecDeque<Group> {
        let all = || (0..).zip(rounds.chunk_by(|a, b| a.round == b.round));
        let new = all().skip(std::mem::replace(&mut self.groups, all().count()));
        let cell = |it: &Planned| Some(self.cell(&it.name, it.plan.clone().ok()?));
        new.map(|(place, rounds)| Group { place, rounds: rounds.iter().filter_map(cell).collect() })
            .filter(|it| !it.rounds.is_empty())
            .collect()
    }

    fn label(&self, probe: &str) -> String {
        label(&[("probe", probe), ("target", &self.name)])
    }

    fn cell(&self, probe: &str, mut plan: Plan) -> Cell {
        plan.execution = self.execution;
        plan.execution.fail_fast |= self.settings.fails_fast(&plan);
        cell(self.label(probe), plan)
    }
}

/// Returns the rounds, and the cells in an order in which neighbours can share a cluster.
pub fn of(
    settings: &NightSettings,
    seed: u64,
    read: ReadPlan<'_>,
) -> Result<Matrix, CampaignError> {
    with_first_rounds(FIRST_ROUNDS, settings, seed, read)
}

/// Like [`of`], and plans this much of the rounds at first. That must be whole groups.
pub fn with_first_rounds(
    first_rounds: u64,
    settings: &NightSettings,
    seed: u64,
    read: ReadPlan<'_>,
) -> Result<Matrix, CampaignError> {
    let (mut impossible, mut cells, mut series) = (Vec::new(), Vec::new(), Vec::new());
    for (number, target) in settings.targets.iter().enumerate() {
        let (space, execution) = space(target, read)?;
        let name = target_name(settings, number);
        let seed = seed.wrapping_add(number as u64);
        let standard = Planned {
            lacks_delays: false,
            // A probe's place decides its shard, and earlier releases had no standard test.
            round: u64::MAX,
            is_random: false,
            name: STANDARD_TEST.into(),
            plan: standard_test(settings, seed, &space).map_err(|it| it.to_string()),
        };
        let extent =
            if space.target.capabilities().controls_tikv() { first_rounds } else { RANDOM_ROUNDS };
        let (rounds, probes): (Vec<_>, Vec<_>) =
            planned(seed, &space, extent)?.into_iter().partition(|it| is_round(&it.name));
        let settings = settings.clone();
        let mut target = SweptTarget { name, seed, space, execution, settings, extent, groups: 0 };
        for probe in probes.into_iter().chain([standard]) {
            let cell = match probe.plan {
                Ok(plan) => Some(target.cell(&probe.name, plan)),
                Err(reason) if !probe.is_random => {
                    impossible.push((target.label(&probe.name), reason));
                    None
                }
                Err(_) => None,
            };
            cells.push((probe.round, cell));
        }
        let waiting = target.new_groups(&rounds);
        if !waiting.is_empty() {
            series.push(Series { target, waiting });
        } else if let Some(reason) = rounds.into_iter().find_map(|it| it.plan.err()) {
            impossible.push((target.label("rounds"), reason));
        }
    }
    cells.sort_by_key(|(round, _)| *round);
    let mut matrix = Matrix::of_probes(cells.into_iter().map(|(_, cell)| cell), impossible);
    // Rounds make better use of the time than the random combinations of another target.
    matrix.cells.retain(|it| series.is_empty() || !is_random(&it.label));
    matrix.rounds = series;
    Ok(matrix)
}

fn standard_test(settings: &NightSettings, seed: u64, space: &Space) -> Result<Plan, PlanError> {
    let share_s = settings.budget.ms / 1_000 / STANDARD_DIVISOR / settings.targets.len() as u64;
    let time_ms = share_s.clamp(STANDARD_SECONDS.0, STANDARD_SECONDS.1) * 1_000;
    let mut config = Config { seed, time_ms, target: space.target.clone(), ..Config::default() };
    if !config.allows_standard_test() {
        return Err(PlanError::Config("the standard test needs a cluster of its own".into()));
    }
    let Config { cluster, workload, .. } = &mut config;
    (cluster.defects, workload.prefix) = (space.defects.clone(), space.prefix.clone());
    cluster.read = space.read.unwrap_or_default();
    cluster.api_version = space.api_version.unwrap_or_default();
    let request = Request::of(Given::default());
    request.plan(request.config(config)?)
}

/// Returns true for the label of a standard test, with which every nightly run begins.
pub fn is_standard_test(label: &str) -> bool {
    label.split('.').next() == Some(STANDARD_TEST)
}

/// Orders probes that have waited equally long, which on a first night are all of them.
///
/// Searches that generate their own requests come first, because they can find what no probe aims at.
/// On the busy cluster of the rounds, other requests soon cover up the damage of a leader change.
/// Interleavings on two stores can show it, and also do all that those on one store do.
pub fn precedence(label: &str) -> usize {
    const FIRST: [&str; 4] = ["interleaved-leaders", "read-paths", "raw-sequences", "admin"];
    match label.split('.').next().unwrap_or_default() {
        "interleavings" => usize::MAX,
        name => FIRST.iter().position(|it| *it == name).unwrap_or(FIRST.len()),
    }
}

/// Returns the cells that test the declared fixes, and warns of those that cannot run.
pub fn fixes(
    settings: &NightSettings,
    bugs: &[String],
    seed: u64,
    read: ReadPlan<'_>,
) -> Result<Vec<Cell>, CampaignError> {
    let mut cells = Vec::new();
    for bug in bugs {
        for (label, target) in fix_labels(settings, bug) {
            let fix = Fix::new(bug, &space(target, read)?.0, seed, read)?;
            fix.warning().into_iter().for_each(terminal::note);
            cells.extend(fix.plan.map(|plan| cell(label, plan)));
        }
    }
    Ok(cells)
}

/// Returns the label and the target of each run that must test a fix: one for each build of TiKV,
/// or for the first target if there is none.
pub fn fix_labels<'a>(
    settings: &'a NightSettings,
    bug: &str,
) -> impl Iterator<Item = (String, &'a String)> {
    let all = || settings.targets.iter().enumerate();
    let mut targets: Vec<_> = all().filter(|it| it.1.starts_with("binaries")).collect();
    if targets.is_empty() {
        targets.extend(all().next());
    }
    targets.into_iter().map(move |(number, target)| match settings.targets.len() {
        1 => (format!("fixed.{bug}"), target),
        _ => (format!("fixed.{bug}.{}", target_name(settings, number)), target),
    })
}

/// Returns true for the label of a random combination. They only fill the time after the probes.
pub fn is_random(label: &str) -> bool {
    label.starts_with("random-")
}

/// Returns the number in the label of a round on a long-lived cluster, from 1.
pub fn round_number(label: &str) -> Option<u64> {
    label.strip_prefix("round-")?.split('.').next()?.parse().ok()
}

pub fn is_round(label: &str) -> bool {
    round_number(label).is_some()
}

/// Names a target by its kind, and by its place in the settings if there are several.
pub fn target_name(settings: &NightSettings, number: usize) -> String {
    let kind = settings.targets[number].split_whitespace().next().unwrap_or_default();
    if settings.targets.len() == 1 { kind.to_owned() } else { format!("{kind}-{}", number + 1) }
}

fn cell(label: String, plan: Plan) -> Cell {
    let (seed, time_ms) = (plan.config.seed, plan.config.time_ms);
    let (arguments, place) = (Vec::new(), Vec::new());
    Cell { label, arguments, seed, plan, time_ms, place }
}

/// Returns what the probes on a target have in common.
fn space(target: &str, read: ReadPlan<'_>) -> Result<(Space, Execution), CampaignError> {
    let mut flags = ["test", "--nemesis", "none", "--target"].map(str::to_owned).to_vec();
    flags.extend(words(target)?);
    let Plan { mut config, mut execution, .. } = read(&flags).map_err(|reason| {
        CampaignError::Settings(format!("the target {target:?} cannot be run: {reason}"))
    })?;
    // Each round draws its own stress, and each probe has chosen its times.
    if let Some(stress) = config.target.stress_mut() {
        *stress = Stress::default();
    }
    (execution.free_interval, execution.free_pause_max) = (false, false);
    let api_version = flags.iter().any(|it| it.starts_with("--api-version"))
        || config.cluster.api_version == ApiVersion::V2;
    let space = Space {
        api_version: api_version.then_some(config.cluster.api_version),
        target: config.target,
        prefix: config.workload.prefix,
        defects: config.cluster.defects,
        read: Some(config.cluster.read),
        profile: FuzzProfile::default(),
    };
    Ok((space, execution))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::nightly::matrix::Tried;
    use plan::config::{Config, WorkloadName};

    fn read(_: &[String]) -> Result<Plan, String> {
        Plan::draw(Config::default()).map_err(|error| error.to_string())
    }

    #[test]
    fn labels_are_distinct_and_leave_out_the_flags_of_a_target() {
        let targets = vec!["embedded --read lease".into(), "embedded".into()];
        let settings = NightSettings { targets, ..Default::default() };
        let matrix = of(&settings, 1, &read).expect("a sweep");
        let labels: std::collections::BTreeSet<&str> =
            matrix.cells.iter().map(|it| &*it.label).collect();
        assert_eq!(labels.len(), matrix.cells.len());
        assert!(labels.contains("slow-apply.embedded-2"), "{labels:?}");
    }

    #[test]
    fn the_first_night_begins_with_every_workload_on_the_embedded_cluster() {
        let settings = NightSettings { targets: vec!["embedded".into()], ..Default::default() };
        let mut matrix = of(&settings, 1, &read).expect("a sweep");
        let first = matrix.cells[0].label.clone();
        matrix.least_tried_first(1, &Tried::from([(first.clone(), 5)]));
        assert_eq!(matrix.cells[0].label, first);
        let fixed: Vec<_> =
            matrix.cells.iter().take_while(|it| !it.label.starts_with("random")).collect();
        for workload in WorkloadName::all() {
            assert!(
                fixed.iter().any(|it| it.plan.config.workload.name == *workload),
                "{workload:?}"
            );
        }
        let time_ms: u64 = fixed.iter().map(|it| it.time_ms).sum();
        assert!(time_ms < settings.budget.ms / 2, "{time_ms} ms");
    }
}
