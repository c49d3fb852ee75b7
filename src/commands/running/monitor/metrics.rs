//! The Prometheus metrics of the command `monitor`.
//!
//! `monitor` checks a cluster in consecutive short runs, called *parts*. The metrics and their
//! endpoint belong to the command, so that counters continue from one part to the next.

use super::state::MonitorFolder;
use crate::{
    failure::Failure,
    watch::metrics::{self, Endpoint, RunInfo, TesterMetrics},
};
use run::recording::audience::{Audience, Joining, Running};
use std::{net::SocketAddr, sync::Arc};
use tokio::runtime::{Builder, Runtime};

/// The label that counts the parts which could not run, and so have no verdict.
pub(super) const FAILED: &str = "failed";

pub(super) struct MonitorMetrics {
    metrics: Arc<TesterMetrics>,
    /// The metrics are served until this is dropped.
    _endpoint: Option<Endpoint>,
    /// The runtime of the endpoint, which keeps serving between parts.
    pub runtime: Runtime,
}

impl MonitorMetrics {
    /// Begins with the counts of earlier monitors in this folder, and serves them if there is an
    /// address.
    pub fn serve(folder: &MonitorFolder, address: Option<SocketAddr>) -> Result<Self, Failure> {
        let info = RunInfo { name: "monitor", seed: folder.state.seed };
        let metrics = Arc::new(TesterMetrics::new(info).map_err(Failure::software)?);
        for result in ["valid", "unknown", "invalid", FAILED] {
            metrics.judged(result, folder.state.verdicts.get(result).copied().unwrap_or_default());
        }
        let runtime = Builder::new_multi_thread().worker_threads(1).enable_all().build();
        let runtime = runtime.map_err(Failure::software)?;
        let serve = |address| runtime.block_on(metrics::serve(Arc::clone(&metrics), address));
        let endpoint = address.map(serve).transpose()?;
        if let Some(endpoint) = &endpoint {
            text::note(format_args!("metrics: {}", endpoint.url()));
            endpoint.warning().iter().for_each(text::note);
        }
        Ok(Self { metrics, _endpoint: endpoint, runtime })
    }

    pub fn count_part(&self, result: &str) {
        self.metrics.judged(result, 1);
    }

    /// Returns the audience through which a part's operations are counted.
    pub fn audience(&self) -> Arc<dyn Audience> {
        Arc::new(OnlyMetrics(Arc::clone(&self.metrics)))
    }
}

/// An `Audience` supplies the listeners to a run's events. This one supplies only the metrics.
struct OnlyMetrics(Arc<TesterMetrics>);

impl Audience for OnlyMetrics {
    fn join(&self, _running: Running) -> Joining<'_> {
        Box::pin(std::future::ready(Ok(vec![self.0.clone() as _])))
    }
}
