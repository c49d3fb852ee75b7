//! The commands that are plain clients of a cluster: `load`, `ycsb` and `count`.

pub mod count;
pub mod pd_endpoints;
pub mod ycsb;
