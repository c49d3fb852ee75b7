//! Plans with faults on Raft messages: each key range runs episodes of a few steps.

use crate::{
    Plan, PlanError,
    config::{Config, NetworkMode, WorkloadName},
    limits::AtMost,
    stress::{Need, is_set_by_user},
};
use run_directory::{
    RunDirectory,
    plain_file::{self, VERDICT_BYTES_MAX},
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::io::{BufReader, Read};

const EPISODES_MAX: usize = 1_000;
const STEPS_MAX: usize = 100;
const WAIT_MS_MAX: u32 = 60_000;
const NAME_BYTES_MAX: usize = 200;
/// A range needs keys to be split at.
const KEYS_PER_RANGE_MIN: u64 = 4;

/// Fewer resolved timestamps and statistics leave the CPU to Raft.
const SETTINGS: [&str; 2] =
    ["resolved-ts.advance-ts-interval=1s", "raftstore.pd-store-heartbeat-tick-interval=4s"];
/// The setting with which a removed replica soon asks PD whether it is still a member.
pub const PROMPT_STALE_CHECK: &str = "raftstore.max-leader-missing-duration=4s";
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

/// Episodes of message faults and region operations. They replace the schedule, and each of the
/// cluster's initial regions is a range that runs them.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case", deny_unknown_fields, default)]
#[non_exhaustive]
pub struct RaftFaults {
    /// The episodes that all ranges repeat. If there are none, the seed generates them.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub episodes: Vec<Vec<RaftStep>>,
    /// Episodes of earlier runs that reached new coverage. A search mutates them like its own.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub corpus: Vec<Vec<RaftStep>>,
    /// True to mutate no episodes even with a `corpus`. Without one, a run never mutates them.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub unguided: bool,
    /// True to generate no steps that hold threads.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub without_holds: bool,
}

/// One step of an episode. Operations are requests to PD, and the next step does not wait for them.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
#[non_exhaustive]
pub enum RaftStep {
    /// Adds a filter on the range's messages.
    Filter(MessageFilter),
    /// Removes all filters, and delivers the messages that they kept.
    Heal,
    /// Splits the main region.
    Split,
    /// Merges the main region into a neighbour.
    MergeAway,
    /// Merges a neighbour into the main region.
    MergeIn,
    /// Transfers the main region's leadership to a store.
    Transfer(Role),
    /// Adds a replica of the main region on a store.
    Add(Role),
    /// Removes the main region's replica from a store.
    Remove(Role),
    /// Moves the main region's replica from one store to another.
    Move(Role, Role),
    /// Pauses the range's clients.
    Idle,
    /// Resumes the range's clients.
    Work,
    /// Waits so many milliseconds.
    Wait(u32),
    /// Waits so many milliseconds while further clients send requests without a pause.
    Burst(u32),
    /// Waits, for two seconds at most, for such a message since the last operation.
    Await(MessageTag),
    /// Makes every store sleep so many milliseconds at its next few passes of a failpoint.
    Delay(String, u32),
    /// Kills and restarts a store, unless one was restarted just before.
    Kill(Role),
    /// The same with SIGTERM.
    Stop(Role),
    /// Holds the threads of one store that reach a failpoint, for six seconds at most. It is skipped
    /// if the store has a hold already.
    HoldThreads(String, Role),
    /// Waits, for two seconds at most, until the latest hold has caught a thread.
    AwaitHold,
    /// Ends the episode's holds, as its end does.
    ReleaseThreads,
}

/// A store, by its role in the main region at the episode's start.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum Role {
    /// The leader's store.
    Leader,
    /// The first follower's store.
    Follower,
    /// The second follower's store.
    OtherFollower,
    /// A store without a replica.
    Spare,
}

/// A rule for the messages of a range.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case", deny_unknown_fields, default)]
#[non_exhaustive]
pub struct MessageFilter {
    /// What happens to a matching message.
    pub action: FilterAction,
    /// The messages; empty = all.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub messages: Vec<MessageTag>,
    /// The sender; absent = any.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub from: Option<Role>,
    /// The receiver; absent = any.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub to: Option<Role>,
    /// True if it also matches the opposite direction.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub both_ways: bool,
    /// True for only the main region, false for only the others; absent = all.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub main_region: Option<bool>,
    /// The message after which it begins to apply; absent = at once.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub after: Option<MessageTag>,
}

