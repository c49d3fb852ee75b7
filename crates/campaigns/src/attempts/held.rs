//! Runs one after the other on one cluster, as long as it is whole: the hidden command
//! `internal-runs`, and the process that executes it.
//!
//! In: run directories with their plans, one request a line. Out: each run's history, verdict and
//! output in its directory, and a file with its exit code. Starting a cluster takes longer than
//! many a run, so the next run takes the last one's if it needs the same and nothing happened that
//! might outlast a run: only a valid run with every fault healed leaves its cluster to the next,
//! or on real binaries a vacuous one.
//! The next one has keys of its own, and PD's number of replicas is set back. Everything else is a
//! new cluster, and so is every tenth run, because regions that were split stay.

use super::{
    RunOptions,
    children::{ChildEnd, Children, last_output_line, output_text},
};
use crate::{CampaignError, parts::delete_keys};
use checker::Validity;
use judge::RunVerdict;
use nemesis::Verb;
use plan::{
    Plan, Unstored,
    config::{ApiVersion, ClusterShape, DiskMode, TargetConfig},
};
use report::conclude_with;
use run::{
    Purpose, Run,
    audience::Nobody,
    interrupt::{Interrupt, Urgency},
};
use run_directory::{RunDirectory, write_whole};
use serde::{Deserialize, Serialize};
use std::{
    fs::File,
    io::{BufRead, ErrorKind, Write},
    path::{Path, PathBuf},
    process::{Child, ChildStdin, Stdio},
    sync::Arc,
    time::Duration,
};
use targets::{observed_cluster::ObservedCluster, under_test::UnderTest};
use tempfile::TempDir;
use terminal::progress::Progress;
use tokio::runtime::Runtime;
use workload::Workload;

#[expect(deprecated, reason = "released paths")]
pub use crate::compat::Order;

/// The number of runs on one cluster.
const RUNS_MAX: u64 = 10;
/// The time in which a cluster must be whole again; a new one is whole sooner than that.
const WHOLE_AGAIN_WITHIN: Duration = Duration::from_secs(5);

/// A run to carry out.
#[derive(Debug, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
pub(crate) struct Request {
    /// The run directory, which has a plan.
    pub run: PathBuf,
    /// The file for the run's output.
    pub output: PathBuf,
    /// The rest of the plan.
    pub unstored: Unstored,
}

impl Request {
    /// The file that gets the exit code once the run is over.
    fn ended(&self) -> PathBuf {
        self.run.join("ended")
    }
}

/// The process that carries out runs, and the folder of its clusters.
#[derive(Debug)]
struct Runner {
    child: Child,
    orders: ChildStdin,
    /// Its output until it begins the first run.
    log: PathBuf,
    _clusters: TempDir,
}

/// Carries out runs in a process that keeps its cluster from run to run.
#[derive(Debug, Default)]
pub struct HeldCluster {
    runner: Option<Runner>,
    /// The number of runs so far, which makes their keys different.
    runs: u64,
    /// True if each run ends at its first violation.
    fail_fast: bool,
}

impl HeldCluster {
    /// Returns one whose runs end at their first violation.
    pub fn failing_fast() -> Self {
        Self { runner: None, runs: 0, fail_fast: true }
    }

    /// Gives a plan keys of its own.
    pub fn with_own_keys(&mut self, plan: &Plan) -> Plan {
        self.runs += 1;
        let mut plan = plan.clone();
        let prefix = &mut plan.config.workload.prefix;
        *prefix = format!("{prefix}{:06}/", self.runs);
        plan
    }

    /// Writes a plan, with keys of its own, to a run directory. Returns the request to run it.
    pub(crate) fn prepare(
        &mut self,
        plan: &Plan,
        run: &RunDirectory,
        output: PathBuf,
    ) -> Result<Request, CampaignError> {
        let mut plan = self.with_own_keys(plan);
        plan.execution.fail_fast |= self.fail_fast && !plan.kind().continues_after_failure;
        write_whole(&run.plan(), &plan.to_json()?)?;
        Ok(Request { run: run.path().to_owned(), output, unstored: plan.unstored() })
    }

