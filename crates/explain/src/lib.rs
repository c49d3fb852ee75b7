//! Explains failures: what happened, one example, what the replicas went through, and what sets the
//! wrong responses apart from the correct ones.
//!
//! [`explain`] is a pure function of a [`Case`], and every output renders its result. A case has no
//! plan and no header, so nothing here can know which defect was switched on.

#![doc(hidden)]

mod blame;
mod circumstance;
mod conclusion;
mod contrast;
mod divergence;
mod evidence;
mod example;
mod explanation;
mod feed;
mod key_events;
mod naming;
mod other_checks;
mod protocol;
mod replication;
mod responses;
mod scene;
mod spans;
mod symptom;
mod transactions;
pub mod words;

pub use example::label;
pub use explanation::{Explanation, Happening, Part, Server, Step};
pub use feed::FeedEvidence;
pub use protocol::{BrokenRule, Protocol, Timestamp, Timestamps, WrongTransaction};
pub use transactions::TransactionLog;

use checker::{Verdict, trace::KeyTrace};
use findings::Finding;
use histories::fault::{ExitDiagnosis, ReplicaComparison};
use timeline::Timeline;

/// Everything that an explanation may use.
#[derive(Debug)]
pub struct Case<'a> {
    /// The findings about the clients' operations.
    pub anomalies: Vec<&'a Finding>,
    /// The findings of all other checks.
    pub others: Vec<&'a Finding>,
    /// The checker's results.
    pub checked: &'a Verdict,
    /// The invalid keys, and valid ones to compare them with. Empty without the history.
    pub traces: &'a [KeyTrace<'a>],
    /// The transactions. Empty without the history.
    pub transactions: &'a TransactionLog,
    /// The evidence for the violations of the change feed.
    pub feeds: &'a [FeedEvidence],
    /// What the cluster went through.
    pub timeline: &'a Timeline,
    /// False if the history's times are only the order of its lines.
    pub has_clock: bool,
    /// The servers that crashed.
    pub exits: Vec<Exit<'a>>,
    /// The comparison of replicas after healing.
    pub comparison: Option<&'a ReplicaComparison>,
    /// The times of PD's last correct timestamp and of its first wrong one.
    pub wrong_timestamp_ns: Option<(u64, u64)>,
}

/// A server's crash.
#[derive(Debug)]
pub struct Exit<'a> {
    /// The name of its process.
    pub process: &'a str,
    /// Its store, unless it is a PD.
    pub store: Option<u64>,
    /// When it was noticed.
    pub at_ns: u64,
    /// The server's own record.
    pub diagnosis: &'a ExitDiagnosis,
}

/// Returns one explanation for each failure, the gravest first.
pub fn explain(case: &Case<'_>) -> Vec<Explanation> {
    let scene = &scene::Scene::of(case);
    let mut all = responses::explain(scene);
    all.extend(transactions::explain(scene));
    all.extend(other_checks::unnamed_anomalies(scene, &all));
    if let Some(first) = all.first_mut() {
        first.gaps.extend(responses::open_questions(scene));
    }
    if let Some(diverged) = divergence::explain(scene) {
        // A store with a wrong copy gives wrong responses too.
        let differs =
            |key| case.comparison.is_some_and(|it| it.differences.iter().any(|it| it.key.0 == key));
        let was_read = case.traces.iter().any(|it| it.first_wrong().is_some() && differs(it.key));
        match all.iter_mut().find(|it| was_read || it.store.is_some() && it.store == diverged.store)
        {
            Some(same) => {
                let key = diverged.key.map(|key| format!(", such as {key}")).unwrap_or_default();
                same.also.push(format!("{}{key}: {}", diverged.headline, diverged.sentence));
                same.findings.extend(diverged.findings);
            }
            None => all.push(diverged),
        }
    }
    all.extend(other_checks::explain(scene, &all));
    // An episode shows the very requests behind the anomaly that it left in the history.
    all.sort_by_key(|it| (it.severity, it.name != findings::Kind::Episode.id()));
    for it in &mut all {
        it.gaps.splice(..0, case.timeline.gaps().iter().cloned());
    }
    all
}

/// Joins the explanations of a history's shards. A failure has the keys of all shards, and the
/// example and evidence of the shard in which it showed first.
pub fn of_shards(mut all: Vec<Explanation>) -> Vec<Explanation> {
    all.sort_by_key(|it| (it.severity, it.keys == 0, it.at_ns.filter(|_| it.keys > 0)));
    let mut joined: Vec<Explanation> = Vec::new();
    for it in all {
        let symptom = symptom::Symptom::named(&it.name).filter(|_| it.keys > 0);
        let is_same = |own: &&mut Explanation| {
            own.name == it.name && (symptom.is_some() || own.findings == it.findings)
        };
        match (joined.iter_mut().find(is_same), symptom) {
            (None, _) => joined.push(it),
            (Some(first), Some(symptom)) => {
                (first.keys, first.times) =
                    (first.keys.saturating_add(it.keys), first.times.saturating_add(it.times));
                first.headline = symptom.headline(first.keys, first.times);
                first.findings.extend(it.findings);
                first.also.extend(it.also);
            }
            (Some(_), None) => {}
        }
    }
    joined
}
