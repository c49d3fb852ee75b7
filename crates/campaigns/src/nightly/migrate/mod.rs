//! Brings a whole folder of nights up to date that an earlier release has left.
//!
//! What can be converted within one file is converted as that is read, by the `migrate` modules in
//! `records`. This module needs several files for one record, so it comes after them.

mod bugs;
mod earlier_builds;
mod reproducers;
pub mod resumption;
mod secrets;

pub use bugs::{list_bugs, restore_bugs};
pub use earlier_builds::add_earlier_builds;
pub use reproducers::has_case;
pub use resumption::may_resume_matrix;
pub use secrets::{has_old_secrets, hide_in_saved_plans};
