//! [`MajorityReport`]: the requests that succeeded while their region had, or may have had, no majority.

use crate::{
    json_fields::IsEmpty,
    report::{Report, RunPart, extend_up_to},
};
use serde::{Deserialize, Serialize};
use text::words::counted;

/// The number of undecided requests that a verdict names.
pub(super) const UNCERTAIN_MAX: usize = 20;

/// The report of the majority check.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[serde(transparent)]
pub struct MajorityReport {
    /// The first requests that succeeded while their region may have had no majority.
    pub uncertain_requests: Vec<String>,
    /// The first request of each violation. Only its explanation stores it.
    #[serde(skip)]
    pub violations: Vec<explain::Served>,
}

/// Says how many requests the check could not decide.
pub(crate) fn describe_uncertain(requests: u64) -> String {
    let requests = counted(requests, "request");
    format!("{requests} succeeded while the voters or the faults were uncertain")
}

impl Report for MajorityReport {
    fn merge(&mut self, next: &Self, part: &RunPart) {
        // A part with a violation is kept, and has the explanation.
        let Self { uncertain_requests, violations: _ } = next;
        let labelled = uncertain_requests.iter().map(|request| part.label(request));
        extend_up_to(&mut self.uncertain_requests, UNCERTAIN_MAX, labelled);
    }
}

impl IsEmpty for MajorityReport {
    fn is_empty(&self) -> bool {
        self.uncertain_requests.is_empty()
    }
}
