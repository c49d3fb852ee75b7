//! The crate tikv-client behind our trait, driven so that its answers can be trusted.
//!
//! Version 0.4.0 makes this necessary: it sends writes again after errors that leave their outcome
//! open, so writes go without backoff, once; after a region error its cache then stays as it was,
//! so a read with backoff follows and corrects it. Its scans are wrong over several regions: they
//! go through the direct client, and so do batch deletes in atomic mode, which it refuses. Its
//! batch puts are acknowledged although nothing was sent if PD does not say where the keys are:
//! they go through the direct client too. None of this is done if the crate is tested as shipped.
//! Its requests run on tasks of their own and go on when a call is dropped, so a write that missed
//! its deadline is unknown once it was handed over.

#![expect(clippy::disallowed_types, reason = "tikv-client is not simulated")]

mod lanes;
mod rpc_tracer;

use crate::attempts::RpcAttempt;
use crate::fate::{Sent, fate};
use crate::request::may_span_regions;
use crate::shared_client::SharedClient;
use crate::{
    Cause, ClientError, DirectClient, DirectOptions, RawKv, Reply, RequestOutcome, Security,
};
use futures::future::BoxFuture;
use histories::{Answer, Operation};
use proto::kvrpcpb::ApiVersion;
use rpc_tracer::{Channels, RpcLog};
use std::collections::HashMap;
use std::sync::Arc;
use std::time::Duration;
use tikv_client::{Backoff, Config, KvPair, RawClient};
use tokio::time::{Instant, timeout_at};

/// The read that corrects the region cache: it asks often, so that it sees a new leader soon.
const REPAIR_BACKOFF: Backoff = Backoff::no_jitter_backoff(2, 100, 30);

/// The time in which PD must name the store of a new connection.
const LOOKUP_TIMEOUT: Duration = Duration::from_secs(1);

/// Options of the crate's client.
#[derive(Debug, Clone)]
pub struct TikvClientOptions {
    /// Make all writes in TiKV's atomic mode, as CAS demands.
    pub atomic: bool,
    /// Send CAS although the other writes are not made in atomic mode. Nothing is promised then.
    pub cas_with_plain_writes: bool,
    /// The certificates of a cluster with TLS.
    pub security: Option<Security>,
    /// The API that the cluster speaks.
    pub api_version: ApiVersion,
    /// Use the crate as shipped: its retries, its scans, its batches. Its answers cannot be trusted
    /// then.
    pub as_shipped: bool,
    /// The crate's own deadline for one RPC: that of the calls, or a part of it, so that the
    /// crate's retries have room.
    pub rpc_timeout: Duration,
}

impl Default for TikvClientOptions {
    fn default() -> Self {
        Self {
            atomic: false,
            cas_with_plain_writes: false,
            as_shipped: false,
            rpc_timeout: Duration::from_secs(2),
            security: None,
            api_version: ApiVersion::V1,
        }
    }
}

/// The crate tikv-client, with its own connections and region cache. It connects when it is first
/// used.
pub struct TikvClient {
    pd_endpoints: Vec<String>,
    options: TikvClientOptions,
    direct: DirectClient,
    shared: SharedClient<Handles>,
}

/// Three views on one client of the crate: they share connections and region cache.
pub(crate) struct Handles {
    reads: RawClient,
    writes: RawClient,
    /// Differs from `writes` only where CAS is sent beside plain writes.
    cas: RawClient,
    repair: RawClient,
    channels: Arc<Channels>,
}

impl Handles {
    /// Views that all have the crate's own retries.
    pub(crate) fn as_shipped(client: RawClient) -> Self {
        Self {
            reads: client.clone(),
            writes: client.clone(),
            cas: client.clone(),
            repair: client,
            channels: Arc::default(),
        }
    }
}

