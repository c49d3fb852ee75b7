//! The timeline of simulated runs, compared with what the direct client recorded in them.

use crate::place::tester;
use explain::timeline::{Kind, Outcome, Recording, Responder, Role, Timeline};
use histories::{OperationRef, ReadError, ReadOptions, WhatRef};
use run_directory::RunDirectory;

/// Returns a simulation's timeline, and the recorded and inferred responder of each success.
fn simulate(flags: &str, exit_code: i32) -> (Timeline, Vec<(Responder, Responder)>) {
    let runs = tempfile::tempdir().expect("a directory");
    let arguments = ["simulate"].into_iter().chain(flags.split_whitespace());
    let output = tester().args(arguments).arg("--runs-dir").arg(runs.path()).output().expect("run");
    assert_eq!(output.status.code(), Some(exit_code), "{output:?}");
    let run = RunDirectory::at(runs.path().join("latest"));
    let (mut whole, mut hidden, mut keys) =
        (Recording::default(), Recording::default(), Vec::new());
    let source = histories::source::stream(&run.history(), ReadOptions::default()).expect("opened");
    let read = source.visit_with_attempts(|event, attempts| {
        whole.observe(event, attempts);
        hidden.observe(event, &[]);
        match event.what {
            WhatRef::Invoke(OperationRef::Get { key } | OperationRef::Put { key, .. }) => {
                keys.push((event.index, key.to_vec()));
            }
            WhatRef::Invoke(OperationRef::Other(histories::Operation::Transaction(it))) => {
                keys.extend(it.steps.iter().map(|step| (event.index, step.key().clone())));
            }
            _ => {}
        }
        Ok::<(), ReadError>(())
    });
    read.expect("a history");
    let (whole, hidden) = (whole.finish(Some(&run)), hidden.finish(Some(&run)));
    assert!(whole.gaps().is_empty(), "{:?}", whole.gaps());
    let pairs = keys.iter().filter_map(|(event, key)| {
        let operation = whole.operation(*event).filter(|it| it.outcome == Outcome::Ok)?;
        let recorded = whole.responder(operation, key).filter(|it| !it.inferred)?;
        Some((recorded, hidden.responder(hidden.operation(*event)?, key).expect("inferred")))
    });
    let pairs = pairs.collect();
    (whole, pairs)
}

fn assert_agreement(pairs: &[(Responder, Responder)], percent: usize) {
    let facts = |it: &Responder| (it.store, it.region, it.role);
    let same = pairs.iter().filter(|(recorded, inferred)| facts(recorded) == facts(inferred));
    let (same, all) = (same.count(), pairs.len());
    assert!(all >= 20 && same * 100 >= all * percent, "{same} of {all} agree");
}

#[test]
fn inference_follows_leaders_splits_and_merges() {
    for workload in ["register", "append --api-version 2"] {
        let flags = format!(
            "--workload {workload} --nemesis split,merge,move-replica,transfer-leader,kill-leader \
             --stores 4 --time 15 --nemesis-interval 1 --rate 30 --seed 3"
        );
        let (timeline, pairs) = simulate(&flags, 0);
        assert_agreement(&pairs, 98);
        for kind in [Kind::SnapshotApplied, Kind::Promoted, Kind::Split, Kind::Merged] {
            let mut events = timeline.events().iter().filter(|it| it.kind == kind);
            assert!(events.any(|it| it.fault.is_some() && it.other.is_some()), "{kind:?}");
        }
    }
}

#[test]
fn inference_finds_the_responses_of_a_stale_leader() {
    let flags = "--defect stale-read --nemesis pause-leader --stores 3 --time 10 --rate 50 \
                 --nemesis-interval 1 --keys 20 --seed 1";
    let (_, pairs) = simulate(flags, 1);
    let (stale, others): (Vec<_>, Vec<_>) =
        pairs.into_iter().partition(|it| it.0.role == Some(Role::StaleLeader));
    assert_agreement(&stale, 95);
    assert_agreement(&others, 98);
}
