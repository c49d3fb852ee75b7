//! One step of a raw sequence. All steps have the same fields, and a table says which of them each
//! verb takes, so that generating, shrinking and checking need no case for each call.

use super::{Errors, KEYS_MAX, Setup};
use crate::episodes::{episode::is_default, errors::RequestKind};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::{collections::BTreeSet, ops::Range};

const BYTES_MAX: u32 = 1 << 20;
const TIMES_MAX: u32 = 100_000;

/// A call, or work of the stores.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
#[schemars(rename = "RawStep")]
pub struct Step {
    /// What it does.
    #[serde(rename = "step")]
    pub verb: Verb,
    /// Its first key.
    #[serde(default, skip_serializing_if = "is_default")]
    pub key: u32,
    /// The number of its keys.
    #[serde(default = "one", skip_serializing_if = "is_one")]
    pub count: u32,
    /// How often it writes, each time with new values, or how often a batch get names its keys.
    #[serde(default = "one", skip_serializing_if = "is_one")]
    pub times: u32,
    /// The length of its values.
    #[serde(default, skip_serializing_if = "is_default")]
    pub bytes: u32,
    /// Their TTL in seconds.
    #[serde(default, skip_serializing_if = "is_default")]
    pub ttl: u64,
    /// The most pairs of a scan, in each range and region.
    #[serde(default, skip_serializing_if = "is_default")]
    pub limit: Option<u32>,
    /// The number of ranges into which its keys are divided.
    #[serde(default = "one", skip_serializing_if = "is_one")]
    pub ranges: u32,
    /// The column family that it names.
    #[serde(default, skip_serializing_if = "is_default")]
    pub cf: Option<Cf>,
    /// Its further arguments.
    #[serde(default, skip_serializing_if = "BTreeSet::is_empty")]
    pub flags: BTreeSet<Flag>,
    /// The configuration after a restart. Stores that refuse it keep their present one.
    #[serde(default, skip_serializing_if = "is_default")]
    pub setup: Option<Setup>,
    /// A call that another client repeats meanwhile. It may have such a call of its own. Only one of
    /// them all may write.
    #[serde(default, skip_serializing_if = "is_default")]
    pub during: Option<Box<Step>>,
    /// What happens to its requests, if a client library sends them.
    #[serde(default, skip_serializing_if = "is_default")]
    pub errors: Errors,
}

/// What a step does. `restore` deletes the range of the last backup first, and `wait` lets short
/// TTLs end.
#[derive(
    Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema,
)]
#[serde(rename_all = "kebab-case")]
#[schemars(rename = "RawVerb")]
#[expect(missing_docs, reason = "the names of the variants explain them")]
pub enum Verb {
    Get,
    BatchGet,
    Scan,
    BatchScan,
    GetTtl,
    Checksum,
    Backup,
    Put,
    BatchPut,
    Cas,
    Import,
    Delete,
    BatchDelete,
    DeleteRange,
    Restore,
    Split,
    Merge,
    Flush,
    Compact,
    Gc,
    Wait,
    Restart,
}

/// A column family.
#[derive(
    Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema,
)]
#[serde(rename_all = "kebab-case")]
#[schemars(rename = "RawCf")]
#[expect(missing_docs, reason = "the names of the variants explain them")]
pub enum Cf {
    Default,
    Write,
    Lock,
}

/// An argument that is on or off.
#[derive(
    Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize, JsonSchema,
)]
#[serde(rename_all = "kebab-case")]
#[schemars(rename = "RawFlag")]
pub enum Flag {
    /// The keys are in descending order.
    Reverse,
    /// A scan returns no values.
    KeyOnly,
    /// The range has no end, so it ends with its region.
    Open,
    /// A batch names one key twice.
    Repeat,
    /// A batch has a TTL for each pair, which is 0 for even keys.
    EachTtl,
    /// A CAS expects no value, instead of the one that a get returns.
    ExpectAbsent,
    /// A CAS expects the empty value.
    ExpectEmpty,
    /// A backup converts its data to API V2.
    ToV2,
    /// A compaction goes only to level 1.
    Shallow,
}

/// A field of a step.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
#[expect(missing_docs, reason = "the names of the variants explain them")]
pub enum Argument {
    Key,
    Count,
    Times,
    Value,
    Limit,
    Ranges,
    Cf,
}

impl Verb {
    /// Every verb.
    pub const ALL: [Self; 22] = [
        Self::Get,
        Self::BatchGet,
        Self::Scan,
        Self::BatchScan,
        Self::GetTtl,
        Self::Checksum,
        Self::Backup,
        Self::Put,
        Self::BatchPut,
        Self::Cas,
        Self::Import,
        Self::Delete,
        Self::BatchDelete,
        Self::DeleteRange,
        Self::Restore,
        Self::Split,
        Self::Merge,
        Self::Flush,
        Self::Compact,
        Self::Gc,
        Self::Wait,
        Self::Restart,
    ];

