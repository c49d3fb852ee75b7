//! The errors that a correct store or PD can send whatever the state of the keys is.
//!
//! An error that depends on a key's records, such as a write conflict, cannot be injected at will.

use crate::episodes::{episode::Fate, method::Method};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};

/// An error with which a store responds.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Hash, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
#[expect(missing_docs, reason = "`condition` explains the region errors")]
pub enum StoreError {
    /// A general failure, in the shape that the request has for it.
    Abort,
    /// A general failure of each key of a batch get, and none of the whole request.
    KeyAbort,
    /// The text of a raw write whose result the store has lost.
    Undetermined,
    NotLeader,
    RegionNotFound,
    StaleCommand,
    ServerIsBusy,
    /// A region error that has only a message.
    Closing,
    ReadIndexNotReady,
    RecoveryInProgress,
    FlashbackInProgress,
    ProposalInMergingMode,
    DiskFull,
}

/// What a client asks of PD.
#[derive(
    Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema,
)]
#[serde(rename_all = "kebab-case")]
pub enum PdCall {
    /// A timestamp.
    Timestamp,
    /// A region and its leader.
    Route,
}

impl StoreError {
    /// Every error.
    pub const ALL: &[Self] = &[
        Self::Abort,
        Self::KeyAbort,
        Self::Undetermined,
        Self::NotLeader,
        Self::RegionNotFound,
        Self::StaleCommand,
        Self::ServerIsBusy,
        Self::Closing,
        Self::ReadIndexNotReady,
        Self::RecoveryInProgress,
        Self::FlashbackInProgress,
        Self::ProposalInMergingMode,
        Self::DiskFull,
    ];

    /// Its name in reports.
    pub fn name(self) -> &'static str {
        self.description().0
    }

    /// A real condition that produces it.
    pub fn condition(self) -> &'static str {
        self.description().1
    }

    fn description(self) -> (&'static str, &'static str) {
        match self {
            Self::Abort => ("abort", "the store meets an I/O error or a bad checksum"),
            Self::KeyAbort => ("abort in each pair", "the keys' blocks have bad checksums"),
            Self::Undetermined => ("undetermined write result", "the store shuts down"),
            Self::NotLeader => ("NotLeader", "the region has an election"),
            Self::RegionNotFound => ("RegionNotFound", "the peer is removed"),
            Self::StaleCommand => ("StaleCommand", "the leader changes"),
            Self::ServerIsBusy => ("ServerIsBusy", "the store's queues are full"),
            Self::Closing => ("TiKV is Closing", "the store shuts down"),
            Self::ReadIndexNotReady => ("ReadIndexNotReady", "the region is being split or merged"),
            Self::RecoveryInProgress => ("RecoveryInProgress", "an unsafe recovery is under way"),
            Self::FlashbackInProgress => ("FlashbackInProgress", "a flashback is being prepared"),
            Self::ProposalInMergingMode => ("ProposalInMergingMode", "the region is being merged"),
            Self::DiskFull => ("DiskFull", "the store's disk is full"),
        }
    }

    /// Returns true if it is sent as a region error.
    pub fn is_region_error(self) -> bool {
        !matches!(self, Self::Abort | Self::KeyAbort | Self::Undetermined)
    }

    /// Returns true if only a write can get it.
    pub fn needs_write(self) -> bool {
        matches!(self, Self::Undetermined | Self::ProposalInMergingMode | Self::DiskFull)
    }

    /// Returns true if a write that gets it may have taken effect.
    pub fn can_follow_effect(self) -> bool {
        matches!(self, Self::Undetermined | Self::StaleCommand | Self::RegionNotFound)
    }

    /// Returns true if its condition can outlast all the retries of a client.
    pub fn can_last(self) -> bool {
        matches!(
            self,
            Self::NotLeader
                | Self::RegionNotFound
                | Self::ServerIsBusy
                | Self::RecoveryInProgress
                | Self::FlashbackInProgress
                | Self::DiskFull
        )
    }
}

impl Fate {
    /// The error that the client gets.
    pub fn error(self) -> Option<StoreError> {
        match self {
            Self::Fails(error) | Self::FailsLate(error) | Self::Refused(error) => Some(error),
            _ => None,
        }
    }

    /// Returns true if a correct store can do this to a transactional request.
    pub fn is_possible(self, method: Method) -> bool {
        let Some(error) = self.error() else { return true };
        // A status check writes only if it rolls back.
        let always_writes = !method.is_read()
            && !matches!(method, Method::CheckTxnStatus | Method::CheckSecondaryLocks);
        let fits_method = match error {
            _ if method.is_on_table() || method == Method::BroadcastTxnStatus => false,
            StoreError::KeyAbort => method == Method::BatchGet,
            StoreError::Undetermined => false,
            _ => always_writes || !error.needs_write(),
        };
        fits_method
            && match self {
                Self::FailsLate(_) => error.can_follow_effect() && !method.is_read(),
                Self::Refused(_) => error.can_last(),
                _ => true,
            }
    }
}

#[cfg(test)]
mod tests {
    use crate::episodes::Episode;
    use serde_json::json;

    #[test]
    fn an_episode_has_only_errors_that_a_correct_store_can_send() {
        for (request, fate, is_legal) in [
            ("CheckSecondaryLocks", json!({"fails": "abort"}), true),
            ("Commit", json!({"fails-late": "stale-command"}), true),
            ("Commit", json!({"refused": "disk-full"}), true),
            ("BatchGet", json!({"fails": "key-abort"}), true),
            ("Commit", json!({"fails-late": "not-leader"}), false),
            ("Commit", json!({"fails-late": "abort"}), false),
            ("Commit", json!({"fails": "undetermined"}), false),
            ("Get", json!({"fails": "key-abort"}), false),
            ("Get", json!({"refused": "disk-full"}), false),
        ] {
            let step = json!({"step": "send", "client": 1, "request": request, "fate": fate});
            let episode = json!({"regions": [0], "clients": [{"kind": "gc"}], "steps": [step]});
            let episode: Episode = serde_json::from_value(episode).expect("an episode");
            assert_eq!(episode.check().is_ok(), is_legal, "{step}");
        }
    }
}
