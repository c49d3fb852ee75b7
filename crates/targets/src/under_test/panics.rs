//! Waits for a panic that has begun, so that a run does not end before its store does.
//!
//! TiKV logs a panic only after it has resolved the backtrace, which can take seconds. Its other
//! threads go on serving meanwhile. The only sign from outside is a thread that never sleeps.

use super::UnderTest;
use crate::process::ProcessIdentity;
use futures::{FutureExt, future::BoxFuture};
use procfs::process::Process;
use std::{collections::BTreeSet, time::Duration};
use tokio::time::{sleep, timeout};

/// Other work, such as a compaction, can also keep a thread busy.
const WAIT_MAX: Duration = Duration::from_secs(20);
const LOOK_EVERY: Duration = Duration::from_millis(50);
/// A panicking thread may first wait for the one that loads TiKV's symbols, and last for the logger.
const HANDOVERS: usize = 3;

impl UnderTest {
    /// Waits until no real store on this machine can be in the middle of a panic.
    pub fn await_panics(&self) -> BoxFuture<'_, ()> {
        let stores = self.real_stores_here();
        async move {
            if !stores.is_empty() {
                await_rest(|| stores.iter().flat_map(|it| busy_threads(it.pid)).collect()).await;
            }
        }
        .boxed()
    }

    pub(super) fn real_stores_here(&self) -> Vec<ProcessIdentity> {
        if self.is_embedded() {
            return Vec::new();
        }
        self.places.lock().values().filter_map(|place| place.process.clone()).collect()
    }
}

/// Waits until each busy thread has been seen asleep, and then each that has taken over from it.
async fn await_rest(busy_now: impl Fn() -> BTreeSet<i32>) {
    let rest = async {
        for _ in 0..=HANDOVERS {
            let mut busy = busy_now();
            sleep(LOOK_EVERY).await;
            while !busy.is_empty() {
                busy = &busy & &busy_now();
                sleep(LOOK_EVERY).await;
            }
        }
    };
    let _ = timeout(WAIT_MAX, rest).await;
}

/// Returns the threads of a process that run, or wait for a core or the disk.
fn busy_threads(pid: u32) -> impl Iterator<Item = i32> {
    let threads = Process::new(pid.cast_signed()).and_then(|it| it.tasks());
    let stats = threads.into_iter().flatten().flatten().filter_map(|it| it.stat().ok());
    stats.filter(|it| matches!(it.state, 'R' | 'D')).map(|it| it.pid)
}

#[cfg(test)]
mod tests {
    use super::*;
    use tokio::time::Instant;

    /// Returns the seconds waited for the thread that is busy at each millisecond.
    async fn waited(busy_at: fn(i32) -> Option<i32>) -> u64 {
        let began = Instant::now();
        let now_ms = || i32::try_from(began.elapsed().as_millis()).expect("a short time");
        await_rest(|| busy_at(now_ms()).into_iter().collect()).await;
        began.elapsed().as_secs()
    }

    #[tokio::test(start_paused = true)]
    async fn only_a_thread_that_never_sleeps_delays_the_end() {
        assert_eq!(waited(|_| None).await, 0);
        assert_eq!(waited(Some).await, 0, "threads take turns");
        assert_eq!(waited(|ms| (ms < 8_000).then_some(ms / 5_000)).await, 8, "symbols, then panic");
        assert_eq!(waited(|_| Some(1)).await, WAIT_MAX.as_secs());
    }

    #[test]
    fn the_thread_that_looks_is_busy() {
        let own = std::fs::read_link("/proc/thread-self").expect("a link");
        assert!(busy_threads(std::process::id()).any(|it| own.ends_with(it.to_string())));
    }
}
