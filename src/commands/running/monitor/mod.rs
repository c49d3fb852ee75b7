//! `monitor`: looks after a cluster that runs already, for months: a few clients, a few keys, no
//! faults.
//!
//! In: a cluster, and a folder. Out: a line and a count for each part; the run directories of parts
//! that broke a promise. A part is a run like any other, with keys of its own: its operations are
//! judged while they come, and the whole once it is over. Then its keys and its files are deleted,
//! so memory and disk are bounded by one part. The cluster is looked up anew for each part, because
//! stores come and go in months. While it cannot be reached nothing is judged, which is counted,
//! and tried again.

mod results;
mod state;

use crate::{
    cli::MonitorArgs,
    failure::{Exit, Failure},
    watch::metrics::{self, Endpoint, RunInfo, TesterMetrics},
};
use checker::Validity;
use findings::Severity;
use judge::{Judging, Verdict};
use plan::{Plan, config::Config};
use report::{Output, conclude_with};
use results::Results;
use run::{
    Purpose, Run, RunTarget,
    interrupt::{Interrupt, SignalListener, Urgency},
    preflight::consent,
    recording::audience::{Audience, Joining, Running},
};
use run_directory::{RunDirectory, shown, write_whole};
use state::MonitorFolder;
use std::{net::SocketAddr, sync::Arc, time::Duration};
use targets::{
    preflight::survey::{self, surveyed},
    undo::heal,
};
use text::{complain, progress::Progress, shell::shell_command};
use tokio::runtime::Runtime;

/// The time until the next part if one could not be carried out, or was cut short by what it found.
const AGAIN_AFTER: Duration = Duration::from_secs(30);
/// The count of parts that could not be carried out.
const FAILED: &str = "failed";

/// Looks after a cluster until somebody ends it, or a promise is broken.
pub fn command(args: &MonitorArgs) -> Result<Exit, Failure> {
    let config = args.config()?;
    heal::before_a_run()?;
    let listener = SignalListener::start()?;
    // Wrong flags and addresses are reported at once, not tried for months.
    let (fitted, survey) = survey::survey(config.clone())?;
    consent::obtain(&Plan::draw(fitted)?, &survey)?;
    let mut folder = MonitorFolder::open(&args.dir)?;
    if let Some(id) = survey::cluster_id(&config)? {
        folder.tie_to(id)?;
    }
    let measured = Measured::begin(&folder, args.metrics)?;
    let progress = Progress::new();
    let mut monitor = Monitor { folder, measured, progress, config, results: Results::default() };
    monitor.judge_what_was_left()?;
    let interrupt = listener.interrupt();
    let mut parts = 0;
    while interrupt.urgency() == Urgency::None && args.parts.is_none_or(|most| parts < most) {
        parts += 1;
        let ended = monitor.part(&interrupt)?;
        if ended == Some(Validity::Invalid) && !args.keep_going {
            break;
        }
        if ended.is_none_or(|it| it == Validity::Invalid) && args.parts != Some(parts) {
            wait(&monitor.measured.runtime, &interrupt);
        }
    }
    monitor.progress.finish();
    Ok(monitor.results.exit())
}

/// Waits for the next try, or for an interrupt.
fn wait(runtime: &Runtime, interrupt: &Interrupt) {
    runtime.block_on(async {
        let _ = tokio::time::timeout(AGAIN_AFTER, interrupt.at_least(Urgency::Early)).await;
    });
}

struct Monitor {
    folder: MonitorFolder,
    measured: Measured,
    progress: Progress,
    /// The configuration of a part, but for its seed.
    config: Config,
    /// The results of the parts since this monitor started.
    results: Results,
}

impl Monitor {
    /// Judges the part in which an earlier monitor was killed, as far as it went.
    fn judge_what_was_left(&mut self) -> Result<(), Failure> {
        let Some(left) = self.folder.part() else { return Ok(()) };
        let judging = Judging { detail: judge::Detail::ServerLogs, ..Judging::default() };
        let judged = judge::check_history(&left.history(), &judging).map_err(Failure::from);
        self.progress.line(&format!("part {} was cut short", self.folder.state.parts));
        self.conclude(&left, judged, &[])?;
        // Its failure is news, but its other results say nothing about the cluster today.
        self.results.keep_only_failures();
        Ok(())
    }

