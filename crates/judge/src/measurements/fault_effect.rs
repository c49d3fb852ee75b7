//! The effect of a fault on the clients: successes during it, and the longest gap.

use crate::measurements::{faults_seen::FaultSeen, traffic::Traffic};
use serde::{Deserialize, Serialize};

/// A fault, and its effect on the clients.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct FaultJudged {
    /// The fault.
    #[serde(flatten)]
    pub seen: FaultSeen,
    /// Operations that completed successfully after its injection and before its healing began.
    pub ok_during: u64,
    /// The longest time without a success that touches the fault, in nanoseconds.
    pub longest_gap_ns: u64,
    /// Nanoseconds from the fault's begin to the end of the first successful operation invoked
    /// after it.
    pub first_success_after_ns: Option<u64>,
}

impl FaultJudged {
    /// Returns true if nothing succeeded for most of the time in which the fault was in force.
    pub fn unavailable(&self) -> bool {
        let length_ns = self.seen.end_ns.saturating_sub(self.seen.begin_ns);
        self.longest_gap_ns.saturating_mul(2) > length_ns
    }
}

pub(crate) fn judged(seen: FaultSeen, traffic: &Traffic) -> FaultJudged {
    let window = seen.window();
    FaultJudged {
        ok_during: traffic.completed_ok_in(seen.active()) as u64,
        longest_gap_ns: traffic.longest_gap_ns(window),
        first_success_after_ns: traffic
            .first_success_invoked_after(seen.begin_ns)
            .map(|at_ns| at_ns - seen.begin_ns),
        seen,
    }
}
