//! The hashes by which a shrink journal identifies plans.
//!
//! A hash covers the text of `plan.json`, which differs between releases by one field. A journal
//! is continued with the hashes that it was begun with, so that its steps are found again.

use crate::CampaignError;
use plan::{Plan, config::ClientName};

/// The text that a journal's hashes cover.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum PlanText {
    /// The plan as it is written now.
    Current,
    /// The plan as the first release wrote it, with `client-retries` after `client`.
    WithClientRetries,
}

impl PlanText {
    /// Returns the text of `plan` that has this hash, or the current one if none has.
    pub fn with_hash(plan: &Plan, hash: &str) -> Result<Self, CampaignError> {
        let is_old = Self::WithClientRetries.hash(plan)? == hash;
        Ok(if is_old { Self::WithClientRetries } else { Self::Current })
    }

    /// Returns the hash of a plan.
    pub fn hash(self, plan: &Plan) -> Result<String, CampaignError> {
        if self == Self::Current {
            return Ok(plan::hash(&plan.to_json()?));
        }
        let (client, retries) = match plan.config.workload.client {
            ClientName::TikvClientStock => (ClientName::TikvClient, true),
            other => (other, false),
        };
        let field = |client| serde_json::to_string(&client).map(|it| format!("\"client\": {it},"));
        let old = format!("{}\n      \"client-retries\": {retries},", field(client)?);
        let text = String::from_utf8_lossy(&plan.to_json()?).into_owned();
        Ok(plan::hash(text.replacen(&field(plan.config.workload.client)?, &old, 1).as_bytes()))
    }
}
