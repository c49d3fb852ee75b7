//! The data that nightly runs store, and the results that are computed from it.
//!
//! A nightly run appends a row (`rows`) for each step to its `journal`. Those rows update the
//! record of each bug (`bugs`), and `summarize` turns the run's `results` into a `summary`. The
//! next nightly run reads these files through `nights`, and reruns the `failing_plans`. Nothing
//! here starts a run or renders a report.

pub mod bugs;
pub mod clock;
pub mod failing_plans;
pub mod folders;
pub mod header;
pub mod journal;
mod links;
pub mod migrate;
pub mod nights;
pub mod results;
pub mod rows;
pub mod summarize;
pub mod summary;
pub mod trust;
