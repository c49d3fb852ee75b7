//! Programs that fail what the cluster can serve: each fails its run, and is named with its error.

use super::{script, with_program};
use crate::place::{BINARY, Place};

const ALONE: &str = "test --stores 1 --replicas 1 --nemesis none --seed 1";

/// Returns a program that relays to a subcommand, but fails the requests that match a pattern
/// during its first seconds.
fn failing(place: &Place, subcommand: &str, pattern: &str, seconds: u32) -> String {
    let text = format!(
        r#"coproc {{ {BINARY} {subcommand}; }}
while read -r line; do
  if [[ $line == {pattern} && $SECONDS -lt {seconds} ]]; then
    echo '{{"type":"fail","error":"out of order"}}'
  else
    echo "$line" >&"${{COPROC[1]}}"; read -r line <&"${{COPROC[0]}}"; echo "$line"
  fi
done"#
    );
    format!("ba{}", script(place, &text))
}

/// Asserts that the run is stuck for this reason alone, and that its summary has the error.
fn assert_stuck(place: &Place, (code, said): (Option<i32>, String), identity: &str) {
    assert_eq!(code, Some(3), "{said}");
    let findings = place.judgement().findings;
    let failures = findings.iter().filter(|finding| finding.is_new_failure());
    let identities: Vec<_> = failures.map(|finding| &finding.identity).collect();
    assert_eq!(identities, [identity], "{said}");
    assert!(said.contains("`bash ") && said.contains("out of order"), "{said}");
}

#[test]
#[ignore = "long: runs real clusters"]
fn a_program_that_fails_one_kind_of_request_is_stuck_in_a_workload_and_in_a_search() {
    let place = Place::new();
    let program = failing(&place, "internal-client", r#"*'"f":"delete"'*"#, 9_999);
    let flags =
        "--workload register --operations get,put,delete --concurrency 2 --rate 40 --time 2";
    let result = with_program(&place, &format!("{ALONE} {flags}"), &program);
    assert_stuck(&place, result, "stall/client: delete");

    let place = Place::new();
    let program = failing(&place, "internal-tikv-client", r#"*'"f":"put"'*"#, 9_999);
    let search = "test --interleave --workload register --seed 1 --time 4";
    let (code, said) = with_program(&place, search, &program);
    assert_ne!(code, Some(0), "{said}");
    // The library's known bugs may show too, and a busy machine may allow too few attempts.
    let findings = place.judgement().findings;
    let own = findings.iter().find(|finding| finding.check == "client").expect(&said);
    assert!(format!("{own:?}").contains("out of order"), "{own:?}");
}

#[test]
#[ignore = "long: runs real clusters"]
fn a_program_that_keeps_failing_after_a_failover_is_stuck() {
    let place = Place::new();
    let program = failing(&place, "internal-client", r#"*'"f":"put"'*"#, 18);
    let test = "test --workload register --operations get,put --concurrency 1 --idle-clients 0 \
                --rate 20 --stores 3 --nemesis kill@leader --fault-length 14s --time 18 \
                --failover-max 8s --seed 1";
    assert_stuck(&place, with_program(&place, test, &program), "stall/client: missed failover");
}

#[test]
#[ignore = "long: runs real clusters"]
fn a_program_that_crashes_during_the_load_is_named() {
    let place = Place::new();
    let program = r#"read -r _; echo '{"protocol":1}'; read -r _; echo KeyError >&2; exit 1"#;
    let test = format!("{ALONE} --time 2 --concurrency 1 --keys 3");
    let (code, said) = with_program(&place, &test, &script(&place, program));
    assert_eq!(code, Some(3), "{said}");
    assert_eq!(place.judgement().failure_titles(), ["client crash"], "{said}");
    assert!(said.contains("KeyError"), "{said}");
}
