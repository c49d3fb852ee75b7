//! Finds the address of each RPC of tikv-client, from what its libraries report to `tracing`.
//!
//! The crate has no hook for this. Three facts about its libraries give the address:
//!
//! - A tonic channel is one worker task. The sender of an RPC asks for the current span, and the
//!   worker enters that span to send the RPC. So a new span for each RPC shows its channel.
//! - hyper reports the host and the port that a task dials.
//! - A task that has dialed sends its next RPC through the new channel.
//!
//! If an upgrade changes one of these, no store is recorded, and a test of the clients fails.

use parking_lot::Mutex;
use std::{collections::HashMap, fmt, sync::Arc};
use tokio::{sync::OnceCell, task, time::Instant};
use tracing_core::{
    Callsite, Dispatch, Event, Field, Interest, Kind, Level, Metadata, Subscriber,
    span::{Attributes, Current, Id, Record},
};

/// The channels of one client of the crate, by their worker tasks.
pub(super) type Channels = Mutex<HashMap<task::Id, Arc<Channel>>>;

/// The RPCs of one call to stores and to PD, in the order in which they began.
pub(super) type RpcLog = Mutex<Vec<Rpc>>;

/// A connection to a server.
pub(super) struct Channel {
    /// Its `host:port`.
    pub address: String,
    /// The store at that address, once PD has been asked.
    pub store: OnceCell<Option<u64>>,
}

/// A request to a server.
#[derive(Clone)]
pub(super) struct Rpc {
    pub begun: Instant,
    /// The worker of its channel, once that has taken it.
    pub worker: Option<task::Id>,
    span: Id,
    /// The address that its task had just dialed.
    dialed: Option<String>,
}

/// The subscriber of a thread that runs one call at a time.
pub(super) struct RpcTracer {
    /// The program's subscriber, which still gets its events.
    outer: Dispatch,
    state: Mutex<State>,
}

#[derive(Default)]
struct State {
    spans: u64,
    dialed: HashMap<task::Id, String>,
    channels: Arc<Channels>,
    log: Arc<RpcLog>,
}

impl RpcTracer {
    pub fn new(outer: Dispatch) -> Self {
        Self { outer, state: Mutex::default() }
    }

    pub fn begin_call(&self, channels: Arc<Channels>, log: Arc<RpcLog>) {
        let mut state = self.state.lock();
        state.dialed.clear();
        state.channels = channels;
        state.log = log;
    }

    /// Whether the last call was of the client that has these channels.
    pub fn last_served(&self, channels: &Arc<Channels>) -> bool {
        Arc::ptr_eq(&self.state.lock().channels, channels)
    }
}

impl Subscriber for RpcTracer {
    fn enabled(&self, metadata: &Metadata<'_>) -> bool {
        metadata.is_event() && (is_of_connector(metadata) || self.outer.enabled(metadata))
    }

    fn event(&self, event: &Event<'_>) {
        if is_of_connector(event.metadata()) {
            event.record(&mut |_: &Field, message: &dyn fmt::Debug| {
                if let Some(address) = dialed_address(&format!("{message:?}"))
                    && let Some(task) = task::try_id()
                {
                    self.state.lock().dialed.insert(task, address);
                }
            });
        }
        if self.outer.enabled(event.metadata()) {
            self.outer.event(event);
        }
    }

    fn current_span(&self) -> Current {
        let mut state = self.state.lock();
        state.spans += 1;
        let span = Id::from_u64(state.spans);
        let dialed = task::try_id().and_then(|task| state.dialed.remove(&task));
        let rpc = Rpc { begun: Instant::now(), worker: None, span: span.clone(), dialed };
        state.log.lock().push(rpc);
        Current::new(span, &RPC)
    }

    fn enter(&self, span: &Id) {
        let state = self.state.lock();
        let mut log = state.log.lock();
        let Some(rpc) = log.iter_mut().rfind(|rpc| rpc.span == *span) else { return };
        rpc.worker = task::try_id();
        if let Some((worker, address)) = rpc.worker.zip(rpc.dialed.take()) {
            let channel = Channel { address, store: OnceCell::new() };
            state.channels.lock().entry(worker).or_insert(Arc::new(channel));
        }
    }

    fn new_span(&self, _: &Attributes<'_>) -> Id {
        Id::from_u64(u64::MAX)
    }

    fn exit(&self, _: &Id) {}

    fn record(&self, _: &Id, _: &Record<'_>) {}

    fn record_follows_from(&self, _: &Id, _: &Id) {}
}

fn is_of_connector(metadata: &Metadata<'_>) -> bool {
    metadata.target() == "hyper::client::connect::http"
}

/// Reads `Http::connect; scheme=Some("http"), host=Some("a"), port=Some(Port(20160))`.
fn dialed_address(message: &str) -> Option<String> {
    let (_, rest) = message.strip_prefix("Http::connect;")?.split_once("host=Some(\"")?;
    let (host, port) = rest.split_once("\"), port=Some(Port(")?;
    Some(format!("{host}:{}", port.strip_suffix("))")?))
}

/// A span needs a place in the source.
struct RpcCallsite;

static RPC: Metadata<'static> = tracing_core::metadata! {
    name: "rpc",
    target: module_path!(),
    level: Level::TRACE,
    fields: &[],
    callsite: &RpcCallsite,
    kind: Kind::SPAN,
};

impl Callsite for RpcCallsite {
    fn set_interest(&self, _: Interest) {}

    fn metadata(&self) -> &Metadata<'_> {
        &RPC
    }
}
