//! The tester's calls to PD's gRPC service: members, regions, stores, timestamps and safe points.
//!
//! Every call ends within the given timeout. After an error the connection is dropped, and the next
//! call looks for PD's leader anew. Nothing is retried here.

use crate::{Cause, ClientError};
use futures::{FutureExt, Stream, future::BoxFuture};
use proto::keys::composed;
use proto::pdpb::pd_client::PdClient;
use proto::pdpb::{
    self, GetMembersRequest, GetRegionRequest, GetStoreRequest, RequestHeader, TsoRequest,
    TsoResponse,
};
use std::future::Future;
use std::sync::Arc;
use std::sync::atomic::{AtomicUsize, Ordering};
use std::time::Duration;
use tokio::sync::Mutex;
use tokio_stream::StreamExt;
use tonic::{Status, Streaming};

use super::connection::{Connection, Connector, bare};
use super::regions::Route;

const LATE: &str = "PD did not respond in time";

/// PD's leader, found when it is first needed.
#[derive(Debug)]
pub struct Pd {
    endpoints: Vec<String>,
    timeout: Duration,
    connector: Arc<dyn Connector>,
    leader: Mutex<Option<Leader>>,
    /// The number of members asked so far. They take turns, since one that is cut off from the
    /// others may keep naming a former leader.
    asked: AtomicUsize,
}

#[derive(Debug, Clone)]
struct Leader {
    connection: Connection,
    cluster_id: u64,
}

/// What one member says about its cluster.
#[derive(Debug)]
#[expect(missing_docs, reason = "the names of the fields explain them")]
pub struct PdIntroduction {
    pub cluster_id: u64,
    pub leader_url: Option<String>,
}

/// PD's response to a new GC safe point.
#[derive(Debug, PartialEq, Eq)]
#[expect(missing_docs, reason = "the names of the variants explain them")]
pub enum SafePoint {
    /// The one that PD has now. A service, such as a log backup, can hold it back.
    At(u64),
    Refused(String),
}

impl PdIntroduction {
    /// Asks one member for the cluster's id and its leader.
    pub fn ask(member: Connection) -> BoxFuture<'static, Result<Self, Status>> {
        async move {
            let answer = PdClient::new(member).get_members(GetMembersRequest::default()).await?;
            let answer = answer.into_inner();
            Ok(Self {
                cluster_id: answer.header.map_or(0, |header| header.cluster_id),
                leader_url: answer.leader.and_then(|it| it.client_urls.into_iter().next()),
            })
        }
        .boxed()
    }
}

/// Opens a stream that asks for one timestamp at each tick.
pub(crate) async fn timestamps(
    mut pd: PdClient<Connection>,
    header: Option<RequestHeader>,
    ticks: impl Stream<Item = ()> + Send + 'static,
) -> Result<Streaming<TsoResponse>, Status> {
    let requests = ticks.map(move |()| TsoRequest { header, count: 1, ..Default::default() });
    Ok(pd.tso(requests).await?.into_inner())
}

impl Pd {
    /// Creates a client, which connects at its first request.
    pub fn new(endpoints: Vec<String>, timeout: Duration, connector: Arc<dyn Connector>) -> Self {
        Self { endpoints, timeout, connector, leader: Mutex::new(None), asked: AtomicUsize::new(0) }
    }

    /// The region that holds a key.
    pub(crate) async fn region(&self, key: &[u8]) -> Result<Route, ClientError> {
        route(self.region_report(key).await?, key)
    }

    /// All that PD says about the region of a key.
    pub async fn region_report(&self, key: &[u8]) -> Result<pdpb::GetRegionResponse, ClientError> {
        self.call(async |mut pd, header| {
            let request = region_request(key, header);
            pd.get_region(request).await.map(|answer| header_checked(answer.into_inner()))
        })
        .await
    }

    /// The region before the one that holds a key.
    pub(crate) async fn region_before(&self, key: &[u8]) -> Result<Route, ClientError> {
        let answer = self
            .call(async |mut pd, header| {
                let request = region_request(key, header);
                pd.get_prev_region(request).await.map(|answer| header_checked(answer.into_inner()))
            })
            .await?;
        route(answer, key)
    }

