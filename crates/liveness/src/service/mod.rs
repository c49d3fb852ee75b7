//! Throughput, latency and memory around each fault, and the user's bounds on them.
//!
//! `sample` is what a run records, `series` adds the samples up, `faults` measures each fault, and
//! `bounds` compares it with a bound. `results` gives each bound its result.

pub(crate) mod bounds;
pub(crate) mod faults;
mod limits;
mod relapses;
pub(crate) mod results;
mod sample;
pub(crate) mod series;

pub use faults::FaultService;
pub use limits::{ServiceBounds, ServiceLimit};
pub use relapses::Relapses;
pub use sample::Sample;
pub use series::{Level, Series};
