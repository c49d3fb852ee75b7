//! A store's gRPC: TiKV's raw and transactional calls for clients, streams of Raft messages for
//! other stores, the health service.
//!
//! In: calls. Out: events for the driver, and its answers back on the wire. It deliberately decides
//! nothing: the node decides whether a request may be served; here a request is refused only
//! because the queue is full.

use super::{
    calls::{MESSAGE_BYTES_MAX, Serving},
    driver::Event,
    metrics::Metrics,
    node::{
        effects::Input,
        region_errors,
        requests::{RequestKind, StoreRequest, StoreResponse},
        transactions::inspection,
    },
};
use futures::{
    FutureExt, StreamExt,
    future::{BoxFuture, ready},
    stream::FuturesUnordered,
};
use proto::{
    health::{
        HealthCheckRequest, HealthCheckResponse, health_check_response::ServingStatus,
        health_server::Health,
    },
    kvrpcpb::{MvccGetByKeyRequest, MvccGetByKeyResponse},
    raft_serverpb::{Done, RaftMessage, SnapshotChunk},
    tikvpb::{
        BatchCommandsEmptyResponse, BatchCommandsRequest, BatchCommandsResponse, BatchRaftMessage,
        batch_commands_request as request, batch_commands_response as response,
    },
};
use std::{
    convert::Infallible,
    sync::Arc,
    task::{Context, Poll},
    time::Instant,
};
use tokio::sync::{
    mpsc::{self, error::TrySendError},
    oneshot,
};
use tokio_stream::wrappers::ReceiverStream;
use tonic::{
    Request, Response, Status, Streaming,
    body::Body,
    codec::Codec,
    codegen::BoxStream,
    server::{ClientStreamingService, Grpc, NamedService, StreamingService, UnaryService},
};
use tonic_prost::ProstCodec;

const SNAPSHOT_BYTES_MAX: usize = 1 << 30;
/// The largest number of answers of one command stream that wait to be sent.
const ANSWERS_WAITING_MAX: usize = 64;
/// The largest number of commands of one stream that are being served.
const COMMANDS_AT_ONCE_MAX: usize = 4_096;

/// The services' shared state.
#[derive(Clone)]
pub struct Service {
    /// The queue for requests.
    pub events: mpsc::Sender<Event>,
    /// The store's metrics.
    pub metrics: Arc<Metrics>,
}

impl Service {
    async fn ask(&self, request: StoreRequest) -> Result<StoreResponse, Status> {
        let kind = request.kind();
        let begun = Instant::now();
        let (reply, answer) = oneshot::channel();
        let result = match self.events.try_send(Event::Request(request, reply)) {
            Ok(()) => answer.await.map_err(|_| Status::unavailable("the store is stopping")),
            Err(TrySendError::Full(_)) => {
                Ok(kind.refuse(region_errors::server_is_busy("the store's queue is full")))
            }
            Err(TrySendError::Closed(_)) => Err(Status::unavailable("the store is stopping")),
        };
        self.metrics.served(kind, begun.elapsed());
        result
    }

    async fn feed(&self, message: RaftMessage, snapshot: Option<Vec<u8>>) -> Result<(), Status> {
        let event = Event::Input(Input::Raft { message, snapshot });
        self.events.send(event).await.map_err(|_| Status::unavailable("the store is stopping"))
    }

    async fn command(self, id: u64, command: Option<request::request::Cmd>) -> (u64, Answer) {
        (id, self.serve_command(command).await)
    }
}

type Answer = Result<response::response::Cmd, Status>;

/// TiKV's service at a server.
#[derive(Clone)]
pub(super) struct TikvCalls(pub(super) Service);

impl NamedService for TikvCalls {
    const NAME: &'static str = "tikvpb.Tikv";
}

impl tower_service::Service<http::Request<Body>> for TikvCalls {
    type Response = http::Response<Body>;
    type Error = Infallible;
    type Future = BoxFuture<'static, Result<Self::Response, Infallible>>;

    fn poll_ready(&mut self, _: &mut Context<'_>) -> Poll<Result<(), Infallible>> {
        Poll::Ready(Ok(()))
    }

