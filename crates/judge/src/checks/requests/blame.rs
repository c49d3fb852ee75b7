//! Marks the faults and kinds of operation that the evidence of a failure involves as failed.

use crate::checks::operation_kinds::operation_name;
use crate::run_reports::NemesisReport;
use evidence::Header;
use explain::Explanation;
use findings::{Requested, Status, Topic};

pub(crate) fn blame(
    requests: &mut [Requested],
    explanations: &[Explanation],
    nemesis: &NemesisReport,
    header: &Header,
) {
    let is_cited =
        |number: &u64| explanations.iter().any(|failure| failure.faults.contains(number));
    let confirmed = nemesis.confirmed().map(|fault| &fault.seen);
    let cited: Vec<_> = confirmed.filter(|fault| is_cited(&fault.fault)).collect();
    let mut asks = header.goals().unwrap_or_default();
    asks.retain(|ask| cited.iter().any(|fault| ask.is_met_by_fault(&fault.name, fault.fault)));
    for request in requests.iter_mut().filter(|request| request.result == Status::Passed) {
        let is_involved = if request.topic == Topic::Operation {
            let name = operation_name(&request.name);
            explanations.iter().any(|failure| failure.operations.contains(name))
        } else {
            asks.iter().any(|ask| ask.is_answered_by(request))
        };
        if is_involved {
            request.result = Status::Failed;
        }
    }
}
