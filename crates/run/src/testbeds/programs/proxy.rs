//! gRPC servers on 127.0.0.1 that stand for PD and the stores, for one process of a client program.
//!
//! While the process works, its requests, timestamps and lookups go to a responder, such as its
//! gate. PD's responses get the proxy's addresses, and health checks always succeed. Everything else
//! is unimplemented, so that nothing reaches a store unseen.
//!
//! A library may send requests of its own while it connects. Before its handshake they all reach
//! the stores. During a reset only reads do, because a write could be a retry from its last job.

use crate::testbeds::{
    cluster::other,
    gate::Call,
    stores::{Stores, TSO, decoded},
};
use bytes::Bytes;
use client::direct::encoded::Encoded;
use episodes::Trouble;
use futures::{StreamExt, future::BoxFuture};
use prost::Message;
use proto::{
    health::{HealthCheckResponse, health_check_response::ServingStatus},
    metapb::Store,
    pdpb::{GetAllStoresResponse, GetMembersResponse, GetStoreResponse, TsoRequest, TsoResponse},
};
use std::{
    collections::BTreeMap,
    convert::Infallible,
    io,
    sync::{
        Arc,
        atomic::{AtomicBool, AtomicI64, Ordering},
    },
};
use tokio::{
    net::TcpListener,
    runtime::Handle,
    sync::{RwLock, watch},
    task::JoinSet,
};
use tonic::{
    Request, Response, Status, Streaming,
    body::Body,
    server::Grpc,
    transport::{Server, server::TcpIncoming},
};
use tower::service_fn;

/// The calls to PD that only read.
const LOOKUPS: [&str; 12] = [
    "/pdpb.PD/GetMembers",
    "/pdpb.PD/GetClusterInfo",
    "/pdpb.PD/GetStore",
    "/pdpb.PD/GetAllStores",
    "/pdpb.PD/GetRegion",
    "/pdpb.PD/GetPrevRegion",
    "/pdpb.PD/GetRegionByID",
    "/pdpb.PD/ScanRegions",
    "/pdpb.PD/BatchScanRegions",
    "/pdpb.PD/GetGCSafePoint",
    "/pdpb.PD/GetGCState",
    "/keyspacepb.Keyspace/LoadKeyspace",
];
/// The starts of the paths of requests to stores.
const GATED: [&str; 4] =
    ["/tikvpb.Tikv/Raw", "/tikvpb.Tikv/Kv", "/tikvpb.Tikv/KV", "/tikvpb.Tikv/BroadcastTxnStatus"];
/// The requests to stores that write nothing.
const READS: [&str; 8] = [
    "/tikvpb.Tikv/RawGet",
    "/tikvpb.Tikv/RawGetKeyTTL",
    "/tikvpb.Tikv/RawBatchGet",
    "/tikvpb.Tikv/RawScan",
    "/tikvpb.Tikv/RawBatchScan",
    "/tikvpb.Tikv/KvGet",
    "/tikvpb.Tikv/KvBatchGet",
    "/tikvpb.Tikv/KvScan",
];
const HEALTH: &str = "/grpc.health.v1.Health/Check";
/// The real address of PD is not needed.
const PD: &str = "pd";

/// The cluster behind all proxies.
pub(crate) struct Backend {
    runtime: Handle,
    stores: Arc<Stores>,
    /// PD's response to a request for a timestamp before the first episode.
    past: TsoResponse,
    /// Each call to a real server holds this for reading, even if its caller has given up.
    calls: Arc<RwLock<()>>,
}

/// The servers, which stop accepting connections when this is dropped.
pub(crate) struct Proxy {
    routes: Arc<Routes>,
    _servers: JoinSet<()>,
}

struct Routes {
    backend: Arc<Backend>,
    /// The proxy's address for each real one.
    addresses: BTreeMap<String, String>,
    phase: watch::Sender<Phase>,
    /// True if the process may have been woken since the last look at its threads.
    has_activity: AtomicBool,
    /// True if the responder has got a lookup at PD since then.
    has_lookup: AtomicBool,
    past_timestamps: AtomicI64,
}

type Responder = dyn Fn(Call) -> BoxFuture<'static, Result<Bytes, Status>> + Send + Sync;

