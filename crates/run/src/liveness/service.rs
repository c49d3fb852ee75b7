//! Records the clients' throughput and latency, and the stores' memory, once a second.

use super::{Monitor, locked};
use ::liveness::{Observation, Sample};
use std::time::Duration;
use targets::{observe::Processes, under_test::UnderTest};
use tokio::{sync::watch, time::sleep};

const SAMPLE_EVERY: Duration = Duration::from_secs(1);
/// The memory of an attached store costs it a page of metrics.
const ASK_EVERY: Duration = Duration::from_secs(10);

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

    fn record_sample(&self, until_ns: u64) {
        let mut next = Sample::default();
        next.window_ns.0 = until_ns;
        let mut sample = self.recording.service().replace(next).unwrap_or_default();
        (sample.window_ns.1, sample.conditions) =
            (until_ns, self.machine.since(sample.window_ns.0));
        sample.conditions.slow_controls.clear();
        self.record(&Observation::Service(Box::new(sample)));
    }

    async fn watch_memory(&self) {
        let has_bounds = locked(&self.setup).service_bounds.is_some();
        let every = if self.cluster.shared_range().is_some() { ASK_EVERY } else { SAMPLE_EVERY };
        loop {
            let memory = self.cluster.memory_mib(has_bounds).await;
            self.recording.service().iter_mut().for_each(|it| it.memory_mib.clone_from(&memory));
            sleep(every).await;
        }
    }
}
