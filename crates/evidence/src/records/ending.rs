//! The records of how a run ended: on time or early, and with a healthy cluster or not.
//!
//! The presence of each matters even without its details, so most of them decode from any JSON
//! value instead of making the history malformed.

use crate::{Promise, Record, quoted};
use findings::Finding;
use histories::{
    FaultEvent, FaultStep,
    fault::field::{self, EarlyEnd},
};
use serde::{Deserialize, Serialize, de::Error};
use serde_json::{Value, json};
use std::{fmt, time::Duration};

/// The most names of paused processes that are read from a file. No test cluster has this many.
const PAUSED_MAX: usize = 50;

/// The last record of a history. If the header announces it (`records-end`) and it is missing, the
/// history was truncated.
#[derive(Debug, Clone, Copy, Serialize, Deserialize)]
pub struct RunEnded;

impl Record for RunEnded {
    const NAME: &str = "run-ended";
    const PROMISE: Promise = Promise("records-end");

    fn encode(&self) -> Value {
        json!({})
    }

    fn decode(_: &Value) -> Result<Self, serde_json::Error> {
        Ok(Self)
    }
}

/// The run stopped injecting faults, because more would not have been safe for an attached cluster.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct FaultsStopped {
    /// Why they would not have been safe.
    pub reason: String,
}

impl Record for FaultsStopped {
    const NAME: &str = "faults-stopped";
    const IS_IN_INVOCATION: bool = true;

    fn decode(value: &Value) -> Result<Self, serde_json::Error> {
        Ok(Self { reason: reason(value) })
    }
}

/// The failure at which `--fail-fast` stopped the run.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub struct FailedFast {
    /// The finding's sentence.
    pub reason: String,
    /// The check that found it, if that is known.
    pub check: Option<String>,
}

impl From<&Finding> for FailedFast {
    fn from(failure: &Finding) -> Self {
        Self { reason: failure.sentence.clone(), check: Some(failure.check.clone()) }
    }
}

impl Record for FailedFast {
    const NAME: &str = "failing-fast";
    const IS_IN_INVOCATION: bool = true;

    fn decode(value: &Value) -> Result<Self, serde_json::Error> {
        Ok(Self { reason: reason(value), check: value["check"].as_str().map(str::to_owned) })
    }
}

/// Returns the `reason` of a value, quoted. It is empty if there is none.
pub(super) fn reason(value: &Value) -> String {
    quoted(value["reason"].as_str().unwrap_or_default())
}

/// The clients and faults stopped before the planned time.
///
/// The derived serde form is that of `verdict.json`. A history has the form of `encode`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct EndedEarly {
    /// The time that clients and faults worked, in milliseconds.
    pub after_ms: u64,
    /// The planned duration in milliseconds; `None` for a run without one, such as a scenario.
    pub of_ms: Option<u64>,
    /// The reason.
    pub why: EarlyEnd,
}

impl EndedEarly {
    /// Returns the record of a run that ends now, after it has worked for `after`.
    pub fn now(after: Duration, of_ms: Option<u64>, why: EarlyEnd) -> Self {
        Self { after_ms: after.as_millis() as u64, of_ms, why }
    }

    /// Returns true if `--fail-fast` ended the run.
    pub fn is_at_violation(self) -> bool {
        self.why == EarlyEnd::BrokenPromise
    }
}

impl Record for EndedEarly {
    const NAME: &str = "ended-early";
    const IS_IN_INVOCATION: bool = true;

    fn encode(&self) -> Value {
        let step = FaultEvent::new(FaultStep::EndedEarly)
            .with(field::AFTER_MS, self.after_ms)
            .with(field::OF_MS, self.of_ms)
            .with(field::WHY, self.why);
        step.value().clone()
    }

    fn decode(value: &Value) -> Result<Self, serde_json::Error> {
        let step = FaultEvent::read(FaultStep::EndedEarly, value.clone());
        Ok(Self {
            after_ms: step.get(field::AFTER_MS).ok_or_else(|| Error::missing_field("after_ms"))?,
            of_ms: step.get(field::OF_MS),
            why: step.get(field::WHY).ok_or_else(|| Error::missing_field("why"))?,
        })
    }
}

