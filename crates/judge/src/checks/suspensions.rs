//! The times in which the tester did not run. They say nothing about the cluster, for or against it.
//!
//! A run records each as a nemesis event at its end, before any later event. `traffic` and the
//! liveness checks leave them out of their measurements. This check keeps a run that slept through
//! its test from being valid.

use crate::{
    checks::{
        check::{Check, Outcome, SoFar, vacuous},
        facts::Facts,
    },
    json_fields::IsEmpty,
    measurements::traffic::Window,
    reading::EventReader,
    report::{FAULTS_MAX, Report, RunPart, extend_up_to},
};
use evidence::{Header, MalformedRecord};
use histories::{Attempt, EventRef};
use serde::{Deserialize, Serialize};
use std::collections::BTreeSet;

/// The times in which the tester did not run.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(transparent)]
pub struct SuspensionReport {
    /// The beginning and end of each.
    pub times_ns: Vec<(u64, u64)>,
}

impl Report for SuspensionReport {
    fn merge(&mut self, next: &Self, part: &RunPart) {
        let Self { times_ns } = next;
        let moved =
            times_ns.iter().map(|(begin, end)| (begin + part.begin_ns, end + part.begin_ns));
        extend_up_to(&mut self.times_ns, FAULTS_MAX, moved);
    }
}

impl IsEmpty for SuspensionReport {
    fn is_empty(&self) -> bool {
        self.times_ns.is_empty()
    }
}

/// It follows the check of episodes.
pub(crate) struct SuspensionCheck;

impl EventReader for SuspensionCheck {
    fn reads_operations(&self) -> bool {
        false
    }

    fn observe(&mut self, _: EventRef<'_>, _: &[Attempt]) -> Result<(), MalformedRecord> {
        Ok(())
    }
}

impl Check for SuspensionCheck {
    type Report = SuspensionReport;

    fn name(&self) -> &'static str {
        "suspensions"
    }

    fn obliged(&self, _: &Header) -> Option<&'static str> {
        None
    }

    fn so_far(&mut self) -> Option<SoFar<Self>> {
        Some(SoFar::Copy(Self))
    }

    fn finish(self, facts: &Facts<'_>) -> Outcome<Self::Report> {
        let all = facts.traffic.suspensions();
        let end_ns = facts.workload.ended_ns.unwrap_or_default();
        // Clients make up for the lost time, but a fault or a search of episodes does not.
        let (missed, seen): (Vec<_>, Vec<_>) =
            facts.nemesis.confirmed().partition(|it| all.cover_most_of(it.seen.window()));
        let seen: BTreeSet<_> = seen.iter().map(|it| &it.seen.name).collect();
        let fault = missed.iter().map(|it| &it.seen.name).find(|name| !seen.contains(name));
        let misses_search =
            facts.interleavings.is_some() && all.cover_most_of(Window { begin_ns: 0, end_ns });
        let missed =
            fault.map(|it| format!("every {it}")).or(misses_search.then(|| "the run".into()));
        Outcome::of(missed.map(|it| vacuous(format!("the tester was suspended for most of {it}"))))
            .with_report(SuspensionReport { times_ns: all.all() })
    }
}

#[cfg(test)]
mod tests {
    use crate::checks::tests::samples::{Run, liveness, nemesis, pause, put, stall, traffic};
    use findings::Kind;
    use serde_json::{Value, json};

    const SECOND: u64 = 1_000_000_000;

    fn suspended(from_s: u64, to_s: u64) -> Vec<Value> {
        nemesis(to_s, "tester-suspended", json!({ "begin_ns": from_s * SECOND }))
    }

    #[test]
    fn an_outage_that_the_tester_slept_through_neither_fails_nor_passes() {
        let kinds = |from_s, to_s| {
            let run = liveness().with(&traffic()).with(&stall()).with(&suspended(from_s, to_s));
            run.assess().findings.iter().map(|it| it.kind).collect::<Vec<_>>()
        };
        assert_eq!(kinds(101, 159), [Kind::Vacuous]);
        assert_eq!(kinds(101, 103), [Kind::Stall]);
        assert_eq!(kinds(10, 60), [Kind::Stall]);
    }

    #[test]
    fn gaps_and_the_served_share_leave_it_out() {
        let mut slow = put(3, "b");
        slow[1]["time"] = (33 * SECOND + 5).into();
        let run = Run::new(json!({ "concurrency": 1 }), &[&put(1, "a"), &slow, &put(35, "c")]);
        let run = run.with(&pause(2, 34)).with(&suspended(3, 33)).assess();
        assert_eq!(run.workload.served_percent, Some(100));
        assert_eq!(run.nemesis.faults[0].longest_gap_ns / SECOND, 2);
        assert!(run.warnings.iter().any(|it| it.sentence.contains("could not heal pause-leader")));
    }
}
