//! Runs one after the other on one cluster, as long as it is whole: the hidden command
//! `internal-runs`, and the process that executes it.
//!
//! In: run directories with their plans, one request a line. Out: each run's history, verdict and
//! output in its directory, and a file with its exit code. Starting a cluster takes longer than
//! many a run, so the next run takes the last one's if `cluster` allows it.

mod cluster;
pub(crate) mod folder;
mod logs;
mod reuse;
pub(crate) mod trees;

pub(crate) use self::reuse::Reuse;
use self::{cluster::Held, folder::ClustersFolder, reuse::Repeated};
use super::{
    RunOptions,
    children::{ChildEnd, Children, last_output_line, output_text},
};
use crate::{CampaignError, parts::delete_keys};
use checker::Validity;
use judge::RunVerdict;
use plan::{Plan, Unstored};
use report::conclude_paged;
use run::{
    Purpose, Run, RunTarget,
    interrupt::{Interrupt, Urgency},
    recording::audience::Nobody,
};
use run_directory::{RunDirectory, write_whole};
use serde::{Deserialize, Serialize};
use std::{
    fs::File,
    io::{BufRead, ErrorKind, Write},
    path::{Path, PathBuf},
    process::{Child, ChildStdin, Stdio},
    time::Duration,
};
use text::progress::Progress;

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
    /// Present if the run repeats a failure, and so is no step of a search.
    #[serde(default)]
    pub reuse: Option<Reuse>,
}

impl Request {
    /// The file that gets the exit code once the run is over.
    fn ended(&self) -> PathBuf {
        self.run.join("ended")
    }

    /// The file that tells the parent of an attempt that its cluster still runs.
    fn kept(&self) -> PathBuf {
        self.run.join("kept")
    }
}

/// The process that carries out runs, and the folder of its clusters.
#[derive(Debug)]
struct Runner {
    child: Child,
    orders: ChildStdin,
    /// Its output until it begins the first run.
    log: PathBuf,
    _clusters: ClustersFolder,
}

/// Carries out runs in a process that keeps its cluster from run to run.
#[derive(Debug, Default)]
pub(crate) struct HeldCluster {
    runner: Option<Runner>,
    /// The number of runs so far, which makes their keys different.
    runs: u64,
    /// True if each run ends at its first violation.
    fail_fast: bool,
    /// Present once it serves attempts at a failure.
    repeated: Option<Repeated>,
}

impl HeldCluster {
    /// Returns one whose runs end at their first violation.
    pub fn failing_fast() -> Self {
        Self { runner: None, runs: 0, fail_fast: true, repeated: None }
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
        let mut plan = match &mut self.repeated {
            Some(repeated) => repeated.next(plan),
            // A round has its own already, and a replay must put them in the same place.
            None if plan.is_round() => plan.clone(),
            None => self.with_own_keys(plan),
        };
        plan.execution.fail_fast |= self.fail_fast && !plan.traits().continues_after_failure;
        write_whole(&run.plan(), &plan.to_json()?)?;
        let reuse = self.repeated.as_ref().map(|it| it.reuse);
        Ok(Request { run: run.path().to_owned(), output, unstored: plan.unstored(), reuse })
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
            let clusters = ClustersFolder::create(parent).map_err(cannot)?;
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
        let ended =
            children.await_end(&mut runner.child, &order.output, time_max, Some(&order.ended()))?;
        let _ = std::fs::remove_file(order.ended());
        if let Some(repeated) = &mut self.repeated {
            repeated.is_running = std::fs::remove_file(order.kept()).is_ok();
        }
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

/// Carries out the runs that standard input names, one after the other. `exit_code` reports how a
/// run ended, and returns the code that a process of its own would have ended with.
pub fn serve(
    clusters: &Path,
    exit_code: fn(Result<RunVerdict, CampaignError>, &RunDirectory) -> u8,
) -> Result<(), CampaignError> {
    let runtime = targets::servers::core_share::client_runtime().map_err(CampaignError::System)?;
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
        if held.is_some() && order.reuse.is_some() {
            write_whole(&order.kept(), &[])?;
        }
        // The campaign reads the output as soon as the run has ended.
        text::outlet::drain(|_| false);
        write_whole(&order.ended(), code.to_string().as_bytes())?;
        if interrupt.urgency() != Urgency::None {
            break;
        }
    }
    if let Some(cluster) = held {
        runtime.block_on(cluster.end(None));
    }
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
    let run = Run {
        plan: &plan,
        purpose: Purpose::Test,
        directory: files,
        interrupt,
        progress: &progress,
        audience: &Nobody,
    };
    let inherited = match held.take() {
        Some(cluster) => cluster.again(&run).await?,
        None => None,
    };
    let mut cluster = match inherited {
        Some(cluster) => cluster,
        None => Held::start(&run, clusters).await?,
    };
    let recorded = run.run(RunTarget::Running(&cluster.target)).await;
    progress.finish();
    let troubles = match recorded {
        Ok(troubles) => troubles,
        Err(failure) => {
            cluster.give_earlier_rounds(files);
            cluster.end(Some(files)).await;
            return Err(failure.into());
        }
    };
    // The judge reads the events of the servers there.
    cluster.give_logs(files);
    let history = files.clone();
    let judge = move || judge::check_recorded(&history, &chosen.judging());
    let judged = tokio::task::spawn_blocking(judge).await?;
    let is_valid = judged.as_ref().is_ok_and(|it| it.validity == Validity::Valid);
    let survives = troubles.is_empty()
        && judged.as_ref().is_ok_and(|it| cluster.survives(&plan, it, order.reuse));
    if !survives || judged.as_ref().is_ok_and(|it| it.validity == Validity::Invalid) {
        cluster.give_earlier_rounds(files);
    }
    if survives {
        if !plan.is_round() {
            delete_keys(&plan.config, &cluster.target, &progress).await;
        }
        *held = Some(cluster);
    } else {
        cluster.end((!is_valid).then_some(files)).await;
    }
    let repeat = plan.repeated_by(&files.plan())?;
    // The cluster would idle for seconds while the page reads its logs. `report` can still make it.
    let has_page =
        order.reuse != Some(Reuse::WhileHealthy) && !(plan.is_round() && is_valid && survives);
    let own_fault = judged.as_ref().ok().and_then(|it| it.internal_error()).map(str::to_owned);
    let verdict = conclude_paged(files, judged, &troubles, &repeat, chosen.output, has_page);
    if let Some(cluster) = held.as_ref().filter(|_| plan.is_round()) {
        cluster.remember(files);
    }
    own_fault.map_or_else(|| Ok(verdict?), |why| Err(CampaignError::Unexpected(why)))
}
