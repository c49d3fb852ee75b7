//! Tells the bug `busy-store-after-merge` from other stores that stay busy.
//!
//! A restarted store is busy until each of its peers has heard from a leader, for up to five minutes.
//! A learner that missed its removal never does. The audit's census shows such a peer.

use crate::Verdict;
use evidence::named::Named;
use findings::Kind;
use liveness::Check;

pub(crate) fn trace(verdict: &mut Verdict) {
    let Some(audit) = &verdict.reports.audit else { return };
    let stalls = verdict.findings.iter_mut().filter(|it| it.kind == Kind::Stall);
    for it in stalls.filter(|it| it.name == Check::Busy.name()) {
        if Named::of(&it.sentence).stores.first().is_some_and(|it| audit.stale_stores.contains(it))
        {
            it.cause = Some("busy-store-after-merge".into());
        }
    }
}

#[cfg(test)]
pub(crate) mod tests;
