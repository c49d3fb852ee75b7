//! The direct client: one RPC an operation and region, so that every answer can be accounted for.
//!
//! It routes by a region cache of its own (`regions`), filled from PD (`pd`) and corrected by
//! region errors. A write is sent at most once. An operation that needs several regions is split
//! (`batch`) or paged (`scan`, whose pages, being reads, are asked again until the deadline).
//! Everything before the first attempt is certainly without effect. `transactions` are carried out
//! over the same routes.

mod batch;
mod batch_commands;
mod change_feed;
mod connection;
pub mod encoded;
mod former;
pub mod frames;
mod inspect;
pub mod mvcc;
mod pd;
mod point;
mod probe;
mod regions;
mod replicas;
mod scan;
mod split;
mod store_state;
mod transactions;
pub mod unary;

use crate::attempts::AttemptLog;
use crate::cause::{RegionErrorKind, region_error_line};
use crate::fate::{Sent, fate};
use crate::keyspace::{prefixed, stripped};
use crate::logs::requests::RequestLog;
use crate::request::may_span_regions;
use crate::{Cause, ClientError, RawKv, ReplicaReads, Reply, RequestOutcome, Security};
use ::transactions::Support;
pub use batch_commands::{BatchCommands, BatchCounts};
pub use change_feed::{ChangeFeed, FeedProgress};
pub use connection::{Connection, ConnectionError, Connector, Dial, Dialed, Tcp, Tls};
use former::FormerRoutes;
use futures::future::BoxFuture;
use histories::{Answer, Operation};
use parking_lot::{Mutex, MutexGuard};
pub(crate) use pd::timestamps;
pub use pd::{Pd, PdIntroduction, SafePoint};
pub use probe::{Probe, ProbeFailure, ProbedRegion};
use proto::kvrpcpb::{ApiVersion, Context};
use proto::tikvpb::tikv_client::TikvClient as StoreClient;
use proto::{errorpb, keys, metapb};
use regions::{RegionCache, Route};
pub use replicas::{ReplicaPages, ReplicaScan};
use std::collections::BTreeMap;
use std::sync::{
    Arc, OnceLock,
    atomic::{AtomicUsize, Ordering},
};
use std::time::Duration;
pub use transactions::{Abandoning, DirectTransactions, LATE_BY_MAX, TransactionFeatures};

/// The largest answer that is taken, bytes: a page of large values.
const ANSWER_BYTES_MAX: usize = 64 << 20;
const VARIED_ONE_IN: usize = 3;

/// The replicas of a region that answer reads.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum ReadFrom {
    /// The leader alone.
    #[default]
    Leader,
    /// The followers in turn, and the leader of a region that has none. A follower asks the leader
    /// for the index that it must have applied.
    Follower,
    /// All replicas in turn.
    Any,
    /// Former leaders and regions as well as the current leader. Every request asks PD for its
    /// route, so that writes find a new leader at once.
    Former,
}

/// Options of the direct client.
#[derive(Debug, Clone)]
pub struct DirectOptions {
    /// Make all writes in TiKV's atomic mode, as CAS demands.
    pub atomic: bool,
    /// The replicas that answer reads.
    pub replica_read: ReadFrom,
    /// The API that the cluster speaks.
    pub api_version: ApiVersion,
    /// The time limit for one answer of PD.
    pub pd_timeout: Duration,
    /// The time limit for connecting to a store.
    pub connect_timeout: Duration,
    /// The transport that carries the calls.
    pub connector: Arc<dyn Connector>,
}

impl Default for DirectOptions {
    fn default() -> Self {
        let second = Duration::from_secs(1);
        Self {
            atomic: false,
            replica_read: ReadFrom::Leader,
            api_version: ApiVersion::V1,
            pd_timeout: second,
            connect_timeout: second,
            connector: Arc::new(Tcp),
        }
    }
}

impl DirectOptions {
    /// A transport over TLS, if there are certificates.
    #[must_use]
    pub fn with_security(mut self, security: Option<&Security>) -> Self {
        if let Some(security) = security {
            self.connector = Arc::new(Tls::new(security));
        }
        self
    }
}

