//! What nightly runs store: journals, summaries, saved plans and the records of bugs.

pub mod bugs;
pub mod failing_plans;
pub mod folders;
pub mod journal;
pub mod nights;
pub mod results;
pub mod rows;
pub mod self_tests;
pub mod summarize;
pub mod summary;
