//! [`Cluster`]: what a fitted plan runs on, whether real processes or a simulation.
//!
//! A *fitted* plan has been adjusted to the timers and builds of its cluster: see `fitting`.

use super::{FittedPlan, Runner, real_run};
use crate::{
    RunError,
    interrupt::{Interrupt, Urgency},
    simulate,
};
use plan::Plan;
use run_directory::RunDirectory;
use std::sync::Arc;
use targets::under_test::UnderTest;
use workload::Workload;

/// A cluster that is ready for one run of the plan that was fitted to it.
#[must_use = "`record` runs the plan, and then ends a cluster of one run in good order"]
pub struct Cluster(ClusterKind);

enum ClusterKind {
    Real(Box<RealCluster>),
    /// A simulated cluster exists only while the history is recorded, so this holds just the means
    /// to interrupt it.
    Simulated(Interrupt),
}

pub(super) struct RealCluster {
    pub runner: Runner,
    pub target: Arc<UnderTest>,
    pub workload: Workload,
    pub lifetime: Lifetime,
}

/// How long a real cluster runs.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Lifetime {
    /// Until the history is complete, or the run has failed.
    OneRun,
    /// Until its owner terminates it.
    Kept,
}

impl Cluster {
    /// Returns a cluster in virtual time, for a plan that is already in its directory.
    pub fn simulated(
        plan: &Plan,
        directory: &RunDirectory,
        interrupt: &Interrupt,
    ) -> (FittedPlan, Self) {
        (FittedPlan::simulated(plan, directory), Self(ClusterKind::Simulated(interrupt.clone())))
    }

    pub(super) fn real(cluster: RealCluster) -> Self {
        Self(ClusterKind::Real(Box::new(cluster)))
    }

    /// Runs the plan and writes its history. Returns the target's troubles in sentences: servers
    /// that exited after the history ended, and faults that could not be healed.
    pub fn record(self, plan: &FittedPlan) -> Result<Vec<String>, RunError> {
        match self.0 {
            ClusterKind::Real(cluster) => cluster.record(plan),
            ClusterKind::Simulated(interrupt) => {
                simulate::record(plan.plan(), plan.directory(), &interrupt)
            }
        }
    }
}

impl RealCluster {
    fn record(self, plan: &FittedPlan) -> Result<Vec<String>, RunError> {
        let Self { runner, target, workload, lifetime } = self;
        let _context = runner.runtime.enter();
        let recording = Box::pin(real_run::record(&runner, plan, Arc::clone(&target), workload));
        let unhealed = runner.block_on(Urgency::Now, recording).flatten();
        // Collect the exits before terminating the cluster, and return an error of the recording
        // only afterwards, so that a failed run leaves no servers behind.
        let mut troubles: Vec<String> =
            target.newly_ended().iter().map(ToString::to_string).collect();
        if lifetime == Lifetime::OneRun {
            runner.terminate(plan.plan(), target);
        }
        troubles.extend(unhealed?);
        Ok(troubles)
    }
}
