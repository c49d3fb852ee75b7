//! Lets a test replace the transport to all hosts, and the clock of their callers, on its threads.

use std::{
    cell::RefCell,
    sync::Arc,
    time::{Duration, Instant},
};

pub trait SimulatedHosts: Send + Sync {
    fn call(&self, host: &str, words: &[&str]) -> Result<String, String>;
    fn now(&self) -> Instant;
    fn sleep(&self, length: Duration);
}

thread_local! {
    static CURRENT: RefCell<Option<Arc<dyn SimulatedHosts>>> = const { RefCell::new(None) };
}

pub fn current() -> Option<Arc<dyn SimulatedHosts>> {
    CURRENT.with_borrow(Clone::clone)
}

pub fn use_on_this_thread(hosts: Arc<dyn SimulatedHosts>) {
    CURRENT.set(Some(hosts));
}
