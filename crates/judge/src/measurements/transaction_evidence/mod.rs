//! What a TiKV developer needs to follow a transaction anomaly: timestamps, stores and MVCC records.
//!
//! In: the checker's anomalies, the history, and `mvcc.jsonl` if the run has it. Out: one
//! [`Evidence`] for each of the first anomalies, a part of `verdict.json`. It decides nothing, and
//! leaves out what the files do not say.

mod excerpt;
#[cfg(test)]
mod tests;

pub use excerpt::{Excerpt, ExcerptRow};

use checker::{Anomalous, AnomalyKind, TransactionsVerdict};
use evidence::records::mvcc::{self, Ts};
use histories::{
    Answer, ClientId, Event, Key, Mode, Operation, Outcome, Process, Step, What, jsonl,
};
use run_directory::RunDirectory;
use serde::{Deserialize, Serialize};
use std::{
    collections::{BTreeMap, BTreeSet},
    path::Path,
};

/// The number of anomalies that get evidence.
const ANOMALIES_MAX: usize = 5;
/// The number of keys of an anomaly whose records are selected.
const KEYS_MAX: usize = 4;

/// The evidence for one anomaly.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct Evidence {
    /// The anomaly's kind.
    pub kind: AnomalyKind,
    /// The transactions of its counterexample, T1 first.
    pub transactions: Vec<Involved>,
    /// The keys of the counterexample, those of the dependency cycle first.
    pub keys: Vec<jsonl::Text>,
    /// The MVCC records of these keys near the transactions, where the run saved them.
    #[serde(skip_serializing_if = "Vec::is_empty", default)]
    pub mvcc: Vec<Excerpt>,
}

/// A transaction of a counterexample. Only a committed one has timestamps.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct Involved {
    /// The index of the event that invoked it.
    pub event: u64,
    /// The client, by its number in the history's file.
    pub client: i64,
    /// Its mode.
    pub mode: Mode,
    /// Its outcome.
    pub outcome: TransactionOutcome,
    /// The time of its invocation, nanoseconds since the run's start.
    pub invoke_ns: u64,
    /// The time of its response; none if the outcome is unknown.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub finish_ns: Option<u64>,
    /// The timestamp of its snapshot.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub start_ts: Option<Ts>,
    /// The timestamp of its last pessimistic lock request.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub for_update_ts: Option<Ts>,
    /// The timestamp of its writes.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub commit_ts: Option<Ts>,
    /// The stores that served its requests, by region, if the client recorded them.
    #[serde(skip_serializing_if = "BTreeSet::is_empty", default)]
    pub served_by: BTreeSet<ServedBy>,
    /// The steps that the counterexample keeps.
    #[serde(skip)]
    pub(crate) steps: Vec<Step>,
}

/// The outcome of a transaction, named as in a history.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum TransactionOutcome {
    /// It committed.
    Ok,
    /// It certainly did not commit.
    Fail,
    /// It may have committed.
    #[default]
    Info,
}

/// A store that responded to a request without a region error.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct ServedBy {
    /// The region of the request.
    pub region: u64,
    /// The store.
    pub store: u64,
}

impl Evidence {
    /// Returns true if this is about an anomaly.
    pub(crate) fn is_of(&self, anomaly: &Anomalous) -> bool {
        let events = self.transactions.iter().map(|it| &it.event);
        self.kind == anomaly.kind && events.eq(&anomaly.counterexample.operations)
    }

    /// The writes that have no commit record, each as its transaction's event and its key.
    pub(crate) fn missing_commits(&self) -> Vec<(u64, Key)> {
        let mut all = Vec::new();
        for excerpt in &self.mvcc {
            let writers = excerpt
                .missing
                .iter()
                .filter_map(|number| self.transactions.get(number.checked_sub(1)?));
            all.extend(writers.map(|txn| (txn.event, excerpt.key.0.clone())));
        }
        all
    }
}

