//! The four reports that every verdict has: how the run was set up, and what its workload, nemesis
//! and cluster did. They contain no findings, and every check can read them.

mod cluster;
mod faults;
mod setup;
mod workload;

pub use cluster::ClusterReport;
pub use faults::NemesisReport;
pub use setup::Setup;
pub use workload::WorkloadReport;
