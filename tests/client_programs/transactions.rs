//! Transactional workloads through version 2 of the client protocol.

use super::{UNAVAILABLE, transact, with_program};
use crate::{
    embedded_cluster::go_worker,
    place::{BINARY, Place},
};

const TEST: &str = "test --stores 3 --rate 60 --concurrency 4 --seed 1";

#[test]
#[ignore = "needs Go and its module proxy"]
fn client_go_executes_every_transactional_workload() {
    for (seconds, flags) in [
        (12, "table --txn-options all --nemesis pause-leader --nemesis-interval 2"),
        (3, "table --async-commit --1pc --api-version 2 --regions 3 --nemesis none"),
        (3, "append --async-commit --nemesis none"),
        (3, "bank --read-staleness 1 --nemesis none"),
        (3, "txn-register --nemesis none"),
        (3, "counter --nemesis none"),
        (3, "set --nemesis none"),
    ] {
        let place = Place::new();
        let test = format!("{TEST} --workload {flags}");
        let (code, said) = transact(&place, &test, go_worker(), seconds, 100);
        assert_eq!(code, Some(0), "{flags}: {said}");
        assert_eq!(place.servers(), Vec::<String>::new());
    }
}

#[test]
#[ignore = "needs Go and its module proxy"]
fn a_failure_that_was_committed_is_caught() {
    let lie = r#"0~5{/commit_ts/s/\"ok\"/\"fail\"/}"#;
    let program = format!("sh -c \"{} | sed -u '{lie}'\"", go_worker());
    let flags = "--workload append --nemesis none --time 60 --fail-fast";
    let (code, said) = with_program(&Place::new(), &format!("{TEST} {flags}"), &program);
    assert_eq!(code, Some(1), "{said}");
}

#[test]
#[ignore = "needs Go and its module proxy"]
fn a_program_that_exits_leaves_only_its_commits_unknown() {
    // Each process responds to its handshake, five transactions, and perhaps a `begin`.
    for (lines, has_unknown) in [(11, false), (12, true)] {
        let place = Place::new();
        let program = format!("bash -c 'exec sed -u {lines}q < <({} <&0)'", go_worker());
        // A timeout, as after a slow restart of the program, would also leave a commit unknown.
        let flags = "--workload set --txn-mode optimistic --nemesis none --op-timeout 30";
        let (code, said) = transact(&place, &format!("{TEST} {flags}"), &program, 0, 60);
        assert_eq!(code, Some(3), "{said}");
        assert_eq!(place.judgement().failure_titles(), ["client crash"], "{said}");
        let counts = place.judgement().workload.operations["txn"];
        assert!(counts.ok > 0 && (has_unknown || counts.fail > 0), "{said}");
        assert_eq!(counts.info > 0, has_unknown, "{said}");
    }
}

#[test]
#[ignore = "long: runs real clusters"]
fn a_program_without_what_a_run_needs_is_rejected_before_it() {
    let place = Place::new();
    let abilities = r#"{"protocol":2,"modes":["optimistic"],"statements":["r","w"]}"#;
    let file = place.0.path().join("abilities.json");
    std::fs::write(&file, format!("{abilities}\n")).expect("a file");
    let (old, small) = (format!("{BINARY} internal-client"), format!("cat {} -", file.display()));
    let old_version = "uses protocol version 1, and transactions need version 2";
    for (program, flags, why) in [
        (&old, "--workload bank --nemesis none", old_version),
        (&old, "--interleave", old_version),
        (&small, "--workload bank --nemesis none", "needs: mode pessimistic, statement r-locked;"),
        (&small, "--workload set --txn-mode optimistic --1pc --nemesis none", "option one-pc;"),
        (&small, "--workload table --nemesis none", "statement scan"),
        (&small, "--interleave", "a scheduled mode"),
    ] {
        let (code, said) = with_program(&place, &format!("test --stores 3 {flags}"), program);
        // Interleavings report everything that does not suit their plan as a usage error.
        let expected = if flags == "--interleave" { 64 } else { UNAVAILABLE };
        assert_eq!(code, Some(expected), "{flags}: {said}");
        let words: Vec<&str> = said.split_whitespace().collect();
        assert!(words.join(" ").contains(why), "{flags}: {said}");
    }
}
