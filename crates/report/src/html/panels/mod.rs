//! The panels of a report that come from the history: faults, throughput, latency, processes, key
//! counts.
//!
//! In: `Facts` and the judgement. Out: panels as `panels.js` understands them, times in seconds.
//! Operations are thinned (`thinned`). The evidence (counterexamples, faults, key counts) is drawn
//! whole, up to bounds beyond which a page is unreadable.

mod faults;
mod operations;
mod processes;
mod service;
mod units;
mod violations;

pub use faults::{bands, faults, stores_beyond_name};
pub use operations::{latency, throughput, throughput_by_operation};
pub use processes::processes;
pub use service::service;
pub use units::seconds;
pub use violations::{chances, key_counts, marks};
