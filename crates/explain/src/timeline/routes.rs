//! Finds the clients that still send their requests to a resumed leader.
//!
//! A client caches a region's leader until a request fails. So if a request waited for a paused
//! store and then succeeded, the client's next requests go to that store too.

use crate::timeline::{Event, Kind, Operation, Outcome, series::Series, units::MS};
use std::collections::BTreeMap;

/// A request that was open for this long before a resume was waiting for the paused store.
const WAITED_NS: u64 = 20 * MS;
/// A resumed store responds to the waiting requests within this time.
const BACKLOG_NS: u64 = 250 * MS;

/// Returns true if a request with these times waited for a store's resume.
pub(crate) fn waited_for(resume_ns: u64, (begin_ns, end_ns): (u64, u64)) -> bool {
    resume_ns.saturating_sub(begin_ns) >= WAITED_NS
        && end_ns.checked_sub(resume_ns).is_some_and(|it| it <= BACKLOG_NS)
}

/// Returns false for an operation that [`Routes::observe`] ignores, whenever stores were resumed.
pub(crate) fn may_change_route(operation: &Operation) -> bool {
    let took_ns = operation.finish_ns.unwrap_or(0).saturating_sub(operation.invoke_ns);
    operation.outcome != Outcome::Ok || took_ns >= WAITED_NS
}

#[derive(Debug, Clone, Default, PartialEq)]
pub(crate) struct Routes {
    /// For each client, the times of its last request that waited, unless one has failed since.
    waits: BTreeMap<i64, Series<Option<(u64, u64)>>>,
    resumes: Vec<u64>,
}

impl Routes {
    pub fn of(operations: &[Operation], events: &[Event]) -> Self {
        let resumes = events.iter().filter(|it| it.kind == Kind::Resumed).map(|it| it.at_ns);
        let mut routes = Self { resumes: resumes.collect(), ..Self::default() };
        for operation in operations {
            routes.observe(operation);
        }
        routes
    }

    /// Takes a client's next operation.
    pub fn observe(&mut self, operation: &Operation) {
        let Operation { client, invoke_ns, finish_ns: Some(end_ns), .. } = *operation else {
            return;
        };
        let Self { waits, resumes } = self;
        if operation.outcome != Outcome::Ok {
            waits.entry(client).and_modify(|it| it.set(end_ns, None));
        } else if end_ns.saturating_sub(invoke_ns) >= WAITED_NS
            && let [.., resume_ns] = resumes[..resumes.partition_point(|it| *it <= end_ns)]
            && waited_for(resume_ns, (invoke_ns, end_ns))
        {
            waits.entry(client).or_default().set(end_ns, Some((invoke_ns, end_ns)));
        }
    }

    /// Returns true if the operation's client has kept its route since it waited for this resume.
    pub fn is_kept(&self, operation: &Operation, resume_ns: u64) -> bool {
        let waiting =
            self.waits.get(&operation.client).and_then(|it| *it.at(operation.invoke_ns)?);
        waiting.is_some_and(|it| waited_for(resume_ns, it))
    }
}
