//! The settings that `--stress` has drawn, as a plan stores them.

use super::ServerSetting;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The stress settings of a plan.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
pub struct Stress {
    /// The TiKV version that the groups are chosen for; absent = any, and a store goes without the
    /// groups whose keys it lacks.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub tikv_version: Option<Version>,
    /// The groups; absent until they are chosen.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub groups: Option<Vec<DrawnGroup>>,
}

/// A randomly chosen group of settings.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
pub struct DrawnGroup {
    /// The group's name.
    pub name: String,
    /// `KEY=VALUE` for all stores, `N:KEY=VALUE` for the N-th store.
    #[schemars(with = "Vec<String>")]
    pub settings: Vec<ServerSetting>,
}

/// A version of TiKV: major, minor, patch.
#[derive(
    Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema,
)]
pub struct Version(pub u32, pub u32, pub u32);

impl Version {
    /// Reads the output of `tikv-server --version`. A pre-release counts as its release.
    pub fn printed(output: &str) -> Option<Self> {
        let line = output.lines().find_map(|line| line.strip_prefix("Release Version:"))?;
        let mut numbers = line.trim().trim_start_matches('v').split(['.', '-', '+']);
        let mut next = || numbers.next()?.parse().ok();
        Some(Self(next()?, next()?, next()?))
    }
}
