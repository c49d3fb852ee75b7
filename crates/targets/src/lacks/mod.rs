//! Finds what a build of TiKV or PD lacks, before a run relies on it.
//!
//! In: a healthy cluster that the tester started, and the subjects of a run. Out: a [`Lack`] for
//! each subject that cannot be tested. `needs` lists what each needs, and `probes` asks the servers.
//! Only a server's own response shows a lack, so an outage never switches a check off.

mod needs;
mod probes;
#[cfg(test)]
mod tests;

use crate::{
    locks::lock,
    server_configuration::{all_settings, lacking_settings},
    under_test::UnderTest,
};
use futures::{FutureExt, future::BoxFuture};
use nemesis::Pool;
use plan::{
    config::{Config, TargetConfig},
    read_paths::ReadPath,
};
use probes::Prober;

/// A part of a run that the rest can do without.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Subject {
    /// GC during a workload.
    Gc,
    /// GC between interleavings.
    EpisodeGc,
    SafeTs,
    RawSteps,
    Audit,
    AuditedWatermark,
    AuditedRepair,
    AuditedEviction,
    Churn,
    RegionChanges,
    ReadPath(ReadPath),
    Stalls(Pool),
    /// A key that the tester writes into the stores' configuration.
    Setting(String),
    StressGroup(String),
}

/// A subject that goes untested.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Lack {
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
            Self::SafeTs => "safe-ts".into(),
            Self::RawSteps => "some steps of raw sequences".into(),
            Self::Audit => "the audit".into(),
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

impl UnderTest {
    /// Finds the lacks of the next run: those of these subjects, and of the tester's settings.
    #[doc(hidden)]
    pub fn find_lacks<'a>(
        &'a self,
        config: &'a Config,
        mut subjects: Vec<Subject>,
    ) -> BoxFuture<'a, ()> {
        async move {
            let TargetConfig::Binaries(programs) = &config.target else { return };
            // Writers that the run itself switches off are no lack of the build.
            if all_settings(programs).any(|it| it.to_string().ends_with("store-io-pool-size=0")) {
                subjects.retain(|it| *it != Subject::Stalls(Pool::StoreWriter));
            }
            let stalls = subjects.iter().any(|it| matches!(it, Subject::Stalls(_)));
            let pools = stalls.then(|| self.stallable_pools().ok()).flatten();
            let prober = Prober::new(self.pd(), self.pd_endpoints(), pools).await;
            let mut lacks = prober.lacks(subjects).await;
            lacks.extend(lacking_settings(programs, &config.cluster));
            *lock(&self.lacks) = lacks;
        }
        .boxed()
    }

    /// What [`Self::find_lacks`] found.
    #[doc(hidden)]
    pub fn lacks(&self) -> Vec<Lack> {
        lock(&self.lacks).clone()
    }

    /// Returns why a subject cannot be tested, if it cannot.
    #[doc(hidden)]
    pub fn lack_of(&self, subject: &Subject) -> Option<String> {
        lock(&self.lacks).iter().find(|it| it.subject == *subject).map(|it| it.why.clone())
    }
}
