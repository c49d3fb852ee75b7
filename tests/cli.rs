//! Bad input, tried on the built binary: one clear sentence on stderr, its exit code, nothing left
//! behind.

use crate::{
    excerpt,
    place::{BINARY, run_in, wrapper},
    transcript::Transcript,
};
use insta::assert_snapshot;
use std::{net::TcpListener, path::Path};

const MALFORMED: i32 = 65;
const NO_INPUT: i32 = 66;
const TARGET_OR_DISK: i32 = 74;

/// Runs a command, asserts its exit code, and returns its output.
fn refused(dir: &Path, arguments: &[&str], code: i32) -> String {
    let output = run_in(dir, arguments);
    let said = String::from_utf8_lossy(&output.stderr).into_owned();
    assert_eq!(output.status.code(), Some(code), "{arguments:?} said: {said}");
    assert!(!said.contains("panicked"), "{arguments:?} panicked: {said}");
    assert_nothing_runs_in(dir);
    said
}

/// Asserts that no process of the embedded cluster works in this directory.
fn assert_nothing_runs_in(dir: &Path) {
    let needle = dir.to_string_lossy().into_owned();
    for entry in std::fs::read_dir("/proc").expect("/proc").flatten() {
        let Ok(command_line) = std::fs::read(entry.path().join("cmdline")) else { continue };
        let command_line = String::from_utf8_lossy(&command_line).into_owned();
        assert!(
            !(command_line.contains("internal-") && command_line.contains(&needle)),
            "left running: {command_line}"
        );
    }
}

#[test]
fn wrong_usage_is_one_sentence_and_64() {
    assert_snapshot!(Transcript::of_usage_errors(&[
        "test --nemesis earthquake",
        "test --stores 0",
        "test --stores 3 --replicas 5",
        "test --time 0",
        "test --time soon",
        "test --no-such-flag",
        "test --defect gremlins",
        "no-such-command",
    ]));
}

#[test]
fn help_lists_the_exit_codes() {
    let dir = tempfile::tempdir().expect("a directory");
    let output = run_in(dir.path(), &["--help"]);
    let help = String::from_utf8_lossy(&output.stdout).into_owned();
    assert_eq!(output.status.code(), Some(0));
    for code in ["0", "1", "2", "64", "65", "70", "74"] {
        assert!(
            help.lines().any(|line| line.split_whitespace().next() == Some(code)),
            "{code} is missing: {help}"
        );
    }
}

#[test]
fn histories_that_are_none_are_refused() {
    let mut transcript = Transcript::new();
    let write = |name: &str, text: &str| transcript.write(name, text);
    let header = r#"{"format":"jepsen-tikv history","version":1}"#;
    let invoke =
        r#"{"index":0,"time":1,"process":0,"type":"invoke","f":"get","key":"a","value":null}"#;
    write("torn.jsonl", &format!("{header}\n{invoke}\n{{\"index\":1,\"ti"));
    write("foreign.jsonl", "{\"hello\":\"world\"}\n");
    write("empty.jsonl", "");
    write(
        "return-without-invoke.jsonl",
        &format!("{header}\n{}\n", invoke.replace("invoke", "ok")),
    );
    for name in ["torn", "foreign", "empty", "return-without-invoke"] {
        transcript.run(&format!("check {name}.jsonl"), MALFORMED);
    }
    transcript.run("check no-such-file.jsonl", NO_INPUT);
    assert_snapshot!(transcript);
}

#[test]
fn a_port_in_use_is_named_and_nothing_is_left_running() {
    let dir = tempfile::tempdir().expect("a directory");
    let taken = TcpListener::bind("127.0.0.1:0").expect("a port");
    let port = taken.local_addr().expect("an address").port().to_string();
    let said = refused(dir.path(), &["test", "--time", "1", "--pd-port", &port], TARGET_OR_DISK);
    assert!(said.contains(&port), "the port is named: {said}");
}

#[test]
fn a_place_that_cannot_be_written_is_said() {
    let mut transcript = Transcript::new();
    transcript.write("file", "");
    transcript.run("test --time 1 --seed 1 --runs-dir file/runs", TARGET_OR_DISK);
    assert_snapshot!(transcript);
}

