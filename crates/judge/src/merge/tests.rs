//! Merges of shards and parts keep the findings, coverage and details of every check.

use crate::{
    Judging, RunVerdict, Verdict,
    checks::tests::samples::{self, Run, nemesis, traffic},
    merge::{parts::Merged, shards},
};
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
        assert_eq!(json!(whole.raft_faults), json!(part.raft_faults));
        assert_eq!(whole.replica_comparison.as_ref(), part.replica_comparison.as_ref());
        let traffic = whole.checks.iter().find(|it| it.check == "traffic").expect("traffic");
        assert!(traffic.covered["successes"] >= 2);
    }
    let stalled = samples::liveness().with(&traffic()).with(&samples::stall()).assess();
    let whole = of_parts(&[&valid, &stalled]);
    let (liveness, shift) = (whole.liveness.as_ref().expect("liveness"), 1_000_000_000_000);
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
