//! [`MajorityReport`]: the requests that succeeded while their region certainly or possibly lacked
//! a majority of its voters.
//!
//! Such a request is a *violation* if the history proves that the majority was missing throughout.
//! It is *uncertain* (or undecided), and only causes a warning, if the voters or the faults may
//! have changed meanwhile.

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
    /// The first request of each violation. `verdict.json` has it only within the explanation of
    /// that failure.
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
        // A long run (`--rotate-keys`) is checked in parts. It keeps the files of a part with a
        // violation, including the explanation, so `violations` need not be merged.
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
