//! A cluster between two runs: whether it may serve the next one, and what it keeps of earlier ones.
//!
//! An ordinary run must not depend on those before it. So it inherits only a cluster on which
//! nothing went wrong, without the earlier keys. Rounds are meant to meet what earlier rounds left:
//! their keys stay, and crashed servers are restarted.

use super::{Reuse, logs::Logs, trees};
use crate::CampaignError;
use checker::Validity;
use findings::{Kind, Severity};
use judge::Verdict;
use nemesis::Verb;
use plan::{
    Plan,
    config::{ApiVersion, ClusterShape, DiskMode, TargetConfig},
};
use run::Runner;
use run_directory::RunDirectory;
use std::{collections::BTreeSet, path::Path, sync::Arc, time::Duration};
use targets::{observe::observed_cluster::ObservedCluster, under_test::UnderTest};

/// The number of ordinary runs on one cluster, because regions that were split stay.
pub(super) const RUNS_MAX: usize = 10;
/// A cluster whose data, logs and earlier rounds take more than this gets no further round.
const BYTES_MAX: u64 = 4 << 30;
/// The time in which a cluster must be whole again; a new one is whole sooner than that.
const WHOLE_AGAIN_WITHIN: Duration = Duration::from_secs(5);
/// The same for a long-lived cluster, whose state is worth waiting for.
const REPAIRED_WITHIN: Duration = Duration::from_secs(30);

/// A running cluster.
pub(super) struct Held {
    pub target: Arc<UnderTest>,
    needed: (TargetConfig, ClusterShape),
    /// True if its keys are transactional. Real TiKV cannot hold both kinds under API v1.
    is_transactional: bool,
    is_long_lived: bool,
    home: RunDirectory,
    logs: Logs,
    /// The key prefix of each run so far. A run expects to find no keys under its own.
    prefixes: BTreeSet<String>,
}

impl Held {
    pub fn start(
        runner: &Runner,
        plan: &Plan,
        run: &RunDirectory,
        clusters: &Path,
    ) -> Result<Self, CampaignError> {
        let home = RunDirectory::create_apart(clusters, "cluster")?;
        let target = runner.start(plan, &home).map_err(|error| {
            // The cluster's folder is removed with its job, so the run gets the logs.
            Logs::default().copy(&home, run);
            let [from, to] = [home.path(), run.path()].map(|it| it.display().to_string());
            match error.to_string() {
                text if text.contains(&from) => {
                    CampaignError::NotCarriedOut(text.replace(&from, &to))
                }
                _ => error.into(),
            }
        })?;
        Ok(Self {
            target,
            needed: plan.cluster_needed(),
            is_transactional: plan.config.workload.name.is_transactional(),
            is_long_lived: plan.is_round(),
            home,
            logs: Logs::default(),
            prefixes: [plan.config.workload.prefix.clone()].into(),
        })
    }

    /// Returns the cluster if it can be made ready for a run, and ends it otherwise.
    pub async fn again(
        mut self,
        plan: &Plan,
        run: &RunDirectory,
    ) -> Result<Option<Self>, CampaignError> {
        let exit = self.is_long_lived.then(|| self.target.unreported_exit()).flatten();
        if self.is_long_lived {
            self.logs.skip_copied();
        }
        if self.suits(plan) && self.recovers(plan).await {
            self.prefixes.insert(plan.config.workload.prefix.clone());
            return Ok(Some(self));
        }
        let Some(exit) = exit else {
            self.end(None).await;
            return Ok(None);
        };
        // No history will have this exit, and the search must not pass.
        self.end_after_error(run).await;
        Err(CampaignError::NotCarriedOut(format!("after the previous round, {exit}")))
    }

    fn suits(&self, plan: &Plan) -> bool {
        let workload = &plan.config.workload;
        let holds_both = !is_real(plan) || plan.config.cluster.api_version == ApiVersion::V2;
        let overlaps =
            |it: &String| it.starts_with(&workload.prefix) || workload.prefix.starts_with(it);
        self.needed == plan.cluster_needed()
            && self.is_long_lived == plan.is_round()
            && (self.is_transactional == workload.name.is_transactional() || holds_both)
            && if self.is_long_lived {
                !self.prefixes.iter().any(overlaps) && trees::bytes(self.home.path()) <= BYTES_MAX
            } else {
                self.prefixes.len() < RUNS_MAX
            }
    }

    async fn recovers(&self, plan: &Plan) -> bool {
        let (target, replicas) = (&self.target, plan.config.cluster.replicas.into());
        if self.is_long_lived {
            let is_back = target.restart_crashed().await.is_ok();
            if !is_back || target.await_healthy(REPAIRED_WITHIN).await.is_err() {
                return false;
            }
        }
        target.pd().set_max_replicas(replicas).await.is_ok()
            && target.await_healthy(WHOLE_AGAIN_WITHIN).await.is_ok()
    }

