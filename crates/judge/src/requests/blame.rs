//! Decides which requests a run's failures count against.
//!
//! A failure counts against the faults that were active or came last before it. It also counts
//! against every setting, and wrong data against every kind of operation, since one run cannot tell
//! which of them the failure needs. `shrink` can.

use super::ask::Ask;
use crate::{Assessment, Details, faults_seen::FaultSeen};
use findings::{Finding, Severity, Topic};

pub(super) struct Blame<'a> {
    worst: Option<Severity>,
    faults: Vec<&'a FaultSeen>,
}

impl<'a> Blame<'a> {
    pub fn of(run: &'a Assessment, details: &Details) -> Self {
        let failures = || details.findings.iter().filter(|it| it.severity.is_failure());
        // A finding stands for all anomalies of its name, but has only the time of the first.
        let anomalies = run.checked().findings.iter().map(|it| Some(it.invoke_ns));
        let times = failures().map(|it: &Finding| it.at_ns).chain(anomalies);
        let mut faults: Vec<&FaultSeen> = run.confirmed_faults().map(|it| &it.seen).collect();
        if let Some(mut times) = times.collect::<Option<Vec<u64>>>() {
            let mut begins: Vec<u64> = faults.iter().map(|it| it.begin_ns).collect();
            times.sort_unstable();
            begins.sort_unstable();
            let first = |all: &[u64], from| all.get(all.partition_point(|ns| *ns < from)).copied();
            faults.retain(|it| {
                let next = first(&begins, it.end_ns.saturating_add(1)).unwrap_or(u64::MAX);
                first(&times, it.begin_ns).is_some_and(|ns| ns < next)
            });
        }
        Self { worst: failures().map(|it| it.severity).min(), faults }
    }

    pub fn falls_on(&self, ask: &Ask) -> bool {
        match ask.topic {
            Topic::Fault => self.faults.iter().any(|it| ask.is_of(it)),
            Topic::Operation => self.worst == Some(Severity::WrongData),
            _ => self.worst.is_some(),
        }
    }
}
