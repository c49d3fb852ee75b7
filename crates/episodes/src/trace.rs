//! The record of one execution of an episode: every request and response, and the MVCC records.
//!
//! Requests and responses keep the fields that checks, coverage and reports need. A finished trace
//! has small timestamps in the same order as the real ones, so that two executions can be compared.

use crate::episode::{Fate, KeyName, Kind, is_default};
use crate::errors::PdCall;
pub(crate) use plan::{episodes::method::Method, named};
use proto::read_paths::{ReadOption, ReadPath};
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet};

/// The maximum timestamp in a finished trace.
pub(crate) const MAX_TS: u64 = 999_999_999;
/// The note on a response from the in-memory engine.
pub(crate) const IN_MEMORY: &str = "from memory";
/// The client that writes every key once more, after safe-ts was inspected.
pub(crate) const LAST_WRITER: &str = "writer";
/// The region error of a request that a store abandoned at its deadline.
pub(crate) const DEADLINE_EXCEEDED: &str = "DeadlineExceeded";
/// A store checks the epoch first, so a client that routes correctly never gets this region error.
pub(crate) const KEY_NOT_IN_REGION: &str = "KeyNotInRegion";
/// The flaw of a flashback that TiDB would have left unfinished.
pub(crate) const LEFT_CLOSED: &str = "a region reported FlashbackNotPrepared, and stayed closed";

named! {
    /// A timestamp in a request or response.
    Ts {
        Start = "start_ts",
        Read = "ts",
        ForUpdate = "for_update_ts",
        Commit = "commit_ts",
        MinCommit = "min_commit_ts",
        Caller = "caller_ts",
        Current = "current_ts",
        Since = "since",
        Checkpoint = "checkpoint",
        Newest = "newest_commit_ts",
        Cached = "cached_at",
    }
}

named! {
    /// A boolean field or mode of a request or lock.
    Flag {
        Async = "async",
        OnePc = "1pc",
        Retry = "retry",
        Fair = "force_lock",
        Waits = "wait",
        ReturnsValues = "return_values",
        ChecksExistence = "check_existence",
        IfExists = "only_if_exists",
        RollbackIfMissing = "rollback_if_not_exist",
        ForceSync = "force_sync_commit",
        OfPessimistic = "resolving_pessimistic_lock",
        WholeRegion = "whole_region",
        Reverse = "reverse",
        Follower = "replica_read",
        CheckTs = "rc_check_ts",
        NeedsCommitTs = "need_commit_ts",
        PassesLocks = "resolved_locks",
        ReadsThroughLocks = "committed_locks",
        Tidb = "tidb",
        NoStart = "no_lower_bound",
        NoEnd = "no_upper_bound",
        Deadline = "deadline",
    }
}

named! {
    /// What a request does to a key, or the type of a lock or write record.
    KeyOp {
        Put = "Put",
        Delete = "Del",
        Lock = "Lock",
        Rollback = "Rollback",
        Insert = "Insert",
        CheckNotExists = "CheckNotExists",
        SharedLock = "SharedLock",
        PessimisticLock = "PessimisticLock",
        SharedPessimisticLock = "SharedPessimisticLock",
    }
}

named! {
    /// A condition on a key in a request.
    Condition {
        Exists = "assert_exists",
        Absent = "assert_absent",
        Unlocked = "unlocked",
        Constraint = "constraint_check",
    }
}

