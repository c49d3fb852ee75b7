//! An episode as plans hold it: keys, clients and steps.
//!
//! Every episode within the bounds is legal. A statement that its client could not execute is
//! adapted or dropped (`transactions`), and a step that does not apply is skipped. So parts can be
//! removed freely, by the shrinker or by hand.

use crate::episodes::{
    errors::{PdCall, StoreError},
    method::Method,
    path_read::{Moment, PathRead},
};
use proto::read_paths::Layout;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::fmt;
use transactions::{Options, TransactionOption};

/// The number of lanes, which are groups of keys with regions of their own.
pub const LANES: u8 = 3;
/// The largest number of keys in an episode.
pub const KEYS_MAX: usize = 5;
/// The largest length of [`Episode::clients`].
pub const CLIENTS_MAX: usize = 8;
/// The largest length of [`Episode::earlier`].
pub const EARLIER_MAX: usize = 20;
/// The largest length of [`Episode::afterwards`].
pub const AFTERWARDS_MAX: usize = 40;
/// The largest number of statements of one client.
pub const STATEMENTS_MAX: usize = 12;
const STEPS_MAX: usize = 1_000;
const WAIT_MS_MAX: u32 = 600_000;

/// A few transactions on fresh keys, and the order of their requests.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
pub struct Episode {
    /// The region of each key, from 0 to 2. The keys are named a, b, c, d and e.
    pub regions: Vec<u8>,
    /// A key that is written only together with key a, and without a pessimistic lock, as TiDB
    /// writes a row's non-unique index.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub index: Option<KeyName>,
    /// The clients S1, S2 and so on, which run one after the other before the first step.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub earlier: Vec<Client>,
    /// The clients T1, T2 and so on.
    pub clients: Vec<Client>,
    /// What happens first. Then the clients finish in turn, and delayed requests arrive.
    #[serde(default)]
    pub steps: Vec<Step>,
    /// True if GC resolves the locks that are left at the end; otherwise a transaction does.
    #[serde(default, skip_serializing_if = "is_default")]
    pub ends_with_gc: bool,
    /// A range delete that ends the episode, in place of the resolution of its locks.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub range_delete: Option<RangeDelete>,
    /// With read paths, the keys of each region are in a table of this shape.
    #[serde(default, skip_serializing_if = "is_default")]
    pub table: Layout,
    /// The reads at the very end, when no key is locked.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub afterwards: Vec<PathRead>,
}

/// The delete of some keys with all their versions and locks.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
pub struct RangeDelete {
    /// The first key. The range has the later ones with the same entry in `regions`.
    pub from: KeyName,
    /// The first of those that it excludes.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub until: Option<KeyName>,
    /// True if each store gets `UnsafeDestroyRange`, instead of the leader `DeleteRange`.
    #[serde(default, skip_serializing_if = "is_default")]
    pub destroys: bool,
    /// True if a `DeleteRange` has no end, so that it also reaches the cluster's last region.
    #[serde(default, skip_serializing_if = "is_default")]
    pub is_open: bool,
}

/// A key of an episode: a letter.
#[derive(
    Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, JsonSchema,
)]
pub struct KeyName(char);

/// One transaction, or one round of GC's lock resolution.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
#[schemars(rename = "EpisodeClient")]
#[expect(missing_docs, reason = "the names of the fields explain them")]
pub struct Client {
    pub kind: Kind,
    #[serde(default, skip_serializing_if = "is_default")]
    pub options: Options,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub statements: Vec<Statement>,
    /// True if it begins only if a step names it.
    #[serde(default, skip_serializing_if = "is_default")]
    pub is_spare: bool,
    /// True if it rolls back instead of committing.
    #[serde(default, skip_serializing_if = "is_default")]
    pub rolls_back: bool,
}

/// The protocol that a client follows.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
#[schemars(rename = "ClientKind")]
#[expect(missing_docs, reason = "the names of the variants explain them")]
pub enum Kind {
    Optimistic,
    Pessimistic,
    /// Reads its first statement's key at the maximum timestamp.
    Latest,
    Gc,
}

/// One operation of a transaction on a key.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
#[expect(missing_docs, reason = "the names of the fields explain them")]
pub struct Statement {
    pub op: Op,
    pub key: KeyName,
    /// True if the value is too long to be stored in its lock and commit record.
    #[serde(default, skip_serializing_if = "is_default")]
    pub long: bool,
}

