//! The configurations of a store among which raw sequences choose.

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// A configuration of the stores.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
#[schemars(rename = "RawSetup")]
pub struct Setup {
    /// The storage format.
    pub format: Format,
    /// The settings that differ from TiKV's defaults.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub settings: BTreeSet<Setting>,
}

/// How a store encodes raw keys and values.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
#[schemars(rename = "RawFormat")]
pub enum Format {
    /// API V1.
    #[default]
    V1,
    /// API V1 with TTL.
    V1Ttl,
    /// API V2.
    V2,
}

/// A group of TiKV's settings.
#[derive(
    Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema,
)]
#[serde(rename_all = "kebab-case")]
#[schemars(rename = "RawSetting")]
pub enum Setting {
    /// Small memtables, files and levels, so that little data behaves like much.
    SmallFiles,
    /// Titan keeps even short values in blob files.
    SmallBlobs,
    /// Titan is off.
    NoTitan,
    /// Every compaction collects garbage, and stores often look for expired values.
    EagerCleanup,
    /// Range deletes write range tombstones.
    RangeTombstones,
    /// Stores keep no resolved timestamps, which only transactions need.
    NoResolvedTs,
}

impl Format {
    /// All formats.
    pub const ALL: [Self; 3] = [Self::V1, Self::V2, Self::V1Ttl];

    /// Its name in summaries.
    pub fn name(self) -> &'static str {
        match self {
            Self::V1 => "API V1",
            Self::V1Ttl => "API V1 with TTL",
            Self::V2 => "API V2",
        }
    }
}

impl Setting {
    /// All groups.
    pub const ALL: [Self; 6] = [
        Self::SmallFiles,
        Self::SmallBlobs,
        Self::NoTitan,
        Self::EagerCleanup,
        Self::RangeTombstones,
        Self::NoResolvedTs,
    ];

    fn lines(self) -> &'static [&'static str] {
        match self {
            Self::SmallFiles => &[
                "rocksdb.defaultcf.write-buffer-size=1MB",
                "rocksdb.defaultcf.block-size=4KB",
                "rocksdb.defaultcf.target-file-size-base=16KB",
                "rocksdb.defaultcf.max-bytes-for-level-base=256KB",
                "rocksdb.defaultcf.enable-compaction-guard=false",
            ],
            // Titan is off by default before 7.6.
            Self::SmallBlobs => {
                &["rocksdb.titan.enabled=true", "rocksdb.defaultcf.titan.min-blob-size=64B"]
            }
            Self::NoTitan => &["rocksdb.titan.enabled=false"],
            Self::EagerCleanup => {
                &["gc.ratio-threshold=0.9", "storage.ttl-check-poll-interval=10s"]
            }
            Self::RangeTombstones => &["raftstore.use-delete-range=true"],
            Self::NoResolvedTs => &["resolved-ts.enable=false"],
        }
    }

    /// Returns true if it can matter under a format. Titan is never on with TTL.
    pub fn applies_to(self, format: Format) -> bool {
        format == Format::V1 || !matches!(self, Self::SmallBlobs | Self::NoTitan)
    }
}

impl Setup {
    /// Its settings apart from the format, as `--set` takes them.
    pub fn lines(&self) -> impl Iterator<Item = &'static str> {
        self.settings.iter().flat_map(|it| it.lines()).copied()
    }

    pub(super) fn check(&self) -> Result<(), String> {
        let fits = self.settings.iter().all(|it| it.applies_to(self.format));
        if fits { Ok(()) } else { Err("setup: Titan's settings need the format v1".into()) }
    }
}
