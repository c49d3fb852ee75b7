//! Checks the proof of a verdict against the history, in one pass over each key.
//!
//! In: a history's events, and a proof as `jepsen-tikv check --proof` writes it. Out: the number of
//! keys that are proved, or the first thing that is wrong. This is the program to read if you want
//! to believe a verdict: it shares nothing with the checker but the reader of files, and looks for
//! nothing. The checker has to find an order; this one only walks along it.
//!
//! **Valid** is proved by an order of the key's operations: every completed operation is in it
//! once, each takes effect at a moment between its invocation and its return, the moments do not go
//! back, and every answer is what a register holds then (`walk`). It may leave out scans and
//! range deletes that fit in where the key is absent (`ranges`).
//!
//! **Invalid** is proved by a few operations that have no such order (`search`, which tries all).
//! They prove it for the whole key, because whatever they observed was written among them: taking
//! the others away from an order of all would leave an order of these (`stands_alone`).
//!
//! **Transactions** are proved together, by an order of their starts and commits or by a few that
//! have none (`transactions`).

mod calls;
mod ranges;
mod search;
mod transactions;

pub use calls::Calls;
use calls::{Act, Call};
use histories::jsonl::Text;
use ranges::Covering;
use serde::Deserialize;
use std::collections::{BTreeMap, HashSet};
use transactions::{Transactions, TransactionsProof};

/// A line of a proof.
#[derive(Debug, Deserialize)]
#[serde(untagged)]
enum Line {
    Transactions {
        transactions: TransactionsProof,
    },
    /// The event of a scan whose answer contradicts its request.
    Contradiction {
        contradiction: u64,
    },
    Key(KeyProof),
}

/// The proof of the verdict on a key; operations are named by the events that invoked them.
#[derive(Debug, Deserialize)]
#[serde(rename_all = "kebab-case")]
enum Proof {
    Order(Vec<u64>),
    NoOrder(Vec<u64>),
    Unproved(serde::de::IgnoredAny),
}

#[derive(Debug, Deserialize)]
struct KeyProof {
    key: Text,
    #[serde(flatten)]
    proof: Proof,
}

/// The number of keys with each kind of proof, and that of the transactions.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Proved {
    /// Keys whose operations have an order.
    pub valid: u64,
    /// Keys whose operations have none.
    pub invalid: u64,
    /// Keys without a proof.
    pub unproved: u64,
    /// The proof of all transactions together, if there are any.
    pub transactions: Option<Kind>,
    /// The event of a scan whose answer contradicts its request. That is wrong whatever the keys
    /// held, so they are not in the proof.
    pub contradiction: Option<u64>,
}

/// A kind of proof.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Kind {
    /// There is an order that explains all answers.
    Valid,
    /// There is none.
    Invalid,
    /// There is no proof.
    Unproved,
}

