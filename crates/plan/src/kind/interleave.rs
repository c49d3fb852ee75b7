//! Plans whose transactions a scheduler interleaves, and the options of the transaction protocol.

use crate::{
    Plan, PlanError,
    config::{ClientName, Config, ReplicaRead, TransactionConfig, Transport},
};
use episode_format::Episode;
use run_directory::RunDirectory;
use schemars::JsonSchema;
use script::TransactionOption;
use serde::{Deserialize, Serialize};

/// The most episodes in a plan.
const EPISODES_MAX: usize = 1_000;

/// Settings under which only the scheduler's requests raise a store's `max_ts` or take timestamps,
/// and under which a compaction always collects garbage. One Raft thread is faster for one request
/// at a time.
pub(crate) const SETTINGS: [&str; 5] = [
    "raftstore.store-io-pool-size=0",
    "raftstore.store-pool-size=1",
    "resolved-ts.advance-ts-interval=1h",
    "cdc.min-ts-interval=1h",
    "gc.ratio-threshold=0.9",
];

/// Episodes of a few transactions whose every step is scheduled. They replace the workload and the
/// faults.
#[derive(Debug, Clone, Default, PartialEq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
#[non_exhaustive]
pub struct Interleave {
    /// The episodes to run once each. If there are none, the seed generates them for `time-ms`.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub episodes: Vec<Episode>,
    /// True to shrink the episodes that fail, each for at most `time-ms`.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub shrink: bool,
}

impl Plan {
    /// The same plan with these episodes instead of a search.
    #[must_use]
    pub fn with_episodes(&self, episodes: Vec<Episode>) -> Self {
        Self { interleave: Some(Interleave { episodes, shrink: false }), ..self.clone() }
    }

    /// The plan that repeats what a search found, if the run found anything.
    pub(crate) fn of_findings(self, run: &RunDirectory) -> Result<Self, PlanError> {
        let files = (1..).map(|number| run.episode(number)).take_while(|file| file.exists());
        let (mut episodes, mut of_raft) = (Vec::new(), Vec::new());
        for file in files.filter(|_| self.runs_episodes()) {
            let Self { interleave, raft_faults, .. } = Self::read(&file)?;
            episodes.extend(interleave.into_iter().flat_map(|it| it.episodes));
            of_raft.extend(raft_faults.into_iter().flat_map(|it| it.episodes));
            if episodes.len().max(of_raft.len()) > EPISODES_MAX {
                break;
            }
        }
        if self.raft_faults.is_some() && of_raft.is_empty() {
            of_raft = crate::raft::episodes_of_anomaly(run)?;
        }
        let plan = match (episodes.is_empty(), of_raft.is_empty()) {
            (true, true) => return Ok(self),
            (false, _) => self.with_episodes(episodes),
            (_, false) => self.with_raft_episodes(of_raft),
        };
        let malformed = |why| format!("with the episodes of its findings: {why}");
        plan.check().map_err(|why| PlanError::Malformed(run.path().into(), malformed(why)))?;
        Ok(plan)
    }

