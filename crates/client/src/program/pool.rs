//! The processes of a client program: one for each operation that overlaps with others.

use crate::process::abilities::RawAbilities;
use crate::process::launch::StartProgram;
use crate::process::protocol::{Handshake, Process};
use crate::process::supervisor::Supervisor;
use crate::{Cause, ClientError};
use futures::future::try_join_all;
use parking_lot::Mutex;
use std::sync::Arc;
use tokio::{
    sync::Notify,
    time::{Instant, timeout_at},
};

/// The processes without an operation, and those that are on their way.
pub(super) struct Pool {
    start: StartProgram,
    handshake: Handshake,
    state: Mutex<PoolState>,
    changed: Notify,
    pub(super) supervisor: Arc<Supervisor>,
}

#[derive(Default)]
struct PoolState {
    idle: Vec<Process>,
    starting: usize,
    waiting: usize,
    /// The reason why the last process could not be started.
    refused: Option<String>,
    /// What the processes of [`Pool::prepare`] declared.
    declared: RawAbilities,
}

impl Pool {
    pub(super) fn new(start: StartProgram, handshake: Handshake) -> Arc<Self> {
        let supervisor = Arc::new(Supervisor::new(handshake.log.clone()));
        Arc::new(Self {
            start,
            handshake,
            state: Mutex::default(),
            changed: Notify::new(),
            supervisor,
        })
    }

    /// Moves each idle process into a pool of its own.
    pub(super) fn split(&self) -> impl Iterator<Item = Arc<Self>> {
        let idle = std::mem::take(&mut self.state.lock().idle);
        idle.into_iter().map(|process| {
            Arc::new(Self {
                start: Arc::clone(&self.start),
                handshake: self.handshake.clone(),
                state: Mutex::new(PoolState {
                    declared: process.abilities.raw.clone(),
                    idle: vec![process],
                    ..PoolState::default()
                }),
                changed: Notify::new(),
                supervisor: Arc::clone(&self.supervisor),
            })
        })
    }

    pub(super) fn supports(&self, name: &str) -> bool {
        self.state.lock().declared.supports(name)
    }

    /// Starts a process for each of so many clients.
    pub(super) async fn prepare(self: &Arc<Self>, clients: usize) -> Result<(), String> {
        for process in try_join_all((0..clients).map(|_| self.take())).await? {
            self.state.lock().declared.clone_from(&process.abilities.raw);
            self.put_back(process);
        }
        Ok(())
    }

    /// Takes a process for an operation with this deadline.
    pub(super) async fn take_by(
        self: &Arc<Self>,
        deadline: Instant,
    ) -> Result<Process, ClientError> {
        let late = |_| Err("no client process was ready within the deadline".to_owned());
        let taken = timeout_at(deadline, self.take()).await.unwrap_or_else(late);
        taken.map_err(|why| ClientError::new(Cause::DeadlineBeforeSending, why))
    }

    /// Takes an idle process, or waits for a fresh one. The error is the reason why there is none.
    async fn take(self: &Arc<Self>) -> Result<Process, String> {
        let _waiting = Waiting::begin(self);
        loop {
            let changed = self.changed.notified();
            {
                let mut state = self.state.lock();
                if let Some(process) = state.idle.pop() {
                    return Ok(process);
                }
                if let Some(refused) = state.refused.take() {
                    return Err(refused);
                }
                if state.starting < state.waiting {
                    state.starting += 1;
                    tokio::spawn(Arc::clone(self).start_one());
                }
            }
            changed.await;
        }
    }

    /// Starts a process. It goes on when nobody waits any more: the next operation takes it.
    async fn start_one(self: Arc<Self>) {
        let started = Process::start((self.start)(), &self.handshake).await;
        let mut state = self.state.lock();
        state.starting -= 1;
        match started {
            Ok(process) => state.idle.push(process),
            Err(why) => state.refused = Some(why),
        }
        drop(state);
        self.changed.notify_waiters();
    }

    pub(super) fn put_back(&self, process: Process) {
        self.state.lock().idle.push(process);
        self.changed.notify_waiters();
    }
}

/// An operation that waits for a process.
struct Waiting<'a>(&'a Pool);

impl<'a> Waiting<'a> {
    fn begin(pool: &'a Pool) -> Self {
        pool.state.lock().waiting += 1;
        Self(pool)
    }
}

impl Drop for Waiting<'_> {
    fn drop(&mut self) {
        self.0.state.lock().waiting -= 1;
    }
}
