//! Explains the anomalies of transactions. They are one failure, because the name of an anomaly
//! depends on which transactions happened to run.
//!
//! The checker's cycles are wrong only as a whole. Timestamps say which response is: [`rules`] finds
//! every breach of the protocol in the transaction log, [`account`] describes the one behind a
//! counterexample, and [`cause`] looks for its store.

mod aborted;
mod account;
mod cause;
mod layer;
mod lock_loss;
mod missed_writes;
mod missing_commit;
mod plain;
mod reads;
mod requests;
mod rules;
#[cfg(test)]
mod tests;
mod unplaced;
mod versions;

use crate::{
    Explanation, Further, Part, Server, Step, WrongTransaction,
    case::transaction_log::TransactionLog, scene::Scene,
};
use account::Account;
use checker::{Anomalous, TransactionsVerdict};
use findings::Kind;
use histories::{Operation, What, jsonl::Text};
use missing_commit::MissingCommit;
use rules::{Breach, Breaches};
use std::collections::BTreeSet;
use text::words::{count, counted, listed};
use versions::Versions;

/// The number of anomalies that the page shows with their MVCC records.
const EXAMPLES_MAX: usize = 5;
/// The number of wrong transactions that are stored.
const WRONG_MAX: usize = 1_000;

pub(crate) fn explain(scene: &Scene<'_>) -> Option<Explanation> {
    let (case, log) = (scene.case, scene.case.transactions);
    let verdict = case.checked.transactions.as_ref()?;
    let ranked = verdict.ranked();
    let mut it = named(scene, verdict, ranked.first()?);
    let versions = &Versions::of(log, verdict.real_time);
    let Breaches { all: breaches, are_all } = rules::breaches(versions);
    let behind: Vec<_> = ranked.iter().map(|it| behind(versions, it, &breaches)).collect();
    let alike = (0..ranked.len().min(EXAMPLES_MAX)).filter(|at| ranked[*at].kind == ranked[0].kind);
    let doubts = |it: &Breach| {
        let key = it.key.map(|it| versions.keys[it].name);
        let store = key.and_then(|key| cause::request(scene, key, it.wrong, Some(it))?.by);
        2 * u8::from(it.alternative().is_some())
            + u8::from(store.is_some_and(|it| it.alternative.is_some()))
    };
    let place = alike.min_by_key(|at| behind[*at].map_or(u8::MAX, doubts))?;
    let (anomaly, breach) = (ranked[place], behind[place]);
    let found = &anomaly.counterexample;
    let shown: Option<Vec<usize>> = found.operations.iter().map(|it| log.find(*it)).collect();
    let Some(mut shown) = shown else { return Some(it) };
    let mut involved = breach.map_or_default(Breach::involved);
    let aborted = breach.and_then(|it| aborted::find(scene, versions, it, &breaches));
    involved.extend(aborted.as_ref().map(|it| it.txn));
    shown.extend(involved.difference(&shown.iter().copied().collect()));

    let account = Account::of(versions, shown);
    let key = breach.and_then(|it| it.key).or_else(|| keys(versions, anomaly).first().copied());
    it.key = key.map(|it| Text(versions.keys[it].name.to_vec()));
    it.sentence = account.timestamps.shorten(&found.sentence);
    if let Some(breach) = breach {
        it.plain_sentence = Some(plain::sentence(scene, versions, breach));
    } else if let Some((sentence, key)) = it.plain_sentence.as_mut().zip(it.key.as_ref()) {
        *sentence = format!("{sentence} on {key}");
    }
    it.example = steps(scene, &account, anomaly, breach, it.key.as_ref());
    it.protocol.anomaly = Some(place);
    let further = account.shown[found.operations.len()..].iter();
    let further = further
        .map(|txn| Further { operation: log.all[*txn].event, text: account.steps(*txn, key) });
    it.protocol.further = further.collect();
    it.protocol.rule = breach.map(|it| account.rule(it));
    let marked = breach.into_iter().chain(behind.into_iter().flatten()).chain(&breaches);
    it.protocol.wrong_transactions = wrong_transactions(log, versions, marked);
    add_fate_of_write(scene, versions, &account, (key, breach), &mut it);
    it.protocol.timestamps = account.timestamps;
    cause::add(scene, versions, &mut it, breach, &breaches);
    let missed = missed_writes::sample(scene, versions, &breaches);
    it.cause = Some(crate::causes::missed_writes::cause(scene, missed));
    it.pattern.extend(aborted.map(|it| it.pattern));
    add_counts(log, &mut it, breach, (&breaches, are_all));
    Some(it)
}

/// Adds a write's missing commit record, and the requests on its key or else on the example's.
fn add_fate_of_write(
    scene: &Scene<'_>,
    versions: &Versions<'_>,
    account: &Account<'_>,
    (key, breach): (Option<usize>, Option<&Breach>),
    to: &mut Explanation,
) {
    if breach.is_some_and(|breach| breach.rule.is_of_timestamps()) {
        return;
    }
    let key = breach.and_then(|breach| breach.unplaced_key).or(key);
    let missing = MissingCommit::find(versions, &account.shown, key);
    to.protocol.missing_commit = missing.map(|missing| missing.sentence(scene, versions, account));
    let mut parties = Vec::from_iter(missing.map(|missing| missing.txn));
    match breach {
        Some(breach) => parties.extend([breach.other, breach.wrong]),
        None => parties.extend(&account.shown),
    }
    if let Some(key) = missing.map(|missing| missing.key).or(key) {
        requests::add(scene, versions, account, (key, &parties), to);
    }
}

