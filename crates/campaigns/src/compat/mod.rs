//! Released items that the tester no longer uses, and readers of released files.

#![expect(deprecated, reason = "the adapters use each other")]

mod corpus;
mod plans;
mod rate;
mod verdicts;

pub(crate) use corpus::note_unused_corpus;
pub use plans::*;
pub use rate::Rate;
pub use verdicts::*;
