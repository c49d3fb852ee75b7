//! Fits a drawn plan to its running cluster, and stores the result in `plan.json`.
//!
//! A *drawn* plan is generated from the flags and the seed. It leaves open what only the servers
//! can tell: the stores' ids, the fault lengths that follow from their timers, and the faults and
//! requests that their build does not support. *Fitting* settles these. This file asks the servers
//! (the *survey*), and [`preflight::fit`] decides.
//!
//! A long run is divided into *parts*, which are consecutive runs on one cluster.

use super::{Purpose, Runner};
use crate::{
    RunError,
    interrupt::Urgency,
    preflight::{self, pace},
};
use plan::{Plan, PlanSource};
use run_directory::{RunDirectory, write_whole};
use std::time::Duration;
use targets::{
    observe::observed_cluster::ObservedCluster, preflight::survey::Survey, under_test::UnderTest,
};
use workload::Workload;

/// The time in which a cluster must become healthy before its timers are read.
const HEALTHY_WITHIN: Duration = Duration::from_mins(5);

/// A plan exactly as it runs on its cluster, and as its run directory stores it.
///
/// Only a fitted plan can be recorded, and nothing can change one.
#[derive(Debug)]
pub struct FittedPlan {
    drawn: Plan,
    fitted: Plan,
    directory: RunDirectory,
}

/// Where the lengths of a plan's faults come from.
#[derive(Clone, Copy, PartialEq, Eq)]
enum FaultLengths {
    /// They are computed from the timers that the servers report, such as the election timeout.
    ServersTimers,
    /// They stay as the plan has them. A part inherits lengths that were fitted for the whole run.
    AsDrawn,
}

impl FittedPlan {
    /// A simulated cluster is built from the plan, so there is nothing to fit.
    pub(super) fn simulated(plan: &Plan, directory: &RunDirectory) -> Self {
        Self { drawn: plan.clone(), fitted: plan.clone(), directory: directory.clone() }
    }

    /// The plan that runs.
    pub fn plan(&self) -> &Plan {
        &self.fitted
    }

    /// The directory of the run's files.
    pub fn directory(&self) -> &RunDirectory {
        &self.directory
    }

    /// The plan before fitting. It still has the faults and requests that fitting removed.
    pub(super) fn drawn(&self) -> &Plan {
        &self.drawn
    }
}

impl Runner {
    /// Fits the plan of a long run. Returns the plan from which its parts are drawn, whose prefix
    /// is the one that the run has claimed on the cluster.
    pub fn fit_for_parts(
        &self,
        drawn: &Plan,
        target: &UnderTest,
        directory: &RunDirectory,
    ) -> Result<Plan, RunError> {
        let fitting = self.fit_and_store(drawn, target, directory, FaultLengths::ServersTimers);
        let mut plan = self.block_on(Urgency::Now, fitting)??;
        target.confine(&mut plan.config);
        Ok(plan)
    }

    /// Fits the plan of one run, and points the target at the keys of its workload.
    pub(super) fn fit(
        &self,
        drawn: &Plan,
        target: &UnderTest,
        directory: &RunDirectory,
    ) -> Result<(FittedPlan, Workload), RunError> {
        let workload = self.workload(drawn, target);
        target.set_range(workload.range());
        let lengths = match self.purpose {
            Purpose::Part => FaultLengths::AsDrawn,
            Purpose::Test | Purpose::RecordingCost => FaultLengths::ServersTimers,
        };
        let fitting = self.fit_and_store(drawn, target, directory, lengths);
        let fitted = self.block_on(Urgency::Now, fitting)??;
        Ok((FittedPlan { drawn: drawn.clone(), fitted, directory: directory.clone() }, workload))
    }

    /// Returns the plan's workload, with its keys confined to those that this run may use.
    fn workload(&self, drawn: &Plan, target: &UnderTest) -> Workload {
        let mut confined = drawn.clone();
        target.confine(&mut confined.config);
        let workload = Workload::of_plan(&confined);
        // A part shares its cluster with other parts' keys, so its scans must stay within its own.
        if self.purpose == Purpose::Part { workload } else { workload.on(&drawn.config.target) }
    }

    async fn fit_and_store(
        &self,
        drawn: &Plan,
        target: &UnderTest,
        directory: &RunDirectory,
        lengths: FaultLengths,
    ) -> Result<Plan, RunError> {
        let mut plan = drawn.clone();
        // Set the cluster up for the plan: failpoints, and settings that name a store by its id.
        target.require_failpoints(&plan).await?;
        if plan.awaits_store_ids() {
            plan.set_store_ids(target.store_ids().await)?;
            target.reconfigure_stores(plan.started(), drawn.started()).await?;
        }
        // A *lie* is a deliberate misbehaviour, injected by a proxy between clients and cluster.
        if let Some(lie) = plan.config.workload.lie {
            target.begin_lies(lie, plan.config.seed).await?;
        }
        let survey = tokio::select! {
            survey = self.survey(drawn, target, lengths) => survey?,
            () = self.interrupt.at_least(Urgency::Early) => return Err(RunError::Interrupted),
        };
        // Fit the plan, and print what changed. A replay has no flags, so its messages use the
        // plan's terms.
        let fitted = preflight::fit(plan, &survey)?;
        for line in &fitted.lines {
            if drawn.execution.source == PlanSource::Replay {
                self.progress.line(&plan::options::in_plan_terms(line));
            } else {
                self.progress.line(line);
            }
        }
        if fitted.plan != *drawn {
            write_whole(&directory.plan(), &fitted.plan.to_json()?)?;
        }
        Ok(fitted.plan)
    }

    /// Surveys the running target. The tester's own cluster did not exist before, and an attached
    /// one may have changed since the user consented, which can be hours ago in a search.
    async fn survey(
        &self,
        drawn: &Plan,
        target: &UnderTest,
        lengths: FaultLengths,
    ) -> Result<Survey, RunError> {
        if !drawn.config.target.is_ours() {
            target.read_builds().await;
        }
        let mut survey = Survey { builds: target.builds(), ..Survey::default() };
        if lengths == FaultLengths::ServersTimers && pace::applies_to(drawn) {
            self.progress.phase("reading the servers' timers", None);
            target.await_healthy(HEALTHY_WITHIN).await?;
            survey.timing = Some(target.timing().await);
            // Finding the pools stops one of a store's threads for a moment.
            if pace::may_have_stalls(drawn) {
                survey.stallable_pools = Some(target.stallable_pools());
            }
        }
        Ok(survey)
    }
}
