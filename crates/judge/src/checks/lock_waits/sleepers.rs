//! Finds waiters that slept until their timeout although the key was free.
//!
//! A timeout names the key's last lock. If its holder had released that lock long before, and nobody
//! else was granted one, the store should have woken the waiter.
//!
//! A store wakes only the first waiter at once. After an ordinary one, a timer wakes the others, and
//! a fair one may be granted a missing key without a lock. So a sleeper is only a warning, unless
//! the release woke no waiter at all, or only fair ones that failed.

use super::{Judged, MS, Suspect, at, recent::Recent};
use crate::{checks::check::stall, measurements::traffic::Window};
use findings::{Finding, Kind};
use histories::jsonl::Text;
use transactions::evidence::{Release, Sent, WAIT_MS_MAX, Wait, WaitEnd};

/// The registered bug in which a fair waiter that fails does not wake the next one.
const FREE_KEY: &str = "waiter-on-free-key";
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
    let finding = if woke_nobody(wait, key, first_release, recent) {
        let sentence = format!("{example}, and that release woke no waiter");
        Some(stall(Kind::Stall, "lost wake-up", sentence))
    } else if woke_only_failures(wait, key, first_release, recent) {
        let sentence = format!("{example}; a fair waiter before it failed, and did not wake it");
        let finding = stall(Kind::Stall, "waiter on a free key", sentence);
        Some(Finding { cause: Some(FREE_KEY.into()), ..finding })
    } else {
        None
    };
    let window = Window { begin_ns: sent_ns, end_ns: ended_ns };
    let proof = finding.map(|finding| (Box::new(finding.at(Some(ended_ns))), window));
    Judged::Suspect(Suspect { name: "a waiter slept on a free key", example, proof })
}

/// Returns true if a release certainly found a waiter in the key's queue, and took none out of it.
fn woke_nobody(wait: &Wait, key: &Text, release: &Release, recent: &Recent<'_>) -> bool {
    // A punctual timeout shows that the store had queued the request this soon.
    let was_queued =
        wait.request.sent_ns.saturating_add(PUNCTUAL_WITHIN_NS) <= release.request.sent_ns;
    // An ordinary waiter that is woken gets a conflict. A fair one can meet the next lock.
    let has_slept = |other: &Wait| !other.is_fair && matches!(other.end, WaitEnd::Locked { .. });
    was_queued && is_conclusive(wait, release) && rivals(wait, key, release, recent).all(has_slept)
}

/// Returns true if a release can have woken only fair waiters that failed, and they did so in time.
///
/// A correct store takes the next waiter out of the queue before it responds to such a failure, and
/// hands the key's latch on, so that no other lock comes between. A waiter that has left the queue
/// no longer times out. This depends on the order of events alone, and so holds on a slow machine.
fn woke_only_failures(wait: &Wait, key: &Text, release: &Release, recent: &Recent<'_>) -> bool {
    let Sent { start_ts: holder, sent_ns: released_ns, .. } = release.request;
    let has_failed = |other: &Wait| {
        other.is_fair
            && other.end == WaitEnd::Refused
            && other.request.ended_ns.saturating_add(PUNCTUAL_WITHIN_NS) <= wait.due_ns()
    };
    let has_slept =
        |other: &Wait| matches!(other.end, WaitEnd::Locked { .. } | WaitEnd::Deadlock(_));
    let was_open =
        |other: &Wait| (other.request.sent_ns..other.request.ended_ns).contains(&released_ns);
    let others = || rivals(wait, key, release, recent).filter(|it| it.request.start_ts != holder);
    is_conclusive(wait, release)
        && others().all(|other| has_failed(other) || has_slept(other))
        && others().any(|other| has_failed(other) && was_open(other))
}

/// Returns true if the wait lasted for as long as it asked to, and the release left no lock. A
/// pessimistic rollback succeeds even if it leaves a prewritten or renewed one.
fn is_conclusive(wait: &Wait, release: &Release) -> bool {
    wait.request.ended_ns >= wait.due_ns()
        && wait.timeout_ms <= STORE_TIMEOUT_MS
        && release.for_update_ts.is_none()
}

/// The other requests for the key that may have been in its queue between a wait and a release.
fn rivals<'a>(
    wait: &'a Wait,
    key: &'a Text,
    release: &'a Release,
    recent: &'a Recent<'a>,
) -> impl Iterator<Item = &'a Wait> {
    recent.waits().filter(move |other| {
        let Sent { store, keys, sent_ns, ended_ns, .. } = &other.request;
        // A request whose connection broke may wait on.
        let lingers_ns = if other.end.is_served() { 0 } else { WAIT_MS_MAX * MS };
        !std::ptr::eq(*other, wait)
            && *store == wait.request.store
            && keys.contains(key)
            && *sent_ns <= release.request.ended_ns
            && ended_ns.saturating_add(lingers_ns) >= wait.request.sent_ns
    })
}
