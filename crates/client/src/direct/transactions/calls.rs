//! Transactional calls: each goes to the region that holds its keys, and is retried until a store
//! responds.
//!
//! Every transactional request may arrive twice without harm, unlike raw writes. A retry says that
//! it is one. Nothing here ends by itself: the caller has a deadline.

use super::client::DirectTransactions;
use crate::{
    Cause, ReadFrom, RegionErrorKind,
    attempts::AttemptLog,
    direct::{Connection, Refusal, Route, unary},
    logs::{effects::TransactionEffect, requests},
};
use futures::future::{BoxFuture, join_all};
use histories::Key;
use proto::{
    errorpb, keys,
    kvrpcpb::{self, Context, RequestOrigin},
};
use std::{future::pending, sync::Arc, time::Duration};
use tokio::time::{sleep, timeout};
use transactions::{Options, TransactionOption, requests::Caller};

/// The first wait before a request comes again, and the longest.
const WAIT_MIN: Duration = Duration::from_millis(10);
const WAIT_MAX: Duration = Duration::from_millis(200);

/// The time for which the response to a late request is awaited, to count it.
const LATE_RESPONSE_WITHIN: Duration = Duration::from_secs(5);
/// The least time for background work. Locks that are left then expire.
const BACKGROUND_WITHIN: Duration = Duration::from_secs(10);

/// Who sends a request, and whether it changes anything.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Sender {
    Reader,
    /// The transaction with this start timestamp, on its way to the commit.
    Writer(u64),
    /// The transaction with this start timestamp, as it commits.
    Committer(u64),
    /// Anyone who checks, extends or removes locks.
    Resolver,
}

/// A transactional request.
pub(super) trait Call: prost::Message + 'static {
    type Answer: prost::Message + Default + 'static;
    const PATH: &str;

    fn sender(&self) -> Sender;

    fn context(&mut self) -> &mut Context;

    /// Takes the reason that the request was not served; `None` if it was.
    fn region_error(answer: &mut Self::Answer) -> Option<errorpb::Error>;
}

macro_rules! calls {
    ($($method:ident: $request:ident -> $answer:ident, $sender:ident $(($start_ts:ident))?;)*) => {
        $(impl Call for kvrpcpb::$request {
            type Answer = kvrpcpb::$answer;
            const PATH: &str = concat!("/tikvpb.Tikv/", stringify!($method));

            fn sender(&self) -> Sender {
                Sender::$sender$((self.$start_ts))?
            }

            fn context(&mut self) -> &mut Context {
                self.context.get_or_insert_default()
            }

            fn region_error(answer: &mut Self::Answer) -> Option<errorpb::Error> {
                answer.region_error.take()
            }
        })*
    };
}

calls! {
    KvGet: GetRequest -> GetResponse, Reader;
    KvBatchGet: BatchGetRequest -> BatchGetResponse, Reader;
    KvBufferBatchGet: BufferBatchGetRequest -> BufferBatchGetResponse, Reader;
    KvScan: ScanRequest -> ScanResponse, Reader;
    KvScanLock: ScanLockRequest -> ScanLockResponse, Reader;
    KvPessimisticLock: PessimisticLockRequest -> PessimisticLockResponse, Writer(start_version);
    KvPrewrite: PrewriteRequest -> PrewriteResponse, Writer(start_version);
    KvFlush: FlushRequest -> FlushResponse, Writer(start_ts);
    KvCommit: CommitRequest -> CommitResponse, Committer(start_version);
    KvTxnHeartBeat: TxnHeartBeatRequest -> TxnHeartBeatResponse, Resolver;
    KvBatchRollback: BatchRollbackRequest -> BatchRollbackResponse, Resolver;
    KVPessimisticRollback: PessimisticRollbackRequest -> PessimisticRollbackResponse, Resolver;
    KvCheckTxnStatus: CheckTxnStatusRequest -> CheckTxnStatusResponse, Resolver;
    KvCheckSecondaryLocks: CheckSecondaryLocksRequest -> CheckSecondaryLocksResponse, Resolver;
    KvResolveLock: ResolveLockRequest -> ResolveLockResponse, Resolver;
    KvDeleteRange: DeleteRangeRequest -> DeleteRangeResponse, Resolver;
}

/// Waits longer each time.
#[derive(Debug, Default, Clone, Copy)]
pub(super) struct Backoff(u32);

impl Backoff {
    pub(super) async fn wait(&mut self) {
        sleep(WAIT_MAX.min(WAIT_MIN * 2_u32.pow(self.0))).await;
        self.0 = (self.0 + 1).min(8);
    }
}

