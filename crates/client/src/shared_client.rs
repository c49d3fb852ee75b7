//! A client of the crate tikv-client that many operations share, and that a fresh one replaces when
//! it is suspected.
//!
//! In: a way to connect, and the causes of errors. Out: the client in use. A connection that the
//! crate could not make, or a PD that hangs, may stick for ever: only a fresh client helps.

use crate::Cause;
use parking_lot::Mutex;
use std::sync::Arc;
use std::sync::atomic::{AtomicU32, Ordering};

/// The number of calls in a row that miss their deadline after which the client itself is suspected
/// and replaced.
const MISSED_DEADLINES_MAX: u32 = 3;

/// The client in use. It connects when it is first needed.
pub(crate) struct SharedClient<C> {
    current: Mutex<Option<Arc<C>>>,
    connecting: tokio::sync::Mutex<()>,
    missed_deadlines: AtomicU32,
}

impl<C> Default for SharedClient<C> {
    fn default() -> Self {
        Self {
            current: Mutex::default(),
            connecting: tokio::sync::Mutex::default(),
            missed_deadlines: AtomicU32::new(0),
        }
    }
}

impl<C> SharedClient<C> {
    /// The client in use, or a fresh one if there is none.
    pub(crate) async fn get<E>(
        &self,
        connect: impl Future<Output = Result<C, E>>,
    ) -> Result<Arc<C>, E> {
        if let Some(client) = &*self.current.lock() {
            return Ok(Arc::clone(client));
        }
        let _one_at_a_time = self.connecting.lock().await;
        if let Some(client) = &*self.current.lock() {
            return Ok(Arc::clone(client));
        }
        let client = Arc::new(connect.await?);
        *self.current.lock() = Some(Arc::clone(&client));
        Ok(client)
    }

    /// Takes a client out of use, unless another one took its place already.
    pub(crate) fn replace(&self, suspect: &Arc<C>) {
        let mut current = self.current.lock();
        if current.as_ref().is_some_and(|current| Arc::ptr_eq(current, suspect)) {
            *current = None;
        }
    }

    /// Takes the end of a call, and replaces the client if it may be stuck.
    pub(crate) fn ended(&self, client: &Arc<C>, cause: Option<Cause>) {
        let missed = if cause == Some(Cause::Deadline) {
            self.missed_deadlines.fetch_add(1, Ordering::Relaxed) + 1
        } else {
            self.missed_deadlines.store(0, Ordering::Relaxed);
            0
        };
        // The crate keeps the region of a leader that it cannot connect to, for ever.
        if cause == Some(Cause::NotConnected) || missed >= MISSED_DEADLINES_MAX {
            self.missed_deadlines.store(0, Ordering::Relaxed);
            self.replace(client);
        }
    }
}
