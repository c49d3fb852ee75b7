//! Finds the anomalies of a history, or of a part of it.
//!
//! In: recorded transactions and a budget. Out: a [`Found`]. It tries the timestamps first, and
//! searches for an order only if they do not decide. It explains nothing.

use std::collections::BTreeSet;

use super::anomaly::Anomaly;
use super::effort::{Effort, WHOLE_MAX};
use super::order::graph::Circle;
use super::order::{Demands, Order, circle, search};
use super::precedence::{Version, Why};
use super::recorded::Recorded;
use super::sources::Choice;
use super::timestamps::{Judged, Right};
use super::versions::{Versions, accesses};
use super::{order, serial, skew, sources, stale, timestamps};
use crate::options::Options;
use crate::verdict::{AnomalyKind, FOLLOWED_MAX, Timestamps, Undecided};

/// The result of a look at a history, or at a part of it.
#[derive(Debug)]
pub(super) struct Found {
    pub(super) versions: Versions,
    pub(super) anomalies: Vec<Anomaly>,
    pub(super) timestamps: Timestamps,
    /// The answers that the timestamps do not explain, if the answers have no order anyway.
    pub(super) against_timestamps: Vec<Anomaly>,
    pub(super) undecided: Option<String>,
    pub(super) limit: Option<Undecided>,
    /// True if the sources of some reads are only one of several possibilities.
    pub(super) has_guesses: bool,
    /// For each version the next one, as far as it is certain.
    pub(super) next: Vec<Version>,
}

/// The write skews of a history in which nothing is wrong.
pub(super) fn skews(recorded: &Recorded, found: &Found) -> Vec<Anomaly> {
    let is_right = found.anomalies.is_empty() && !found.has_guesses;
    if !is_right {
        return Vec::new();
    }
    let is_partial = found.timestamps == Timestamps::Absent;
    skew::find(recorded, &found.versions, &found.next, is_partial)
}

/// Looks for what is wrong.
pub(super) fn find(recorded: &Recorded, options: &Options, effort: &Effort) -> Found {
    let (versions, choice) = sources::versions(recorded, options, effort);
    let mut found = find_in(recorded, versions, options, effort);
    if !found.anomalies.is_empty() {
        return found;
    }
    match choice {
        Choice::Made => found.has_guesses = true,
        Choice::Refuted(anomaly) => found.anomalies.push(anomaly),
        Choice::None => {}
    }
    let has_mixed_keys = found.versions.accesses.kinds.contains(&accesses::Kind::Mixed);
    if found.versions.unjudged > 0 && !has_mixed_keys && sources::is_plain(recorded) {
        match serial::first_difference(recorded, &found.versions.accesses.lowering) {
            None => (found.undecided, found.has_guesses) = (None, true),
            Some((txn, key)) if options.real_time && serial::is_only_order(recorded) => {
                found.anomalies.push(Anomaly::new(AnomalyKind::NoOrder, key, [txn]));
            }
            Some(_) => {}
        }
    }
    found
}