/// Collects the evidence for the first anomalies, in their ranked order. `history` is the judged
/// file if it can be read again.
pub(crate) fn collect(
    verdict: &TransactionsVerdict,
    history: Option<&Path>,
    run: Option<&RunDirectory>,
) -> Vec<Evidence> {
    let mut all: Vec<Evidence> =
        verdict.ranked().into_iter().take(ANOMALIES_MAX).map(of_anomaly).collect();
    if all.is_empty() {
        return all;
    }
    // A counterexample lacks what the checker does not need, such as the stores.
    let wanted = all.iter().flat_map(|it| &it.transactions).map(|it| it.event).collect();
    let events = history.and_then(|path| jsonl::Reader::new(jsonl::text(path).ok()?).ok());
    let recorded = transactions(events.into_iter().flatten().map_while(Result::ok), Some(&wanted));
    for txn in all.iter_mut().flat_map(|it| &mut it.transactions) {
        let is_same = |it: &&Involved| (it.event, it.client) == (txn.event, txn.client);
        if let Some(recorded) = recorded.iter().find(is_same) {
            *txn = Involved { steps: std::mem::take(&mut txn.steps), ..recorded.clone() };
        }
    }
    let keys = all.iter().flat_map(|it| it.keys.iter().take(KEYS_MAX)).map(|key| &key.0).collect();
    let saved = run.map_or_default(|run| mvcc::read(run, &keys));
    for evidence in &mut all {
        let saved = evidence.keys.iter().take(KEYS_MAX).filter_map(|key| saved.get(&key.0));
        let saved: Vec<_> = saved.collect();
        let transactions: Vec<_> = evidence
            .transactions
            .iter()
            .map(|txn| excerpt::with_found_commit(txn, &saved))
            .collect();
        evidence.mvcc = saved.iter().map(|it| excerpt::excerpt(it, &transactions)).collect();
    }
    all
}

fn of_anomaly(anomaly: &Anomalous) -> Evidence {
    let found = &anomaly.counterexample;
    let mut transactions = transactions(found.events.iter().cloned(), None);
    for (txn, original) in transactions.iter_mut().zip(&found.operations) {
        txn.event = *original;
    }
    let of_cycle = anomaly.cycle.iter().filter_map(|edge| Some(&edge.key.as_ref()?.0));
    // A scan names bounds; the key that it got wrong is in the step of its writer.
    let steps = transactions.iter().flat_map(|it| &it.steps);
    let of_steps = steps.filter(|step| !matches!(step, Step::Scan(_))).map(Step::key);
    let mut seen: BTreeSet<&Key> = BTreeSet::new();
    let keys = of_cycle.chain(of_steps).filter(|key| seen.insert(key));
    let keys = keys.map(|key| jsonl::Text(key.clone())).collect();
    Evidence { kind: anomaly.kind, transactions, keys, mvcc: Vec::new() }
}

/// The transactions that the `wanted` events invoke, or all of them, in the order of invocation.
fn transactions(
    events: impl Iterator<Item = Event>,
    wanted: Option<&BTreeSet<u64>>,
) -> Vec<Involved> {
    let (mut all, mut open) = (Vec::new(), BTreeMap::<ClientId, usize>::new());
    for event in events {
        let Process::Client(client) = event.process else { continue };
        match event.what {
            What::Invoke(Operation::Transaction(request))
                if wanted.is_none_or(|it| it.contains(&event.index)) =>
            {
                open.insert(client, all.len());
                all.push(Involved {
                    event: event.index,
                    client: histories::number_in_file(client),
                    mode: request.mode,
                    invoke_ns: event.time_ns,
                    steps: request.steps,
                    ..Involved::default()
                });
            }
            What::Complete(..) => {
                if let Some(at) = open.remove(&client) {
                    all[at].complete(&event);
                }
            }
            _ => {}
        }
        if open.is_empty() && wanted.is_some_and(|it| it.len() == all.len()) {
            break;
        }
    }
    all
}

impl Involved {
    fn complete(&mut self, event: &Event) {
        let served = event.attempts.iter().filter(|attempt| attempt.error.is_none());
        self.served_by = served
            .filter_map(|it| Some(ServedBy { region: it.region?, store: it.store? }))
            .collect();
        self.outcome = match &event.what {
            What::Complete(_, Outcome::Ok(Answer::Committed(it))) => {
                [self.start_ts, self.for_update_ts, self.commit_ts] =
                    [it.start_ts, it.for_update_ts, it.commit_ts].map(|ts| ts.map(Ts));
                TransactionOutcome::Ok
            }
            What::Complete(_, Outcome::Fail) => TransactionOutcome::Fail,
            _ => return,
        };
        self.finish_ns = Some(event.time_ns);
    }
}
