//! Times, stores and roles as an explanation names them.

use crate::timeline::{Repetition, Role};
use text::words::{count, listed};

/// A time on the run's clock, to the millisecond.
pub fn moment(ns: u64) -> String {
    format!("{:.3} s", ns as f64 / 1e9)
}

/// A length of time.
pub fn length(ns: u64) -> String {
    match ns {
        0..1_000_000 => format!("{:.3} ms", ns as f64 / 1e6),
        1_000_000..1_000_000_000 => format!("{} ms", ns / 1_000_000),
        1_000_000_000..100_000_000_000 => format!("{:.1} s", ns as f64 / 1e9),
        _ => format!("{} s", count(ns / 1_000_000_000)),
    }
}

/// "store-1, store-2 and store-3".
pub(crate) fn stores(all: impl IntoIterator<Item = u64>) -> String {
    listed(&all.into_iter().map(|it| format!("store-{it}")).collect::<Vec<_>>())
}

/// What a server kept logging.
pub fn repetition(it: &Repetition) -> String {
    let about = it.region.map_or_default(|id| format!(" for region {id}"));
    // Lines count as the same if only their numbers differ.
    let like = if it.log.text.contains(|it: char| it.is_ascii_digit()) { ", first as" } else { "" };
    let (times, since) = (count(it.times), moment(it.since_ns));
    format!("{} logged {times} times{about}, from {since} on{like}: \"{}\"", it.server, it.log.text)
}

/// A replica's role.
pub fn role(role: Role) -> &'static str {
    match role {
        Role::Leader => "leader",
        Role::StaleLeader => "deposed leader",
        Role::Follower => "follower",
        Role::Candidate => "candidate",
        Role::Learner => "learner",
    }
}
