//! Finds the causes of the known bugs of range deletes and open bounds.

use super::{
    case::Case,
    locks::{done, prewritten},
    scope::Scope,
};
use crate::trace::{Flag, Method};

pub(super) fn deletes_a_tracked_lock(case: &Case<'_>) -> Vec<Scope> {
    let Some((_, deleted)) = case.trace.range_delete() else { return Vec::new() };
    let locks = prewritten(case.trace).into_iter().filter(|lock| {
        let mut before = case.trace.records.get(&lock.key.key).into_iter().flatten();
        deleted.keys.contains(&lock.key.key)
            && before.any(|it| it.is_lock() && it.start_ts == lock.start_ts)
    });
    locks.map(Scope::record).collect()
}

pub(super) fn deletes_over_a_memory_lock(case: &Case<'_>) -> Vec<Scope> {
    let Some((event, _)) = case.trace.range_delete() else { return Vec::new() };
    let locks = done(case.trace, Method::PessimisticLock).into_iter();
    locks
        .filter(|it| case.may_hold(it, event))
        .map(|it| Scope::Response(event, Some(it.key.key)))
        .collect()
}

pub(super) fn deletes_without_an_end(case: &Case<'_>) -> Vec<Scope> {
    let refused = case.trace.range_delete().filter(|(_, it)| {
        it.is_open
            && it.error.as_ref().is_some_and(|it| it.contains("invalid delete range command"))
    });
    Vec::from_iter(refused.map(|(event, _)| Scope::Response(event, None)))
}

pub(super) fn scans_back_from_the_end(case: &Case<'_>) -> Vec<Scope> {
    let empty = case.trace.calls().filter(|(_, call)| {
        let mut reads = call.response.iter().flat_map(|it| &it.reads);
        call.request.has(Flag::Reverse)
            && call.request.has(Flag::NoEnd)
            && reads.all(|it| !it.exists)
    });
    empty.map(|(event, _)| Scope::Response(event, None)).collect()
}