/// The direct client. It connects when it is first used.
#[derive(Debug)]
pub struct DirectClient {
    pd: Pd,
    regions: Mutex<RegionCache>,
    former: Mutex<FormerRoutes>,
    stores: Mutex<BTreeMap<u64, Connection>>,
    /// The versions of the stores that were contacted.
    support: Mutex<Support>,
    /// The number of reads so far that any of several replicas may answer.
    replica_reads: AtomicUsize,
    replica_read_counts: Mutex<ReplicaReads>,
    /// The number of requests since [`RawKv::vary_requests`] that have another form.
    variable_requests: OnceLock<AtomicUsize>,
    /// True if routes are asked by raw keys, while regions have them encoded: under API V2.
    decodes_bounds: bool,
    /// The store that is taken for the leader of every region.
    pinned: Option<u64>,
    /// The record of the transactions that run over this client.
    request_log: OnceLock<Arc<RequestLog>>,
    options: DirectOptions,
}

/// The refusal in an answered RPC.
enum Refusal {
    /// The store refused for a reason of routing.
    Region(Box<errorpb::Error>),
    /// The store failed in its own words.
    Message(String),
}

impl DirectClient {
    /// A client with its own connections and region cache. PD is given by `host:port` or URL of its
    /// members.
    pub fn new(pd_endpoints: Vec<String>, options: DirectOptions) -> Self {
        Self {
            pd: Pd::new(pd_endpoints, options.pd_timeout, Arc::clone(&options.connector)),
            regions: Mutex::default(),
            former: Mutex::default(),
            stores: Mutex::default(),
            support: Mutex::default(),
            replica_reads: AtomicUsize::new(0),
            replica_read_counts: Mutex::default(),
            variable_requests: OnceLock::new(),
            decodes_bounds: options.api_version == ApiVersion::V2,
            pinned: None,
            request_log: OnceLock::new(),
            options,
        }
    }

    /// This client, sending everything to one store, like a client whose routes are wrong.
    #[must_use]
    pub fn pinned_to(mut self, store: u64) -> Self {
        (self.pinned, self.options.replica_read) = (Some(store), ReadFrom::Leader);
        self
    }

    async fn perform(&self, request: &Operation, log: &AttemptLog) -> RequestOutcome {
        if self.options.api_version != ApiVersion::V2 {
            return self.send(request, log).await;
        }
        match self.send(&prefixed(request.clone()), log).await {
            RequestOutcome::Ok(answer) => RequestOutcome::Ok(stripped(answer)),
            failed => failed,
        }
    }

    async fn send(&self, request: &Operation, log: &AttemptLog) -> RequestOutcome {
        match request {
            Operation::Get { key } => settle(self.get(key, log).await, Sent::Read),
            Operation::Put { key, value, ttl_s } => {
                settle(self.put(key, value, *ttl_s, log).await, Sent::WriteOnce)
            }
            Operation::Delete { key } => settle(self.delete(key, log).await, Sent::WriteOnce),
            Operation::Cas { key, expected, new } => {
                settle(self.cas(key, expected.as_deref(), new, log).await, Sent::WriteOnce)
            }
            Operation::BatchGet { keys } => settle(self.batch_get(keys, log).await, Sent::Read),
            Operation::BatchPut { pairs } => self.batch_put(pairs, log).await,
            Operation::BatchDelete { keys } => self.batch_delete(keys, log).await,
            Operation::Scan { start, end, limit, reverse, key_only } => {
                let page = scan::Scan {
                    start,
                    end: end.as_deref(),
                    limit: *limit as usize,
                    reverse: *reverse,
                    key_only: *key_only,
                };
                settle(self.scan(&page, log).await, Sent::Read)
            }
            Operation::DeleteRange { start, end } => {
                self.delete_range(start, end.as_deref(), log).await
            }
            Operation::Transaction(_) => settle(Err(ClientError::no_transactions()), Sent::Read),
        }
    }

