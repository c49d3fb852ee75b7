//! gRPC servers on 127.0.0.1 that stand for PD and the stores, for one process of a client program.
//!
//! Transactional requests and timestamps go to the client's gate. Lookups at PD are answered with the
//! proxy's addresses, and health checks always succeed. Everything else is unimplemented, so that
//! nothing reaches a store unscheduled.

use crate::testbeds::{
    cluster::Cluster,
    gate::{Call, Gate},
    stores::{Stores, TSO, decoded},
};
use bytes::Bytes;
use client::direct::encoded::Encoded;
use episodes::Trouble;
use futures::StreamExt;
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
        Arc, OnceLock,
        atomic::{AtomicI64, Ordering},
    },
};
use tokio::{net::TcpListener, runtime::Handle, task::JoinSet};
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
/// The starts of the paths of transactional requests.
const GATED: [&str; 3] = ["/tikvpb.Tikv/Kv", "/tikvpb.Tikv/KV", "/tikvpb.Tikv/BroadcastTxnStatus"];
const HEALTH: &str = "/grpc.health.v1.Health/Check";
/// The real address of PD is not needed.
const PD: &str = "pd";

/// The cluster behind all proxies.
pub(super) struct Backend {
    runtime: Handle,
    stores: Arc<Stores>,
    /// PD's response to a request for a timestamp before the first episode.
    past: TsoResponse,
}

/// The servers, which stop accepting connections when this is dropped.
pub(super) struct Proxy {
    routes: Arc<Routes>,
    _servers: JoinSet<()>,
}

struct Routes {
    backend: Arc<Backend>,
    /// The proxy's address for each real one.
    addresses: BTreeMap<String, String>,
    /// Empty while the process starts.
    gate: OnceLock<Gate>,
    past_timestamps: AtomicI64,
}

impl Backend {
    pub(super) fn new(cluster: &mut Cluster) -> Result<Self, Trouble> {
        let (runtime, stores) = (cluster.runtime.clone(), Arc::clone(&cluster.stores));
        let (response, _) = runtime.block_on(cluster.timestamp(None))?;
        Ok(Self {
            runtime,
            stores,
            past: decoded(response).map_err(crate::testbeds::cluster::other)?,
        })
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
        let (gate, past_timestamps) = Default::default();
        let routes = Arc::new(Routes { backend, addresses, gate, past_timestamps });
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

    /// From now on the scheduler answers the process.
    pub(super) fn attach(&self, gate: Gate) {
        self.routes.gate.get_or_init(|| gate);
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
        let response = match self.gate.get() {
            _ if path == HEALTH => {
                encoded(&HealthCheckResponse { status: ServingStatus::Serving.into() })
            }
            Some(gate) => gate.call(call).await?,
            None if path == TSO => self.past_timestamp(&decoded(call.message)?),
            None if LOOKUPS.contains(&&*path) => {
                let stores = Arc::clone(&self.backend.stores);
                let lookup = self.backend.runtime.spawn(async move { stores.look_up(&call).await });
                lookup.await.map_err(|error| Status::internal(error.to_string()))??
            }
            None => return Err(Status::unavailable("the client has no job yet")),
        };
        self.with_own_addresses(&path, response)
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
