//! Transactions: snapshot isolation, and what was acknowledged is seen.
//!
//! In: the transactions of a history. Out: a [`TransactionsVerdict`]. [`mod@find`] reaches it
//! in this order:
//!
//! 1. [`versions`]: what each read saw, after [lowering](versions::lowering) all steps to reads and writes.
//!    Values that nobody wrote, writes that failed, and lists
//!    that contradict each other are wrong whatever the order is. If timestamps are missing,
//!    [`sources`] and [`serial`] deal with values that were written more than once.
//! 2. [`timestamps`]: where they are known they name the only order, and it is looked at once.
//!    `placement` fits the transactions without one into it.
//! 3. [`order`]: where they are missing, or explain something wrongly, any order will do. If the
//!    answers have one, but not that of the timestamps, these are wrong, and the verdict says so.
//! 4. [`versions::omitted`]: an order counts only if it also explains the reads of absence that
//!    lowering left out. Otherwise those are added, and all of this is repeated.
//!
//! If that decides nothing, the history gets the verdict that it has without its timestamps.
//!
//! A transaction of unknown outcome committed if somebody saw a write of it. Nothing is demanded of
//! a transaction that failed, but that nobody sees it.
//!
//! While the timestamps explain everything, [`settle`] forgets what is judged.

mod absence;
mod anomaly;
mod effort;
mod explain;
mod find;
mod moment;
mod order;
mod part;
mod precedence;
mod prove;
mod recorded;
mod schedule;
mod serial;
mod settle;
mod skew;
mod sources;
mod stale;
mod timestamps;
mod versions;

use std::cell::Cell;
use std::collections::BTreeSet;

use histories::jsonl::Text;

pub use explain::description::draw_transactions;
pub use prove::TransactionsProof;
pub(crate) use prove::prove;
pub(crate) use recorded::{Recorded, When};

use crate::options::Options;
use crate::verdict::{Anomalous, AnomalyKind, Timestamps, TransactionsVerdict, Validity};
use absence::Deletes;
use anomaly::Anomaly;
use effort::{Effort, WHOLE_MAX};
use find::{find, skews};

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
        for anomaly in worth_explaining(anomalies).into_iter().take(most) {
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

/// The first anomaly of each kind, then the others. Making one of very many transactions smaller
/// takes long, so that is done only if there is no other.
fn worth_explaining(anomalies: &[Anomaly]) -> Vec<&Anomaly> {
    let small = anomalies.iter().take(LOOKED_AT_MAX).filter(|it| it.txns.len() <= WHOLE_MAX);
    let mut kinds = BTreeSet::new();
    let (mut first, rest): (Vec<&Anomaly>, Vec<&Anomaly>) =
        small.partition(|anomaly| kinds.insert(anomaly.kind));
    first.sort_by_key(|anomaly| anomaly.kind);
    first.extend(rest);
    if first.is_empty() {
        first.extend(anomalies.iter().min_by_key(|it| it.txns.len()));
    }
    first
}
