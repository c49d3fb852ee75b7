//! Looks for a failure that needs no fault with a short search of episodes.
//!
//! An episode sends a few requests in a fixed order, which makes it the best reproducer. But two
//! wrong responses can have different causes, so it replaces the plan only if
//! [`Sought::has_cause_of`](crate::attempts::Sought::has_cause_of) holds. Any other is kept beside it.

use super::{
    journal::TrialPurpose,
    runner::Stop,
    trial::{SKIPPED, Trial},
};
use crate::attempts::{held::Reuse, on_build};
use findings::{Finding, Subject, known::REGISTRY};
use plan::{
    Plan, Request,
    config::{ClientName, ClusterShape, Config, ReplicaRead, WorkloadConfig, WorkloadName},
    kind::{INTERLEAVINGS, RAW_SEQUENCES},
    options::Given,
};
use run_directory::write_whole;
use std::{path::Path, time::Duration};
use transactions::TransactionOption;

/// The name of the episode's file, beside the smallest plan.
pub const FILE: &str = "episode.json";
const SEARCH_MS: u64 = 15_000;
/// The search then shrinks what it has found.
const SHRINKING: Duration = Duration::from_secs(15);

/// Searches, unless the journal has the result. Returns the episode if it has the same cause.
pub fn search(trial: &mut Trial<'_>, like: &Plan, folder: &Path) -> Result<Option<Plan>, Stop> {
    let Some(search) = search_like(like).filter(|_| trial.earlier().is_empty()) else {
        return Ok(None);
    };
    let (hash, file) = (trial.hash(&search)?, folder.join(FILE));
    let is_same = match trial.journal.tried(&hash, TrialPurpose::Probe) {
        Some(step) => step.failed > 0,
        None => run(trial, &search, like, &file)?,
    };
    let Some(mut episode) = is_same.then(|| read(&file, &like.config)).flatten() else {
        return Ok(None);
    };
    trial.sought.aim(&mut episode);
    Ok(Some(episode))
}

/// Runs the search, and writes a failing episode to `file`. Returns true if it has the same cause.
fn run(trial: &mut Trial<'_>, search: &Plan, like: &Plan, file: &Path) -> Result<bool, Stop> {
    let spare = trial.time_to_confirm(like) + SHRINKING;
    let mut step = trial.journal.next_step(trial.hash(search)?, TrialPurpose::Probe, search);
    let Some(tried) = trial.run_to_verdict(search, Reuse::Never, spare)? else {
        step.undecided = 1;
        trial.record(&step, "", SKIPPED)?;
        return Ok(false);
    };
    let attempt = tried.attempt;
    let all = attempt.findings();
    let mut episodes = all.iter().filter_map(|it| Some((number(it)?, it)));
    let same = episodes.clone().find(|(_, it)| {
        // A store's exit is a finding of its own, whose signature the episode's repeats.
        let is_its_crash = |exit: &Finding| exit.detail() == it.detail();
        trial.sought.has_cause_of(it)
            || all.iter().any(|exit| trial.sought.has_cause_of(exit) && is_its_crash(exit))
    });
    let found = same.or_else(|| episodes.find(|it| it.1.is_new_failure()));
    if let Some((number, _)) = found {
        write_whole(file, &Plan::read(&attempt.run.episode(number))?.to_json()?)?;
    }
    let result = match (same, found) {
        (Some(_), _) => "an episode has the same cause, kept",
        (_, Some(_)) => "an episode fails too, but may have another cause",
        _ => "no episode fails",
    };
    (step.attempts, step.failed) = (1, same.is_some().into());
    attempt.discard();
    trial.record(&step, "", result)?;
    Ok(step.failed > 0)
}

/// Reads an episode's file, which may be somebody else's, with the programs of `build`.
pub fn read(file: &Path, build: &Config) -> Option<Plan> {
    let plan = Plan::read(file).ok().filter(|it| it.config.workload.client_command.is_none())?;
    on_build(&plan, build).ok()
}

