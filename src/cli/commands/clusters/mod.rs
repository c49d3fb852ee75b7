//! The arguments of the commands that manage a cluster or use it without checking a history.

pub mod cluster;
pub mod count;
pub mod heal;
pub mod ycsb;
