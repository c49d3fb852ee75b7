//! The times in which the tester did not run. They say nothing about the cluster, for or against it.
//!
//! A run records each as a nemesis event at its end, before any later event. `traffic` and the
//! liveness checks leave them out of their measurements. This check keeps a run that slept through
//! its test from being valid.

use crate::{
    checks::check::{Check, Facts, Outcome, vacuous},
    measurements::traffic::Window,
};
use evidence::Header;
use std::collections::BTreeSet;

/// It follows the check of episodes.
pub(crate) struct SuspensionCheck;

impl Check for SuspensionCheck {
    fn name(&self) -> &'static str {
        "suspensions"
    }

    fn obliged(&self, _: &Header) -> Option<&'static str> {
        None
    }

    fn reads_operations(&self) -> bool {
        false
    }

    fn so_far(&mut self) -> Option<Box<dyn Check>> {
        Some(Box::new(Self))
    }

    fn finish(self: Box<Self>, facts: &Facts<'_>) -> Outcome {
        let all = facts.traffic.suspensions();
        let suspensions_ns = all.all();
        let end_ns = facts.verdict.ended_ns.unwrap_or_default();
        // Clients make up for the lost time, but a fault or a search of episodes does not.
        let (missed, seen): (Vec<_>, Vec<_>) =
            facts.verdict.confirmed_faults().partition(|it| all.cover_most_of(it.seen.window()));
        let seen: BTreeSet<_> = seen.iter().map(|it| &it.seen.name).collect();
        let fault = missed.iter().map(|it| &it.seen.name).find(|name| !seen.contains(name));
        let misses_search = facts.verdict.interleavings.is_some()
            && all.cover_most_of(Window { begin_ns: 0, end_ns });
        let missed =
            fault.map(|it| format!("every {it}")).or(misses_search.then(|| "the run".into()));
        Outcome::of(missed.map(|it| vacuous(format!("the tester was suspended for most of {it}"))))
            .reporting(|verdict| verdict.suspensions_ns = suspensions_ns)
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
        assert_eq!(run.served_percent, Some(100));
        assert_eq!(run.faults[0].longest_gap_ns / SECOND, 2);
        let warnings = crate::verdict::Warning::all(&run);
        assert!(warnings.iter().any(|it| it.sentence.contains("could not heal pause-leader")));
    }
}
