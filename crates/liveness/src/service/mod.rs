//! Throughput, latency and memory around each fault, and the user's bounds on them.
//!
//! `series` adds up the samples that a run recorded, `faults` measures each fault, and `bounds`
//! compares it with a bound. `results` gives each bound its result.

pub(crate) mod bounds;
pub(crate) mod faults;
mod relapses;
pub(crate) mod results;
pub(crate) mod series;

pub use series::Series;