#[test]
fn a_cluster_that_did_not_recover_is_stuck_for_check_too() {
    let mut transcript = Transcript::new();
    let history = [
        r#"{"format":"jepsen-tikv history","version":1}"#,
        r#"{"index":0,"time":1,"process":0,"type":"invoke","f":"put","key":"a","value":"1"}"#,
        r#"{"index":1,"time":2,"process":0,"type":"ok","f":"put","key":"a","value":"1"}"#,
        r#"{"index":2,"time":3,"process":"nemesis","type":"info","f":"recovery","value":{"serves_after_ms":120000,"whole_after_ms":120000,"stuck":["region 7"],"missing":null}}"#,
    ];
    transcript.write("stuck.jsonl", history.join("\n") + "\n");
    transcript.run("check stuck.jsonl", 3);
    assert_snapshot!(transcript);
}

/// Returns a history of keys whose newer value is not read, each with clients of its own.
fn stale_keys(keys: usize) -> String {
    let mut lines = vec![r#"{"format":"jepsen-tikv history","version":1}"#.to_owned()];
    let steps = [("put", "\"1\"", "\"1\""), ("put", "\"2\"", "\"2\""), ("get", "null", "\"1\"")];
    for key in 0..keys {
        for (f, request, answered) in steps {
            for (kind, value) in [("invoke", request), ("ok", answered)] {
                let at = lines.len() - 1;
                lines.push(format!(
                    r#"{{"index":{at},"time":{at},"process":{key},"type":"{kind}","f":"{f}","key":"k{key:06}","value":{value}}}"#
                ));
            }
        }
    }
    lines.join("\n") + "\n"
}

#[test]
fn many_invalid_keys_are_counted_and_the_first_are_explained() {
    let dir = tempfile::tempdir().expect("a directory");
    std::fs::write(dir.path().join("many.jsonl"), stale_keys(1_312)).expect("written");
    for (flags, files, said_more) in [
        (&[][..], 10, "and 1,302 more invalid keys"),
        (&["--counterexamples-max", "2"], 2, "and 1,310 more invalid keys"),
        (&["--counterexamples-max", "0"], 0, "1,312 invalid keys"),
        (&["--counterexamples-max", "1311"], 1_311, "and 1 more invalid key"),
    ] {
        let folder = format!("of-{files}");
        let command =
            [&["check", "many.jsonl", "--details", "--counterexamples", &folder], flags].concat();
        let judged = run_in(dir.path(), &command);
        let said = String::from_utf8_lossy(&judged.stdout).into_owned();
        assert_eq!(judged.status.code(), Some(1), "{said}");
        assert!(said.contains("  - stale reads on 1,312 keys; key k000000"), "{said}");
        let json = run_in(dir.path(), &[&["check", "many.jsonl", "--json"], flags].concat());
        let json = serde_json::from_slice::<serde_json::Value>(&json.stdout).expect("JSON");
        assert_eq!(json["reasons"][files], said_more);
        let entries = std::fs::read_dir(dir.path().join(&folder)).map_or(0, Iterator::count);
        assert_eq!(entries, files, "{flags:?}");
    }
    let json = run_in(dir.path(), &["check", "many.jsonl", "--json"]);
    let json = serde_json::from_slice::<serde_json::Value>(&json.stdout).expect("JSON");
    let keys = json["checked"]["keys"].as_array().expect("keys");
    assert!(keys.iter().all(|key| key["validity"] == "invalid" && key["reason"].is_string()));
    assert_eq!(json["reasons"].as_array().map(Vec::len), Some(11));
    let findings = json["checked"]["findings"].as_array().expect("findings");
    assert_eq!((findings.len(), &findings[0]["kind"]), (1_000, &"stale-read".into()));
}

#[test]
fn a_folder_that_cannot_be_written_hides_no_verdict() {
    let mut transcript = Transcript::new();
    transcript.write("stale.jsonl", stale_keys(1));
    transcript.write("a-file", "");
    let check = "check stale.jsonl --counterexamples a-file";
    transcript.run(check, 1);
    transcript.run(&format!("{check} stale.jsonl"), 1);
    assert_snapshot!(transcript);
    let output = transcript.place.command(&format!("{check} --json")).output().expect("it runs");
    let verdict: serde_json::Value = serde_json::from_slice(&output.stdout).expect("JSON");
    assert_eq!((output.status.code(), &verdict["validity"]), (Some(1), &"invalid".into()));
    assert!(String::from_utf8_lossy(&output.stderr).contains("a-file"), "{output:?}");
}

#[test]
fn a_report_that_cannot_be_written_says_the_verdict_all_the_same() {
    let dir = tempfile::tempdir().expect("a directory");
    std::fs::create_dir_all(dir.path().join("run/report.html/in-the-way")).expect("made");
    std::fs::write(dir.path().join("run/history.jsonl"), stale_keys(1)).expect("written");
    let reported = run_in(dir.path(), &["report", "run"]);
    let said = String::from_utf8_lossy(&reported.stdout).into_owned();
    assert_eq!(reported.status.code(), Some(64), "{said}");
    assert!(said.starts_with("INVALID  "), "{said}");
    assert!(String::from_utf8_lossy(&reported.stderr).contains("report.html"));
}

#[test]
fn the_counterexamples_of_several_histories_do_not_meet() {
    let dir = tempfile::tempdir().expect("a directory");
    for folder in ["b", "c/b"] {
        std::fs::create_dir_all(dir.path().join(folder)).expect("made");
    }
    let names = ["one.jsonl", "two.jsonl", "b/one.jsonl", "c/b/one.jsonl", "b/one.edn"];
    for name in names {
        std::fs::write(dir.path().join(name), stale_keys(12)).expect("written");
    }
    let reported = [
        ("one.jsonl", "one"),
        ("two.jsonl", "two"),
        ("b/one.jsonl", "b-one"),
        ("c/b/one.jsonl", "c-b-one"),
        ("b/one.edn", "b-one-2"),
    ];
    for turned in [false, true] {
        let folder = if turned { "turned" } else { "found/here" };
        let mut command = [["check", "--counterexamples", folder].as_slice(), &names].concat();
        if turned {
            command.push("--json");
        }
        let judged = run_in(dir.path(), &command);
        assert_eq!(judged.status.code(), Some(1));
        let said = String::from_utf8_lossy(if turned { &judged.stderr } else { &judged.stdout });
        for (name, into) in reported {
            let file = format!("{folder}/{into}/counterexample-k000000.jsonl");
            assert!(dir.path().join(&file).is_file(), "{file}");
            let line = format!(
                "10 counterexamples of {name} are in {folder}/{into}; 2 more invalid keys have none \
                 (--counterexamples-max)"
            );
            assert!(said.lines().any(|it| it == line), "{line}: {said}");
        }
    }
}

#[test]
fn keys_with_one_file_name_have_a_counterexample_each() {
    let dir = tempfile::tempdir().expect("a directory");
    let line = |at: u32, key: &str, f: &str, kind: &str, value: &str| {
        format!(
            r#"{{"index":{at},"time":{at},"process":0,"type":"{kind}","f":"{f}","key":"{key}","value":{value}}}"#
        )
    };
    let mut lines = vec![r#"{"format":"jepsen-tikv history","version":1}"#.to_owned()];
    for key in ["a/b", "a?b", "a_b", "a_b-2"] {
        let at = lines.len() as u32 - 1;
        lines.push(line(at, key, "get", "invoke", "null"));
        lines.push(line(at + 1, key, "get", "ok", "\"x\""));
    }
    std::fs::write(dir.path().join("h.jsonl"), lines.join("\n") + "\n").expect("written");
    let judged = run_in(dir.path(), &["check", "h.jsonl", "--counterexamples", "out"]);
    let said = String::from_utf8_lossy(&judged.stdout).into_owned();
    assert_snapshot!("counterexamples_written", excerpt::message(&said, " in out"));
    assert_eq!(std::fs::read_dir(dir.path().join("out")).expect("a folder").count(), 4);
}

#[test]
fn keys_are_said_to_be_accounted_for_only_where_they_were_counted() {
    let mut transcript = Transcript::new();
    let history = [
        r#"{"format":"jepsen-tikv history","version":1}"#,
        r#"{"index":0,"time":1,"process":0,"type":"invoke","f":"get","key":"a","value":null}"#,
        r#"{"index":1,"time":2,"process":0,"type":"ok","f":"get","key":"a","value":null}"#,
    ];
    transcript.write("one.jsonl", history.join("\n") + "\n");
    transcript.run("check one.jsonl", 0);
    assert_snapshot!(transcript);
}

#[test]
fn an_invalid_history_leaves_a_counterexample_that_is_judged_invalid_too() {
    let dir = tempfile::tempdir().expect("a directory");
    let edn = "[{:process 0 :type :invoke :f :write :value 1}
        {:process 0 :type :ok :f :write :value 1}
        {:process 0 :type :invoke :f :write :value 2}
        {:process 0 :type :ok :f :write :value 2}
        {:process 1 :type :invoke :f :read :value nil}
        {:process 1 :type :ok :f :read :value 1}]";
    std::fs::write(dir.path().join("stale.edn"), edn).expect("written");
    let judged = run_in(dir.path(), &["check", "stale.edn"]);
    let said = String::from_utf8_lossy(&judged.stdout).into_owned();
    assert_eq!(judged.status.code(), Some(1), "{said}");
    assert_snapshot!(said);
    let written = || std::fs::read_dir(dir.path()).expect("a folder").count();
    assert_eq!(written(), 1, "nothing is written unasked");
    let judged = run_in(dir.path(), &["check", "--counterexamples", ".", "stale.edn"]);
    assert_eq!((judged.status.code(), written()), (Some(1), 2));
    let again = run_in(dir.path(), &["check", "counterexample-register.jsonl"]);
    assert_eq!(again.status.code(), Some(1));
    let table = run_in(dir.path(), &["check", "stale.edn", "counterexample-register.jsonl"]);
    assert_eq!(table.status.code(), Some(1));
    assert_eq!(String::from_utf8_lossy(&table.stdout).lines().count(), 3);
    for engine in ["search", "porcupine", "near-linear"] {
        let judged = run_in(dir.path(), &["check", "--json", "--engine", engine, "stale.edn"]);
        assert_eq!(judged.status.code(), Some(1), "{engine}");
        let json = serde_json::from_slice::<serde_json::Value>(&judged.stdout).expect("JSON");
        assert_eq!(json["checked"]["keys"][0]["decided_by"], engine);
    }
    let spent = run_in(
        dir.path(),
        &["check", "--engine", "search", "--budget", "0", "--threads", "1", "stale.edn"],
    );
    assert_eq!(spent.status.code(), Some(2));
}

/// Completes a command line in Bash by the script, and returns the words offered.
fn completed(line: &str) -> String {
    completed_in(Path::new("."), line)
}

fn completed_in(dir: &Path, line: &str) -> String {
    let script = r#"source <("$0" completions bash); read -ra COMP_WORDS <<< "$1"; COMP_CWORD=$((${#COMP_WORDS[@]} - 1)); _jepsen_tikv_runs jepsen-tikv "${COMP_WORDS[COMP_CWORD]}" "${COMP_WORDS[COMP_CWORD - 1]}"; echo "${COMPREPLY[*]}""#;
    let output =
        wrapper("bash").args(["-c", script, BINARY, line]).current_dir(dir).output().expect("bash");
    String::from_utf8_lossy(&output.stdout).into_owned()
}

#[test]
fn bash_completes_run_directories() {
    let dir = tempfile::tempdir().expect("a directory");
    for run in ["runs/a/20261201T000000.000Z", "runs/b/20261202T000000.000Z", "runs/latest"] {
        std::fs::create_dir_all(dir.path().join(run)).expect("a directory");
    }
    let offered = completed_in(dir.path(), "jepsen-tikv report runs/");
    assert_eq!(offered.split_whitespace().count(), 3, "{offered}");
    let offered = completed_in(dir.path(), "jepsen-tikv replay runs/b");
    assert_eq!(offered.trim(), "runs/b/20261202T000000.000Z");
    assert!(completed_in(dir.path(), "jepsen-tikv replay --ti").contains("--times"));
}

#[test]
fn bash_completes_commands_flags_and_the_names_of_faults() {
    for (line, word) in [
        ("jepsen-tikv nem", "nemeses"),
        ("jepsen-tikv test --nemesis partition-r", "partition-ring"),
        ("jepsen-tikv test --defect stale", "stale-read"),
        ("jepsen-tikv nightly --time-l", "--time-limit"),
        ("jepsen-tikv cluster up --prof", "--profile"),
    ] {
        let offered = completed(line);
        assert!(offered.split_whitespace().any(|it| it == word), "{line}: {offered:?}");
    }
}

#[test]
fn the_advice_for_a_spent_budget_is_the_same_check_with_a_larger_one() {
    let mut transcript = Transcript::new();
    let history = "{:process 0, :type :invoke, :f :read, :value nil, :index 0}\n\
                   {:process 0, :type :ok, :f :read, :value 0, :index 1}\n";
    transcript.write("a read; of zero.edn", history);
    let check = "check 'a read; of zero.edn' --initial 0 --engine search";
    transcript.run(check, 0);
    transcript.run(&format!("{check} --budget=0"), 2);
    assert_snapshot!(transcript);
}
