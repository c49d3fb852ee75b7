//! The kinds of keys that workloads use.

use histories::jsonl::Text;
use plan::workload::key_range::{ONE_MORE, RECORDS, REGISTERS};

/// A kind of key.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum KeyKind {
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
}
