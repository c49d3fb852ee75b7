//! Waits that do not end, and lock managers that hang.
//!
//! A request can be slow for many reasons: a fault, a busy machine, or an earlier write of its key
//! that Raft has not committed. All of them also hold up later requests for that key on the same
//! connection. So a wait is overdue only if the store kept serving those.

use super::{Judged, MS, at, recent::Recent};
use crate::checks::check::stall;
use findings::{Finding, Kind, Subject};
use histories::jsonl::Text;
use text::words::seconds;
use transactions::evidence::{Hang, Sent, WAIT_MARGIN_MS, Wait, WaitEnd};

/// The registered bug in which a waiter's timeout and its wake-up block each other.
const WAITER_DEADLOCK: &str = "lock-waiter-deadlock";
/// The number of later requests that show that a store serves a key.
const SERVED_MIN: usize = 10;
/// A hang has begun by this time after the first question that got no response.
const BEGUN_WITHIN_NS: u64 = 1_000 * MS;
/// The release that wakes a waiter was sent at most so long before the waiter's own request.
const WOKEN_WITHIN_NS: u64 = 5_000 * MS;

pub(super) fn is_late(wait: &Wait) -> bool {
    wait.request.ended_ns >= wait.due_ns().saturating_add(WAIT_MARGIN_MS * MS)
}

/// Returns true if the hang can have held up this wait.
pub(super) fn follows(hang: Hang, wait: &Wait) -> bool {
    wait.request.store == hang.store && wait.request.ended_ns >= hang.since_ns
}

pub(super) fn judge<'a>(wait: &'a Wait, recent: &Recent<'a>) -> Judged {
    let Sent { library, store, start_ts, keys, sent_ns, ended_ns } = &wait.request;
    let late_ns = wait.due_ns().saturating_add(WAIT_MARGIN_MS * MS);
    let overtaking = |key: &'a Text| {
        let later = recent.served_since(*store, key, wait.due_ns()).iter().map(|it| &it.request);
        // The responses that follow a pause of the store can come in any order.
        let early = later.take_while(|it| it.sent_ns < late_ns);
        let overtakes =
            |it: &&Sent| it.library == *library && it.ended_ns < late_ns - WAIT_MARGIN_MS * MS / 2;
        early.filter(overtakes).take(SERVED_MIN).count()
    };
    let Some(key) = keys.first().filter(|_| keys.iter().all(|it| overtaking(it) == SERVED_MIN))
    else {
        return Judged::Unchecked;
    };
    let length = seconds(ended_ns.saturating_sub(*sent_ns) / MS);
    let end = if wait.end == WaitEnd::Open { "had no response after" } else { "took" };
    let sentence = format!(
        "a request for the lock on {key} with a timeout of {} ms {end} {length}, although store-{store} served later ones for that key",
        wait.timeout_ms
    );
    let mode = if wait.is_fair { "a fair" } else { "an ordinary" };
    let sent = format!("transaction {start_ts} sent it at {}, as {mode} request", at(*sent_ns));
    let finding = stall(Kind::Stall, "lock wait", sentence).at(Some(late_ns)).shown_by(vec![sent]);
    Judged::Wrong(Box::new(finding.about(Some(Subject::Process(format!("store-{store}"))))))
}

/// In the known bug, a scheduler thread holds the latch and the queue of a fair waiter's key for
/// good. So that waiter gets no response, nor does a later request for the key, and none is served,
/// not even one that releases a lock. The bug needs a release that woke that waiter, and the
/// waiter's timeout, both before the hang.
pub(super) fn of_hang(hang: Hang, recent: &Recent<'_>) -> Finding {
    let Hang { store, since_ns, until_ns, responses } = hang;
    let begun_ns = since_ns.saturating_add(BEGUN_WITHIN_NS);
    let open = || recent.waits().filter(|it| it.request.store == store && it.end == WaitEnd::Open);
    let has_blocked_its_key = |it: &&Wait| {
        // The deadlock begins with the waiter's timeout.
        let later_ns = it.due_ns().min(since_ns).max(it.request.sent_ns);
        let can_wake = it.request.sent_ns.saturating_sub(WOKEN_WITHIN_NS)..begun_ns;
        let is_blocked = |key| {
            open().any(|later| later.request.sent_ns > later_ns && later.request.keys.contains(key))
                && recent.served_since(store, key, begun_ns).is_empty()
                && recent.released_ns(store, key).is_some_and(|ns| can_wake.contains(&ns))
        };
        it.is_fair && it.due_ns() < begun_ns && it.request.keys.iter().all(is_blocked)
    };
    let first = open().filter(has_blocked_its_key).min_by_key(|it| it.request.sent_ns);
    let sentence = format!(
        "the lock manager of store-{store} did not respond for {}, although the store responded to {responses} other requests meanwhile",
        seconds(until_ns.saturating_sub(since_ns) / MS)
    );
    let mut evidence =
        vec![format!("{} of its requests for locks got no response", open().count())];
    evidence.extend(first.and_then(|it| {
        let (key, sent) = (it.request.keys.first()?, at(it.request.sent_ns));
        Some(format!("one is a fair wait for {key} from {sent}, and later requests for that key got no response either"))
    }));
    let mut finding = stall(Kind::Stall, "lock manager", sentence).at(Some(until_ns));
    finding.cause = first.map(|_| WAITER_DEADLOCK.into());
    finding.shown_by(evidence).about(Some(Subject::Process(format!("store-{store}"))))
}
