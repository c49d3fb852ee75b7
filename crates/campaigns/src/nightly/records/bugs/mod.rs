//! Tracks bugs across nightly runs, with one stored record for each bug. It does no I/O.
//!
//! A nightly run's journal is turned into events (`observation`). `counting` passes each to the
//! record that it belongs to (`owner`), and `record` computes that bug's next state. Reports read
//! the records through `view`.
//!
//! A crash is identified by its signature. Wrong data is identified by its cause (`causes`), or
//! by its symptom while the cause is undecided. Records that turn out to be one bug are merged
//! (`duplicates`). Two bugs can still share a cause, so a record is split if its reproducer has
//! stopped failing and another plan fails instead.

mod build;
#[cfg(test)]
mod cause_tests;
mod causes;
mod collection;
mod counting;
mod duplicates;
#[cfg(test)]
mod folder_model_tests;
mod follow_up;
mod index;
mod key;
mod known_builds;
#[cfg(test)]
mod model_tests;
mod moment;
mod observation;
mod on_baseline;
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
pub use causes::SeeAlso;
pub use collection::Bugs;
pub use follow_up::{Candidate, CandidateForm, FollowUp, QUIET_DAYS};
pub use index::Index;
pub use key::stem;
pub use known_builds::{KnownBuilds, distinct_builds};
pub use moment::Moment;
pub use observation::Observation;
pub use on_baseline::OnBaseline;
pub use on_target::OnTarget;
pub use plans::{Search, StoredPlan};
pub use record::{Bug, Evidence, Reproduced, Reproducer, Shown};
pub use triaged::{QuestionKind, ReproducerReport, Triaged};
pub use view::{BugView, Links, State, Tonight};
