//! Follows everything that a run was asked to test to a result.
//!
//! `Ask::of_plan` lists the requests, each with the evidence that will show its effect. The list goes
//! into the history's header. The last check then gives each entry a result, unless an earlier check
//! has one for it. A *required* request that was not tested makes the run unknown.

mod blame;
mod check;
mod operations;
mod substitutes;
mod sums;
#[cfg(test)]
mod tests;

pub(crate) use blame::blame;
pub(crate) use check::{RequestCheck, needs_newer_release, unmet};
pub(crate) use sums::{add_part, of_shards};

/// The name of the check.
pub const REQUESTS: &str = "requests";