/// The reason why a proof is not accepted.
#[derive(Debug, thiserror::Error)]
pub enum ProofError {
    /// A line cannot be read.
    #[error("the proof cannot be read: {0}")]
    Unreadable(#[from] std::io::Error),
    /// A line breaks the format.
    #[error("a line of the proof is malformed: {0}")]
    Malformed(#[from] serde_json::Error),
    /// The proof does not hold for the history; the text names the step that fails.
    #[error("{0}")]
    Rejected(String),
}

/// Checks the lines of a proof, one for each key.
pub fn verify(
    calls: Calls,
    lines: impl Iterator<Item = std::io::Result<String>>,
) -> Result<Proved, ProofError> {
    use ProofError::Rejected;
    let Calls { mut keys, ranges, transactions, contradictions, .. } =
        calls.finish().map_err(Rejected)?;
    let mut proofs = BTreeMap::new();
    let mut transactions = Some(transactions);
    let mut proved = Proved::default();
    for line in lines {
        let line = serde_json::from_str(&line?)?;
        let KeyProof { key, proof } = match line {
            Line::Key(proof) => proof,
            Line::Contradiction { contradiction: event } if contradictions.contains(&event) => {
                return Ok(Proved { contradiction: Some(event), ..Proved::default() });
            }
            Line::Contradiction { contradiction: event } => {
                return Err(Rejected(format!(
                    "the response to event {event} does not contradict its request"
                )));
            }
            Line::Transactions { transactions: proof } => {
                let all = transactions
                    .take()
                    .ok_or_else(|| Rejected("the transactions appear twice".into()))?;
                proved.transactions = Some(of_transactions(all, &proof).map_err(Rejected)?);
                continue;
            }
        };
        let calls = keys
            .remove(&key.0)
            .ok_or_else(|| Rejected(format!("key {key} has nothing to prove")))?;
        proofs.insert(key.0, (calls, proof));
    }
    let mut covering = Covering::of(&ranges);
    for (key, (mut calls, proof)) in proofs {
        covering.advance(&key);
        let rejection = |why: String| Rejected(format!("key {}: {why}", Text(key.clone())));
        match proof {
            Proof::Order(order) => {
                walk(&calls, &covering, &order).map_err(rejection)?;
                proved.valid += 1;
            }
            Proof::NoOrder(operations) => {
                let own: HashSet<u64> = calls.iter().map(|call| call.event).collect();
                calls.extend(covering.all().filter(|call| !own.contains(&call.event)).cloned());
                calls.sort_by_key(|call| call.event);
                let some: HashSet<u64> = operations.into_iter().collect();
                let (some, others): (Vec<Call>, Vec<Call>) =
                    calls.into_iter().partition(|call| some.contains(&call.event));
                stands_alone(&some, &others).map_err(rejection)?;
                search::has_no_order(&some).map_err(rejection)?;
                proved.invalid += 1;
            }
            Proof::Unproved(_) => proved.unproved += 1,
        }
    }
    if let Some(event) = contradictions.first() {
        return Err(Rejected(format!(
            "event {event}: the response to a scan contradicts its request"
        )));
    }
    if transactions.is_some_and(|all| !all.is_empty()) {
        return Err(Rejected("the transactions are not in the proof".to_owned()));
    }
    match keys.keys().next() {
        Some(key) => Err(Rejected(format!("key {} is not in the proof", Text(key.clone())))),
        None => Ok(proved),
    }
}

/// Checks the proof of the transactions.
fn of_transactions(all: Transactions, proof: &TransactionsProof) -> Result<Kind, String> {
    let all = all.simplified(|event| match proof {
        TransactionsProof::NoOrder(some) | TransactionsProof::NotInTimestampOrder(some) => {
            some.contains(&event)
        }
        TransactionsProof::UnexplainedRead(reader) => *reader == event,
        TransactionsProof::Order(_)
        | TransactionsProof::OrderWithoutRealTime(_)
        | TransactionsProof::Unproved(_) => false,
    });
    match proof {
        TransactionsProof::Order(order) => all.walk(order, true).map(|()| Kind::Valid),
        TransactionsProof::OrderWithoutRealTime(order) => {
            all.walk(order, false).map(|()| Kind::Valid)
        }
        TransactionsProof::NoOrder(some) => {
            all.only(some).has_no_order(false).map(|()| Kind::Invalid)
        }
        TransactionsProof::NotInTimestampOrder(some) => {
            all.only(some).are_not_in_timestamp_order().map(|()| Kind::Invalid)
        }
        TransactionsProof::UnexplainedRead(event) => {
            all.has_unexplained_read(*event).map(|()| Kind::Invalid)
        }
        TransactionsProof::Unproved(_) => Ok(Kind::Unproved),
    }
}

/// Walks along an order, and keeps the moment and the register's content.
fn walk(calls: &[Call], covering: &Covering<'_>, order: &[u64]) -> Result<(), String> {
    let mut left: BTreeMap<u64, &Call> = calls.iter().map(|call| (call.event, call)).collect();
    let (mut now, mut content) = (0, None);
    let mut placed = HashSet::with_capacity(order.len());
    // The time by which the key was certainly present, if it still is.
    let mut present_by: Option<u64> = None;
    // The times between which it was present, however the moments are chosen.
    let mut lives = Vec::new();
    for event in order {
        let call = left.remove(event).or_else(|| covering.get(*event));
        let call = call.filter(|_| placed.insert(*event));
        let call =
            call.ok_or_else(|| format!("event {event} is not an operation, or appears twice"))?;
        now = now.max(call.invoked);
        if call.returned.is_some_and(|returned| returned < now) {
            return Err(format!("event {event} completed before its position in the order"));
        }
        if !call.act.fits(content.as_ref()) {
            return Err(format!(
                "event {event} would have a different result at its position in the order"
            ));
        }
        if let Some(written) = call.act.written() {
            content = written.cloned();
        }
        if content.is_some() {
            present_by = present_by.into_iter().chain(call.returned).min();
        } else if let Some(from) = present_by.take() {
            lives.push((from, Some(now)));
        }
    }
    lives.extend(present_by.map(|from| (from, None)));
    let own = left.into_values().filter(|call| call.returned.is_some());
    let of_ranges = lives.into_iter().flat_map(|(from, to)| covering.between(from, to));
    match own.chain(of_ranges).find(|call| !placed.contains(&call.event)) {
        Some(call) => Err(format!("event {} is missing from the order", call.event)),
        None => Ok(()),
    }
}

/// Returns true if one call had returned when the other one was invoked.
fn is_before(one: &Call, other: &Call) -> bool {
    one.returned.is_some_and(|returned| returned < other.invoked)
}

/// Checks that some operations observed nothing that one of the others may have written.
fn stands_alone(some: &[Call], others: &[Call]) -> Result<(), String> {
    for observer in some {
        let may_have_made = |other: &&Call| match (&observer.act, other.act.written()) {
            (_, None) | (Act::Write(_), _) => false,
            (Act::Read(seen) | Act::Swap(seen, _), Some(written)) => seen.as_ref() == written,
            (Act::ReadSomething, Some(written)) => written.is_some(),
            (Act::ReadOther(_), Some(_)) => true,
        };
        let in_time = |other: &&Call| observer.returned.is_none_or(|it| other.invoked <= it);
        // One of the operations certainly came between.
        let is_replaced = |other: &Call| {
            some.iter()
                .filter(|it| it.act.written().is_some())
                .any(|between| is_before(other, between) && is_before(between, observer))
        };
        let made = others.iter().filter(in_time).filter(may_have_made);
        if let Some(other) = made.into_iter().find(|other| !is_replaced(other)) {
            return Err(format!(
                "event {} may have seen what event {} wrote, which is not among the operations",
                observer.event, other.event
            ));
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests;
