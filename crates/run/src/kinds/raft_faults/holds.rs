//! Holds a store's threads at a failpoint, or stalls them, while an episode goes on.
//!
//! - A store has one hold at a time, so that a paused thread is that hold's.
//! - A task of its own ends each hold: when asked, when its [`Hold`] is dropped, or after
//!   `HELD_MAX`. No step that blocks can prolong it.
//! - No hold is active while a store shuts down or starts.

use crate::testbeds::raft::Traffic;
use futures::future::BoxFuture;
use nemesis::Pool;
use parking_lot::Mutex;
use std::{collections::BTreeMap, sync::Arc, time::Duration};
use targets::under_test::UnderTest;
use tokio::{
    sync::{Notify, OwnedMutexGuard, watch},
    time::timeout,
};

/// All ranges share the threads. This allows an election and a few operators, and is far below the
/// time after which TiKV exits because of a hung disk.
const HELD_MAX: Duration = Duration::from_secs(6);

/// Completes when a thread waits at the failpoint.
type Hit = BoxFuture<'static, ()>;

/// Stores with failpoints.
pub(super) trait Stores: Send + Sync {
    /// Returns `None` if the point was certainly not set.
    fn pause<'a>(&'a self, store: u64, point: &'a str) -> BoxFuture<'a, Option<Hit>>;
    fn release<'a>(&'a self, store: u64, point: &'a str) -> BoxFuture<'a, ()>;
}

impl Stores for UnderTest {
    fn pause<'a>(&'a self, store: u64, point: &'a str) -> BoxFuture<'a, Option<Hit>> {
        self.pause_at_failpoint(store, point)
    }

    fn release<'a>(&'a self, store: u64, point: &'a str) -> BoxFuture<'a, ()> {
        self.release_failpoint(store, point)
    }
}

/// The holds of all ranges.
pub(super) struct Holds {
    stores: Arc<dyn Stores>,
    traffic: Arc<Traffic>,
    slots: Mutex<BTreeMap<u64, Slot>>,
}

/// The latest hold of a store.
#[derive(Default)]
struct Slot {
    /// Locked until it is released.
    turn: Arc<tokio::sync::Mutex<()>>,
    point: String,
    end: Arc<Notify>,
}

/// One hold, which ends when this is dropped.
pub(super) struct Hold {
    /// Closed after the release.
    phase: watch::Receiver<Phase>,
    end: Arc<Notify>,
}

#[derive(PartialEq, Eq)]
enum Phase {
    Requested,
    Set,
    Hit,
}

impl Holds {
    pub fn new(stores: Arc<dyn Stores>, traffic: Arc<Traffic>) -> Self {
        Self { stores, traffic, slots: Mutex::default() }
    }

    /// Sets the failpoint, unless the store has a hold already or is unavailable.
    pub async fn begin(&self, store: u64, point: &str) -> Option<Hold> {
        let mut hold = self.spawn(store, point.to_owned())?;
        hold.phase.wait_for(|it| *it != Phase::Requested).await.ok()?;
        Some(hold)
    }

    /// Returns true if a hold may be using the point. Other actions for it would end that hold.
    pub fn uses(&self, point: &str) -> bool {
        self.slots.lock().values().any(|it| it.point == point && it.turn.try_lock().is_err())
    }

    /// Ends a store's hold, and allows no other while the result lives.
    pub async fn exclude(&self, store: u64) -> OwnedMutexGuard<()> {
        let turn = {
            let mut slots = self.slots.lock();
            let slot = slots.entry(store).or_default();
            slot.end.notify_one();
            Arc::clone(&slot.turn)
        };
        turn.lock_owned().await
    }

    /// Stalls a pool for at most this long, unless the store has a hold already or lacks the pool.
    pub async fn stall(
        &self,
        target: Arc<UnderTest>,
        victim: (u64, Pool),
        length: Duration,
    ) -> Option<Hold> {
        let (hold, phase, turn) = self.reserve(victim.0, "")?;
        let (traffic, end) = (Arc::clone(&self.traffic), Arc::clone(&hold.end));
        // No fault of a schedule has this number.
        let number = usize::MAX - victim.0 as usize;
        target.stall(number, victim, length.as_millis() as u64).await.ok()?;
        phase.send_replace(Phase::Hit);
        tokio::spawn(async move {
            let _kept = (phase, turn);
            let _ = timeout(length.min(HELD_MAX), end.notified()).await;
            target.end_stall(number).await.inspect(|_| traffic.count("stalls"));
        });
        Some(hold)
    }