/// What happened to the earlier copies of a request.
#[derive(Debug, Default, Clone, Copy)]
#[expect(clippy::struct_excessive_bools, reason = "independent facts about a request")]
pub(super) struct Tries {
    /// One failed in any way, so it may have been executed, or may yet be.
    pub(super) has_failed: bool,
    /// One had no response, so it may still be on its way.
    pub(super) has_timed_out: bool,
    /// One had no response, or a region error that can follow its execution.
    pub(super) is_undetermined: bool,
    is_retry: bool,
    backoff: Backoff,
}

/// The calls of one transaction, or of one background task.
#[derive(Debug)]
pub(super) struct Session {
    pub(super) client: Arc<DirectTransactions>,
    pub(super) options: Options,
    pub(super) log: AttemptLog,
    /// The operation that it works for.
    pub(super) caller: Option<Caller>,
}

impl DirectTransactions {
    /// A timestamp of PD, as soon as it gives one.
    pub(super) async fn timestamp(&self) -> u64 {
        let mut backoff = Backoff::default();
        loop {
            if let Ok(timestamp) = self.client.pd.timestamp().await {
                return timestamp;
            }
            backoff.wait().await;
        }
    }
}

impl Session {
    pub(super) fn new(client: &DirectTransactions, options: Options) -> Self {
        let client = client.itself.upgrade().expect("the caller holds the client");
        Self { client, options, log: AttemptLog::default(), caller: requests::caller() }
    }

    pub(super) fn has(&self, option: TransactionOption) -> bool {
        self.options.contains(&option)
    }

    /// Like [`Self::has`], where the option is about to change a request.
    pub(super) fn uses(&self, option: TransactionOption) -> bool {
        let has = self.has(option);
        if has {
            self.client.features.count(TransactionEffect::Used(option));
        }
        has
    }

