//! The questions that the kinds of a stored plan answer.

mod kinds;

pub use kinds::{AimedFault, Aims};