    fn call(&mut self, request: http::Request<Body>) -> Self::Future {
        let service = self.0.clone();
        async move {
            let path = request.uri().path();
            if let Some(kind) = RequestKind::of_path(path) {
                return Ok(grpc(Serving(kind)).unary(service, request).await);
            }
            Ok(match path.strip_prefix("/tikvpb.Tikv/") {
                Some("Raft") => {
                    let codec = ProstCodec::<Done, RaftMessage>::default();
                    grpc(codec).client_streaming(service, request).await
                }
                Some("BatchRaft") => {
                    let codec = ProstCodec::<Done, BatchRaftMessage>::default();
                    grpc(codec).client_streaming(service, request).await
                }
                Some("Snapshot") => {
                    let codec = ProstCodec::<Done, SnapshotChunk>::default();
                    grpc(codec).client_streaming(service, request).await
                }
                Some("MvccGetByKey") => {
                    let codec = ProstCodec::<MvccGetByKeyResponse, MvccGetByKeyRequest>::default();
                    grpc(codec).unary(service, request).await
                }
                Some("BatchCommands") => {
                    let codec =
                        ProstCodec::<BatchCommandsResponse, BatchCommandsRequest>::default();
                    grpc(codec).streaming(service, request).await
                }
                _ => Status::unimplemented("").into_http(),
            })
        }
        .boxed()
    }
}

fn grpc<C: Codec>(codec: C) -> Grpc<C> {
    Grpc::new(codec).max_decoding_message_size(MESSAGE_BYTES_MAX)
}

type Answered<T> = BoxFuture<'static, Result<Response<T>, Status>>;

impl UnaryService<StoreRequest> for Service {
    type Response = StoreResponse;
    type Future = Answered<StoreResponse>;

    fn call(&mut self, request: Request<StoreRequest>) -> Self::Future {
        let service = self.clone();
        async move { service.ask(request.into_inner()).await.map(Response::new) }.boxed()
    }
}

impl UnaryService<MvccGetByKeyRequest> for Service {
    type Response = MvccGetByKeyResponse;
    type Future = Answered<MvccGetByKeyResponse>;

    fn call(&mut self, request: Request<MvccGetByKeyRequest>) -> Self::Future {
        let (service, read) = (self.clone(), inspection::as_read(request.into_inner()));
        async move {
            match service.ask(read.into()).await? {
                StoreResponse::KvGet(answer) => Ok(Response::new(inspection::from_read(answer))),
                other => unreachable!("the node answers in kind, not with {other:?}"),
            }
        }
        .boxed()
    }
}

impl ClientStreamingService<RaftMessage> for Service {
    type Response = Done;
    type Future = Answered<Done>;

    fn call(&mut self, request: Request<Streaming<RaftMessage>>) -> Self::Future {
        let (service, mut stream) = (self.clone(), request.into_inner());
        async move {
            while let Some(message) = stream.message().await? {
                service.feed(message, None).await?;
            }
            Ok(Response::new(Done {}))
        }
        .boxed()
    }
}

impl ClientStreamingService<BatchRaftMessage> for Service {
    type Response = Done;
    type Future = Answered<Done>;

    fn call(&mut self, request: Request<Streaming<BatchRaftMessage>>) -> Self::Future {
        let (service, mut stream) = (self.clone(), request.into_inner());
        async move {
            while let Some(batch) = stream.message().await? {
                for message in batch.msgs {
                    service.feed(message, None).await?;
                }
            }
            Ok(Response::new(Done {}))
        }
        .boxed()
    }
}

impl ClientStreamingService<SnapshotChunk> for Service {
    type Response = Done;
    type Future = Answered<Done>;

    fn call(&mut self, request: Request<Streaming<SnapshotChunk>>) -> Self::Future {
        let (service, mut stream) = (self.clone(), request.into_inner());
        async move {
            let first = stream.message().await?.and_then(|chunk| chunk.message);
            let message =
                first.ok_or_else(|| Status::invalid_argument("the first chunk has no message"))?;
            let mut data = Vec::new();
            while let Some(chunk) = stream.message().await? {
                if data.len() + chunk.data.len() > SNAPSHOT_BYTES_MAX {
                    return Err(Status::resource_exhausted("the snapshot is too large"));
                }
                data.extend_from_slice(&chunk.data);
            }
            service.feed(message, Some(data)).await?;
            Ok(Response::new(Done {}))
        }
        .boxed()
    }
}

impl StreamingService<BatchCommandsRequest> for Service {
    type Response = BatchCommandsResponse;
    type ResponseStream = BoxStream<BatchCommandsResponse>;
    type Future = Answered<Self::ResponseStream>;

