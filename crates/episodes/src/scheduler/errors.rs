//! Responds to calls with injected errors.
//!
//! The trace has such an error only as the fate of its call, so the checks see no response that a
//! store did not send. Refused retries are answered as they come, and leave no event.

use super::Scheduler;
use crate::{
    errors::{PdCall, StoreError},
    forge,
    testbed::{CallId, Trouble},
    trace::Request,
};

/// An outage ends after this many retries. That is more than client-go makes.
const RETRIES_OF_PROGRAMS: u32 = 600;
/// The model never gives up, and its clock runs on while it retries.
const RETRIES_OF_MODEL: u32 = 3;

/// A request whose retries are refused.
#[derive(Debug)]
pub(super) struct Outage {
    client: usize,
    request: Request,
    error: StoreError,
    retries_left: u32,
}

impl Scheduler<'_> {
    pub(super) fn respond_with(&mut self, id: CallId, error: StoreError) -> Result<(), Trouble> {
        let (method, message) = &self.encoded[&id];
        let impossible = || Trouble::Other(format!("{method} cannot get {}", error.name()));
        let response = forge::response(method, message, error).ok_or_else(impossible)?;
        self.bed.respond(id, Some(response));
        Ok(())
    }

    pub(super) fn begin_outage(&mut self, client: usize, request: Request, error: StoreError) {
        let retries_left = self.retries_max();
        self.outages.push(Outage { client, request, error, retries_left });
    }

    /// Refuses the requests at the gate that meet an outage. Returns true if there was one.
    pub(super) fn refuse_retries(&mut self) -> Result<bool, Trouble> {
        let mut refused = Vec::new();
        self.state.pending.retain(|call| {
            let Some(request) = &call.request else { return true };
            let outage = self.outages.iter_mut().find(|outage| {
                outage.client == call.client
                    && outage.retries_left > 0
                    && request.repeats(&outage.request)
            });
            let Some(outage) = outage else { return true };
            outage.retries_left -= 1;
            refused.push((call.id, outage.error));
            false
        });
        refused.iter().try_for_each(|(id, error)| self.respond_with(*id, *error))?;
        Ok(!refused.is_empty())
    }

    pub(super) fn refuse_at_pd(
        &mut self,
        client: usize,
        call: PdCall,
        with_retries: bool,
    ) -> Result<(), Trouble> {
        let retries = if with_retries { self.retries_max() } else { 0 };
        self.bed.refuse(client as u8, call, 1 + retries);
        self.settle()
    }

    fn retries_max(&self) -> u32 {
        if self.bed.abilities().has_client_program { RETRIES_OF_PROGRAMS } else { RETRIES_OF_MODEL }
    }
}