/// What a statement does.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
#[schemars(rename = "StatementOp")]
#[expect(missing_docs, reason = "the names of the variants explain them")]
pub enum Op {
    Read,
    /// Scans the episode's keys in the key's region.
    Scan,
    ReverseScan,
    ReadLocked,
    Write,
    Delete,
    Insert,
    AssertAbsent,
    Lock,
    SharedLock,
    LockIfExists,
    /// The first attempt of the next statement locks this key.
    Attempt,
    Flush,
}

/// One event in an episode's schedule.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(tag = "step", rename_all = "kebab-case", deny_unknown_fields)]
#[schemars(rename = "EpisodeStep")]
#[expect(missing_docs, reason = "the names of the variants and their fields explain them")]
pub enum Step {
    /// A client gets the timestamp that it waits for. Clients count from 1.
    Timestamp { client: u8 },
    /// A client runs until it sends this request, which then meets its fate.
    Send {
        client: u8,
        request: Method,
        #[serde(default, skip_serializing_if = "Option::is_none")]
        key: Option<KeyName>,
        #[serde(default, skip_serializing_if = "is_default")]
        fate: Fate,
    },
    /// A delayed request reaches its store.
    Arrive {
        client: u8,
        request: Method,
        #[serde(default, skip_serializing_if = "Option::is_none")]
        key: Option<KeyName>,
    },
    /// PD refuses a client's next call of this kind, as when it has no leader.
    PdRefuses {
        client: u8,
        call: PdCall,
        /// True if it also refuses the later ones.
        #[serde(default, skip_serializing_if = "is_default")]
        retries: bool,
    },
    /// All clients that have begun die, as when their process ends. The others never begin.
    AllDie,
    /// The held request continues.
    Release,
    /// Time passes.
    Wait { ms: u32 },
    /// Another application takes a timestamp.
    SkipTimestamp,
    /// The key's region is split at the key.
    Split { key: KeyName },
    /// The split at the key is undone.
    Merge { key: KeyName },
    /// The leader of the key's region moves away, or back.
    Transfer { key: KeyName },
    /// The store that leads the key's region is killed and started.
    Restart { key: KeyName },
    /// The stores advance safe-ts: always, or only if they have lost track of a lock.
    SafeTs { always: bool },
    /// A subscriber of the change feed joins, for one key or for all.
    Subscribe {
        #[serde(default, skip_serializing_if = "Option::is_none")]
        key: Option<KeyName>,
        /// True if the store stops after it has scanned the locks, until the episode ends.
        #[serde(default, skip_serializing_if = "is_default")]
        held: bool,
    },
    /// A whole round of GC, with a compaction. It applies only between transactions.
    Collect,
    /// A read through another path.
    Read(PathRead),
    /// All tables return to their state at a moment, or before the oldest lock if that is earlier.
    Flashback {
        to: Moment,
        /// True if each request is sent twice.
        #[serde(default, skip_serializing_if = "is_default")]
        repeats: bool,
    },
    /// An operator inspects the key's table and regions.
    Inspect { key: KeyName },
    /// The commit records of the key's table move to SST files.
    Compact { key: KeyName },
    /// The in-memory engine loads the tables, after evicting them if it has them.
    LoadIntoMemory,
}

/// What happens to a request.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
#[expect(missing_docs, reason = "the names of the variants explain them")]
pub enum Fate {
    #[default]
    Delivered,
    /// The store executes it, and the client times out.
    ResponseLost,
    /// The client times out, and the request arrives later.
    Delayed,
    /// The client times out, and the request never arrives.
    Lost,
    /// The client dies before it sends the request.
    ClientDies,
    /// The request stops at this failpoint while others run.
    Held(HoldPoint),
    /// The client gets this error, and the request has no effect.
    Fails(StoreError),
    /// The store executes it, and the client gets this error.
    FailsLate(StoreError),
    /// The request and its retries get this error, until the client gives up.
    Refused(StoreError),
}

/// A place inside TiKV.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
pub enum HoldPoint {
    /// A command has its latches and its snapshot.
    BeforeProcess,
    /// An async prewrite has read `max_ts`, and its lock is not yet in memory.
    BeforeMemoryLock,
    /// The changes are computed, and not yet proposed.
    BeforePropose,
    /// The changes are committed in Raft, and not yet applied.
    BeforeApply,
    /// A read has raised `max_ts`, and not yet checked the locks in memory.
    BeforeMemoryCheck,
    /// A read has its snapshot.
    AfterSnapshot,
}

