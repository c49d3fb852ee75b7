//! Episodes whose clients are processes of client-go or tikv-client behind proxies.

use super::{LONG_TIME, script, transact, with_program};
use crate::{
    embedded_cluster::go_worker,
    place::{BINARY, Place, tested::transactions_ok},
};
use nix::{
    sys::signal::{Signal, kill},
    unistd::Pid,
};

/// The known bug of each finding of the latest run, or else its sentence.
fn bugs(place: &Place) -> Vec<Result<String, String>> {
    let findings = place.judgement().reports.interleavings.expect("a search").findings;
    findings.into_iter().map(|finding| finding.known.ok_or(finding.sentence)).collect()
}

#[test]
#[ignore = "long: runs real clusters"]
fn tikv_client_runs_both_searches_and_its_lost_batch_is_found_again() {
    let place = Place::new();
    let search = "test --interleave --client tikv-client --workload register --seed 2";
    let tester = place.spawn(&mut place.command(&format!("{search} {LONG_TIME}")));
    let (code, said) =
        place.interrupt_when(tester, |_| place.latest().join("episode-1.json").exists());
    assert_eq!(code, Some(1), "{said}");
    let lost_batch = Ok("tikv-client-unsent-batch".to_owned());
    assert_eq!(bugs(&place)[0], lost_batch, "{said}");
    let (code, said) = place.run("replay runs/latest/episode-1.json");
    assert_eq!(code, Some(1), "{said}");
    assert!(said.contains("the client is at fault"), "{said}");

    let place = Place::new();
    let search = "test --interleave --client tikv-client --seed 1";
    let tester = place.spawn(&mut place.command(&format!("{search} {LONG_TIME}")));
    let (_, said) = place.interrupt_when(tester, |run| transactions_ok(run) >= 10);
    assert!(bugs(&place).iter().all(Result::is_ok), "{said}");
    assert_eq!(place.servers(), Vec::<String>::new());
}

#[test]
#[ignore = "long: runs real clusters"]
fn a_slow_library_is_served_while_it_connects_and_gets_no_call_after_a_signal() {
    let place = Place::new();
    let text = format!(
        r#"read -r hello
get='{{"type":"invoke","f":"get","key":"warm-up","value":null}}'
printf '%s\n' "$hello" "$get" | {BINARY} internal-client >>warm-up.txt
(echo "$hello"; while read -r line; do echo "$line" >>calls.txt; sleep 1; echo "$line"; done) |
    {BINARY} internal-tikv-client
"#
    );
    let read = |name| std::fs::read_to_string(place.at(name)).unwrap_or_default();
    let calls = || read("calls.txt").matches("invoke").count();
    let search = format!("test --interleave --workload register --seed 1 {LONG_TIME}");
    let mut search = place.command(&search);
    let mut tester = place.spawn(search.args(["--client-command", &script(&place, &text)]));
    place.await_during(&mut tester, "a call", || calls() > 0);
    kill(Pid::from_raw(tester.id().cast_signed()), Signal::SIGTERM).expect("it runs");
    let calls_at_signal = calls();
    let (code, said) = place.await_exit(tester);
    assert_eq!(code, Some(2), "{said}");
    // The next call may have been on its way.
    assert!(calls() <= calls_at_signal + 1, "{}", read("calls.txt"));
    let warm_up = read("warm-up.txt");
    assert_eq!(warm_up.matches("protocol").count(), 1, "it starts once: {warm_up}");
    assert!(warm_up.contains(r#""type":"ok""#), "{warm_up}");
}

#[test]
#[ignore = "needs Go and its module proxy"]
fn a_search_with_client_go_finds_only_its_known_bugs_on_a_correct_cluster() {
    for flags in ["--stores 3", "--api-version 2"] {
        let place = Place::new();
        let test = format!("test --interleave --seed 1 {flags}");
        let (code, said) = transact(&place, &test, go_worker(), 8, 10);
        let bugs = bugs(&place);
        let is_its_own = |bug: &String| bug.starts_with("client-go-");
        assert!(bugs.iter().all(|bug| bug.as_ref().is_ok_and(is_its_own)), "{said}");
        assert_eq!(code, Some((!bugs.is_empty()).into()), "{said}");
        assert!(place.judgement().workload.operations["txn"].ok > 0, "{said}");
        assert_eq!(place.servers(), Vec::<String>::new());
    }
}

#[test]
#[ignore = "needs Go and its module proxy"]
fn client_go_confirms_a_finding_of_the_direct_client_but_no_plan_starts_it() {
    let place = Place::new();
    let search =
        "test --interleave --defect secondary-commits-early --time 60 --fail-fast --seed 1";
    let (code, said) = place.run(search);
    assert_eq!(code, Some(1), "{said}");
    let (code, said) = with_program(&place, "replay runs/latest/episode-1.json", go_worker());
    assert_eq!(code, Some(1), "{said}");
    assert!(said.contains("torn commit"), "{said}");
    let words: Vec<_> = said.split_whitespace().filter(|it| *it != "\\").collect();
    assert!(words.join(" ").contains("/episode-1.json --client-command"), "{said}");

    place.follow_newest();
    let plan = std::fs::read_to_string(place.latest().join("episode-1.json")).expect("a plan");
    assert!(plan.contains(go_worker()), "{plan}");
    let (code, said) = place.run("replay runs/latest/episode-1.json");
    assert_eq!(code, Some(64), "{said}");
    assert!(said.contains("--client-command"), "{said}");
}

#[test]
#[ignore = "needs Go and its module proxy"]
fn injected_errors_find_a_bug_of_client_go_and_the_direct_client_passes_under_them() {
    let place = Place::new();
    let mut search = place.command(&format!("test --interleave --seed 1 {LONG_TIME}"));
    let tester = place.spawn(search.args(["--client-command", go_worker()]));
    let (_, said) =
        place.interrupt_when(tester, |_| place.latest().join("episode-1.json").exists());
    let finding = place.verdict_json()["interleavings"]["findings"][0].take();
    assert_eq!(finding["severity"], "wrong-data", "{said}");
    assert_eq!(finding["culprit"]["party"], "client", "{said}");
    assert!(finding["sequence"].to_string().contains("injected"), "{said}");

    let path = place.latest().join("episode-1.json");
    let plan = std::fs::read(&path).expect("a plan");
    let found: serde_json::Value = serde_json::from_slice(&plan).expect("JSON");
    let drawn = place.command("plan draw --interleave --seed 1").output().expect("a plan");
    let mut plan: serde_json::Value = serde_json::from_slice(&drawn.stdout).expect("JSON");
    plan["kind"] = found["kind"].clone();
    std::fs::write(&path, plan.to_string()).expect("a writable plan");
    let (code, said) = place.run("replay runs/latest/episode-1.json");
    assert_eq!(code, Some(0), "{said}");
    place.follow_newest();
    let replayed = place.verdict_json()["interleavings"].take();
    assert_eq!(replayed["findings"], serde_json::json!([]), "{said}");
    assert!(replayed["events"]["injected errors"].as_u64() > Some(0), "{said}");
}
