//! [`NightHeader`]: the first line of a nightly run's [journal](super::journal).
//!
//! A *night* is one nightly run. A later invocation compares its options with the header to decide
//! whether it can resume the night.

use super::clock;
use crate::{
    ledger::{Policy, Tolerated},
    nightly::settings::{NightSettings, NightlyOptions, named_files::NamedFiles},
};
use histories::Shard;
use plan::config::ServerSetting;
use serde::{Deserialize, Serialize};

pub const FORMAT_NAME: &str = "jepsen-tikv night";
pub const FORMAT_VERSION: u32 = 1;

/// What a nightly run was started with.
#[derive(Debug, Clone, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct NightHeader {
    format: String,
    version: u32,
    /// The version of the tool that wrote it.
    pub tool_version: String,
    /// The night's seed.
    pub seed: u64,
    /// The time of the beginning, UTC.
    pub began: String,
    /// The night's settings, without the arguments of commands.
    pub settings: NightSettings,
    /// The files that the settings name, as they were when the night began.
    #[serde(default, skip_serializing_if = "NamedFiles::is_empty")]
    pub files: NamedFiles,
    /// The user's server settings, indexed by target. Empty if no target has any.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub server_settings: Vec<Vec<ServerSetting>>,
    /// This machine's share of the tests, if several machines divide the night.
    #[serde(default, skip_serializing_if = "Shard::is_whole")]
    pub shard: Shard,
    /// The known bugs that were declared fixed.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub fixed: Vec<String>,
    /// The known bugs that earlier nights proved fixed. Like those in `fixed`, they fail a run.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub proven: Vec<String>,
    /// The size in bytes above which old nights' runs and archives are deleted. A merge of shards
    /// applies it too.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub disk_limit: Option<u64>,
    /// True if `nightly merge` made it of shards.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub merged: bool,
}

impl NightHeader {
    /// Returns the header of an unsharded night that begins now. Secrets in `settings` are hidden.
    #[expect(clippy::needless_pass_by_value, reason = "the header owns their hidden form")]
    pub(crate) fn now(seed: u64, settings: NightSettings) -> Self {
        Self {
            format: FORMAT_NAME.into(),
            version: FORMAT_VERSION,
            tool_version: env!("CARGO_PKG_VERSION").into(),
            seed,
            began: clock::date(clock::now()),
            settings: settings.hidden(),
            files: NamedFiles::default(),
            server_settings: Vec::new(),
            shard: Shard::default(),
            fixed: Vec::new(),
            proven: Vec::new(),
            disk_limit: None,
            merged: false,
        }
    }

    /// Returns the header of a nightly run with these options that begins now.
    pub(crate) fn of_options(options: &NightlyOptions, seed: u64) -> Self {
        Self {
            shard: options.shard,
            fixed: options.fixed.clone(),
            disk_limit: options.disk_limit,
            ..Self::now(seed, options.settings.clone())
        }
    }

    /// Returns a text that only this nightly run or shard has.
    pub(crate) fn identity(&self) -> String {
        format!("{} {} {}", self.began, self.seed, self.shard)
    }

    /// Returns the user's server settings of the target with this number.
    pub(crate) fn settings_of(&self, number: usize) -> Vec<ServerSetting> {
        self.server_settings.get(number).cloned().unwrap_or_default()
    }

    /// Returns the rule for failing a run: known bugs are tolerated unless they should be fixed.
    pub(crate) fn policy(&self) -> Policy {
        Policy { tolerated: Tolerated::KnownBugs, fixed: [&self.fixed[..], &self.proven].concat() }
    }
}
