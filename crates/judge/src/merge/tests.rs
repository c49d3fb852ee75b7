//! Merges of shards and parts keep the findings, coverage and details of every check.

use crate::{
    Judging, RunVerdict, Verdict, Warning,
    checks::{
        audit::Audit,
        lock_waits::LockWaits,
        tests::samples::{self, Run, nemesis, pause, traffic},
    },
    merge::{parts::Merged, shards},
};
use findings::{Requested, Status, Topic};
use histories::Shard;
use serde_json::json;

fn of_parts(parts: &[&Verdict]) -> Verdict {
    let mut merged = Merged::default();
    for (number, part) in (1..).zip(parts) {
        merged.add_part(number, part, 1_000.0, 1_000);
    }
    merged.assessment()
}

#[test]
fn shards_together_have_all_that_the_whole_has() {
    let folder = tempfile::tempdir().expect("a directory");
    for run in samples::failing() {
        let file = |shard: Shard| {
            let file = folder.path().join(shard.number.to_string());
            let assessed = run.assess_with(&Judging { shard, ..Judging::default() });
            std::fs::write(&file, json!(assessed).to_string()).expect("written");
            file
        };
        let files: Vec<_> = "1/2".parse::<Shard>().expect("a shard").all().map(file).collect();
        let merged = shards::merge(&files, &checker::Options::default()).expect("of one history");
        assert_eq!(json!(merged), json!(run.assess()));
    }
}

#[test]
fn a_long_run_fails_as_its_part_did() {
    let valid = samples::liveness().with(&traffic()).assess();
    for run in samples::failing() {
        let part = run.assess();
        let whole = of_parts(&[&valid, &part]);
        assert_eq!((whole.result(), whole.failure()), (part.result(), part.failure()));
        assert!(whole.reasons[0].starts_with("part 2: "), "{:?}", whole.reasons);
        assert_eq!(json!(whole.reports.raft_faults), json!(part.reports.raft_faults));
        assert_eq!(
            whole.reports.replica_comparison.as_ref(),
            part.reports.replica_comparison.as_ref()
        );
        let traffic = whole.checks.iter().find(|it| it.check == "traffic").expect("traffic");
        assert!(traffic.covered["successes"] >= 2);
    }
    let stalled = samples::liveness().with(&traffic()).with(&samples::stall()).assess();
    let whole = of_parts(&[&valid, &stalled]);
    let (liveness, shift) = (whole.reports.liveness.as_ref().expect("liveness"), 1_000_000_000_000);
    assert_eq!(liveness.violations[0].begin_ns, 100_000_000_000 + shift);
    assert_eq!(whole.findings[0].at_ns, stalled.findings[0].at_ns.map(|it| it + shift));
}

#[test]
fn many_undecided_parts_do_not_crowd_out_a_later_finding() {
    let (vacuous, report) = (Run::default().assess(), json!({ "stuck": ["region 7"] }));
    let stuck = Run::default().with(&traffic()).with(&nemesis(9, "recovery", report)).assess();
    let whole = of_parts(&[vec![&vacuous; 300], vec![&stuck]].concat());
    assert_eq!((whole.result(), whole.findings.len()), (RunVerdict::Stuck, 101));
}

#[test]
fn a_long_run_warns_of_the_suspensions_in_all_its_parts() {
    let valid = Run::default().with(&traffic());
    let suspension = nemesis(50, "tester-suspended", json!({ "begin_ns": 20_000_000_000_u64 }));
    let suspended = valid.clone().with(&suspension).assess();
    let whole = of_parts(&[&suspended, &suspended, &valid.assess()]);
    for (begin_s, end_s) in [(20, 50), (1_020, 1_050)] {
        let time_ns = (begin_s * 1_000_000_000, end_s * 1_000_000_000);
        assert!(whole.reports.suspensions.times_ns.contains(&time_ns), "{time_ns:?}");
    }
    let [warning] = &whole.warnings[..] else { panic!("{:?}", whole.warnings) };
    let total = text::words::seconds(60_000);
    assert_eq!(
        warning.sentence,
        format!("the tester was suspended for {total}, and observed nothing")
    );
}

#[test]
fn a_later_part_does_not_replace_the_doubts_of_an_earlier_one() {
    let quiet = samples::liveness().with(&traffic()).assess();
    let mut doubtful = quiet.clone();
    doubtful.warnings = vec![LockWaits::warning("slept", "on a"), Audit::warning("repair", "late")];
    let reports = &mut doubtful.reports;
    reports.audit.get_or_insert_default().has_discrepancy = true;
    reports.majority.uncertain_requests.push("a put".into());
    reports.lacks.push(Requested::new(Topic::Setting, "a", Status::NotTested, "too old"));
    let eviction = liveness::Eviction::new(2, "scheduler".into(), 60);
    reports.liveness.as_mut().expect("liveness").evictions.push(eviction);
    let doubtful = doubtful.concluded();

    let whole = of_parts(&[&doubtful, &doubtful, &quiet]);
    let names = |warnings: &[Warning]| Vec::from_iter(warnings.iter().map(|own| own.name.clone()));
    assert_eq!(names(&whole.warnings), ["evicted store", "slept", "repair", "majority"]);
    assert_eq!(whole.warnings[2].sentence, "part 1: late");
    assert_eq!(whole.warnings[2].further, ["part 2: late"]);
    assert_eq!(whole.reports.majority.uncertain_requests, ["part 1: a put", "part 2: a put"]);
    assert_eq!(whole.reports.lacks, doubtful.reports.lacks);
    assert!(!whole.came_to_rest());
}

#[test]
fn the_time_to_the_first_success_after_a_fault_is_no_moment() {
    let part = Run::default().with(&pause(1, 2)).with(&samples::put(3, "a")).assess();
    let whole = of_parts(&[&part, &part]);
    let [first, second] = &whole.nemesis.faults[..] else { panic!("two faults") };
    assert!(first.first_success_after_ns.is_some() && first.seen.begin_ns < second.seen.begin_ns);
    assert_eq!(second.first_success_after_ns, first.first_success_after_ns);
}
