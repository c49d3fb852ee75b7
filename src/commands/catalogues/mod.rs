//! The commands that list faults and defects.

pub mod defects;
pub mod nemeses;
pub mod shell;
