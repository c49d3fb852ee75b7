//! Server crashes as findings: `crashes` in verdict.json.
//!
//! In: the unexpected exits of a history with their diagnoses, and its faults. Out: the exits that
//! are failures of the system under test, grouped by signature. Reads no log.

pub(crate) mod signature;

use crate::{FaultJudged, ended_processes::EndedByItself};
use histories::fault::{ExitDiagnosis, ExitKind};
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// The number of faults listed before a crash.
const PRECEDING_MAX: usize = 3;

/// The crashes with one signature. The details are those of the first.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct ServerCrash {
    /// A text that is equal for crashes with the same cause, across runs and builds.
    pub signature: String,
    /// The process that crashed first.
    pub process: String,
    /// The time when its exit was detected, in nanoseconds since the run's start.
    pub at_ns: u64,
    /// The kind, the message and the source location.
    #[serde(flatten)]
    pub diagnosis: ExitDiagnosis,
    /// The log with the record, below the run directory.
    pub log: Option<String>,
    /// The numbers of the last faults that began before the crash, oldest first.
    pub preceding_faults: Vec<u64>,
    /// The number of crashes with this signature.
    pub count: u64,
    /// All processes that crashed with this signature.
    pub processes: BTreeSet<String>,
}

impl ServerCrash {
    /// Returns true if the crash proves that replicas hold different data.
    pub fn is_divergence(&self) -> bool {
        self.diagnosis.kind == ExitKind::Divergence
    }

    /// The crash in a sentence, as a reason of the verdict.
    pub fn reason(&self) -> String {
        format!(
            "{} {} at {:.1} s: {}",
            self.process,
            self.diagnosis.kind.predicate(),
            self.at_ns as f64 / 1e9,
            self.diagnosis.quote().unwrap_or_default()
        )
    }
}

/// Groups the exits that are findings, in the order of their first occurrence.
pub(crate) fn grouped(exits: &[EndedByItself], faults: &[FaultJudged]) -> Vec<ServerCrash> {
    let mut exits: Vec<_> = exits.iter().filter_map(|it| Some((it, it.finding()?))).collect();
    exits.sort_by_key(|(exit, _)| exit.at_ns);
    let mut crashes: Vec<ServerCrash> = Vec::new();
    for (exit, diagnosis) in exits {
        let signature = signature::of(if exit.store.is_some() { "tikv" } else { "pd" }, diagnosis);
        if let Some(group) = crashes.iter_mut().find(|it| it.signature == signature) {
            group.count += 1;
            group.processes.insert(exit.process.clone());
            continue;
        }
        crashes.push(ServerCrash {
            signature,
            process: exit.process.clone(),
            at_ns: exit.at_ns,
            diagnosis: diagnosis.clone(),
            log: exit.log.clone(),
            preceding_faults: preceding(faults, exit.at_ns),
            count: 1,
            processes: [exit.process.clone()].into(),
        });
    }
    crashes
}

/// Unconfirmed faults are included: the crash may be the reason that one was not confirmed.
fn preceding(faults: &[FaultJudged], at_ns: u64) -> Vec<u64> {
    let begun = faults.iter().map(|it| (it.seen.begin_ns, it.seen.fault));
    let begun: BTreeSet<_> = begun.filter(|(begin_ns, _)| *begin_ns <= at_ns).collect();
    begun.iter().skip(begun.len().saturating_sub(PRECEDING_MAX)).map(|(_, fault)| *fault).collect()
}
