//! The data types of the *service level*, which is the throughput and latency that the clients see.
//!
//! `sample` has what a run records, `limits` the bounds that the user sets, and `measured` what a
//! verdict stores for each fault. The module `service` computes and checks them.

pub(crate) mod limits;
pub(crate) mod measured;
pub(crate) mod sample;
