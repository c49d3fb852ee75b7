//! The errors that a client library meets during one step of a raw sequence.

use crate::episodes::episode::{Fate, is_default};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

const FATES_MAX: usize = 8;

/// What happens to the requests of one call of a client library.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case", deny_unknown_fields, default)]
#[schemars(rename = "RawErrors")]
pub struct Errors {
    /// The fates of its request to the region of its first key, and of that request's retries.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub fates: Vec<Fate>,
    /// True if PD refuses every route once those requests have come.
    #[serde(skip_serializing_if = "is_default")]
    pub pd_refuses: bool,
    /// True if the fates concern the region of its last key instead.
    #[serde(skip_serializing_if = "is_default")]
    pub in_last_region: bool,
}

impl Errors {
    /// Returns true if nothing goes wrong.
    pub fn is_empty(&self) -> bool {
        self.fates.is_empty() && !self.pd_refuses
    }

    pub(super) fn check(&self) -> Result<(), String> {
        let is_possible =
            |fate: &Fate| matches!(fate, Fate::Lost | Fate::ResponseLost) || fate.error().is_some();
        if self.fates.len() <= FATES_MAX && self.fates.iter().all(is_possible) {
            return Ok(());
        }
        Err(format!("errors: at most {FATES_MAX} fates, each an error, lost or response-lost"))
    }
}
