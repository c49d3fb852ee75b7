//! The requests for pessimistic locks and the releases of locks, until the run records them.

use std::{collections::BTreeMap, fmt, sync::Arc};

use parking_lot::Mutex;
use transactions::evidence::{LockRecord, Wait, WaitEnd};

/// The requests of a run's libraries that the history does not have yet.
pub struct WaitLog {
    pub(crate) now_ns: Box<dyn Fn() -> u64 + Send + Sync>,
    pub(crate) state: Mutex<State>,
}

#[derive(Default)]
pub(crate) struct State {
    pub(crate) ended: LockRecord,
    pub(crate) open: BTreeMap<u64, Wait>,
    requests: u64,
    pub(crate) libraries: u32,
}

impl fmt::Debug for WaitLog {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("WaitLog")
    }
}

impl WaitLog {
    /// A log on the history's clock.
    pub fn new(now_ns: impl Fn() -> u64 + Send + Sync + 'static) -> Arc<Self> {
        Arc::new(Self { now_ns: Box::new(now_ns), state: Mutex::default() })
    }

    /// Takes the requests that have ended.
    pub fn take(&self) -> LockRecord {
        std::mem::take(&mut self.state.lock().ended)
    }

    /// Takes the open requests too.
    pub fn take_last(&self) -> LockRecord {
        let State { ended, open, .. } = &mut *self.state.lock();
        for (_, mut wait) in std::mem::take(open) {
            wait.request.ended_ns = (self.now_ns)();
            ended.waits.push(wait);
        }
        LockRecord { is_last: true, ..std::mem::take(ended) }
    }

    pub(crate) fn open(&self, mut wait: Wait) -> u64 {
        let State { open, requests, .. } = &mut *self.state.lock();
        wait.request.sent_ns = (self.now_ns)();
        *requests += 1;
        open.insert(*requests, wait);
        *requests
    }

    pub(crate) fn close(&self, number: u64, end: WaitEnd) {
        let State { ended, open, .. } = &mut *self.state.lock();
        if let Some(mut wait) = open.remove(&number) {
            wait.request.ended_ns = (self.now_ns)();
            ended.waits.push(Wait { end, ..wait });
        }
    }
}
