//! Tells whether a store is still loading its debug information.
//!
//! TiKV does that in a thread that can outlast its start by many seconds. Until then, the store
//! grows, keeps a core busy, and cannot finish a panic.

use crate::{faults::stopped_threads::threads_of, process::ProcessIdentity};
use std::time::Duration;

use nemesis::polling::poll_until;

pub(crate) const LOADED_WITHIN: Duration = Duration::from_mins(1);
pub(crate) const LOOK_EVERY: Duration = Duration::from_millis(100);
const LOADER: &str = "backtrace-load";

pub(crate) fn is_loading(store: &ProcessIdentity) -> bool {
    threads_of(store).iter().any(|it| it.0.starts_with(LOADER))
}

/// Waits for new stores, so that a run does not begin on a saturated machine. A single store takes
/// only one core.
pub(crate) async fn await_loaded(stores: &[ProcessIdentity]) {
    let are_loaded = || async { stores.len() <= 1 || !stores.iter().any(is_loading) };
    poll_until(LOADED_WITHIN, LOOK_EVERY, are_loaded).await;
}

#[cfg(test)]
mod tests {
    use super::*;
    use std::{sync::mpsc::sync_channel, thread};

    #[tokio::test(start_paused = true)]
    async fn several_stores_are_awaited_while_a_loader_runs_but_not_for_ever() {
        let waited = async |stores| {
            let own = ProcessIdentity::of(std::process::id()).expect("it runs");
            let began = tokio::time::Instant::now();
            await_loaded(&vec![own; stores]).await;
            began.elapsed().as_secs()
        };
        assert_eq!(waited(2).await, 0);
        let (sender, receiver) = sync_channel(0);
        let loader = thread::Builder::new().name("backtrace-loader".into());
        loader.spawn(move || receiver.iter().count()).expect("a thread");
        sender.send(()).expect("it has started");
        assert_eq!([waited(1).await, waited(2).await], [0, LOADED_WITHIN.as_secs()]);
    }
}
