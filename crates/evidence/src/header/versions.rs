//! The versions of the servers under test, from the field `versions` of a history's header.

use super::Header;
use crate::quoted;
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

impl Header {
    /// Returns the builds of the servers, without malformed entries.
    pub fn tested_versions(&self) -> Vec<TestedVersion> {
        let entries = self.versions.elements().iter();
        entries.filter_map(TestedVersion::decode).take(VERSIONS_MAX).collect()
    }
}

impl TestedVersion {
    fn decode(entry: &serde_json::Value) -> Option<Self> {
        let text = |name: &str| entry[name].as_str().map(quoted);
        let commit = text("commit").unwrap_or_default();
        Some(Self { component: text("component")?, version: text("version")?, commit })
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
        let is_hash = !commit.is_empty() && commit.bytes().all(|byte| byte.is_ascii_hexdigit());
        if is_hash { write!(f, " ({commit:.COMMIT_SHOWN$})") } else { Ok(()) }
    }
}
