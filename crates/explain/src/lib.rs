//! Explains failures: what happened, one example, what the replicas went through, and what sets the
//! wrong responses apart from the correct ones.
//!
//! [`explain`] is a pure function of a [`Case`], and every output renders its result. A case has no
//! plan and no header, so nothing here can know which defect was switched on.
mod attribution;
pub mod bug;
mod case;
mod causes;
mod ending;
mod evidence;
mod explanation;
mod other_checks;
mod responses;
mod scene;
mod spans;
mod symptom;
pub mod timeline;
mod transactions;
pub mod words;

pub use case::{
    Case,
    request_record::RequestRecord,
    transaction_log::TransactionLog,
    trouble::{Awaited, Evidence, Exit, FeedEvidence, Served, ServedRequest, Stall, Trouble},
};
pub use explanation::{
    Detail, DetailKind, Explanation, Happening, Marked, Part, Server, Step,
    cause::{Cause, Mechanism},
    component::Component,
    protocol::{
        BrokenRule, Further, KeyRequests, ListedRequest, Protocol, Timestamp, Timestamps,
        WrongTransaction,
    },
    trigger::Trigger,
};

pub(crate) use responses::example::label;

/// Returns one explanation for each failure, the gravest first.
pub fn explain(case: &Case<'_>) -> Vec<Explanation> {
    let scene = &scene::Scene::of(case);
    let mut all = responses::explain(scene);
    all.extend(transactions::explain(scene));
    all.extend(other_checks::unnamed_anomalies(scene, &all));
    if let Some(first) = all.first_mut() {
        first.gaps.extend(responses::open_questions(scene));
    }
    crate::other_checks::divergence::add(scene, &mut all);
    all.extend(other_checks::explain(scene, &all));
    crate::other_checks::feed::join(&mut all);
    // An episode shows the very requests behind the anomaly that it left in the history.
    all.sort_by_key(|it| (it.severity, it.name != findings::Kind::Episode.id()));
    for it in &mut all {
        it.gaps.splice(..0, case.timeline.gaps().iter().cloned());
        let antecedents = crate::causes::antecedents::Antecedents::of(scene, it);
        attribution::add(scene, it, &antecedents);
        antecedents.add_to(it);
        complete(case, it);
    }
    all
}

/// Gives a failure the name, the beginning and the conclusion that its own module left open.
fn complete(case: &Case<'_>, it: &mut Explanation) {
    if it.plain_name.is_empty() {
        it.plain_name = it.title().unwrap_or_else(|| it.name.replace('-', " "));
    }
    if it.severity == findings::Severity::WrongData {
        it.cause.get_or_insert(Cause::UNKNOWN);
    }
    // The older value may have been written long before the rest of the example.
    let recent = it.example.iter().skip((it.example.len() > 2).into()).map(|it| it.invoke_ns);
    let first_ns = recent.chain(it.trigger().map(|it| it.at_ns)).chain(it.at_ns).min();
    it.since_ns = it.since_ns.or(first_ns);
    let was_read = !case.timeline.operations().is_empty() || !case.timeline.events().is_empty();
    if !was_read && it.wrong().is_none() && it.store.is_none() {
        it.conclusion.clear();
    } else if it.conclusion.is_empty() {
        it.conclusion = format!(
            "{}: its check does not record which server caused it",
            crate::causes::blame::NOWHERE
        );
    }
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
