//! The arguments of the commands that run many plans.

pub mod bisect;
pub mod fuzz;
pub mod nightly;
pub mod self_test;
pub mod shrink;
pub mod when;
