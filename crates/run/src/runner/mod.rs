//! Takes a plan from its cluster's start to its history.
//!
//! ```text
//! Plan ──► Runner::new_cluster ──┐
//!          Runner::kept_cluster ─┼─► (FittedPlan, Cluster) ──► Cluster::record ──► history.jsonl
//!          Cluster::simulated ───┘
//! ```
//!
//! A *fitted* plan has been adjusted to the timers and builds of its running cluster. The *target*
//! is the system under test.
//!
//! Every wait on the target is bounded. A first signal (`Urgency::Early`), such as Ctrl-C, cancels
//! the cluster's start or survey, and later ends only the clients and faults. A second one
//! (`Urgency::Now`) cancels the current step, which leaves the history without its last record, so
//! that it is never valid.

#![expect(clippy::disallowed_methods, reason = "only real runs do this")]

mod cluster;
mod fitting;
mod lacks;
mod real_run;
mod recording_cost;
mod victims;

pub use self::cluster::Cluster;
pub use fitting::FittedPlan;

use self::cluster::{Lifetime, RealCluster};
use crate::{
    RunError,
    interrupt::{Interrupt, Urgency, protect_cluster_of},
    recording::audience::{Audience, Nobody},
};
use plan::{Plan, PlanSource};
use run_directory::RunDirectory;
use std::sync::Arc;
use targets::under_test::UnderTest;
use text::progress::Progress;
use tokio::runtime::{Handle, Runtime};
use workload::Workload;

/// What a run on real processes needs besides its plan and its cluster.
///
/// Its methods block, so they must not be called from an async task.
#[derive(Clone)]
pub struct Runner {
    runtime: Handle,
    interrupt: Interrupt,
    progress: Progress,
    /// What its runs are for.
    pub purpose: Purpose,
    /// Supplies the listeners of each run, such as live views. By default there are none.
    pub audience: Arc<dyn Audience>,
    /// The size in MiB at which a segment of the history is compressed and the next one begun. 0
    /// writes one plain file, and `None` means `HISTORY_SEGMENT_MIB`.
    pub history_segment_mib: Option<u64>,
}

/// What a run is for.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Purpose {
    /// A history to check.
    Test,
    /// A history to check, for one of the consecutive runs (*parts*) into which a long run is
    /// divided. It keeps the fault lengths of the whole run, and uses only its own keys.
    Part,
    /// A measurement of the throughput that recording costs.
    RecordingCost,
}

impl Runner {
    /// Returns a runner of tests without listeners. The runtime must be a multi-threaded one.
    pub fn new(runtime: &Runtime, interrupt: &Interrupt, progress: &Progress) -> Self {
        Self {
            runtime: runtime.handle().clone(),
            interrupt: interrupt.clone(),
            progress: progress.clone(),
            purpose: Purpose::Test,
            audience: Arc::new(Nobody),
            history_segment_mib: None,
        }
    }

    /// Starts the plan's cluster or attaches to it, and fits the plan to it. The cluster is
    /// terminated or detached if that fails, and otherwise when the history is complete.
    pub fn new_cluster(
        &self,
        plan: &Plan,
        directory: &RunDirectory,
    ) -> Result<(FittedPlan, Cluster), RunError> {
        let target = self.start(plan, directory)?;
        match self.fit(plan, &target, directory) {
            Ok((fitted, workload)) => {
                Ok((fitted, self.cluster(target, workload, Lifetime::OneRun)))
            }
            Err(error) => {
                self.terminate(plan, target);
                Err(error)
            }
        }
    }

    /// Fits a plan to a cluster that the caller has started, and that keeps running afterwards.
    pub fn kept_cluster(
        &self,
        plan: &Plan,
        target: &Arc<UnderTest>,
        directory: &RunDirectory,
    ) -> Result<(FittedPlan, Cluster), RunError> {
        let (fitted, workload) = self.fit(plan, target, directory)?;
        Ok((fitted, self.cluster(Arc::clone(target), workload, Lifetime::Kept)))
    }

    /// Starts the plan's cluster with its files in `home`, or attaches to it.
    pub fn start(&self, plan: &Plan, home: &RunDirectory) -> Result<Arc<UnderTest>, RunError> {
        protect_cluster_of(plan);
        self.progress.phase(plan.config.target.beginning(), None);
        let config = plan.started();
        let mut target = self.block_on(Urgency::Early, UnderTest::start(&config, home))??;
        // If the run changes only its own keys, nothing else has to be restored afterwards. The
        // plan of a long run cannot show that, because each part draws its own faults.
        let changes_only_keys = !plan.is_destructive() && self.purpose != Purpose::Part;
        if changes_only_keys {
            target.change_keys_only()?;
        }
        Ok(Arc::new(target))
    }

    /// Terminates the plan's cluster, or detaches from it. No signal cancels this.
    ///
    /// No check depends on how the servers exit. So they are killed if no user has asked for the
    /// run, or if one has crashed, for which the others would wait in vain.
    pub fn terminate(&self, plan: &Plan, target: Arc<UnderTest>) {
        self.progress.phase(plan.config.target.ending(), None);
        let is_throwaway = plan.execution.source == PlanSource::Tester;
        self.runtime.block_on(async move {
            if is_throwaway || !target.lost_processes().is_empty() {
                target.discard().await;
            } else {
                target.terminate().await;
            }
        });
    }

    /// Runs a step to its end, unless a signal of this urgency cancels it first.
    pub fn block_on<T>(
        &self,
        cancelled_at: Urgency,
        step: impl Future<Output = T>,
    ) -> Result<T, RunError> {
        self.runtime.block_on(async {
            tokio::select! {
                result = step => Ok(result),
                () = self.interrupt.at_least(cancelled_at) => Err(RunError::Interrupted),
            }
        })
    }

    fn cluster(&self, target: Arc<UnderTest>, workload: Workload, lifetime: Lifetime) -> Cluster {
        Cluster::real(RealCluster { runner: self.clone(), target, workload, lifetime })
    }
}
