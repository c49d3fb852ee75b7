//! [`Warning`]: something that is suspicious or limits a run's result, but does not change it.

use serde::{Deserialize, Serialize};
use std::fmt;

/// One kind of doubt, with its cases and what to do about it.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", default)]
pub struct Warning {
    /// The check that gave it.
    pub check: String,
    /// Its kind. A run has one warning of each.
    pub name: String,
    /// What was seen, with the first request, key, region or store.
    pub sentence: String,
    /// Further cases.
    pub further: Vec<String>,
    /// What to do.
    pub advice: String,
}

impl Warning {
    /// The check of the warnings about failover and evicted stores.
    pub const LIVENESS: &str = "liveness";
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

/// A sentence about the run itself needs no name in front of it.
impl fmt::Display for Warning {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        if self.is_suspicious() {
            write!(f, "{}: ", self.name)?;
        }
        f.write_str(&self.sentence)
    }
}
