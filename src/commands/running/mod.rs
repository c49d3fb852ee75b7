//! The commands that run plans, besides `test`, and what they share with it.

pub mod in_pod;
pub mod internal_client;
pub mod internal_run;
pub mod monitor;
pub mod recording_cost;
pub mod repeat;