impl TikvClient {
    /// A client with its own connections and region cache. PD is given by `host:port` of its
    /// members.
    pub fn new(pd_endpoints: Vec<String>, options: TikvClientOptions) -> Self {
        let direct_options = DirectOptions {
            atomic: options.atomic,
            api_version: options.api_version,
            ..DirectOptions::default()
        };
        let direct_options = direct_options.with_security(options.security.as_ref());
        Self {
            direct: DirectClient::new(pd_endpoints.clone(), direct_options),
            pd_endpoints,
            options,
            shared: SharedClient::default(),
        }
    }

    #[expect(clippy::result_large_err, reason = "the error is tikv-client's")]
    async fn connect(&self) -> Result<Handles, tikv_client::Error> {
        let TikvClientOptions { rpc_timeout, security, api_version, .. } = &self.options;
        let config = crate_config(*rpc_timeout, security.as_ref(), *api_version);
        let shipped = RawClient::new_with_config(self.pd_endpoints.clone(), config).await?;
        let shipped = if self.options.atomic { shipped.with_atomic_for_cas() } else { shipped };
        let writes = if self.options.as_shipped {
            shipped.clone()
        } else {
            shipped.with_backoff(Backoff::no_backoff())
        };
        let repair = shipped.with_backoff(REPAIR_BACKOFF);
        let cas = if self.options.cas_with_plain_writes {
            writes.with_atomic_for_cas()
        } else {
            writes.clone()
        };
        Ok(Handles { reads: shipped, writes, cas, repair, channels: Arc::default() })
    }

    async fn perform(&self, request: &Operation, timeout: Duration) -> Reply {
        let deadline = Instant::now() + timeout;
        let handles = match timeout_at(deadline, self.shared.get(self.connect())).await {
            Ok(Ok(handles)) => handles,
            Ok(Err(error)) => {
                let error = ClientError::new(Cause::NoRoute, format!("connecting: {error}"));
                return Reply { outcome: RequestOutcome::NotApplied(error), attempts: Vec::new() };
            }
            Err(_) => {
                let error = ClientError::new(
                    Cause::DeadlineBeforeSending,
                    "no connection within the deadline",
                );
                return Reply { outcome: RequestOutcome::NotApplied(error), attempts: Vec::new() };
            }
        };
        let begun = Instant::now();
        let rpcs = Arc::default();
        let result = timeout_at(deadline, self.call(&handles, request, &rpcs)).await;
        let result = result.unwrap_or_else(|_| {
            let line = format!("no response within {} ms", timeout.as_millis());
            Err(ClientError::new(Cause::Deadline, line))
        });
        let error = result.as_ref().err().map(|error| error.message.clone());
        let mut attempt =
            RpcAttempt { store: None, region: None, begun, ended: Instant::now(), error };
        let last_store = self.last_store(&handles.channels, request, &rpcs);
        if let Ok(Some((store, sent))) = timeout_at(deadline, last_store).await {
            attempt.store = Some(store);
            attempt.begun = sent.min(attempt.ended);
        }
        self.restore(&handles, request, result.as_ref().err().map(|error| error.cause), deadline)
            .await;
        let outcome = match result {
            Ok(response) => RequestOutcome::Ok(response),
            Err(error) => fate(error.cause, self.sent(request)).outcome(error),
        };
        Reply { outcome, attempts: vec![attempt] }
    }

    async fn call(
        &self,
        handles: &Arc<Handles>,
        request: &Operation,
        rpcs: &Arc<RpcLog>,
    ) -> Result<Answer, ClientError> {
        // Its repeated writes give wrong responses for which no store is to blame.
        if self.options.as_shipped {
            return call(handles, request).await;
        }
        let own_handles = handles.clone();
        let request = request.clone();
        lanes::run(async move { call(&own_handles, &request).await }, &handles.channels, rpcs).await
    }

