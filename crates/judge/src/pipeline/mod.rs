//! The ways from a history to a verdict.
//!
//! [`check_history()`] is the way, and the others are variants of it: [`check_recorded`] saves what
//! it can of a malformed history, and [`prefix`] checks one that is still growing.

mod assumptions;
mod check_history;
mod conclusion;
mod consistency;
mod measuring;
pub mod prefix;
pub mod recorded;

pub use check_history::{check_history, check_history_with};
pub use consistency::prove;
pub use recorded::{check_recorded, check_recorded_with};
