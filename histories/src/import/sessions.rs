//! Histories that have only the order within each session (each client's sequence of operations).
//!
//! Keys cannot be checked one by one then, because only real time composes. Single operations
//! therefore become transactions of one key each, for which snapshot isolation in session order is
//! sequential consistency.

use std::collections::BTreeSet;

use super::raw::RawEvent;
use crate::borrowed::{AnswerRef, OperationRef, OutcomeRef};
use crate::error::MalformedReason;
use crate::event::{Outcome, What};
use crate::operation::{Answer, Operation};
use crate::transaction::{Committed, Seen, Step, Transaction};

/// How the operations of a file's clients are listed.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub(super) enum Listing {
    /// A client appears again after another one.
    #[default]
    Interleaved,
    /// One client after the other.
    BySession,
    /// One client, or one operation of each: both orders mean the same so far.
    Trivial,
}

impl Listing {
    pub(super) fn of(operations: &[&RawEvent]) -> Self {
        let client = |raw: &RawEvent| (raw.process, raw.name().text());
        let sessions = operations.chunk_by(|a, b| client(a) == client(b));
        let clients: Vec<_> = sessions.map(|session| client(session[0])).collect();
        if clients.iter().collect::<BTreeSet<_>>().len() < clients.len() {
            Self::Interleaved
        } else if clients.len() == 1 || clients.len() == operations.len() {
            Self::Trivial
        } else {
            Self::BySession
        }
    }
}

/// The event of a transaction that does what a single operation does; its completion if there is
/// an outcome.
pub(super) fn as_transaction(
    operation: OperationRef<'_>,
    outcome: Option<OutcomeRef<'_>>,
) -> Result<What, MalformedReason> {
    let steps = match operation {
        OperationRef::Get { key } => vec![Step::Read(key.into())],
        OperationRef::Put { key, value } => vec![Step::Write(key.into(), value.into())],
        OperationRef::Delete { key } => vec![Step::Delete(key.into())],
        OperationRef::Cas { key, new, .. } => {
            vec![Step::Read(key.into()), Step::Write(key.into(), new.into())]
        }
        OperationRef::Other(_) => unreachable!("imported single operations are of the other kinds"),
    };
    let request = Operation::Transaction(Box::new(Transaction { steps, ..Transaction::default() }));
    let committed =
        |seen| Outcome::Ok(Answer::Committed(Box::new(Committed { seen, ..Committed::default() })));
    let Some(outcome) = outcome else { return Ok(What::Invoke(request)) };
    let outcome = match (operation, outcome) {
        (_, OutcomeRef::Fail) => Outcome::Fail,
        (_, OutcomeRef::Ok(AnswerRef::Got(seen) | AnswerRef::Cas { previous: seen, .. })) => {
            committed(vec![Seen::Value(seen.map(Vec::from))])
        }
        (OperationRef::Cas { .. }, _) => {
            return Err(MalformedReason::Shape(
                "a CAS that did not certainly swap cannot be checked in session order alone: pass \
                 --order lines if the lines are in real-time order"
                    .to_owned(),
            ));
        }
        (OperationRef::Get { .. }, _) | (_, OutcomeRef::Info) => Outcome::Info,
        (_, OutcomeRef::Ok(_)) => committed(Vec::new()),
    };
    Ok(What::Complete(request, outcome))
}