    /// Rejects interleavings and options that do not fit the rest of the plan.
    pub fn check_transactions(&self) -> Result<(), PlanError> {
        let Config { target, cluster, workload, nemesis, .. } = &self.config;
        let is_embedded = !target.capabilities().real_tikv;
        let refuse = |why: String| Err(PlanError::Config(why));
        if let Some(option) = self.txn_options.iter().find(|it| is_embedded && !it.is_embedded()) {
            return refuse(format!(
                "the embedded cluster lacks --txn-options {}: use it with real TiKV",
                option.name()
            ));
        }
        let Some(interleave) = &self.interleave else {
            let can_choose = matches!(workload.client, ClientName::Direct | ClientName::Command);
            return match () {
                () if self.txn_options.is_empty() => Ok(()),
                () if !workload.name.is_transactional() || !can_choose => refuse(
                    "--txn-options needs a transactional workload, and --client direct or --client-command".into(),
                ),
                () if self.txn_options.contains(&TransactionOption::ClientGo) => refuse(
                    "--txn-options client-go needs --interleave, which can tell client-go's bugs from TiKV's".into(),
                ),
                () => Ok(()),
            };
        };
        let unfit = match () {
            () if !target.capabilities().own_processes => {
                "moves PD's clock and restarts stores: use --target binaries or embedded"
            }
            () if !nemesis.faults.is_empty()
                || !self.schedule.is_empty()
                || self.scenario.is_some() =>
            {
                "chooses its own faults: omit --nemesis"
            }
            () if !workload.name.is_transactional()
                || workload.transactions != TransactionConfig::default()
                || workload.replica_read != ReplicaRead::Leader
                || workload.transport != Transport::Unary =>
            {
                "generates its own transactions: omit the workload's flags, and choose with --txn-options"
            }
            () if !matches!(workload.client, ClientName::Direct | ClientName::Command) => {
                "needs --client direct or --client-command"
            }
            () if cluster.replicas != cluster.stores => {
                "needs a replica on every store: give --replicas the value of --stores"
            }
            () if cluster.pds != 1 || cluster.regions != 1 || cluster.region_max_keys.is_some() => {
                "makes its own regions, on one PD: omit --regions, --region-max-keys and --pd"
            }
            () if interleave.episodes.len() > EPISODES_MAX => "takes at most 1000 episodes",
            () => "",
        };
        if !unfit.is_empty() {
            return refuse(format!("--interleave {unfit}"));
        }
        let mut episodes = interleave.episodes.iter().enumerate();
        episodes.try_for_each(|(at, it)| {
            it.check().or_else(|why| refuse(format!("interleave.episodes[{at}]: {why}")))
        })
    }

    pub(crate) fn txn_options_flag(&self) -> Option<String> {
        let names: Vec<&str> = self.txn_options.iter().map(|option| option.name()).collect();
        (!names.is_empty()).then(|| format!("--txn-options {}", names.join(",")))
    }

    /// The command that repeats a plan that is no scenario.
    pub(crate) fn test_command(&self) -> String {
        let mut defaults = Config::default();
        let mut words = Vec::new();
        if self.interleave.is_some() {
            words.push("--interleave".to_owned());
            (defaults.cluster.stores, defaults.cluster.replicas) =
                (1, self.config.cluster.replicas);
            defaults.workload.clone_from(&self.config.workload);
            defaults.workload.prefix.clear();
            (defaults.workload.client, defaults.workload.client_command) =
                (ClientName::Direct, None);
            defaults.nemesis.faults.clear();
        }
        if self.raft_faults.is_some() {
            words.push("--raft-faults".to_owned());
            // Its flag changes these defaults, so they are always named.
            (defaults.cluster.stores, defaults.cluster.regions, defaults.workload.keys) = (0, 0, 0);
            (defaults.workload.client, defaults.workload.rate) = (ClientName::Direct, Some(0));
            defaults.workload.name = crate::config::WorkloadName::Register;
            // It rejects `--idle-clients`.
            defaults.workload.idle_clients = 0;
            defaults.nemesis.faults.clear();
        }
        if self.liveness.has_service_bounds() {
            // These have other defaults then.
            defaults.workload.client = ClientName::Direct;
            (defaults.nemesis.interval_ms, defaults.nemesis.pause_ms_max) = (u64::MAX, u64::MAX);
            defaults.nemesis.pause_ms_min = self.config.nemesis.pause_ms_min;
        }
        if let Some(standard) = self.standard() {
            // `--replicas` turns the standard test off, and `--workload` its contended keys.
            defaults.cluster.replicas = self.config.cluster.replicas;
            let is_default = self.config.workload.name == defaults.workload.name;
            words.extend(
                (is_default && !standard.contended_keys).then(|| "--workload ycsb-a".into()),
            );
        } else if self.config.allows_standard_test() {
            defaults.cluster.replicas = 0;
        }
        words.extend(self.option_flags());
        words.insert(0, self.config.command_line(&defaults));
        words.join(" ")
    }
}
