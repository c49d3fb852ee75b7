//! The cells of a night that sweeps: the standard test, the tests of clients, and the probes and
//! rounds of `fuzz`, on each target of the settings.

use super::{
    NightSettings,
    flag_text::words,
    matrix::{Matrix, ReadPlan},
    night_settings::STANDARD_TEST,
};
use crate::{
    CampaignError,
    agenda::Test,
    fuzz::{Fix, FuzzProfile, Impossible, Space, Sweep},
    ledger::{Role, Skipped, Step},
};
use histories::Shard;
use plan::{
    Execution, Plan, PlanError, Request,
    config::{ApiVersion, Config},
    stress::Stress,
};

/// The clusters that follow the probes: about five hours of random combinations on one target.
const RANDOM_CLUSTERS: u64 = 120;
/// The groups of rounds for one cluster of each kind. More are planned when they are needed.
const FIRST_GROUPS: u64 = 4;

/// The standard tests of all targets share a quarter of the limit, and each has a length in this range.
const STANDARD_DIVISOR: u64 = 4;
const STANDARD_SECONDS: (u64, u64) = (15, 300);
/// The tests of the user's client on all targets share another quarter.
const CLIENT_DIVISOR: u64 = 4;

/// Returns the rounds, and the cells in an order in which neighbours can share a cluster.
pub fn of(
    settings: &NightSettings,
    seed: u64,
    read: ReadPlan<'_>,
) -> Result<Matrix, CampaignError> {
    with_first_groups(FIRST_GROUPS, settings, seed, read)
}

/// Like [`of`], and plans so many groups of rounds at first.
pub fn with_first_groups(
    groups: u64,
    settings: &NightSettings,
    seed: u64,
    read: ReadPlan<'_>,
) -> Result<Matrix, CampaignError> {
    let (mut probes, mut all_rounds, mut refused) = (Vec::new(), Vec::new(), Vec::new());
    for (number, target) in settings.targets.iter().enumerate() {
        let ((space, execution), seed) = (space(target, read)?, seed.wrapping_add(number as u64));
        let mut sweep = Sweep::new(seed, &space, &settings.target_name(number));
        (sweep.execution, sweep.fails_fast) = (Some(execution), settings.known_issues.is_empty());
        let mut planned = sweep.first_pass()?;
        if let Some(mut series) = sweep.series() {
            let whys = (0..groups).map(|_| series.plan_more(Shard::default()));
            let why = whys.collect::<Result<Vec<_>, _>>()?.into_iter().flatten().next();
            if series.waiting.is_empty() {
                let role = Role::Round { number: 1 };
                refused.extend(sweep.test("rounds", role, Err(why.unwrap_or_default())).err());
            } else {
                all_rounds.push(series);
            }
        } else {
            planned.extend(sweep.later(0..RANDOM_CLUSTERS)?);
        }
        probes.extend(planned.into_iter().map(|it| (it.cluster, it.test)));
        let standard = standard_test(settings, seed, &space).map_err(|it| it.to_string());
        // A probe's place decides its shard, and earlier releases had no standard test.
        probes.push((u64::MAX, sweep.test(STANDARD_TEST, Role::StandardTest, standard)));
        for test in client_tests(settings, &sweep, &space, read)? {
            probes.push((u64::MAX, test));
        }
    }
    probes.sort_by_key(|(cluster, _)| *cluster);
    // Rounds make better use of the time than the random combinations of another target.
    let unless_random = |test: Test| match test.step.role {
        Role::Random if !all_rounds.is_empty() => {
            Err(Impossible { label: test.cell.label, step: test.step, why: String::new() })
        }
        _ => Ok(test),
    };
    let mut matrix =
        Matrix::of_probes(probes.into_iter().map(|(_, it)| it.and_then(unless_random)));
    for rounds in refused {
        matrix.add_impossible(rounds);
    }
    matrix.rounds = all_rounds;
    Ok(matrix)
}

/// Returns the tests of the user's client program, and on real TiKV the searches with tikv-client.
fn client_tests(
    settings: &NightSettings,
    sweep: &Sweep,
    space: &Space,
    read: ReadPlan<'_>,
) -> Result<Vec<Result<Test, Impossible>>, CampaignError> {
    let mut tests = Vec::new();
    if let Some(command) = settings.client_program() {
        // That also identifies the program's build.
        let flags = ["test", "--nemesis=none", "--client-command", command.reveal()];
        read(&flags.map(str::to_owned)).map_err(|reason| {
            CampaignError::Settings(format!("the client program {command} cannot be run: {reason}"))
        })?;
        let share_s = settings.budget.ms / 1_000 / CLIENT_DIVISOR / settings.targets.len() as u64;
        tests.extend(sweep.of_client_program(&command, share_s)?);
    }
    if space.target.capabilities().controls_tikv() {
        tests.extend(sweep.of_tikv_client()?);
    }
    Ok(tests)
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
    let request = Request::default();
    request.plan(request.config(config)?)
}

/// Orders probes that have waited equally long, which on a first night are all of them.
///
/// Searches that generate their own requests come first, because they can find what no probe aims at.
/// On the busy cluster of the rounds, other requests soon cover up the damage of a leader change.
/// Interleavings on two stores can show it, and also do all that those on one store do.
pub fn precedence(probe: &str) -> usize {
    const FIRST: [&str; 4] = ["interleaved-leaders", "read-paths", "raw-sequences", "admin"];
    match probe {
        "interleavings" => usize::MAX,
        name => FIRST.iter().position(|it| *it == name).unwrap_or(FIRST.len()),
    }
}

/// Returns the tests of the declared fixes, and warns of those that cannot run.
pub fn fixes(
    settings: &NightSettings,
    bugs: &[String],
    seed: u64,
    read: ReadPlan<'_>,
) -> Result<Vec<Result<Test, Skipped>>, CampaignError> {
    let mut tests = Vec::new();
    for bug in bugs {
        for number in fix_targets(settings) {
            let fix = Fix::new(
                bug,
                &space(&settings.targets[number], read)?.0,
                settings.client_program(),
                seed,
                read,
            )?;
            fix.warning().into_iter().for_each(text::note);
            let step = Step::new(Role::Fix { bug: bug.clone() }, &settings.target_name(number));
            let label = match settings.targets.len() {
                1 => format!("fixed.{bug}"),
                _ => format!("fixed.{bug}.{}", step.target),
            };
            tests.push(match fix.plan {
                Ok(plan) => Ok(Test::of_plan(label, step, plan)),
                Err(why) => Err(Impossible { label, step, why }.into()),
            });
        }
    }
    Ok(tests)
}

/// Returns the numbers of the targets that must test a fix: each build of TiKV, or the first target
/// if there is none.
pub fn fix_targets(settings: &NightSettings) -> Vec<usize> {
    let all = || 0..settings.targets.len();
    let builds: Vec<_> = all().filter(|it| settings.targets[*it].starts_with("binaries")).collect();
    if builds.is_empty() { all().take(1).collect() } else { builds }
}

/// Returns what the probes on a target have in common.
pub fn space(target: &str, read: ReadPlan<'_>) -> Result<(Space, Execution), CampaignError> {
    let mut flags = ["test", "--nemesis", "none", "--target"].map(str::to_owned).to_vec();
    flags.extend(words(target)?);
    let Plan { mut config, mut execution, .. } = read(&flags).map_err(|reason| {
        let target = plan::config::hidden_line(target);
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
    use crate::nightly::settings::matrix::Tried;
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
        assert!(labels.contains("raw-leases.embedded-2"), "{labels:?}");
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
