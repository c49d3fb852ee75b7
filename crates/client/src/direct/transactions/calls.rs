//! Transactional calls: each goes to the regions that hold its keys, and comes again until a store
//! answers.
//!
//! In: keys, and a request for those of one region. Out: the answers. Every transactional request
//! may come twice without harm, unlike raw writes. Nothing here ends by itself: the caller has a
//! deadline.

use super::DirectTransactions;
use crate::{
    attempts::AttemptLog,
    direct::{Connection, Refusal, Route, StoreClient},
};
use futures::future::{BoxFuture, join_all};
use histories::Key;
use proto::{errorpb, keys, kvrpcpb, kvrpcpb::Context};
use std::time::Duration;
use tokio::time::{sleep, timeout};

/// The first wait before a request comes again, and the longest.
const WAIT_MIN: Duration = Duration::from_millis(10);
const WAIT_MAX: Duration = Duration::from_millis(200);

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

    /// The request's own context.
    fn context(&self) -> Option<&Context>;

    /// Takes the reason that the request was not served; `None` if it was.
    fn region_error(answer: &mut Self::Answer) -> Option<errorpb::Error>;
}

macro_rules! calls {
    ($($method:ident: $request:ident -> $answer:ident;)*) => {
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
    kv_get: GetRequest -> GetResponse;
    kv_batch_get: BatchGetRequest -> BatchGetResponse;
    kv_scan: ScanRequest -> ScanResponse;
    kv_prewrite: PrewriteRequest -> PrewriteResponse;
    kv_commit: CommitRequest -> CommitResponse;
    kv_batch_rollback: BatchRollbackRequest -> BatchRollbackResponse;
    kv_pessimistic_lock: PessimisticLockRequest -> PessimisticLockResponse;
    kv_pessimistic_rollback: PessimisticRollbackRequest -> PessimisticRollbackResponse;
    kv_check_txn_status: CheckTxnStatusRequest -> CheckTxnStatusResponse;
    kv_check_secondary_locks: CheckSecondaryLocksRequest -> CheckSecondaryLocksResponse;
    kv_resolve_lock: ResolveLockRequest -> ResolveLockResponse;
    kv_scan_lock: ScanLockRequest -> ScanLockResponse;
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
        let is_stale = request.context().is_some_and(|context| context.stale_read);
        let peer = if is_stale { self.client.replica(route, false) } else { route.leader };
        // A leader serves a stale read as an ordinary one when its safe timestamp is too old.
        let counts = is_stale && (peer.id != route.leader.id || route.region.peers.len() == 1);
        self.client.replica_read_counts().sent += u64::from(counts);
        let ask = async |store, region| request.send(store, region).await;
        let refusal = |answer: &mut C::Answer| {
            C::region_error(answer).map(|error| Refusal::Region(Box::new(error)))
        };
        let attempt = self.client.attempt_at(peer, false, route, log, ask, refusal);
        if let Ok(answered) = timeout(self.options.rpc_timeout, attempt).await {
            self.client.replica_read_counts().served += u64::from(counts && answered.is_ok());
            return answered.ok();
        }
        // A store that does not answer may no longer be the leader.
        self.client.regions().forget(route.region.id);
        None
    }
}
