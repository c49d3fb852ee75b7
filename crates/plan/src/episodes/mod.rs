//! Interleavings of transactions and raw sequences as plans store them.
//!
//! The crate `episodes` generates and executes them.

pub mod admin;
pub mod episode;
pub mod errors;
pub mod method;
pub mod path_read;
pub mod raft;
pub mod raw;
mod shrinker;

pub use episode::Episode;
use proto::read_paths::ReadPath;
pub use shrinker::{Shrinker, fewer_steps, runs};
use std::collections::BTreeSet;
use transactions::Options;

/// What a testbed can do.
#[derive(Debug, Clone, Default)]
#[expect(clippy::struct_excessive_bools, reason = "they are independent")]
pub struct Abilities {
    /// The options that clients and stores support, and that the plan allows.
    pub options: Options,
    /// Whether the clients are a program under test, and not the model.
    pub has_client_program: bool,
    /// The name of that program's library, which is empty if it gave none.
    pub library: Option<String>,
    /// The version of that library, which is empty if the program gave none.
    pub library_version: String,
    /// Whether the clients cannot read at the maximum timestamp.
    pub lacks_latest_reads: bool,
    /// Whether their pessimistic transactions lock every key that they write.
    pub lacks_unlocked_writes: bool,
    /// Whether leaders can move to another store.
    pub has_followers: bool,
    /// Whether requests can be held inside a store.
    pub has_failpoints: bool,
    /// Whether episodes subscribe to the change feed.
    pub has_change_feed: bool,
    /// Whether the stores have GC, and show their resolved timestamps.
    pub is_tikv: bool,
    /// The other read paths to use. With any, a lane is `t` and the first half of a table id.
    pub read_paths: BTreeSet<ReadPath>,
    /// Whether the coprocessor looks up the rows of index entries.
    pub has_index_lookups: bool,
    /// Whether the stores are TiKV, but lack the call that shows their resolved timestamps.
    pub hides_safe_ts: bool,
    /// Whether the stores are TiKV, but keep no cache of recent commits.
    pub forgets_commits: bool,
    /// Whether the stores are TiKV, but they or PD lack a call that GC needs.
    pub lacks_gc: bool,
}

impl Abilities {
    /// Returns true if old versions can be collected.
    pub fn has_gc(&self) -> bool {
        self.is_tikv && !self.lacks_gc
    }

    /// Returns true if safe-ts and the locks that hold it back can be read.
    pub fn shows_safe_ts(&self) -> bool {
        self.is_tikv && !self.hides_safe_ts
    }
}
