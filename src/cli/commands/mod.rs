//! The arguments of each command, and their conversion to checked values.

pub mod bisect;
pub mod check;
pub mod cluster;
pub mod count;
pub mod coverage;
pub mod doctor;
pub mod export;
pub mod fuzz;
pub mod heal;
pub mod minimize;
pub mod monitor;
pub mod nightly;
pub mod plan;
pub mod replay;
pub mod report;
pub mod scenario;
pub mod self_test;
pub mod serve;
pub mod shell;
pub mod shrink;
pub mod simulate;
pub mod target_check;
pub mod test;
pub mod verify;
pub mod when;
pub mod ycsb;