    /// A store that has an address.
    pub(crate) async fn store(&self, store_id: u64) -> Result<proto::metapb::Store, ClientError> {
        let answer = self
            .call(async |mut pd, header| {
                let request = GetStoreRequest { header, store_id };
                pd.get_store(request).await.map(|answer| {
                    let answer = answer.into_inner();
                    check(answer.header.as_ref()).map(|()| answer)
                })
            })
            .await?;
        let store = answer.store.filter(|store| !store.address.is_empty());
        store.ok_or_else(|| no_route(format!("PD has no address for store {store_id}")))
    }

    /// The newest store that has an address.
    pub(crate) async fn store_at(&self, address: &str) -> Result<Option<u64>, ClientError> {
        let answer = self
            .call(async |mut pd, header| {
                let request = pdpb::GetAllStoresRequest { header, exclude_tombstone_stores: true };
                pd.get_all_stores(request).await.map(|answer| {
                    let answer = answer.into_inner();
                    check(answer.header.as_ref()).map(|()| answer)
                })
            })
            .await?;
        let stores = answer.stores.iter().filter(|store| bare(&store.address) == address);
        Ok(stores.map(|store| store.id).max())
    }

    /// The GC safe point; 0 if nobody has set one.
    pub(crate) async fn gc_safe_point(&self) -> Result<u64, ClientError> {
        self.call(async |mut pd, header| {
            let request = pdpb::GetGcSafePointRequest { header };
            let response = pd.get_gc_safe_point(request).await?.into_inner();
            Ok(check(response.header.as_ref()).map(|()| response.safe_point))
        })
        .await
    }

    /// Advances the GC safe point, and returns the one that PD has then. Since v9, PD rejects one
    /// above its transaction safe point, which TiDB's GC worker moves as the service `gc_worker`.
    pub(crate) async fn update_gc_safe_point(&self, safe_point: u64) -> Result<u64, ClientError> {
        let refused = match self.set_gc_safe_point(safe_point).await {
            Err(refused) => refused,
            accepted => return accepted,
        };
        let allowed = self.call(async |mut pd, header| {
            let (service_id, ttl) = (b"gc_worker".to_vec(), i64::MAX);
            let request =
                pdpb::UpdateServiceGcSafePointRequest { header, service_id, ttl, safe_point };
            let response = pd.update_service_gc_safe_point(request).await?.into_inner();
            Ok(check(response.header.as_ref()).map(|()| response.min_safe_point))
        });
        self.set_gc_safe_point(allowed.await.map_err(|_| refused)?.min(safe_point)).await
    }

