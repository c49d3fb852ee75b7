//! Records the clients' requests for locks, and watches each store's lock manager.
//!
//! A lock manager has hung if it does not list its waiters while the store keeps responding on the
//! same connection. No fault has that effect, and such a store never recovers, so the run then ends.

use super::observer::{Observer, Step};
use crate::stage::{session::Session, transaction_features};
use client::{DirectClient, WaitLog};
use futures::{
    FutureExt, StreamExt,
    future::{BoxFuture, Either, join, join_all, ok, select},
    stream::FuturesUnordered,
};
use parking_lot::Mutex;
use std::{collections::BTreeSet, convert::Infallible, sync::Arc, time::Duration};
use tokio::time::{sleep, timeout};
use transactions::{
    TransactionOption,
    evidence::{Hang, LockRecord},
};

const RECORDED_EVERY: Duration = Duration::from_millis(250);
const ASKED_EVERY: Duration = Duration::from_millis(500);
const LISTED_EVERY: Duration = Duration::from_secs(2);
const PROMPT: Duration = Duration::from_secs(1);
/// A lock manager has hung once its store has given this many prompt responses without it.
const RESPONSES: u32 = 20;
/// A store that responds to nothing is left to the liveness checks.
const LAST_LOOK_WITHIN: Duration = Duration::from_secs(20);

pub(super) struct LockWaits<'a> {
    session: &'a Session<'a>,
    log: Arc<WaitLog>,
    client: DirectClient,
    /// The stores that PD has listed so far.
    stores: Mutex<BTreeSet<u64>>,
}

impl<'a> LockWaits<'a> {
    /// Begins to record, if the plan has short waits.
    pub fn begin(session: &'a Session<'a>) -> Option<Self> {
        let Session { stage, recording, workers, .. } = *session;
        let options = transaction_features::options(stage.plan, &stage.cluster.builds());
        options.get(&TransactionOption::ShortWaits)?;
        let clock = recording.clock();
        let log = WaitLog::new(move || clock.now_ns());
        for library in workers.libraries.lone.iter().chain([&workers.libraries.busy]) {
            library.log_waits(&log);
        }
        Some(Self { session, log, client: stage.direct_library(), stores: Mutex::default() })
    }

    /// Returns the stores that PD lists for the first time, or none if it does not respond.
    async fn new_stores(&self) -> Vec<u64> {
        let listed = self.session.stage.cluster.pd().tikv_stores().await.unwrap_or_default();
        let mut known = self.stores.lock();
        listed.iter().map(|store| store.id).filter(|id| known.insert(*id)).collect()
    }

    /// Watches each store from the time at which PD lists it.
    async fn watch_stores(&self) -> Infallible {
        let (mut watches, mut delay) = (FuturesUnordered::new(), Duration::ZERO);
        loop {
            let listing = sleep(delay).then(|()| self.new_stores()).boxed();
            // The watches never end, so this only keeps them running during the listing.
            let new_stores = match select(listing, watches.next()).await {
                Either::Left((stores, _)) => stores,
                Either::Right((_, listing)) => listing.await,
            };
            for store in new_stores {
                watches.push(self.watch(store).boxed());
            }
            delay = LISTED_EVERY;
        }
    }

    async fn watch(&self, store: u64) -> Infallible {
        loop {
            self.look_at(store).await;
            sleep(ASKED_EVERY).await;
        }
    }

    /// Asks a store for its waiters once, and records its hang if it has one.
    #[expect(clippy::disallowed_methods, reason = "only real runs do this")]
    async fn look_at(&self, store: u64) {
        let Session { recording, hung, .. } = self.session;
        let since_ns = recording.now_ns();
        let responds_otherwise = async {
            let mut responses = 0;
            while responses < RESPONSES {
                sleep(ASKED_EVERY).await;
                let response = timeout(PROMPT, self.client.store_safe_ts(store)).await;
                match response {
                    Ok(Ok(_)) => responses += 1,
                    // The next request would take another connection.
                    Ok(Err(_)) => return false,
                    Err(_) => {}
                }
            }
            true
        };
        let has_hung = tokio::select! {
            _ = self.client.list_waiters(store) => false,
            it = responds_otherwise => it,
        };
        if has_hung && hung.borrow().is_none() {
            let hang = Hang { store, since_ns, until_ns: recording.now_ns(), responses: RESPONSES };
            recording.note(&LockRecord { hang: Some(hang), ..self.log.take() });
            hung.send_replace(Some(store));
        }
    }
}

impl<'a> Observer<'a> for LockWaits<'a> {
    fn background(&self) -> BoxFuture<'_, Infallible> {
        let record = async {
            loop {
                sleep(RECORDED_EVERY).await;
                let record = self.log.take();
                if !record.waits.is_empty() || !record.releases.is_empty() {
                    self.session.recording.note(&record);
                }
            }
        };
        join(record, self.watch_stores()).map(|it| it.0).boxed()
    }

    /// A hang in the last seconds of the workload must not pass on to the next run.
    fn settled(&self, _is_whole: bool) -> BoxFuture<'_, ()> {
        let last_look = async {
            if self.session.hung.borrow().is_some() {
                return;
            }
            self.new_stores().await;
            let looks: Vec<_> =
                self.stores.lock().iter().map(|store| self.look_at(*store)).collect();
            join_all(looks).await;
        };
        timeout(LAST_LOOK_WITHIN, last_look).map(drop).boxed()
    }

    fn finish(self: Box<Self>) -> Step<'a> {
        let unwatched = self.stores.lock().is_empty().then(|| "PD never listed the stores".into());
        self.session.recording.note(&LockRecord { unwatched, ..self.log.take_last() });
        ok(()).boxed()
    }
}