    /// Returns true if a later run may get the cluster after a run of this plan, provided that its
    /// verdict allows it.
    pub fn may_outlive(&self, plan: &Plan, reuse: Option<Reuse>) -> bool {
        let restarts_crashed = self.is_long_lived && reuse.is_none();
        let is_complete = restarts_crashed || self.target.lost_processes().is_empty();
        is_complete && is_worth_keeping(plan, reuse)
    }

    /// Returns true if a run whose faults were healed has left nothing that could fail the next one.
    pub fn survives(&self, plan: &Plan, judged: &Verdict, reuse: Option<Reuse>) -> bool {
        let is_sound = if let Some(reuse) = reuse {
            reuse.allows(judged)
        } else if self.is_long_lived {
            let is_damage = |it: &findings::Finding| {
                matches!(it.severity, Severity::WrongData | Severity::Stall)
                    || it.kind == Kind::Unhealthy && self.target.lost_processes().is_empty()
            };
            judged.came_to_rest() && !judged.findings.iter().any(is_damage)
        } else {
            // A short run on real TiKV often tests too little for a verdict, and a new cluster is dear.
            let is_only_vacuous = is_real(plan)
                && judged.validity == Validity::Unknown
                && judged.has_gap()
                && !judged.is_unhealthy();
            judged.validity == Validity::Valid || is_only_vacuous
        };
        is_sound && self.may_outlive(plan, reuse)
    }

    /// Copies the logs into a run's directory. A round gets only the lines since the previous one.
    pub fn give_logs(&mut self, run: &RunDirectory) {
        self.logs.copy(&self.home, run);
    }

    /// Copies the cluster's earlier rounds into the directory of one that needs investigating.
    pub fn give_earlier_rounds(&self, run: &RunDirectory) {
        if self.home.rounds().is_dir()
            && let Err(error) = trees::link(&self.home.rounds(), &run.rounds())
        {
            text::note(format_args!("warning: cannot keep the earlier rounds: {error}"));
        }
    }

    /// Keeps the files of a finished round for later failures, even if its search deletes them.
    pub fn remember(&self, run: &RunDirectory) {
        let kept = RunDirectory::at(self.home.rounds().join(format!("{:04}", self.prefixes.len())));
        if let Err(error) = trees::link(run.path(), kept.path()) {
            text::note(format_args!("warning: cannot keep this round's files: {error}"));
        }
        let _ = std::fs::remove_dir_all(kept.rounds());
    }

    /// Ends the cluster of a run that decided nothing. The run gets the earlier rounds, and the logs
    /// with any panic that has begun.
    pub async fn end_after_error(self, run: &RunDirectory) {
        self.give_earlier_rounds(run);
        self.target.await_panics().await;
        self.end(Some(run)).await;
    }

    /// Kills the servers and removes their data. Their logs go to the run that needs them, if any.
    pub async fn end(mut self, logs_to: Option<&RunDirectory>) {
        self.target.discard().await;
        if let Some(run) = logs_to {
            self.give_logs(run);
        }
        // It writes `cluster.json` once more when it is dropped.
        drop(self.target);
        let _ = std::fs::remove_dir_all(self.home.path());
    }
}

/// Returns false if no later run can or will use the cluster of this plan, however its run ends.
fn is_worth_keeping(plan: &Plan, reuse: Option<Reuse>) -> bool {
    let is_wanted = match reuse {
        Some(reuse) => reuse != Reuse::Never,
        // A search has one standard test, whose many stores would slow down its long check.
        None => !plan.is_standard_test(),
    };
    // A disk that lost power, or that hung, may show it later.
    let (_, shape) = plan.cluster_needed();
    let hurts_disks = matches!(shape.disk_faults, DiskMode::Fuse | DiskMode::System);
    let alters_cluster = plan.has_fault(
        |fault| matches!(fault.action, Verb::Operate(operation) if operation.is_lasting()),
    );
    is_wanted
        && !hurts_disks
        && !alters_cluster
        && plan.traits().leaves_cluster_reusable
        && !plan.loses_store()
        && plan.config.liveness.idle_regions == 0
}

fn is_real(plan: &Plan) -> bool {
    plan.config.target.capabilities().real_tikv
}

#[cfg(test)]
mod tests {
    use super::*;
    use plan::{RunKind, config::Config, kind::StandardTest};

    #[test]
    fn a_cluster_is_kept_only_if_a_later_run_can_use_it() {
        let kept = |plan: &Plan| {
            let reuses = [None, Some(Reuse::AfterPass), Some(Reuse::Never)];
            reuses.map(|reuse| is_worth_keeping(plan, reuse))
        };
        let plain = Plan::draw(Config::default()).expect("a plan");
        assert_eq!(kept(&plain), [true, true, false]);
        assert_eq!(kept(&plain.with_one_episode()), [false; 3]);
        let mut standard = plain;
        standard.kind = RunKind::StandardTest(StandardTest::default());
        assert_eq!(kept(&standard), [false, true, false]);
    }
}