#[derive(Clone)]
enum Phase {
    Starting,
    Working(Arc<Responder>),
    /// Its work is over, and it may be given more.
    Spare,
}

impl Backend {
    pub(crate) fn new(runtime: &Handle, stores: &Arc<Stores>) -> Result<Self, Trouble> {
        let (response, _) = runtime.block_on(stores.timestamp(None)).map_err(other)?;
        Ok(Self {
            runtime: runtime.clone(),
            stores: Arc::clone(stores),
            past: decoded(response).map_err(other)?,
            calls: Arc::default(),
        })
    }

    /// Sends a call to the real server.
    pub(crate) async fn forward(&self, call: Call) -> Result<Bytes, Status> {
        let under_way = Arc::clone(&self.calls).read_owned().await;
        let stores = Arc::clone(&self.stores);
        let sent = self.runtime.spawn(async move {
            let _under_way = under_way;
            match &*call.path {
                TSO => Ok(stores.timestamp(Some(call.message)).await?.0),
                path if LOOKUPS.contains(&path) => stores.look_up(&call).await,
                _ => stores.forward(&call).await,
            }
        });
        sent.await.map_err(|error| Status::internal(error.to_string()))?
    }

    pub(super) fn is_busy(&self) -> bool {
        self.calls.try_write().is_err()
    }

    /// Waits until the real servers have responded to all forwarded calls.
    pub(super) async fn await_calls(&self) {
        drop(self.calls.write().await);
    }
}

impl Proxy {
    pub(super) async fn serve(backend: Arc<Backend>) -> io::Result<Self> {
        let (mut listeners, mut addresses) = (Vec::new(), BTreeMap::new());
        for real in backend.stores.addresses().values().cloned().chain([PD.to_owned()]) {
            let listener = TcpListener::bind("127.0.0.1:0").await?;
            addresses.insert(real.clone(), listener.local_addr()?.to_string());
            listeners.push((real, TcpIncoming::from(listener).with_nodelay(Some(true))));
        }
        let routes = Arc::new(Routes {
            backend,
            addresses,
            phase: watch::Sender::new(Phase::Starting),
            has_activity: AtomicBool::new(true),
            has_lookup: AtomicBool::new(false),
            past_timestamps: AtomicI64::new(0),
        });
        let mut servers = JoinSet::new();
        for (real, incoming) in listeners {
            let routes = Arc::clone(&routes);
            let service =
                service_fn(move |request| Arc::clone(&routes).route(real.clone(), request));
            servers.spawn(async move {
                if let Err(error) = Server::builder().serve_with_incoming(service, incoming).await {
                    tracing::warn!(%error, "a gate proxy stopped");
                }
            });
        }
        Ok(Self { routes, _servers: servers })
    }

    pub(super) fn pd(&self) -> String {
        self.routes.addresses[PD].clone()
    }

    /// From now on this responder gets the calls of the process.
    pub(crate) fn attach(
        &self,
        responder: impl Fn(Call) -> BoxFuture<'static, Result<Bytes, Status>> + Send + Sync + 'static,
    ) {
        self.routes.phase.send_replace(Phase::Working(Arc::new(responder)));
        self.note_activity();
    }

    /// Takes the open calls from the responder. Those reach only PD, and later ones can only read.
    pub(super) fn detach(&self) {
        self.routes.phase.send_replace(Phase::Spare);
        self.take_lookup();
        self.note_activity();
    }

    pub(super) fn note_activity(&self) {
        self.routes.has_activity.store(true, Ordering::Relaxed);
    }

    pub(super) fn take_lookup(&self) -> bool {
        self.routes.has_lookup.swap(false, Ordering::Relaxed)
    }

    pub(super) fn take_activity(&self) -> bool {
        self.routes.has_activity.swap(false, Ordering::Relaxed)
    }
}

