//! Finds the anomalies of a history, or of a part of it.
//!
//! In: recorded transactions and a budget. Out: a [`Found`]. It tries the timestamps first, and
//! searches for an order only if they do not decide. It explains nothing.
//!
//! More evidence never decides less: the search takes any timestamps as further edges, and is
//! complete but for its budget. A history that stays undecided is judged again without them.

use std::collections::BTreeSet;

use super::anomaly::Anomaly;
use super::effort::{Effort, WHOLE_MAX};
use super::order::graph::Circle;
use super::order::{Demands, Order, Searches, circle};
use super::precedence::{Version, Why};
use super::recorded::Recorded;
use super::schedule::Schedule;
use super::timestamps::{Judged, Right};
use super::versions::omitted::{Refinement, Round};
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
    /// An order that explains the selected reads. There is one if others were left out.
    schedule: Option<Schedule>,
}

impl Found {
    fn is_undecided(&self) -> bool {
        self.anomalies.is_empty() && self.undecided.is_some()
    }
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
    let found = find_with_all_scans(recorded, options, effort);
    if !found.is_undecided() || recorded.lacks_timestamps() {
        return found;
    }
    let bare = find_with_all_scans(&recorded.without_timestamps(), options, effort);
    if bare.is_undecided() {
        return found;
    }
    Found { timestamps: Timestamps::Unused, has_guesses: true, ..bare }
}

/// Adds reads of absence until there is no order, or one that explains every scan.
fn find_with_all_scans(recorded: &Recorded, options: &Options, effort: &Effort) -> Found {
    let mut refinement = Refinement::default();
    loop {
        let versions = sources::versions(recorded, &refinement.added, options.real_time);
        let mut found = find_in(recorded, versions, options, effort);
        if found.is_undecided() {
            try_serial_order(recorded, options, &mut found);
        }
        let Some(schedule) = found.schedule.take().filter(|_| found.undecided.is_none()) else {
            return found;
        };
        found.versions.commit(&schedule);
        match refinement.check((recorded, &found.versions), &schedule, options.real_time) {
            Round::Confirmed => return found,
            Round::Again => {}
            Round::Exhausted => {
                let why = "each order that the search found contradicts further scans";
                return Found { undecided: Some(why.to_owned()), has_guesses: true, ..found };
            }
        }
    }
}

/// Decides a history whose lists repeat an element, if it is serial.
fn try_serial_order(recorded: &Recorded, options: &Options, found: &mut Found) {
    let accesses = &found.versions.accesses;
    let has_mixed_keys = accesses.kinds.contains(&accesses::Kind::Mixed);
    if found.versions.unjudged == 0 || has_mixed_keys || !recorded.lacks_timestamps() {
        return;
    }
    match serial::run(recorded, &accesses.lowering) {
        Ok(schedule) => {
            found.schedule = Some(schedule);
            (found.undecided, found.has_guesses) = (None, true);
        }
        Err((txn, key)) if options.real_time && serial::is_only_order(recorded) => {
            found.anomalies.push(Anomaly::new(AnomalyKind::NoOrder, key, [txn]));
        }
        Err(_) => {}
    }
}

/// Looks for what is wrong with the selected reads.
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
        schedule: None,
        versions,
    };
    if !found.anomalies.is_empty() {
        // Of two transactions that replaced the same version, each still certainly replaced it.
        if found.anomalies.iter().all(|anomaly| anomaly.kind == AnomalyKind::LostUpdate) {
            let lost = found.anomalies.iter().filter_map(|anomaly| anomaly.key).collect();
            let versions = &found.versions;
            let certain = effort.lend(|it| order::certain_circles(recorded, versions, &lost, it));
            let circular = certain.iter().map(|it| of_circle(recorded, &found.versions, it));
            found.anomalies.extend(circular);
            found.anomalies.extend(stale_read(recorded, &found.versions, options));
        }
        return found;
    }
    match by_timestamps(recorded, &found.versions, options) {
        Judged::Right(Right { next, schedule, is_chosen }) => {
            let certain = is_chosen.then(|| order::certain(&found.versions, &BTreeSet::new()));
            Found {
                timestamps: Timestamps::Right,
                next: certain.unwrap_or(next),
                undecided: unjudged(&found.versions),
                schedule: Some(schedule),
                ..found
            }
        }
        // The graph lacks reads of this history, and its search among many blind writes is slow.
        // It still names the anomaly, in the small part that shows it.
        Judged::Violated(anomalies)
            if recorded.all.len() > WHOLE_MAX
                && timestamps::needs_placement(recorded, &found.versions) =>
        {
            Found { anomalies, timestamps: Timestamps::Violated, ..found }
        }
        Judged::Violated(anomalies) => {
            let searches = Searches { recorded, versions: &found.versions, options };
            let demands = Demands::of(options);
            let any = effort.for_naming(recorded, |it| searches.of_known_reads(demands, it));
            against_timestamps(recorded, found, (anomalies, &any), options, effort)
        }
        Judged::Absent | Judged::Unclear => search(recorded, found, options, effort),
    }
}

