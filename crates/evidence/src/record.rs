//! How a piece of evidence is stored in a history, and how a header promises it.
//!
//! A record is a pair of nemesis events whose `f` is the record's name. The `value` of the `info`
//! event is the record, and that of the `invoke` event is normally empty.
//!
//! A *promise* is a field of the history's header which declares that the run will record some
//! evidence. A history that lacks promised evidence is never valid. An *episode* is a short,
//! generated test case, and a *search* is a run of many.

use histories::{FaultEvent, What};
use serde::{Serialize, de::DeserializeOwned};
use serde_json::{Value, json};

/// A piece of evidence in a history. Most records only need a [`NAME`](Self::NAME).
pub trait Record: Serialize + DeserializeOwned {
    /// The `f` of its events.
    const NAME: &'static str;

    /// The header field of a run that has to record it.
    const PROMISE: Promise = Promise(Self::NAME);

    /// True if the `invoke` event has the record too.
    const IS_IN_INVOCATION: bool = false;

    /// Returns the `value` of its `info` event.
    fn encode(&self) -> Value {
        serde_json::to_value(self).unwrap_or_default()
    }

    /// Reads such a value in the current format. For the events of a history, use
    /// [`read`](crate::read), which also accepts earlier formats.
    fn decode(value: &Value) -> Result<Self, serde_json::Error> {
        Self::deserialize(value)
    }

    /// Returns true if a nemesis event belongs to a record of this type.
    fn is_step(step: &FaultEvent) -> bool {
        step.step.name() == Self::NAME
    }

    /// Returns an empty `invoke` event. Record it by itself if gathering the evidence takes time.
    fn invocation() -> What {
        What::FaultInvoke(FaultEvent::read(Self::NAME, json!({})))
    }

    /// Returns its `info` event.
    fn completion(&self) -> What {
        What::FaultComplete(FaultEvent::read(Self::NAME, self.encode()))
    }

    /// Returns both of its events.
    fn events(&self) -> [What; 2] {
        if Self::IS_IN_INVOCATION {
            FaultEvent::read(Self::NAME, self.encode()).pair()
        } else {
            [Self::invocation(), self.completion()]
        }
    }
}

/// A header field by which a run promises some evidence. A history that lacks promised evidence is
/// never valid.
///
/// That of a record is its [`Record::PROMISE`]. The constants here are for all other evidence.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Promise(pub(crate) &'static str);

impl Promise {
    /// The file `change-feed.jsonl`.
    pub const CHANGE_FEED: Self = Self("change-feed");
    /// The totals of a search whose episodes are interleavings of transactions, or raw sequences.
    pub const EPISODES: Self = Self("interleave");
    /// With [`Self::EPISODES`]: the episodes are raw sequences, which record no operations.
    pub const RAW_SEQUENCES: Self = Self("raw-sequences");
    /// The totals of a search of administrative commands, which records no operations.
    pub const ADMIN_SEARCH: Self = Self("workload-admin");
    /// The observations of the liveness checks.
    pub const LIVENESS: Self = Self(liveness::Observation::NAME);
    /// A comparison of the replicas after healing.
    pub const REPLICA_COMPARISON: Self = Self("replica-comparison");
    /// Raw reads that went to followers.
    pub const FOLLOWER_READS: Self = Self("follower-reads");
    /// A store's GC may wait between reading a key and writing, for a rate limit or a stall.
    pub const SLOW_GC: Self = Self("slow-gc");
    /// The timestamps that PD gave out.
    pub const TIMESTAMPS: Self = Self("timestamps");
    /// The recovery of a simulated cluster.
    pub const RECOVERY: Self = Self("recovery");

    /// The name of the header field.
    pub const fn name(self) -> &'static str {
        self.0
    }
}
