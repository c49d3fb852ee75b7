//! The watchers of a run from outside: a live page, a screen in the terminal, Prometheus.
//!
//! In: the user's choice of watchers, and a run that has begun. Out: listeners. The watchers end
//! when the run drops the listeners.

use crate::{
    failure::Failure,
    watch::{
        ended_page::EndedPage,
        live::{self, Live, Watched},
        live_tester::LiveTester,
        metrics::{self, Endpoint, RunInfo, TesterMetrics},
        tui::Seen,
    },
};
use harness::OutputOptions;
use histories::Outcome;
use parking_lot::Mutex;
use plan::Plan;
use run::{
    RunError,
    recording::{
        audience::{Audience, Joining, Listeners, Running},
        listener::{Listener, RunEvent},
    },
};
use std::{net::SocketAddr, sync::Arc};
use text::progress::Progress;
use tokio::runtime::Runtime;

/// All watchers of one run.
pub struct Watching {
    /// The address of the live page.
    live: Option<SocketAddr>,
    /// The tester's metrics and their endpoint.
    metrics: Option<(Arc<TesterMetrics>, Endpoint)>,
    /// The place where a screen in the terminal finds observations of the cluster.
    seen: Option<Seen>,
    /// The live page outlives the run: it tells the verdict.
    page: Mutex<Option<(Runtime, Live)>>,
}

impl Watching {
    /// Serves the metrics from now on, if they have an address. A live page is served from the
    /// recording on.
    pub async fn begin(
        plan: &Plan,
        OutputOptions { live, metrics, .. }: OutputOptions,
        seen: Option<Seen>,
        progress: &Progress,
    ) -> Result<Self, Failure> {
        let metrics = counted(plan, metrics, progress).await?;
        Ok(Self { live, metrics, seen, page: Mutex::default() })
    }

    /// Shows the run on a page, or on the screen in the terminal, if the user wants either.
    async fn look(&self, running: Running) -> Result<Option<Arc<dyn Listener>>, Failure> {
        if self.live.is_none() && self.seen.is_none() {
            return Ok(None);
        }
        let tester = Arc::new(LiveTester::new(running.recording, running.progress.clone()));
        let watched = live::watch(live::PageSubject {
            title: running.name,
            pd_endpoints: running.target.pd_endpoints().to_vec(),
            security: running.target.security().cloned(),
            processes: Some(running.target),
            tester: Some(tester.clone()),
        })?;
        if let Some(seen) = &self.seen {
            *seen.lock() = Some(watched.past());
        }
        if let Some(addr) = self.live {
            // The run's own runtime ends before there is a verdict.
            let mut one = tokio::runtime::Builder::new_multi_thread();
            let runtime = one.worker_threads(1).enable_all().build().map_err(Failure::software)?;
            let shown = watched.shown();
            let serving = runtime.spawn(live::show(shown, addr));
            match serving.await.map_err(Failure::software).flatten() {
                Ok(live) => {
                    running.progress.address(&format!("live:   {}", live.url()));
                    *self.page.lock() = Some((runtime, live));
                }
                Err(failure) => {
                    runtime.shutdown_background();
                    return Err(failure);
                }
            }
        }
        Ok(Some(Arc::new(Shown { tester, watched })))
    }

    /// The page that is still there when the run is over. To be called outside of a runtime.
    pub fn ended_page(&self) -> EndedPage {
        EndedPage::of(self.page.lock().take())
    }
}

impl Audience for Watching {
    fn join(&self, running: Running) -> Joining<'_> {
        Box::pin(async move {
            let mut listeners = Listeners::new();
            if let Some((metrics, _)) = &self.metrics {
                listeners.push(metrics.clone());
            }
            let shown = self.look(running).await;
            listeners.extend(shown.map_err(|failure| RunError::Audience(failure.into()))?);
            Ok(listeners)
        })
    }
}

/// A page or a screen that shows a run.
#[derive(Debug)]
struct Shown {
    tester: Arc<LiveTester>,
    /// The cluster is observed until this is dropped.
    #[expect(dead_code, reason = "held, not read")]
    watched: Watched,
}

impl Listener for Shown {
    fn observe(&self, event: RunEvent<'_>) {
        match event {
            RunEvent::Nemesis { time_ns, what } => self.tester.observe(time_ns, what),
            RunEvent::InForce { now, .. } => self.tester.in_force(now),
            RunEvent::Completed { .. } | RunEvent::Work(_) => {}
        }
    }
}

impl Listener for TesterMetrics {
    fn observe(&self, event: RunEvent<'_>) {
        match event {
            RunEvent::Completed { operation, outcome, latency } => {
                let outcome = match outcome {
                    Outcome::Ok(_) => "ok",
                    Outcome::Fail => "fail",
                    Outcome::Info => "info",
                };
                self.completed(operation, outcome, latency);
            }
            RunEvent::InForce { before, now } => self.in_force(before, now),
            RunEvent::Work(goes_on) => self.work(goes_on),
            RunEvent::Nemesis { .. } => {}
        }
    }
}

/// Serves the tester's metrics from the beginning, if Prometheus wants them.
async fn counted(
    plan: &Plan,
    metrics: Option<SocketAddr>,
    progress: &Progress,
) -> Result<Option<(Arc<TesterMetrics>, Endpoint)>, Failure> {
    let Some(addr) = metrics else { return Ok(None) };
    let info = RunInfo { name: &plan.config.name, seed: plan.config.seed };
    let metrics = Arc::new(TesterMetrics::new(info).map_err(Failure::software)?);
    let endpoint = metrics::serve(Arc::clone(&metrics), addr).await?;
    progress.address(&format!("metrics: {}", endpoint.url()));
    if let Some(warning) = endpoint.warning() {
        progress.line(&warning);
    }
    Ok(Some((metrics, endpoint)))
}
