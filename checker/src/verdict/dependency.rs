//! The edges of a dependency cycle between transactions, as they stand in `verdict.json`.
//!
//! Pure data. The kinds are those of Adya, *Weak Consistency* (1999).

use std::fmt;

use histories::jsonl::Text;
use serde::{Deserialize, Serialize};

/// A reason why one transaction of a counterexample must precede another.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Dependency {
    /// The earlier transaction: 1 for T1, the first of the counterexample's operations.
    pub from: usize,
    /// The later transaction.
    pub to: usize,
    /// The kind of reason.
    pub kind: DependencyKind,
    /// The key on which the two conflict, if the reason is about one.
    #[serde(skip_serializing_if = "Option::is_none", default)]
    pub key: Option<Text>,
}

/// The kind of a [`Dependency`].
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub enum DependencyKind {
    /// The later transaction overwrote the earlier one's version.
    Ww,
    /// The later transaction read the earlier one's version.
    Wr,
    /// The earlier transaction read a version older than the later one's.
    Rw,
    /// The earlier transaction was acknowledged before the later one began.
    RealTime,
    /// The earlier transaction has the smaller timestamp.
    Timestamp,
}

impl fmt::Display for Dependency {
    /// The edge's label, such as `rw on bank:3`.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(match self.kind {
            DependencyKind::Ww => "ww",
            DependencyKind::Wr => "wr",
            DependencyKind::Rw => "rw",
            DependencyKind::RealTime => "real time",
            DependencyKind::Timestamp => "timestamp",
        })?;
        self.key.iter().try_for_each(|key| write!(f, " on {key}"))
    }
}
