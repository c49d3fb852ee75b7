//! Marks the faults and kinds of operation that the evidence of a failure involves as failed.

use crate::Verdict;
use evidence::Header;
use findings::{Status, Topic};

pub(crate) fn blame(run: &mut Verdict, header: &Header) {
    let explanations = &run.explanations;
    let faults = run.confirmed_faults().map(|it| &it.seen);
    let faults: Vec<_> =
        faults.filter(|it| explanations.iter().any(|own| own.faults.contains(&it.fault))).collect();
    let mut asks = header.goals().unwrap_or_default();
    asks.retain(|ask| faults.iter().any(|it| ask.is_met_by_fault(&it.name, it.fault)));
    for request in run.requests.iter_mut().filter(|it| it.result == Status::Passed) {
        // Transactions are requested by mode, as in `optimistic txn`.
        let name = if request.name.ends_with(" txn") { "txn" } else { &request.name };
        let is_involved = match request.topic {
            Topic::Operation => explanations.iter().any(|it| it.operations.contains(name)),
            _ => asks.iter().any(|it| it.is_answered_by(request)),
        };
        if is_involved {
            request.result = Status::Failed;
        }
    }
}
