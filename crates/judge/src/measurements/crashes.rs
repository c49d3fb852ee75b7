//! Server crashes as findings: `crashes` in verdict.json.
//!
//! In: the unexpected exits of a history with their diagnoses, and its faults. Out: the exits that
//! are failures of the system under test, grouped by signature. Reads no log.

use crate::measurements::{ended_processes::EndedByItself, fault_effect::FaultJudged};
use findings::signature;
use histories::fault::{ExitDiagnosis, ExitKind};
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// The number of faults listed before a crash.
const PRECEDING_MAX: usize = 3;

/// The crashes with one signature, at one line. The details are those of the first.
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
    pub(crate) preceding_faults: Vec<u64>,
    /// The number of these crashes.
    pub count: u64,
    /// All processes that crashed in this way.
    pub processes: BTreeSet<String>,
}

impl ServerCrash {
    /// Returns true if the crash proves that replicas hold different data.
    pub(crate) fn is_divergence(&self) -> bool {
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
        let signature = signature_of(if exit.store.is_some() { "tikv" } else { "pd" }, diagnosis);
        // Within a run, lines do not move, so they tell two unwraps in one file apart.
        let is_alike = |crash: &&mut ServerCrash| {
            crash.signature == signature
                && (crash.is_divergence() || line(&crash.diagnosis) == line(diagnosis))
        };
        if let Some(group) = crashes.iter_mut().find(is_alike) {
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

/// Returns the signature of a crash of `tikv` or `pd`.
pub(crate) fn signature_of(component: &str, diagnosis: &ExitDiagnosis) -> String {
    if diagnosis.kind == ExitKind::Divergence {
        return format!("{component}: replicas diverged");
    }
    let message = diagnosis.message.as_deref().unwrap_or_default();
    signature::of(component, diagnosis.location.as_deref(), message)
}

fn line(diagnosis: &ExitDiagnosis) -> Option<&str> {
    diagnosis.location.as_deref()?.split(':').nth(1)
}

/// Unconfirmed faults are included: the crash may be the reason that one was not confirmed.
fn preceding(faults: &[FaultJudged], at_ns: u64) -> Vec<u64> {
    let begun = faults.iter().map(|it| (it.seen.begin_ns, it.seen.fault));
    let begun: BTreeSet<_> = begun.filter(|(begin_ns, _)| *begin_ns <= at_ns).collect();
    begun.iter().skip(begun.len().saturating_sub(PRECEDING_MAX)).map(|(_, fault)| *fault).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn crashes_at_different_places_are_not_grouped() {
        let exit = |location: &str| EndedByItself {
            at_ns: 1,
            process: location.into(),
            store: Some(1),
            status: String::new(),
            log: None,
            log_tail: String::new(),
            diagnosis: Some(ExitDiagnosis {
                kind: ExitKind::Crash,
                message: Some("no entry found".into()),
                location: Some(location.into()),
                ..ExitDiagnosis::default()
            }),
        };
        let exits = ["src/peer.rs:1", "/a/src/peer.rs:1", "src/fsm/peer.rs:1", "src/peer.rs:2"];
        let crashes = grouped(&exits.map(exit), &[]);
        assert_eq!(crashes.iter().map(|crash| crash.count).collect::<Vec<_>>(), [2, 1, 1]);
        assert_ne!(crashes[0].signature, crashes[1].signature);
        assert_eq!(crashes[0].signature, crashes[2].signature);
    }
}
