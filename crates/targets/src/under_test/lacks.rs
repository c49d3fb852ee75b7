//! Finds and remembers what the servers' build lacks for the current run.

use super::UnderTest;
use crate::servers::{
    lacks::{Lack, Prober, Subject},
    server_configuration::{all_settings, lacking_settings},
};
use futures::{FutureExt, future::BoxFuture};
use nemesis::Pool;
use plan::{
    config::{Config, TargetConfig},
    workload::read_paths::ReadPath,
};

impl UnderTest {
    /// Finds the lacks of the next run: those of these subjects, and of the tester's settings.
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
            *self.lacks.lock() = lacks;
        }
        .boxed()
    }

    /// What [`Self::find_lacks`] found.
    pub fn lacks(&self) -> Vec<Lack> {
        self.lacks.lock().clone()
    }

    /// Returns why a subject cannot be tested, if it cannot.
    pub fn lack_of(&self, subject: &Subject) -> Option<String> {
        self.lacks.lock().iter().find(|it| it.subject == *subject).map(|it| it.why.clone())
    }

    /// Returns why one of the paths that the stores' release has is left out. If the build lacks
    /// them all, none is: they are tried and never serve, so the run ends UNKNOWN.
    pub fn lack_of_path(&self, path: ReadPath, all: &[ReadPath]) -> Option<String> {
        let lack = |it: &ReadPath| self.lack_of(&Subject::ReadPath(*it));
        lack(&path).filter(|_| all.iter().any(|it| lack(it).is_none()))
    }
}
