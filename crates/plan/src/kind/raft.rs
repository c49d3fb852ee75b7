//! Runs with faults on Raft messages.

use super::{
    Reduction, RunKind, SCHEDULE, Traits, concurrent,
    stored_episodes::{EPISODES_MAX, saved},
    traits::Found,
};
use crate::episodes::fewer_steps;
use crate::{
    Plan, PlanError,
    config::{Config, NetworkMode, WorkloadName},
    episodes::raft::{PROMPT_STALE_CHECK, RaftFaults, RaftStep},
    limits::AtMost,
    stress::{Need, is_set_by_user},
};
use run_directory::{
    RunDirectory,
    plain_file::{self, VERDICT_BYTES_MAX},
};
use serde::Deserialize;
use std::io::{BufReader, Read};
use text::words::counted;

/// Concurrent clients on key ranges that each run episodes of faults on Raft messages.
pub const RAFT_FAULTS: Traits = Traits {
    flag: Some("raft-faults"),
    implies: &[("stores", "4"), ("regions", "12"), ("nemesis", "none"), ("workload", "register")],
    has_schedule: false,
    continues_after_failure: true,
    leaves_cluster_reusable: false,
    reduction: Reduction::OfEpisodes(|plan| {
        fewer_steps(listed(plan)).into_iter().map(|it| plan.with_raft_episodes(it)).collect()
    }),
    lists_episodes: |plan| {
        plan.raft_faults().is_some_and(|it| RaftFaults { stalls: true, ..it.clone() } != search())
    },
    is_destructive: true,
    needs_proxy: true,
    allows_read_paths: false,
    not_simulated: Some("Raft faults need real processes and cannot be simulated"),
    run_name: Some("raft-faults"),
    has_clients_per_region: true,
    prefers_direct_client: true,
    requested: || RunKind::RaftFaults(search()),
    check,
    settings,
    describe,
    found,
    ..SCHEDULE
};

const STEPS_MAX: usize = 100;
const WAIT_MS_MAX: u32 = 60_000;
const NAME_BYTES_MAX: usize = 200;
/// A range needs keys to be split at.
const KEYS_PER_RANGE_MIN: u64 = 4;

/// Fewer resolved timestamps and statistics leave the CPU to Raft.
const SETTINGS: [&str; 2] =
    ["resolved-ts.advance-ts-interval=1s", "raftstore.pd-store-heartbeat-tick-interval=4s"];
/// Settings with which a short lag needs a snapshot. `--stress` draws its own.
const SETTINGS_WITHOUT_STRESS: [&str; 5] = [
    "raftstore.raft-log-gc-count-limit=12",
    "raftstore.merge-max-log-gap=11",
    "raftstore.raft-log-gc-threshold=4",
    "raftstore.raft-log-gc-tick-interval=200ms",
    "raftstore.merge-check-tick-interval=100ms",
];
/// TiKV demands that these ascend from two election timeouts, so they fit only the fast timing.
const STALE_CHECK: [&str; 3] = [
    "raftstore.peer-stale-state-check-interval=2s",
    "raftstore.abnormal-leader-missing-duration=3s",
    PROMPT_STALE_CHECK,
];

impl RaftStep {
    fn is_well_formed(&self) -> bool {
        let is_name = |it: &str| {
            (1..=NAME_BYTES_MAX).contains(&it.len())
                && it.bytes().all(|it| it.is_ascii_alphanumeric() || it == b'_')
        };
        match self {
            Self::Wait(ms) | Self::Burst(ms) => *ms <= WAIT_MS_MAX,
            Self::Delay(point, ms) => *ms <= WAIT_MS_MAX && is_name(point),
            Self::Stall(pool, _, ms) => crate::Pool::named(pool).is_some() && *ms <= WAIT_MS_MAX,
            Self::HoldThreads(point, _) => is_name(point),
            _ => true,
        }
    }
}