/// Looks for what is wrong with the reads whose versions are known.
fn find_in(
    recorded: &Recorded,
    mut versions: Versions,
    options: &Options,
    effort: &Effort,
) -> Found {
    let mut found = Found {
        anomalies: std::mem::take(&mut versions.anomalies),
        timestamps: Timestamps::Unused,
        against_timestamps: Vec::new(),
        undecided: None,
        limit: None,
        has_guesses: false,
        next: Vec::new(),
        versions,
    };
    let stale = || options.real_time.then(|| stale::find(recorded, &found.versions)).flatten();
    if !found.anomalies.is_empty() {
        // Of two transactions that replaced the same version, each still certainly replaced it.
        if found.anomalies.iter().all(|anomaly| anomaly.kind == AnomalyKind::LostUpdate) {
            let lost = found.anomalies.iter().filter_map(|anomaly| anomaly.key).collect();
            let versions = &found.versions;
            let certain = effort.lend(|it| order::certain_circles(recorded, versions, &lost, it));
            let circular = certain.iter().map(|it| of_circle(recorded, &found.versions, it));
            found.anomalies.extend(circular);
            found.anomalies.extend(stale());
        }
        return found;
    }
    let judged = by_timestamps(recorded, &found.versions, options);
    if let Judged::Right(Right { next, is_chosen, .. }) = judged {
        found.timestamps = Timestamps::Right;
        let certain = is_chosen.then(|| order::certain(&found.versions, &BTreeSet::new()));
        for version in &next {
            if let Some(writer) = found.versions.writer(*version) {
                found.versions.is_committed[writer as usize] = true;
            }
        }
        found.next = certain.unwrap_or(next);
        found.undecided = unjudged(&found.versions);
        return found;
    }
    let is_absent = matches!(judged, Judged::Absent);
    let order = |has_clock: bool, timestamps: bool| {
        let demands = if has_clock { Demands::of(options) } else { Demands::NONE };
        let demands = Demands { timestamps, ..demands };
        search(recorded, &found.versions, demands, options, effort)
    };
    let by_timestamps = match judged {
        // The graph lacks reads of this history, and its search among many blind writes is slow.
        // It still names the anomaly, in the small part that shows it.
        Judged::Violated(anomalies)
            if recorded.all.len() > WHOLE_MAX
                && timestamps::needs_placement(recorded, &found.versions) =>
        {
            return Found { anomalies, timestamps: Timestamps::Violated, ..found };
        }
        Judged::Violated(anomalies) => Some(anomalies),
        Judged::Unclear => anomalies_of(recorded, &found.versions, &order(true, true)),
        Judged::Absent | Judged::Right(_) => None,
    };
    let any = order(true, false);
    let by_any = anomalies_of(recorded, &found.versions, &any).map(|anomalies| {
        // Anomalies that need no clock say more, unless it takes too much to show them.
        let clockless = anomalies_of(recorded, &found.versions, &order(false, false));
        let is_long = |it: &Anomaly| it.circle.len() > FOLLOWED_MAX;
        match clockless {
            Some(clockless) if !clockless.iter().all(is_long) => clockless,
            Some(clockless) => clockless.into_iter().chain(anomalies).collect(),
            None => anomalies,
        }
    });
    // Beside what a search happens to come upon first, or where it ends without an answer.
    let is_stale = |it: &Anomaly| it.kind == AnomalyKind::StaleRead;
    let has_order = matches!(any, Order::Found(_));
    let by_any = match (by_any, (!has_order).then(stale).flatten()) {
        (Some(found), _) if found.iter().any(is_stale) => Some(found),
        (None, None) => None,
        (found, stale) => Some(found.into_iter().flatten().chain(stale).collect()),
    };
    found.timestamps = match (&by_any, &by_timestamps) {
        _ if is_absent => Timestamps::Absent,
        (Some(_), _) => Timestamps::Unused,
        (None, Some(_)) => Timestamps::Violated,
        (None, None) => Timestamps::Right,
    };
    found.limit = match any {
        Order::OutOfSteps => Some(Undecided::Steps(options.budget.configurations)),
        Order::OutOfMemory => Some(Undecided::Bytes(options.budget.bytes)),
        _ => None,
    };
    found.undecided = undecided(&found.versions, found.limit);
    (found.anomalies, found.against_timestamps) = match (by_any, by_timestamps) {
        (Some(by_any), by_timestamps) => (by_any, by_timestamps.unwrap_or_default()),
        (None, by_timestamps) => (by_timestamps.unwrap_or_default(), Vec::new()),
    };
    // Another order of writes that nobody read explains them, but not that of the timestamps.
    if has_order {
        for anomaly in &mut found.anomalies {
            anomaly.kind = AnomalyKind::Timestamps;
        }
    }
    if found.anomalies.is_empty() {
        found.next = match any {
            Order::Found(next) if is_absent => {
                order::certain_of(recorded, &found.versions, next, options.real_time)
            }
            _ => order::certain(&found.versions, &BTreeSet::new()),
        };
    }
    found
}

/// Judges the timestamps. They know real time but not sessions, which are left to the graph.
pub(super) fn by_timestamps(recorded: &Recorded, versions: &Versions, options: &Options) -> Judged {
    match timestamps::judge(recorded, versions, options.real_time) {
        Judged::Right(_) if !options.real_time && !timestamps::keep_sessions(recorded) => {
            Judged::Unclear
        }
        judged => judged,
    }
}

/// Returns the reason why the search leaves a history undecided, if it does.
pub(super) fn undecided(versions: &Versions, limit: Option<Undecided>) -> Option<String> {
    limit.map(out_of_budget).or_else(|| unjudged(versions)).or_else(|| {
        (versions.unsure > 0).then(|| {
            format!(
                "some reads ({}) have more than one possible writer (a value written twice, or a \
                 delete), or a key was locked without a read, and the timestamps do not resolve this",
                versions.unsure
            )
        })
    })
}

/// What is known of a history whose search exhausted a part of its budget.
fn out_of_budget(limit: Undecided) -> String {
    let part = if matches!(limit, Undecided::Bytes(_)) { "memory" } else { "step" };
    format!(
        "the search for an order of the blind writes exceeded its {part} budget; ruled out: internal, phantom, aborted \
         (G1a) and intermediate (G1b) reads, lost updates, and cycles that do not depend on that order"
    )
}

/// The reason why some reads are not judged, timestamps or not.
pub(super) fn unjudged(versions: &Versions) -> Option<String> {
    let reads = versions.unjudged;
    (reads > 0).then(|| {
        format!(
            "some keys held both lists and single values, or an element was appended twice (reads \
             not checked: {reads})"
        )
    })
}

/// The anomalies of a history that has no order.
fn anomalies_of(recorded: &Recorded, versions: &Versions, order: &Order) -> Option<Vec<Anomaly>> {
    match order {
        Order::Found(_) | Order::OutOfSteps | Order::OutOfMemory => None,
        Order::None(txns, only) => {
            let links = only.as_ref().map_or_else(Vec::new, |it| circle::links(recorded, it));
            let kind = only.as_ref().map_or(AnomalyKind::NoOrder, |it| circle::kind(versions, it));
            let txns = txns.iter().copied().collect();
            Some(vec![Anomaly { kind, txns, key: None, clock: None, circle: links }])
        }
        Order::Forbidden(circles) => {
            Some(circles.iter().map(|circle| of_circle(recorded, versions, circle)).collect())
        }
    }
}

/// The anomaly that a circle of moments is.
fn of_circle(recorded: &Recorded, versions: &Versions, circle: &Circle<Why>) -> Anomaly {
    Anomaly {
        kind: circle::kind(versions, circle),
        txns: circle::involved(recorded, versions, circle).into_iter().collect(),
        key: None,
        clock: None,
        circle: circle::links(recorded, circle),
    }
}
