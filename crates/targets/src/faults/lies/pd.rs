//! PD as clients of the proxy see it: the cluster's own answers, but for the addresses in them.
//!
//! In: calls of clients. Out: the same calls to the leader of the cluster's PD. Only calls whose
//! answers name addresses are read: stores get the addresses of their fronts, and every member of
//! PD gets ours.

use super::{ANY_PORT, CONNECT_WITHIN, Fronts};
use client::direct::{Connector, PdIntroduction, Tcp};
use futures::{
    FutureExt,
    future::{BoxFuture, poll_fn},
};
use proto::pdpb::{
    GetAllStoresRequest, GetAllStoresResponse, GetMembersRequest, GetMembersResponse,
    GetStoreRequest, GetStoreResponse, pd_client::PdClient,
};
use std::{
    convert::Infallible,
    io,
    net::SocketAddr,
    sync::Arc,
    task::{Context, Poll},
};
use tokio::{net::TcpListener, sync::Mutex, task::JoinSet};
use tonic::{
    Code, Request, Response, Status,
    body::Body,
    codegen::{Service, http},
    server::{Grpc, NamedService, UnaryService},
    transport::{Channel, Endpoint, Server, server::TcpIncoming},
};
use tonic_prost::ProstCodec;

struct Proxy {
    addr: SocketAddr,
    members: Vec<String>,
    fronts: Fronts,
    /// The connection to the leader, until a call on it fails.
    leader: Mutex<Option<Channel>>,
}

/// PD's service at a server.
#[derive(Clone)]
struct PdCalls(Arc<Proxy>);

/// Serves clients. Returns the address.
pub(super) async fn serve(
    members: Vec<String>,
    fronts: Fronts,
    tasks: &mut JoinSet<()>,
) -> io::Result<SocketAddr> {
    let listener = TcpListener::bind(ANY_PORT).await?;
    let addr = listener.local_addr()?;
    let proxy = Proxy { addr, members, fronts, leader: Mutex::default() };
    let calls = PdCalls(Arc::new(proxy));
    let server = Server::builder().add_service(KeyspaceCalls(calls.clone())).add_service(calls);
    tasks.spawn(async move {
        if let Err(error) = server.serve_with_incoming(TcpIncoming::from(listener)).await {
            tracing::warn!(%error, "the PD proxy stopped");
        }
    });
    Ok(addr)
}

impl Proxy {
    /// Returns a connection to PD's leader.
    async fn leader(&self) -> Result<Channel, Status> {
        let mut leader = self.leader.lock().await;
        if let Some(leader) = &*leader {
            return Ok(leader.clone());
        }
        let mut last = Status::unavailable("PD has no address");
        for member in &self.members {
            let found = async {
                let member = Tcp.connect(member, CONNECT_WITHIN).map_err(Status::unavailable)?;
                let url = PdIntroduction::ask(member).await?.leader_url;
                connect(&url.ok_or_else(|| Status::unavailable("PD has no leader"))?).await
            };
            match found.await {
                Ok(found) => {
                    *leader = Some(found.clone());
                    return Ok(found);
                }
                Err(status) => last = status,
            }
        }
        Err(last)
    }

    /// Looks for the leader anew after a call that failed.
    async fn checked<T>(&self, answer: Result<T, Status>) -> Result<T, Status> {
        if answer.is_err() {
            *self.leader.lock().await = None;
        }
        answer
    }

    /// Passes a call on as it came, and its answer too, whatever they are.
    async fn pass(&self, request: http::Request<Body>) -> Result<http::Response<Body>, Status> {
        let mut leader = self.leader().await?;
        let unavailable = |error: tonic::transport::Error| Status::unavailable(error.to_string());
        let answer = async {
            poll_fn(|context| leader.poll_ready(context)).await.map_err(unavailable)?;
            let answer = leader.call(request).await.map_err(unavailable)?;
            // An answer that begins with a status has no message.
            match Status::from_header_map(answer.headers()) {
                Some(refused) if refused.code() != Code::Ok => Err(refused),
                _ => Ok(answer),
            }
        };
        self.checked(answer.await).await
    }
}

async fn connect(url: &str) -> Result<Channel, Status> {
    let unavailable = |error: tonic::transport::Error| Status::unavailable(error.to_string());
    let endpoint = Endpoint::from_shared(url.to_owned()).map_err(unavailable)?;
    endpoint.connect_timeout(CONNECT_WITHIN).connect().await.map_err(unavailable)
}

