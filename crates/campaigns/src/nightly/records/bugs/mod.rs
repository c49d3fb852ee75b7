//! The bugs of a folder of nightly runs: one stored record for each. Pure.
//!
//! The journal of a nightly run gives `observation`s. The `collection` gives each to its `owner`,
//! and `record` returns the next state of that bug. All reports are made from a `view` of
//! the records.
//!
//! A crash is known by its signature. Wrong data is known only by its kind, so a failure counts as
//! the bug of that kind until its reproducer has stopped failing and another plan fails instead.

mod build;
mod collection;
#[cfg(test)]
mod folder_model_tests;
mod key;
mod known_builds;
#[cfg(test)]
mod model_tests;
mod moment;
mod observation;
mod on_target;
mod owner;
mod plans;
mod record;
#[cfg(test)]
pub mod tests;
mod triaged;
mod version;
mod view;

pub use build::TestedBuild;
pub use collection::Bugs;
pub use key::stem;
pub use known_builds::{KnownBuilds, distinct_builds};
pub use moment::Moment;
pub use observation::Observation;
pub use on_target::OnTarget;
pub use plans::{Search, StoredPlan};
pub use record::{Bug, Reproduced, Reproducer, Shown};
pub use triaged::{OnBaseline, ReproducerReport, Triaged};
pub use view::{BugView, Links, State, Tonight};
