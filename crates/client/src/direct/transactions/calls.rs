//! Transactional calls: each goes to the regions that hold its keys, and comes again until a store
//! answers.
//!
//! In: keys, and a request for those of one region. Out: the answers. Every transactional request
//! may come twice without harm, unlike raw writes. Nothing here ends by itself: the caller has a
//! deadline.

use super::{DirectTransactions, features::TransactionEffect};
use crate::{
    ReadFrom,
    attempts::AttemptLog,
    direct::{Connection, Refusal, Route, StoreClient},
};
use futures::future::{BoxFuture, join_all};
use histories::Key;
use proto::{errorpb, keys, kvrpcpb, kvrpcpb::Context};
use std::{future::pending, sync::Arc, time::Duration};
use tokio::time::{sleep, timeout};

/// The first wait before a request comes again, and the longest.
const WAIT_MIN: Duration = Duration::from_millis(10);
const WAIT_MAX: Duration = Duration::from_millis(200);

/// The time for which the response to a late request is awaited, to count it.
const LATE_RESPONSE_WITHIN: Duration = Duration::from_secs(5);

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
pub(super) trait Call: Send + 'static {
    /// The answer to it.
    type Answer: Send + 'static;

    /// Sends the request to a store. The request's context keeps the fields that are not about the
    /// region.
    fn send(
        self,
        store: StoreClient<Connection>,
        region: Context,
    ) -> BoxFuture<'static, Result<Self::Answer, tonic::Status>>;

    fn sender(&self) -> Sender;

    /// The request's own context.
    fn context(&self) -> Option<&Context>;

    /// Takes the reason that the request was not served; `None` if it was.
    fn region_error(answer: &mut Self::Answer) -> Option<errorpb::Error>;
}

macro_rules! calls {
    ($($method:ident: $request:ident -> $answer:ident, $sender:ident $(($start_ts:ident))?;)*) => {
        $(impl Call for kvrpcpb::$request {
            type Answer = kvrpcpb::$answer;

            fn send(
                mut self,
                mut store: StoreClient<Connection>,
                region: Context,
            ) -> BoxFuture<'static, Result<Self::Answer, tonic::Status>> {
                let own = self.context.take().unwrap_or_default();
                self.context = Some(Context {
                    resolved_locks: own.resolved_locks,
                    is_retry_request: own.is_retry_request,
                    stale_read: own.stale_read,
                    ..region
                });
                Box::pin(async move { store.$method(self).await.map(tonic::Response::into_inner) })
            }

            fn sender(&self) -> Sender {
                Sender::$sender$((self.$start_ts))?
            }

            fn context(&self) -> Option<&Context> {
                self.context.as_ref()
            }

            fn region_error(answer: &mut Self::Answer) -> Option<errorpb::Error> {
                answer.region_error.take()
            }
        })*
    };
}

calls! {
    kv_get: GetRequest -> GetResponse, Reader;
    kv_batch_get: BatchGetRequest -> BatchGetResponse, Reader;
    kv_scan: ScanRequest -> ScanResponse, Reader;
    kv_scan_lock: ScanLockRequest -> ScanLockResponse, Reader;
    kv_pessimistic_lock: PessimisticLockRequest -> PessimisticLockResponse, Writer(start_version);
    kv_prewrite: PrewriteRequest -> PrewriteResponse, Writer(start_version);
    kv_commit: CommitRequest -> CommitResponse, Committer(start_version);
    kv_txn_heart_beat: TxnHeartBeatRequest -> TxnHeartBeatResponse, Resolver;
    kv_batch_rollback: BatchRollbackRequest -> BatchRollbackResponse, Resolver;
    kv_pessimistic_rollback: PessimisticRollbackRequest -> PessimisticRollbackResponse, Resolver;
    kv_check_txn_status: CheckTxnStatusRequest -> CheckTxnStatusResponse, Resolver;
    kv_check_secondary_locks: CheckSecondaryLocksRequest -> CheckSecondaryLocksResponse, Resolver;
    kv_resolve_lock: ResolveLockRequest -> ResolveLockResponse, Resolver;
}

/// Waits longer each time.
#[derive(Debug, Default)]
pub(super) struct Backoff(u32);

impl Backoff {
    pub(super) async fn wait(&mut self) {
        sleep(WAIT_MAX.min(WAIT_MIN * 2_u32.pow(self.0))).await;
        self.0 = (self.0 + 1).min(8);
    }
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