    /// Returns true if it is this request's turn to take its other form.
    fn varies(&self) -> bool {
        let number = self.variable_requests.get().map(|it| it.fetch_add(1, Ordering::Relaxed));
        number.is_some_and(|it| it.is_multiple_of(VARIED_ONE_IN))
    }

    /// The region that holds a key, from the cache or from PD.
    async fn route(&self, key: &[u8]) -> Result<Route, ClientError> {
        let cached = self.regions().find(key);
        match cached {
            Some(route) => Ok(route),
            None => Ok(self.remember(self.pd.region(&self.in_regions(key)).await?)),
        }
    }

    /// The region that holds the keys right below `end` (`None` = the highest there are).
    async fn route_below(&self, end: Option<&[u8]>) -> Result<Route, ClientError> {
        let cached = self.regions().find_below(end);
        if let Some(route) = cached {
            return Ok(route);
        }
        let Some(end) = end else { return self.last_route().await };
        let key = self.in_regions(end);
        let route = self.remember(self.pd.region(&key).await?);
        if route.reaches_up_to(Some(end)) {
            return Ok(route);
        }
        // After a merge between the two requests, this is a region further down.
        let before = self.remember(self.pd.region_before(&key).await?);
        let reaches = before.reaches_up_to(Some(end));
        reaches
            .then_some(before)
            .ok_or_else(|| pd::no_route("the regions changed during the lookup"))
    }

    async fn last_route(&self) -> Result<Route, ClientError> {
        let mut route = self.pd.region(&scan::BEYOND_ALL_KEYS).await?;
        while let Some(end) = route.end().map(<[u8]>::to_vec) {
            route = self.pd.region(&end).await?;
        }
        Ok(self.remember(route))
    }

    fn remember(&self, mut route: Route) -> Route {
        self.decode_bounds(&mut route.region);
        if self.options.replica_read == ReadFrom::Former {
            self.former().note(&route, tokio::time::Instant::now());
        } else {
            self.regions().insert(route.clone());
        }
        route
    }

    /// The route of a read: a former one that fits, if it is its turn.
    fn for_read(&self, current: Route, fits: impl Fn(&Route) -> bool) -> Route {
        self.former().choose(fits).unwrap_or(current)
    }

