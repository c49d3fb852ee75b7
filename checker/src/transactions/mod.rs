//! Transactions: snapshot isolation, and what was acknowledged is seen.
//!
//! In: the transactions of a history. Out: a [`TransactionsVerdict`]. It is reached in this order:
//!
//! 1. [`versions`]: what each read saw, after [`lowering`] all steps to reads and writes.
//!    Values that nobody wrote, writes that failed, and lists
//!    that contradict each other are wrong whatever the order is. Without timestamps, [`sources`]
//!    and [`serial`] deal with values that were written more than once.
//! 2. [`timestamps`]: where they are known they name the only order, and it is looked at once.
//!    [`placement`] fits the transactions without one into it.
//! 3. [`order`]: where they are missing, or explain something wrongly, any order will do. If the
//!    answers have one, but not that of the timestamps, these are wrong, and the verdict says so.
//!
//! A transaction of unknown outcome committed if somebody saw a write of it. Nothing is demanded of
//! a transaction that failed, but that nobody sees it.
//!
//! While the timestamps explain everything, [`settle`] forgets what is judged.

mod absence;
mod accesses;
mod blind_writes;
mod chains;
mod circle;
mod description;
mod explain;
mod gaps;
mod graph;
mod lowering;
mod order;
mod part;
mod placement;
mod prove;
mod recorded;
mod serial;
mod settle;
mod skew;
mod sources;
mod stale;
mod timeline;
mod timestamps;
mod versions;

pub use description::draw_transactions;

use std::cell::Cell;
use std::collections::BTreeSet;

use histories::jsonl::Text;

pub use prove::TransactionsProof;
pub(crate) use prove::prove;
pub(crate) use recorded::{Recorded, When};

use crate::options::Options;
use crate::verdict::{
    Anomalous, AnomalyKind, FOLLOWED_MAX, Timestamps, TransactionsVerdict, Undecided, Validity,
};
use absence::Deletes;
use graph::Circle;
use order::{Demands, Order, Why};
use sources::Choice;
use timestamps::{Judged, Right};
use versions::Versions;

/// An anomaly before it is explained.
#[derive(Debug, Clone, PartialEq)]
struct Anomaly {
    kind: AnomalyKind,
    /// The transactions that show it, whoever noticed it first.
    txns: Vec<u32>,
    /// The key, if it is about one.
    key: Option<u32>,
    /// The fault of the timestamps, if it is theirs.
    clock: Option<Clock>,
    /// The circle, if it is one: each transaction comes before the next one.
    circle: Vec<Link>,
}

/// A reason why a transaction comes before another one.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
struct Link {
    from: u32,
    to: u32,
    why: Why,
}

/// A fault of timestamps.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Clock {
    /// The first transaction saw another version of the key than the newest one.
    Read,
    /// The first transaction replaced a version that was committed after its start, or before that
    /// at the same time.
    Write,
    /// The first transaction committed before it started.
    Backwards,
    /// The first transaction started before what had been acknowledged; or too long before it, if
    /// it reads the past.
    Acknowledged,
    /// A list has its elements in another order than that of the commits.
    List,
    /// The first transaction saw another value than the second one had seen before it, and no
    /// transaction wrote that value in between.
    Changed,
    /// The second transaction committed a key that the first one held.
    Lock,
    /// The first transaction committed a key although the second one had committed a lock on it
    /// since its start.
    IgnoredLock,
    /// No placement of the transactions without timestamps explains the first one's read.
    Unplaced,
}

impl Anomaly {
    fn new(kind: AnomalyKind, key: u32, txns: impl IntoIterator<Item = u32>) -> Self {
        let txns = txns.into_iter().collect();
        Self { kind, txns, key: Some(key), clock: None, circle: Vec::new() }
    }

    fn of_clock(clock: Clock, key: Option<u32>, txns: impl IntoIterator<Item = u32>) -> Self {
        let txns = txns.into_iter().collect();
        Self { kind: AnomalyKind::Timestamps, txns, key, clock: Some(clock), circle: Vec::new() }
    }
}

