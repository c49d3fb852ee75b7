//! Snapshots that stores could not apply.
//!
//! PD replaces such a replica, so no client notices. But on a sound disk the snapshot's data was
//! damaged or lost between two stores, which is a violation.

use super::{known_snapshots, report::Audit};
use crate::checks::check::{Outcome, violation};
use evidence::{
    quoted,
    records::audit::{Discrepancy, FailedSnapshot},
};
use findings::{Finding, Kind, Subject};
use histories::{FaultEvent, FaultStep};
use std::collections::BTreeSet;

/// The name of the finding.
const FAILED_SNAPSHOT: &str = "failed snapshot";
/// The number of failures that are kept.
const FAILURES_MAX: usize = 100;
/// The errors that the machine causes.
const MACHINE_ERRORS: [&str; 4] = [
    "No space left on device",
    "Too many open files",
    "Cannot allocate memory",
    "Input/output error",
];

#[derive(Debug, Default)]
pub(super) struct Snapshots {
    failed: Vec<(FailedSnapshot, u64)>,
    /// The stores on whose disks the nemesis has failed or lost a write.
    faulty_disks: BTreeSet<u64>,
    /// A flipped bit can reach any store in a snapshot.
    has_flipped_bit: bool,
}

impl Snapshots {
    pub fn observe_fault(&mut self, fault: &FaultEvent) {
        match fault.step {
            FaultStep::DiskError | FaultStep::PowerFailure | FaultStep::StartDiskFull => {
                self.faulty_disks.extend(fault.stores().iter().filter_map(|store| store.id));
            }
            FaultStep::StartFlipBit => self.has_flipped_bit = true,
            _ => {}
        }
    }

    pub fn add(&mut self, mut failed: FailedSnapshot, at_ns: u64) {
        if self.failed.len() < FAILURES_MAX {
            failed.error = quoted(&failed.error);
            self.failed.push((failed, at_ns));
        }
    }

    /// Gives the finding of a discrepancy its cause, if that is one of the failures.
    pub fn trace(&self, discrepancy: &Discrepancy, finding: &mut Finding) {
        for (failed, _) in &self.failed {
            known_snapshots::trace_kept_peer(failed, discrepancy, finding);
        }
    }

    /// Adds a finding for each failure, or a warning if the nemesis can have caused it.
    pub fn finish(self, outcome: &mut Outcome, audit: &mut Option<Audit>) {
        for (failed, at_ns) in self.failed {
            let audit = audit.get_or_insert_default();
            if self.has_flipped_bit || self.faulty_disks.contains(&failed.store) {
                outcome.warnings.push(audit.warn("damage after a disk fault", &failed.to_string()));
            } else {
                outcome.findings.push(finding(&failed).at(Some(at_ns)));
            }
            audit.failed_snapshots.push(failed);
        }
    }
}

fn finding(failed: &FailedSnapshot) -> Finding {
    let finding = if MACHINE_ERRORS.iter().any(|error| failed.error.contains(error)) {
        let sentence = format!("{failed}, but the machine may be the cause");
        Finding::new(Kind::Inconclusive, FAILED_SNAPSHOT, sentence)
    } else {
        violation(FAILED_SNAPSHOT, failed.to_string())
    };
    let mut finding =
        finding.about(Some(Subject::Region(failed.region))).shown_by(vec![failed.error.clone()]);
    known_snapshots::trace_key_race(failed, &mut finding);
    finding
}
