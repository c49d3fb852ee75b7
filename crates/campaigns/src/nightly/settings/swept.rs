//! The cells of a night that sweeps: the standard test, the tests of clients, and the probes and
//! rounds of `fuzz`, on each target of the settings.

use super::{
    NightSettings, ParsedSettings, TargetPlan,
    flag_text::{flag_names, rejected_text},
    matrix::Matrix,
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

/// The standard test lasts a twelfth of a target's time, so that rounds can begin early.
const STANDARD_DIVISOR: u64 = 12;
const STANDARD_SECONDS: (u64, u64) = (15, 300);
/// It needs this long for all its parts, which it gets unless that is over a quarter of the time.
const WHOLE_STANDARD_SECONDS: u64 = 60;
/// The tests of the user's client on all targets last a quarter of the limit.
const CLIENT_DIVISOR: u64 = 4;

/// Returns the rounds, and the cells in an order in which neighbours can share a cluster.
pub fn of(
    settings: &NightSettings,
    seed: u64,
    parsed: &ParsedSettings,
) -> Result<Matrix, CampaignError> {
    with_first_groups(FIRST_GROUPS, settings, seed, parsed)
}

/// Like [`of`], and plans so many groups of rounds at first.
pub fn with_first_groups(
    groups: u64,
    settings: &NightSettings,
    seed: u64,
    parsed: &ParsedSettings,
) -> Result<Matrix, CampaignError> {
    let mut probes = Vec::new();
    let mut all_rounds = Vec::new();
    let mut refused = Vec::new();
    for number in 0..settings.targets.len() {
        let seed = seed.wrapping_add(number as u64);
        let space = space(settings, number, parsed)?;
        let TargetPlan { plan, options } = target_plan(settings, number, parsed)?;
        let mut sweep = Sweep::new(seed, &space, &settings.target_name(number));
        // Each probe has chosen its own fault lengths.
        sweep.execution =
            Some(Execution { free_interval: false, free_pause_max: false, ..plan.execution });
        sweep.options = *options;
        sweep.fails_fast = settings.known_issues.is_empty();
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
        for test in client_tests(settings, &sweep, &space, parsed)? {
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
    parsed: &ParsedSettings,
) -> Result<Vec<Result<Test, Impossible>>, CampaignError> {
    let mut tests = Vec::new();
    if let Some(command) = settings.client_program() {
        if let Some(rejection) = &parsed.client_program {
            return Err(CampaignError::Settings(format!(
                "the client program {command} cannot be run: {rejection}"
            )));
        }
        let share_s = settings.budget.ms / 1_000 / CLIENT_DIVISOR / settings.targets.len() as u64;
        tests.extend(sweep.of_client_program(&command, share_s)?);
    }
    if space.target.capabilities().controls_tikv() {
        tests.extend(sweep.of_tikv_client()?);
    }
    Ok(tests)
}

fn standard_test(settings: &NightSettings, seed: u64, space: &Space) -> Result<Plan, PlanError> {
    let target_s = settings.budget.ms / 1_000 / settings.targets.len() as u64;
    let length_s = (target_s / STANDARD_DIVISOR).max(WHOLE_STANDARD_SECONDS.min(target_s / 4));
    let time_ms = length_s.clamp(STANDARD_SECONDS.0, STANDARD_SECONDS.1) * 1_000;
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
    parsed: &ParsedSettings,
) -> Result<Vec<Result<Test, Skipped>>, CampaignError> {
    let mut tests = Vec::new();
    for bug in bugs {
        for number in fix_targets(settings) {
            let space = space(settings, number, parsed)?;
            let requested = parsed.targets[number].reproducers.get(bug);
            let fix = Fix::new(bug, &space, settings.client_program(), seed, requested)?;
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

/// Returns what the probes on the target with this number have in common.
pub fn space(
    settings: &NightSettings,
    number: usize,
    parsed: &ParsedSettings,
) -> Result<Space, CampaignError> {
    let mut config = target_plan(settings, number, parsed)?.plan.config.clone();
    // Each round draws its own stress.
    if let Some(stress) = config.target.stress_mut() {
        *stress = Stress::default();
    }
    let names_api_version =
        flag_names(&settings.targets[number]).iter().any(|flag| flag == "--api-version");
    let has_api_version = names_api_version || config.cluster.api_version == ApiVersion::V2;
    Ok(Space {
        api_version: has_api_version.then_some(config.cluster.api_version),
        target: config.target,
        prefix: config.workload.prefix,
        defects: config.cluster.defects,
        read: Some(config.cluster.read),
        profile: FuzzProfile::default(),
    })
}

fn target_plan<'a>(
    settings: &NightSettings,
    number: usize,
    parsed: &'a ParsedSettings,
) -> Result<&'a TargetPlan, CampaignError> {
    parsed.targets[number].without_faults.as_ref().map_err(|rejection| {
        let target = rejected_text(&settings.targets[number], rejection);
        CampaignError::Settings(format!("the target {target:?} cannot be run: {rejection}"))
    })
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::nightly::settings::{fixtures::on_embedded, matrix::Tried};
    use plan::config::WorkloadName;

    #[test]
    fn labels_are_distinct_and_leave_out_the_flags_of_a_target() {
        let targets = vec!["embedded --read lease".into(), "embedded".into()];
        let settings = NightSettings { targets, ..Default::default() };
        let matrix = of(&settings, 1, &on_embedded(&settings)).expect("a sweep");
        let labels: std::collections::BTreeSet<&str> =
            matrix.cells.iter().map(|it| &*it.label).collect();
        assert_eq!(labels.len(), matrix.cells.len());
        assert!(labels.contains("raw-leases.embedded-2"), "{labels:?}");
    }

    #[test]
    fn the_first_night_begins_with_every_workload_on_the_embedded_cluster() {
        let settings = NightSettings { targets: vec!["embedded".into()], ..Default::default() };
        let mut matrix = of(&settings, 1, &on_embedded(&settings)).expect("a sweep");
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
