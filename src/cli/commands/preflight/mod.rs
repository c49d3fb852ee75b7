//! The arguments of the commands that check a machine or a target before any test.

pub mod doctor;
pub mod target_check;
