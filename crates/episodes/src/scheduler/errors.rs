//! Responds to calls with injected errors.
//!
//! The trace has such an error only as the fate of its call, so the checks see no response that a
//! store did not send. Refused retries are answered as they come, and leave no event.

use super::Scheduler;
use crate::{
    episode::Fate,
    errors::{PdCall, RequestKind, StoreError},
    forge,
    testbed::{CallId, Trouble},
    trace::{Method, Request, Trace, Ts},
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

/// Returns the kind of a request after the calls so far, which may have done its work.
pub(super) fn kind_after(trace: &Trace, request: &Request) -> RequestKind {
    let does_its_work = |earlier: &Request| {
        let has_resolved =
            earlier.method == Method::ResolveLock && earlier.is_about(request.ts(Ts::Start));
        has_resolved || request.repeats(earlier)
    };
    let is_done = || trace.calls().any(|(_, call)| call.is_ok() && does_its_work(&call.request));
    match RequestKind::of(request.method) {
        RequestKind::Write if is_done() => RequestKind::IdleWrite,
        kind => kind,
    }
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
                    && Fate::Refused(outage.error)
                        .is_possible(kind_after(&self.state.trace, request))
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

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::{Value, json};

    fn commit(key: &str) -> Value {
        json!({"method": "Commit", "keys": [{"key": key}], "ts": {"start_ts": 1, "commit_ts": 3}})
    }

    #[test]
    fn a_commit_whose_work_is_done_cannot_meet_a_full_disk_or_a_merge() {
        let resolve =
            json!({"method": "ResolveLock", "keys": [], "ts": {}, "transactions": [[1, 3]]});
        let retry: Request = serde_json::from_value(commit("a")).expect("a request");
        for (earlier, response, writes) in [
            (commit("a"), json!({}), false),
            (resolve, json!({}), false),
            (commit("a"), Value::Null, true),
            (commit("b"), json!({}), true),
        ] {
            let call = json!({"call": {"client": 0, "request": earlier, "response": response}});
            let trace = json!({
                "clients": [], "events": [call], "records": {}, "tracked": {}, "ended_ts": 9,
            });
            let kind = kind_after(&serde_json::from_value(trace).expect("a trace"), &retry);
            for error in [StoreError::DiskFull, StoreError::ProposalInMergingMode] {
                assert_eq!(Fate::Fails(error).is_possible(kind), writes, "{call}");
            }
            assert!(Fate::Fails(StoreError::NotLeader).is_possible(kind));
        }
    }
}
