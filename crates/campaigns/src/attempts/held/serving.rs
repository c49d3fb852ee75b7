//! The subprocess that holds a cluster: the hidden command `internal-runs`.
//!
//! In: requests on standard input. Out: each run's history, verdict and output in its directory,
//! and a file with its exit code.
//!
//! A cluster that no later run can use ends before the history is checked. Otherwise the verdict
//! decides whether it is kept. A *round* is a run that also shares its data with later runs on the
//! cluster.

use super::{Reuse, cluster::Held, request::Request};
use crate::{CampaignError, parts::delete_keys};
use checker::Validity;
use harness::{Caller, HarnessError, Outcome, Report};
use judge::{JudgeError, RunVerdict, Verdict};
use plan::Plan;
use run::{
    Runner,
    interrupt::{Interrupt, Urgency},
};
use run_directory::{RunDirectory, write_whole};
use std::{fs::File, io::BufRead, path::Path, time::Duration};
use text::progress::Progress;
use tokio::runtime::Runtime;

/// Runs the plans that standard input names, one after another, with their clusters in the folder
/// `clusters`. `exit_code` reports how a run ended, and returns the code with which a process of its
/// own would have exited.
pub fn serve(
    clusters: &Path,
    exit_code: fn(Result<RunVerdict, CampaignError>, &RunDirectory) -> u8,
) -> Result<(), CampaignError> {
    let runtime = targets::servers::core_share::client_runtime().map_err(CampaignError::System)?;
    let interrupt = Interrupt::listen().map_err(CampaignError::System)?;
    let mut server = Server { runtime: &runtime, interrupt: &interrupt, clusters, cluster: None };
    for line in std::io::stdin().lock().lines() {
        let request: Request = serde_json::from_str(&line.map_err(CampaignError::System)?)?;
        redirect_output(&request.output)?;
        let directory = RunDirectory::at(request.run.clone());
        let code = exit_code(server.run(&request, &directory), &directory);
        if server.cluster.is_some() && request.reuse.is_some() {
            write_whole(&request.cluster_kept_file(), &[])?;
        }
        // The campaign reads the output as soon as the run has ended.
        text::outlet::drain(|_stalled| false);
        write_whole(&request.exit_code_file(), code.to_string().as_bytes())?;
        if interrupt.urgency() != Urgency::None {
            break;
        }
    }
    if let Some(cluster) = server.cluster {
        runtime.block_on(cluster.end(None));
    }
    runtime.shutdown_timeout(Duration::from_secs(5));
    Ok(())
}

fn redirect_output(file: &Path) -> Result<(), CampaignError> {
    let output = File::create(file).map_err(CampaignError::Io)?;
    rustix::stdio::dup2_stdout(&output).map_err(|errno| CampaignError::System(errno.into()))?;
    rustix::stdio::dup2_stderr(&output).map_err(|errno| CampaignError::System(errno.into()))
}

/// The state of the subprocess between requests.
struct Server<'a> {
    runtime: &'a Runtime,
    interrupt: &'a Interrupt,
    clusters: &'a Path,
    /// The cluster that the last run has left.
    cluster: Option<Held>,
}

/// One run on the held cluster.
struct HeldRun<'a> {
    runtime: &'a Runtime,
    request: &'a Request,
    plan: &'a Plan,
    directory: &'a RunDirectory,
    progress: &'a Progress,
    /// The server's cluster. It is terminated and set to `None` unless the next run can use it.
    cluster: &'a mut Option<Held>,
}

impl Server<'_> {
    fn run(
        &mut self,
        request: &Request,
        directory: &RunDirectory,
    ) -> Result<RunVerdict, CampaignError> {
        let _context = self.runtime.enter();
        let plan = request.handover.plan_in(directory)?;
        let options = request.handover.options;
        let progress = Progress::new();
        let mut runner = Runner::new(self.runtime, self.interrupt, &progress);
        runner.history_segment_mib = options.history_segment_mib;

        let held = self.cluster_for(&plan, directory, &runner)?;
        let fitting = runner.kept_cluster(&plan, &held.target, directory);
        let mut run = HeldRun {
            runtime: self.runtime,
            request,
            plan: &plan,
            directory,
            progress: &progress,
            cluster: &mut self.cluster,
        };
        let result = match fitting {
            Ok((fitted, cluster)) => harness::run(&fitted, cluster, options.checks(), &mut run),
            Err(error) => Err(HarnessError::Record(error)),
        };
        run.finish(result)
    }

    /// Returns the last run's cluster if it suits the plan, and otherwise starts one.
    fn cluster_for(
        &mut self,
        plan: &Plan,
        directory: &RunDirectory,
        runner: &Runner,
    ) -> Result<&Held, CampaignError> {
        let reused = match self.cluster.take() {
            Some(cluster) => self.runtime.block_on(cluster.again(plan, directory))?,
            None => None,
        };
        let cluster = match reused {
            Some(cluster) => cluster,
            None => Held::start(runner, plan, directory, self.clusters)?,
        };
        Ok(self.cluster.insert(cluster))
    }
}

