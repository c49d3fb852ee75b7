//! Finds waiters that slept until their timeout although the key was free.
//!
//! A timeout names the key's last lock. If its holder had released that lock long before, and nobody
//! else was granted one, the store should have woken the waiter.
//!
//! A store wakes only the first waiter at once. The others can be left to their timeouts if that one
//! gives up, which is a warning. A release that woke no waiter at all is a finding.

use super::{Judged, MS, Suspect, at, recent::Recent};
use crate::{checks::check::stall, measurements::traffic::Window};
use findings::Kind;
use histories::jsonl::Text;
use transactions::evidence::{Release, Sent, WAIT_MS_MAX, Wait, WaitEnd};

/// A store wakes all waiters 20 ms after a release, unless it is configured otherwise. This must
/// stay well below the usual timeout of a wait, which is 250 ms.
const WOKEN_WITHIN_NS: u64 = 150 * MS;
/// A store that reports a timeout later than this may have been paused.
const PUNCTUAL_WITHIN_NS: u64 = 50 * MS;
/// A store ends a wait after `wait-for-lock-timeout` at the latest. This is its default.
const STORE_TIMEOUT_MS: u64 = 1_000;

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
    let Some(first_release) = recent.releases(*holder).find(frees_key) else {
        return Judged::Correct;
    };
    let release = &first_release.request;
    // A request that was granted after the release has not waited for longer than its timeout.
    let since_ns = release.sent_ns.saturating_sub(WAIT_MS_MAX * MS);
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
    let proof = woke_nobody(wait, key, first_release, recent).then(|| {
        let sentence = format!("{example}, and that release woke no waiter");
        let finding = stall(Kind::Stall, "lost wake-up", sentence).at(Some(ended_ns));
        (Box::new(finding), Window { begin_ns: sent_ns, end_ns: ended_ns })
    });
    Judged::Suspect(Suspect { name: "a waiter slept on a free key", example, proof })
}

/// Returns true if a release certainly found a waiter in the key's queue, and took none out of it.
fn woke_nobody(wait: &Wait, key: &Text, release: &Release, recent: &Recent<'_>) -> bool {
    let Sent { store, sent_ns, ended_ns, .. } = wait.request;
    // A punctual timeout shows that the store had queued the request this soon.
    let was_queued = ended_ns >= wait.due_ns()
        && wait.timeout_ms <= STORE_TIMEOUT_MS
        && sent_ns.saturating_add(PUNCTUAL_WITHIN_NS) <= release.request.sent_ns;
    // A pessimistic rollback succeeds even if it leaves a prewritten or renewed lock.
    let is_final = release.for_update_ts.is_none();
    let may_have_been_woken = |other: &Wait| {
        let Sent { keys, sent_ns: begin_ns, ended_ns: end_ns, .. } = &other.request;
        // A request whose connection broke may wait on.
        let lingers_ns = if other.end.is_served() { 0 } else { WAIT_MS_MAX * MS };
        // An ordinary waiter that is woken gets a conflict. A fair one can meet the next lock.
        let has_slept = !other.is_fair && matches!(other.end, WaitEnd::Locked { .. });
        other.request.store == store
            && keys.contains(key)
            && *begin_ns <= release.request.ended_ns
            && end_ns.saturating_add(lingers_ns) >= sent_ns
            && !has_slept
    };
    let mut others = recent.waits().filter(|other| !std::ptr::eq(*other, wait));
    was_queued && is_final && !others.any(may_have_been_woken)
}
