//! Records the clients' throughput and latency, and the stores' memory, once a second.

use super::Monitor;
use ::liveness::{Check, Observation, Sample, Series};
use plan::Plan;
use std::time::Duration;
use targets::{observe::Processes, under_test::UnderTest};
use tokio::{sync::watch, time::sleep};

const SAMPLE_EVERY: Duration = Duration::from_secs(1);
/// The memory of an attached store costs it a page of metrics.
const ASK_EVERY: Duration = Duration::from_secs(10);

/// The baseline is checked this long before the first fault.
const BEFORE_FAULT_MS: u64 = 200;

impl Monitor<'_, UnderTest> {
    /// Samples until the clients are told to stop, and adds their last requests.
    pub(crate) async fn measure(&self, clients: impl Future, mut stop: watch::Receiver<bool>) {
        let mut first = Sample::default();
        first.window_ns.0 = self.recording.now_ns();
        *self.recording.service() = Some(first);
        let sample = async {
            let ticks = async {
                loop {
                    sleep(SAMPLE_EVERY).await;
                    self.record_sample(self.recording.now_ns());
                }
            };
            tokio::select! {
                biased;
                _ = stop.wait_for(|stop| *stop) => {}
                () = self.watch_memory() => {}
                () = ticks => {}
            }
            self.recording.now_ns()
        };
        let (_, stopped_ns) = tokio::join!(clients, sample);
        self.record_sample(stopped_ns);
        *self.recording.service() = None;
    }

    /// Waits until just before the first fault. If the baseline lets no bound be tested, and the
    /// plan asks for no other check, it records and returns the reason.
    pub(crate) async fn useless_baseline(&self, plan: &Plan) -> Option<String> {
        let asks_more = plan.config.liveness.failover_max_ms.is_some()
            || plan.config.workload.change_feed
            || plan.loses_store()
            || !plan.config.workload.read_paths.is_empty();
        let bounds = self.setup.lock().service_bounds.filter(|_| !asks_more)?;
        let first_ms = plan.faults.first()?.begin_ms;
        *self.baseline.lock() = Some(Series::default());
        sleep(Duration::from_millis(first_ms.saturating_sub(BEFORE_FAULT_MS))).await;
        let series = self.baseline.lock().take()?;
        let flaw = bounds.untestable(&series).filter(|_| self.activity.borrow().hurts == 0)?;
        self.record_unchecked(Check::Throughput, flaw.clone());
        Some(flaw)
    }

    fn record_sample(&self, until_ns: u64) {
        let mut next = Sample::default();
        next.window_ns.0 = until_ns;
        let mut sample = self.recording.service().replace(next).unwrap_or_default();
        (sample.window_ns.1, sample.conditions) =
            (until_ns, self.machine.since(sample.window_ns.0));
        sample.conditions.slow_controls.clear();
        self.baseline.lock().iter_mut().for_each(|it| it.add(sample.clone()));
        self.record(&Observation::Service(Box::new(sample)));
    }

    async fn watch_memory(&self) {
        let has_bounds = self.setup.lock().service_bounds.is_some();
        let every = if self.cluster.shared_range().is_some() { ASK_EVERY } else { SAMPLE_EVERY };
        loop {
            let memory = self.cluster.memory_mib(has_bounds).await;
            self.recording.service().iter_mut().for_each(|it| it.memory_mib.clone_from(&memory));
            sleep(every).await;
        }
    }
}