    /// Carries out the next part. Returns its verdict; `None` if it could not be carried out.
    fn part(&mut self, interrupt: &Interrupt) -> Result<Option<Validity>, Failure> {
        // Another cluster may have taken the address. If PD does not respond, the part fails below.
        if let Ok(Some(id)) = survey::cluster_id(&self.config) {
            self.folder.tie_to(id)?;
        }
        let files = self.folder.begin()?;
        let (judged, troubles) = match self.record(&files, interrupt) {
            Ok(troubles) => (
                judge::check_recorded(&files, &Judging::default()).map_err(Failure::from),
                troubles,
            ),
            Err(failure) if failure.exit == Exit::Interrupted => {
                return self.folder.drop_part().map(|()| None);
            }
            Err(failure) => (Err(failure), Vec::new()),
        };
        self.conclude(&files, judged, &troubles)
    }

    fn record(&self, files: &RunDirectory, interrupt: &Interrupt) -> Result<Vec<String>, Failure> {
        let state = &self.folder.state;
        let mut config = self.config.clone();
        config.seed = state.seed.wrapping_add(state.parts);
        let mut plan = Plan::draw(surveyed(config)?)?;
        plan.execution.fail_fast = true;
        write_whole(&files.plan(), &plan.to_json()?)?;
        let run = Run {
            plan: &plan,
            purpose: Purpose::Test,
            directory: files,
            interrupt,
            progress: &self.progress,
            audience: &self.measured,
        };
        let runtime = Runtime::new().map_err(Failure::software)?;
        let troubles = runtime.block_on(run.run(RunTarget::New));
        runtime.shutdown_timeout(Duration::from_secs(5));
        troubles.map_err(|error| Failure::from(error).explained(files))
    }

    /// Counts and says how a part ended, and keeps its files if it broke a promise.
    fn conclude(
        &mut self,
        files: &RunDirectory,
        judged: Result<Verdict, Failure>,
        troubles: &[String],
    ) -> Result<Option<Validity>, Failure> {
        let number = self.folder.state.parts;
        // A signal is the ordinary end of a monitor.
        let judged = judged.map(Verdict::without_interruption);
        let (word, said, validity) = match &judged {
            Ok(judgement) => {
                let all = judgement.operation_count();
                let reason = judgement.accounts().into_iter().next().unwrap_or_default();
                let said = format!("{all} operations {reason}");
                (judgement.validity.to_string(), said, Some(judgement.validity))
            }
            Err(failure) => (FAILED.to_owned(), failure.sentence.clone(), None),
        };
        self.progress.result_line(&format!("part {number}: {word}, {}", said.trim_end()));
        self.folder.state.crashed +=
            u64::from(judged.as_ref().is_ok_and(|it| it.severity() == Some(Severity::Crash)));
        self.results.add(judged.as_ref().ok().map(|verdict| &verdict.findings[..]));
        self.folder.count(&word)?;
        self.measured.metrics.judged(&word, 1);
        let Some(judgement) = judged.ok().filter(|it| it.failure().is_some()) else {
            self.folder.drop_part()?;
            return Ok(validity);
        };
        match self.folder.keep_part()? {
            Some(kept) => {
                let repeat = shell_command(["jepsen-tikv", "check", &shown(&kept)]);
                complain(conclude_with(&kept, Ok(judgement), troubles, &repeat, Output::default()));
            }
            None => self.progress.line(&format!(
                "{} has no room for more findings: this one is counted, but its files were deleted",
                files.path().display()
            )),
        }
        Ok(validity)
    }
}

/// The metrics, which last longer than a part.
struct Measured {
    metrics: Arc<TesterMetrics>,
    /// Served until this is dropped.
    _endpoint: Option<Endpoint>,
    runtime: Runtime,
}

impl Measured {
    /// Serves the metrics, with the counts of earlier monitors in this folder.
    fn begin(folder: &MonitorFolder, addr: Option<SocketAddr>) -> Result<Self, Failure> {
        let info = RunInfo { name: "monitor", seed: folder.state.seed };
        let metrics = Arc::new(TesterMetrics::new(info).map_err(Failure::software)?);
        for word in ["valid", "unknown", "invalid", FAILED] {
            metrics.judged(word, folder.state.verdicts.get(word).copied().unwrap_or_default());
        }
        let mut one = tokio::runtime::Builder::new_multi_thread();
        let runtime = one.worker_threads(1).enable_all().build().map_err(Failure::software)?;
        let serve = |addr| runtime.block_on(metrics::serve(Arc::clone(&metrics), addr));
        let endpoint = addr.map(serve).transpose()?;
        if let Some(endpoint) = &endpoint {
            text::note(format_args!("metrics: {}", endpoint.url()));
            endpoint.warning().iter().for_each(text::note);
        }
        Ok(Self { metrics, _endpoint: endpoint, runtime })
    }
}

impl Audience for Measured {
    fn join(&self, _: Running) -> Joining<'_> {
        Box::pin(std::future::ready(Ok(vec![self.metrics.clone() as _])))
    }
}