/// The number of edges of graphs that may be followed.
#[derive(Debug, Clone)]
struct Effort {
    /// In one search for an order.
    each: u64,
    /// In all searches together.
    left: Cell<u64>,
}

impl Effort {
    /// The edges that count as one configuration of the budget.
    const EDGES: u64 = 8;

    /// The transactions that one budget is for. A longer history gets more in proportion.
    const TRANSACTIONS: usize = 100_000;

    /// For a whole history.
    fn whole(recorded: &Recorded, options: &Options) -> Self {
        let budgets = (recorded.all.len() / Self::TRANSACTIONS).max(1) as u64;
        let each = options.budget.configurations.saturating_mul(Self::EDGES * budgets);
        Self { each, left: Cell::new(u64::MAX) }
    }

    /// For the parts of a history that explain one anomaly: there are many, and they are small.
    fn parts(options: &Options) -> Self {
        let all = options.budget.configurations.saturating_mul(Self::EDGES) / 10;
        Self { each: all / 10, left: Cell::new(all) }
    }

    fn is_spent(&self) -> bool {
        self.left.get() == 0
    }

    /// Lets a search follow edges, and counts them.
    fn lend<T>(&self, search: impl FnOnce(&Cell<u64>) -> T) -> T {
        let lent = self.each.min(self.left.get());
        let budget = Cell::new(lent);
        let answer = search(&budget);
        self.left.set(self.left.get() - (lent - budget.get()));
        answer
    }
}

/// The result of a look at a history, or at a part of it.
#[derive(Debug)]
struct Found {
    versions: Versions,
    anomalies: Vec<Anomaly>,
    timestamps: Timestamps,
    /// The answers that the timestamps do not explain, if the answers have no order anyway.
    against_timestamps: Vec<Anomaly>,
    undecided: Option<String>,
    limit: Option<Undecided>,
    /// True if the sources of some reads are only one of several possibilities.
    has_guesses: bool,
    /// For each version the next one, as far as it is certain.
    next: Vec<versions::Version>,
}

/// The most anomalies that are looked at for a first example of each kind.
const LOOKED_AT_MAX: usize = 100_000;

/// Judges the transactions of a history; `None` if it has none.
pub(crate) fn judge(recorded: &Recorded, options: &Options) -> Option<TransactionsVerdict> {
    if recorded.is_settled() {
        return Some(recorded.judge_rest(options));
    }
    if recorded.is_empty() {
        return None;
    }
    let found = find(recorded, options, &Effort::whole(recorded, options));
    let deletes = std::cell::OnceCell::new();
    let deletes = || {
        deletes.get_or_init(|| Deletes::of(recorded, &found.versions.accesses, options.real_time))
    };
    let repeated = Cell::new(0);
    let explain = |anomalies: &[Anomaly], most: usize, look: &explain::Look<'_>| {
        let mut explained: Vec<Anomalous> = Vec::new();
        for anomaly in first_of_each(anomalies).into_iter().take(most) {
            let whole = (recorded, &found.versions, deletes());
            let effort = Effort::parts(options);
            let one = explain::explained_by(whole, anomaly, (look, &effort), &explained);
            // Two anomalies may have the same smallest part.
            let is_new = |one: &Anomalous| {
                !explained.iter().any(|it| {
                    it.kind == one.kind
                        && it.counterexample.operations == one.counterexample.operations
                })
            };
            repeated.set(repeated.get() + usize::from(one.as_ref().is_some_and(|it| !is_new(it))));
            explained.extend(one.filter(is_new));
        }
        explained
    };
    let find_anomalies = |part: &Recorded, effort: &Effort| {
        let found = find(part, options, effort);
        let anomalies = found.anomalies.clone();
        (found, anomalies)
    };
    let most = options.counterexamples_max as usize;
    let mut anomalies = explain(&found.anomalies, most, &find_anomalies);
    // One wrong read may be noticed in two ways.
    let different: BTreeSet<_> =
        found.anomalies.iter().map(|it| (it.kind, &it.txns, it.key)).collect();
    let more = different.len().saturating_sub(anomalies.len() + repeated.get()) as u64;
    // Where only a large part of the history shows it, the timestamps name who missed what.
    if anomalies.iter().all(|it| it.counterexample.may_be_smaller) {
        anomalies.extend(explain(&found.against_timestamps, most.min(1), &find_anomalies));
    }
    let skewed = |part: &Recorded, effort: &Effort| {
        let found = find(part, options, effort);
        let skews = skews(part, &found);
        (found, skews)
    };
    let mut allowed = explain(&skews(recorded, &found), 1, &skewed);
    if let Some(initial) = &recorded.initial {
        let note = format!("; \"nothing\" is the initial value {}", Text(initial.clone()));
        for shown in anomalies.iter_mut().chain(&mut allowed).map(|it| &mut it.counterexample) {
            if shown.drawing.iter().any(|line| line.contains("nothing")) {
                shown.sentence += &note;
            }
        }
    }
    let validity = match (&found.anomalies[..], &found.undecided) {
        ([], None) => Validity::Valid,
        ([], Some(_)) => Validity::Unknown,
        _ => Validity::Invalid,
    };
    // Placement does not tell whether another order exists; the counterexamples do.
    let is_wrong_anyway = timestamps::needs_placement(recorded, &found.versions)
        && anomalies.iter().any(|it| it.kind != AnomalyKind::Timestamps);
    let timestamps = match found.timestamps {
        Timestamps::Violated if is_wrong_anyway => Timestamps::Unused,
        other => other,
    };
    Some(TransactionsVerdict {
        validity,
        committed: found.versions.is_committed.iter().filter(|it| **it).count() as u64,
        keys: u64::from(recorded.key_count),
        real_time: options.real_time,
        timestamps,
        more,
        anomalies,
        allowed,
        undecided: found.undecided.filter(|_| validity == Validity::Unknown),
        limit: found.limit.filter(|_| validity == Validity::Unknown),
    })
}

