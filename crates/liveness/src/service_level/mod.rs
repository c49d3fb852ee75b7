//! The level of service as data: what a run samples, the bounds that the user sets, and what a
//! verdict stores for each fault. `service` computes and checks them.

pub(crate) mod limits;
pub(crate) mod measured;
pub(crate) mod sample;
