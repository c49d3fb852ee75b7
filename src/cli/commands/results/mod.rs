//! The arguments of the commands that read the files of runs.

pub mod check;
pub mod coverage;
pub mod export;
pub mod minimize;
pub mod report;
pub mod serve;
pub mod verify;
