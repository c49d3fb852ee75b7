//! What nightly runs store, and what follows from it.
//!
//! A nightly run appends its `rows` to a `journal`. The records of `bugs` count those, and `summarize`
//! makes a `summary` of all its `results`. The folder of `nights` has these files, and the
//! `failing_plans`, for the next nightly run. Nothing here starts a run or renders a view.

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