/// Searches for an order that agrees with whatever timestamps there are.
fn search(recorded: &Recorded, mut found: Found, options: &Options, effort: &Effort) -> Found {
    let versions = &found.versions;
    let searches = Searches { recorded, versions, options };
    let timestamps = !recorded.lacks_timestamps();
    let demands = Demands { timestamps, ..Demands::of(options) };
    let order = searches.of_all_reads(demands, effort);
    if timestamps && let Some(anomalies) = anomalies_of(recorded, versions, &order) {
        let any = effort.for_naming(recorded, |it| searches.of_all_reads(Demands::of(options), it));
        return against_timestamps(recorded, found, (anomalies, &any), options, effort);
    }
    found.anomalies = without_timestamps(searches, &order, effort);
    found.timestamps = match (timestamps, order.is_found()) {
        (false, _) => Timestamps::Absent,
        (true, true) => Timestamps::Right,
        (true, false) => Timestamps::Unused,
    };
    match order {
        Order::Scheduled(schedule) => (found.schedule, found.has_guesses) = (Some(schedule), true),
        Order::Found(next) => {
            if versions.accesses.lowering.is_abridged() {
                let schedule = order::schedule(recorded, versions, demands, &next);
                found.schedule = Some(schedule.expect("an order that was found has no cycle"));
            }
            found.next = if timestamps {
                order::certain(versions, &BTreeSet::new())
            } else {
                order::certain_of(recorded, versions, next, options.real_time)
            };
        }
        Order::OutOfSteps => found.limit = Some(Undecided::Steps(options.budget.configurations)),
        Order::OutOfMemory => found.limit = Some(Undecided::Bytes(options.budget.bytes)),
        Order::Forbidden(_) | Order::None(..) => {}
    }
    found.has_guesses |= found.limit.is_some();
    found.undecided = found.limit.map(out_of_budget).or_else(|| unjudged(versions));
    found
}

/// Concludes a history that has no order with its timestamps, for these anomalies. `any` is the
/// result of a search without them.
fn against_timestamps(
    recorded: &Recorded,
    found: Found,
    (mut anomalies, any): (Vec<Anomaly>, &Order),
    options: &Options,
    effort: &Effort,
) -> Found {
    let searches = Searches { recorded, versions: &found.versions, options };
    let by_any = without_timestamps(searches, any, effort);
    if !by_any.is_empty() {
        let timestamps = Timestamps::Unused;
        return Found { anomalies: by_any, against_timestamps: anomalies, timestamps, ..found };
    }
    // Another order of writes that nobody read explains them, but not that of the timestamps.
    if any.is_found() {
        for anomaly in &mut anomalies {
            anomaly.kind = AnomalyKind::Timestamps;
        }
    }
    Found { anomalies, timestamps: Timestamps::Violated, ..found }
}

/// The anomalies that need no timestamps, after a search that gave this result.
fn without_timestamps(searches: Searches<'_>, order: &Order, effort: &Effort) -> Vec<Anomaly> {
    let Searches { recorded, versions, options } = searches;
    if order.is_found() {
        return Vec::new();
    }
    let mut anomalies = anomalies_of(recorded, versions, order).map_or_default(|anomalies| {
        // Anomalies that need no clock say more, unless it takes too much to show them.
        let clockless =
            effort.for_naming(recorded, |it| searches.of_known_reads(Demands::NONE, it));
        let is_long = |it: &Anomaly| it.circle.len() > FOLLOWED_MAX;
        match anomalies_of(recorded, versions, &clockless) {
            Some(clockless) if !clockless.iter().all(is_long) => clockless,
            Some(clockless) => clockless.into_iter().chain(anomalies).collect(),
            None => anomalies,
        }
    });
    // Beside what a search happens to come upon first, or where it ends without an answer.
    if !anomalies.iter().any(|it| it.kind == AnomalyKind::StaleRead) {
        anomalies.extend(stale_read(recorded, versions, options));
    }
    anomalies
}

fn stale_read(recorded: &Recorded, versions: &Versions, options: &Options) -> Option<Anomaly> {
    options.real_time.then(|| stale::find(recorded, versions)).flatten()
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
        Order::Found(_) | Order::Scheduled(_) | Order::OutOfSteps | Order::OutOfMemory => None,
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