    fn row(self) -> (&'static str, &'static [Argument], &'static [Flag]) {
        use Argument::{Cf, Count, Key, Limit, Ranges, Times, Value};
        use Flag::{EachTtl, ExpectAbsent, ExpectEmpty, KeyOnly, Open, Repeat, Reverse};
        match self {
            Self::Get => ("RawGet", &[Key, Cf], &[]),
            Self::BatchGet => ("RawBatchGet", &[Key, Count, Times, Cf], &[Reverse, Repeat]),
            Self::Scan => ("RawScan", &[Key, Count, Limit, Cf], &[Reverse, KeyOnly, Open]),
            Self::BatchScan => {
                ("RawBatchScan", &[Key, Count, Limit, Ranges, Cf], &[Reverse, KeyOnly, Open])
            }
            Self::GetTtl => ("RawGetKeyTTL", &[Key, Cf], &[]),
            Self::Checksum => ("RawChecksum", &[Key, Count, Ranges], &[Open]),
            Self::Backup => ("backup", &[Key, Count], &[Flag::ToV2]),
            Self::Put => ("RawPut", &[Key, Times, Value, Cf], &[]),
            Self::BatchPut => {
                ("RawBatchPut", &[Key, Count, Times, Value, Cf], &[Reverse, Repeat, EachTtl])
            }
            Self::Cas => ("RawCompareAndSwap", &[Key, Value, Cf], &[ExpectAbsent, ExpectEmpty]),
            Self::Import => ("import", &[Key, Count, Value], &[]),
            Self::Delete => ("RawDelete", &[Key, Cf], &[]),
            Self::BatchDelete => ("RawBatchDelete", &[Key, Count, Cf], &[Reverse, Repeat]),
            Self::DeleteRange => ("RawDeleteRange", &[Key, Count, Cf], &[]),
            Self::Restore => ("restore", &[], &[]),
            Self::Split => ("split", &[Key], &[]),
            Self::Merge => ("merge", &[], &[]),
            Self::Flush => ("flush", &[], &[]),
            Self::Compact => ("compaction", &[], &[Flag::Shallow]),
            Self::Gc => ("GC", &[], &[]),
            Self::Wait => ("wait", &[], &[]),
            Self::Restart => ("restart", &[], &[]),
        }
    }

    /// Its name in summaries. That of a raw call is its gRPC method.
    pub fn name(self) -> &'static str {
        self.row().0
    }

    /// Its name in the client protocol, if that has it.
    pub fn operation(self) -> Option<&'static str> {
        Some(match self {
            Self::Get => "get",
            Self::BatchGet => "batch-get",
            Self::Scan => "scan",
            Self::Put => "put",
            Self::BatchPut => "batch-put",
            Self::Cas => "cas",
            Self::Delete => "delete",
            Self::BatchDelete => "batch-delete",
            Self::DeleteRange => "delete-range",
            _ => return None,
        })
    }

    /// Returns true if its calls have this argument.
    pub fn takes(self, argument: Argument) -> bool {
        self.row().1.contains(&argument)
    }

    /// The flags that its calls can have.
    pub fn flags(self) -> &'static [Flag] {
        self.row().2
    }

    /// Returns true if it only reads keys.
    pub fn is_read(self) -> bool {
        self <= Self::Backup
    }

    /// Returns true if it can change keys.
    pub fn is_write(self) -> bool {
        (Self::Put..=Self::Restore).contains(&self)
    }

    /// Returns true if it concerns whole stores, so that many sequences can share it.
    pub fn is_shared(self) -> bool {
        self >= Self::Flush
    }

    /// Returns true if the embedded cluster has it.
    pub fn is_embedded(self) -> bool {
        use Verb::{Backup, Checksum, Compact, Flush, Gc, Import, Restore};
        !matches!(self, Checksum | Backup | Import | Restore | Flush | Compact | Gc)
    }

    /// Returns true if another call may run during it. With one writer at a time, and none during a
    /// backup, the order of all writes and the contents of each backup are known.
    pub fn allows_during(self, other: Self) -> bool {
        match other {
            _ if self == Self::Restart => false,
            Self::Backup | Self::Restore => false,
            _ => other.is_read() || other.is_write() && !self.is_write() && self != Self::Backup,
        }
    }
}

impl RequestKind {
    /// The kind of a raw request. `is_atomic` is the mode of its sequence.
    pub fn of_raw(verb: Verb, is_atomic: bool) -> Self {
        match verb {
            Verb::BatchGet => Self::BatchGet,
            _ if !verb.is_write() => Self::Read,
            _ if is_atomic => Self::Write,
            _ => Self::PlainRawWrite,
        }
    }
}

impl Cf {
    /// Every column family.
    pub const ALL: [Self; 3] = [Self::Default, Self::Write, Self::Lock];

    /// Its name in TiKV.
    pub fn name(self) -> &'static str {
        ["default", "write", "lock"][self as usize]
    }
}

impl Step {
    /// A step whose arguments have their defaults.
    pub fn of(verb: Verb) -> Self {
        let (key, bytes, ttl, limit, cf, flags, setup, during) = Default::default();
        Self {
            verb,
            key,
            count: 1,
            times: 1,
            bytes,
            ttl,
            limit,
            ranges: 1,
            cf,
            flags,
            setup,
            during,
            errors: Errors::default(),
        }
    }

