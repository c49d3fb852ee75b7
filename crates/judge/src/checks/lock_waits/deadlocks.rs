//! Checks the cycle that a store reports with a deadlock.
//!
//! The detector learns of waits and their ends by messages, so it may count a wait that is over.
//! That is a warning. A cycle with a wait that never was, or that is no cycle, is wrong.

use super::{Judged, MS, at, recent::Recent};
use crate::observers::violation;
use script::evidence::{Edge, Sent, Wait};

/// The end of a wait reaches the detector of a healthy store well within this time.
const FORGOTTEN_WITHIN_NS: u64 = 100 * MS;

pub(super) fn judge(wait: &Wait, cycle: &[Edge], recent: &Recent<'_>) -> Judged {
    let Sent { store, start_ts, sent_ns, ended_ns, .. } = wait.request;
    if cycle.is_empty() {
        return Judged::Unchecked;
    }
    let told =
        format!("store-{store} told transaction {start_ts} of a deadlock at {}", at(ended_ns));
    let wrong = |why: String| {
        let edge = |it: &Edge| format!("{} waits for {} on {}", it.waiter, it.holder, it.key);
        let finding = violation("false deadlock", format!("{told}, but {why}"));
        Judged::Wrong(Box::new(
            finding.at(Some(ended_ns)).shown_by(cycle.iter().map(edge).collect()),
        ))
    };
    let is_linked =
        cycle.iter().zip(cycle.iter().cycle().skip(1)).all(|(it, next)| it.holder == next.waiter);
    if !is_linked || cycle.iter().all(|it| it.waiter != start_ts) {
        return wrong("the waits that it listed form no cycle through that transaction".into());
    }
    let mut judged = Judged::Correct;
    for Edge { waiter, key, .. } in cycle {
        let requests = recent.requests(*waiter, key).filter(|it| it.request.sent_ns <= ended_ns);
        // A request whose connection broke may wait on.
        let end_ns = |it: &Wait| if it.end.is_served() { it.request.ended_ns } else { u64::MAX };
        match requests.map(end_ns).max() {
            Some(end_ns) if end_ns.saturating_add(FORGOTTEN_WITHIN_NS) >= sent_ns => {}
            _ if !recent.knows_all_of(*waiter) => return Judged::Unchecked,
            None => return wrong(format!("transaction {waiter} had not asked for {key}")),
            Some(end_ns) => {
                let ago_ms = (sent_ns - end_ns) / MS;
                let example = format!(
                    "{told}, but a wait for {key} in its cycle had ended {ago_ms} ms earlier"
                );
                judged =
                    Judged::Warning { name: "a deadlock was reported from a past wait", example };
            }
        }
    }
    judged
}
