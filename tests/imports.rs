//! Histories of other projects, on the built binary: each file of `histories/imported` by its path
//! and through a pipe, folders of Jepsen and etcd, and the messages about them.

use crate::{
    excerpt,
    place::{run_in, tester},
    transcript::Transcript,
};
use insta::assert_snapshot;
use std::{
    collections::{BTreeMap, BTreeSet},
    io::Write,
    path::{Path, PathBuf},
    process::{Command, Output, Stdio},
};

#[allow(dead_code)] // The checker's tests use the other shapes.
#[path = "../checker/tests/simulated/mod.rs"]
mod simulated;

use simulated::{Shape, Stale, simulated};

const MALFORMED: i32 = 65;
const NO_INPUT: i32 = 66;
const NOT_WRITTEN: i32 = 74;

fn imported() -> PathBuf {
    PathBuf::from(env!("CARGO_MANIFEST_DIR")).join("histories/imported")
}

fn gzip(bytes: &[u8]) -> Vec<u8> {
    let mut writer = flate2::write::GzEncoder::new(Vec::new(), flate2::Compression::fast());
    writer.write_all(bytes).expect("memory");
    writer.finish().expect("memory")
}

#[test]
fn a_verdict_that_cannot_be_written_is_complained_of() {
    let history = imported().join("jepsen-text/valid.txt");
    for json in [None, Some("--json")] {
        let full = std::fs::File::create("/dev/full").expect("a full device");
        let mut check = tester();
        check.arg("check").arg(&history).args(json).stdout(full);
        let ended = check.output().expect("it runs");
        let said = String::from_utf8_lossy(&ended.stderr).into_owned();
        assert_eq!(ended.status.code(), Some(NOT_WRITTEN), "{said}");
        assert_snapshot!("full_stdout", excerpt::error(&said));
    }
}

fn expected() -> BTreeMap<String, String> {
    let text = std::fs::read_to_string(imported().join("EXPECTED.toml")).expect("an EXPECTED.toml");
    toml::from_str(&text).expect("file = verdict")
}

fn command(dir: &Path, arguments: &[&str]) -> Command {
    let mut command = tester();
    command.args(arguments).current_dir(dir);
    command
}

/// Runs a command on a pipe whose first packets are a few bytes.
fn piped(dir: &Path, arguments: &[&str], bytes: &[u8]) -> Output {
    let mut child = command(dir, arguments)
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .spawn()
        .expect("the binary runs");
    let mut stdin = child.stdin.take().expect("a pipe");
    let (first, rest) = bytes.split_at(bytes.len().min(5));
    // If the program refuses the beginning, it does not read the rest, and writing fails.
    let _ = first.chunks(1).chain([rest]).try_for_each(|packet| stdin.write_all(packet));
    drop(stdin);
    child.wait_with_output().expect("it ends")
}

fn code_of(verdict: &str) -> i32 {
    match verdict {
        "valid" => 0,
        "invalid" => 1,
        "unknown" => 2,
        _ => MALFORMED,
    }
}

fn assert_said(output: &Output, verdict: &str, of: &str) {
    let said = String::from_utf8_lossy(&output.stderr);
    assert_eq!(output.status.code(), Some(code_of(verdict)), "{of} ({verdict}): {said}");
    if let Some(message) = verdict.strip_prefix("refused: ").or(verdict.strip_prefix("ambiguous: "))
    {
        assert!(said.contains(message), "{of}: {said}");
        assert_eq!(said.trim().lines().count(), 1, "{of}: {said}");
    }
}

#[test]
fn every_file_has_its_verdict_by_its_path_and_on_a_pipe() {
    let dir = tempfile::tempdir().expect("a directory");
    let judge = ["check", "--counterexamples", "."];
    for (name, verdict) in expected() {
        let path = imported().join(&name);
        let by_path = [judge.as_slice(), &[path.to_str().expect("UTF-8")]].concat();
        assert_said(&run_in(dir.path(), &by_path), &verdict, &name);
        let bytes = std::fs::read(&path).expect("readable");
        let by_pipe = [judge.as_slice(), &["-"]].concat();
        assert_said(&piped(dir.path(), &by_pipe, &bytes), &verdict, &name);
    }
    let bytes = std::fs::read(imported().join("jsonl/pretty-stale.json")).expect("readable");
    let compressed = zstd::encode_all(bytes.as_slice(), 1).expect("memory");
    let by_pipe = [judge.as_slice(), &["-"]].concat();
    assert_said(&piped(dir.path(), &by_pipe, &compressed), "invalid", "a compressed pipe");
}

