//! Calls to the real PD and stores, with a cache of the regions.
//!
//! Clients' lookups are answered from this cache, so that what they learn does not depend on timing.

use crate::testbeds::gate::Call;
use bytes::Bytes;
use client::{
    ClientError,
    direct::{Connection, Connector, Pd, SafePoint, Tcp, encoded, unary},
};
use nemesis::awake::Instant;
use parking_lot::Mutex;
use prost::Message;
pub(crate) use proto::read_paths::Route;
use proto::{
    errorpb,
    keys::{self, composed},
    pdpb::{self, GetRegionResponse},
};
use std::{collections::BTreeMap, sync::Arc, time::Duration};
use tokio::time::{sleep, timeout};
use tonic::{Code, Status};

const CONNECT_WITHIN: Duration = Duration::from_secs(5);
/// A store that panics can take this long to write its backtrace and exit.
pub(crate) const RESPONSE_WITHIN: Duration = Duration::from_secs(40);
/// A raw sequence has calls that take seconds even on an idle machine.
const LONG_CALL_WITHIN: Duration = Duration::from_mins(2);
/// The time for which a request is repeated while its region is not ready.
const READY_WITHIN: Duration = Duration::from_secs(5);
pub(crate) const POLL: Duration = Duration::from_millis(3);
pub(crate) const TSO: &str = "/pdpb.PD/Tso";
const GET_REGION: &str = "/pdpb.PD/GetRegion";

#[derive(Debug)]
pub(crate) struct Stores {
    /// Clients' calls are relayed to this address. The testbed's own go through `pd`.
    pd_address: String,
    pd: Pd,
    cluster_id: u64,
    addresses: BTreeMap<u64, String>,
    connections: Mutex<BTreeMap<String, Connection>>,
    regions: Mutex<Vec<GetRegionResponse>>,
    /// PD's responses that never change, by path and request.
    constant: Mutex<BTreeMap<(String, Bytes), Bytes>>,
}

/// The field that all responses of stores have.
#[derive(Clone, PartialEq, Message)]
struct RegionErrorOnly {
    #[prost(message, optional, tag = "1")]
    region_error: Option<errorpb::Error>,
}

pub(crate) fn region_error(response: &[u8]) -> Option<errorpb::Error> {
    RegionErrorOnly::decode(response).ok()?.region_error
}

pub(crate) fn decoded<T: Message + Default>(message: Bytes) -> Result<T, Status> {
    T::decode(message).map_err(|error| Status::internal(error.to_string()))
}

impl Stores {
    pub(crate) fn new(
        pd_address: String,
        cluster_id: u64,
        addresses: BTreeMap<u64, String>,
    ) -> Self {
        let pd = Pd::new(vec![pd_address.clone()], RESPONSE_WITHIN, Arc::new(Tcp));
        let (connections, regions, constant) = Default::default();
        Self { pd_address, pd, cluster_id, addresses, connections, regions, constant }
    }

    pub(crate) fn cluster_id(&self) -> u64 {
        self.cluster_id
    }

    /// The addresses of the stores by their ids.
    pub(crate) fn addresses(&self) -> &BTreeMap<u64, String> {
        &self.addresses
    }

    pub(crate) fn address(&self, route: &Route) -> &str {
        self.addresses.get(&route.leader.store_id).map_or("", String::as_str)
    }

    fn connection(&self, address: &str) -> Result<Connection, Status> {
        let mut connections = self.connections.lock();
        if let Some(connection) = connections.get(address) {
            return Ok(connection.clone());
        }
        let connection = Tcp.connect(address, CONNECT_WITHIN).map_err(Status::unavailable)?;
        connections.insert(address.to_owned(), connection.clone());
        Ok(connection)
    }

    /// Forgets the regions, and with `connections` also those.
    pub(crate) fn forget(&self, connections: bool) {
        self.regions.lock().clear();
        self.connections.lock().retain(|_, _| !connections);
    }

    pub(crate) async fn call<Q: Message + 'static, R: Message + Default + 'static>(
        &self,
        address: &str,
        path: &'static str,
        request: Q,
    ) -> Result<R, Status> {
        in_time(unary::call(self.connection(address)?, path, request)).await.map_err(naming(path))
    }

    /// Sends an encoded request once.
    pub(crate) async fn send(&self, call: &Call) -> Result<Bytes, Status> {
        let response = self.stream(call).await?.pop();
        response.map(Bytes::from).ok_or_else(|| Status::internal("a response has no message"))
    }

    /// Sends an encoded request once, and returns all messages of the response.
    pub(crate) async fn stream(
        &self,
        Call { address, path, message }: &Call,
    ) -> Result<Vec<Vec<u8>>, Status> {
        let call = encoded::call(self.connection(address)?, path, message.clone());
        in_time(call).await.map_err(naming(path))
    }

    /// The same for a request to a store that may have several messages.
    pub(crate) async fn exchange(
        &self,
        store: u64,
        path: &str,
        request: Vec<Vec<u8>>,
    ) -> Result<Vec<Vec<u8>>, Status> {
        let connection = self.connection(self.addresses.get(&store).map_or("", String::as_str))?;
        within(
            LONG_CALL_WITHIN,
            encoded::stream(connection, path, request.into_iter().map(Bytes::from).collect()),
        )
        .await
    }

