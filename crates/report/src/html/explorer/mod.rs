//! The explorer, in which a reader steps through a history.
//!
//! One [`Reading`] of the history feeds the checker and the timeline. Their results are packed into
//! columns, which the modules in `scripts/` display. No script decides what is right or wrong.

mod accesses;
mod cluster;
mod episodes;
mod excerpt;
mod frame;
mod packing;
mod places;
mod reading;
mod tables;
#[cfg(test)]
mod tests;
mod words;

pub use excerpt::{Excerpt, Focus};
pub use frame::{html, script};
pub use reading::Reading;
pub use words::key as key_name;

use checker::TransactionsVerdict;
use judge::{
    Verdict,
    diagnosis::counterexamples::{edge_label, title_in},
};
use run_directory::RunDirectory;
use serde_json::{Value, json};

/// What a page holds of a history.
pub struct Explored {
    /// The packed history, followed by each episode with a finding.
    pub packs: Vec<String>,
    /// A sentence about the operations that are left out, if any are.
    pub left_out: Option<String>,
}

impl Explored {
    /// Joins a history with its verdict and the other files of its run.
    pub fn of(reading: Reading, judged: &Verdict, run: Option<&RunDirectory>) -> Self {
        let mut read = reading.finish(run);
        let mut about = cluster::describe(&read.timeline, judged, run, read.excerpt.centre_ns());
        about["end"] = read.end_ns.into();
        about["loaded"] = read.loaded_ns.into();
        about["hasClock"] = judged.has_clock().into();
        about["failures"] = failures(judged).into();
        about["anomalies"] = anomalies(judged).into();
        let tables = accesses::tabulate(&mut read, judged);
        let kept = read.timeline.operations().len() as u64;
        let left_out = read.excerpt.left_out(kept, read.operations, read.is_cut);
        let episodes = judged.reports.interleavings.iter().flat_map(|it| &it.findings);
        let packs = [tables.pack(about)].into_iter().chain(episodes.map(episodes::pack)).collect();
        Self { packs, left_out }
    }
}

fn failures(judged: &Verdict) -> Vec<Value> {
    let failure = |it: &explain::Explanation| {
        let example: Vec<u64> = it.example.iter().map(|step| step.operation).collect();
        let events = it.events.iter().map(|it| {
            json!({ "at": it.at_ns, "id": super::link::event(it), "text": it.text,
                "isCause": it.is_trigger })
        });
        let rules = it.protocol.wrong_transactions.iter();
        let rules = rules.map(|wrong| {
            let key = wrong.key.as_ref().map(|key| words::key(&key.0));
            json!({ "event": wrong.operation, "or": wrong.or, "key": key, "text": wrong.statement })
        });
        let timestamps = it.protocol.timestamps.named().map(|it| json!([it.value, it.name]));
        json!({ "headline": it.headline, "at": it.at_ns, "example": example,
            "since": it.since_ns.filter(|_| !it.is_of_responses()), "until": it.until_ns.or(it.at_ns),
            "region": it.region, "note": note(it),
            "feed": it.protocol.feed, "rules": rules.collect::<Vec<_>>(),
            "timestamps": timestamps.collect::<Vec<_>>(),
            "events": events.collect::<Vec<_>>(),
            "key": it.key.as_ref().map(|key| words::key(&key.0)),
            "wrong": it.wrong().map(|step| step.operation) })
    };
    judged.explained().iter().map(failure).collect()
}

/// What the step's pane adds to a failure's headline. The crash that reveals diverged replicas may
/// be that of a correct store, about another region.
fn note(failure: &explain::Explanation) -> Option<&str> {
    let detail = failure.details.first()?;
    let is_of_other =
        detail.kind == explain::DetailKind::Crash && failure.name != findings::Kind::Crash.id();
    Some(if is_of_other { failure.standalone() } else { &detail.text })
}

/// The anomalies of transactions, and the responses that contradict their own requests.
fn anomalies(judged: &Verdict) -> Vec<Value> {
    let checked = &judged.checked;
    let failures = judged.explained();
    let of_transactions =
        checked.transactions.iter().flat_map(TransactionsVerdict::ranked).enumerate().map(
            |(at, it)| {
                let own = failures.iter().filter(|it| it.protocol.anomaly == Some(at));
                let further = own.flat_map(|it| &it.protocol.further).map(|it| &it.operation);
                let operations: Vec<_> =
                    it.counterexample.operations.iter().chain(further).collect();
                let involved = judged.evidence_for(it).map_or(&[][..], |known| &known.transactions);
                let edges = it.cycle.iter().map(|edge| {
                    json!({ "from": edge.from, "to": edge.to, "label": edge_label(edge, involved),
                "key": edge.key.as_ref().map(|key| words::key(&key.0)) })
                });
                json!({ "title": title_in(checked, it.kind), "sentence": it.counterexample.sentence,
            "operations": operations, "edges": edges.collect::<Vec<_>>() })
            },
        );
    let contradictions = checked.contradictions.iter().take(cluster::ITEMS_MAX).map(|it| {
        json!({ "title": "impossible response", "sentence": it.sentence,
            "operations": [it.event], "edges": [] })
    });
    of_transactions.chain(contradictions).collect()
}