/// PD's service of keyspaces, which clients of API V2 call first.
#[derive(Clone)]
struct KeyspaceCalls(PdCalls);

impl NamedService for KeyspaceCalls {
    const NAME: &'static str = "keyspacepb.Keyspace";
}

impl Service<http::Request<Body>> for KeyspaceCalls {
    type Response = http::Response<Body>;
    type Error = Infallible;
    type Future = BoxFuture<'static, Result<Self::Response, Infallible>>;

    fn poll_ready(&mut self, context: &mut Context<'_>) -> Poll<Result<(), Infallible>> {
        self.0.poll_ready(context)
    }

    fn call(&mut self, request: http::Request<Body>) -> Self::Future {
        Service::call(&mut self.0, request)
    }
}

impl NamedService for PdCalls {
    const NAME: &'static str = "pdpb.PD";
}

impl Service<http::Request<Body>> for PdCalls {
    type Response = http::Response<Body>;
    type Error = Infallible;
    type Future = BoxFuture<'static, Result<Self::Response, Infallible>>;

    fn poll_ready(&mut self, _: &mut Context<'_>) -> Poll<Result<(), Infallible>> {
        Poll::Ready(Ok(()))
    }

    fn call(&mut self, request: http::Request<Body>) -> Self::Future {
        let proxy = self.clone();
        async move {
            let answer = match request.uri().path() {
                "/pdpb.PD/GetMembers" => {
                    let codec = ProstCodec::<GetMembersResponse, GetMembersRequest>::default();
                    Grpc::new(codec).unary(proxy, request).await
                }
                "/pdpb.PD/GetStore" => {
                    let codec = ProstCodec::<GetStoreResponse, GetStoreRequest>::default();
                    Grpc::new(codec).unary(proxy, request).await
                }
                "/pdpb.PD/GetAllStores" => {
                    let codec = ProstCodec::<GetAllStoresResponse, GetAllStoresRequest>::default();
                    Grpc::new(codec).unary(proxy, request).await
                }
                _ => proxy.0.pass(request).await.unwrap_or_else(Status::into_http),
            };
            Ok(answer)
        }
        .boxed()
    }
}

type Answered<T> = BoxFuture<'static, Result<Response<T>, Status>>;

impl UnaryService<GetMembersRequest> for PdCalls {
    type Response = GetMembersResponse;
    type Future = Answered<GetMembersResponse>;

    fn call(&mut self, request: Request<GetMembersRequest>) -> Self::Future {
        let proxy = Arc::clone(&self.0);
        async move {
            let mut leader = PdClient::new(proxy.leader().await?);
            let mut answer = proxy.checked(leader.get_members(request.into_inner()).await).await?;
            let named = answer.get_mut();
            let leaders = named.leader.iter_mut().chain(&mut named.etcd_leader);
            let allocators = named.tso_allocator_leaders.values_mut();
            for member in named.members.iter_mut().chain(leaders).chain(allocators) {
                member.client_urls = vec![format!("http://{}", proxy.addr)];
            }
            Ok(answer)
        }
        .boxed()
    }
}

impl UnaryService<GetStoreRequest> for PdCalls {
    type Response = GetStoreResponse;
    type Future = Answered<GetStoreResponse>;

    fn call(&mut self, request: Request<GetStoreRequest>) -> Self::Future {
        let proxy = Arc::clone(&self.0);
        async move {
            let mut leader = PdClient::new(proxy.leader().await?);
            let mut answer = proxy.checked(leader.get_store(request.into_inner()).await).await?;
            if let Some(store) = &mut answer.get_mut().store {
                store.address = proxy.fronts.of(&store.address).await?;
            }
            Ok(answer)
        }
        .boxed()
    }
}

impl UnaryService<GetAllStoresRequest> for PdCalls {
    type Response = GetAllStoresResponse;
    type Future = Answered<GetAllStoresResponse>;

    fn call(&mut self, request: Request<GetAllStoresRequest>) -> Self::Future {
        let proxy = Arc::clone(&self.0);
        async move {
            let mut leader = PdClient::new(proxy.leader().await?);
            let answer = leader.get_all_stores(request.into_inner()).await;
            let mut answer = proxy.checked(answer).await?;
            for store in &mut answer.get_mut().stores {
                store.address = proxy.fronts.of(&store.address).await?;
            }
            Ok(answer)
        }
        .boxed()
    }
}