    /// The step without the arguments that its verb does not take.
    #[must_use]
    pub fn normalized(mut self) -> Self {
        let verb = self.verb;
        let or = |argument, value, usual| if verb.takes(argument) { value } else { usual };
        self.flags.retain(|it| verb.flags().contains(it));
        Self {
            key: or(Argument::Key, self.key, 0),
            count: or(Argument::Count, self.count, 1),
            times: or(Argument::Times, self.times, 1),
            bytes: or(Argument::Value, self.bytes, 0),
            ttl: if verb.takes(Argument::Value) { self.ttl } else { 0 },
            limit: self.limit.filter(|_| verb.takes(Argument::Limit)),
            ranges: or(Argument::Ranges, self.ranges, 1),
            cf: self.cf.filter(|_| verb.takes(Argument::Cf)),
            setup: self.setup.filter(|_| verb == Verb::Restart),
            during: self.during.filter(|it| verb.allows_during(it.verb)),
            errors: if verb.operation().is_some() { self.errors } else { Errors::default() },
            ..self
        }
    }

    /// The step itself, and the calls that run during it.
    pub fn chain(&self) -> impl Iterator<Item = &Self> {
        std::iter::successors(Some(self), |it| it.during.as_deref())
    }

    /// Returns true if this flag is set.
    pub fn has(&self, flag: Flag) -> bool {
        self.flags.contains(&flag)
    }

    /// The keys that it covers.
    pub fn keys(&self) -> Range<u32> {
        match (self.has(Flag::Open), self.has(Flag::Reverse)) {
            (true, true) => 0..self.key + self.count,
            (true, false) => self.key..KEYS_MAX,
            (false, _) => self.key..self.key + self.count,
        }
    }

    /// Divides some of its keys into the ranges of one request, in the request's order.
    pub fn ranges_of(&self, keys: &Range<u32>) -> Vec<Range<u32>> {
        let cuts = (1..self.ranges).map(|at| self.key + at * self.count / self.ranges);
        let inner = cuts.filter(|it| keys.contains(it));
        let mut bounds: Vec<u32> =
            [keys.start].into_iter().chain(inner).chain([keys.end]).collect();
        bounds.dedup();
        let ranges = bounds.windows(2).map(|it| it[0]..it[1]);
        if self.has(Flag::Reverse) { ranges.rev().collect() } else { ranges.collect() }
    }

    /// Lists some of its keys as one batch names them.
    pub fn batch_of(&self, keys: &Range<u32>) -> Vec<u32> {
        let mut batch: Vec<u32> = keys.clone().collect();
        if self.has(Flag::Reverse) {
            batch.reverse();
        }
        if self.verb.is_read() {
            batch = batch.repeat(self.times as usize);
        }
        batch.extend(batch.first().copied().filter(|_| self.has(Flag::Repeat)));
        batch
    }

    /// The TTL that it gives a key.
    pub fn ttl_of(&self, key: u32) -> u64 {
        if self.ttl != 0 && key.is_multiple_of(2) && self.has(Flag::EachTtl) { 0 } else { self.ttl }
    }

    /// Returns true if it is a backup in the format of its own store.
    pub fn is_restorable(&self) -> bool {
        self.verb == Verb::Backup && !self.has(Flag::ToV2)
    }

    pub(super) fn fits_library(&self) -> bool {
        let has_flag = |flag: &Flag| match flag {
            Flag::Reverse | Flag::KeyOnly => self.verb == Verb::Scan,
            other => *other == Flag::ExpectAbsent,
        };
        (self.verb.operation().is_some() || matches!(self.verb, Verb::Split | Verb::Merge))
            && self.flags.iter().all(has_flag)
            && (self.bytes > 0 || !self.verb.takes(Argument::Value))
            && self.times == 1
            && self.ttl == 0
            && self.cf.is_none()
            && self.during.is_none()
    }

    pub(super) fn check(&self) -> Result<(), String> {
        self.errors.check()?;
        let name = self.verb.name();
        if let Some(other) = &self.during {
            if self.chain().count() > 3 || other.chain().any(|it| !self.verb.allows_during(it.verb))
            {
                return Err(format!("this {} cannot run during {name}", other.verb.name()));
            }
            other.check()?;
        }
        let bounds = [
            ("key", self.key, 0..=KEYS_MAX - 1),
            ("count", self.count, 1..=KEYS_MAX.saturating_sub(self.key)),
            ("times", self.times, 1..=TIMES_MAX),
            ("bytes", self.bytes, 0..=BYTES_MAX),
            ("ranges", self.ranges, 1..=KEYS_MAX),
        ];
        match bounds.iter().find(|(_, value, bounds)| !bounds.contains(value)) {
            Some((field, _, it)) => Err(format!("{field} must be {} to {}", it.start(), it.end())),
            None if self.clone().normalized() == *self => Ok(()),
            None => Err(format!("it has an argument that {name} does not take")),
        }
    }
}

fn one() -> u32 {
    1
}

fn is_one<T: From<u8> + PartialEq>(number: &T) -> bool {
    *number == T::from(1)
}
