//! A store's gRPC without a store behind it: the caller answers the clients' requests.
//!
//! In: an address. Out: each request of TiKV's raw API, alone or out of a command stream, with the
//! sender of its answer. Streams of other stores are not served.

use super::{
    StoreError,
    driver::{EVENTS_WAITING_MAX, Event},
    metrics::Metrics,
    node::requests::{StoreRequest, StoreResponse},
    service::Service,
    startup::{bind, serve_clients},
};
use futures::{FutureExt, future::BoxFuture};
use std::{net::SocketAddr, sync::Arc};
use tokio::{
    sync::{mpsc, oneshot},
    task::JoinSet,
};

/// An open front. It closes when it is dropped.
pub struct Front {
    /// The address at which it is called.
    pub addr: SocketAddr,
    /// The requests. One whose sender is dropped is answered with *unavailable*.
    pub requests: mpsc::Receiver<(StoreRequest, oneshot::Sender<StoreResponse>)>,
    _tasks: JoinSet<()>,
}

/// Opens a front. Port 0 picks one.
pub fn open(addr: SocketAddr) -> BoxFuture<'static, Result<Front, StoreError>> {
    async move {
        let (listener, addr) = bind(addr).await?;
        let (events, mut queue) = mpsc::channel(EVENTS_WAITING_MAX);
        let service = Service { events, metrics: Arc::new(Metrics::new("front", 0)?) };
        let (sender, requests) = mpsc::channel(EVENTS_WAITING_MAX);
        let mut tasks = JoinSet::new();
        tasks.spawn(async move {
            if let Err(error) = serve_clients(service, listener).await {
                tracing::warn!(%error, "a store's client listener stopped");
            }
        });
        tasks.spawn(async move {
            while let Some(event) = queue.recv().await {
                if let Event::Request(request, answer) = event
                    && sender.send((request, answer)).await.is_err()
                {
                    return;
                }
            }
        });
        Ok(Front { addr, requests, _tasks: tasks })
    }
    .boxed()
}
