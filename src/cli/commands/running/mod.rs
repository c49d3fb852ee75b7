//! The arguments of the commands that generate or run one plan: a run's settings and fault
//! schedule.

pub mod monitor;
pub mod plan;
pub mod replay;
pub mod scenario;
pub mod simulate;
pub mod test;
