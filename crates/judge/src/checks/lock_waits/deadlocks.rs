//! Checks the cycle that a store reports with a deadlock.
//!
//! The detector learns of waits and their ends by messages, so it may count a wait that is over
//! until that expires. That is a warning. A cycle with a wait that has long expired or never was,
//! or that is no cycle, is wrong.

use super::{Judged, MS, Suspect, at, recent::Recent};
use crate::{checks::check::violation, measurements::traffic::Window};
use transactions::evidence::{Edge, Sent, Wait};

/// The end of a wait reaches the detector of a healthy store well within this time.
const FORGOTTEN_WITHIN_NS: u64 = 100 * MS;
/// The detector drops a wait after `wait-for-lock-timeout`, which is a second by default. Any later
/// wait of the same transaction can renew it.
const EXPIRED_WITHIN_NS: u64 = 10_000 * MS;

pub(super) fn judge(wait: &Wait, cycle: &[Edge], recent: &Recent<'_>) -> Judged {
    let Sent { store, start_ts, sent_ns, ended_ns, .. } = wait.request;
    if cycle.is_empty() {
        return Judged::Unchecked;
    }
    let told =
        format!("store-{store} told transaction {start_ts} of a deadlock at {}", at(ended_ns));
    let finding = |why: &str| {
        let edge = |it: &Edge| format!("{} waits for {} on {}", it.waiter, it.holder, it.key);
        let finding = violation("false deadlock", format!("{told}, but {why}"));
        Box::new(finding.at(Some(ended_ns)).shown_by(cycle.iter().map(edge).collect()))
    };
    let wrong = |why: String| Judged::Wrong(finding(&why));
    let is_linked =
        cycle.iter().zip(cycle.iter().cycle().skip(1)).all(|(it, next)| it.holder == next.waiter);
    if !is_linked || cycle.iter().all(|it| it.waiter != start_ts) {
        return wrong("the waits that it listed form no cycle through that transaction".into());
    }
    let mut judged = Judged::Correct;
    for Edge { waiter, key, .. } in cycle {
        match last_end_ns(recent.requests(*waiter, key), ended_ns) {
            Some(end_ns) if end_ns.saturating_add(FORGOTTEN_WITHIN_NS) >= sent_ns => {}
            _ if !recent.knows_all_of(*waiter) => return Judged::Unchecked,
            None => return wrong(format!("transaction {waiter} had not asked for {key}")),
            Some(end_ns) => {
                let ago_ms = (sent_ns - end_ns) / MS;
                let why = format!("a wait for {key} in its cycle had ended {ago_ms} ms earlier");
                let renewed_ns =
                    last_end_ns(recent.all_requests(*waiter), ended_ns).unwrap_or(end_ns);
                let has_expired = renewed_ns.saturating_add(EXPIRED_WITHIN_NS) < sent_ns;
                let window = Window { begin_ns: renewed_ns, end_ns: ended_ns };
                judged = Judged::Suspect(Suspect {
                    name: "a deadlock was reported from a past wait",
                    example: format!("{told}, but {why}"),
                    proof: has_expired.then(|| (finding(&why), window)),
                });
                if has_expired {
                    break;
                }
            }
        }
    }
    judged
}

/// Returns the last end of those requests that were sent by a time.
fn last_end_ns<'a>(requests: impl Iterator<Item = &'a Wait>, sent_by_ns: u64) -> Option<u64> {
    // A request whose connection broke may wait on.
    let end_ns = |wait: &Wait| if wait.end.is_served() { wait.request.ended_ns } else { u64::MAX };
    requests.filter(|wait| wait.request.sent_ns <= sent_by_ns).map(end_ns).max()
}
