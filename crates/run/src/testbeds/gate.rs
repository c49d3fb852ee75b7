//! The gate: a transport at which each call of a client waits until the scheduler answers it.

use bytes::{BufMut, Bytes, BytesMut};
use client::{
    RequestOutcome,
    direct::{Connection, ConnectionError, Connector},
};
use histories::Outcome;
use http::{HeaderMap, HeaderValue};
use http_body_util::{BodyExt, Full};
use prost::Message;
use proto::kvrpcpb::PessimisticLockRequest;
use std::{sync::mpsc::Sender, time::Duration};
use tokio::sync::oneshot;
use tonic::{Status, body::Body};
use tower::{service_fn, util::BoxCloneSyncService};

/// The bytes before a gRPC message: a compression flag and a length.
const FRAME_HEADER_BYTES: usize = 5;

/// The wait for a lock in an episode. A store's default is a second.
const WAIT_MS: i64 = 100;

/// PD's calls that return regions.
const ROUTES: [&str; 4] = [
    "/pdpb.PD/GetRegion",
    "/pdpb.PD/GetPrevRegion",
    "/pdpb.PD/ScanRegions",
    "/pdpb.PD/BatchScanRegions",
];

/// A unary call.
#[derive(Debug, Clone)]
pub(crate) struct Call {
    /// The server's address, as PD gives it.
    pub(crate) address: String,
    pub(crate) path: String,
    pub(crate) message: Bytes,
}

impl Call {
    /// Shortens a wait for a lock whose length is left to the store, as the store's setting would.
    pub(crate) fn with_short_wait(mut self) -> Self {
        if self.path.ends_with("/KvPessimisticLock")
            && PessimisticLockRequest::decode(&self.message[..])
                .is_ok_and(|request| request.wait_timeout == 0)
        {
            // The last value of a field counts, and fields that the tester does not know stay.
            let wait = PessimisticLockRequest { wait_timeout: WAIT_MS, ..Default::default() };
            self.message = [&self.message[..], &wait.encode_to_vec()[..]].concat().into();
        }
        self
    }

    pub(crate) fn asks_for_route(&self) -> bool {
        ROUTES.iter().any(|start| self.path.starts_with(start))
    }
}

/// The error with which PD refuses a call.
pub(crate) fn no_pd_leader() -> Status {
    Status::unavailable("not leader")
}

/// Takes the response to a call.
pub(crate) type Caller = oneshot::Sender<Result<Bytes, Status>>;

/// Something that a client did.
#[derive(Debug)]
pub(crate) enum Notice {
    Call(u8, Call, Caller),
    Finished(u8, Outcome, Option<String>),
}

/// One client's side of the gate.
#[derive(Debug, Clone)]
pub(crate) struct Gate {
    pub(crate) client: u8,
    pub(crate) notices: Sender<Notice>,
}

impl Gate {
    /// Waits for the response to a call. The call is cancelled if the future is dropped.
    pub(crate) async fn call(&self, call: Call) -> Result<Bytes, Status> {
        let (caller, response) = oneshot::channel();
        let _ = self.notices.send(Notice::Call(self.client, call, caller));
        response.await.unwrap_or_else(|_| Err(Status::unavailable("the episode is over")))
    }

    pub(crate) fn finish(&self, outcome: RequestOutcome) {
        let (outcome, error) = match outcome {
            RequestOutcome::Ok(answer) => (Outcome::Ok(answer), None),
            RequestOutcome::NotApplied(error) => (Outcome::Fail, Some(error.message)),
            RequestOutcome::Unknown(error) => (Outcome::Info, Some(error.message)),
        };
        let _ = self.notices.send(Notice::Finished(self.client, outcome, error));
    }

    /// Serves a unary call to a server.
    pub(crate) async fn serve(
        &self,
        address: String,
        request: http::Request<Body>,
    ) -> http::Response<Body> {
        let path = request.uri().path().to_owned();
        let response = async {
            let body = request.into_body().collect().await?.to_bytes();
            let message = body.slice(FRAME_HEADER_BYTES.min(body.len())..);
            self.call(Call { address, path, message }).await
        };
        response.await.map_or_else(Status::into_http, |message| framed(&message))
    }
}

impl Connector for Gate {
    fn connect(&self, address: &str, _: Duration) -> Result<Connection, String> {
        let (gate, address) = (self.clone(), address.to_owned());
        Ok(BoxCloneSyncService::new(service_fn(move |request| {
            let (gate, address) = (gate.clone(), address.clone());
            async move { Ok::<_, ConnectionError>(gate.serve(address, request).await) }
        })))
    }
}

fn framed(message: &[u8]) -> http::Response<Body> {
    let mut body = BytesMut::new();
    body.put_u8(0);
    body.put_u32(message.len() as u32);
    body.put_slice(message);
    let trailers = HeaderMap::from_iter([(Status::GRPC_STATUS, HeaderValue::from_static("0"))]);
    let body = Full::new(body.freeze()).with_trailers(std::future::ready(Some(Ok(trailers))));
    let mut response = http::Response::new(Body::new(body));
    response.headers_mut().insert("content-type", HeaderValue::from_static("application/grpc"));
    response
}
