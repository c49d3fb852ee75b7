//! The time of an input to PD's core, which has no clock of its own.

use std::time::Duration;

/// A moment: the time since the Unix epoch, from a clock that does not go back while the process
/// lives.
pub type Now = Duration;
