//! Runs each call of tikv-client on a thread that has no other call, to see which RPCs are its own.
//!
//! The crate sends RPCs from tasks that it spawns, and those inherit nothing from the caller but
//! the runtime. So a *lane* is a thread with its own runtime and its own [`RpcTracer`]. The
//! connections that a call opens stay on its lane and serve other calls, so lanes never end. A
//! client returns to its last lane, because an RPC is cheapest on the thread of its connection.

use super::rpc_tracer::{Channels, RpcLog, RpcTracer};
use parking_lot::Mutex;
use std::sync::Arc;
use tokio::runtime::{Builder, Handle};
use tracing::{Dispatch, dispatcher};

/// Further concurrent calls run on their caller's runtime, and record no store.
const LANES_MAX: usize = 256;

/// Until there are so many lanes, a client starts one instead of taking that of another.
const UNSHARED_LANES: usize = 32;

static POOL: Mutex<Pool> = Mutex::new(Pool { idle: Vec::new(), started: 0 });

struct Pool {
    /// The lane that has been idle for longest comes first.
    idle: Vec<Lane>,
    started: usize,
}

struct Lane {
    runtime: Handle,
    tracer: Arc<RpcTracer>,
}

/// Runs a call, and adds its RPCs to a log. The call goes on if this future is dropped, as the
/// crate's own tasks do, and keeps its lane until it ends.
pub(super) async fn run<T: Send + 'static>(
    call: impl Future<Output = T> + Send + 'static,
    channels: &Arc<Channels>,
    log: &Arc<RpcLog>,
) -> T {
    let Some(lane) = Lane::take(channels) else { return call.await };
    lane.tracer.begin_call(channels.clone(), log.clone());
    let runtime = lane.runtime.clone();
    let task = runtime.spawn(async move {
        let result = call.await;
        POOL.lock().idle.push(lane);
        result
    });
    match task.await {
        Ok(result) => result,
        Err(error) => std::panic::resume_unwind(error.into_panic()),
    }
}

impl Lane {
    fn take(channels: &Arc<Channels>) -> Option<Self> {
        let mut pool = POOL.lock();
        let own = pool.idle.iter().rposition(|lane| lane.tracer.last_served(channels));
        let shared = (pool.started >= UNSHARED_LANES && !pool.idle.is_empty()).then_some(0);
        if let Some(index) = own.or(shared) {
            return Some(pool.idle.remove(index));
        }
        if pool.started == LANES_MAX {
            return None;
        }
        pool.started += 1;
        drop(pool);
        Self::start().inspect_err(|error| tracing::debug!(%error, "cannot start a thread")).ok()
    }

    fn start() -> std::io::Result<Self> {
        let runtime = Builder::new_current_thread().enable_all().build()?;
        let tracer = Arc::new(RpcTracer::new(dispatcher::get_default(Dispatch::clone)));
        let lane = Self { runtime: runtime.handle().clone(), tracer: tracer.clone() };
        // The runtime is never dropped, because that would panic here if the thread cannot start.
        let runtime = Box::leak(Box::new(runtime));
        std::thread::Builder::new().name("tikv-client".into()).spawn(move || {
            let serve = || runtime.block_on(std::future::pending::<()>());
            dispatcher::with_default(&Dispatch::new(tracer), serve);
        })?;
        Ok(lane)
    }
}
