//! The user's bounds and PD's failover, on correct, violating and missing evidence.

use super::{History, SECOND};
use crate::{Check, Liveness, Observation, Sample, ServiceBounds};
use histories::FaultEvent;
use serde_json::{Value, json};

const MS: u64 = 1_000_000;
/// Successes, their latency in milliseconds, and CPU pressure in one second.
type Second = (u64, u64, u64);
pub(super) const USUAL: Second = (100, 5, 10);

pub(super) fn bounds(
    percent: Option<u64>,
    p99_max_ms: Option<u64>,
    recovery_s: Option<u64>,
) -> ServiceBounds {
    let recovery_max_ms = recovery_s.map(|it| it * 1_000);
    ServiceBounds { throughput_min_percent: percent, p99_max_ms, recovery_max_ms }
}

pub(super) fn sampled(history: History, seconds: impl Iterator<Item = (u64, Second)>) -> History {
    seconds.fold(history, |history, (at_s, (count, latency_ms, cpu))| {
        let mut it =
            Sample { window_ns: (at_s * SECOND, (at_s + 1) * SECOND), ..Sample::default() };
        (it.conditions.cpu_percent, it.memory_mib) = (cpu, [(1, 100 + at_s)].into());
        for at_ns in (0..count).map(|turn| at_s * SECOND + turn * SECOND / count) {
            it.succeeded(at_ns);
            it.waited((at_ns, at_ns + latency_ms * MS), 10 * SECOND);
        }
        history.seen(at_s + 1, &Observation::Service(Box::new(it)))
    })
}

/// A fault from 20 s to 60 s, in a run of 80 s that is usual except in one range.
fn run(bounds: ServiceBounds, odd: std::ops::Range<u64>, second: Option<Second>) -> Liveness {
    let history =
        History::new(|it| (it.service_bounds, it.required) = (Some(bounds), Some(vec![])));
    let of = |at_s| Some((at_s, if odd.contains(&at_s) { second? } else { USUAL }));
    sampled(history.pause("pause@leader", 1, [20, 60]), (0..80).filter_map(of)).checked()
}

fn verdict(it: &Liveness) -> String {
    let missed = it.violations.iter().map(|it| it.doubt.clone().unwrap_or(it.sentence.clone()));
    missed.chain(it.gaps.clone()).next().unwrap_or("met".into())
}

#[test]
fn each_bound_is_met_missed_or_undecided_as_the_evidence_says() {
    let (recovery, throughput) = (bounds(None, None, Some(10)), bounds(Some(50), None, None));
    let p99 = bounds(None, Some(100), None);
    for (bounds, odd, second, expected) in [
        (recovery, 20..30, Some((0, 0, 10)), "met"),
        (
            recovery,
            20..31,
            Some((0, 0, 10)),
            "pause@leader: throughput fell to 0 %, and was back only after 11 s",
        ),
        (recovery, 60..64, Some((10, 5, 10)), "was healed, after 44 s"),
        (recovery, 20..80, Some((70, 5, 10)), "70 %, and was still not back after 60 s"),
        (recovery, 20..60, Some((100, 900, 10)), "met"),
        (throughput, 20..60, Some((60, 5, 10)), "met"),
        (throughput, 20..23, Some((0, 0, 10)), "fell to 40 %"),
        (p99, 20..60, Some((30, 99, 10)), "met"),
        (p99, 40..41, Some((100, 250, 10)), "p99 rose to 250 ms"),
        (recovery, 20..60, Some((10, 5, 95)), "waited for a CPU"),
        (recovery, 40..50, Some((10, 5, 85)), "CPU pressure rose"),
        (recovery, 0..20, Some((100, 5, 95)), "before the first fault"),
        (recovery, 8..10, Some((20, 5, 10)), "% without a fault"),
        (p99, 8..10, Some((100, 200, 10)), "200 ms without a fault"),
        (recovery, 0..80, Some((4, 5, 10)), "fewer than 20"),
        (recovery, 0..12, None, "a baseline of 6 s"),
        (recovery, 33..80, None, "too short a time"),
        (recovery, 45..46, None, "too short a time"),
        (recovery, 0..80, None, "a baseline of 0"),
    ] {
        let found = verdict(&run(bounds, odd.clone(), second));
        assert!(found.contains(expected), "{odd:?} {second:?}: {found}");
    }
}

