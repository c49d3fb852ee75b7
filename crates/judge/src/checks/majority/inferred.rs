//! Takes the epochs and outages of a history without `membership` records from indirect evidence:
//! the faults' steps and the cluster samples.

use super::MajorityCheck;
use crate::coverage::ClusterSamples;
use evidence::{Header, migrate::InferredMemberships};
use histories::FaultEvent;
use run_directory::RunDirectory;
use std::{
    collections::BTreeSet,
    path::{Path, PathBuf},
};

#[derive(Debug, Clone)]
pub(super) struct Inference {
    memberships: InferredMemberships,
    /// The file of samples, unless the history is a pipe.
    samples: Option<PathBuf>,
}

impl Inference {
    pub fn of(header: &Header, history: &Path) -> Self {
        let directory = if history.is_file() { history.parent() } else { None };
        Self {
            memberships: InferredMemberships::new(header),
            samples: directory.map(|path| RunDirectory::at(path.to_owned()).samples()),
        }
    }
}

impl MajorityCheck {
    /// Takes what a nemesis event shows of the cluster.
    pub(super) fn infer(&mut self, step: &FaultEvent, is_completion: bool, at_ns: u64) {
        let Some(Inference { memberships, .. }) = &mut self.inference else { return };
        if let Some(members) = memberships.observe(step, is_completion, at_ns) {
            self.epochs.add(members, at_ns, Some(at_ns));
        }
        self.api = memberships.api;
        self.lease_ms = memberships.lease_ms;
    }

    /// Confirms the epochs and outages of the trials, once the whole history has been read.
    pub(super) fn confirm_inferred(&mut self) {
        let Some(Inference { memberships, samples }) = &mut self.inference else { return };
        if self.trials.is_empty() {
            return;
        }
        if let Some(path) = samples.take() {
            memberships.add_samples(ClusterSamples::open(&path).all());
        }
        let tried: BTreeSet<usize> = self.trials.iter().map(|trial| trial.epoch).collect();
        for index in tried {
            let epoch = &mut self.epochs.all[index];
            let confirmed_ns = memberships.confirmed_ns(&epoch.members, epoch.reported_ns);
            epoch.confirmed_ns = confirmed_ns.unwrap_or_default();
        }
        for outage in &mut self.outages.all {
            if memberships.stayed_down(outage) {
                outage.seen_until_ns = outage.end_ns;
            }
        }
    }
}
