//! Finds waiters that slept until their timeout although the key was free.
//!
//! A timeout names the key's last lock. If its holder had released that lock long before, and nobody
//! else was granted one, the store should have woken the waiter.

use super::{Judged, MS, at, recent::Recent};
use script::evidence::{Release, Sent, Wait, WaitEnd};

/// A store wakes all waiters 20 ms after a release, unless it is configured otherwise. This must
/// stay well below the usual timeout of a wait, which is 250 ms.
const WOKEN_WITHIN_NS: u64 = 150 * MS;
/// A store that reports a timeout later than this may have been paused.
const PUNCTUAL_WITHIN_NS: u64 = 50 * MS;

pub(super) fn judge<'a>(wait: &'a Wait, recent: &Recent<'a>) -> Judged {
    let WaitEnd::Locked { key, holder, for_update_ts } = &wait.end else { return Judged::Correct };
    let Sent { store, sent_ns, ended_ns, .. } = wait.request;
    // The response may have been slow, but the store's timer began after the request was sent.
    let slept_until_ns = wait.due_ns().min(ended_ns);
    let is_early = |ns: u64| ns.saturating_add(WOKEN_WITHIN_NS) <= slept_until_ns;
    if !is_early(sent_ns) || ended_ns - slept_until_ns > PUNCTUAL_WITHIN_NS {
        return Judged::Correct;
    }
    let frees_key = |Release { request: it, for_update_ts: up_to }: &&Release| {
        it.store == store
            && it.keys.contains(key)
            && it.ended_ns >= sent_ns
            && is_early(it.ended_ns)
            && up_to.is_none_or(|up_to| for_update_ts.is_some_and(|it| it <= up_to))
            && recent.requests(*holder, key).all(|again| again.request.ended_ns <= it.sent_ns)
    };
    let Some(Release { request: release, .. }) = recent.releases(*holder).find(frees_key) else {
        return Judged::Correct;
    };
    // A request that was granted after the release has not waited for longer than its timeout.
    let since_ns = release.sent_ns.saturating_sub(script::evidence::WAIT_MS_MAX * MS);
    let others = recent.served_since(store, key, since_ns).iter();
    let mut others = others.take_while(|it| is_early(it.request.sent_ns));
    if others.any(|it| it.end == WaitEnd::Granted && it.request.ended_ns > release.sent_ns) {
        return Judged::Correct;
    }
    let free_ms = (slept_until_ns - release.ended_ns) / MS;
    let example = format!(
        "a wait for {key} on store-{store} timed out at {}, {free_ms} ms after the key was released",
        at(ended_ns)
    );
    Judged::Warning { name: "a waiter slept on a free key", example }
}