    /// The store that decided a call, and when it was asked. A call on one key sends one RPC at a
    /// time, so that is its last. A call on several regions must have asked no other server.
    async fn last_store(
        &self,
        channels: &Channels,
        request: &Operation,
        rpcs: &RpcLog,
    ) -> Option<(u64, Instant)> {
        let rpcs = rpcs.lock().clone();
        let is_on_one_key = matches!(
            request,
            Operation::Get { .. }
                | Operation::Put { .. }
                | Operation::Delete { .. }
                | Operation::Cas { .. }
        );
        let decisive = if is_on_one_key { rpcs.last()? } else { rpcs.first()? };
        if !is_on_one_key && rpcs.iter().any(|rpc| rpc.worker != decisive.worker) {
            return None;
        }
        let channel = channels.lock().get(&decisive.worker?)?.clone();
        let look_up = || async {
            // Its connection to PD ends with it, because idle clients may be thousands.
            let options = DirectOptions::default().with_security(self.options.security.as_ref());
            let pd = DirectClient::new(self.pd_endpoints.clone(), options);
            tokio::time::timeout(LOOKUP_TIMEOUT, pd.store_at(&channel.address)).await.ok()?.ok()?
        };
        let store = (*channel.store.get_or_init(look_up).await)?;
        Some((store, decisive.begun))
    }

    /// After an error, restores the client's ability to succeed, within the rest of the deadline.
    async fn restore(
        &self,
        handles: &Arc<Handles>,
        request: &Operation,
        cause: Option<Cause>,
        deadline: Instant,
    ) {
        self.shared.ended(handles, cause);
        if matches!(cause, Some(Cause::Region(_))) && !request.is_read() && !self.options.as_shipped
        {
            self.repair(handles, request, deadline).await;
        }
    }

    /// Reads with backoff the keys of a refused write. Its result does not matter: it has walked
    /// all the regions concerned, and so corrected the cache.
    async fn repair(&self, handles: &Arc<Handles>, request: &Operation, deadline: Instant) {
        let keys = match request {
            Operation::Get { key }
            | Operation::Put { key, .. }
            | Operation::Delete { key }
            | Operation::Cas { key, .. } => vec![key.clone()],
            Operation::BatchGet { keys } | Operation::BatchDelete { keys } => keys.clone(),
            Operation::BatchPut { pairs } => pairs.iter().map(|(key, _)| key.clone()).collect(),
            // The crate has no read that walks the regions of a range correctly.
            Operation::Scan { .. } | Operation::DeleteRange { .. } => {
                return self.shared.replace(handles);
            }
            Operation::Transaction(_) => return,
        };
        let client = handles.repair.clone();
        let read = async move {
            match &keys[..] {
                [key] => drop(client.get(key.clone()).await),
                _ => drop(client.batch_get(keys).await),
            }
        };
        // Only a lane learns the addresses of the connections that it opens.
        let _ = timeout_at(deadline, lanes::run(read, &handles.channels, &Arc::default())).await;
    }

    fn sent(&self, request: &Operation) -> Sent {
        if request.is_read() {
            Sent::Read
        } else if self.options.as_shipped || may_span_regions(request) {
            Sent::WritePerhapsOften
        } else {
            Sent::WriteOnce
        }
    }

    /// The names of the operations that the direct client sends instead, unless the crate is tested
    /// as shipped.
    pub fn direct_operations(atomic: bool) -> &'static [&'static str] {
        if atomic {
            &["scan", "batch-put", "batch-delete", "delete-range"]
        } else {
            &["scan", "batch-put"]
        }
    }

    fn goes_direct(&self, request: &Operation) -> bool {
        !self.options.as_shipped
            && Self::direct_operations(self.options.atomic).contains(&request.name())
    }
}

impl RawKv for TikvClient {
    fn execute<'a>(&'a self, request: &'a Operation, timeout: Duration) -> BoxFuture<'a, Reply> {
        if self.goes_direct(request) {
            return self.direct.execute(request, timeout);
        }
        Box::pin(self.perform(request, timeout))
    }
}

