//! [`LockWaits`]: the report of the check of waits for locks.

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
    /// What TiKV should not do, where the evidence does not rule a correct store out. The verdict's
    /// own `warnings` have these by name.
    pub warnings: Vec<String>,
    /// The hang that ended the run.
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

    /// Lists a warning with its number of cases and the first of them, and returns it.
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
