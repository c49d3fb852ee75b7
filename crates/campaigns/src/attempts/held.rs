//! Runs plans one after another on one cluster, because starting a cluster takes longer than many
//! a run.
//!
//! `HeldCluster` is the campaign's side. It starts a subprocess, the hidden command
//! `internal-runs`, and sends it a `request` for each run. There `serving` runs the plan, and
//! `cluster` decides whether the next run may have the same cluster.
//!
//! A cluster never waits while other work runs: idle stores take CPU time and memory from it. Nor is
//! it paused or killed for later, because that would be a fault which no plan or history has.
//!
//! A *campaign* is a command that runs many plans, such as `fuzz` or `shrink`. A *round* is a run
//! that is meant to share a long-lived cluster and its data with other rounds.

mod cluster;
pub(crate) mod folder;
mod logs;
mod request;
mod reuse;
mod serving;
pub(crate) mod trees;

pub(crate) use self::reuse::Reuse;
pub use self::serving::serve;

use self::{folder::ClustersFolder, request::Request, reuse::Repeated};
use super::{
    Handover, PlannedRun,
    children::{Awaited, ChildEnd, Children, last_output_line, output_text},
};
use crate::CampaignError;
use plan::Plan;
use run_directory::write_whole;
use std::{
    io::{self, ErrorKind, Write},
    path::{Path, PathBuf},
    process::{Child, ChildStdin, Stdio},
};

/// Runs plans in a subprocess that keeps its cluster from run to run.
#[derive(Debug, Default)]
pub(crate) struct HeldCluster {
    process: Option<Subprocess>,
    /// The number of plans that were given their own key prefix, which includes this number.
    runs: u64,
    /// True if each run ends at its first violation.
    fail_fast: bool,
    /// Set if the runs try to reproduce a failure, which has its own rules for reusing a cluster.
    repeated: Option<Repeated>,
}

/// The subprocess, and the folder of its clusters.
#[derive(Debug)]
struct Subprocess {
    child: Child,
    requests: ChildStdin,
    /// The file that gets the subprocess's output until it begins the first run.
    log: PathBuf,
    _clusters: ClustersFolder,
}

impl HeldCluster {
    /// Returns a held cluster whose runs end at their first violation.
    pub fn failing_fast() -> Self {
        Self { process: None, runs: 0, fail_fast: true, repeated: None }
    }

    /// Gives a plan a unique key prefix, so that it cannot read what earlier runs wrote.
    fn with_own_keys(&mut self, plan: &Plan) -> Plan {
        self.runs += 1;
        let mut plan = plan.clone();
        let prefix = &mut plan.config.workload.prefix;
        *prefix = format!("{prefix}{:06}/", self.runs);
        plan
    }

    /// Runs a plan and waits for its end. Returns `None` if this program was interrupted before or
    /// meanwhile.
    pub(crate) fn execute(
        &mut self,
        children: &Children,
        run: &PlannedRun<'_>,
    ) -> Result<Option<ChildEnd>, CampaignError> {
        let request = self.prepare(run)?;
        if children.are_interrupted() {
            return Ok(None);
        }
        if self.process.as_mut().is_some_and(Subprocess::has_exited) {
            self.end();
        }
        let process = match &mut self.process {
            Some(process) => process,
            absent @ None => absent.insert(Subprocess::start(children, &request)?),
        };
        process.send(&request)?;
        let exit_code_file = request.exit_code_file();
        let child = &mut process.child;
        let awaited = Awaited {
            output: &request.output,
            time_max: run.time_max,
            history: Some(&run.directory.history()),
            exit_code_file: Some(&exit_code_file),
        };
        let ended = children.await_end(child, &awaited)?;
        let _ = std::fs::remove_file(exit_code_file);
        if let Some(repeated) = &mut self.repeated {
            repeated.is_running = std::fs::remove_file(request.cluster_kept_file()).is_ok();
        }
        // A process that failed before it began the run has its reason in its own log.
        if ended.is_some() && last_output_line(&request.output).is_empty() {
            write_whole(&request.output, output_text(&process.log).as_bytes())?;
        }
        Ok(ended)
    }

    /// Writes the plan, with keys of its own, to its run directory. Returns the request to run it.
    fn prepare(&mut self, run: &PlannedRun<'_>) -> Result<Request, CampaignError> {
        let mut plan = match &mut self.repeated {
            Some(repeated) => repeated.next(run.plan),
            // A round already has its own keys, and a replay must use the same ones.
            None if run.plan.is_round() => run.plan.clone(),
            None => self.with_own_keys(run.plan),
        };
        plan.execution.fail_fast |= self.fail_fast && !plan.traits().continues_after_failure;
        write_whole(&run.directory.plan(), &plan.to_json()?)?;
        Ok(Request {
            run: run.directory.path().to_owned(),
            output: run.output_file.clone(),
            handover: Handover { unstored: plan.unstored(), options: run.options },
            reuse: self.repeated.as_ref().map(|repeated| repeated.reuse),
        })
    }

    /// Ends the subprocess and its cluster. The next run starts new ones.
    pub(crate) fn end(&mut self) {
        if let Some(repeated) = &mut self.repeated {
            repeated.is_running = false;
        }
        let Some(Subprocess { mut child, requests, _clusters, .. }) = self.process.take() else {
            return;
        };
        // It exits at the end of its input, and the kernel kills everything that it started.
        drop(requests);
        let _ = child.wait();
    }
}

impl Drop for HeldCluster {
    fn drop(&mut self) {
        self.end();
    }
}

impl Subprocess {
    fn start(children: &Children, first: &Request) -> Result<Self, CampaignError> {
        let not_started = |error| not_started(first, &error);
        // The clusters are next to the run directories, so that they are on the same disk.
        let parent = first.run.parent().unwrap_or(Path::new("."));
        let clusters = ClustersFolder::create(parent).map_err(not_started)?;
        let arguments = ["internal-runs".into(), clusters.path().display().to_string()];
        let log = clusters.path().join("output.txt");
        let mut child = children.start(&arguments, &log, Stdio::piped()).map_err(not_started)?;
        let Some(requests) = child.stdin.take() else {
            return Err(CampaignError::Unexpected("the child process has no stdin".into()));
        };
        Ok(Self { child, requests, log, _clusters: clusters })
    }

    fn has_exited(&mut self) -> bool {
        !matches!(self.child.try_wait(), Ok(None))
    }

    fn send(&mut self, request: &Request) -> Result<(), CampaignError> {
        let mut line = serde_json::to_vec(request)?;
        line.push(b'\n');
        match self.requests.write_all(&line) {
            // A broken pipe means that the process has exited, and its output has the reason.
            Err(error) if error.kind() != ErrorKind::BrokenPipe => {
                Err(not_started(request, &error))
            }
            _ => Ok(()),
        }
    }
}

fn not_started(request: &Request, error: &io::Error) -> CampaignError {
    let run = request.run.display();
    CampaignError::NotCarriedOut(format!("cannot start the run of {run}: {error}"))
}
