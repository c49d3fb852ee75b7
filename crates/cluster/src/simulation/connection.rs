//! A client's connection to a simulated process, as a transport for tonic.
//!
//! In: HTTP requests as a gRPC client makes them. Out: the responses of the called process.

use std::{
    io,
    task::{Context, Poll},
};

use bytes::{BufMut, BytesMut};
use futures::future::BoxFuture;
use http::{HeaderMap, HeaderValue, Request, Response};
use http_body_util::{BodyExt, Full};
use tonic::body::Body;

use super::{
    Simulation,
    network::NetworkNode,
    wire::{Broken, SimulatedCall},
};

const FRAME_BYTES: usize = 5;

/// An error of a connection.
pub type SimulatedConnectionError = Box<dyn std::error::Error + Send + Sync>;

/// A connection to one process; carries gRPC calls.
#[derive(Debug, Clone)]
pub struct Wire {
    simulation: Simulation,
    from: NetworkNode,
    to: Option<NetworkNode>,
}

impl Wire {
    /// Creates a connection of a client to the process at this address.
    pub(super) fn new(simulation: Simulation, from: NetworkNode, address: &str) -> Self {
        let host = address.trim_start_matches("http://").split(':').next().unwrap_or_default();
        let host = host.strip_suffix(".simulated").unwrap_or_default();
        let store = host.strip_prefix("store-").and_then(|id| id.parse().ok());
        let member = host.strip_prefix("pd").and_then(|member| member.parse().ok());
        let to = store.map(NetworkNode::Store).or(member.map(NetworkNode::Pd));
        Self { simulation, from, to }
    }

    async fn exchange(
        self,
        request: Request<Body>,
    ) -> Result<Response<Body>, SimulatedConnectionError> {
        let refused = || io::Error::from(io::ErrorKind::ConnectionRefused);
        let path = request.uri().path().to_owned();
        let framed = request.into_body().collect().await?.to_bytes();
        let to = self.to.ok_or_else(refused)?;
        // A call has one message; clients here need no streams.
        let message = framed.slice(FRAME_BYTES.min(framed.len())..);
        match self.simulation.call((self.from, to), SimulatedCall { path, message }).await {
            Ok(answer) => Ok(answered(&answer)),
            Err(Broken::Status(status)) => Ok(status.into_http()),
            Err(Broken::Refused) => Err(refused().into()),
            Err(Broken::Reset) => Err(io::Error::from(io::ErrorKind::ConnectionReset).into()),
        }
    }
}

impl tower_service::Service<Request<Body>> for Wire {
    type Response = Response<Body>;
    type Error = SimulatedConnectionError;
    type Future = BoxFuture<'static, Result<Response<Body>, SimulatedConnectionError>>;

    fn poll_ready(&mut self, _: &mut Context<'_>) -> Poll<Result<(), SimulatedConnectionError>> {
        Poll::Ready(Ok(()))
    }

    fn call(&mut self, request: Request<Body>) -> Self::Future {
        Box::pin(self.clone().exchange(request))
    }
}

/// Frames an answer for gRPC, with the status after it.
fn answered(message: &[u8]) -> Response<Body> {
    let mut framed = BytesMut::with_capacity(FRAME_BYTES + message.len());
    framed.put_u8(0);
    framed.put_u32(message.len() as u32);
    framed.put_slice(message);
    let trailers = async {
        let mut trailers = HeaderMap::new();
        trailers.insert("grpc-status", HeaderValue::from_static("0"));
        Some(Ok(trailers))
    };
    let mut response = Response::new(Body::new(Full::new(framed.freeze()).with_trailers(trailers)));
    let content = HeaderValue::from_static("application/grpc");
    response.headers_mut().insert(http::header::CONTENT_TYPE, content);
    response
}