fn number(finding: &Finding) -> Option<u32> {
    if let Some(Subject::Episode(number)) = finding.subject { Some(number) } else { None }
}

/// Returns a search with the API and the protocol options of a plan, if that has no faults.
fn search_like(like: &Plan) -> Option<Plan> {
    let Config { cluster, workload, .. } = &like.config;
    let is_tested = matches!(workload.client, ClientName::Direct | ClientName::TikvClient);
    if !like.faults.is_empty()
        || !like.traits().has_schedule
        || !is_tested
        || workload.lie.is_some()
    {
        return None;
    }
    let is_transactional = workload.name.is_transactional();
    let name = if is_transactional { WorkloadName::TxnRegister } else { WorkloadName::Register };
    let mut config = like.config.clone();
    // Episodes rely on settings of their own.
    config.target.remove_stress();
    config.target.settings_mut().into_iter().for_each(Vec::clear);
    config.target.failpoints_mut().into_iter().for_each(Vec::clear);
    let stores = cluster.replicas.min(2);
    config.cluster = ClusterShape {
        stores,
        replicas: stores,
        api_version: cluster.api_version,
        enable_ttl: cluster.enable_ttl,
        defects: cluster.defects.clone(),
        ..ClusterShape::default()
    };
    config.workload = WorkloadConfig {
        name,
        keys: name.default_keys(),
        client: ClientName::Direct,
        atomic: name.atomic(),
        prefix: workload.prefix.clone(),
        ..WorkloadConfig::default()
    };
    config.nemesis.faults.clear();
    config.nemesis.clock_drift_percent = None;
    config.liveness = plan::config::LivenessConfig::default();
    config.time_ms = SEARCH_MS;
    let mut given = Given::default();
    given.set("replicas", stores);
    given.set("api-version", cluster.api_version);
    let traits = if is_transactional { &INTERLEAVINGS } else { &RAW_SEQUENCES };
    let request = Request { given, kind: (traits.requested)(), ..Request::default() };
    let mut search = request.plan(config).ok()?;
    if is_transactional {
        search.config.workload.txn_options = options(like);
        search.config.workload.change_feed = like.config.workload.change_feed;
        search.config.workload.read_paths.clone_from(&like.config.workload.read_paths);
    }
    search.execution.fail_fast = true;
    // Only a known bug that is sought is worth the time to shrink it.
    if !like.execution.stops_at_known {
        search.seen_bugs = REGISTRY.iter().map(|it| it.name.to_owned()).collect();
    }
    search.check().is_ok().then_some(search)
}

/// Interleavings choose by options what concurrent clients choose by flags.
fn options(like: &Plan) -> transactions::Options {
    let workload = &like.config.workload;
    let chosen = [
        (TransactionOption::AsyncCommit, workload.transactions.async_commit),
        (TransactionOption::OnePc, workload.transactions.one_pc),
        (TransactionOption::FollowerReads, workload.replica_read != ReplicaRead::Leader),
    ];
    let chosen = chosen.into_iter().filter_map(|(option, is_on)| is_on.then_some(option));
    like.config.workload.txn_options.iter().copied().chain(chosen).collect()
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{fuzz::sweep::round_tests::some_rounds, shrink::leaps::without_faults};

    #[test]
    fn any_round_without_its_faults_has_a_search_with_its_options() {
        for round in some_rounds() {
            assert_eq!(search_like(&round), None);
            for plan in without_faults(&round, 10_000) {
                let search = search_like(&plan).expect("a search");
                let workload = &plan.config.workload;
                assert_eq!(
                    search.traits().schedules_transactions,
                    workload.name.is_transactional()
                );
                let has_async =
                    search.config.workload.txn_options.contains(&TransactionOption::AsyncCommit);
                assert_eq!(has_async, workload.transactions.async_commit);
            }
        }
    }
}
