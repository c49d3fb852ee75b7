//! What the scheduler needs from the outside: clients whose calls wait at a gate, and a cluster.

use bytes::Bytes;
use histories::{Event, Key, Outcome};
pub use plan::episodes::Abilities;
use plan::episodes::errors::PdCall;
use proto::kvrpcpb::MvccInfo;
use proto::read_paths::Servers;
use std::time::Duration;
use transactions::{Options, Script};

/// Identifies a call of a client within an episode.
pub type CallId = u64;

/// The work of one client.
#[derive(Debug, Clone)]
pub enum Job {
    /// Executes a transaction.
    Transaction(Script),
    /// Resolves the locks in these ranges as GC does.
    Gc(Vec<(Key, Key)>, Options),
}

/// Something that a client did.
#[derive(Debug, Clone)]
pub enum News {
    /// It asks PD for a timestamp.
    Timestamp {
        /// The call.
        id: CallId,
        /// The client.
        client: u8,
    },
    /// It sends a request to a store.
    Request {
        /// The call.
        id: CallId,
        /// The client.
        client: u8,
        /// The gRPC method, such as `KvGet`.
        method: String,
        /// The encoded request.
        message: Bytes,
    },
    /// It no longer waits for a response.
    Cancelled(CallId),
    /// PD has refused such a call of it, as [`Testbed::refuse`] asked.
    Refused(u8, PdCall),
    /// Its process has exited by itself, with this status.
    Crashed(u8, String),
    /// Its job is over, with this outcome and error. Background work may go on.
    Finished(u8, Outcome, Option<String>),
}

/// How long to wait for a response.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Patience {
    /// Until it comes.
    Full,
    /// Until the store lists the transaction with this start timestamp as waiting for a lock.
    UntilQueued(u64),
    /// For a few milliseconds, because a held request may block it.
    Brief,
}

/// A change to the cluster. Each is complete when the testbed returns.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum ClusterEvent {
    /// PD's clock and the clients' jump forward.
    Wait(Duration),
    /// A region starts at this key.
    Split(Key),
    /// The region that starts at this key is merged with the one before it.
    Merge(Key),
    /// The leader of the key's region moves away from its usual store, or back to it.
    Transfer(Key),
    /// The store that leads the key's region is killed and started.
    Restart(Key),
    /// The next request that reaches this failpoint stops there.
    Hold(String),
    /// The held request continues.
    Release,
    /// A subscriber follows these ranges until the episode ends. If it is held, the stores do not
    /// merge the locks that they have scanned until the feed is checked.
    Subscribe(Vec<(Key, Key)>, bool),
    /// The GC safe point moves to the present.
    SafePoint,
    /// The stores learn the safe point, and compact their data.
    Compact,
}

/// The delete of a range within one lane.
#[derive(Debug, Clone)]
#[expect(missing_docs, reason = "the names of the fields explain them")]
pub struct RangeRequest {
    pub range: std::ops::Range<Key>,
    /// True for `UnsafeDestroyRange`.
    pub destroys: bool,
    /// True if the cluster's last region also gets a request, without an end.
    pub is_open: bool,
}

/// Why an episode could not go on.
#[derive(Debug, Clone, thiserror::Error)]
pub enum Trouble {
    /// A server crashed with this message.
    #[error("{0}")]
    Crash(String),
    /// A region change did not happen in time, although all servers respond.
    #[error("{0}")]
    Abandoned(String),
    /// Something else failed, which may be the machine's fault.
    #[error("{0}")]
    Other(String),
}

/// Clients behind a gate, and their cluster.
///
/// Keys lie in a few *lanes*, each with its own regions. An episode uses keys beyond those of all
/// earlier ones.
pub trait Testbed {
    /// What it can do.
    fn abilities(&self) -> &Abilities;
    /// The start of all keys of a lane.
    fn lane(&self, lane: u8) -> Key;
    /// Nanoseconds on the history's clock.
    fn now_ns(&self) -> u64;
    /// Adds an episode's operations to the history.
    fn record(&mut self, events: Vec<Event>);

    /// Starts a client.
    fn start(&mut self, client: u8, job: Job) -> Result<(), Trouble>;
    /// Lets the clients run until all wait at the gate, and returns what they did.
    fn settle(&mut self) -> Vec<News>;
    /// Stops a client. Its calls are never answered.
    fn kill(&mut self, client: u8);
    /// Gives a client the response to a call, or a timeout.
    fn respond(&mut self, id: CallId, message: Option<Bytes>);
    /// Has PD refuse this many calls of a client, beginning with one that waits.
    fn refuse(&mut self, _client: u8, _call: PdCall, _times: u32) {}
    /// Takes a timestamp from PD, for a client's call if there is one.
    fn timestamp(&mut self, id: Option<CallId>) -> Result<u64, Trouble>;
    /// Lets a request through to its store.
    fn send(&mut self, id: CallId);
    /// Waits for the response to a request that was sent. Returns `None` if patience runs out.
    fn receive(&mut self, id: CallId, patience: Patience) -> Result<Option<Bytes>, Trouble>;

    /// Changes the cluster.
    fn change(&mut self, event: ClusterEvent) -> Result<(), Trouble>;
    /// Reads the MVCC records of keys.
    fn records(&mut self, keys: &[Key]) -> Result<Vec<MvccInfo>, Trouble>;
    /// Deletes a range with its versions and locks, if the abilities have `range-deletes`. Returns
    /// the first refusal of a store.
    fn delete_range(&mut self, _request: RangeRequest) -> Result<Option<String>, Trouble> {
        Err(Trouble::Other("the testbed cannot delete a range".into()))
    }
    /// The number of locks that hold back the resolved timestamp of the key's region, if known.
    fn tracked_locks(&mut self, key: &Key) -> Result<Option<u64>, Trouble>;
    /// Has the stores advance their resolved timestamps. Returns the safe-ts of each key's region.
    fn advance_safe_ts(&mut self, keys: &[Key]) -> Result<Vec<u64>, Trouble>;
    /// Lets the subscribers catch up, and compares what they received with the keys' records.
    fn check_feed(
        &mut self,
        keys: &[Key],
        awaits_resolved: bool,
    ) -> Result<Vec<transactions::change_feed::Violation>, Trouble>;
    /// Why the last `check_feed` did not compare all writes, if it did not.
    fn feed_gap(&self) -> Option<String> {
        None
    }
    /// The cluster for read paths, if it has any.
    fn servers(&mut self) -> Option<&mut dyn Servers> {
        None
    }
    /// Finds out whether a read path failed with this message because a server crashed.
    fn diagnose(&mut self, failure: String) -> Trouble {
        Trouble::Other(failure)
    }
    /// Ends an episode: stops its clients and restores the cluster. The keys from each of `fresh`
    /// on get a region that has no locks. Fails with a crash that no earlier call has reported.
    fn reset(&mut self, fresh: &[Key], had_trouble: bool) -> Result<(), Trouble>;
}