    fn former(&self) -> MutexGuard<'_, FormerRoutes> {
        self.former.lock()
    }

    /// A key as regions have it.
    fn in_regions(&self, key: &[u8]) -> Vec<u8> {
        if self.decodes_bounds { keys::encoded(key) } else { key.to_vec() }
    }

    fn decode_bounds(&self, region: &mut metapb::Region) {
        if self.decodes_bounds {
            region.start_key = keys::decoded_bound(&region.start_key);
            region.end_key = keys::decoded_bound(&region.end_key);
        }
    }

    /// A connection to a store. It is made only when a request goes over it.
    async fn store(&self, id: u64) -> Result<Connection, ClientError> {
        if let Some(store) = self.stores().get(&id) {
            return Ok(store.clone());
        }
        let metapb::Store { address, version, .. } = self.pd.store(id).await?;
        self.support().add(&version);
        let connector = &self.options.connector;
        let connection = connector.connect(&address, self.options.connect_timeout);
        let store = connection.map_err(pd::no_route)?;
        self.stores().insert(id, store.clone());
        Ok(store)
    }

    /// One RPC of a read, to a replica that may answer it.
    async fn attempt_read<T>(
        &self,
        route: &Route,
        log: &AttemptLog,
        ask: impl AsyncFnOnce(StoreClient<Connection>, Context) -> Result<T, tonic::Status>,
        refusal: impl FnOnce(&mut T) -> Option<Refusal>,
    ) -> Result<T, ClientError> {
        let only_followers = match self.options.replica_read {
            ReadFrom::Former if self.former().has(route) => {
                self.replica_read_counts().sent += 1;
                let mut is_rejected = false;
                let refusal = |answer: &mut T| refusal(answer).inspect(|_| is_rejected = true);
                let result = self.attempt(route, log, ask, refusal).await;
                self.replica_read_counts().served += u64::from(is_rejected || result.is_ok());
                if is_rejected {
                    self.former().count_rejection(route);
                }
                return result;
            }
            ReadFrom::Leader | ReadFrom::Former => {
                return self.attempt(route, log, ask, refusal).await;
            }
            ReadFrom::Follower => true,
            ReadFrom::Any => false,
        };
        let replica = self.replica(route, only_followers);
        let is_follower = replica.id != route.leader.id;
        self.replica_read_counts().sent += u64::from(is_follower);
        let result = self.attempt_at(replica, true, route, log, ask, refusal).await;
        self.replica_read_counts().served += u64::from(is_follower && result.is_ok());
        result
    }

    fn replica_read_counts(&self) -> MutexGuard<'_, ReplicaReads> {
        self.replica_read_counts.lock()
    }

    /// The replica whose turn it is to answer a read.
    fn replica(&self, route: &Route, only_followers: bool) -> metapb::Peer {
        let number = self.replica_reads.fetch_add(1, Ordering::Relaxed);
        route.replica(number, only_followers).unwrap_or(route.leader)
    }

    /// One RPC to the leader, recorded as an attempt; the cache learns from what goes wrong.
    async fn attempt<T>(
        &self,
        route: &Route,
        log: &AttemptLog,
        ask: impl AsyncFnOnce(StoreClient<Connection>, Context) -> Result<T, tonic::Status>,
        refusal: impl FnOnce(&mut T) -> Option<Refusal>,
    ) -> Result<T, ClientError> {
        let on = |store| route.region.peers.iter().find(|it| it.store_id == store).copied();
        let Some(peer) = self.pinned.map_or(Some(route.leader), on) else {
            self.regions().forget(route.region.id);
            return Err(pd::no_route("the store has no replica of the region"));
        };
        self.attempt_at(peer, false, route, log, ask, refusal).await
    }

    async fn attempt_at<T>(
        &self,
        peer: metapb::Peer,
        replica_read: bool,
        route: &Route,
        log: &AttemptLog,
        ask: impl AsyncFnOnce(StoreClient<Connection>, Context) -> Result<T, tonic::Status>,
        refusal: impl FnOnce(&mut T) -> Option<Refusal>,
    ) -> Result<T, ClientError> {
        let ask = async |connection, context| {
            let store = StoreClient::new(connection).max_decoding_message_size(ANSWER_BYTES_MAX);
            ask(store, context).await
        };
        self.attempt_over(peer, replica_read, route, log, ask, refusal).await
    }

    /// Like [`Self::attempt_at`], for calls that the generated client lacks.
    async fn attempt_over<T>(
        &self,
        peer: metapb::Peer,
        replica_read: bool,
        route: &Route,
        log: &AttemptLog,
        ask: impl AsyncFnOnce(Connection, Context) -> Result<T, tonic::Status>,
        refusal: impl FnOnce(&mut T) -> Option<Refusal>,
    ) -> Result<T, ClientError> {
        let store = self.store(peer.store_id).await?;
        let context = Context {
            region_id: route.region.id,
            region_epoch: route.region.region_epoch,
            peer: Some(peer),
            replica_read,
            api_version: self.options.api_version.into(),
            ..Context::default()
        };
        let attempt = log.begin(Some(peer.store_id), Some(route.region.id));
        let result = match ask(store, context).await {
            Err(status) => {
                // The connection, the address or the leader may be gone, so PD is asked again.
                self.regions().forget(route.region.id);
                self.stores().remove(&peer.store_id);
                Err(ClientError::new(Cause::of_status(&status), grpc_line(&status)))
            }
            Ok(mut answer) => match refusal(&mut answer) {
                None => Ok(answer),
                Some(Refusal::Message(message)) => {
                    Err(ClientError::new(Cause::StoreMessage, format!("store: {message}")))
                }
                Some(Refusal::Region(mut error)) => {
                    let current = error.epoch_not_match.iter_mut();
                    current
                        .flat_map(|it| &mut it.current_regions)
                        .for_each(|region| self.decode_bounds(region));
                    let taken = Route { leader: peer, ..route.clone() };
                    if self.options.replica_read == ReadFrom::Former {
                        let mut named =
                            error.epoch_not_match.iter().flat_map(|it| &it.current_regions);
                        if let Some(region) = named.find(|it| it.id == route.region.id).cloned() {
                            self.former()
                                .add(Route { region, ..taken }, tokio::time::Instant::now());
                        }
                    } else if let Some(store) = self.regions().learn(&taken, &error) {
                        self.stores().remove(&store);
                    }
                    let kind = RegionErrorKind::of(&error);
                    let line = region_error_line(kind, &error.message);
                    Err(ClientError::new(Cause::of_region_error(&error), line))
                }
            },
        };
        log.end(&attempt, result.as_ref().err().map(|error| error.message.clone()));
        result
    }

    fn regions(&self) -> MutexGuard<'_, RegionCache> {
        self.regions.lock()
    }

    fn support(&self) -> MutexGuard<'_, Support> {
        self.support.lock()
    }

    fn stores(&self) -> MutexGuard<'_, BTreeMap<u64, Connection>> {
        self.stores.lock()
    }
}

