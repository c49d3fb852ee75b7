//! The majority check's fallback for a history without `membership` records.
//!
//! The check needs to know each region's voters over time (its *epochs*), and when stores were
//! certainly down (the *outages*). Here both are inferred from the nemesis's events, and from the
//! samples of the cluster's state in the run directory.

use super::MajorityCheck;
use crate::coverage::ClusterSamples;
use evidence::{Header, migrate::InferredMemberships};
use histories::FaultEvent;
use run_directory::RunDirectory;
use std::{
    collections::BTreeSet,
    path::{Path, PathBuf},
};

/// The indirect evidence. The check drops it when a record shows that the run has direct evidence.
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
    /// Updates the epochs, the API version and the lease from a nemesis event.
    pub(super) fn infer(&mut self, step: &FaultEvent, is_completion: bool, at_ns: u64) {
        let Some(Inference { memberships, .. }) = &mut self.inference else { return };
        if let Some(members) = memberships.observe(step, is_completion, at_ns) {
            self.epochs.add(members, at_ns, Some(at_ns));
        }
        self.api = memberships.api;
        self.lease_ms = memberships.lease_ms;
    }

    /// Determines until when each epoch and outage certainly lasted, once the whole history is
    /// read. Only *trials* need that: the requests sent while a region seemed to lack a majority.
    pub(super) fn confirm_inferred(&mut self) {
        let Some(Inference { memberships, samples }) = &mut self.inference else { return };
        if self.trials.is_empty() {
            return;
        }
        if let Some(path) = samples.take() {
            memberships.add_samples(ClusterSamples::open(&path).all());
        }
        let epochs_of_trials: BTreeSet<usize> =
            self.trials.iter().map(|trial| trial.epoch).collect();
        for index in epochs_of_trials {
            let epoch = &mut self.epochs.all[index];
            let confirmed_ns = memberships.confirmed_ns(&epoch.members, epoch.reported_ns);
            // An epoch that nothing confirms gets the time 0, which precedes every request.
            epoch.confirmed_ns = confirmed_ns.unwrap_or_default();
        }
        for outage in &mut self.outages.all {
            if memberships.stayed_down(outage) {
                outage.seen_until_ns = outage.end_ns;
            }
        }
    }
}