    fn reserve(
        &self,
        store: u64,
        point: &str,
    ) -> Option<(Hold, watch::Sender<Phase>, OwnedMutexGuard<()>)> {
        let mut slots = self.slots.lock();
        let slot = slots.entry(store).or_default();
        let turn = Arc::clone(&slot.turn).try_lock_owned().ok()?;
        (slot.point, slot.end) = (point.into(), Arc::default());
        let phase = watch::Sender::new(Phase::Requested);
        Some((Hold { phase: phase.subscribe(), end: Arc::clone(&slot.end) }, phase, turn))
    }

    fn spawn(&self, store: u64, point: String) -> Option<Hold> {
        let (hold, phase, turn) = self.reserve(store, &point)?;
        let (stores, traffic) = (Arc::clone(&self.stores), Arc::clone(&self.traffic));
        let end = Arc::clone(&hold.end);
        tokio::spawn(async move {
            let _turn = turn;
            let Some(hit) = stores.pause(store, &point).await else { return };
            traffic.count("hold attempts");
            phase.send_replace(Phase::Set);
            let count = async {
                hit.await;
                traffic.count("holds");
                phase.send_replace(Phase::Hit);
                std::future::pending::<()>().await;
            };
            tokio::select! {
                biased;
                () = count => {}
                _ = timeout(HELD_MAX, end.notified()) => {}
            }
            stores.release(store, &point).await;
        });
        Some(hold)
    }
}

impl Hold {
    /// Waits until a thread is held, or the hold is over.
    pub async fn hit(&mut self) {
        let _ = self.phase.wait_for(|it| *it == Phase::Hit).await;
    }

    /// Ends the hold, and waits until the threads are released.
    pub async fn release(mut self) {
        self.end.notify_one();
        while self.phase.changed().await.is_ok() {}
    }
}

impl Drop for Hold {
    fn drop(&mut self) {
        self.end.notify_one();
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use futures::{
        FutureExt,
        future::{pending, ready},
    };
    use tokio::time::Instant;

    /// Has the number of points that are set. Only `hot` is ever hit, and store 9 is down.
    struct Fake(watch::Sender<u32>);

    impl Stores for Fake {
        fn pause<'a>(&'a self, store: u64, point: &'a str) -> BoxFuture<'a, Option<Hit>> {
            let hit = (store != 9).then(|| {
                self.0.send_modify(|set| *set += 1);
                if point == "hot" { ready(()).boxed() } else { pending().boxed() }
            });
            ready(hit).boxed()
        }

        fn release<'a>(&'a self, _: u64, _: &'a str) -> BoxFuture<'a, ()> {
            async { self.0.send_modify(|set| *set -= 1) }.boxed()
        }
    }

    fn holds() -> (Holds, watch::Receiver<u32>) {
        let (sender, set) = watch::channel(0);
        (Holds::new(Arc::new(Fake(sender)), Arc::new(Traffic::new(1))), set)
    }

    #[tokio::test(start_paused = true)]
    async fn a_hold_counts_only_if_it_is_hit() {
        let (holds, set) = holds();
        assert!(holds.begin(9, "hot").await.is_none());
        for point in ["hot", "cold"] {
            let mut hold = holds.begin(1, point).await.expect("a free store");
            assert!(holds.uses(point) && holds.begin(1, "hot").await.is_none());
            hold.hit().await;
            hold.release().await;
            assert_eq!((*set.borrow(), holds.uses(point)), (0, false));
        }
        let counts = holds.traffic.counts();
        assert_eq!((counts["hold attempts"], counts["holds"]), (2, 1));
    }

    #[tokio::test(start_paused = true)]
    async fn a_hold_ends_when_it_is_dropped_or_its_time_is_over() {
        let (holds, mut set) = holds();
        for (is_kept, lasts) in [(false, Duration::ZERO), (true, HELD_MAX)] {
            let began = Instant::now();
            let _kept = holds.begin(1, "hot").await.filter(|_| is_kept);
            set.wait_for(|set| *set == 0).await.expect("the stores");
            assert_eq!(began.elapsed().as_secs(), lasts.as_secs());
        }
    }

    #[tokio::test(start_paused = true)]
    async fn a_restart_ends_and_prevents_the_holds_of_its_store() {
        let ((holds, set), began) = (holds(), Instant::now());
        let _kept = (holds.begin(1, "hot").await, holds.begin(2, "hot").await);
        let excluded = holds.exclude(1).await;
        assert_eq!((*set.borrow(), began.elapsed()), (1, Duration::ZERO));
        assert!(holds.begin(1, "hot").await.is_none());
        drop(excluded);
        assert!(holds.begin(1, "hot").await.is_some());
    }
}
