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

/// What decides the errors that a transactional or raw request can get.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum RequestKind {
    /// Several requests, such as a step on a table or a broadcast. It gets no errors.
    Composite,
    /// Any read but a batch get.
    Read,
    /// A read that has a result for each key.
    BatchGet,
    /// A write that may have nothing to write, and then never reaches Raft. The retry of an applied
    /// commit is one.
    IdleWrite,
    /// A write that passes the store's scheduler, and then Raft.
    Write,
    /// A raw write outside atomic mode, which goes straight to Raft.
    PlainRawWrite,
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

    /// Returns true if only a write that reaches Raft can get it.
    fn needs_write(self) -> bool {
        matches!(self, Self::Undetermined | Self::ProposalInMergingMode | Self::DiskFull)
    }

    /// Returns true if a write that gets it may have taken effect.
    fn can_follow_effect(self) -> bool {
        matches!(self, Self::Undetermined | Self::StaleCommand | Self::RegionNotFound)
    }

    /// Returns true if its condition can outlast all the retries of a client.
    fn can_last(self) -> bool {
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

    /// Returns true if a correct store can do this to such a request.
    pub fn is_possible(self, request: RequestKind) -> bool {
        use RequestKind::{BatchGet, Composite, IdleWrite, PlainRawWrite, Write};
        let Some(error) = self.error() else { return true };
        let fits_request = match error {
            _ if request == Composite => false,
            StoreError::KeyAbort => request == BatchGet,
            // A store panics instead if the write has passed its scheduler.
            StoreError::Undetermined => request == PlainRawWrite,
            _ => matches!(request, Write | PlainRawWrite) || !error.needs_write(),
        };
        let is_write = matches!(request, IdleWrite | Write | PlainRawWrite);
        let fits_timing = match self {
            Self::FailsLate(_) => error.can_follow_effect() && is_write,
            Self::Refused(_) => error.can_last(),
            _ => true,
        };
        fits_request && fits_timing
    }
}

impl RequestKind {
    /// The kind of the first copy of a transactional request.
    pub fn of(method: Method) -> Self {
        match method {
            _ if method.is_on_table() => Self::Composite,
            Method::BroadcastTxnStatus => Self::Composite,
            Method::BatchGet => Self::BatchGet,
            _ if method.is_read() => Self::Read,
            // A status check writes only if it rolls back.
            Method::CheckTxnStatus | Method::CheckSecondaryLocks => Self::IdleWrite,
            _ => Self::Write,
        }
    }
}

#[cfg(test)]
mod tests {
    use crate::episodes::{Episode, raw::Sequence};
    use serde_json::json;

    #[test]
    fn a_raw_sequence_has_only_errors_that_a_correct_store_can_send() {
        for (verb, fate, is_legal) in [
            ("put", json!({"fails-late": "stale-command"}), true),
            ("put", json!({"fails-late": "undetermined"}), true),
            ("cas", json!({"refused": "disk-full"}), true),
            ("batch-get", json!({"fails": "key-abort"}), true),
            ("get", json!("response-lost"), true),
            ("cas", json!({"fails-late": "not-leader"}), false),
            ("cas", json!({"fails": "undetermined"}), false),
            ("put", json!({"fails-late": "abort"}), false),
            ("put", json!({"refused": "stale-command"}), false),
            ("put", json!({"fails": "key-abort"}), false),
            ("get", json!({"fails": "disk-full"}), false),
            ("get", json!({"fails-late": "stale-command"}), false),
        ] {
            let step = json!({"step": verb, "errors": {"fates": [fate]}});
            let sequence = json!({"setup": {"format": "v1"}, "steps": [step]});
            let sequence: Sequence = serde_json::from_value(sequence).expect("a sequence");
            assert_eq!(sequence.check_fates().is_ok(), is_legal, "{step}");
        }
    }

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
