//! Calls the read-only gRPC methods and HTTP pages of one member of PD, over plain TCP.
//!
//! Every request is one that a regular client may send at any time. A member that lacks a method or
//! a page rejects it, which is a response like any other.

use crate::{
    direct::{Connection, Connector, PdIntroduction, Tcp, encoded},
    http_client,
};
use bytes::Bytes;
use futures::future::join_all;
use prost::Message;
use proto::pdpb::{GetClusterInfoResponse, GetMinTsRequest, GetMinTsResponse, RequestHeader};
use std::{error::Error, time::Duration};
use tokio::time::timeout;
use tonic::{Code, Status};

/// A member holds most requests until it serves, or until PD has a leader.
const RESPONSE_WITHIN: Duration = Duration::from_secs(5);
const CLUSTER_INFO: &str = "/pdpb.PD/GetClusterInfo";
const MIN_TS: &str = "/pdpb.PD/GetMinTS";

/// The methods whose request has the header as its first field, and needs no other.
const WITH_HEADER: &str = "/pdpb.PD/GetMembers /pdpb.PD/IsBootstrapped \
    /pdpb.PD/IsSnapshotRecovering /pdpb.PD/GetStore /pdpb.PD/GetAllStores /pdpb.PD/GetRegion \
    /pdpb.PD/GetPrevRegion /pdpb.PD/GetRegionByID /pdpb.PD/QueryRegion /pdpb.PD/ScanRegions \
    /pdpb.PD/BatchScanRegions /pdpb.PD/GetClusterConfig /pdpb.PD/GetGCSafePoint \
    /pdpb.PD/GetGCSafePointV2 /pdpb.PD/GetAllGCSafePointV2 /pdpb.PD/GetOperator \
    /pdpb.PD/GetExternalTimestamp /keyspacepb.Keyspace/LoadKeyspace \
    /keyspacepb.Keyspace/GetAllKeyspaces /meta_storagepb.MetaStorage/Get";
/// The methods whose request is empty.
const WITHOUT_HEADER: &str = "/pdpb.PD/LoadGlobalConfig \
    /resource_manager.ResourceManager/ListResourceGroups \
    /resource_manager.ResourceManager/GetResourceGroup";
/// The pages below each prefix. One page stands for those that differ only in a filter or an order.
/// Profiles are left out, and so are the pages that PD relays to Prometheus.
const PAGES: [(&str, &str); 3] = [
    (
        "/pd/api/v1/",
        "health ping status version members leader cluster cluster/status config config/default \
         config/schedule config/pd-server config/replicate config/cluster-version \
         config/replication-mode config/rules config/rule_groups config/placement-rule \
         config/region-label/rules service-middleware/config operators operators/records \
         checker/merge schedulers scheduler-config/balance-leader-scheduler/list store/1 stores \
         stores/limit stores/progress stores/check labels hotspot/regions/write hotspot/stores \
         hotspot/buckets region/id/2 region/key/a regions regions/count regions/writeflow \
         regions/check/miss-peer regions/check/hist-size regions/range-holes stats/region trend \
         replication_mode/status admin/cluster/markers/snapshot-recovering gc/safepoint \
         min-resolved-ts",
    ),
    ("/pd/api/v2/", "ready?verbose keyspaces maintenance affinity-groups"),
    ("/resource-manager/api/v1/config/", "groups controller"),
];

/// A client of one member.
#[derive(Debug)]
pub struct PdReader {
    address: String,
    connection: Connection,
    http: reqwest::Client,
    /// A request that has only the header, once the member has told the cluster's id.
    with_header: Option<Bytes>,
}

/// How far a member's process is.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum MemberState {
    /// Its port is closed.
    Absent,
    /// It has not responded in time.
    Silent,
    /// It responds that it has not started yet.
    Starting,
    /// It has started, whether or not PD has a leader.
    Running,
}

/// The response to the request for a page.
#[derive(Debug)]
#[expect(missing_docs, reason = "the names of the fields explain them")]
pub struct Page {
    pub path: String,
    pub status: u16,
    pub body: String,
}

impl PdReader {
    /// A client of the member at `host:port`, which connects at its first request.
    pub fn new(address: &str) -> Result<Self, String> {
        let connection = Tcp.connect(address, RESPONSE_WITHIN)?;
        let http = http_client(None).redirect(reqwest::redirect::Policy::none());
        let http = http.timeout(RESPONSE_WITHIN).build().map_err(|error| error.to_string())?;
        Ok(Self { address: address.to_owned(), connection, http, with_header: None })
    }

