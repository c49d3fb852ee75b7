//! Pessimistic locks that wait for another transaction's lock to go, and deadlocks among them.
//!
//! In: requests that met a lock. Out: the same requests once the lock is gone, or the lock when the
//! time is over. As in TiKV a request waits a second at most, and the client then asks again. TiKV
//! finds every circle of waiting transactions, this store only those whose members all wait here.

use proto::kvrpcpb::PessimisticLockResponse;

use crate::store::node::{
    effects::Shared,
    peer::Peer,
    requests::{StoreRequest, StoreResponse},
    transactions::{errors, keys, pending::LockWait},
};

/// TiKV's `pessimistic-txn.wait-for-lock-timeout`.
const WAIT_MS_MAX: u64 = 1_000;

impl Peer {
    /// Lets a request wait if it asks for a pessimistic lock, met another one, and may wait.
    /// Returns its answer otherwise.
    pub(super) fn wait_for_lock(
        &mut self,
        id: u64,
        request: &StoreRequest,
        response: StoreResponse,
        shared: &mut Shared,
    ) -> Option<StoreResponse> {
        let StoreRequest::PessimisticLock(locking) = request else { return Some(response) };
        let StoreResponse::PessimisticLock(answer) = &response else { return Some(response) };
        let Some(lock) = answer.errors.first().and_then(|error| error.locked.clone()) else {
            return Some(response);
        };
        let wait_ms = match locking.wait_timeout {
            ..0 => return Some(response),
            0 => WAIT_MS_MAX,
            ms => WAIT_MS_MAX.min(ms as u64),
        };
        let waiter_ts = locking.start_version;
        let mut holder = Some(lock.lock_version);
        while let Some(ts) = holder {
            if ts == waiter_ts {
                let error = errors::deadlock(lock.lock_version, lock.key);
                let refused =
                    PessimisticLockResponse { errors: vec![*error], ..Default::default() };
                return Some(StoreResponse::PessimisticLock(refused));
            }
            holder = shared.waits_for.get(&ts).copied();
        }
        shared.waits_for.insert(waiter_ts, lock.lock_version);
        let until_ms = shared.now.monotonic_ms + wait_ms;
        let request = request.clone();
        self.transactions.waits.push(LockWait { id, request, waiter_ts, lock, until_ms });
        None
    }

    /// Tries again those requests that waited for a lock on this encoded key, which is gone.
    pub(in super::super) fn wake_waits(&mut self, key: &[u8], shared: &mut Shared) {
        let waited_for = |wait: &mut LockWait| keys::encoded(&wait.lock.key) == key;
        let woken: Vec<_> = self.transactions.waits.extract_if(.., waited_for).collect();
        for wait in woken {
            shared.waits_for.remove(&wait.waiter_ts);
            self.take_up_command(wait.id, wait.request, shared);
            self.transactions.has_news = true;
        }
    }

    /// Answers the requests that have waited long enough, or all.
    pub(in super::super) fn end_waits(&mut self, all: bool, shared: &mut Shared) {
        let now_ms = shared.now.monotonic_ms;
        let is_over = |wait: &mut LockWait| all || wait.until_ms <= now_ms;
        let over: Vec<_> = self.transactions.waits.extract_if(.., is_over).collect();
        for LockWait { id, waiter_ts, lock, .. } in over {
            shared.waits_for.remove(&waiter_ts);
            let error = proto::kvrpcpb::KeyError { locked: Some(lock), ..Default::default() };
            let answer = PessimisticLockResponse { errors: vec![error], ..Default::default() };
            shared.reply(id, StoreResponse::PessimisticLock(answer));
        }
    }
}
