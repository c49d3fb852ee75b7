//! Finds what a build of TiKV or PD lacks, before a run relies on it.
//!
//! In: a healthy cluster that the tester started, and the subjects of a run. Out: a [`Lack`] for
//! each subject that cannot be tested. `needs` lists what each needs, and `probes` asks the servers.
//! Only a server's own response shows a lack, so an outage never switches a check off.

mod needs;
mod probes;
#[cfg(test)]
mod tests;

use nemesis::Pool;
use plan::workload::read_paths::ReadPath;
pub(crate) use probes::Prober;

/// A part of a run that the rest can do without.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Subject {
    /// GC during a workload.
    Gc,
    /// GC between interleavings.
    EpisodeGc,
    /// Reading a replica's safe timestamp.
    SafeTs,
    /// The backups, GC and compactions of raw sequences.
    RawSteps,
    /// The whole audit. Only embedded stores that stand in for TiKV are asked for it.
    Audit,
    /// The audit's list of each store's replicas.
    AuditedCensus,
    /// The audit of each store's safe timestamp.
    AuditedWatermark,
    /// The audit's removal and addition of a replica.
    AuditedRepair,
    /// The audit's eviction of leaders.
    AuditedEviction,
    /// The fault `churn`.
    Churn,
    /// PD's operators that faults use to change regions.
    RegionChanges,
    /// Reads through this path.
    ReadPath(ReadPath),
    /// Stalls of this thread pool.
    Stalls(Pool),
    /// A key that the tester writes into the stores' configuration.
    Setting(String),
    /// A group of stress settings.
    StressGroup(String),
}

/// A subject that goes untested.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Lack {
    /// What goes untested.
    pub subject: Subject,
    /// Such as `TiKV lacks the call /debugpb.Debug/Compact`.
    pub why: String,
}

impl Subject {
    /// Its name among the run's goals.
    pub fn name(&self) -> String {
        match self {
            Self::Gc => "--gc".into(),
            Self::EpisodeGc => "GC".into(),
            Self::SafeTs => "safe-ts (this build does not report it)".into(),
            Self::RawSteps => "some steps of raw sequences".into(),
            Self::Audit => "the audit".into(),
            Self::AuditedCensus => "the audit's census".into(),
            Self::AuditedWatermark => "the audit of safe-ts".into(),
            Self::AuditedRepair => "the audit of repairs".into(),
            Self::AuditedEviction => "the audit of evictions".into(),
            Self::Churn => "churn".into(),
            Self::RegionChanges => "some changes of regions".into(),
            Self::ReadPath(path) => path.name().into(),
            Self::Stalls(pool) => format!("stalls of {}", pool.name()),
            Self::Setting(key) => key.clone(),
            Self::StressGroup(name) => format!("the stress group {name}"),
        }
    }
}