    /// Sends each region its part of the keys, once. Returns the parts with their answers; `None`
    /// if there was none.
    pub(super) async fn ask_once<C: Call>(
        &self,
        keys: &[Key],
        log: &AttemptLog,
        request: impl Fn(&[Key]) -> C,
    ) -> Vec<(Vec<Key>, Option<C::Answer>)> {
        let located: Vec<(Key, &Key)> = keys.iter().map(|key| (keys::encoded(key), key)).collect();
        let Ok(parts) = self.client.split(&located, |(encoded, _)| encoded).await else {
            return vec![(keys.to_vec(), None)];
        };
        let calls = parts.into_iter().map(|(route, part)| {
            let part: Vec<Key> = part.into_iter().map(|(_, key)| (*key).clone()).collect();
            let request = request(&part);
            async move { (part, self.call(&route, log, request).await) }
        });
        join_all(calls).await
    }

    /// Sends each region its part of the keys until all have answered.
    pub(super) async fn ask_all<C: Call>(
        &self,
        keys: Vec<Key>,
        log: &AttemptLog,
        request: impl Fn(&[Key]) -> C,
    ) -> Vec<(Vec<Key>, C::Answer)> {
        let (mut answers, mut waiting, mut backoff) = (Vec::new(), keys, Backoff::default());
        loop {
            for (part, answer) in self.ask_once(&std::mem::take(&mut waiting), log, &request).await
            {
                match answer {
                    Some(answer) => answers.push((part, answer)),
                    None => waiting.extend(part),
                }
            }
            if waiting.is_empty() {
                return answers;
            }
            backoff.wait().await;
        }
    }

    /// Sends a request about one key until its region answers.
    pub(super) async fn ask<C: Call + Clone>(
        &self,
        key: &Key,
        log: &AttemptLog,
        request: &C,
    ) -> C::Answer {
        let mut backoff = Backoff::default();
        loop {
            let answers = self.ask_once(std::slice::from_ref(key), log, |_| request.clone()).await;
            if let Some(answer) = answers.into_iter().find_map(|(_, answer)| answer) {
                return answer;
            }
            backoff.wait().await;
        }
    }

    pub(super) async fn call<C: Call>(
        &self,
        route: &Route,
        log: &AttemptLog,
        request: C,
    ) -> Option<C::Answer> {
        let late = match request.sender() {
            Sender::Reader => None,
            Sender::Resolver => self.features.late(None),
            sender @ (Sender::Writer(start_ts) | Sender::Committer(start_ts)) => {
                let is_commit = matches!(sender, Sender::Committer(_));
                if let Some(stall) = self.features.stall(start_ts, is_commit) {
                    sleep(stall).await;
                    self.features.count(TransactionEffect::Stall);
                } else if let Some(stall) = self.features.short_stall() {
                    sleep(stall).await;
                }
                self.features.late(Some(start_ts))
            }
        };
        let (is_stale, is_replica_read) =
            request.context().map_or((false, false), |it| (it.stale_read, it.replica_read));
        let only_followers =
            is_replica_read && self.client.options.replica_read == ReadFrom::Follower;
        let is_for_any = is_stale || is_replica_read;
        let peer =
            if is_for_any { self.client.replica(route, only_followers) } else { route.leader };
        // A leader serves a stale read as an ordinary one when its safe timestamp is too old.
        let counts = peer.id != route.leader.id || is_stale && route.region.peers.len() == 1;
        self.client.replica_read_counts().sent += u64::from(counts);
        let ask = async |store, region| {
            let sending = request.send(store, region);
            let Some(late) = late else { return sending.await };
            // As on a real network, the sender cannot tell what became of the request: it times
            // out and retries. The request keeps its store and its region's epoch.
            let features = Arc::clone(&self.features);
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
            C::region_error(answer).map(|error| Refusal::Region(Box::new(error)))
        };
        let attempt = self.client.attempt_at(peer, is_replica_read, route, log, ask, refusal);
        let within = late.map_or(self.options.rpc_timeout, |late| late.timeout);
        if let Ok(answered) = timeout(within, attempt).await {
            self.client.replica_read_counts().served += u64::from(counts && answered.is_ok());
            return answered.ok();
        }
        // A store that does not answer may no longer be the leader.
        self.client.regions().forget(route.region.id);
        None
    }
}
