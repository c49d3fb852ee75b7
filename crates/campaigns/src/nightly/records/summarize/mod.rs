//! Decides what the results of a nightly run amount to.

pub mod goals;
pub mod situations;