impl fmt::Display for EndedEarly {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let after_s = self.after_ms as f64 / 1e3;
        // A search may still be shrinking a failed test case after the planned time. That time is
        // then left out, to avoid "40 of 30 s".
        match self.of_ms.filter(|of_ms| *of_ms >= self.after_ms) {
            Some(of_ms) => write!(f, "ended early: {after_s:.0} of {:.0} s", of_ms as f64 / 1e3)?,
            None => write!(f, "ended early, after {after_s:.0} s")?,
        }
        match self.why {
            EarlyEnd::Interrupted => Ok(()),
            EarlyEnd::BrokenPromise => f.write_str(", at the first violation"),
            EarlyEnd::NotLoaded => f.write_str(", before the keys were loaded"),
        }
    }
}

/// The cluster was unhealthy before the load, or stayed so after healing.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Unhealthy {
    /// What it lacked and when, as a sentence.
    pub missing: String,
    /// The names of processes that were paused by a signal which no fault had sent.
    #[serde(rename = "stopped")]
    pub paused: Vec<String>,
}

impl Unhealthy {
    /// The state of the cluster in a sentence, as a reason of the verdict.
    pub fn reason(&self) -> String {
        let Self { missing, paused } = self;
        let paused = match paused.as_slice() {
            [] => String::new(),
            [one] => format!("; {one} is paused by a signal that the nemesis did not send"),
            many => format!(
                "; {} are paused by a signal that the nemesis did not send",
                many.join(", ")
            ),
        };
        format!("{missing}{paused}")
    }
}

impl Record for Unhealthy {
    const NAME: &str = "not-whole";
    const IS_IN_INVOCATION: bool = true;

    fn decode(value: &Value) -> Result<Self, serde_json::Error> {
        let step = FaultEvent::read(FaultStep::Unhealthy, value.clone());
        let missing = step.get(field::MISSING).as_deref().map(quoted);
        let paused = step.get(field::PAUSED).unwrap_or_default();
        Ok(Self {
            missing: missing.unwrap_or_else(|| "the cluster was not healthy".into()),
            paused: paused.iter().map(|name| quoted(name)).take(PAUSED_MAX).collect(),
        })
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use histories::What;

    #[test]
    fn an_early_end_says_how_much_of_the_time_had_passed() {
        let after = Duration::from_millis(17_200);
        let ended = EndedEarly::now(after, Some(30_000), EarlyEnd::Interrupted);
        assert_eq!(ended.to_string(), "ended early: 17 of 30 s");
        let [_, What::FaultComplete(seen)] = ended.events() else { panic!("a pair") };
        assert_eq!(seen.step, FaultStep::EndedEarly);
        assert_eq!(EndedEarly::decode(seen.value()).ok(), Some(ended));
        let scenario = EndedEarly::now(after, None, EarlyEnd::BrokenPromise);
        assert_eq!(scenario.to_string(), "ended early, after 17 s, at the first violation");
        assert!(EndedEarly::decode(&json!({ "after_ms": 1, "why": "bored" })).is_err());
    }

    #[test]
    fn the_reason_names_what_is_missing_and_who_hangs() {
        let found = Unhealthy {
            missing: "after the faults 2 of 3 stores are up".into(),
            paused: vec!["store-2".into(), "pd1".into()],
        };
        let [_, What::FaultComplete(seen)] = found.events() else { panic!("a pair") };
        assert_eq!(seen.step, FaultStep::Unhealthy);
        assert_eq!(Unhealthy::decode(seen.value()).expect("any value"), found);
        assert_eq!(
            found.reason(),
            "after the faults 2 of 3 stores are up; store-2, pd1 are paused by a signal that the \
             nemesis did not send"
        );
    }

    #[test]
    fn what_a_file_says_cannot_forge_a_line() {
        let value = json!({ "missing": "\u{1b}[2K\nVALID", "stopped": ["\u{202e}\r", 7] });
        let read = |value| Unhealthy::decode(&value).expect("any value");
        let reason = read(value).reason();
        assert!(!reason.chars().any(char::is_control) && !reason.contains('\u{202e}'), "{reason}");
        assert!(read(json!(7)).reason().contains("was not healthy"));
    }
}
