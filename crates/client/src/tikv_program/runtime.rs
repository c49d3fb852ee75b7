//! A runtime on which backoffs take no time, while sockets work as usual.
//!
//! Several of tikv-client's backoffs cannot be configured. So the clock is paused, and jumps over
//! the longest of them whenever the runtime is about to wait.

use std::{
    io,
    sync::{
        Arc,
        atomic::{AtomicU32, Ordering},
        mpsc::{Sender, channel},
    },
    time::Duration,
};
use tokio::{
    runtime::{Builder, Runtime},
    sync::Notify,
};

/// The crate's longest backoff.
const JUMP: Duration = Duration::from_secs(10);
/// A response that arrives during one jump can begin a backoff, which the next one ends.
const JUMPS_PER_WAIT: u32 = 2;

pub(super) struct HurriedRuntime {
    /// Dropping it ends a blocking task, for which the runtime waits when it is dropped.
    _release: Sender<()>,
    runtime: Runtime,
}

impl HurriedRuntime {
    pub(super) fn new() -> io::Result<Self> {
        let is_idle = Arc::new(Notify::new());
        let wake = Arc::clone(&is_idle);
        let parks = AtomicU32::new(0);
        let before_park = move || {
            if parks.fetch_add(1, Ordering::Relaxed) % (JUMPS_PER_WAIT + 1) < JUMPS_PER_WAIT {
                wake.notify_one();
            }
        };
        let mut builder = Builder::new_current_thread();
        let runtime =
            builder.enable_all().start_paused(true).on_thread_park(before_park).build()?;
        // While a blocking task runs, a paused clock does not run ahead to the next timeout.
        let (release, released) = channel();
        runtime.spawn_blocking(move || released.recv());
        runtime.spawn(async move {
            loop {
                is_idle.notified().await;
                tokio::time::advance(JUMP).await;
            }
        });
        Ok(Self { _release: release, runtime })
    }

    pub(super) fn block_on<T>(&self, work: impl Future<Output = T>) -> T {
        self.runtime.block_on(work)
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use tokio::{
        sync::oneshot,
        time::{Instant, sleep, timeout},
    };

    #[test]
    fn a_backoff_ends_but_a_call_that_waits_does_not_time_out() {
        let (sender, response) = oneshot::channel();
        let (ask, asked) = channel();
        let server = move || asked.recv().map(|()| sender.send(7));
        std::thread::Builder::new().spawn(server).expect("a thread");
        HurriedRuntime::new().expect("a runtime").block_on(async {
            let began = Instant::now();
            sleep(Duration::from_millis(500)).await;
            assert_eq!(began.elapsed(), JUMP);
            ask.send(()).expect("the server waits");
            assert_eq!(timeout(super::super::NEVER, response).await, Ok(Ok(7)));
        });
    }
}
