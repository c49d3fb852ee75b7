//! The arguments of the commands that draw or run one plan.

pub mod monitor;
pub mod plan;
pub mod replay;
pub mod scenario;
pub mod simulate;
pub mod test;