    /// Carries out a run. `None` if this program was interrupted before or meanwhile.
    pub(crate) fn execute(
        &mut self,
        children: &Children,
        order: &Request,
        time_max: Duration,
    ) -> Result<Option<ChildEnd>, CampaignError> {
        if children.are_interrupted() {
            return Ok(None);
        }
        let has_ended = |runner: &mut Runner| !matches!(runner.child.try_wait(), Ok(None));
        if self.runner.as_mut().is_some_and(has_ended) {
            self.end();
        }
        let cannot = |error: std::io::Error| {
            let run = order.run.display();
            CampaignError::NotCarriedOut(format!("cannot start the run of {run}: {error}"))
        };
        if self.runner.is_none() {
            // Beside the run directories, on the same disk.
            let parent = order.run.parent().unwrap_or(Path::new("."));
            let clusters = tempfile::Builder::new().prefix(".clusters-").tempdir_in(parent);
            let clusters = clusters.map_err(cannot)?;
            let arguments = ["internal-runs".into(), clusters.path().display().to_string()];
            let log = clusters.path().join("output.txt");
            let mut child = children.start(&arguments, &log, Stdio::piped()).map_err(cannot)?;
            let orders = child.stdin.take().ok_or_else(|| {
                CampaignError::Unexpected("the child process has no stdin".into())
            })?;
            self.runner = Some(Runner { child, orders, log, _clusters: clusters });
        }
        let Some(runner) = &mut self.runner else { return Ok(None) };
        let mut line = serde_json::to_vec(order)?;
        line.push(b'\n');
        // A broken pipe means that the process has exited, and its output has the reason.
        if let Err(error) = runner.orders.write_all(&line)
            && error.kind() != ErrorKind::BrokenPipe
        {
            return Err(cannot(error));
        }
        let ended = children.await_end(&mut runner.child, time_max, Some(&order.ended()))?;
        let _ = std::fs::remove_file(order.ended());
        if ended.is_some() && last_output_line(&order.output).is_empty() {
            write_whole(&order.output, output_text(&runner.log).as_bytes())?;
        }
        Ok(ended)
    }

    /// Ends the process and its cluster.
    fn end(&mut self) {
        let Some(Runner { mut child, orders, _clusters, .. }) = self.runner.take() else { return };
        drop(orders);
        // It ends by itself now, and the kernel ends everything it started.
        let _ = child.wait();
    }
}

impl Drop for HeldCluster {
    fn drop(&mut self) {
        self.end();
    }
}

/// A cluster that no run uses now.
struct Held {
    target: Arc<UnderTest>,
    needed: (TargetConfig, ClusterShape),
    /// True if its keys are transactional. Real TiKV cannot hold both kinds under API v1.
    is_transactional: bool,
    home: RunDirectory,
    runs: u64,
}

/// Carries out the runs that standard input names, one after the other. `exit_code` reports how a
/// run ended, and returns the code that a process of its own would have ended with.
pub fn serve(
    clusters: &Path,
    exit_code: fn(Result<RunVerdict, CampaignError>, &RunDirectory) -> u8,
) -> Result<(), CampaignError> {
    let runtime = Runtime::new().map_err(CampaignError::System)?;
    let interrupt =
        runtime.block_on(async { Interrupt::listen() }).map_err(CampaignError::System)?;
    let mut held = None;
    for line in std::io::stdin().lock().lines() {
        let line = line.map_err(CampaignError::System)?;
        let order: Request = serde_json::from_str(&line)?;
        let output = File::create(&order.output).map_err(CampaignError::Io)?;
        rustix::stdio::dup2_stdout(&output).map_err(|errno| CampaignError::System(errno.into()))?;
        rustix::stdio::dup2_stderr(&output).map_err(|errno| CampaignError::System(errno.into()))?;
        let files = RunDirectory::at(order.run.clone());
        let ended = runtime.block_on(one(&order, &files, &mut held, clusters, &interrupt));
        let code = exit_code(ended, &files);
        // The campaign reads the output as soon as the run has ended.
        terminal::outlet::drain(|_| false);
        write_whole(&order.ended(), code.to_string().as_bytes())?;
        if interrupt.urgency() != Urgency::None {
            break;
        }
    }
    runtime.block_on(end(held.take(), None));
    runtime.shutdown_timeout(Duration::from_secs(5));
    Ok(())
}