#[test]
fn a_run_with_a_compressed_history_is_checked_with_its_change_feed() {
    let dir = tempfile::tempdir().expect("a directory");
    let recorded = PathBuf::from(env!("CARGO_MANIFEST_DIR")).join("crates/transactions/recorded");
    let history = std::fs::read(recorded.join("history.jsonl")).expect("a recording");
    std::fs::write(dir.path().join("history.jsonl.gz"), gzip(&history)).expect("written");
    let code = || run_in(dir.path(), &["check", "."]).status.code();
    assert_eq!(code(), Some(2), "the feed is missing");
    let feed = "change-feed.jsonl";
    std::fs::copy(recorded.join(feed), dir.path().join(feed)).expect("copied");
    assert_eq!(code(), Some(0));
}

#[test]
fn folders_of_others_are_read_as_what_they_hold() {
    let mut transcript = Transcript::new();
    let dir = transcript.place.0.path().to_owned();
    let copy = |from: &str, to: &str| {
        let to = dir.join(to);
        std::fs::create_dir_all(to.parent().expect("a folder")).expect("made");
        std::fs::copy(imported().join(from), to).expect("copied");
    };
    copy("edn/tagged.edn", "store/history.edn");
    copy("jepsen-text/stale.txt", "store/history.txt");
    copy("jepsen-text/stale.txt", "text/history.txt");
    let check = |arguments: &[&str]| run_in(&dir, &[&["check"], arguments].concat());
    assert_eq!(check(&["store"]).status.code(), Some(0), "history.edn comes first");
    assert_eq!(check(&["--counterexamples", ".", "text"]).status.code(), Some(1));

    // One client reads what another client wrote, so each file alone would make a correct system
    // invalid.
    let text = std::fs::read_to_string(imported().join("etcd/limit.json")).expect("readable");
    let lines: Vec<&str> = text.lines().collect();
    for (client, line) in [(1, lines[0]), (2, lines[1]), (10, lines[2])] {
        let folder = dir.join(format!("report/client-{client}"));
        std::fs::create_dir_all(&folder).expect("made");
        // People compress what is large.
        let is_large = client == 2;
        let name = if is_large { "operations.json.gz" } else { "operations.json" };
        let bytes = if is_large { gzip(line.as_bytes()) } else { line.into() };
        std::fs::write(folder.join(name), bytes).expect("written");
        std::fs::write(folder.join("watch.json"), "{}").expect("written");
    }
    transcript.run("check report", 0);
    transcript.run("check report/client-10/operations.json", MALFORMED);
    transcript.run("check report/client-2/operations.json.gz", MALFORMED);

    // etcd's tests write no file for a client without operations.
    std::fs::create_dir(dir.join("report/client-3")).expect("made");
    assert_eq!(check(&["report"]).status.code(), Some(0));
    transcript.write("report/client-3/operations.json", "");
    transcript.run("check report", MALFORMED);

    std::fs::create_dir(dir.join("nothing")).expect("made");
    transcript.run("check nothing", NO_INPUT);
    assert_snapshot!(transcript);
}