    /// Asks for the member's state, with a request that costs it almost nothing.
    pub async fn state(&mut self, within: Duration) -> MemberState {
        let response = match timeout(within, self.call(CLUSTER_INFO, Bytes::new())).await {
            Err(_) => return MemberState::Silent,
            Ok(None) => return MemberState::Absent,
            Ok(Some(response)) => response,
        };
        if says_not_started(response) {
            return MemberState::Starting;
        }
        if self.with_header.is_none() {
            let asked = timeout(RESPONSE_WITHIN, PdIntroduction::ask(self.connection.clone()));
            let id = asked.await.ok().and_then(Result::ok).map(|it| it.cluster_id);
            self.with_header = id.filter(|id| *id != 0).map(|cluster_id| {
                let header = Some(RequestHeader { cluster_id, sender_id: 0 });
                GetMinTsRequest { header }.encode_to_vec().into()
            });
        }
        MemberState::Running
    }

    /// Calls all methods at once, apart from [`Self::min_ts`]. Returns the number of responses.
    pub async fn methods(&self) -> u64 {
        let Some(with_header) = &self.with_header else { return 0 };
        let with = WITH_HEADER.split(' ').map(|path| self.call(path, with_header.clone()));
        let without = WITHOUT_HEADER.split(' ').map(|path| self.call(path, Bytes::new()));
        join_all(with.chain(without)).await.iter().flatten().count() as u64
    }

    /// Returns the physical and the logical part of a timestamp, if `GetMinTS` reports success.
    pub async fn min_ts(&self) -> Option<(i64, i64)> {
        let response = self.call(MIN_TS, self.with_header.clone()?).await?.ok()?;
        let GetMinTsResponse { header, timestamp } = Message::decode(&*response).ok()?;
        let timestamp = timestamp.unwrap_or_default();
        header?.error.is_none().then_some((timestamp.physical, timestamp.logical))
    }

    /// Requests all pages at once, and returns those that got a response.
    pub async fn pages(&self) -> Vec<Page> {
        let paths = PAGES
            .iter()
            .flat_map(|(prefix, pages)| pages.split(' ').map(move |it| format!("{prefix}{it}")));
        let pages = paths.map(async |path| {
            let url = format!("http://{}{path}", self.address);
            let response = self.http.get(url).send().await.ok()?;
            Some(Page {
                path,
                status: response.status().as_u16(),
                body: response.text().await.ok()?,
            })
        });
        join_all(pages).await.into_iter().flatten().collect()
    }

    /// Returns the first message of the response or the member's error; `None` if neither came.
    async fn call(&self, path: &str, request: Bytes) -> Option<Result<Vec<u8>, Status>> {
        let call = encoded::call(self.connection.clone(), path, request);
        match timeout(RESPONSE_WITHIN, call).await.ok()? {
            Ok(messages) => Some(Ok(messages.into_iter().next().unwrap_or_default())),
            // Only the errors of the transport have a source.
            Err(status) => status.source().is_none().then_some(Err(status)),
        }
    }
}

/// PD 8.5 says in the header of its response that it has not started, and later ones by a status.
fn says_not_started(cluster_info: Result<Vec<u8>, Status>) -> bool {
    match cluster_info {
        Ok(bytes) => {
            let info = GetClusterInfoResponse::decode(&*bytes).ok();
            info.and_then(|info| info.header?.error).is_some()
        }
        Err(status) => status.code() == Code::Unavailable,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use tokio::net::TcpListener;

    #[test]
    fn a_member_that_is_unavailable_has_not_started_but_one_without_the_method_has() {
        assert!(says_not_started(Err(Status::unavailable("server not started"))));
        assert!(!says_not_started(Err(Status::unimplemented(""))));
        assert!(!says_not_started(Ok(Vec::new())));
    }

    #[tokio::test]
    async fn an_open_port_is_silent_and_a_broken_connection_is_no_response() {
        let listener = TcpListener::bind("127.0.0.1:0").await.expect("a port");
        let address = listener.local_addr().expect("an address").to_string();
        let mut reader = PdReader::new(&address).expect("a client");
        assert_eq!(reader.state(Duration::from_millis(30)).await, MemberState::Silent);
        tokio::spawn(async move { while listener.accept().await.is_ok() {} });
        reader.with_header = Some(Bytes::new());
        assert_eq!((reader.methods().await, reader.min_ts().await), (0, None));
        assert!(reader.pages().await.is_empty());
    }
}