impl RawKv for DirectClient {
    fn log_requests(&self, log: &Arc<RequestLog>) {
        self.request_log.get_or_init(|| Arc::clone(log));
    }

    fn vary_requests(&self) {
        self.variable_requests.get_or_init(AtomicUsize::default);
    }

    fn replica_reads(&self) -> ReplicaReads {
        *self.replica_read_counts()
    }

    fn execute<'a>(&'a self, request: &'a Operation, timeout: Duration) -> BoxFuture<'a, Reply> {
        Box::pin(async move {
            let log = AttemptLog::default();
            let outcome = tokio::time::timeout(timeout, self.perform(request, &log)).await;
            let outcome = outcome.unwrap_or_else(|_| {
                // A store that does not answer may no longer be the leader.
                for region in log.open_regions() {
                    self.regions().forget(region);
                }
                after_deadline(request, log.any(), timeout)
            });
            Reply { outcome, attempts: log.finish() }
        })
    }
}

/// The outcome of a call that was dropped at its deadline.
fn after_deadline(request: &Operation, anything_sent: bool, timeout: Duration) -> RequestOutcome {
    let cause = if anything_sent { Cause::Deadline } else { Cause::DeadlineBeforeSending };
    let sent = match (request.is_read(), may_span_regions(request)) {
        (true, _) => Sent::Read,
        (false, false) => Sent::WriteOnce,
        (false, true) => Sent::WritePerhapsOften,
    };
    let error = ClientError::new(cause, format!("no response within {} ms", timeout.as_millis()));
    fate(cause, sent).outcome(error)
}

fn settle(result: Result<Answer, ClientError>, sent: Sent) -> RequestOutcome {
    match result {
        Ok(response) => RequestOutcome::Ok(response),
        Err(error) => fate(error.cause, sent).outcome(error),
    }
}

fn grpc_line(status: &tonic::Status) -> String {
    format!("gRPC {:?}: {}", status.code(), status.message())
}

impl Refusal {
    /// Reads a refusal from an answer's two error fields; `None` if both are empty.
    fn of(region_error: &mut Option<errorpb::Error>, message: &mut String) -> Option<Self> {
        if let Some(error) = region_error.take() {
            return Some(Self::Region(Box::new(error)));
        }
        (!message.is_empty()).then(|| Self::Message(std::mem::take(message)))
    }

    /// Reads a refusal from an answer of pairs, each of which may hold an error.
    fn of_pairs(
        region_error: &mut Option<errorpb::Error>,
        pairs: &[proto::kvrpcpb::KvPair],
    ) -> Option<Self> {
        let mut message = pairs
            .iter()
            .find_map(|pair| pair.error.as_ref())
            .map_or_default(|error| format!("{}{}", error.retryable, error.abort));
        Self::of(region_error, &mut message)
    }
}
