//! The result of one look at the cluster while a check waits for it.

use std::fmt::Display;

/// What is still missing, or why that cannot be seen.
pub(super) type Look = Result<Option<String>, String>;

/// The cause of a check without a result.
pub(super) fn from_pd(error: impl Display) -> String {
    format!("a request to PD failed: {error}")
}