    /// Starts work that the transaction does not wait for.
    pub(super) fn in_background<F: Future<Output: Send> + Send + 'static>(
        &self,
        work: impl FnOnce(Self) -> F,
    ) {
        let within = BACKGROUND_WITHIN.max(self.client.options.rpc_timeout);
        let session = Self { caller: self.caller, ..Self::new(&self.client, self.options.clone()) };
        tokio::spawn(timeout(within, work(session)));
    }

    /// Divides keys into those of one request each, as soon as PD responds.
    pub(super) async fn batches(&self, keys: &[Key]) -> Vec<Vec<Key>> {
        let mut batches = Vec::new();
        for (_, mut keys) in self.by_region(keys).await {
            // client-go does this with the keys that exceed 16 KiB.
            let is_divided = keys.len() > 1 && self.uses(TransactionOption::SmallBatches);
            let rest = is_divided.then(|| keys.split_off(keys.len().div_ceil(2)));
            batches.extend([keys].into_iter().chain(rest));
        }
        batches
    }

    pub(super) async fn by_region(&self, keys: &[Key]) -> Vec<(Route, Vec<Key>)> {
        let located: Vec<(Key, &Key)> = keys.iter().map(|key| (keys::encoded(key), key)).collect();
        let mut backoff = Backoff::default();
        loop {
            if let Ok(parts) = self.client.client.split(&located, |(encoded, _)| encoded).await {
                let own = |part: Vec<&(Key, &Key)>| part.iter().map(|it| it.1.clone()).collect();
                return parts.into_iter().map(|(route, part)| (route, own(part))).collect();
            }
            backoff.wait().await;
        }
    }

    /// Sends a request until its region responds. Returns `None` if the keys span regions.
    pub(super) async fn ask_batch<C: Call>(
        &self,
        keys: &[Key],
        tries: &mut Tries,
        mut request: impl FnMut() -> C,
    ) -> Option<C::Answer> {
        loop {
            let [(route, _)] = &self.by_region(keys).await[..] else { return None };
            let mut request = request();
            let context = request.context();
            if tries.has_failed {
                // Only the leader is sure to have recent enough data.
                (context.stale_read, context.replica_read) = (false, false);
            }
            context.is_retry_request = tries.is_retry;
            let cause = match self.call(route, request).await {
                Ok(answer) => return Some(answer),
                Err(cause) => cause,
            };
            tries.has_failed = true;
            tries.has_timed_out |= !matches!(cause, Cause::Region(_));
            tries.is_undetermined |= match cause {
                Cause::Region(kind) => {
                    matches!(kind, RegionErrorKind::StaleCommand | RegionErrorKind::RegionNotFound)
                }
                _ => true,
            };
            tries.is_retry |= cause != Cause::Region(RegionErrorKind::EpochNotMatch);
            tries.backoff.wait().await;
        }
    }

    /// Sends each region its part of the keys, concurrently, until all have responded.
    pub(super) fn ask_all<'a, C: Call>(
        &'a self,
        keys: &'a [Key],
        request: &'a (impl Fn(&[Key]) -> C + Sync),
    ) -> BoxFuture<'a, Vec<(Vec<Key>, C::Answer)>> {
        Box::pin(async move {
            let ask = async |part: Vec<Key>| match self
                .ask_batch(&part, &mut Tries::default(), || request(&part))
                .await
            {
                Some(answer) => vec![(part, answer)],
                None => self.ask_all(&part, request).await,
            };
            let batches = self.batches(keys).await.into_iter();
            join_all(batches.map(ask)).await.into_iter().flatten().collect()
        })
    }

    /// Sends a request about one key until its region responds.
    pub(super) async fn ask<C: Call + Clone>(&self, key: &Key, request: &C) -> C::Answer {
        let (keys, mut tries) = (std::slice::from_ref(key), Tries::default());
        self.ask_batch(keys, &mut tries, || request.clone()).await.expect("a key has one region")
    }

    /// Sends a request once.
    pub(super) async fn call<C: Call>(
        &self,
        route: &Route,
        mut request: C,
    ) -> Result<C::Answer, Cause> {
        let DirectTransactions { client, features, options, .. } = &*self.client;
        let late = match request.sender() {
            Sender::Reader => None,
            Sender::Resolver => features.late(None),
            sender @ (Sender::Writer(start_ts) | Sender::Committer(start_ts)) => {
                let is_commit = matches!(sender, Sender::Committer(_));
                if let Some(stall) = features.stall(start_ts, is_commit) {
                    sleep(stall).await;
                    features.count(TransactionEffect::Stall);
                } else if let Some(stall) = features.short_stall() {
                    sleep(stall).await;
                }
                features.late(Some(start_ts))
            }
        };
        if self.uses(TransactionOption::Tidb) {
            request.context().set_request_origin(RequestOrigin::TiDb);
        }
        if self.has(TransactionOption::Deadlines) {
            let short = (!request.context().is_retry_request).then(|| features.short_deadline());
            let deadline = short.flatten().unwrap_or(options.rpc_timeout);
            request.context().max_execution_duration_ms = deadline.as_millis() as u64;
        }
        let Context { stale_read: is_stale, replica_read: is_replica_read, .. } =
            *request.context();
        let only_followers = is_replica_read && client.options.replica_read != ReadFrom::Any;
        let is_for_any = is_stale || is_replica_read;
        let peer = if is_for_any { client.replica(route, only_followers) } else { route.leader };
        // A leader serves a stale read as an ordinary one when its safe timestamp is too old.
        let counts = peer.id != route.leader.id || is_stale && route.region.peers.len() == 1;
        client.replica_read_counts().sent += u64::from(counts);
        let ask = async |connection: Connection, region: proto::kvrpcpb::Context| {
            let context = request.context();
            (context.region_id, context.region_epoch) = (region.region_id, region.region_epoch);
            (context.peer, context.api_version) = (region.peer, region.api_version);
            let send = |request| -> BoxFuture<'static, _> {
                self.recorded(request, |request| {
                    unary::call::<C, C::Answer>(connection, C::PATH, request)
                })
            };
            let sending = match self.client.logger.get() {
                Some(logger) => logger.around(peer.store_id, request, send),
                None => send(request),
            };
            let Some(late) = late else { return sending.await };
            // As on a real network, the sender cannot tell what became of the request: it times
            // out and retries. The request keeps its store and its region's epoch.
            let features = Arc::clone(features);
            tokio::spawn(async move {
                sleep(late.delay).await;
                if let Ok(Ok(mut response)) = timeout(LATE_RESPONSE_WITHIN, sending).await
                    && C::region_error(&mut response).is_none()
                {
                    features.count(TransactionEffect::LateRequest);
                }
            });
            pending().await
        };
        let refusal = |answer: &mut C::Answer| {
            let error = C::region_error(answer)?;
            if error.server_is_busy.as_ref().is_some_and(|it| it.reason.contains("deadline")) {
                self.uses(TransactionOption::Deadlines);
            }
            Some(Refusal::Region(Box::new(error)))
        };
        let attempt = client.attempt_over(peer, is_replica_read, route, &self.log, ask, refusal);
        let within = late.map_or(options.rpc_timeout, |late| late.timeout);
        if let Ok(answered) = timeout(within, attempt).await {
            client.replica_read_counts().served += u64::from(counts && answered.is_ok());
            return answered.map_err(|error| error.cause);
        }
        // A store that does not answer may no longer be the leader.
        client.regions().forget(route.region.id);
        Err(Cause::Deadline)
    }
}
