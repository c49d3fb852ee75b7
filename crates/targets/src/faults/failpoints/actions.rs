//! The action strings that are sent to TiKV, with a marker that proves a hit. Pure.
//!
//! TiKV accepts any name and counts no hits, and a pass through a point takes only one action. So
//! the marker is printed by the pass *after* the first delayed one, or is the message of a panic.

use nemesis::Failpoint;
use plan::config::{FailpointAction, OwnFailpoint};

/// The share of time for which a delay stalls a thread that passes 100 times a second, roughly:
/// the product of the delay in milliseconds and the percentage of passes.
const STALL_BUDGET: u64 = 1_000;

/// Returns the actions of the nemesis for a delay or, without one, a crash.
pub fn of_fault(point: Failpoint, delay_ms: Option<u64>, marker: &str) -> String {
    match (delay_ms, point.is_hot()) {
        (Some(ms), is_hot) => {
            let percent = if is_hot { (STALL_BUDGET / ms.max(1)).clamp(1, 50) } else { 100 };
            format!("1*sleep({ms})->1*print({marker})->{percent}%sleep({ms})")
        }
        // The store is killed while the next pass waits, without the seconds that a panic takes.
        (None, true) => format!("1*print({marker})->pause"),
        // There may be no second pass, and only a panic both stops the first and reports it.
        (None, false) => format!("panic({marker})"),
    }
}

/// Returns the user's actions with the marker.
pub fn of_user(point: &OwnFailpoint, marker: &str) -> String {
    let mut actions = point.actions.clone();
    for action in &mut actions {
        if matches!(&*action.task, "panic" | "print") {
            action.task = format!("{}({marker})", action.task);
        }
    }
    let logs = FailpointAction { percent: None, count: Some(1), task: format!("print({marker})") };
    match actions.first().cloned() {
        Some(first) if first.percent.is_none() && first.task.contains(marker) => {}
        // The first pass may be the only one, so it gets the user's action.
        Some(first) if first.percent.is_none() => {
            let once = FailpointAction { count: Some(1), ..first.clone() };
            let rest = FailpointAction { count: first.count.map(|count| count - 1), ..first };
            actions.splice(..1, [once, logs, rest]);
        }
        _ => actions.insert(0, logs),
    }
    actions.iter().map(ToString::to_string).collect::<Vec<_>>().join("->")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_marker_never_replaces_the_only_pass() {
        for (given, sent) in [
            ("a=sleep(5)", "1*sleep(5)->1*print(M)->sleep(5)"),
            ("a=3*off->panic", "1*off->1*print(M)->2*off->panic(M)"),
            ("a=panic", "panic(M)"),
            ("a=5%sleep(5)", "1*print(M)->5%sleep(5)"),
        ] {
            assert_eq!(of_user(&given.parse().expect("valid"), "M"), sent);
        }
    }
}