fn named(scene: &Scene<'_>, verdict: &TransactionsVerdict, first: &Anomalous) -> Explanation {
    let mut seen = BTreeSet::new();
    let kinds = verdict.ranked().into_iter().filter(|it| seen.insert(it.kind));
    let titles: Vec<String> = kinds.map(|it| verdict.title(it.kind)).collect();
    let findings = scene.case.troubles.iter().map(|it| it.finding);
    let findings = scene.case.anomalies.iter().copied().chain(findings);
    let findings = findings.filter(|it| matches!(it.kind, Kind::Isolation | Kind::Invariant));
    let among = counted(verdict.committed, "transaction");
    Explanation {
        name: first.kind.name(),
        headline: format!("{} among {among}", listed(&titles)),
        findings: findings.map(|it| it.identity.clone()).collect(),
        sentence: first.counterexample.sentence.clone(),
        plain_sentence: Some(format!(
            "{} in {}",
            verdict.title(first.kind),
            counted(first.counterexample.operations.len(), "transaction")
        )),
        operations: ["txn".into()].into(),
        ..Explanation::default()
    }
}

/// The keys of a counterexample, those of its cycle first.
fn keys(versions: &Versions<'_>, anomaly: &Anomalous) -> Vec<usize> {
    let of_cycle = anomaly.cycle.iter().filter_map(|it| Some(&it.key.as_ref()?.0));
    let steps = anomaly.counterexample.events.iter().flat_map(|it| match &it.what {
        What::Invoke(Operation::Transaction(it)) => &it.steps[..],
        _ => &[],
    });
    let all = of_cycle.chain(steps.map(histories::Step::key));
    all.filter_map(|it| versions.log.keys.get(it).copied()).collect()
}

/// The breach that shares most with an anomaly. A list can lose an element to an append that the
/// counterexample does not need.
fn behind<'a>(
    versions: &Versions<'_>,
    anomaly: &Anomalous,
    all: &'a [Breach],
) -> Option<&'a Breach> {
    let operations = anomaly.counterexample.operations.iter();
    let own: BTreeSet<usize> = operations.filter_map(|it| versions.log.find(*it)).collect();
    let keys: BTreeSet<usize> = keys(versions, anomaly).into_iter().collect();
    let is_related = |it: &&Breach| {
        let is_append =
            |key| versions.log.all[it.wrong].written(key).is_some_and(|it| it.is_append);
        let is_indirect = it.unplaced_key.is_some() || it.key.is_some_and(is_append);
        (own.contains(&it.wrong) || own.contains(&it.other) && is_indirect)
            && it.key.is_none_or(|key| keys.contains(&key))
    };
    all.iter()
        .filter(is_related)
        .min_by_key(|it| (!it.rule.is_of_timestamps(), it.involved().difference(&own).count()))
}

fn steps(
    scene: &Scene<'_>,
    account: &Account<'_>,
    anomaly: &Anomalous,
    breach: Option<&Breach>,
    key: Option<&Text>,
) -> Vec<Step> {
    let log = scene.case.transactions;
    let wrong = breach.map(|it| it.wrong).or_else(|| log.find(anomaly.counterexample.about?));
    let steps = account.shown.iter().filter_map(|&txn| {
        let it = scene.case.timeline.operation(log.all[txn].event)?;
        let part = match breach {
            _ if Some(txn) == wrong => Part::FirstWrong,
            Some(it) if it.alternative() == Some(txn) => Part::OtherSide,
            Some(it) if it.other == txn => Part::Conflict,
            Some(it) if it.source == Some(txn) => Part::Source,
            _ => Part::Context,
        };
        let request = key.and_then(|key| cause::request(scene, &key.0, txn, breach));
        Some(Step {
            part,
            operation: it.event,
            client: Some(it.client),
            text: account.label(txn),
            invoke_ns: it.invoke_ns,
            finish_ns: it.finish_ns.filter(|_| it.outcome != crate::timeline::Outcome::Info),
            server: request.and_then(|it| it.by).as_ref().map(Server::from),
        })
    });
    let mut steps: Vec<Step> = steps.collect();
    steps.sort_by_key(|it| (it.invoke_ns, it.operation));
    steps
}

fn wrong_transactions<'a>(
    log: &TransactionLog,
    versions: &Versions<'_>,
    breaches: impl Iterator<Item = &'a Breach>,
) -> Vec<WrongTransaction> {
    let mut seen = BTreeSet::new();
    let all = breaches.filter(|it| seen.insert(it.wrong)).map(|it| WrongTransaction {
        operation: log.all[it.wrong].event,
        key: it.key.map(|key| Text(versions.keys[key].name.to_vec())),
        statement: it.rule.words()[1].into(),
        or: it.alternative().map(|it| log.all[it].event),
    });
    all.take(WRONG_MAX).collect()
}

/// Says how many transactions broke each rule.
fn add_counts(
    log: &TransactionLog,
    to: &mut Explanation,
    example: Option<&Breach>,
    (all, are_all): (&[Breach], bool),
) {
    let bound = if are_all { "" } else { "at least " };
    let scope = if log.is_cut {
        format!("among the first {}", count(log.all.len() as u64))
    } else {
        "in the whole history".into()
    };
    for of_rule in all.chunk_by(|a, b| a.rule == b.rule) {
        let (rule, times) = (of_rule[0].rule, of_rule.chunk_by(|a, b| a.wrong == b.wrong).count());
        let number = format!("{bound}{}", counted(times, "transaction"));
        if example.is_some_and(|it| it.rule == rule) {
            to.times = times;
            to.pattern.insert(0, format!("this is proven of {number} {scope}"));
        } else {
            to.also.push(format!("{} ({number})", rule.words()[1]));
        }
    }
    if to.protocol.wrong_transactions.len() == WRONG_MAX {
        to.gaps.push(format!("at most {} are marked", counted(WRONG_MAX, "wrong transaction")));
    }
}
