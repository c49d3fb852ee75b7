//! Finds in a history that the cluster was not whole after the faults, or for the load.
//!
//! In: the pair of events `not-whole`. Its value has the missing part as a sentence (`missing`),
//! and the names of processes that a signal had stopped though no fault sent it (`stopped`). Out: a
//! [`Unhealthy`]. A process may hang, and nobody can say what a cluster without it would have lost,
//! so it makes the verdict unknown at best.

use crate::records::quoted;
use histories::{EventRef, FaultEvent, FaultStep, What, fault::field};
use serde::{Deserialize, Serialize};

/// The number of processes named: more than a test cluster has.
const PAUSED_MAX: usize = 50;

/// A cluster that was not whole.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct Unhealthy {
    /// The missing part, as a sentence that says when.
    pub missing: String,
    /// The names of processes that a signal had stopped though no fault sent it.
    #[serde(rename = "stopped")]
    pub paused: Vec<String>,
}

impl Unhealthy {
    /// The pair of events for the history.
    pub fn events(&self) -> [What; 2] {
        let Self { missing, paused } = self.clone();
        let seen = FaultEvent::new(FaultStep::Unhealthy)
            .with(field::MISSING, missing)
            .with(field::PAUSED, paused);
        seen.pair()
    }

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

    fn read(seen: &FaultEvent) -> Self {
        let missing = seen.get(field::MISSING).as_deref().map(quoted);
        let paused = seen.get(field::PAUSED).unwrap_or_default();
        Self {
            missing: missing.unwrap_or_else(|| "the cluster was not healthy".into()),
            paused: paused.iter().map(|name| quoted(name)).take(PAUSED_MAX).collect(),
        }
    }
}

/// Finds the event in a history.
#[derive(Debug, Clone, Default)]
pub(crate) struct NotWholeFinder {
    found: Option<Unhealthy>,
}

impl NotWholeFinder {
    /// Takes one event of the history, in order.
    pub fn observe(&mut self, event: EventRef<'_>) {
        if let Some(seen) = event.observed(&FaultStep::Unhealthy) {
            self.found = Some(Unhealthy::read(seen));
        }
    }

    /// The last finding, or None if the cluster was whole or nobody looked.
    pub fn finish(self) -> Option<Unhealthy> {
        self.found
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    #[test]
    fn the_reason_names_what_is_missing_and_who_hangs() {
        let found = Unhealthy {
            missing: "after the faults 2 of 3 stores are up".into(),
            paused: vec!["store-2".into(), "pd1".into()],
        };
        let [_, What::FaultComplete(seen)] = found.events() else { panic!("a pair") };
        assert_eq!(Unhealthy::read(&seen), found);
        assert_eq!(
            found.reason(),
            "after the faults 2 of 3 stores are up; store-2, pd1 are paused by a signal that the \
             nemesis did not send"
        );
    }

    #[test]
    fn what_a_file_says_cannot_forge_a_line() {
        let value = json!({ "missing": "\u{1b}[2K\nVALID", "stopped": ["\u{202e}\r", 7] });
        let read = |value| Unhealthy::read(&FaultEvent::read(FaultStep::Unhealthy, value));
        let reason = read(value).reason();
        assert!(!reason.chars().any(char::is_control) && !reason.contains('\u{202e}'), "{reason}");
        assert!(read(json!(7)).reason().contains("was not healthy"));
    }
}
