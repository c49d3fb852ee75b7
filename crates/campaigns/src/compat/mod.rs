//! Released items that the tester no longer uses, and readers of released files.

#![expect(deprecated, reason = "the adapters use each other")]

mod plans;
mod rate;
mod verdicts;

pub use plans::*;
pub use rate::Rate;
pub use verdicts::*;
