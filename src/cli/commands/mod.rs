//! The arguments of each command, and their conversion to checked values.

pub mod clusters;
pub mod preflight;
pub mod results;
pub mod running;
pub mod searching;
pub mod shell;
