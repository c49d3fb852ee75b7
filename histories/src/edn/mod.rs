//! The subset of EDN that histories use, and JSON as a dialect of it.
//!
//! A [`Parser`] appends values to a [`Tape`], whose memory is reused for the next event, or skips
//! them without storing anything. [`Forms`] streams the top-level values of a file. Numbers get one
//! spelling; tags, comments and values after `#_` are dropped.

mod error;
mod forms;
mod numbers;
mod parser;
mod strings;
#[cfg(test)]
mod tests;
mod value;

pub(crate) use error::EdnError;
pub(crate) use forms::{Forms, is_comment};
pub(crate) use numbers::plain_number;
pub(crate) use parser::{Dialect, Parser};
pub(crate) use value::{Edn, Kind, NodeId, Tape};
