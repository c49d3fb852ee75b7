//! Follows everything that a run was asked to test to a result.
//!
//! [`of_plan`] lists the requests, each with the evidence that will show its effect. The list goes
//! into the history's header. The last check then gives each entry a result, unless an earlier check
//! has one for it. A *required* request that was not tested makes the run unknown.

mod ask;
mod blame;
mod check;
mod operations;
mod substitutes;
mod sums;
#[cfg(test)]
mod tests;

pub use ask::{Ask, REQUESTS, of_plan, option_events};
pub(crate) use blame::blame;
pub(crate) use check::{RequestCheck, unmet};
pub(crate) use operations::result_name;
pub use substitutes::SENT_DIRECTLY;
pub(crate) use sums::{add_part, of_shards};