impl Routes {
    async fn route(
        self: Arc<Self>,
        address: String,
        request: http::Request<Body>,
    ) -> Result<http::Response<Body>, Infallible> {
        let path = request.uri().path().to_owned();
        let is_gated = GATED.iter().any(|start| path.starts_with(start));
        let is_known = is_gated || LOOKUPS.contains(&&*path) || [TSO, HEALTH].contains(&&*path);
        if !is_known {
            return Ok(Status::unimplemented(path).into_http());
        }
        // On the wire, a unary call is a stream of one message.
        let respond = service_fn(move |request: Request<Streaming<Bytes>>| {
            let (routes, address, path) = (Arc::clone(&self), address.clone(), path.clone());
            let responses = request.into_inner().then(move |message| {
                let (routes, address, path) = (Arc::clone(&routes), address.clone(), path.clone());
                async move { routes.respond(Call { address, path, message: message? }).await }
            });
            std::future::ready(Ok(Response::new(responses)))
        });
        let mut grpc =
            Grpc::new(Encoded).accept_compressed(tonic::codec::CompressionEncoding::Gzip);
        Ok(grpc.streaming(respond, request).await)
    }

    async fn respond(&self, call: Call) -> Result<Bytes, Status> {
        let path = call.path.clone();
        self.has_activity.store(true, Ordering::Relaxed);
        let response = self.real_response(call).await;
        self.has_activity.store(true, Ordering::Relaxed);
        self.with_own_addresses(&path, response?)
    }

    async fn real_response(&self, call: Call) -> Result<Bytes, Status> {
        if call.path == HEALTH {
            return Ok(encoded(&HealthCheckResponse { status: ServingStatus::Serving.into() }));
        }
        let mut changes = self.phase.subscribe();
        let phase = changes.borrow_and_update().clone();
        if matches!(phase, Phase::Working(_)) && LOOKUPS.contains(&&*call.path) {
            self.has_lookup.store(true, Ordering::Relaxed);
        }
        match phase {
            Phase::Working(responder) => tokio::select! {
                biased;
                _ = changes.changed() => {}
                response = responder(call.clone()) => return response,
            },
            Phase::Starting if call.path == TSO => {
                return Ok(self.past_timestamp(&decoded(call.message)?));
            }
            Phase::Starting => return self.backend.forward(call).await,
            Phase::Spare if READS.contains(&&*call.path) => {
                return self.backend.forward(call).await;
            }
            // A library may panic at a timestamp that is older than its last one.
            Phase::Spare => {}
        }
        if call.path == TSO || LOOKUPS.contains(&&*call.path) {
            return self.backend.forward(call).await;
        }
        Err(Status::unavailable("the tester rejects old calls and all writes during a reset"))
    }

    /// A starting client gets old timestamps. New ones would change which later ones are equal.
    fn past_timestamp(&self, request: &TsoRequest) -> Bytes {
        let (mut response, count) = (self.backend.past.clone(), i64::from(request.count));
        let timestamp = response.timestamp.get_or_insert_default();
        timestamp.physical -= 1;
        timestamp.logical = self.past_timestamps.fetch_add(count, Ordering::Relaxed) + count;
        encoded(&TsoResponse { count: request.count, ..response })
    }

    fn with_own_addresses(&self, path: &str, response: Bytes) -> Result<Bytes, Status> {
        let redirect = |store: &mut Store| {
            store.address = self.addresses.get(&store.address).cloned().unwrap_or_default();
        };
        Ok(match path {
            "/pdpb.PD/GetMembers" => {
                let mut it: GetMembersResponse = decoded(response)?;
                let leaders = it.leader.iter_mut().chain(&mut it.etcd_leader);
                let allocators = it.tso_allocator_leaders.values_mut();
                for member in it.members.iter_mut().chain(leaders).chain(allocators) {
                    member.client_urls = vec![format!("http://{}", self.addresses[PD])];
                }
                encoded(&it)
            }
            "/pdpb.PD/GetStore" => {
                let mut it: GetStoreResponse = decoded(response)?;
                it.store.iter_mut().for_each(redirect);
                encoded(&it)
            }
            "/pdpb.PD/GetAllStores" => {
                let mut it: GetAllStoresResponse = decoded(response)?;
                it.stores.iter_mut().for_each(redirect);
                encoded(&it)
            }
            _ => response,
        })
    }
}

fn encoded(message: &impl Message) -> Bytes {
    message.encode_to_vec().into()
}
