//! Records every request for a pessimistic lock, and every release of a lock.
//!
//! A lock request stays open after its transaction has given up, because only then can a wait that
//! never ends be told from an impatient client.

use super::calls::Call;
use crate::logs::waits::WaitLog;
use futures::{FutureExt, future::BoxFuture};
use histories::{Key, jsonl::Text};
use proto::kvrpcpb::{
    BatchRollbackRequest, BatchRollbackResponse, CommitRequest, CommitResponse,
    PessimisticLockKeyResultType, PessimisticLockRequest, PessimisticLockResponse,
    PessimisticLockWakeUpMode, PessimisticRollbackRequest, PessimisticRollbackResponse,
    PrewriteRequest, PrewriteResponse, WaitForEntry,
};
use std::{any::Any, sync::Arc, time::Duration};
use tokio::time::timeout;
use tonic::Status;
use transactions::evidence::{Edge, KEPT_OPEN_MS, Release, Sent, Wait, WaitEnd};

type Sending<T> = BoxFuture<'static, Result<T, Status>>;

/// One library's access to the log.
#[derive(Debug, Clone)]
pub(super) struct Logger {
    log: Arc<WaitLog>,
    library: u32,
}

impl Logger {
    pub(crate) fn new(log: &Arc<WaitLog>) -> Self {
        let libraries = &mut log.state.lock().libraries;
        *libraries += 1;
        Self { log: Arc::clone(log), library: *libraries }
    }

    /// Returns `send(request)`, which is also recorded if it takes or releases locks.
    pub(super) fn around<C: Call>(
        &self,
        store: u64,
        request: C,
        send: impl FnOnce(C) -> Sending<C::Answer>,
    ) -> Sending<C::Answer> {
        let (log, origin) =
            (Arc::clone(&self.log), Sent { library: self.library, store, ..Sent::default() });
        if let Some(wait) = wait_of(&request, &origin) {
            let sending = send(request);
            let kept_open = async move {
                let number = log.open(wait);
                let response = timeout(Duration::from_millis(KEPT_OPEN_MS), sending).await;
                log.close(
                    number,
                    response.as_ref().map_or(WaitEnd::Open, |it| end_of(it.as_ref().ok())),
                );
                response.unwrap_or_else(|_| Err(Status::deadline_exceeded("no response")))
            };
            // A late request is sent only when it is first polled.
            return async { tokio::spawn(kept_open).await.map_err(|_| Status::cancelled(""))? }
                .boxed();
        }
        let Some(mut release) = release_of(&request, &origin) else { return send(request) };
        let sending = send(request);
        Box::pin(async move {
            release.request.sent_ns = (log.now_ns)();
            let response = sending.await?;
            if has_released(&response) {
                release.request.ended_ns = (log.now_ns)();
                log.state.lock().ended.releases.push(release);
            }
            Ok(response)
        })
    }
}

fn texts<'a>(keys: impl IntoIterator<Item = &'a Key>) -> Vec<Text> {
    keys.into_iter().cloned().map(Text).collect()
}

fn wait_of(request: &dyn Any, sent: &Sent) -> Option<Wait> {
    let it: &PessimisticLockRequest = request.downcast_ref()?;
    let keys = texts(it.mutations.iter().map(|it| &it.key));
    Some(Wait {
        request: Sent { start_ts: it.start_version, keys, ..sent.clone() },
        timeout_ms: it.wait_timeout.try_into().unwrap_or(0),
        is_fair: it.wake_up_mode() == PessimisticLockWakeUpMode::WakeUpModeForceLock,
        end: WaitEnd::Open,
    })
}

fn end_of(response: Option<&impl Any>) -> WaitEnd {
    let response =
        response.and_then(|it| (it as &dyn Any).downcast_ref::<PessimisticLockResponse>());
    let Some(it) = response.filter(|it| it.region_error.is_none()) else { return WaitEnd::Failed };
    let Some(error) = it.errors.first() else {
        let has_failed = it
            .results
            .iter()
            .any(|it| it.r#type() == PessimisticLockKeyResultType::LockResultFailed);
        return if has_failed { WaitEnd::Refused } else { WaitEnd::Granted };
    };
    if let Some(deadlock) = &error.deadlock {
        let edge = |it: &WaitForEntry| Edge {
            waiter: it.txn,
            holder: it.wait_for_txn,
            key: Text(it.key.clone()),
        };
        return WaitEnd::Deadlock(deadlock.wait_chain.iter().map(edge).collect());
    }
    error.locked.as_ref().map_or(WaitEnd::Refused, |lock| WaitEnd::Locked {
        key: Text(lock.key.clone()),
        holder: lock.lock_version,
        for_update_ts: super::locks::is_pessimistic(lock).then_some(lock.lock_for_update_ts),
    })
}

fn release_of(request: &dyn Any, sent: &Sent) -> Option<Release> {
    let release = |start_ts, keys, for_update_ts| Release {
        request: Sent { start_ts, keys, ..sent.clone() },
        for_update_ts,
    };
    if let Some(it) = request.downcast_ref::<PessimisticRollbackRequest>() {
        Some(release(it.start_version, texts(&it.keys), Some(it.for_update_ts)))
    } else if let Some(it) = request.downcast_ref::<CommitRequest>() {
        Some(release(it.start_version, texts(&it.keys), None))
    } else if let Some(it) = request.downcast_ref::<BatchRollbackRequest>() {
        Some(release(it.start_version, texts(&it.keys), None))
    } else {
        let it = request.downcast_ref::<PrewriteRequest>().filter(|it| it.try_one_pc)?;
        Some(release(it.start_version, texts(it.mutations.iter().map(|it| &it.key)), None))
    }
}

fn has_released(response: &dyn Any) -> bool {
    if let Some(it) = response.downcast_ref::<PessimisticRollbackResponse>() {
        it.region_error.is_none() && it.errors.is_empty()
    } else if let Some(it) = response.downcast_ref::<CommitResponse>() {
        it.region_error.is_none() && it.error.is_none()
    } else if let Some(it) = response.downcast_ref::<BatchRollbackResponse>() {
        it.region_error.is_none() && it.error.is_none()
    } else {
        response.downcast_ref::<PrewriteResponse>().is_some_and(|it| it.one_pc_commit_ts != 0)
    }
}
