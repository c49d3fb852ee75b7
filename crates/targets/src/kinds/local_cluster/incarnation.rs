//! What is known of one life of a process, by which its exit is attributed.

use crate::observe::exits::IncarnationLog;
use std::time::Instant;

/// One life of a process, from its start to its exit.
#[derive(Debug, Default)]
#[expect(clippy::struct_excessive_bools, reason = "they are independent")]
pub struct Incarnation {
    pub log: IncarnationLog,
    /// True once it served.
    pub has_served: bool,
    /// True if it was launched while a fault had PD down.
    pub was_launched_without_pd: bool,
    /// True if it was still running when its fault was healed, so no fault will restart it.
    pub outlived_fault: bool,
    /// True if it runs only so that its data can be read, after an exit that was reported.
    pub is_inspected: bool,
    /// The number of errors that its disk had injected at the last look.
    pub disk_errors: u64,
    /// The number of operations that its disk had stalled when it started, or was last healed.
    pub disk_stalls: u64,
    /// The time when it was last seen to meet an injected error.
    pub met_error: Option<Instant>,
    /// The number of consecutive starts so far that failed without a record.
    pub silent_failures: u32,
}