    /// The same, but tells a refusal from an outage: PD refuses again after it has served.
    pub fn offer_gc_safe_point(
        &self,
        safe_point: u64,
    ) -> BoxFuture<'_, Result<SafePoint, ClientError>> {
        async move {
            let first = match self.update_gc_safe_point(safe_point).await {
                Ok(now) => return Ok(SafePoint::At(now)),
                Err(error) => error.message,
            };
            self.timestamp().await?;
            match self.update_gc_safe_point(safe_point).await {
                Err(error) if error.message == first && first != LATE => {
                    Ok(SafePoint::Refused(first))
                }
                second => second.map(SafePoint::At),
            }
        }
        .boxed()
    }

    async fn set_gc_safe_point(&self, safe_point: u64) -> Result<u64, ClientError> {
        self.call(async |mut pd, header| {
            let request = pdpb::UpdateGcSafePointRequest { header, safe_point };
            let response = pd.update_gc_safe_point(request).await?.into_inner();
            Ok(check(response.header.as_ref()).map(|()| response.new_safe_point))
        })
        .await
    }

    pub(crate) async fn cluster_id(&self) -> Result<u64, ClientError> {
        self.call(async |_, header| Ok(Ok(header.map_or(0, |it| it.cluster_id)))).await
    }

    /// A connection to the leader, for its other services.
    pub(crate) async fn connection(&self) -> Result<Connection, ClientError> {
        // Only the leader gives timestamps, so this replaces a former one.
        self.timestamp().await?;
        Ok(self.leader().await?.connection)
    }

    /// A new timestamp.
    pub(crate) async fn timestamp(&self) -> Result<u64, ClientError> {
        Ok(composed(&self.timestamp_report().await?.timestamp.unwrap_or_default()))
    }

    /// PD's whole response with a new timestamp.
    pub async fn timestamp_report(&self) -> Result<TsoResponse, ClientError> {
        self.call(async |pd, header| {
            let mut answers = timestamps(pd, header, tokio_stream::once(())).await?;
            let answer = answers.message().await?.unwrap_or_default();
            let timestamp = answer.timestamp.ok_or_else(|| no_route("PD returned no timestamp"));
            Ok(check(answer.header.as_ref()).and(timestamp).map(|_| answer))
        })
        .await
    }

    async fn call<T, F>(
        &self,
        ask: impl FnOnce(PdClient<Connection>, Option<RequestHeader>) -> F,
    ) -> Result<T, ClientError>
    where
        F: Future<Output = Result<Result<T, ClientError>, Status>>,
    {
        let result = tokio::time::timeout(self.timeout, async {
            let leader = self.leader().await?;
            let header = Some(RequestHeader { cluster_id: leader.cluster_id, sender_id: 0 });
            match ask(PdClient::new(leader.connection), header).await {
                Ok(answer) => answer,
                Err(status) => Err(no_route(format!("PD: {}", status.message()))),
            }
        })
        .await
        .unwrap_or_else(|_| Err(no_route(LATE)));
        if result.is_err() {
            // The holder of a held lock is connecting anew already.
            if let Ok(mut leader) = self.leader.try_lock() {
                *leader = None;
            }
        }
        result
    }

    async fn leader(&self) -> Result<Leader, ClientError> {
        let mut leader = self.leader.lock().await;
        if let Some(leader) = &*leader {
            return Ok(leader.clone());
        }
        let mut last = no_route("no PD address was given");
        // Each address gets its share of the time, so that a dead one does not use up all of it.
        let share = self.timeout / (self.endpoints.len() as u32 + 1);
        for _ in &self.endpoints {
            let turn = self.asked.fetch_add(1, Ordering::Relaxed);
            let endpoint = &self.endpoints[turn % self.endpoints.len()];
            match tokio::time::timeout(share, self.connect_through(endpoint, share)).await {
                Ok(Ok(found)) => {
                    *leader = Some(found.clone());
                    return Ok(found);
                }
                Ok(Err(error)) => last = error,
                Err(_) => last = no_route(format!("PD at {endpoint} did not respond in time")),
            }
        }
        Err(last)
    }

    /// Asks one member for the leader, and connects to it.
    async fn connect_through(
        &self,
        address: &str,
        timeout: Duration,
    ) -> Result<Leader, ClientError> {
        let connect = |address: &str| self.connector.connect(address, timeout).map_err(no_route);
        let mut connection = connect(address)?;
        let PdIntroduction { cluster_id, leader_url } = PdIntroduction::ask(connection.clone())
            .await
            .map_err(|status| no_route(format!("PD at {address}: {}", status.message())))?;
        let leader_url = leader_url.unwrap_or_else(|| address.to_owned());
        if bare(&leader_url) != bare(address) {
            connection = connect(&leader_url)?;
        }
        Ok(Leader { connection, cluster_id })
    }
}

fn region_request(key: &[u8], header: Option<RequestHeader>) -> GetRegionRequest {
    GetRegionRequest { header, region_key: key.to_vec(), need_buckets: false }
}

fn header_checked(answer: pdpb::GetRegionResponse) -> Result<pdpb::GetRegionResponse, ClientError> {
    check(answer.header.as_ref()).map(|()| answer)
}

fn check(header: Option<&pdpb::ResponseHeader>) -> Result<(), ClientError> {
    match header.and_then(|header| header.error.as_ref()) {
        Some(error) if error.r#type != pdpb::ErrorType::Ok as i32 => {
            Err(no_route(format!("PD: {}", error.message)))
        }
        _ => Ok(()),
    }
}

fn route(answer: pdpb::GetRegionResponse, key: &[u8]) -> Result<Route, ClientError> {
    let key = || String::from_utf8_lossy(key).into_owned();
    let region =
        answer.region.ok_or_else(|| no_route(format!("PD has no region for key {:?}", key())))?;
    let leader = answer
        .leader
        .filter(|leader| leader.store_id != 0)
        .ok_or_else(|| no_route(format!("PD has no leader for region {}", region.id)))?;
    Ok(Route { region, leader })
}

pub(super) fn no_route(message: impl Into<String>) -> ClientError {
    ClientError::new(Cause::NoRoute, message)
}

#[cfg(test)]
mod tests;