#[test]
fn a_fault_has_its_levels_times_and_memory() {
    let it = run(bounds(None, None, Some(30)), 20..40, Some((50, 300, 10))).service.remove(0);
    let levels = [it.before, it.during, it.after].map(|it| (it.per_s() as u64, it.p99_us));
    assert_eq!(levels, [(100, 5_000), (75, 300_000), (100, 5_000)]);
    assert_eq!((it.throughput_back_ms, it.p99_back_ms), (Some(20_000), Some(20_000)));
    assert_eq!(it.memory_mib[&1], [119, 159, 179].map(Some));
}

#[test]
fn one_stalled_request_counts_for_all_that_were_due_meanwhile() {
    let mut it = Sample { window_ns: (0, 10 * SECOND), ..Sample::default() };
    (0..800).for_each(|turn| it.waited((turn * 10 * MS, turn * 10 * MS + MS), 10 * MS));
    it.waited((8 * SECOND, 10 * SECOND), 10 * MS);
    let mut series = crate::Series::default();
    series.add(it);
    assert_eq!(series.levels(1)[0].1.p99_us, 1_900_000);
}

/// A fault from 10 s to 90 s, during which PD is silent until `back_s`.
fn pd_fault(steps: [&str; 2], value: Value, back_s: u64) -> History {
    let mut history = History::new(|it| it.pd_members = Some(3)).fault("f", steps, [10, 90], value);
    for at_s in (0..10).chain(back_s..100) {
        let given = json!({ "timestamps": [[at_s * SECOND, at_s * SECOND, at_s, 0]] });
        history.0.extend(FaultEvent::read("timestamps", given).pair().map(|it| (at_s, it)));
    }
    sampled(history, (0..100).map(|at_s| (at_s, (1, 1, 10))))
}

#[test]
fn timestamps_and_regions_must_return_only_while_a_majority_of_pd_is_healthy() {
    let (pause, cut) = (["pause-pd", "resume-pd"], ["start-partition", "stop-partition"]);
    let cuts = |others: Value| {
        let others = others.as_array().cloned().unwrap().into_iter();
        json!({ "cuts": others.flat_map(|it| [json!(["pd1", it]), json!([it, "pd1"])]).collect::<Vec<_>>() })
    };
    let mut link = cuts(json!(["pd2", "pd3"]));
    link["scope"] = json!({ "link": ["pd2", "pd3"] });
    for (steps, value, is_obliged) in [
        (pause, json!({ "member": "pd1" }), true),
        (cut, cuts(json!(["pd2", "pd3", 1, 2, 3])), true),
        (pause, json!({ "member": "pd1, pd2" }), false),
        (pause, json!({}), false),
        (cut, link, false),
        (["start-hung-disk", "stop-hung-disk"], json!({ "member": "pd1" }), false),
    ] {
        let with = |back_s| pd_fault(steps, value.clone(), back_s);
        let expected = |check| Vec::from_iter(is_obliged.then_some(check));
        assert_eq!(with(25).outage([10, 40], |_| {}).stuck(), [], "{value}");
        assert_eq!(with(91).stuck(), expected(Check::PdFailover), "{value}");
        assert_eq!(with(25).outage([10, 91], |_| {}).stuck(), expected(Check::Service), "{value}");
    }
}

#[test]
fn throughput_has_not_held_if_a_short_fault_stopped_it() {
    let of = |at_s| (at_s, if at_s == 20 { (0, 0, 10) } else { USUAL });
    let history = History::new(|_| ()).pause("pause-two", 1, [20, 21]);
    let it = &sampled(history, (0..40).map(of)).checked().service[0];
    assert_eq!((it.during.successes, it.throughput_back_ms), (0, Some(1_000)));
}

#[test]
fn a_miss_counts_if_it_came_before_a_suspension() {
    for (suspended_s, is_missed) in [(5, true), (21, false), (30, false), (70, true)] {
        let history = History::new(|it| it.service_bounds = Some(bounds(Some(50), None, None)));
        let of = |at_s| (at_s, if (30..40).contains(&at_s) { (0, 0, 10) } else { USUAL });
        let history = sampled(history.pause("pause@leader", 1, [20, 60]), (0..80).map(of));
        let suspensions_ns = vec![(suspended_s * SECOND, (suspended_s + 1) * SECOND)];
        let context = crate::Context { suspensions_ns, ..Default::default() };
        let (found, _) = history.checker().finish_in(&context).expect("a setup");
        assert_eq!(!found.violations.is_empty(), is_missed, "{suspended_s}");
    }
}