#[test]
fn flags_settle_what_a_file_leaves_open() {
    let dir = tempfile::tempdir().expect("a directory");
    let write =
        |name: &str, text: &str| std::fs::write(dir.path().join(name), text).expect("written");
    // Read as pairs of key and value the history is valid, read as one register it is stale.
    write(
        "open.edn",
        "{:process 0 :type :invoke :f :write :value [0 5]}\n{:process 0 :type :ok :f :write :value [0 5]}\n\
         {:process 0 :type :invoke :f :write :value [1 6]}\n{:process 0 :type :ok :f :write :value [1 6]}\n\
         {:process 0 :type :invoke :f :read :value [0 5]}\n{:process 0 :type :ok :f :read :value [0 5]}\n",
    );
    let run = |arguments: &[&str]| run_in(dir.path(), arguments);
    let open = run(&["check", "open.edn"]);
    assert_eq!(open.status.code(), Some(MALFORMED));
    assert_snapshot!("ambiguous_pairs", excerpt::error(&String::from_utf8_lossy(&open.stderr)));
    assert_eq!(run(&["check", "--independent", "open.edn"]).status.code(), Some(0));
    assert_eq!(run(&["check", "open.edn", "--independent"]).status.code(), Some(0));
    let plain = ["--independent=false", "open.edn"];
    let judged = run(&[["check", "--counterexamples"].as_slice(), &["."], &plain].concat());
    assert_eq!(judged.status.code(), Some(1));
    assert_eq!(run(&[["minimize"].as_slice(), &plain].concat()).status.code(), Some(1));
    let exported = run(&["export", "--independent", "--key", "1", "open.edn"]);
    let text = String::from_utf8_lossy(&exported.stdout).into_owned();
    assert_eq!(exported.status.code(), Some(0), "{text}");
    assert!(text.contains("\"6\"") && !text.contains("\"5\""), "{text}");
}

#[test]
fn the_initial_value_is_spelled_as_the_file_spells_values() {
    let dir = tempfile::tempdir().expect("a directory");
    let read = |value: &str| {
        format!(
            "{{:process 0 :type :invoke :f :read :value nil}}{{:process 0 :type :ok :f :read :value {value}}}"
        )
    };
    let log = "0\t:invoke\t:read\tnil\n0\t:ok\t:read\tnil\n".to_owned();
    for (name, text, initial, code) in [
        ("absent.txt", log, "nil", 0),
        ("text.edn", read("\"a\""), "\"a\"", 0),
        ("text.edn", read("\"a\""), "a", 0),
        ("text.edn", read("\"a\""), "b", 1),
        ("number.edn", read("1.5"), "1.50", 0),
        ("text.edn", read("\"0\""), "0", 1),
        ("text.edn", read("\"0\""), "\"0\"", 0),
        ("pair.edn", read("[1 2]"), "[1, 2]", 0),
    ] {
        std::fs::write(dir.path().join(name), text).expect("written");
        let judged = run_in(dir.path(), &["check", "--initial", initial, name]);
        assert_eq!(judged.status.code(), Some(code), "{name} from {initial}");
    }
}

#[test]
fn a_counterexample_is_found_again_in_its_file() {
    let mut transcript = Transcript::new();
    let event = |index: u32, process: u32, kind: &str, f: &str, value: &str| {
        let time = 1000 * (index + 1);
        format!(
            "{{:index {}, :time {time}, :type :{kind}, :process {process}, :f :{f}, :value {value}}}\n\n",
            index + 40
        )
    };
    let text = [
        event(0, 0, "invoke", "write", "1"),
        event(1, 0, "ok", "write", "1"),
        event(2, 1, "info", "crash", "nil"),
        event(3, 0, "invoke", "write", "2"),
        event(4, 0, "ok", "write", "2"),
        event(5, 2, "invoke", "read", "nil"),
        event(6, 2, "ok", "read", "1"),
    ]
    .concat();
    transcript.write("stale.edn", text);
    transcript.run("check --counterexamples . stale.edn", 1);
    transcript.run("minimize stale.edn -o minimal.jsonl", 1);
    assert_snapshot!(transcript);
    let minimal = transcript.place.0.path().join("minimal.jsonl");
    let text = std::fs::read_to_string(minimal).expect("written");
    let header: serde_json::Value =
        serde_json::from_str(text.lines().next().expect("a header")).expect("JSON");
    assert_eq!(header["original-places"][2]["line"], 11, "{header}");
    assert_eq!(header["original-places"][2]["time"], "6000", "{header}");
}

