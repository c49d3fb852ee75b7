//! How the direct client's requests travel to stores.

use super::{ClientName, TargetConfig, WorkloadConfig};
use crate::PlanError;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// The gRPC transport of the direct client.
#[derive(
    Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema, clap::ValueEnum,
)]
#[serde(rename_all = "kebab-case")]
pub enum Transport {
    /// One gRPC call per request
    #[default]
    Unary,
    /// One stream of batched commands per store, as in client-go
    Batch,
}

impl Transport {
    /// Returns true for the default.
    #[expect(clippy::trivially_copy_pass_by_ref, reason = "serde gives a reference")]
    pub(super) fn is_unary(&self) -> bool {
        *self == Self::Unary
    }
}

impl WorkloadConfig {
    /// Rejects a transport that the client or the target lacks.
    pub(crate) fn check_transport(&self, target: &TargetConfig) -> Result<(), PlanError> {
        let problem = match self.transport {
            Transport::Batch if self.client != ClientName::Direct => {
                "needs --client direct: other clients choose their own transport"
            }
            Transport::Batch if target.capabilities().virtual_time => {
                "cannot be simulated, because a simulation has no gRPC streams: use jepsen-tikv test"
            }
            Transport::Unary | Transport::Batch => return Ok(()),
        };
        Err(PlanError::Config(format!("--transport batch {problem}")))
    }
}
