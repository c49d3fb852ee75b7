//! Requests that wait for a paused leader, from clients that have missed the election.
//!
//! The idle clients learn the leader just before it is paused. Just before it resumes, they send it
//! reads of fresh keys and the workload's own requests. It then finds these in its sockets next to
//! the messages that depose it, which clients on their own schedule achieve only by chance.

use super::{AFTER_FAILURE, Workers, request};
use crate::recording::written_key;
use client::RawKv;
use futures::future::join_all;
use histories::{ClientId, Outcome};
use std::{
    collections::BTreeSet,
    sync::{
        Arc,
        atomic::{AtomicU32, Ordering},
    },
    time::Duration,
};
use tokio::{sync::Mutex, task::JoinSet};
use workload::Generator;

/// The longest delay of a pause while the clients learn its victim.
const LEARN_WITHIN: Duration = Duration::from_secs(1);
/// The time for a request to reach the store's socket.
const ARRIVAL: Duration = Duration::from_millis(200);
/// The time in which the resumed store reads its sockets.
const WAKING: Duration = Duration::from_millis(150);
/// The workers' random streams lie below this one.
const FIRST_STREAM: u32 = 1 << 24;
pub(super) const READ_BACK_TRIES: u32 = 3;

/// The clients with old routes.
pub(crate) struct OldRoutes {
    workers: Workers,
    /// The number of concurrent requests on each idle client's connection.
    requests_each: u32,
    next_stream: AtomicU32,
    /// Each returns the ids of its clients.
    tasks: Mutex<JoinSet<Vec<ClientId>>>,
}

impl OldRoutes {
    pub fn new(workers: &Workers, requests_each: u32) -> Self {
        let (workers, next_stream) = (workers.clone(), FIRST_STREAM.into());
        Self { workers, requests_each, next_stream, tasks: Mutex::default() }
    }

    /// Reads through each connection, which corrects its route.
    pub async fn learn_leader(&self) {
        let learn = |library: &Arc<dyn RawKv>| {
            let (library, read) = (Arc::clone(library), self.generator().next_read(None));
            let mut client = self.workers.recording.client();
            async move {
                let id = client.id();
                request(&mut client, &*library, None, read, LEARN_WITHIN).await;
                id
            }
        };
        let ids = join_all(self.workers.libraries.idle.iter().map(learn)).await;
        self.tasks.lock().await.spawn(std::future::ready(ids));
    }

    /// Sends the requests, and does not wait for their responses.
    pub async fn send(&self) {
        let mut tasks = self.tasks.lock().await;
        // On a small machine, the other clients would take the CPU time that these requests need.
        let until_ns = self.workers.recording.now_ns() + (ARRIVAL + WAKING).as_nanos() as u64;
        self.workers.quiet_until_ns.store(until_ns, Ordering::Relaxed);
        let idle = &self.workers.libraries.idle;
        let count = idle.len() * self.requests_each as usize;
        for (number, library) in idle.iter().cycle().take(count).enumerate() {
            let (workers, reads_fresh) = (self.workers.clone(), 3 * number < count);
            tasks.spawn(send_one(workers, Arc::clone(library), self.generator(), reads_fresh));
        }
        drop(tasks);
        tokio::time::sleep(ARRIVAL).await;
    }

    /// Waits for the last responses.
    pub async fn finish(&self) {
        let tasks = std::mem::take(&mut *self.tasks.lock().await);
        self.workers.record_as_idle(BTreeSet::from_iter(tasks.join_all().await.concat()));
    }

    fn generator(&self) -> Generator {
        self.workers.workload.generator(self.next_stream.fetch_add(1, Ordering::Relaxed))
    }
}

async fn send_one(
    workers: Workers,
    library: Arc<dyn RawKv>,
    mut generator: Generator,
    reads_fresh: bool,
) -> Vec<ClientId> {
    let (mut client, timeout) = (workers.recording.client(), workers.idle_op_timeout);
    let mut ids = vec![client.id()];
    let first = if reads_fresh {
        let fresh = workers.recording.fresh_key(generator.between(0, u64::MAX));
        generator.next_read(fresh)
    } else {
        generator.next(client.id())
    };
    let (operation, outcome) = request(&mut client, &*library, None, first, timeout).await;
    let Some(key) = written_key(&operation).filter(|_| outcome != Outcome::Info) else {
        return ids;
    };
    // A wrong response to a write shows only if the key is read before it is overwritten.
    for _ in 0..READ_BACK_TRIES {
        ids.push(client.id());
        let (read, current) = (generator.next_read(Some(key.clone())), &*workers.libraries.busy);
        let (_, outcome) = request(&mut client, current, None, read, workers.op_timeout).await;
        if matches!(outcome, Outcome::Ok(_)) {
            break;
        }
        tokio::time::sleep(AFTER_FAILURE).await;
    }
    ids
}