/// The write skews of a history in which nothing is wrong.
fn skews(recorded: &Recorded, found: &Found) -> Vec<Anomaly> {
    let is_right = found.anomalies.is_empty() && !found.has_guesses;
    if !is_right {
        return Vec::new();
    }
    let is_partial = found.timestamps == Timestamps::Absent;
    skew::find(recorded, &found.versions, &found.next, is_partial)
}

/// The first anomaly of each kind, then the others.
fn first_of_each(anomalies: &[Anomaly]) -> Vec<&Anomaly> {
    let mut kinds = BTreeSet::new();
    let (mut first, rest): (Vec<&Anomaly>, Vec<&Anomaly>) =
        anomalies.iter().take(LOOKED_AT_MAX).partition(|anomaly| kinds.insert(anomaly.kind));
    first.sort_by_key(|anomaly| anomaly.kind);
    first.extend(rest);
    first
}

/// Looks for what is wrong.
fn find(recorded: &Recorded, options: &Options, effort: &Effort) -> Found {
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
            if recorded.all.len() > explain::WHOLE_MAX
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
fn by_timestamps(recorded: &Recorded, versions: &Versions, options: &Options) -> Judged {
    match timestamps::judge(recorded, versions, options.real_time) {
        Judged::Right(_) if !options.real_time && !timestamps::keep_sessions(recorded) => {
            Judged::Unclear
        }
        judged => judged,
    }
}

/// Searches for an order. Real time confines the search, so an order that respects it is looked for
/// first even if the user does not demand that.
fn search(
    recorded: &Recorded,
    versions: &Versions,
    demands: Demands,
    options: &Options,
    effort: &Effort,
) -> Order {
    let bytes_max = options.budget.bytes;
    let find =
        |demands| effort.lend(|it| order::find(recorded, versions, demands, (it, bytes_max)));
    if !options.real_time
        && recorded.all.len() > explain::WHOLE_MAX
        && let found @ Order::Found(_) = find(Demands { real_time: true, ..demands })
    {
        return found;
    }
    find(demands)
}

/// Returns the reason why the search leaves a history undecided, if it does.
fn undecided(versions: &Versions, limit: Option<Undecided>) -> Option<String> {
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
fn unjudged(versions: &Versions) -> Option<String> {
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