/// Returns the episodes that a run's verdict names for an anomaly; none if it is missing or no JSON.
fn episodes_of_anomaly(run: &RunDirectory) -> Result<Vec<Vec<RaftStep>>, PlanError> {
    #[derive(Deserialize)]
    #[serde(rename_all = "kebab-case")]
    struct Verdict {
        raft_episodes: Option<AtMost<AtMost<RaftStep, STEPS_MAX>, EPISODES_MAX>>,
    }
    let Ok(file) = plain_file::open(&run.verdict()) else { return Ok(Vec::new()) };
    let mut json =
        serde_json::Deserializer::from_reader(BufReader::new(file.take(VERDICT_BYTES_MAX)));
    let listed = match serde_path_to_error::deserialize::<_, Verdict>(&mut json) {
        Ok(verdict) => verdict.raft_episodes,
        Err(error) if error.inner().is_data() => {
            return Err(PlanError::Malformed(run.path().into(), format!("verdict.json: {error}")));
        }
        Err(_) => None,
    };
    let mut episodes: Vec<_> = listed.into_iter().flat_map(|all| all.0).map(|it| it.0).collect();
    episodes.dedup();
    Ok(episodes)
}

impl Plan {
    pub(crate) fn raft_faults(&self) -> Option<&RaftFaults> {
        if let RunKind::RaftFaults(faults) = &self.kind { Some(faults) } else { None }
    }

    /// Returns true if its schedule or its Raft episodes may stall this pool.
    pub fn may_stall(&self, pool: crate::Pool) -> bool {
        let names_it =
            |it: &RaftStep| matches!(it, RaftStep::Stall(name, ..) if name == pool.name());
        let is_drawn = !pool.is_background();
        self.raft_faults().is_some_and(|it| {
            is_drawn && it.stalls && it.episodes.is_empty()
                || it.episodes.iter().flatten().any(names_it)
        }) || self.has_fault(|it| match it.action {
            crate::Verb::Stall(named) => named.map_or(is_drawn, |named| named == pool),
            _ => false,
        })
    }

    /// Returns true for a Raft search without stalls, which no flags give.
    pub(crate) fn searches_without_stalls(&self) -> bool {
        self.raft_faults().is_some_and(|it| !it.stalls)
    }

    /// The same plan with these episodes of Raft faults instead of a search.
    #[must_use]
    pub fn with_raft_episodes(&self, episodes: Vec<Vec<RaftStep>>) -> Self {
        Self {
            kind: RunKind::RaftFaults(RaftFaults { episodes, ..RaftFaults::default() }),
            ..self.clone()
        }
    }
}

/// The search that flags ask for.
fn search() -> RaftFaults {
    RaftFaults { stalls: true, ..RaftFaults::default() }
}

fn listed(plan: &Plan) -> &[Vec<RaftStep>] {
    plan.raft_faults().map_or(&[], |it| &it.episodes)
}

fn found(plan: &Plan, run: &RunDirectory) -> Found {
    let saved = saved(run, listed)?;
    let episodes = if saved.is_empty() { episodes_of_anomaly(run)? } else { saved };
    Ok((!episodes.is_empty()).then(|| plan.with_raft_episodes(episodes)))
}

fn settings(config: &Config) -> Vec<&'static str> {
    let fits_stale_check = Need::FastTiming.is_met(config)
        && !is_set_by_user(config, "raftstore.peer-stale-state-check-interval");
    match config.target.stress() {
        Some(_) => SETTINGS.to_vec(),
        None if fits_stale_check => {
            [&SETTINGS[..], &SETTINGS_WITHOUT_STRESS, &STALE_CHECK].concat()
        }
        None => [&SETTINGS[..], &SETTINGS_WITHOUT_STRESS].concat(),
    }
}

fn describe(plan: &Plan) -> String {
    let all = listed(plan);
    let steps = counted(all.iter().map(Vec::len).sum::<usize>(), "step");
    let sized = format!("Raft faults ({}, {steps})", counted(all.len() as u64, "episode"));
    concurrent::with_size(plan, if all.is_empty() { "Raft faults" } else { &sized })
}