/// The crate's configuration.
pub(crate) fn crate_config(
    rpc_timeout: Duration,
    security: Option<&Security>,
    api_version: ApiVersion,
) -> Config {
    let mut config = Config::default().with_timeout(rpc_timeout);
    if api_version == ApiVersion::V2 {
        config = config.with_default_keyspace();
    }
    match security {
        Some(Security { ca, cert, key, .. }) => config.with_security(ca, cert, key),
        None => config,
    }
}

pub(crate) async fn call(handles: &Handles, request: &Operation) -> Result<Answer, ClientError> {
    let Handles { reads, writes, cas, .. } = handles;
    let result = match request {
        Operation::Get { key } => reads.get(key.clone()).await.map(Answer::Got),
        Operation::Put { key, value, ttl_s } => writes
            .put_with_ttl(key.clone(), value.clone(), ttl_s.unwrap_or(0))
            .await
            .map(|()| Answer::Done),
        Operation::Delete { key } => writes.delete(key.clone()).await.map(|()| Answer::Done),
        Operation::Cas { key, expected, new } => cas
            .compare_and_swap(key.clone(), expected.clone(), new.clone())
            .await
            .map(|(previous, swapped)| Answer::Cas { swapped, previous }),
        Operation::BatchGet { keys } => {
            reads.batch_get(keys.clone()).await.map(|pairs| got_batch(keys, pairs))
        }
        Operation::BatchPut { pairs } => {
            writes.batch_put(pairs.clone()).await.map(|()| Answer::Done)
        }
        Operation::BatchDelete { keys } => {
            writes.batch_delete(keys.clone()).await.map(|()| Answer::Done)
        }
        Operation::DeleteRange { start, end } => {
            writes.delete_range(bounds(start, end.as_ref())).await.map(|()| Answer::Done)
        }
        Operation::Scan { start, end, limit, reverse, key_only } => {
            let range = bounds(start, end.as_ref());
            let keys = |keys: Vec<tikv_client::Key>| {
                Answer::ScannedKeys(keys.into_iter().map(Into::into).collect())
            };
            let pairs = |pairs: Vec<KvPair>| {
                Answer::Scanned(pairs.into_iter().map(|pair| (pair.0.into(), pair.1)).collect())
            };
            match (key_only, reverse) {
                (false, false) => reads.scan(range, *limit).await.map(pairs),
                (false, true) => reads.scan_reverse(range, *limit).await.map(pairs),
                (true, false) => reads.scan_keys(range, *limit).await.map(keys),
                (true, true) => reads.scan_keys_reverse(range, *limit).await.map(keys),
            }
        }
        Operation::Transaction(_) => return Err(ClientError::no_transactions()),
    };
    result.map_err(|error| {
        let cause = Cause::of_tikv_client(&error);
        ClientError::new(cause, line(&error))
    })
}

fn bounds(start: &[u8], end: Option<&Vec<u8>>) -> tikv_client::BoundRange {
    let start = tikv_client::Key::from(start.to_vec());
    match end {
        Some(end) => (start..tikv_client::Key::from(end.clone())).into(),
        None => (start..).into(),
    }
}

fn got_batch(keys: &[Vec<u8>], pairs: Vec<KvPair>) -> Answer {
    let found: HashMap<Vec<u8>, Vec<u8>> =
        pairs.into_iter().map(|pair| (pair.0.into(), pair.1)).collect();
    Answer::GotBatch(keys.iter().map(|key| (key.clone(), found.get(key).cloned())).collect())
}

/// The crate prints region errors with all their fields; a line with the kind and the store's words
/// is enough.
pub(crate) fn line(error: &tikv_client::Error) -> String {
    match error {
        tikv_client::Error::RegionError(region) => {
            let kind = crate::RegionErrorKind::of_tikv_client(region);
            crate::cause::region_error_line(kind, &region.message)
        }
        tikv_client::Error::GrpcAPI(status) => {
            format!("gRPC {:?}: {}", status.code(), status.message())
        }
        other => other.to_string(),
    }
}