#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct Trace {
    /// The episode's clients, and then those that the scheduler added to end it.
    pub(crate) clients: Vec<ClientRecord>,
    pub(crate) events: Vec<Event>,
    /// The records at the end, after all locks should have been resolved.
    pub(crate) records: Records,
    /// The keys whose regions track locks at the end that do not exist, and each one's safe-ts if
    /// the stores were asked to advance it past `ended_ts`.
    pub(crate) tracked: BTreeMap<KeyName, Option<u64>>,
    pub(crate) ended_ts: u64,
    /// The locks that a successful round of GC left at the end, before a transaction resolved them.
    #[serde(skip_serializing_if = "is_default")]
    pub(crate) left_by_gc: Records,
    /// What the history checker found in the episode's operations.
    pub(crate) anomaly: Option<String>,
    /// The clients and keys of that anomaly. Earlier releases did not record them.
    #[serde(skip_serializing_if = "is_default")]
    pub(crate) anomalous_clients: BTreeSet<usize>,
    #[serde(skip_serializing_if = "is_default")]
    pub(crate) anomalous_keys: BTreeSet<KeyName>,
    /// What the check of the change feed found.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub(crate) feed: Vec<FeedViolation>,
    pub(crate) crash: Option<String>,
    /// True if the crash was noticed only after the final records had been read.
    #[serde(skip_serializing_if = "is_default")]
    pub(crate) has_ended_before_crash: bool,
    /// True if its stores had no cache of recent commits.
    #[serde(skip_serializing_if = "is_default")]
    pub(crate) forgets_commits: bool,
    /// The library of the client program, which is empty if it gave no name. `None` for the model.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub(crate) library: Option<String>,
    /// Why the episode did not end, if no server crashed.
    pub(crate) trouble: Option<String>,
}

pub(crate) type Records = BTreeMap<KeyName, Vec<Record>>;

/// A lock, a write record, or a long value that has neither.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Record {
    /// `None` for a value alone.
    pub(crate) op: Option<KeyOp>,
    pub(crate) start_ts: u64,
    /// 0 for a lock or a value alone.
    pub(crate) commit_ts: u64,
    pub(crate) value: Option<String>,
    #[serde(default, skip_serializing_if = "is_default")]
    pub(crate) has_overlapped_rollback: bool,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct ClientRecord {
    pub(crate) name: String,
    pub(crate) kind: Kind,
    /// 0 if it never got one.
    pub(crate) start_ts: u64,
    /// What it leaves in each key if it commits.
    pub(crate) writes: BTreeMap<KeyName, Option<String>>,
    pub(crate) end: End,
    /// True if it is unfinished, and waits for no call.
    #[serde(default, skip_serializing_if = "is_default")]
    pub(crate) is_silent: bool,
    /// The status with which its process exited by itself.
    #[serde(default, skip_serializing_if = "is_default")]
    pub(crate) crash: Option<String>,
}

/// What a client was told.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub(crate) enum End {
    /// It did not finish, although nothing prevented that.
    Unfinished,
    Died,
    /// With its commit timestamp, or 0.
    Committed(u64),
    Failed(String),
    Unknown(String),
}

