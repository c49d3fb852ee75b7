//! [`Warning`]: something that is suspicious or limits a run's result, but does not change it.

use serde::{Deserialize, Serialize};
use std::fmt;

/// One kind of warning, with all its cases in a run and advice for the user.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", default)]
pub struct Warning {
    /// The check that gave it.
    pub check: String,
    /// Its kind, such as `no failover`. A run has one warning for each pair of `check` and `name`.
    pub name: String,
    /// What was seen, with the first request, key, region or store.
    pub sentence: String,
    /// One sentence for each case after the first.
    pub further: Vec<String>,
    /// What to do.
    pub advice: String,
}

impl Warning {
    /// The value of `check` in warnings about untested failover and evicted stores.
    pub const LIVENESS: &str = "liveness";
    /// The value of `check` in the warning that the tester itself was suspended.
    pub(crate) const SUSPENSIONS: &str = "suspensions";

    /// A warning with one case.
    pub fn new(check: &str, name: &str, sentence: &str, advice: &str) -> Self {
        Self {
            check: check.into(),
            name: name.into(),
            sentence: sentence.into(),
            further: Vec::new(),
            advice: advice.into(),
        }
    }

    /// Returns true if it may point to a bug of a server, so that its run is worth keeping.
    pub fn is_suspicious(&self) -> bool {
        ![Self::LIVENESS, Self::SUSPENSIONS].contains(&self.check.as_str())
    }

    /// Adds it to a run's warnings. If they have one of its kind, its cases join that one.
    pub(crate) fn add_to(self, warnings: &mut Vec<Self>) {
        let is_same_kind = |other: &&mut Self| other.check == self.check && other.name == self.name;
        match warnings.iter_mut().find(is_same_kind) {
            Some(same) => {
                same.further.push(self.sentence);
                same.further.extend(self.further);
            }
            None => warnings.push(self),
        }
    }
}

/// Prints `name: sentence` for a possible bug of a server. A warning about the limits of the run
/// itself is clear without its name.
impl fmt::Display for Warning {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.is_suspicious() {
            write!(f, "{}: ", self.name)?;
        }
        f.write_str(&self.sentence)
    }
}