/// Carries out one run, on the cluster that is there if it will do, and judges it.
async fn one(
    order: &Request,
    files: &RunDirectory,
    held: &mut Option<Held>,
    clusters: &Path,
    interrupt: &Interrupt,
) -> Result<RunVerdict, CampaignError> {
    let plan = Plan::read_whole(&files.plan(), order.unstored.clone())?;
    let progress = Progress::new();
    let chosen = RunOptions::of(&plan);
    let options = chosen.settings;
    let run =
        Run { plan: &plan, directory: files, options, progress: &progress, audience: &Nobody };
    let cluster = match again(held.take(), &plan).await {
        Some(held) => held,
        None => start(&run, clusters, interrupt).await?,
    };
    cluster.target.set_range(Workload::of_plan(&plan).range());
    let recorded = run.carry_out_on(&cluster.target, Purpose::Test, interrupt).await;
    progress.finish();
    let troubles = match recorded {
        Ok(troubles) => troubles,
        Err(failure) => {
            end(Some(cluster), Some(files)).await;
            return Err(failure.into());
        }
    };
    // The judge reads the events of the servers there.
    keep_logs(&cluster.home, files);
    let history = files.clone();
    let judge = move || judge::assess_run(&history, &chosen.judging());
    let judged = tokio::task::spawn_blocking(judge).await?;
    let is_valid = judged.as_ref().is_ok_and(|it| it.validity() == Validity::Valid);
    // A short run on real TiKV often tests too little for a verdict, and a new cluster is dear.
    let is_only_vacuous = is_real(&plan)
        && judged.as_ref().is_ok_and(|it| {
            it.validity() == Validity::Unknown && it.is_vacuous() && !it.is_unhealthy()
        });
    let is_whole = (is_valid || is_only_vacuous)
        && troubles.is_empty()
        && cluster.target.lost_processes().is_empty();
    // A disk that lost power, or that hung, may show it later.
    let hurts_disks = matches!(cluster.needed.1.disk_faults, DiskMode::Fuse | DiskMode::System);
    let alters_cluster = plan.has_fault(
        |fault| matches!(fault.action, Verb::Operate(operation) if operation.is_lasting()),
    );
    if is_whole
        && !hurts_disks
        && !alters_cluster
        && plan.kind().leaves_cluster_reusable
        && !plan.loses_store()
        && plan.liveness.idle_regions == 0
    {
        delete_keys(&plan.config, &cluster.target, &progress).await;
        *held = Some(cluster);
    } else {
        end(Some(cluster), Some(files).filter(|_| !is_valid)).await;
    }
    let repeat = plan.repeated_by(&files.plan())?;
    Ok(conclude_with(files, judged, &troubles, &repeat, chosen.output)?)
}

/// Returns the cluster if the plan can run on it, and ends it otherwise.
async fn again(held: Option<Held>, plan: &Plan) -> Option<Held> {
    let mut held = held?;
    held.runs += 1;
    let holds_both = !is_real(plan) || plan.config.cluster.api_version == ApiVersion::V2;
    if held.needed == plan.cluster_needed()
        && (held.is_transactional == plan.config.workload.name.is_transactional() || holds_both)
        && held.runs <= RUNS_MAX
        && held.target.pd().set_max_replicas(plan.config.cluster.replicas.into()).await.is_ok()
        && held.target.await_whole(WHOLE_AGAIN_WITHIN).await.is_ok()
    {
        return Some(held);
    }
    end(Some(held), None).await;
    None
}

async fn start(
    run: &Run<'_>,
    clusters: &Path,
    interrupt: &Interrupt,
) -> Result<Held, CampaignError> {
    let home = RunDirectory::create_apart(clusters, "cluster")?;
    let target = run.start(&home, interrupt).await?;
    let is_transactional = run.plan.config.workload.name.is_transactional();
    Ok(Held { target, needed: run.plan.cluster_needed(), is_transactional, home, runs: 1 })
}

fn is_real(plan: &Plan) -> bool {
    plan.config.target.capabilities().real_tikv
}

/// Ends a cluster and removes its data. Its logs go to the run that needs them, if there is one.
async fn end(held: Option<Held>, logs_to: Option<&RunDirectory>) {
    let Some(held) = held else { return };
    if logs_to.is_some() {
        held.target.await_panics().await;
    }
    held.target.discard().await;
    if let Some(run) = logs_to {
        keep_logs(&held.home, run);
    }
    // It writes `cluster.json` once more when it is dropped.
    drop(held.target);
    let _ = std::fs::remove_dir_all(held.home.path());
}

/// Copies into a run directory the files that a cluster of its own would have left there.
fn keep_logs(from: &RunDirectory, to: &RunDirectory) {
    let _ = std::fs::copy(from.cluster(), to.cluster());
    let (from, to) = (from.path().join("logs"), to.path().join("logs"));
    let _ = std::fs::create_dir_all(&to);
    for log in std::fs::read_dir(from).into_iter().flatten().flatten() {
        let copy = to.join(log.file_name());
        // A link is the second name of a store's log, whose lines must not be counted twice.
        let _ = match std::fs::read_link(log.path()) {
            Ok(name) => std::os::unix::fs::symlink(name, copy),
            Err(_) => std::fs::copy(log.path(), copy).map(drop),
        };
    }
}