/// What a filter does. No message is forged or altered.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum FilterAction {
    /// Loses the message.
    #[default]
    Drop,
    /// Delivers it at healing.
    Hold,
    /// Delivers it at healing, the last one first.
    Reorder,
    /// Delivers it now, and again at healing.
    Replay,
}

/// The type of a message, or a command among its entries.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
#[expect(missing_docs, reason = "they are Raft's and TiKV's names")]
pub enum MessageTag {
    Append,
    AppendResponse,
    Heartbeat,
    HeartbeatResponse,
    Vote,
    VoteResponse,
    Snapshot,
    SnapshotPrecheck,
    TransferLeader,
    TimeoutNow,
    ReadIndex,
    ReadIndexResponse,
    Tombstone,
    Hibernate,
    Other,
    Split,
    PrepareMerge,
    CommitMerge,
    RollbackMerge,
    ConfChange,
    CompactLog,
}

impl RaftStep {
    fn is_well_formed(&self) -> bool {
        let is_name = |it: &str| {
            (1..=NAME_BYTES_MAX).contains(&it.len())
                && it.bytes().all(|it| it.is_ascii_alphanumeric() || it == b'_')
        };
        match self {
            Self::Wait(ms) | Self::Burst(ms) => *ms <= WAIT_MS_MAX,
            Self::Delay(point, ms) => *ms <= WAIT_MS_MAX && is_name(point),
            Self::HoldThreads(point, _) => is_name(point),
            _ => true,
        }
    }
}

/// Returns the episodes that a run's verdict names for an anomaly; none if it is missing or no JSON.
pub(crate) fn episodes_of_anomaly(run: &RunDirectory) -> Result<Vec<Vec<RaftStep>>, PlanError> {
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
    /// The same plan with these episodes of Raft faults instead of a search.
    #[must_use]
    pub fn with_raft_episodes(&self, episodes: Vec<Vec<RaftStep>>) -> Self {
        Self { raft_faults: Some(RaftFaults { episodes, ..RaftFaults::default() }), ..self.clone() }
    }

    /// Returns the settings of TiKV that the plan's Raft faults need.
    pub(crate) fn raft_settings(&self) -> Vec<&'static str> {
        let config = &self.config;
        let fits_stale_check = Need::FastTiming.is_met(config)
            && !is_set_by_user(config, "raftstore.peer-stale-state-check-interval");
        match &self.raft_faults {
            None => Vec::new(),
            Some(_) if config.target.stress().is_some() => SETTINGS.to_vec(),
            Some(_) if fits_stale_check => {
                [&SETTINGS[..], &SETTINGS_WITHOUT_STRESS, &STALE_CHECK].concat()
            }
            Some(_) => [&SETTINGS[..], &SETTINGS_WITHOUT_STRESS].concat(),
        }
    }

    /// Rejects Raft faults that do not fit the rest of the plan.
    pub fn check_raft_faults(&self) -> Result<(), PlanError> {
        use WorkloadName::{Bank, Counter, Set};
        let Some(faults) = &self.raft_faults else { return Ok(()) };
        let episodes: Vec<_> = faults.episodes.iter().chain(&faults.corpus).collect();
        let Config { target, cluster, workload, nemesis, .. } = &self.config;
        let has_faults = !nemesis.faults.is_empty() || !self.schedule.is_empty();
        let why = match () {
            () if !target.capabilities().own_processes => {
                "needs a proxy between the stores: use --target binaries or embedded"
            }
            () if !matches!(cluster.network, NetworkMode::Auto | NetworkMode::Proxy) => {
                "needs a proxy between the stores: omit --network"
            }
            () if has_faults || self.scenario.is_some() || self.interleave.is_some() => {
                "chooses its own faults: omit --nemesis and --interleave"
            }
            () if cluster.replicas < 3 => "needs at least 3 replicas",
            () if matches!(workload.name, Bank | Counter | Set) => {
                "gives each range its own clients: use the workload register, ycsb-a, txn-register, append or table"
            }
            () if workload.keys < KEYS_PER_RANGE_MIN * u64::from(cluster.regions) => {
                "needs at least 4 keys for each of --regions"
            }
            () if episodes.len() > EPISODES_MAX
                || episodes.iter().any(|it| it.len() > STEPS_MAX) =>
            {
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
        Err(PlanError::Config(format!("--raft-faults {why}")))
    }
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
            plan.check_raft_faults().expect(setting);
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
