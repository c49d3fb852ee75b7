//! Answers the requests of one call of a client library: with the errors of its step, and otherwise
//! with the responses of the real servers. It records which errors took effect.

use crate::testbeds::{
    gate::{Call, no_pd_leader},
    programs::proxy::Backend,
    stores::decoded,
};
use bytes::Bytes;
use episodes::forge;
use parking_lot::Mutex;
use plan::episodes::{episode::Fate, raw::Errors};
use prost::Message;
use proto::kvrpcpb::Context;
use std::sync::Arc;
use tokio::sync::Notify;
use tonic::Status;

/// A library may retry for as long as it is refused, so the refusals end after this many.
const REFUSALS_MAX: u32 = 300;
/// A call with more requests, including those to PD, would never end.
const REQUESTS_MAX: u32 = 5 * REFUSALS_MAX;

pub(super) struct Injector {
    backend: Arc<Backend>,
    errors: Errors,
    /// The id of the region whose requests meet the fates.
    region: u64,
    state: Mutex<State>,
    /// Notified when the library has sent too many requests.
    pub(super) runaway: Notify,
}

#[derive(Default)]
struct State {
    /// The number of fates that requests have reached.
    reached: usize,
    /// The fate of all further requests.
    lasting: Option<Fate>,
    met: Errors,
    requests: u32,
    refusals: u32,
    /// A failure of the real servers.
    trouble: Option<Status>,
}

/// The field that all raw requests have.
#[derive(Message)]
struct ContextOnly {
    #[prost(message, optional, tag = "1")]
    context: Option<Context>,
}

impl Injector {
    pub(super) fn new(backend: Arc<Backend>, errors: Errors, region: u64) -> Self {
        Self { backend, errors, region, state: Mutex::default(), runaway: Notify::new() }
    }

    /// Returns the errors that took effect, or the failure of a real server.
    pub(super) fn finish(&self) -> Result<Errors, Status> {
        let State { met, trouble, .. } = std::mem::take(&mut *self.state.lock());
        trouble.map_or(Ok(met), Err)
    }

    pub(super) async fn respond(&self, call: Call) -> Result<Bytes, Status> {
        if !self.admits_request() {
            self.runaway.notify_one();
            return std::future::pending().await;
        }
        let Some(method) = call.path.strip_prefix("/tikvpb.Tikv/") else {
            if call.asks_for_route() && self.refuses_route() {
                return Err(no_pd_leader());
            }
            return self.forward(call).await;
        };
        let context = decoded::<ContextOnly>(call.message.clone())?.context.unwrap_or_default();
        let fate = if context.region_id == self.region { self.next_fate() } else { None };
        let Some(fate) = fate else { return self.forward(call).await };
        let response = match fate.error() {
            Some(error) => match forge::response(method, &call.message, error) {
                Some(response) => Ok(response),
                None => return self.forward(call).await,
            },
            None => Err(Status::deadline_exceeded("timed out")),
        };
        self.note(fate);
        if matches!(fate, Fate::ResponseLost | Fate::FailsLate(_)) {
            self.forward(call).await?;
        }
        response
    }

    async fn forward(&self, call: Call) -> Result<Bytes, Status> {
        let response = self.backend.forward(call).await;
        response.inspect_err(|status| self.state.lock().trouble = Some(status.clone()))
    }

    fn admits_request(&self) -> bool {
        let mut state = self.state.lock();
        state.requests += 1;
        state.requests <= REQUESTS_MAX
    }

    fn next_fate(&self) -> Option<Fate> {
        let mut state = self.state.lock();
        if let Some(lasting) = state.lasting {
            state.refusals += 1;
            return (state.refusals < REFUSALS_MAX).then_some(lasting);
        }
        let fate = *self.errors.fates.get(state.reached)?;
        state.reached += 1;
        Some(fate)
    }

    fn note(&self, fate: Fate) {
        let mut state = self.state.lock();
        if state.lasting.is_none() {
            state.met.fates.push(fate);
            state.met.in_last_region = self.errors.in_last_region;
            state.lasting = matches!(fate, Fate::Refused(_)).then_some(fate);
        }
    }

    fn refuses_route(&self) -> bool {
        let mut state = self.state.lock();
        let is_due = state.reached == self.errors.fates.len() || state.lasting.is_some();
        let refuses = self.errors.pd_refuses && is_due && state.refusals < REFUSALS_MAX;
        state.refusals += u32::from(refuses);
        state.met.pd_refuses |= refuses;
        refuses
    }
}