fn check(plan: &Plan) -> Result<(), String> {
    use WorkloadName::{Bank, Counter, Set};
    let Some(faults) = plan.raft_faults() else { return Ok(()) };
    let episodes: Vec<_> = faults.episodes.iter().chain(&faults.corpus).collect();
    let Config { target, cluster, workload, nemesis, .. } = &plan.config;
    let has_faults = !nemesis.faults.is_empty() || !plan.faults.is_empty();
    let why = match () {
        () if !target.capabilities().own_processes => {
            "needs a proxy between the stores: use --target binaries or embedded"
        }
        () if !matches!(cluster.network, NetworkMode::Auto | NetworkMode::Proxy) => {
            "needs a proxy between the stores: omit --network"
        }
        () if has_faults => "chooses its own faults: omit --nemesis",
        () if cluster.replicas < 3 => "needs at least 3 replicas",
        () if matches!(workload.name, Bank | Counter | Set) => {
            "gives each range its own clients: use the workload register, ycsb-a, txn-register, append or table"
        }
        () if workload.keys < KEYS_PER_RANGE_MIN * u64::from(cluster.regions) => {
            "needs at least 4 keys for each of --regions"
        }
        () if episodes.len() > EPISODES_MAX || episodes.iter().any(|it| it.len() > STEPS_MAX) => {
            "takes at most 1000 episodes of 100 steps"
        }
        () => match episodes.iter().copied().flatten().find(|it| !it.is_well_formed()) {
            Some(step) => &format!(
                "takes times up to 60000 ms, and failpoint names of letters, digits and _ \
                 (at most {NAME_BYTES_MAX}), unlike the step {:.300}",
                serde_json::to_string(step).unwrap_or_default()
            ),
            None => return Ok(()),
        },
    };
    Err(format!("--raft-faults {why}"))
}

#[cfg(test)]
mod tests {
    use super::*;
    use cluster_settings::profile::Profile;
    use serde_json::json;

    #[test]
    fn stale_peers_are_checked_promptly_only_where_tikv_accepts_it() {
        for (profile, setting, is_prompt) in [
            (Profile::Fast, "server.grpc-compression-type=gzip", true),
            (Profile::Tikv, "server.grpc-compression-type=deflate", false),
            (Profile::Fast, "2:raftstore.raft-election-timeout-ticks=30", false),
            (Profile::Fast, "raftstore.peer-stale-state-check-interval=5m", false),
        ] {
            let mut config = Config::default();
            config.nemesis.faults.clear();
            let mut plan = Plan::draw(config).expect("a plan").with_raft_episodes(Vec::new());
            plan.config.target = crate::fixtures::binaries(&[setting], None);
            plan.config.cluster.profile = profile;
            check(&plan).expect(setting);
            let started = plan.started().target;
            let has = |it: &str| started.settings().contains(&it.parse().expect("a setting"));
            assert_eq!(STALE_CHECK.map(has), [is_prompt; 3], "{setting}");
            assert!(SETTINGS_WITHOUT_STRESS.into_iter().all(has));
        }
    }

    #[test]
    fn a_run_directory_stands_for_the_episodes_that_its_verdict_names() {
        let folder = tempfile::tempdir().expect("a folder");
        let run = RunDirectory::at(folder.path().to_owned());
        let mut config = Config::default();
        config.nemesis.faults.clear();
        let search = Plan::draw(config).expect("a plan").with_raft_episodes(Vec::new());
        std::fs::write(run.plan(), search.to_json().expect("JSON")).expect("written");
        assert_eq!(Plan::named(folder.path()).expect("a plan"), search);

        let verdict = r#"{"validity":"invalid","raft-episodes":[["split",{"burst":50}]]}"#;
        std::fs::write(run.verdict(), verdict).expect("written");
        let episodes = vec![vec![RaftStep::Split, RaftStep::Burst(50)]];
        assert_eq!(
            Plan::named(folder.path()).expect("a plan"),
            search.with_raft_episodes(episodes)
        );

        for (episodes, limit) in [
            (json!([vec!["split"; 101]]), "raft-episodes[0]: the list exceeds the limit of 100"),
            (json!(vec![["split"]; 1_001]), "raft-episodes: the list exceeds the limit of 1000"),
            (json!([[{"wait": 4_000_000_000_u32}]]), "times up to 60000 ms"),
            (json!([[{"delay": ["a/../b", 1]}]]), "failpoint names of letters"),
            (json!([[{"hold-threads": ["a/../b", "leader"]}]]), "failpoint names of letters"),
            (json!([[{"delay": ["a".repeat(201), 1]}]]), "(at most 200)"),
        ] {
            let verdict = json!({"raft-episodes": episodes}).to_string();
            std::fs::write(run.verdict(), verdict).expect("written");
            let error = Plan::named(folder.path()).expect_err(limit);
            assert!(
                matches!(&error, PlanError::Malformed(_, why) if why.contains(limit)),
                "{error}"
            );
        }
    }
}
