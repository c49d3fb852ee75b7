//! What clients record about their waits for locks and their range deletes, as a history stores it.

use histories::jsonl::Text;
use serde::{Deserialize, Serialize};

/// The time after its timeout within which a store must have ended a wait.
pub const WAIT_MARGIN_MS: u64 = 20_000;
/// The longest timeout of a recorded wait.
pub const WAIT_MS_MAX: u64 = 5_000;
/// The time for which a lock request is kept open, even if its transaction has given up.
pub const KEPT_OPEN_MS: u64 = WAIT_MS_MAX + WAIT_MARGIN_MS + 1_000;

/// The requests that have ended since the last record.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", default)]
#[expect(missing_docs, reason = "the names of the fields explain them")]
pub struct LockRecord {
    pub waits: Vec<Wait>,
    pub releases: Vec<Release>,
    #[serde(skip_serializing_if = "Option::is_none")]
    pub hang: Option<Hang>,
    /// Why no lock manager was watched for a hang.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub unwatched: Option<String>,
    /// True if it also has the requests that are still open, and no record follows.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub is_last: bool,
}

/// A request about some keys of a transaction.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
#[expect(missing_docs, reason = "the names of the fields explain them")]
pub struct Sent {
    /// The requests of one library to one store share a connection.
    pub library: u32,
    pub store: u64,
    pub start_ts: u64,
    pub keys: Vec<Text>,
    pub sent_ns: u64,
    pub ended_ns: u64,
}

/// A request for pessimistic locks.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
#[expect(missing_docs, reason = "the names of the fields explain them")]
pub struct Wait {
    pub request: Sent,
    pub timeout_ms: u64,
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_fair: bool,
    pub end: WaitEnd,
}

/// How a wait for a lock ended.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", rename_all_fields = "kebab-case")]
#[expect(missing_docs, reason = "the names of the variants and their fields explain them")]
pub enum WaitEnd {
    Granted,
    /// The store refused for another reason than a lock, such as a newer version.
    Refused,
    /// It timed out. The store named this lock, with `for_update_ts` if it is a pessimistic one.
    Locked {
        key: Text,
        holder: u64,
        for_update_ts: Option<u64>,
    },
    /// The store reported this cycle.
    Deadlock(Vec<Edge>),
    /// A region error, or a broken connection.
    Failed,
    /// No response came.
    Open,
}

/// One transaction waits for another's lock on a key.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[expect(missing_docs, reason = "the names of the fields explain them")]
pub struct Edge {
    pub waiter: u64,
    pub holder: u64,
    pub key: Text,
}

/// An acknowledged commit or rollback of some keys.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
#[expect(missing_docs, reason = "the names of the fields explain them")]
pub struct Release {
    pub request: Sent,
    /// Set if it removes only pessimistic locks, up to this timestamp.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub for_update_ts: Option<u64>,
}

/// A store's lock manager did not list its waiters.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
#[expect(missing_docs, reason = "the names of the fields explain them")]
pub struct Hang {
    pub store: u64,
    /// When it was asked, and when the tester stopped waiting.
    pub since_ns: u64,
    pub until_ns: u64,
    /// The number of later requests on the same connection that got a prompt response.
    pub responses: u32,
}

/// A range delete over a few keys that nobody else uses.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[expect(missing_docs, reason = "the names of the fields explain them")]
pub struct DeletedRange {
    pub start: Text,
    pub end: Text,
    /// The error with which a store refused it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub error: Option<String>,
    pub keys: Vec<KeyAfterwards>,
}

/// A key in or next to a deleted range.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
#[expect(missing_docs, reason = "the names of the fields explain them")]
pub struct KeyAfterwards {
    pub key: Text,
    /// Its committed value before the delete.
    pub written: Text,
    /// True if another transaction had prewritten it.
    pub was_locked: bool,
    pub found: Found,
}

/// The response to a read.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
#[expect(missing_docs, reason = "the names of the variants explain them")]
pub enum Found {
    Nothing,
    Value(Text),
    Lock,
    Error(String),
}

/// Returns true for the error with which a store reports that it has lost a write's result, as
/// during a shutdown. The write may or may not take effect.
pub fn is_undetermined(error: &str) -> bool {
    error.to_lowercase().contains("undetermined")
}

impl WaitEnd {
    /// Returns true if the store executed the request.
    pub fn is_served(&self) -> bool {
        !matches!(self, Self::Failed | Self::Open)
    }
}

impl Wait {
    /// The earliest time at which it can time out.
    pub fn due_ns(&self) -> u64 {
        self.request.sent_ns.saturating_add(self.timeout_ms.saturating_mul(1_000_000))
    }
}
