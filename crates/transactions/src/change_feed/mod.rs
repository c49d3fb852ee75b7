//! Checks what subscribers of TiKV's change feed (CDC) received.
//!
//! `record` is the file format, `writes` collects what the clients wrote, `subscription` assembles
//! rows into versions as TiCDC does, and `check` compares the two. `stream` bounds its memory.
//! `coverage` tells a missed write from one that no subscription asked for, and `known` tells
//! known bugs from new ones.
//! docs/change-feed.md has the guarantees. Nothing here opens a socket or a file.

mod check;
mod coverage;
mod known;
mod raw;
mod record;
mod result;
mod stream;
mod subscription;
#[cfg(test)]
mod tests;
mod writes;

pub use crate::Support;
pub use check::Checker;
pub use known::Cause;
pub use record::{HEADER, Record, Row, RowKind, read};
pub use result::Subject;
pub use result::{Checked, Violation};
pub use stream::violations_so_far;
pub use stream::{check, check_on};
pub use writes::Writes;

/// A resolved timestamp that is repeated this often, with no lock to hold it, has stopped.
pub const REPEATS_OF_A_STALL: u32 = 6;
