//! Why bytes are not an EDN or JSON value.

use crate::limits::Limit;

/// An error in the text.
#[derive(Debug, PartialEq, Eq)]
pub(crate) enum EdnError {
    /// The text ends inside a value.
    Torn,
    Exceeds(Limit),
    Unexpected(String),
}
