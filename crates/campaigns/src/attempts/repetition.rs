//! The one way in which `replay`, `shrink`, `bisect` and the triage of `nightly` repeat a plan.
//!
//! Starting a cluster takes longer than most attempts, so they share one as far as [`Reuse`] allows.
//! [`super::Sought`] lets each end at its failure, and skip the checks that cannot show it.

use super::{
    Attempt, Attempts, PlannedRun, RunResult,
    held::{HeldCluster, Reuse},
};
use crate::{
    CampaignError,
    earlier_rounds::{EarlierRound, EarlierRounds},
};
use plan::Plan;
use run_directory::RunDirectory;
use std::path::Path;
use targets::kinds::local_cluster::ClusterFile;

impl Attempts {
    /// Runs a plan in the directory `run`, on the cluster of the last attempt if it may.
    pub(crate) fn repeat(
        &self,
        held: &mut HeldCluster,
        reuse: Reuse,
        plan: &Plan,
        run: RunDirectory,
    ) -> Result<RunResult, CampaignError> {
        held.choose(plan, reuse);
        self.execute(PlannedRun::new(plan, run), Some(held))
    }

    /// Runs earlier rounds on a new cluster, and then `last`. `review` gets
    /// the number and the attempt of each earlier round, and keeps or removes its files.
    pub(crate) fn repeat_after(
        &self,
        earlier: &EarlierRounds,
        last: PlannedRun<'_>,
        runs_dir: &Path,
        mut review: impl FnMut(u16, Attempt),
    ) -> Result<Attempt, CampaignError> {
        let (mut held, mut cluster) = (HeldCluster::default(), None);
        let mut execute = |run: PlannedRun<'_>| {
            let attempt = self.execute(run, Some(&mut held))?.attempt;
            if let Some(own) = ClusterFile::read(&attempt.run.cluster()).map(|it| it.pd.data_dir)
                && cluster.replace(own.clone()).is_some_and(|it| it != own)
            {
                text::note(
                    "warning: a round left its cluster broken, so the next one had a new one",
                );
            }
            Ok::<_, CampaignError>(attempt)
        };
        for EarlierRound { number, plan } in earlier.before(last.plan)? {
            let files = RunDirectory::create_apart(runs_dir, &plan.config.name)?;
            let attempt = execute(PlannedRun::new(&plan, files))?;
            let obstacle = match &attempt.judged {
                _ if self.are_interrupted() => Some("was interrupted".to_owned()),
                Err(reason) => Some(format!("has no verdict: {reason}")),
                Ok(_) => None,
            };
            review(number, attempt);
            if let Some(obstacle) = obstacle {
                let judged = Err(format!("earlier round {number} {obstacle}"));
                return Ok(Attempt { run: last.directory, judged, troubles: Vec::new() });
            }
        }
        execute(last)
    }
}