    fn call(&mut self, request: Request<Streaming<BatchCommandsRequest>>) -> Self::Future {
        let (sender, answers) = mpsc::channel(ANSWERS_WAITING_MAX);
        tokio::spawn(self.clone().run_commands(request.into_inner(), sender));
        let answers: BoxStream<BatchCommandsResponse> = Box::pin(ReceiverStream::new(answers));
        ready(Ok(Response::new(answers))).boxed()
    }
}

macro_rules! commands {
    ($($cmd:ident, $name:ident;)*) => {
        impl Service {
            async fn serve_command(&self, command: Option<request::request::Cmd>) -> Answer {
                match command {
                    $(Some(request::request::Cmd::$cmd(request)) => {
                        match self.ask(request.into()).await? {
                            StoreResponse::$name(answer) => Ok(response::response::Cmd::$cmd(answer)),
                            other => unreachable!("the node answers in kind, not with {other:?}"),
                        }
                    })*
                    Some(request::request::Cmd::Empty(ping)) => {
                        let pong = BatchCommandsEmptyResponse { test_id: ping.test_id };
                        Ok(response::response::Cmd::Empty(pong))
                    }
                    None => Err(Status::unimplemented("the stream has an unknown command")),
                }
            }
        }
    };
}

commands! {
    RawGet, Get;
    RawBatchGet, BatchGet;
    RawPut, Put;
    RawBatchPut, BatchPut;
    RawDelete, Delete;
    RawBatchDelete, BatchDelete;
    RawScan, Scan;
    RawBatchScan, BatchScan;
    RawDeleteRange, DeleteRange;
    Get, KvGet;
    BatchGet, KvBatchGet;
    Scan, KvScan;
    Prewrite, Prewrite;
    Commit, Commit;
    PessimisticLock, PessimisticLock;
    PessimisticRollback, PessimisticRollback;
    TxnHeartBeat, HeartBeat;
    CheckTxnStatus, CheckTxnStatus;
    CheckSecondaryLocks, CheckSecondaryLocks;
    Cleanup, Cleanup;
    BatchRollback, BatchRollback;
    ScanLock, ScanLock;
    ResolveLock, ResolveLock;
}

impl Service {
    /// Serves one command stream: answers leave as they come, several at a time if they are ready.
    async fn run_commands(
        self,
        mut requests: Streaming<BatchCommandsRequest>,
        answers: mpsc::Sender<Result<BatchCommandsResponse, Status>>,
    ) {
        let mut running = FuturesUnordered::new();
        let mut open = true;
        while open || !running.is_empty() {
            tokio::select! {
                batch = requests.message(), if open && running.len() < COMMANDS_AT_ONCE_MAX => {
                    match batch {
                        Ok(Some(batch)) => {
                            for (id, request) in batch.request_ids.into_iter().zip(batch.requests) {
                                running.push(self.clone().command(id, request.cmd));
                            }
                        }
                        Ok(None) | Err(_) => open = false,
                    }
                }
                Some(first) = running.next() => {
                    let mut batch = BatchCommandsResponse::default();
                    let mut next = Some(first);
                    while let Some((id, answer)) = next {
                        match answer {
                            Ok(cmd) => {
                                batch.request_ids.push(id);
                                batch.responses.push(response::Response { cmd: Some(cmd) });
                            }
                            Err(status) => {
                                let _ = answers.send(Err(status)).await;
                                return;
                            }
                        }
                        next = running.next().now_or_never().flatten();
                    }
                    if answers.send(Ok(batch)).await.is_err() {
                        return;
                    }
                }
            }
        }
    }
}

#[tonic::async_trait]
impl Health for Service {
    async fn check(
        &self,
        _request: Request<HealthCheckRequest>,
    ) -> Result<Response<HealthCheckResponse>, Status> {
        Ok(Response::new(HealthCheckResponse { status: ServingStatus::Serving as i32 }))
    }

    async fn watch(
        &self,
        _request: Request<HealthCheckRequest>,
    ) -> Result<Response<BoxStream<HealthCheckResponse>>, Status> {
        let serving = HealthCheckResponse { status: ServingStatus::Serving as i32 };
        // The state never changes while the process serves, so nothing follows the first message.
        let stream = futures::stream::iter([Ok(serving)]).chain(futures::stream::pending());
        Ok(Response::new(Box::pin(stream)))
    }
}
