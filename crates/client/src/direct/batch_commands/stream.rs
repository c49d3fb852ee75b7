//! The `BatchCommands` stream of one connection.
//!
//! In: encoded commands. Out: the response with each command's id, or the stream's error.
//!
//! - A command is written at most once. After a failure, the next command opens a new stream.
//! - A command whose caller has gone is not written; a response whose caller has gone is dropped.
//! - A written command may have been applied whatever the stream's error says, so it fails with
//!   `Unavailable`, whose outcome is unknown. Only commands that were never written get the original
//!   error, such as a refused connection.

use super::{BatchCounts, wire::Batch};
use crate::direct::{ANSWER_BYTES_MAX, Connection};
use bytes::Bytes;
use http::uri::PathAndQuery;
use parking_lot::Mutex;
use std::{
    collections::{BTreeMap, VecDeque},
    convert::Infallible,
    sync::{Arc, atomic::Ordering},
    time::Duration,
};
use tokio::{
    sync::{Notify, oneshot},
    task::AbortHandle,
};
use tonic::{Request, Status, client::Grpc};
use tonic_prost::ProstCodec;

/// The most commands in one message: client-go's default.
const COMMANDS_MAX: usize = 128;
/// A message of this size takes no further command.
const MESSAGE_BYTES_FULL: usize = 4 << 20;
/// The largest message of responses. Each of them has the limit of a unary response.
const RESPONSES_BYTES_MAX: usize = 8 * ANSWER_BYTES_MAX;
/// The wait for more commands, as client-go has under load. TiKV merges reads only within a message.
const BATCH_WAIT: Duration = Duration::from_millis(1);
/// The wait while this many commands are in flight. TiKV merges reads only if a message has five
/// commands and its read pool a queue, and a slow store's callers do not come that close together.
const BUSY_WAIT: Duration = Duration::from_millis(25);
const BUSY_FROM: usize = 12;

type Caller = oneshot::Sender<Result<Bytes, Status>>;

/// Sends the commands of all callers of a connection over one stream.
pub(super) struct Multiplexer {
    connection: Connection,
    counts: Arc<BatchCounts>,
    open: Mutex<Option<OpenStream>>,
}

/// A stream and the task that drives it. Both end when this is dropped.
struct OpenStream {
    stream: Arc<Stream>,
    task: AbortHandle,
}

struct Stream {
    state: Mutex<State>,
    changed: Notify,
    counts: Arc<BatchCounts>,
}

#[derive(Default)]
struct State {
    queued: VecDeque<(Bytes, Caller)>,
    written: BTreeMap<u64, Caller>,
    last_id: u64,
    is_closed: bool,
}

impl Multiplexer {
    pub(super) fn new(connection: Connection, counts: Arc<BatchCounts>) -> Self {
        Self { connection, counts, open: Mutex::default() }
    }

    /// Sends a command and waits for its response, without a deadline.
    pub(super) async fn send(&self, command: Bytes) -> Result<Bytes, Status> {
        let (caller, response) = oneshot::channel();
        self.enqueue((command, caller));
        response.await.unwrap_or_else(|_| Err(Status::unavailable("BatchCommands was dropped")))
    }

    fn enqueue(&self, entry: (Bytes, Caller)) {
        let mut open = self.open.lock();
        if let Some(OpenStream { stream, .. }) = &*open {
            let mut state = stream.state.lock();
            if !state.is_closed {
                // Bounds the queue while a paused store reads nothing.
                state.queued.retain(|(_, caller)| !caller.is_closed());
                state.queued.push_back(entry);
                stream.changed.notify_one();
                return;
            }
        }
        let stream = Arc::new(Stream {
            state: Mutex::new(State { queued: [entry].into(), ..State::default() }),
            changed: Notify::new(),
            counts: Arc::clone(&self.counts),
        });
        let (driven, connection) = (Arc::clone(&stream), self.connection.clone());
        let task = tokio::spawn(async move {
            let Err(status) = Arc::clone(&driven).exchange(connection).await;
            driven.close(&status);
        });
        *open = Some(OpenStream { stream, task: task.abort_handle() });
    }
}

impl Drop for OpenStream {
    fn drop(&mut self) {
        self.stream.close(&Status::cancelled("the client closed the stream"));
        self.task.abort();
    }
}

impl Stream {
    /// Writes messages and delivers responses until the stream fails.
    async fn exchange(self: Arc<Self>, connection: Connection) -> Result<Infallible, Status> {
        let messages = futures::stream::unfold(Arc::clone(&self), |stream| async move {
            Some((stream.next_message().await?, stream))
        });
        let mut grpc = Grpc::new(connection).max_decoding_message_size(RESPONSES_BYTES_MAX);
        grpc.ready().await.map_err(|error| Status::from_error(error.into()))?;
        let path = PathAndQuery::from_static("/tikvpb.Tikv/BatchCommands");
        let codec = ProstCodec::<Batch, Batch>::default();
        let mut responses = grpc.streaming(Request::new(messages), path, codec).await?.into_inner();
        while let Some(batch) = responses.message().await? {
            self.deliver(batch)?;
        }
        Err(Status::unavailable("the store closed the stream"))
    }

    /// Waits for commands. The connection asks only when it is established and can write.
    async fn next_message(&self) -> Option<Batch> {
        while !self.state.lock().is_closed {
            if self.state.lock().queued.is_empty() {
                self.changed.notified().await;
                continue;
            }
            let is_busy = self.state.lock().written.len() >= BUSY_FROM;
            tokio::time::sleep(if is_busy { BUSY_WAIT } else { BATCH_WAIT }).await;
            let batch = self.state.lock().take_batch();
            if !batch.ids.is_empty() {
                self.counts.requests.fetch_add(batch.ids.len() as u64, Ordering::Relaxed);
                return Some(batch);
            }
        }
        None
    }

    fn deliver(&self, batch: Batch) -> Result<(), Status> {
        if batch.ids.len() != batch.commands.len() {
            return Err(Status::internal("a message has different numbers of ids and responses"));
        }
        let mut state = self.state.lock();
        for (id, response) in batch.ids.into_iter().zip(batch.commands) {
            if let Some(caller) = state.written.remove(&id).filter(|it| !it.is_closed()) {
                self.counts.responses.fetch_add(1, Ordering::Relaxed);
                let _ = caller.send(Ok(response));
            }
        }
        Ok(())
    }

    fn close(&self, status: &Status) {
        let closed = State { is_closed: true, ..State::default() };
        let State { queued, written, .. } = std::mem::replace(&mut *self.state.lock(), closed);
        self.changed.notify_one();
        for (_, caller) in queued {
            let _ = caller.send(Err(status.clone()));
        }
        let message = format!("BatchCommands failed: {:?}: {}", status.code(), status.message());
        for caller in written.into_values() {
            let _ = caller.send(Err(Status::unavailable(&message)));
        }
    }
}

impl State {
    /// Moves queued commands into a message. From here on they count as written.
    fn take_batch(&mut self) -> Batch {
        // TiKV never responds to some failed commands.
        self.written.retain(|_, caller| !caller.is_closed());
        let (mut batch, mut bytes) = (Batch::default(), 0);
        while batch.ids.len() < COMMANDS_MAX && bytes < MESSAGE_BYTES_FULL {
            let Some((command, caller)) = self.queued.pop_front() else { break };
            if !caller.is_closed() {
                self.last_id += 1;
                self.written.insert(self.last_id, caller);
                bytes += command.len();
                batch.ids.push(self.last_id);
                batch.commands.push(command);
            }
        }
        batch
    }
}