impl HoldPoint {
    /// The points that a write passes.
    pub const OF_WRITES: &[Self] =
        &[Self::BeforeProcess, Self::BeforeMemoryLock, Self::BeforePropose, Self::BeforeApply];
    /// The points that a read passes.
    pub const OF_READS: &[Self] = &[Self::BeforeMemoryCheck, Self::AfterSnapshot];

    /// The name of TiKV's failpoint at this place.
    pub fn failpoint(self) -> &'static str {
        match self {
            Self::BeforeProcess => "txn_before_process_write",
            Self::BeforeMemoryLock => "before-set-lock-in-memory",
            Self::BeforePropose => "raftkv_async_write",
            Self::BeforeApply => "on_handle_apply",
            Self::BeforeMemoryCheck => "before-storage-check-memory-locks",
            Self::AfterSnapshot => "after-snapshot",
        }
    }
}

/// Returns true if a field has its default value, so that files can omit it.
pub fn is_default<T: Default + PartialEq>(value: &T) -> bool {
    *value == T::default()
}

impl KeyName {
    /// The key `a`.
    pub const FIRST: Self = Self('a');

    /// Returns the key at this index, counted from 0.
    pub fn at(index: usize) -> Self {
        Self(char::from(b'a' + index as u8))
    }

    /// Its letter in ASCII.
    pub fn letter(self) -> u8 {
        self.0 as u8
    }

    /// Its position in the episode, counted from 0.
    pub fn index(self) -> usize {
        (self.0 as usize).wrapping_sub('a' as usize)
    }
}

impl fmt::Display for KeyName {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.fmt(f)
    }
}

impl Op {
    /// Returns true if it reads without locking.
    pub fn is_read(self) -> bool {
        matches!(self, Self::Read | Self::Scan | Self::ReverseScan)
    }

    /// The option that a statement of this kind needs.
    pub fn option(self) -> Option<TransactionOption> {
        match self {
            Self::SharedLock => Some(TransactionOption::SharedLocks),
            Self::LockIfExists => Some(TransactionOption::LockIfExists),
            Self::Attempt => Some(TransactionOption::StatementRetries),
            Self::Flush => Some(TransactionOption::Pipelined),
            _ => None,
        }
    }
}

impl Step {
    /// Returns true if it needs the tables of the read paths.
    pub fn is_on_tables(&self) -> bool {
        matches!(
            self,
            Self::Read(_)
                | Self::Flashback { .. }
                | Self::Inspect { .. }
                | Self::Compact { .. }
                | Self::LoadIntoMemory
        )
    }

    /// The client that it names, if any.
    pub fn client_mut(&mut self) -> Option<&mut u8> {
        match self {
            Self::Timestamp { client }
            | Self::Send { client, .. }
            | Self::PdRefuses { client, .. }
            | Self::Arrive { client, .. } => Some(client),
            _ => None,
        }
    }

    pub(crate) fn key_mut(&mut self) -> Option<&mut KeyName> {
        match self {
            Self::Send { key, .. } | Self::Arrive { key, .. } | Self::Subscribe { key, .. } => {
                key.as_mut()
            }
            Self::Split { key }
            | Self::Merge { key }
            | Self::Transfer { key }
            | Self::Read(PathRead { key, .. })
            | Self::Inspect { key }
            | Self::Compact { key }
            | Self::Restart { key } => Some(key),
            _ => None,
        }
    }
}

impl Episode {
    /// Its keys, in order.
    pub fn keys(&self) -> impl Iterator<Item = KeyName> + Clone + use<> {
        (0..self.regions.len()).map(KeyName::at)
    }

    /// Removes a key with its statements, and renames the later ones.
    pub fn remove_key(&mut self, removed: KeyName) {
        let keeps = |key: &mut KeyName| {
            let is_kept = *key != removed;
            *key = KeyName::at(key.index() - usize::from(*key > removed));
            is_kept
        };
        self.regions.remove(removed.index());
        self.index.take_if(|key| !keeps(key));
        self.range_delete.take_if(|it| {
            it.until.take_if(|key| !keeps(key));
            !keeps(&mut it.from)
        });
        self.steps.retain_mut(|step| step.key_mut().is_none_or(keeps));
        self.afterwards.retain_mut(|read| keeps(&mut read.key));
        for client in self.earlier.iter_mut().chain(&mut self.clients) {
            client.statements.retain_mut(|statement| keeps(&mut statement.key));
        }
    }