/// A broken guarantee of the change feed. Its timestamps are the real ones.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", from = "crate::migrate::StoredFeedViolation")]
pub(crate) struct FeedViolation {
    pub(crate) name: String,
    pub(crate) sentence: String,
    pub(crate) is_stall: bool,
    /// The keys that it names.
    pub(crate) keys: BTreeSet<KeyName>,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub(crate) enum Event {
    Call(Box<Call>),
    /// The client with this index died or got its outcome.
    Ended(usize),
    /// The call that is the event with this index returned, after other events.
    Returned(usize),
    /// PD refused one or more calls of the client with this index.
    PdRefused(usize, PdCall),
    Wait(u32),
    Split(KeyName),
    Merge(KeyName),
    Transfer(KeyName),
    Restart(KeyName),
    /// The safe-ts of each key's region, and the records at that time.
    SafeTs(BTreeMap<KeyName, u64>, Records),
    /// Like `SafeTs`, but inferred: the keys' regions track no lock, so nothing holds safe-ts back.
    Untracked(BTreeMap<KeyName, u64>, Records),
    AllDied,
    /// A subscription to a key or to all, and whether it is held.
    Subscribed(Option<KeyName>, bool),
    /// A round of GC, with the records before and after it.
    Collected(Records, Records),
    /// The end of an episode whose `records` are those before it.
    RangeDeleted(Box<RangeDeleted>),
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct RangeDeleted {
    /// The keys in the range.
    pub(crate) keys: BTreeSet<KeyName>,
    pub(crate) destroys: bool,
    pub(crate) is_open: bool,
    pub(crate) error: Option<String>,
    pub(crate) after: Records,
}

impl RangeDeleted {
    pub(crate) fn method(&self) -> &'static str {
        if self.destroys { "UnsafeDestroyRange" } else { "DeleteRange" }
    }
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Call {
    /// An index into the trace's clients.
    pub(crate) client: usize,
    pub(crate) request: Request,
    #[serde(default, skip_serializing_if = "is_default")]
    pub(crate) fate: Fate,
    /// True for the arrival of a request that its client no longer waits for.
    #[serde(default, skip_serializing_if = "is_default")]
    pub(crate) is_late: bool,
    /// The store's response, and never an injected error. `None` if the request did not reach a
    /// store at this point.
    pub(crate) response: Option<Response>,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Request {
    pub(crate) method: Method,
    pub(crate) keys: Vec<KeyRequest>,
    #[serde(default, skip_serializing_if = "is_default")]
    pub(crate) primary: Option<KeyName>,
    pub(crate) ts: BTreeMap<Ts, u64>,
    #[serde(default, skip_serializing_if = "is_default")]
    pub(crate) flags: BTreeSet<Flag>,
    /// The start and commit timestamps of the transactions that GC resolves at once.
    #[serde(default, skip_serializing_if = "is_default")]
    pub(crate) transactions: Vec<(u64, u64)>,
    #[serde(default, skip_serializing_if = "is_default")]
    pub(crate) generation: u64,
    /// For a request about a table, its options and the number of its constant rows.
    #[serde(default, skip_serializing_if = "is_default")]
    pub(crate) options: BTreeSet<ReadOption>,
    #[serde(default, skip_serializing_if = "is_default")]
    pub(crate) rows: u16,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct KeyRequest {
    pub(crate) key: KeyName,
    #[serde(default, skip_serializing_if = "is_default")]
    pub(crate) op: Option<KeyOp>,
    #[serde(default, skip_serializing_if = "is_default")]
    pub(crate) value: Option<String>,
    #[serde(default, skip_serializing_if = "is_default")]
    pub(crate) conditions: BTreeSet<Condition>,
}

#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(default)]
pub(crate) struct Response {
    /// The kind of a region error, in which case nothing else is set.
    #[serde(skip_serializing_if = "is_default")]
    pub(crate) region_error: Option<String>,
    #[serde(skip_serializing_if = "is_default")]
    pub(crate) errors: Vec<KeyError>,
    /// What it says about the values of keys.
    #[serde(skip_serializing_if = "is_default")]
    pub(crate) reads: Vec<Read>,
    /// The locks that it lists.
    #[serde(skip_serializing_if = "is_default")]
    pub(crate) locks: Vec<Lock>,
    #[serde(skip_serializing_if = "is_default")]
    pub(crate) ts: BTreeMap<Ts, u64>,
    /// The action of a status check, or the mode of a granted lock.
    #[serde(skip_serializing_if = "is_default")]
    pub(crate) note: Option<String>,
    /// What is wrong with a table's rows whatever was committed. Details follow a colon.
    #[serde(skip_serializing_if = "is_default")]
    pub(crate) flaw: Option<String>,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Read {
    pub(crate) key: KeyName,
    pub(crate) exists: bool,
    /// `None` if the key is absent or only its existence was returned.
    pub(crate) value: Option<String>,
    /// 0 if it was not returned.
    pub(crate) commit_ts: u64,
}

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct Lock {
    pub(crate) key: Option<KeyName>,
    pub(crate) op: KeyOp,
    pub(crate) start_ts: u64,
    pub(crate) is_async: bool,
}

#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
pub(crate) struct KeyError {
    /// TiKV's name of the error, such as `WriteConflict`.
    pub(crate) name: String,
    pub(crate) reason: Option<String>,
    pub(crate) key: Option<KeyName>,
    /// The other transaction's timestamps, or those that the store demands.
    pub(crate) ts: BTreeMap<Ts, u64>,
}

impl Request {
    pub(crate) fn new(method: Method, keys: Vec<KeyRequest>) -> Self {
        let (primary, ts, flags, transactions, generation, options, rows) = Default::default();
        Self { method, keys, primary, ts, flags, transactions, generation, options, rows }
    }

    /// A timestamp, or 0.
    pub(crate) fn ts(&self, name: Ts) -> u64 {
        self.ts.get(&name).copied().unwrap_or_default()
    }

    pub(crate) fn has(&self, flag: Flag) -> bool {
        self.flags.contains(&flag)
    }

    /// The read path that it tests.
    pub(crate) fn read_path(&self) -> Option<ReadPath> {
        match self.method {
            Method::Backup => Some(ReadPath::Backup),
            Method::LogBackup => Some(ReadPath::LogBackup),
            Method::Flashback => Some(ReadPath::Flashback),
            Method::Diagnostics => Some(ReadPath::Diagnostics),
            Method::Compact | Method::LoadIntoMemory => None,
            method => method.is_on_table().then_some(ReadPath::Coprocessor),
        }
    }

    pub(crate) fn first_key(&self) -> Option<KeyName> {
        self.keys.first().map(|it| it.key)
    }

    pub(crate) fn on(&self, key: KeyName) -> Option<&KeyRequest> {
        self.keys.iter().find(|it| it.key == key)
    }

    /// Returns true if it is a retry of all or part of an earlier request of its client.
    pub(crate) fn repeats(&self, earlier: &Self) -> bool {
        let shares_key = self.keys.iter().any(|of_key| earlier.on(of_key.key).is_some());
        self.method == earlier.method
            && self.ts(Ts::Start) == earlier.ts(Ts::Start)
            && (shares_key || self.keys.is_empty() && earlier.keys.is_empty())
    }

    /// Returns true if it is about the transaction with this start timestamp.
    pub(crate) fn is_about(&self, start_ts: u64) -> bool {
        self.ts(Ts::Start) == start_ts || self.transactions.iter().any(|it| it.0 == start_ts)
    }
}

impl Response {
    pub(crate) fn is_ok(&self) -> bool {
        self.region_error.is_none() && self.errors.is_empty()
    }

    pub(crate) fn ts(&self, name: Ts) -> u64 {
        self.ts.get(&name).copied().unwrap_or_default()
    }
}

impl Call {
    pub(crate) fn is_ok(&self) -> bool {
        self.response.as_ref().is_some_and(Response::is_ok)
    }

    /// The response, if its client got it.
    pub(crate) fn heard(&self) -> Option<&Response> {
        let is_replaced = matches!(self.fate, Fate::ResponseLost | Fate::FailsLate(_));
        if self.is_late || is_replaced { None } else { self.response.as_ref() }
    }

    pub(crate) fn errors(&self) -> impl Iterator<Item = &KeyError> {
        self.response.iter().flat_map(|response| &response.errors)
    }
}

impl Record {
    pub(crate) fn is_lock(&self) -> bool {
        self.op.is_some() && self.commit_ts == 0
    }

    /// Returns true if it is a committed put or delete.
    pub(crate) fn is_version(&self) -> bool {
        self.commit_ts != 0 && matches!(self.op, Some(KeyOp::Put | KeyOp::Delete))
    }
}

impl Trace {
    /// The calls, each with its index among the events.
    pub(crate) fn calls(&self) -> impl DoubleEndedIterator<Item = (usize, &Call)> + Clone {
        self.events.iter().enumerate().filter_map(|(index, event)| match event {
            Event::Call(call) => Some((index, &**call)),
            _ => None,
        })
    }

    /// The reads of a client, and GC's resolutions, that got an injected error and were not
    /// repeated.
    pub(crate) fn ignored_errors(&self, client: usize) -> impl Iterator<Item = (usize, &Call)> {
        let own = move || self.calls().filter(move |(_, call)| call.client == client);
        own().filter(move |(event, failed)| {
            let request = &failed.request;
            let is_needed = request.method.is_read() && !request.keys.is_empty()
                || !request.transactions.is_empty();
            // GC may retry a resolution from its scan, and then find that the lock has gone.
            let scans_again = |later: &Call| {
                let mut earlier = own().take_while(|(at, _)| at < event);
                later.request.method == Method::ScanLock
                    && earlier.any(|(_, scan)| later.request.repeats(&scan.request))
            };
            // A client may retry a batch get as single gets.
            let makes_up = |later: &Call| {
                let reads_key = request.keys.iter().any(|it| later.request.on(it.key).is_some());
                later.request.repeats(request)
                    || later.request.method.is_read() && reads_key
                    || !request.transactions.is_empty() && scans_again(later)
            };
            is_needed
                && matches!(failed.fate, Fate::Fails(_) | Fate::Refused(_))
                && !own().any(|(at, later)| at > *event && makes_up(later))
        })
    }

    /// Returns true if a client got an injected error from a store or PD.
    pub(crate) fn has_injected_error(&self, client: usize) -> bool {
        self.events.iter().any(|event| match event {
            Event::Call(call) => call.client == client && call.fate.error().is_some(),
            Event::PdRefused(refused, _) => *refused == client,
            _ => false,
        })
    }

    /// The range delete that ended it, with its index among the events.
    pub(crate) fn range_delete(&self) -> Option<(usize, &RangeDeleted)> {
        self.events.iter().enumerate().rev().find_map(|(index, event)| match event {
            Event::RangeDeleted(it) => Some((index, &**it)),
            _ => None,
        })
    }

    /// Returns true if what it says about safe-ts is inferred from the stores' counts of locks.
    pub(crate) fn is_inferred(&self) -> bool {
        self.tracked.values().any(Option::is_none)
            || self.events.iter().any(|it| matches!(it, Event::Untracked(..)))
    }

    /// Returns true if the last client died. It releases its own locks only after it has ended, so
    /// that may also have happened then.
    pub(crate) fn is_resolver_stopped(&self) -> bool {
        let stops = |it: &Call| it.fate == Fate::ClientDies && it.client + 1 == self.clients.len();
        self.clients.last().is_none_or(|client| client.end == End::Died)
            || self.calls().any(|(_, call)| stops(call))
    }

    /// For each event, the index of the event at which it returned. That is its own index, unless it
    /// is a call that waited.
    pub(crate) fn returns(&self) -> Vec<usize> {
        let mut returns: Vec<usize> = (0..self.events.len()).collect();
        for (index, event) in self.events.iter().enumerate() {
            if let Event::Returned(call) = event {
                returns[*call] = index;
            }
        }
        returns
    }

    /// Replaces the timestamps by their ranks.
    pub(crate) fn shorten_timestamps(&mut self) {
        let mut all = BTreeSet::new();
        self.each_timestamp(&mut |ts| _ = all.insert(*ts));
        let mut ranks: BTreeMap<u64, u64> =
            all.into_iter().filter(|ts| *ts != 0).zip(1..).collect();
        ranks.extend([(0, 0), (u64::MAX, MAX_TS)]);
        self.each_timestamp(&mut |ts| *ts = ranks[ts]);
    }

    fn each_timestamp(&mut self, visit: &mut dyn FnMut(&mut u64)) {
        let of_records = |records: &mut Records, visit: &mut dyn FnMut(&mut u64)| {
            for record in records.values_mut().flatten() {
                visit(&mut record.start_ts);
                visit(&mut record.commit_ts);
            }
        };
        of_records(&mut self.records, visit);
        of_records(&mut self.left_by_gc, visit);
        self.tracked.values_mut().flatten().for_each(&mut *visit);
        visit(&mut self.ended_ts);
        for client in &mut self.clients {
            visit(&mut client.start_ts);
            if let End::Committed(commit_ts) = &mut client.end {
                visit(commit_ts);
            }
        }
        for event in &mut self.events {
            match event {
                Event::Call(call) => {
                    let Call { request, response, .. } = &mut **call;
                    request.ts.values_mut().for_each(&mut *visit);
                    request
                        .transactions
                        .iter_mut()
                        .flat_map(|it| [&mut it.0, &mut it.1])
                        .for_each(&mut *visit);
                    let Some(Response { errors, reads, locks, ts, .. }) = response else {
                        continue;
                    };
                    let of_errors = errors.iter_mut().flat_map(|error| error.ts.values_mut());
                    ts.values_mut().chain(of_errors).for_each(&mut *visit);
                    reads.iter_mut().map(|read| &mut read.commit_ts).for_each(&mut *visit);
                    locks.iter_mut().map(|lock| &mut lock.start_ts).for_each(&mut *visit);
                }
                Event::SafeTs(safe_ts, records) | Event::Untracked(safe_ts, records) => {
                    safe_ts.values_mut().for_each(&mut *visit);
                    of_records(records, visit);
                }
                Event::RangeDeleted(it) => of_records(&mut it.after, visit),
                Event::Collected(before, after) => {
                    of_records(before, visit);
                    of_records(after, visit);
                }
                _ => {}
            }
        }
    }
}

pub(crate) fn shown_ts(ts: u64) -> String {
    if ts == MAX_TS { "max".into() } else { ts.to_string() }
}
