//! What happened to the tester itself during a run.

use crate::Record;
use histories::FaultEvent;
use serde::{Deserialize, Serialize};
use serde_json::Value;

/// A time in which the tester did not run, as after Ctrl-Z. It ends at the time of its events.
#[derive(Debug, Clone, Copy, Serialize, Deserialize)]
pub struct Suspension {
    /// When it began, in nanoseconds since the run's start.
    pub begin_ns: u64,
}

impl Record for Suspension {
    const NAME: &str = "tester-suspended";
    const IS_IN_INVOCATION: bool = true;
}

impl Suspension {
    /// Reads the record from either of its two events. Measurements need it at the `invoke` event
    /// already, so that they never count the suspended time.
    pub fn of_step(step: &FaultEvent) -> Option<Self> {
        if Self::is_step(step) { Self::decode(step.value()).ok() } else { None }
    }
}

/// The tester panicked.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct TesterFailed {
    /// The panic's message.
    pub reason: String,
}

impl Record for TesterFailed {
    const NAME: &str = "tester-failed";
    const IS_IN_INVOCATION: bool = true;

    fn decode(value: &Value) -> Result<Self, serde_json::Error> {
        Ok(Self { reason: super::ending::reason(value) })
    }
}