#[test]
fn clients_have_the_numbers_of_their_file_and_a_read_of_nil_is_ok() {
    let dir = tempfile::tempdir().expect("a directory");
    let event = |process: i32, kind: &str, f: &str, value: &str| {
        format!("{{:process {process}, :type :{kind}, :f :{f}, :value {value}}}\n")
    };
    let edn = [
        event(-2, "invoke", "write", "1") + &event(-2, "ok", "write", "1"),
        event(-2, "invoke", "write", "2") + &event(-2, "ok", "write", "2"),
        event(-3, "invoke", "read", "nil") + &event(-3, "ok", "read", "1"),
        event(4, "invoke", "read", "nil") + &event(4, "ok", "read", "nil"),
    ];
    // One transaction of client 5 puts a and b; client 7 misses b, which is the second of them.
    let put = |key: &str| {
        format!(
            r#"{{"Type":"put-operation","Put":{{"Key":"{key}","Value":{{"Value":"1"}},"LeaseID":0}}}}"#
        )
    };
    let txn = format!(
        r#"{{"ClientId":5,"Input":{{"Type":"txn","Range":null,"Txn":{{"OperationsOnSuccess":[{},{}]}}}},"Call":10,"#,
        put("a"),
        put("b")
    );
    let etcd = txn
        + r#""Output":{"Txn":{"Failure":false,"Results":[{},{}]},"Revision":2,"Error":""},"Return":20}
{"ClientId":7,"Input":{"Type":"range","Range":{"Start":"b","End":"","Limit":0,"Revision":0}},"Call":30,"#
        + r#""Output":{"Range":{"KVs":[],"Count":0},"Revision":2,"Error":""},"Return":40}
"#;
    for (name, text, known) in
        [("h.edn", edn.concat(), &["-2", "-3"][..]), ("h.json", etcd, &["5", "7"])]
    {
        std::fs::write(dir.path().join(name), text).expect("written");
        let output = run_in(dir.path(), &["check", "--details", name]);
        let said = String::from_utf8_lossy(&output.stdout).into_owned();
        assert_eq!(output.status.code(), Some(1), "{said}");
        let is_other = |c: char| !c.is_ascii_digit() && c != '-';
        let named = said.split("client ").skip(1).filter_map(|it| it.split(is_other).next());
        let named: BTreeSet<&str> = named.filter(|it| !it.is_empty()).collect();
        assert_eq!(named, known.iter().copied().collect(), "{said}");
        if name == "h.edn" {
            let said = said.replace('\u{a0}', " ");
            assert!(said.contains("get 2 ok") && !said.contains("failed"), "{said}");
        }
    }
}

#[test]
fn a_log_without_an_event_is_refused_whether_or_not_its_format_is_named() {
    let dir = tempfile::tempdir().expect("a directory");
    for (name, text, message) in [
        ("prose.log", "starting\n1 :read nil\n", "no line is an event"),
        ("map.edn", "{:process 0 :type :invoke :f :read :value nil}\n", "no line is an event"),
        ("blank.log", "\n \n", "only whitespace"),
        ("nothing.log", "", "the file is empty"),
    ] {
        std::fs::write(dir.path().join(name), text).expect("written");
        let zipped = zstd::encode_all(text.as_bytes(), 1).expect("memory");
        std::fs::write(dir.path().join(format!("{name}.zst")), zipped).expect("written");
        for name in [name.to_owned(), format!("{name}.zst")] {
            let named = run_in(dir.path(), &["check", "--format", "log", &name]);
            assert_said(&named, &format!("refused: {message}"), &name);
            if !name.starts_with("map") {
                let guessed = run_in(dir.path(), &["check", &name]);
                assert_said(&guessed, &format!("refused: {message}"), &name);
            }
        }
    }
    for format in ["edn", "tipocket", "etcd", "jsonl"] {
        let blank = run_in(dir.path(), &["check", "--format", format, "blank.log"]);
        assert_said(&blank, "refused: only whitespace", format);
    }
}

/// Returns a long valid history of our own format.
fn long_history() -> String {
    let mut lines = vec!["{\"format\":\"jepsen-tikv history\",\"version\":1}".to_owned()];
    for index in 0..4_000 {
        let kind = if index % 2 == 0 { "invoke" } else { "ok" };
        let put = index / 2;
        let (process, key) = (put % 3, put * 7 % 50);
        lines.push(format!(
            "{{\"index\":{index},\"time\":{index},\"process\":{process},\"type\":\"{kind}\",\"f\":\"put\",\"key\":\"{key}\",\"value\":\"{put}\"}}"
        ));
    }
    lines.join("\n") + "\n"
}

#[test]
fn damage_of_a_compressed_file_is_never_blamed_on_a_line_of_the_history() {
    let dir = tempfile::tempdir().expect("a directory");
    let text = long_history();
    let mut zstd = zstd::Encoder::new(Vec::new(), 3).expect("an encoder");
    zstd.include_checksum(true).expect("a checksum");
    zstd.write_all(text.as_bytes()).expect("memory");
    for (name, bytes) in [("gzip", gzip(text.as_bytes())), ("zstd", zstd.finish().expect("memory"))]
    {
        // One bit is wrong: in most places the bytes can be uncompressed all the same, to another
        // text.
        for part in 1..12 {
            let at = bytes.len() * part / 12;
            let mut damaged = bytes.clone();
            damaged[at] ^= 0x10;
            std::fs::write(dir.path().join("damaged"), &damaged).expect("written");
            let message = format!(
                "refused: cannot read the history: it is compressed with {name} and damaged"
            );
            let of = format!("{name} at {at}");
            assert_said(&run_in(dir.path(), &["check", "damaged"]), &message, &of);
            assert_said(&piped(dir.path(), &["check", "-"], &damaged), &message, &of);
        }
    }
}

#[test]
fn damaged_archives_are_malformed_and_large_times_are_no_verdict() {
    let dir = tempfile::tempdir().expect("a directory");
    let text = std::fs::read(imported().join("jsonl/large-times.jsonl")).expect("readable");
    let mut damaged = zstd::encode_all(text.as_slice(), 1).expect("memory");
    damaged[6..10].fill(0xff);
    std::fs::write(dir.path().join("damaged.zst"), damaged).expect("written");
    let output = run_in(dir.path(), &["check", "damaged.zst"]);
    let said = String::from_utf8_lossy(&output.stderr).into_owned();
    assert_eq!(output.status.code(), Some(MALFORMED), "{said}");
    assert_snapshot!("damaged_archive", excerpt::error(&said));
    let path = imported().join("jsonl/time-2-63.jsonl");
    for engine in ["auto", "search", "near-linear", "porcupine"] {
        let path = path.to_str().expect("UTF-8");
        let output = run_in(dir.path(), &["check", "--engine", engine, path]);
        assert_eq!(output.status.code(), Some(MALFORMED), "{engine}");
    }
    let path = imported().join("jsonl/large-times.jsonl");
    let path = path.to_str().expect("UTF-8");
    for engine in ["auto", "search", "near-linear", "porcupine"] {
        let arguments = ["check", "--engine", engine, "--counterexamples", ".", path];
        let output = run_in(dir.path(), &arguments);
        assert_eq!(output.status.code(), Some(1), "{engine}");
    }
}

/// Returns a history of thirty clients whose reads, or whose failed CAS, are all open at the same
/// time, followed by a read of this value.
fn many_observers(f: &str, last: u32) -> String {
    let mut lines = vec!["90\t:invoke\t:write\t0".to_owned(), "90\t:ok\t:write\t0".to_owned()];
    for kind in ["invoke", "done"] {
        for client in 0..30 {
            let (kind, value) = match (f, kind) {
                ("cas", "invoke") => ("invoke", format!("[{} 7]", 1 + client % 5)),
                ("cas", _) => ("fail", format!("[{} 7]", 1 + client % 5)),
                (_, "invoke") => ("invoke", "nil".to_owned()),
                _ => ("ok", "0".to_owned()),
            };
            lines.push(format!("{client}\t:{kind}\t:{f}\t{value}"));
        }
    }
    lines.extend(["91\t:invoke\t:read\tnil".to_owned(), format!("91\t:ok\t:read\t{last}")]);
    lines.join("\n") + "\n"
}

#[test]
fn every_engine_judges_many_observers_at_once() {
    let dir = tempfile::tempdir().expect("a directory");
    for f in ["cas", "read"] {
        for (last, code) in [(0, 0), (5, 1)] {
            std::fs::write(dir.path().join("h.log"), many_observers(f, last)).expect("written");
            for engine in ["auto", "search", "porcupine"] {
                let judged = run_in(dir.path(), &["check", "--engine", engine, "h.log"]);
                let said = String::from_utf8_lossy(&judged.stdout).into_owned();
                assert_eq!(judged.status.code(), Some(code), "{engine}, {f}, {last}: {said}");
            }
        }
    }
}

#[test]
fn an_engine_that_cannot_decide_says_why() {
    let mut transcript = Transcript::new();
    // Two writes of one value are open at the same time, so time does not tell them apart.
    let mut lines: Vec<String> = Vec::new();
    for kind in ["invoke", "ok"] {
        lines.extend((0..4).map(|client| format!("{client}\t:{kind}\t:write\t{}", client % 2)));
        if kind == "invoke" {
            let reads =
                [1, 0, 1].map(|seen| format!("9\t:invoke\t:read\tnil\n9\t:ok\t:read\t{seen}"));
            lines.extend(reads);
        }
    }
    transcript.write("h.log", lines.join("\n") + "\n");
    transcript.run("check --engine near-linear h.log", 2);
    transcript.run("check --engine porcupine --budget 1 h.log", 2);
    assert_snapshot!(transcript);
}

/// Returns the advice of a judgement that gave up, without the program's name.
fn advice(said: &str) -> Vec<String> {
    let begin = said.find("do       jepsen-tikv ").unwrap_or_else(|| panic!("no advice: {said}"));
    let lines: Vec<&str> = said[begin..].lines().collect();
    let is_more = |line: &&&str| line.starts_with("         ");
    let more = lines[1..].iter().take_while(is_more).map(|line| line.trim());
    let words: Vec<&str> = std::iter::once(lines[0]).chain(more).collect();
    words.join(" ").split_whitespace().skip(2).map(str::to_owned).collect()
}

#[test]
fn a_spent_budget_is_told_in_a_sentence_and_the_advice_decides() {
    let dir = tempfile::tempdir().expect("a directory");
    std::fs::write(dir.path().join("h.edn"), hard_history()).expect("written");
    let steps = "reached its limit of 3 steps without a result";
    let bytes = "reached its limit of 100 bytes of memory without a result";
    for (engine, flags, why, more) in [
        ("auto", &["--budget", "3"][..], steps, &["--budget 500000000"][..]),
        ("search", &["--budget=3"], steps, &["--budget 500000000"]),
        ("porcupine", &["--budget", "3"], steps, &["--budget 500000000"]),
        (
            "auto",
            &["--budget-bytes", "100"],
            bytes,
            &["--budget 500000000", "--budget-bytes 4294967296"],
        ),
        ("porcupine", &["--budget-bytes=100"], bytes, &["--budget-bytes 4294967296"]),
        (
            "search",
            &["--budget=999999999999", "--budget-bytes=100"],
            bytes,
            &["--budget 1000000000000"],
        ),
        (
            "search",
            &["--budget=1000000000000", "--budget-bytes=100"],
            bytes,
            &["--budget=1000000000000", "--budget-bytes 4294967296"],
        ),
    ] {
        let given = [&["check", "--engine", engine], flags, &["h.edn"]].concat();
        let judged = run_in(dir.path(), &given);
        let said = String::from_utf8_lossy(&judged.stdout).into_owned();
        assert_eq!(judged.status.code(), Some(2), "{given:?}: {said}");
        let reported = said.split_whitespace().collect::<Vec<_>>().join(" ");
        assert!(reported.contains(why), "{given:?}: {said}");
        let advice = advice(&said);
        let message = advice.join(" ");
        assert!(more.iter().all(|flag| message.contains(flag)), "{given:?}: {message}");
        assert!(!message.contains("--budget 3 ") && !message.contains("bytes=100"), "{message}");
        assert!(!message.contains("bytes 100 "), "{message}");
        let advice: Vec<&str> = advice.iter().map(String::as_str).collect();
        let again = run_in(dir.path(), &advice);
        let said = String::from_utf8_lossy(&again.stdout).into_owned();
        assert_eq!(again.status.code(), Some(0), "{advice:?}: {said}");
    }
    let json = run_in(dir.path(), &["check", "--budget", "3", "--json", "h.edn"]);
    let json: serde_json::Value = serde_json::from_slice(&json.stdout).expect("JSON");
    assert_eq!(json["checked"]["keys"][0]["undecided"]["steps"], 3, "{json}");
    assert!(json["reasons"][0].as_str().is_some_and(|it| it.contains(steps)), "{json}");
}

#[test]
#[ignore = "long: a large search"]
fn a_counterexample_that_may_be_larger_than_minimal_says_so() {
    let dir = tempfile::tempdir().expect("a directory");
    let shape = |operations, unknown, seed| Shape {
        operations,
        clients: 4,
        unknown,
        values: 5,
        stale: Stale::End,
        seed,
    };
    let note = "this counterexample may not be minimal";
    for (shape, may_be_smaller) in [(shape(300, 10, 7), true), (shape(60, 0, 1), false)] {
        let file = std::fs::File::create(dir.path().join("h.jsonl")).expect("made");
        let mut writer =
            histories::jsonl::Writer::new(file, &histories::Header::default()).expect("a header");
        for event in &simulated(&shape) {
            writer.write(event).expect("written");
        }
        writer.finish().expect("written");
        let arguments = ["check", "--budget", "60000", "--counterexamples", ".", "h.jsonl"];
        let output = run_in(dir.path(), &arguments);
        let said = String::from_utf8_lossy(&output.stdout).into_owned();
        assert_eq!(output.status.code(), Some(1), "{said}");
        assert_eq!(said.contains(note), may_be_smaller, "{said}");
        let found = std::fs::read_to_string(dir.path().join("counterexample-r.jsonl"));
        let found = found.expect("written");
        let header = found.lines().next().expect("a header");
        assert_eq!(header.contains("\"may-be-smaller\":true"), may_be_smaller, "{header}");
    }
}

/// Returns a valid history that needs a search: writes of two values overlap, and reads see both in
/// turn.
fn hard_history() -> String {
    let mut lines = Vec::new();
    let mut event = |process: u32, kind: &str, f: &str, value: &str| {
        lines.push(format!("{{:process {process}, :type :{kind}, :f :{f}, :value {value}}}"));
    };
    for kind in ["invoke", "ok"] {
        for process in 0..8 {
            event(process, kind, "write", &(process % 2).to_string());
        }
        if kind == "invoke" {
            for seen in [0, 1, 0, 1, 0] {
                event(9, "invoke", "read", "nil");
                event(9, "ok", "read", &seen.to_string());
            }
        }
    }
    lines.join("\n") + "\n"
}

#[test]
fn what_tested_nothing_is_unknown_in_every_format() {
    let header = "{\"format\":\"jepsen-tikv history\",\"version\":1}\n";
    let put = |kind: &str, index: u32| {
        format!(
            "{{\"index\":{index},\"time\":{index},\"process\":0,\"type\":\"{kind}\",\"f\":\"put\",\"key\":\"k\",\"value\":\"1\"}}\n"
        )
    };
    let edn = |kind: &str| {
        let operation =
            |kind: &str| format!("{{:type :{kind}, :f :write, :value 1, :process 0}}\n");
        [operation("invoke"), operation(kind)].concat()
    };
    let log =
        "INFO  jepsen.util - 0\t:invoke\t:write\t1\nINFO  jepsen.util - 0\t:fail\t:write\t1\n";
    let none = "why?     the history has no operations";
    let failed = "why?     no operation succeeded";
    let dir = tempfile::tempdir().expect("a directory");
    for (name, text, why) in [
        ("empty.jsonl", header.to_owned(), none),
        ("failed.jsonl", [header, &put("invoke", 0), &put("fail", 1)].concat(), failed),
        ("unknown.jsonl", [header, &put("invoke", 0), &put("info", 1)].concat(), failed),
        ("open.jsonl", [header, &put("invoke", 0)].concat(), failed),
        ("empty.edn", "[]\n".to_owned(), none),
        ("failed.edn", edn("fail"), failed),
        ("unknown.edn", edn("info"), failed),
        ("failed.log", log.to_owned(), failed),
        ("operations.json", "[]\n".to_owned(), none),
    ] {
        std::fs::write(dir.path().join(name), &text).expect("written");
        let packed = zstd::encode_all(text.as_bytes(), 1).expect("memory");
        std::fs::write(dir.path().join(format!("{name}.zst")), packed).expect("written");
        for name in [name.to_owned(), format!("{name}.zst")] {
            let output = run_in(dir.path(), &["check", &name]);
            let said = String::from_utf8_lossy(&output.stdout).into_owned();
            assert_eq!(output.status.code(), Some(code_of("unknown")), "{name}: {said}");
            assert!(said.contains(why) && !said.contains("\nVALID"), "{name}: {said}");
        }
    }
    std::fs::write(dir.path().join("nothing"), "").expect("written");
    let output = run_in(dir.path(), &["check", "nothing"]);
    assert_eq!(output.status.code(), Some(MALFORMED), "{output:?}");
}
