//! Converts the parts of a trace that earlier releases stored in another form.

use crate::{
    episode::{KEYS_MAX, KeyName},
    trace::FeedViolation,
};
use serde::Deserialize;
use std::collections::BTreeSet;

/// A [`FeedViolation`] of any release.
#[derive(Deserialize)]
#[serde(rename_all = "kebab-case")]
pub(crate) struct StoredFeedViolation {
    name: String,
    sentence: String,
    is_stall: bool,
    /// Earlier releases named a key only in the sentence, as in "the write of b".
    keys: Option<BTreeSet<KeyName>>,
}

impl From<StoredFeedViolation> for FeedViolation {
    fn from(stored: StoredFeedViolation) -> Self {
        let StoredFeedViolation { name, sentence, is_stall, keys } = stored;
        let is_named = |key: &KeyName| sentence.contains(&format!(" of {key} "));
        let keys =
            keys.unwrap_or_else(|| (0..KEYS_MAX).map(KeyName::at).filter(is_named).collect());
        Self { name, sentence, is_stall, keys }
    }
}
