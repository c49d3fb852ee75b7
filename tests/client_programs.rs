//! Clients in other programs, on the built binary: a good one is as good as ours, a lying one is
//! caught, and one that cannot be used is told of in a sentence.

mod interleavings;
mod nightly;
mod progress;
mod transactions;

use crate::{
    excerpt,
    place::{
        BINARY, Place, outcome,
        tested::{LONG_TIME, has_lasted, is_tested, transactions_ok},
    },
};
use insta::assert_snapshot;
use judge::RunVerdict;

const SMALL: &str = "--nemesis none --stores 3 --keys 10 --rate 40 --concurrency 4 --time 4 \
                     --seed 1 --workload register";
/// The exit code of a target or a disk that fails.
const UNAVAILABLE: i32 = 74;

/// Runs a small test whose clients are this program.
fn run(place: &Place, program: &str, more: &str) -> (Option<i32>, String) {
    with_program(place, &format!("test {SMALL} {more}"), program)
}

/// Returns a command that runs a script. As an argument, its words would be hidden in its output.
fn script(place: &Place, text: &str) -> String {
    std::fs::write(place.at("worker.sh"), text).expect("written");
    format!("sh {}", place.at("worker.sh").display())
}

/// Runs a command whose clients are this program. Returns its exit code and output.
fn with_program(place: &Place, arguments: &str, program: &str) -> (Option<i32>, String) {
    outcome(place.command(arguments).args(["--client-command", program]))
}

/// Runs a test with a client program for at least these seconds and successful transactions.
fn transact(
    place: &Place,
    test: &str,
    program: &str,
    seconds: u64,
    ok_min: u64,
) -> (Option<i32>, String) {
    let mut command = place.command(&format!("{test} {LONG_TIME}"));
    let tester = place.spawn(command.args(["--client-command", program]));
    place.interrupt_when(tester, |it| {
        is_tested(it) && has_lasted(it, seconds) && transactions_ok(it) >= ok_min
    })
}

#[test]
#[ignore = "long: runs real clusters"]
fn a_program_carries_out_every_operation() {
    let place = Place::new();
    let (code, said) = run(&place, &format!("{BINARY} internal-client"), "");
    assert_eq!(code, Some(0), "{said}");
    let operations = place.judgement().workload.operations.clone();
    for operation in ["get", "put", "cas", "delete", "scan", "batch-get", "batch-put"] {
        assert!(operations.contains_key(operation), "{operation}: {said}");
    }
    assert!(said.contains(" --client-command "), "{said}");
    assert_eq!(place.servers(), Vec::<String>::new());
}

#[test]
#[ignore = "long: runs real clusters"]
fn a_program_learns_of_the_api_that_stores_speak() {
    let place = Place::new();
    let program = format!("{BINARY} internal-client");
    let (code, said) = run(&place, &program, "--api-version 2");
    assert_eq!(code, Some(0), "{said}");
    // This one speaks the first version, whatever the cluster does, and says so.
    let refusal = r#"read line; echo "$line" >&2; echo '{"error":"version 1 only"}'"#;
    let (code, said) = run(&place, &script(&place, refusal), "--api-version 2");
    assert_eq!(code, Some(UNAVAILABLE), "{said}");
    assert_snapshot!("program_rejects_the_version", excerpt::error(&said));
    let log = place.0.path().join("runs/latest/logs/clients.log");
    let log = std::fs::read_to_string(log).expect("its stderr");
    let hello = log.lines().find_map(|line| serde_json::from_str::<serde_json::Value>(line).ok());
    let hello = hello.unwrap_or_else(|| panic!("{log}"));
    assert_eq!(
        (&hello["api_version"], &hello["keyspace"]),
        (&2.into(), &"DEFAULT".into()),
        "{log}"
    );
}

#[test]
#[ignore = "long: runs real clusters"]
fn a_client_that_reports_a_failure_for_a_success_is_caught() {
    let place = Place::new();
    // Every tenth answer to a write is turned around.
    let lie = r#"0~10s/"type":"ok","f":"put"/"type":"fail","f":"put"/"#;
    let program =
        format!("sh -c \"{BINARY} internal-client | sed -u '{}'\"", lie.replace('"', "\\\""));
    // A busy machine needs longer until such a write is read.
    let flags = SMALL.replace("--time 4", "--time 60 --fail-fast");
    let mut command = place.command(&format!("test {flags}"));
    let output = command.args(["--client-command", &program]).output().expect("it runs");
    assert_eq!(output.status.code(), Some(1), "{output:?}");
    assert_eq!(place.judgement().result(), RunVerdict::Invalid);
}

