//! `BatchCommands`, the transport that client-go uses by default, below the generated gRPC client.
//!
//! In: unary calls, as HTTP requests. Out: their responses, as if they had been unary. A call that
//! `BatchCommands` has travels on its connection's one `stream`, wrapped as `wire` describes. Any
//! other call, such as CAS or a call to PD, stays unary. Callers that share a client share its
//! streams, so one message can hold the requests of several of them.

mod stream;
#[cfg(test)]
mod tests;
mod wire;

use super::{Connection, ConnectionError, Connector};
use http_body_util::BodyExt;
use std::{
    sync::{
        Arc,
        atomic::{AtomicU64, Ordering},
    },
    time::Duration,
};
use stream::Multiplexer;
use tonic::{Status, body::Body};
use tower::{ServiceExt, service_fn, util::BoxCloneSyncService};

/// The connections of another connector, with calls to stores sent through `BatchCommands`.
#[derive(Debug, Clone)]
pub struct BatchCommands {
    below: Arc<dyn Connector>,
    counts: Arc<BatchCounts>,
}

/// The traffic on `BatchCommands` streams.
#[derive(Debug, Default)]
pub struct BatchCounts {
    requests: AtomicU64,
    responses: AtomicU64,
}

impl BatchCommands {
    /// Wraps the connections of `below`, and adds their traffic to `counts`.
    pub fn new(below: Arc<dyn Connector>, counts: Arc<BatchCounts>) -> Self {
        Self { below, counts }
    }
}

impl BatchCounts {
    /// The number of requests written to a stream.
    pub fn requests(&self) -> u64 {
        self.requests.load(Ordering::Relaxed)
    }

    /// The number of responses that reached their caller.
    pub fn responses(&self) -> u64 {
        self.responses.load(Ordering::Relaxed)
    }
}

impl Connector for BatchCommands {
    fn connect(&self, address: &str, connect_timeout: Duration) -> Result<Connection, String> {
        let unary = self.below.connect(address, connect_timeout)?;
        let multiplexer = Arc::new(Multiplexer::new(unary.clone(), Arc::clone(&self.counts)));
        Ok(BoxCloneSyncService::new(service_fn(move |request: http::Request<Body>| {
            let (unary, multiplexer) = (unary.clone(), Arc::clone(&multiplexer));
            async move {
                let Some(field) = wire::field(request.uri().path()) else {
                    return unary.oneshot(request).await;
                };
                let response = call(&multiplexer, field, request.into_body()).await;
                response.map_err(|status| ConnectionError::from(Box::from(status)))
            }
        })))
    }
}

async fn call(
    multiplexer: &Multiplexer,
    field: u32,
    request: Body,
) -> Result<http::Response<Body>, Status> {
    let command = wire::command(field, &request.collect().await?.to_bytes())?;
    wire::unary_response(field, multiplexer.send(command).await?)
}
