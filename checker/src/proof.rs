//! Proofs: the evidence for a key's verdict, so that a small program can check it.
//!
//! In: a history that was judged without forgetting anything, and its verdict. Out: for a valid key
//! an order of its operations that explains all their answers, for an invalid one the operations of
//! its counterexample. A key that only a search could decide has no proof; its verdict stands
//! without one. The crate `verifier` reads proofs, and shares no code with this one.

use histories::jsonl::Text;
use rayon::prelude::*;
use serde::Serialize;

use crate::call::{ABSENT, Call, NOTHING, UNLIKE};
use crate::engine::unique;
use crate::history::History;
use crate::near_linear;
use crate::options::Options;
use crate::transactions::{self, TransactionsProof};
use crate::verdict::{HistoryVerdict, Validity};

/// The proof of the verdict on a key. Operations are named by the events that invoked them.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct KeyProof {
    /// The key.
    pub key: Text,
    /// The operations that it rests on.
    #[serde(flatten)]
    pub proof: Proof,
}

/// The operations that a verdict rests on.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[serde(rename_all = "kebab-case")]
pub enum Proof {
    /// The key is valid: these operations took effect in this order, each at a moment between its
    /// invocation and its return.
    Order(Vec<u32>),
    /// The key is invalid: these operations alone have no such order.
    NoOrder(Vec<u64>),
    /// A search decided, or nothing did.
    Unproved(Validity),
}

/// The proof of a verdict, a line for each part.
#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
#[serde(untagged)]
pub enum ProofLine {
    /// The proof of the verdict on a key.
    Key(KeyProof),
    /// The proof of the verdict on all transactions.
    Transactions {
        /// The transactions that it rests on.
        transactions: TransactionsProof,
    },
    /// An answer that contradicts its request: nothing else need be proved.
    Contradiction {
        /// The event that invoked the operation.
        contradiction: u64,
    },
}

/// Returns the proofs of all keys, and of the transactions if there are any.
pub fn prove(history: &History, verdict: &HistoryVerdict, options: &Options) -> Vec<ProofLine> {
    if let Some(first) = verdict.contradictions.get(history.imported_contradictions) {
        return vec![ProofLine::Contradiction { contradiction: first.event }];
    }
    let transactions = verdict.transactions.as_ref().map(|verdict| ProofLine::Transactions {
        transactions: transactions::prove(&history.transactions, verdict, options),
    });
    let keys = prove_keys(history, verdict).into_iter().map(ProofLine::Key);
    keys.chain(transactions).collect()
}

/// The most operations of which the verifier tries every order.
const NO_ORDER_MAX: usize = 64;

fn prove_keys(history: &History, verdict: &HistoryVerdict) -> Vec<KeyProof> {
    let keys = history.keys.par_iter().zip(&verdict.keys);
    let proof = |(key, judged): (&crate::key_history::KeyHistory, &crate::verdict::KeyVerdict)| {
        let proof = match (judged.validity, &judged.counterexample) {
            (Validity::Valid, _) => order(&key.calls).map(Proof::Order),
            (Validity::Invalid, Some(found)) if found.operations.len() <= NO_ORDER_MAX => {
                Some(Proof::NoOrder(found.operations.clone()))
            }
            _ => None,
        };
        let proof = proof.unwrap_or(Proof::Unproved(judged.validity));
        KeyProof { key: Text(key.key.clone()), proof }
    };
    keys.map(proof).collect()
}

/// A call at its place: the moment at which it takes effect, and the state afterwards.
struct Placed {
    event: u32,
    at: u64,
    after: u32,
}

/// Returns the events of the calls in an order that explains them.
pub(crate) fn order(calls: &[Call]) -> Option<Vec<u32>> {
    // An expiry may as well not have happened, unless somebody saw it.
    let calls: Vec<&Call> = calls.iter().filter(|call| !is_expiry(call)).collect();
    let (decide, look): (Vec<&Call>, Vec<&Call>) =
        calls.into_iter().partition(|call| unique::is_decidable(call));
    let ops: Vec<near_linear::Op> = decide.iter().filter_map(|call| unique::op(call)).collect();
    let (mut state, mut at) = (ABSENT, 0);
    let mut placed = vec![Placed { event: u32::MAX, at, after: state }];
    for index in near_linear::order(ops.as_slice())? {
        let call = decide[index];
        (state, at) = (call.step(state)?, at.max(call.invoke));
        if at > call.finish {
            return None;
        }
        placed.push(Placed { event: call.event, at, after: state });
    }
    // A call that only looks at the state goes behind the first call that leaves a fitting one.
    let mut looks: Vec<(usize, u32)> = Vec::new();
    for call in look {
        if call.writes != NOTHING && call.writes != UNLIKE {
            return None;
        }
        let from = placed.partition_point(|it| it.at <= call.invoke) - 1;
        let open = placed[from..].iter().take_while(|it| it.at <= call.finish);
        let fits = open.take(LOOKS_MAX).position(|it| call.step(it.after).is_some())?;
        looks.push((from + fits, call.event));
    }
    looks.sort_unstable();
    let mut looks = looks.into_iter().peekable();
    let mut events = Vec::with_capacity(placed.len() + looks.len());
    for (place, call) in placed.iter().enumerate() {
        events.extend((place > 0).then_some(call.event));
        while let Some((_, event)) = looks.next_if(|(behind, _)| *behind == place) {
            events.push(event);
        }
    }
    Some(events)
}

/// The number of places that are tried for a call that only looks at the state.
const LOOKS_MAX: usize = 1_000;

fn is_expiry(call: &Call) -> bool {
    call.is_unknown() && call.writes == ABSENT && call.expects < crate::call::IMPOSSIBLE
}