    /// Removes the keys after the first that only earlier clients use, or none.
    pub fn remove_unused_keys(&mut self) {
        for key in (1..self.regions.len()).rev().map(KeyName::at) {
            if self.clients.iter().flat_map(|it| &it.statements).all(|it| it.key != key) {
                self.remove_key(key);
            }
        }
        self.earlier.retain(|client| !client.statements.is_empty());
    }

    /// The options that a testbed needs for the episode.
    pub fn options(&self) -> Options {
        let of_client = |client: &Client| {
            let implied = client.statements.iter().filter_map(|it| it.op.option());
            client.options.iter().copied().chain(implied).collect::<Vec<_>>()
        };
        let of_end = self.range_delete.map(|_| TransactionOption::RangeDeletes);
        self.earlier.iter().chain(&self.clients).flat_map(of_client).chain(of_end).collect()
    }

    /// Returns true if it moves leaders, which needs a second store.
    pub fn moves_leaders(&self) -> bool {
        self.steps.iter().any(|step| matches!(step, Step::Transfer { .. }))
    }

    /// Returns true if one of its steps looks at safe-ts.
    pub fn reads_safe_ts(&self) -> bool {
        self.steps.iter().any(|step| matches!(step, Step::SafeTs { .. }))
    }

    /// Returns true if it has a step of GC.
    pub fn collects(&self) -> bool {
        self.steps.iter().any(|step| matches!(step, Step::Collect))
    }

    /// Returns true if it holds a request at a failpoint.
    pub fn holds_requests(&self) -> bool {
        self.steps.iter().any(|step| {
            matches!(
                step,
                Step::Send { fate: Fate::Held(_), .. } | Step::Subscribe { held: true, .. }
            )
        })
    }

    /// Returns true if it subscribes to the change feed.
    pub fn subscribes(&self) -> bool {
        self.steps.iter().any(|step| matches!(step, Step::Subscribe { .. }))
    }

    /// Checks the bounds. The error says what is wrong.
    pub fn check(&self) -> Result<(), String> {
        let within = |what: &str, count: usize, (min, max): (usize, usize)| {
            let error = || format!("it has {count} {what}: use {min} to {max}");
            (min..=max).contains(&count).then_some(()).ok_or_else(error)
        };
        within("keys in regions", self.regions.len(), (1, KEYS_MAX))?;
        within("clients", self.clients.len(), (1, CLIENTS_MAX))?;
        within("steps", self.steps.len(), (0, STEPS_MAX))?;
        if let Some(region) = self.regions.iter().find(|region| **region >= LANES) {
            return Err(format!("there is no region {region}: use 0 to {}", LANES - 1));
        }
        if self.index == Some(KeyName::FIRST) {
            return Err("key a cannot be its own index".into());
        }
        let mut keys = Vec::from_iter(self.index);
        keys.extend(self.range_delete.iter().flat_map(|it| [it.from].into_iter().chain(it.until)));
        self.table.check()?;
        within("reads afterwards", self.afterwards.len(), (0, AFTERWARDS_MAX))?;
        keys.extend(self.afterwards.iter().map(|read| read.key));
        within("earlier clients", self.earlier.len(), (0, EARLIER_MAX))?;
        for client in self.earlier.iter().chain(&self.clients) {
            within("statements in a client", client.statements.len(), (0, STATEMENTS_MAX))?;
            keys.extend(client.statements.iter().map(|statement| statement.key));
        }
        for mut step in self.steps.iter().cloned() {
            keys.extend(step.key_mut().copied());
            let clients = 1..=self.clients.len() as u8;
            if let Some(client) = step.client_mut().filter(|it| !clients.contains(it)) {
                return Err(format!("there is no client {client}: use 1 to {}", clients.end()));
            }
            if let Step::Send { request, fate, .. } = step
                && !fate.is_possible(super::errors::RequestKind::of(request))
            {
                let (request, fate) = (request.name(), serde_json::json!(fate));
                return Err(format!("no correct store gives a {request} the fate {fate}"));
            }
            if matches!(step, Step::Wait { ms } if ms == 0 || ms > WAIT_MS_MAX) {
                return Err(format!("a wait must last 1 to {WAIT_MS_MAX} ms"));
            }
        }
        match keys.iter().find(|key| key.index() >= self.regions.len()) {
            Some(key) => Err(format!("key {:?} has no entry in regions", key.0)),
            None => Ok(()),
        }
    }
}
