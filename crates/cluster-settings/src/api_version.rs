//! The versions of TiKV's API that a store can speak.

use proto::kvrpcpb;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// A version of TiKV's API (`storage.api-version`).
#[derive(
    Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema, clap::ValueEnum,
)]
pub enum ApiVersion {
    /// Keys are stored as given by clients
    #[default]
    #[serde(rename = "1")]
    #[value(name = "1")]
    V1,
    /// Keys are prefixed, so raw and transactional data can share a cluster; supports TTL
    #[serde(rename = "2")]
    #[value(name = "2")]
    V2,
}

impl ApiVersion {
    /// The version as TiKV's configuration has it.
    pub fn number(self) -> u32 {
        match self {
            Self::V1 => 1,
            Self::V2 => 2,
        }
    }

    /// Returns true for the version that TiKV has by default.
    pub fn is_default(&self) -> bool {
        *self == Self::default()
    }
}

impl From<ApiVersion> for kvrpcpb::ApiVersion {
    fn from(version: ApiVersion) -> Self {
        match version {
            ApiVersion::V1 => Self::V1,
            ApiVersion::V2 => Self::V2,
        }
    }
}
