//! The kinds of keys that workloads use, and the failures of a run by them.

use crate::{Assessment, checks::operations, failure_names};
use findings::Finding;
use histories::jsonl::Text;
use plan::key_range::{ONE_MORE, RECORDS, REGISTERS};
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// A kind of key.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum KeyKind {
    /// A record of workload ycsb-a, loaded before the faults begin.
    Record,
    /// A key of workload register, which is absent at first and is deleted now and then.
    Register,
    /// The key that is put between the two counts.
    OneMore,
    /// Any other key.
    Other,
}

impl KeyKind {
    /// The kind of a key, which may have a prefix of the user's.
    pub(crate) fn of(key: &Text) -> Self {
        let all = [(ONE_MORE, Self::OneMore), (RECORDS, Self::Record), (REGISTERS, Self::Register)];
        let has = |part: &[u8]| key.0.windows(part.len()).any(|window| window == part);
        all.into_iter().find(|(part, _)| has(part)).map_or(Self::Other, |(_, kind)| kind)
    }

    pub(crate) fn describe(self) -> &'static str {
        match self {
            Self::Record => "a YCSB key",
            Self::Register => "a register key",
            Self::OneMore => "the extra key",
            Self::Other => "another key",
        }
    }
}

impl Assessment {
    /// The failures in a few words, such as `stale read on a register key`.
    pub fn failures_in_short(&self) -> String {
        let keys = operations::wrong(self.checked()).filter_map(|(key, _)| key);
        in_short(self.findings(), keys.map(KeyKind::of))
    }
}

pub(crate) fn in_short(findings: &[Finding], keys: impl Iterator<Item = KeyKind>) -> String {
    let names = Vec::from_iter(failure_names(findings)).join(", ");
    let keys = Vec::from_iter(keys.map(KeyKind::describe).collect::<BTreeSet<_>>());
    if keys.is_empty() { names } else { format!("{names} on {}", keys.join(" and ")) }
}
