//! [`Setup`]: what a history's header says about its run.
//!
//! A long run (`--rotate-keys`) is checked in consecutive *parts*, whose reports `merge` combines.

use crate::{
    coverage::add_counts,
    json_fields::{Optional, Required, json_fields},
    report::{Report, RunPart},
};
use evidence::{Header, header::TestedVersion};
use histories::jsonl::Text;
use std::collections::BTreeMap;

json_fields! {
    /// The target of a run, and the faults that it was meant to inject.
    #[derive(Debug, Clone, Default)]
    pub struct Setup {
        /// A description of the system under test.
        pub target: String => Required("target"),
        /// The builds of TiKV and PD, if the target is real.
        pub versions: Vec<TestedVersion> => Optional("versions"),
        /// The faults that the user asked for.
        pub requested_faults: Vec<String> => Optional("requested-faults"),
        /// The number of planned faults of each name.
        pub planned: BTreeMap<String, u64> => Optional("planned"),
        /// The keys at which the workload's range was split before the faults.
        pub split_at: Vec<Text> => Optional("split-at"),
    }
}

impl Setup {
    pub(crate) fn of(header: &Header) -> Self {
        Self {
            target: header.target.get().cloned().unwrap_or_default(),
            versions: header.tested_versions(),
            requested_faults: header.nemesis.get().cloned().unwrap_or_default(),
            planned: header.planned.counts(),
            split_at: header.split_at.items(),
        }
    }
}

impl Report for Setup {
    fn merge(&mut self, next: &Self, _: &RunPart) {
        let Self { target, versions, requested_faults, planned, split_at } = next;
        self.target.clone_from(target);
        self.versions.clone_from(versions);
        self.requested_faults.clone_from(requested_faults);
        add_counts(&mut self.planned, planned);
        self.split_at.extend_from_slice(split_at);
    }
}
