//! The versions of the servers under test, from the field `versions` of a history's header.

use crate::records::quoted;
use histories::Header;
use serde::{Deserialize, Serialize};
use std::fmt;

/// The number of versions kept: more than a rolling upgrade has.
const VERSIONS_MAX: usize = 20;
/// The number of characters shown of a commit.
const COMMIT_SHOWN: usize = 8;

/// A build of TiKV or PD that took part in a run.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct TestedVersion {
    /// `tikv` or `pd`.
    pub component: String,
    /// The version that the server reports.
    pub version: String,
    /// The Git commit that the server reports; empty if it reports none.
    pub commit: String,
}

impl TestedVersion {
    /// Reads the versions of a header, skipping malformed entries.
    pub(crate) fn all_of(header: &Header) -> Vec<Self> {
        let read = |entry: &serde_json::Value| {
            let text = |name: &str| entry[name].as_str().map(quoted);
            let commit = text("commit").unwrap_or_default();
            Some(Self { component: text("component")?, version: text("version")?, commit })
        };
        let entries = header.fields.get("versions").and_then(|it| it.as_array());
        entries.into_iter().flatten().filter_map(read).take(VERSIONS_MAX).collect()
    }
}

impl fmt::Display for TestedVersion {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let Self { component, version, commit } = self;
        let name = match component.as_str() {
            "tikv" => "TiKV",
            "pd" => "PD",
            other => other,
        };
        write!(f, "{name} {version}")?;
        // A build outside of Git reports a placeholder.
        let is_hash = !commit.is_empty() && commit.bytes().all(|it| it.is_ascii_hexdigit());
        if is_hash { write!(f, " ({commit:.COMMIT_SHOWN$})") } else { Ok(()) }
    }
}
