//! The names of what transactions can do wrong.

use serde::{Deserialize, Serialize};

/// An anomaly, by the name that Adya, Elle and the literature on snapshot isolation have for it.
/// The gravest come first: a later anomaly is only looked for where nothing earlier was found, or
/// only lost updates, which leave the order of the other versions certain.
#[derive(
    Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, Serialize, Deserialize, Default,
)]
#[serde(rename_all = "kebab-case")]
pub enum AnomalyKind {
    /// A transaction contradicts its own writes or reads.
    #[default]
    Internal,
    /// A scan returned a key outside its range, out of order, twice, or beyond its limit.
    MalformedScan,
    /// A read of a value that nobody wrote.
    Phantom,
    /// G1a: a read of what a transaction wrote that did not commit.
    AbortedRead,
    /// G1b: a read of what a transaction wrote and replaced itself.
    IntermediateRead,
    /// A list holds an element twice that was appended once.
    Duplicate,
    /// Two reads of a list, neither of which is the beginning of the other.
    IncompatibleOrder,
    /// A list holds the elements of a transaction in part, or with others between them.
    TornWrite,
    /// A key was written between a read that locked it and the commit of the reader.
    BrokenLock,
    /// Two transactions replaced the same version.
    LostUpdate,
    /// G0: transactions replaced each other's writes in a circle.
    DirtyWrite,
    /// G1c: transactions saw each other's writes in a circle.
    CircularFlow,
    /// G-single: a transaction saw one thing and missed another that came before it.
    ReadSkew,
    /// Transactions saw independent writes in different orders.
    LongFork,
    /// A transaction missed what had been acknowledged before it began.
    StaleRead,
    /// A transaction saw, or replaced, what was only begun after it had been acknowledged.
    RealTime,
    /// A scan missed a key of its snapshot, or returned one that its snapshot does not have.
    PhantomRead,
    /// An insert or an assertion of absence committed although the key had a value.
    DuplicateKey,
    /// No order of the transactions explains what they saw.
    NoOrder,
    /// The answers have an order, but not the one of the timestamps.
    Timestamps,
    /// G2-item: two transactions each read what the other one wrote. Snapshot isolation allows it.
    WriteSkew,
}

impl AnomalyKind {
    /// Every kind.
    pub const ALL: [Self; 21] = [
        Self::Internal,
        Self::MalformedScan,
        Self::Phantom,
        Self::AbortedRead,
        Self::IntermediateRead,
        Self::Duplicate,
        Self::IncompatibleOrder,
        Self::TornWrite,
        Self::BrokenLock,
        Self::LostUpdate,
        Self::DirtyWrite,
        Self::CircularFlow,
        Self::ReadSkew,
        Self::LongFork,
        Self::StaleRead,
        Self::RealTime,
        Self::PhantomRead,
        Self::DuplicateKey,
        Self::NoOrder,
        Self::Timestamps,
        Self::WriteSkew,
    ];

    /// The name in files, as `lost-update`.
    pub fn name(self) -> String {
        format!("{self:?}").chars().enumerate().fold(String::new(), |name, (at, letter)| {
            let dash = if at > 0 && letter.is_uppercase() { "-" } else { "" };
            format!("{name}{dash}{}", letter.to_ascii_lowercase())
        })
    }
}

impl std::fmt::Display for AnomalyKind {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.write_str(match self {
            Self::Internal => "internal inconsistency",
            Self::Phantom => "garbage read",
            Self::AbortedRead => "aborted read (G1a)",
            Self::IntermediateRead => "intermediate read (G1b)",
            Self::Duplicate => "duplicate element",
            Self::IncompatibleOrder => "incompatible order of a list",
            Self::TornWrite => "torn write",
            Self::BrokenLock => "lock violation",
            Self::LostUpdate => "lost update",
            Self::DirtyWrite => "dirty write (G0)",
            Self::CircularFlow => "circular information flow (G1c)",
            Self::ReadSkew => "read skew (G-single)",
            Self::LongFork => "long fork",
            Self::StaleRead => "stale read",
            Self::RealTime => "real-time order violation",
            Self::MalformedScan => "malformed scan",
            Self::PhantomRead => "phantom read",
            Self::DuplicateKey => "duplicate key",
            Self::NoOrder => "no valid order",
            Self::Timestamps => "wrong timestamp",
            Self::WriteSkew => "write skew (G2-item)",
        })
    }
}
