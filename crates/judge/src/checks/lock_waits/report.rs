//! [`LockWaits`]: the report of the check that TiKV ends waits for locks, wakes waiters and reports
//! only real deadlocks. Proven violations are among the verdict's findings instead.

use crate::{
    Warning,
    report::{CASES_MAX, Report, RunPart, extend_up_to},
};
use serde::{Deserialize, Serialize};
use transactions::evidence::Hang;

/// The name of the check.
pub const NAME: &str = "lock-waits";

/// The warnings about waits for locks, and the hang of a lock manager.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", default)]
pub struct LockWaits {
    /// Suspicious behaviour that a correct store could also show, as text with its name in front.
    /// The verdict's own `warnings` have it in structured form.
    pub warnings: Vec<String>,
    /// The hang that ended the run: a lock manager stopped responding while its store still did.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub hang: Option<Hang>,
}

impl LockWaits {
    /// Returns a warning of this check.
    pub(crate) fn warning(name: &str, sentence: &str) -> Warning {
        let advice = "a fault or a slow machine can cause this; suspect the lock manager if it \
                      recurs with --nemesis none on an idle machine";
        Warning::new(NAME, name, sentence, advice)
    }

    /// Adds a warning to this report as text, and returns it for the verdict's `warnings`. `times`
    /// is the number of cases, and `first` describes the first of them.
    pub(super) fn warn(&mut self, name: &str, times: u64, first: &str) -> Warning {
        if times == 1 {
            self.warnings.push(format!("{name}: {first}"));
            return Self::warning(name, first);
        }
        let sentence = format!("{times} times; first, {first}");
        self.warnings.push(format!("{name}, {sentence}"));
        Self::warning(name, &sentence)
    }
}

impl Report for LockWaits {
    fn merge(&mut self, next: &Self, part: &RunPart) {
        let Self { warnings, hang } = next;
        extend_up_to(&mut self.warnings, CASES_MAX, warnings.iter().map(|text| part.label(text)));
        if let Some(hang) = *hang {
            self.hang = Some(Hang {
                since_ns: hang.since_ns.saturating_add(part.begin_ns),
                until_ns: hang.until_ns.saturating_add(part.begin_ns),
                ..hang
            });
        }
    }
}
