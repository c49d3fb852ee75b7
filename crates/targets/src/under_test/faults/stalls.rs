//! Stalls: one thread pool of a store that the tester started is stopped.

use crate::{
    faults::stopped_threads::{StoppedThreads, threads_of},
    under_test::{UnderTest, active_faults::Stall, failed},
};
use nemesis::{NetworkPlace, Pool, StoreId, TargetError};
use rand::{RngExt, SeedableRng, rngs::StdRng, seq::SliceRandom};
use std::sync::Arc;
use tokio::task::spawn_blocking;

/// A stall of background work lets its threads enter or leave at most this many system calls. That
/// covers the first task after they wake up.
const CALL_STEPS_MAX: u32 = 12;

impl UnderTest {
    /// Returns the pools that can be stalled, or why there are none. The stores must be serving.
    pub fn stallable_pools(&self) -> Result<Vec<Pool>, String> {
        let find = || {
            if !self.supports(nemesis::Capability::Threads) {
                return Err("the tester did not start these stores".into());
            }
            let stores = self.places.lock().clone().into_values().filter_map(|it| it.process);
            let threads = stores.map(|it| threads_of(&it)).find(|it| !it.is_empty());
            let first = |pool: &Pool| threads.iter().flatten().find(|it| pool.has_thread(&it.0));
            let (_, thread) = Pool::ALL.iter().find_map(first).ok_or(
                "the stores have no thread with a known name; a wrapper script must end with exec",
            )?;
            StoppedThreads::try_on(*thread)?;
            Ok(Pool::ALL.into_iter().filter(|it| first(it).is_some()).collect())
        };
        self.stalls.pools.get_or_init(find).clone()
    }

    /// Stalls a pool until [`Self::end_stall`] is called with this number. It has no effect on a
    /// pool that is stalled already.
    ///
    /// Background threads mostly sleep, so a stop at a random time seldom meets them at work. For
    /// two seeds of three, they run on until one of their next system calls.
    pub async fn stall(
        &self,
        fault: usize,
        (store, pool): (StoreId, Pool),
        seed: u64,
    ) -> Result<(), TargetError> {
        self.stallable_pools().map_err(failed)?;
        let process = self.own.process(NetworkPlace::Store(store)).map_err(failed)?;
        let active = Arc::clone(&self.stalls.active);
        let stop = move || {
            let all = threads_of(&process).into_iter().filter(|it| pool.has_thread(&it.0));
            let (mut threads, name) = (all.map(|it| it.1).collect::<Vec<_>>(), pool.name());
            let size = threads.len();
            let mut random = StdRng::seed_from_u64(seed);
            if pool == Pool::Grpc {
                threads.shuffle(&mut random);
                threads.truncate(size.div_ceil(2));
            }
            let subject = match threads.len() {
                0 => return Err(format!("store-{store} has no {name} thread")),
                some if some < size => format!("{some} of its {size} {name} threads"),
                1 => format!("its {name} thread"),
                _ => format!("its {size} {name} threads"),
            };
            let mut active = active.lock();
            if active.values().all(|it| it.victim != (store, pool)) {
                let why = |error| format!("cannot stop {subject}: {error}");
                let awaits_call = pool.is_background() && random.random_ratio(2, 3);
                let steps = if awaits_call { random.random_range(1..=CALL_STEPS_MAX) } else { 0 };
                let threads = StoppedThreads::stop_after(threads, steps).map_err(why)?;
                active.insert(fault, Stall { victim: (store, pool), threads, subject });
            }
            Ok(())
        };
        spawn_blocking(stop).await.map_err(failed)?.map_err(failed)
    }

    pub(crate) fn is_stall(&self, fault: usize) -> bool {
        self.stalls.active.lock().contains_key(&fault)
    }

    /// Returns true if a stall has stopped a thread in the middle of its work.
    pub fn stalls_work(&self) -> bool {
        self.stalls.active.lock().values().any(|it| it.threads.interrupts_work())
    }

    /// Ends a stall. Returns its effect in words, if the threads were seen to stop.
    pub async fn end_stall(&self, fault: usize) -> Option<String> {
        let Stall { threads, subject, .. } = self.stalls.active.lock().remove(&fault)?;
        let time = spawn_blocking(|| threads.release()).await.ok()??;
        Some(format!("{subject} stopped for {} ms", time.as_millis()))
    }

    pub(crate) fn end_all_stalls(&self) {
        self.stalls.active.lock().clear();
    }
}