impl Caller for HeldRun<'_> {
    type Error = CampaignError;

    fn recorded(&mut self) -> Result<(), CampaignError> {
        self.progress.finish();
        let Some(mut cluster) = self.cluster.take() else { return Ok(()) };
        // The checks read the servers' logs from the run directory.
        if cluster.may_outlive(self.plan, self.request.reuse) {
            cluster.give_logs(self.directory);
            *self.cluster = Some(cluster);
        } else {
            cluster.give_earlier_rounds(self.directory);
            self.runtime.block_on(cluster.end(Some(self.directory)));
        }
        Ok(())
    }

    fn checked(
        &mut self,
        checked: &mut Result<Verdict, JudgeError>,
        troubles: &[String],
    ) -> Result<Option<Report>, CampaignError> {
        let verdict = checked.as_ref().ok();
        self.keep_or_end_cluster(verdict, troubles);

        // Building `report.html` reads the servers' logs, which takes seconds. Skip it if the next
        // run is waiting for the cluster; the `report` command can build it later.
        let is_valid = verdict.is_some_and(|verdict| verdict.validity == Validity::Valid);
        let next_round_waits = self.plan.is_round() && is_valid && self.cluster.is_some();
        let next_attempt_waits = self.request.reuse == Some(Reuse::WhileHealthy);
        Ok(Some(Report {
            directory: self.directory.clone(),
            repeat: self.plan.repeated_by(&self.directory.plan())?,
            summary: self.request.handover.options.summary(self.plan),
            has_page: !next_round_waits && !next_attempt_waits,
        }))
    }
}

impl HeldRun<'_> {
    /// Keeps the cluster for the next run if the verdict allows it and the run had no `troubles`.
    /// Otherwise terminates it.
    fn keep_or_end_cluster(&mut self, verdict: Option<&Verdict>, troubles: &[String]) {
        let Some(cluster) = self.cluster.take() else { return };
        let validity = verdict.map(|verdict| verdict.validity);
        let survives = troubles.is_empty()
            && verdict
                .is_some_and(|verdict| cluster.survives(self.plan, verdict, self.request.reuse));
        let is_decided = matches!(validity, Some(Validity::Valid | Validity::Invalid));
        if !survives && !is_decided {
            self.runtime.block_on(cluster.end_after_error(self.directory));
            return;
        }
        // A failure may depend on earlier rounds, so a replay needs their plans too.
        if !survives || validity == Some(Validity::Invalid) {
            cluster.give_earlier_rounds(self.directory);
        }
        if !survives {
            let needs_logs = validity != Some(Validity::Valid);
            self.runtime.block_on(cluster.end(needs_logs.then_some(self.directory)));
            return;
        }
        // Later rounds are meant to meet the keys of earlier ones.
        if !self.plan.is_round() {
            self.runtime.block_on(delete_keys(&self.plan.config, &cluster.target, self.progress));
        }
        *self.cluster = Some(cluster);
    }

    /// Returns the run's result. If recording failed, the cluster's state is unknown, so it is
    /// terminated.
    fn finish(
        self,
        result: Result<Outcome, HarnessError<CampaignError>>,
    ) -> Result<RunVerdict, CampaignError> {
        if let Err(HarnessError::Record(_)) = result {
            self.progress.finish();
            if let Some(cluster) = self.cluster.take() {
                self.runtime.block_on(cluster.end_after_error(self.directory));
            }
        }
        if self.plan.is_round()
            && let Some(cluster) = self.cluster
        {
            cluster.remember(self.directory);
        }
        let Outcome { verdict, .. } = result.map_err(HarnessError::into_inner)?;
        match verdict.internal_error() {
            Some(reason) => Err(CampaignError::Unexpected(reason.to_owned())),
            None => Ok(verdict.result()),
        }
    }
}