#[test]
#[ignore = "long: runs real clusters"]
fn a_program_that_exits_is_a_finding_and_leaves_its_operations_unknown() {
    let place = Place::new();
    // Each process exits when it has read its tenth request, which for some is a write. Cutting
    // its output instead could swallow a response without ending the client, which then hangs.
    let program =
        format!("(sed -u 10q; read -r _) | {BINARY} internal-client; echo oops >&2; exit 7");
    let (code, said) = run(&place, &script(&place, &program), "");
    assert_eq!(code, Some(3), "{said}");
    let judged = place.judgement();
    assert_eq!(judged.failure_titles(), ["client crash"], "{said}");
    let crash = &judged.findings[0];
    assert_eq!(crash.detail(), Some("client program: exit status: 7"));
    assert!(crash.evidence.iter().any(|line| line.contains("oops")), "{crash:?}");
    assert!(place.judgement().workload.operations.values().any(|counts| counts.info > 0), "{said}");
}

#[test]
#[ignore = "long: runs real clusters"]
fn a_program_that_cannot_be_used_is_named_before_the_run() {
    let place = Place::new();
    for (program, why) in [
        ("false", "exited"),
        ("echo hi", "invalid response: \"hi\""),
        (&script(&place, r#"echo '{"protocol":7}'; cat"#), "uses protocol version 7"),
    ] {
        let (code, said) = run(&place, program, "");
        assert_eq!(code, Some(UNAVAILABLE), "{program}: {said}");
        assert!(said.contains(why), "{program}: {said}");
        assert!(!said.contains("panicked"), "{said}");
    }
    let (code, said) = run(&place, "'open", "");
    assert_eq!(code, Some(64), "{said}");
    assert_snapshot!("unbalanced_quote", excerpt::error(&said));
    assert_eq!(place.servers(), Vec::<String>::new());
}

#[test]
fn a_program_that_does_not_exist_is_rejected_before_any_test() {
    let place = Place::new();
    for command in ["test", "test --interleave", "nightly --dry-run", "nightly"] {
        let (code, said) = place.run(&format!("{command} --client-command ./missing"));
        let words = said.split_whitespace().collect::<Vec<_>>().join(" ");
        assert_eq!(code, Some(64), "{command}: {said}");
        assert!(words.contains("./missing: its program does not exist"), "{command}: {said}");
    }
}

#[test]
#[ignore = "long: runs real clusters"]
fn a_plan_does_not_choose_the_program() {
    let place = Place::new();
    let program = format!("{BINARY} internal-client");
    let (code, said) = run(&place, &program, "");
    assert_eq!(code, Some(0), "{said}");
    let (code, said) = place.run("replay runs/latest");
    assert_eq!(code, Some(64), "{said}");
    assert!(said.contains("--client-command"), "{said}");
    std::fs::write(place.0.path().join("versions"), "embedded").expect("written");
    for others in ["shrink runs/latest", "bisect runs/latest --versions versions"] {
        let (code, said) = place.run(others);
        assert_eq!(code, Some(64), "{others}: {said}");
        assert!(said.contains("--client-command"), "{others}: {said}");
    }
    let mut replay = place.command("replay runs/latest --client-command");
    let replayed = replay.arg(&program).output().expect("it runs");
    assert_eq!(replayed.status.code(), Some(0), "{replayed:?}");
}

#[test]
#[ignore = "long: runs real clusters"]
fn a_program_gets_only_what_it_declares_and_a_dropped_ttl_is_caught() {
    let place = Place::new();
    let handshake = r#"{"protocol":1,"operations":["get","put","put-ttl","scan"]}"#;
    let drop_ttl = r#"sed -u 's/"ttl_s":[0-9]*/"ttl_s":0/'"#;
    let edit = format!(r#"sed -u -e '1c{handshake}' -e '/"ok","f":"put"/c{{"type":"ok"}}'"#);
    let script = place.0.path().join("client.sh");
    std::fs::write(&script, format!("{drop_ttl} | {BINARY} internal-client | {edit}"))
        .expect("written");
    let flags = "--enable-ttl --boundary-values --operations put-ttl,scan=3,delete";
    let (code, said) = run(&place, &format!("sh {}", script.display()), flags);
    assert_eq!(code, Some(1), "{said}");
    let judged = place.judgement();
    assert_eq!(judged.failure_titles(), ["expired value"], "{said}");
    let delete = judged.requests.iter().find(|it| it.name == "delete").expect("a result");
    assert_eq!(delete.detail, "the client program does not support it");
    let history = std::fs::read_to_string(place.0.path().join("runs/latest/history.jsonl"))
        .expect("a history");
    for withheld in [r#""f":"delete""#, r#""reverse":true"#, r#""key_only":true"#] {
        assert!(!history.contains(withheld), "{withheld}");
    }
}
