//! A lying proxy between clients and any cluster, by which the tester shows that it can fail there.
//!
//! In: the addresses of the cluster's PD, and a lie. Out: an address at which clients find a PD. It
//! passes everything on, but names a front of ours for each store; behind it now and then an answer
//! or a request is changed (`lie`). The cluster itself is left alone, and whoever asks it directly,
//! as the count of the keys does, is told the truth. Each lie told is a line of `lies.jsonl`. The
//! history has only their number, so that a run without a lie is not called valid.

mod lie;
mod pd;

use crate::UnderTestError;
use cluster::store::{
    StoreRequest, StoreResponse,
    calls::forward,
    front::{self, Front},
};
use lie::{HeldRead, Liar, Treatment};
use parking_lot::Mutex;
use plan::config::Lie;
use serde_json::json;
use std::{
    collections::HashMap,
    fs::File,
    io::Write,
    net::{Ipv4Addr, SocketAddr},
    path::Path,
    sync::Arc,
    time::{Duration, Instant},
};
use tokio::{sync::oneshot, task::JoinSet, time::sleep};
use tonic::{
    Status,
    transport::{Channel, Endpoint},
};

/// An address of this machine with a free port.
const ANY_PORT: SocketAddr = SocketAddr::new(std::net::IpAddr::V4(Ipv4Addr::LOCALHOST), 0);
/// The time for a connection to a store.
const CONNECT_WITHIN: Duration = Duration::from_secs(2);
/// The time for which an answer is held back.
const HELD_BACK: Duration = Duration::from_secs(1);

/// A proxy in front of a cluster. It ends when this is dropped.
pub struct Lies {
    liar: Arc<Mutex<Liar>>,
    pd: SocketAddr,
    _tasks: JoinSet<()>,
}

impl std::fmt::Debug for Lies {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_struct("Lies").field("pd", &self.pd).finish_non_exhaustive()
    }
}

/// The fronts of the stores, by the stores' own addresses.
struct Fronts {
    liar: Arc<Mutex<Liar>>,
    lie_log: Arc<Mutex<File>>,
    open: tokio::sync::Mutex<HashMap<String, (SocketAddr, JoinSet<()>)>>,
}

impl Lies {
    /// Starts a proxy for the cluster of this PD. Its lies are noted in `lie_log`.
    pub async fn begin(
        pd: &[String],
        lie: Lie,
        seed: u64,
        lie_log: &Path,
    ) -> Result<Self, UnderTestError> {
        let lie_log = File::create(lie_log).map_err(UnderTestError::Io)?;
        let fronts = Fronts {
            liar: Arc::new(Mutex::new(Liar::new(lie, seed))),
            lie_log: Arc::new(Mutex::new(lie_log)),
            open: tokio::sync::Mutex::default(),
        };
        let (liar, mut tasks) = (Arc::clone(&fronts.liar), JoinSet::new());
        let pd =
            pd::serve(pd.to_vec(), fronts, &mut tasks).await.map_err(UnderTestError::System)?;
        Ok(Self { liar, pd, _tasks: tasks })
    }

    /// The number of lies since the last call.
    pub fn take_count(&self) -> u64 {
        std::mem::take(&mut self.liar.lock().count)
    }

    /// The address at which clients find PD.
    pub fn pd(&self) -> String {
        self.pd.to_string()
    }
}

impl Fronts {
    /// Returns the address of the front for a store, which is opened when it is first asked for.
    async fn of(&self, store: &str) -> Result<String, Status> {
        let mut open = self.open.lock().await;
        if let Some((addr, _)) = open.get(store) {
            return Ok(addr.to_string());
        }
        let unavailable = |error: &dyn std::error::Error| Status::unavailable(error.to_string());
        let endpoint = Endpoint::from_shared(format!("http://{store}"));
        let endpoint = endpoint.map_err(|error| unavailable(&error))?;
        let channel = endpoint.connect_timeout(CONNECT_WITHIN).connect_lazy();
        let front = front::open(ANY_PORT).await.map_err(|error| unavailable(&error))?;
        let (addr, mut tasks) = (front.addr, JoinSet::new());
        tasks.spawn(serve(front, channel, Arc::clone(&self.liar), Arc::clone(&self.lie_log)));
        open.insert(store.to_owned(), (addr, tasks));
        Ok(addr.to_string())
    }
}

/// Serves the requests to one store, side by side.
async fn serve(
    mut front: Front,
    store: Channel,
    liar: Arc<Mutex<Liar>>,
    lie_log: Arc<Mutex<File>>,
) {
    let mut served = JoinSet::new();
    while let Some((request, answer)) = front.requests.recv().await {
        while served.try_join_next().is_some() {}
        let (store, liar, lie_log) = (store.clone(), Arc::clone(&liar), Arc::clone(&lie_log));
        served.spawn(carry_out(request, answer, store, liar, lie_log));
    }
}

/// Carries out one request. Without an answer the client is told that the store is not available.
async fn carry_out(
    request: StoreRequest,
    answer: oneshot::Sender<StoreResponse>,
    store: Channel,
    liar: Arc<Mutex<Liar>>,
    lie_log: Arc<Mutex<File>>,
) {
    let sent = Instant::now();
    let treatment = liar.lock().treat(&request);
    if let Some(what) = treatment.describe() {
        let line = json!({ "lie": what, "request": format!("{request:?}") });
        // A lie that is not noted is still told; nothing depends on the file.
        let _ = writeln!(lie_log.lock(), "{line}");
    }
    let answered = match treatment {
        Treatment::Answer(false_one) => Ok(false_one),
        Treatment::Pass => forward(store.clone(), request.clone()).await,
        Treatment::After(first) => {
            let _ = forward(store.clone(), first).await;
            forward(store.clone(), request.clone()).await
        }
        Treatment::AnswerAfterwards(false_one) => {
            forward(store.clone(), request.clone()).await.map(|_| false_one)
        }
        Treatment::SwapAnswer => {
            if let Ok(given) = forward(store.clone(), request.clone()).await {
                liar.lock().swap(HeldRead { request, given, answer });
            }
            return;
        }
        Treatment::DelayAnswer => {
            let given = forward(store.clone(), request.clone()).await;
            sleep(HELD_BACK).await;
            given
        }
        Treatment::LoseAnswer => {
            let _ = forward(store.clone(), request).await;
            return;
        }
    };
    if let Ok(given) = answered {
        liar.lock().observe(request, &given, (sent, Instant::now()));
        let _ = answer.send(given);
    }
}