    /// Forwards a client's request. A rejection that only says "not yet" is retried here, because
    /// whether it comes depends on timing.
    pub(crate) async fn forward(&self, call: &Call) -> Result<Bytes, Status> {
        let deadline = Instant::now() + READY_WITHIN;
        loop {
            let response = self.send(call).await?;
            let Some(error) = region_error(&response) else { return Ok(response) };
            let is_early = error.max_timestamp_not_synced.is_some()
                || error.server_is_busy.is_some_and(|it| !it.reason.contains("deadline"))
                || error.read_index_not_ready.is_some()
                || error.region_not_initialized.is_some()
                || error.not_leader.is_some_and(|it| it.leader.is_none());
            if !is_early || Instant::now() > deadline {
                self.forget(false);
                return Ok(response);
            }
            sleep(POLL).await;
        }
    }

    /// Fails unless every store responds to a request that needs no region.
    pub(crate) async fn await_responses(&self) -> Result<(), Status> {
        for address in self.addresses.values() {
            let path = "/tikvpb.Tikv/GetLockWaitInfo".into();
            match self.send(&Call { address: address.clone(), path, message: Bytes::new() }).await {
                Err(status) if status.code() != Code::Unimplemented => return Err(status),
                _ => {}
            }
        }
        Ok(())
    }

    /// Answers a client's call to PD, other than for a timestamp.
    pub(crate) async fn look_up(&self, call: &Call) -> Result<Bytes, Status> {
        if call.path == GET_REGION {
            let request: pdpb::GetRegionRequest = decoded(call.message.clone())?;
            return Ok(self.region(&request.region_key).await?.encode_to_vec().into());
        }
        let key = (call.path.clone(), call.message.clone());
        if let Some(response) = self.constant.lock().get(&key) {
            return Ok(response.clone());
        }
        let response =
            self.send(&Call { address: self.pd_address.clone(), ..call.clone() }).await?;
        if call.path.ends_with("/GetMembers") || call.path.ends_with("/GetStore") {
            self.constant.lock().insert(key, response.clone());
        }
        Ok(response)
    }

    /// Takes timestamps from PD. Returns the encoded response and the last timestamp.
    pub(crate) async fn timestamp(&self, request: Option<Bytes>) -> Result<(Bytes, u64), Status> {
        let response = match request {
            Some(message) => {
                self.send(&Call { address: self.pd_address.clone(), path: TSO.into(), message })
                    .await?
            }
            None => self.pd.timestamp_report().await.map_err(of_pd)?.encode_to_vec().into(),
        };
        let timestamp = decoded::<pdpb::TsoResponse>(response.clone())?.timestamp;
        Ok((
            response,
            composed(&timestamp.ok_or_else(|| Status::internal("PD gave no timestamp"))?),
        ))
    }

    pub(crate) async fn set_safe_point(&self, safe_point: u64) -> Result<SafePoint, ClientError> {
        self.pd.offer_gc_safe_point(safe_point).await
    }

    /// The route of a key as stores take it.
    pub(crate) async fn route(&self, key: &[u8]) -> Result<Route, Status> {
        self.route_at(&keys::encoded(key)).await
    }

    /// The route of a key in the form of regions' bounds.
    pub(crate) async fn route_at(&self, key: &[u8]) -> Result<Route, Status> {
        let GetRegionResponse { region, leader, .. } = self.region(key).await?;
        Ok(Route { region: region.unwrap_or_default(), leader: leader.unwrap_or_default() })
    }

    /// The region of an encoded key, as soon as PD knows it and its leader.
    async fn region(&self, key: &[u8]) -> Result<GetRegionResponse, Status> {
        let has_key = |it: &GetRegionResponse| {
            let region = it.region.as_ref().filter(|_| it.leader.is_some_and(|peer| peer.id != 0));
            region.is_some_and(|it| {
                *it.start_key <= *key && (it.end_key.is_empty() || *key < *it.end_key)
            })
        };
        if let Some(region) = self.regions.lock().iter().find(|it| has_key(it)) {
            return Ok(region.clone());
        }
        in_time(async {
            loop {
                let response = self.pd.region_report(key).await.map_err(of_pd)?;
                if has_key(&response) {
                    self.regions.lock().push(response.clone());
                    return Ok(response);
                }
                sleep(POLL).await;
            }
        })
        .await
    }
}

fn of_pd(error: ClientError) -> Status {
    Status::unavailable(error.message)
}

/// Adds the name of a call that the server lacks, because its own error has no message.
fn naming(path: &str) -> impl FnOnce(Status) -> Status {
    move |status| match (status.code(), status.message()) {
        (Code::Unimplemented, "") => Status::unimplemented(format!("the server lacks {path}")),
        _ => status,
    }
}

async fn in_time<T>(call: impl Future<Output = Result<T, Status>>) -> Result<T, Status> {
    within(RESPONSE_WITHIN, call).await
}

async fn within<T>(
    time: Duration,
    call: impl Future<Output = Result<T, Status>>,
) -> Result<T, Status> {
    let late = || Status::deadline_exceeded(format!("no response in {} s", time.as_secs()));
    timeout(time, call).await.unwrap_or_else(|_| Err(late()))
}
