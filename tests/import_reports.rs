//! What `check` reports on other projects' histories, and how it rejects those beyond its limits.

use crate::place::{BINARY, wrapper};
use std::{io::Write, path::Path};

const MALFORMED: i32 = 65;

/// The exit code and the output of `check` with 4 GiB of address space, without line breaks.
fn check(flags: &[&str], file: &Path) -> (i32, String) {
    let output = wrapper("sh")
        .args(["-c", "ulimit -v ${LIMIT:-4194304} && exec \"$@\"", "sh"])
        .args([BINARY, "check", "--threads", "2"])
        .envs(flags.iter().filter_map(|it| it.strip_prefix("ulimit=")).map(|it| ("LIMIT", it)))
        .args(flags.iter().filter(|it| !it.starts_with("ulimit=")))
        .arg(file)
        .output()
        .expect("the binary runs");
    let text = String::from_utf8_lossy(&[output.stdout, output.stderr].concat()).into_owned();
    (output.status.code().unwrap_or(-1), text.split_whitespace().collect::<Vec<_>>().join(" "))
}

fn check_corpus(flags: &[&str], name: &str) -> (i32, String) {
    check(flags, &Path::new(env!("CARGO_MANIFEST_DIR")).join("histories/imported").join(name))
}

/// Checks a compressed file that repeats each part so many times.
fn check_parts(flags: &[&str], parts: &[(&str, usize)]) -> (i32, String) {
    let mut file = tempfile::NamedTempFile::new().expect("a file");
    for (text, times) in parts {
        let per_frame = ((1 << 20) / text.len()).clamp(1, *times);
        let frame = zstd::encode_all(text.repeat(per_frame).as_bytes(), 1).expect("memory");
        file.write_all(&frame.repeat(times.div_ceil(per_frame))).expect("written");
    }
    check(flags, file.path())
}

fn operation(f: &str, request: &str, response: &str) -> String {
    let event = |kind, value| format!("{{:process 0, :type :{kind}, :f :{f}, :value {value}}}\n");
    event("invoke", request) + &event("ok", response)
}

#[track_caller]
fn assert_reports((code, text): (i32, String), expected: i32, words: &str) {
    assert!(code == expected && text.contains(words), "exit code {code}: {text}");
}

#[test]
fn a_stale_read_of_a_repeated_value_is_called_stale_and_has_no_invented_times() {
    let (code, text) = check_corpus(&["--details"], "edn/stale-with-repeated-values.edn");
    assert!(!text.contains("0.0") && !text.contains("a state that depends on"), "{text}");
    assert_reports((code, text), 1, "INVALID stale read on 1 key");
}

#[test]
fn write_skew_and_unchecked_reads_are_noted() {
    for name in ["elle/write-skew-of-unread-appends.edn", "elle/write-skew-of-blind-writes.edn"] {
        for flag in ["--real-time=true", "--real-time=false"] {
            assert_reports(check_corpus(&[flag, "--details"], name), 0, "write skew (G2-item)");
        }
    }
    let text = operation("write", "1", "1")
        + &operation("read", "nil", "1")
        + &operation("read", "nil", "nil");
    let unchecked = || check_parts(&["--nil-reads", "unchecked"], &[(&text, 1)]);
    assert_reports(unchecked(), 0, "VALID 2 operations on 1 key");
    assert_reports(unchecked(), 0, "not checked: 1 read of nil");
    let only_nil = operation("read", "nil", "nil");
    assert_reports(check_parts(&[], &[(&only_nil, 2)]), 2, "reads of nil assert nothing");
}

#[test]
fn a_register_of_a_transaction_can_hold_a_vector() {
    let write = operation("txn", "[[:w :x [1 2]]]", "[[:w :x [1 2]]]");
    let read = |seen: &str| write.clone() + &operation("txn", "[[:r :x nil]]", seen);
    assert_reports(check_parts(&[], &[(&read("[[:r :x [1 2]]]"), 1)]), 0, "VALID");
    assert_reports(check_parts(&[], &[(&read("[[:r :x [2 1]]]"), 1)]), 1, "INVALID");
}

#[test]
fn transactions_start_from_the_initial_value() {
    let write = operation("txn", "[[:r 1 nil] [:w 1 5]]", "[[:r 1 0] [:w 1 5]]");
    let read = |seen: &str| write.clone() + &operation("txn", "[[:r 1] [:r 2]]", seen);
    let check = |text: &str| check_parts(&["--initial", "0"], &[(text, 1)]);
    assert_reports(check(&read("[[:r 1 5] [:r 2 0]]")), 0, "VALID");
    assert_reports(check(&read("[[:r 1 0] [:r 2 0]]")), 1, "is the initial value 0");
    assert_reports(check(&read("[[:r 1 5] [:r 2 nil]]")), 1, "2 = nil");
    let append = operation("txn", "[[:append 1 5]]", "[[:append 1 5]]");
    assert_reports(check(&append), MALFORMED, "not to the step append");
}

#[test]
fn a_search_that_runs_out_says_what_is_ruled_out_and_what_to_try() {
    // The write that is acknowledged last came first, which only a search finds out.
    let event = |process: u32, kind: &str, steps: &str| {
        format!("{{:process {process}, :type :{kind}, :f :txn, :value [{steps}]}}\n")
    };
    let writes = [(1, "invoke"), (2, "invoke"), (1, "ok"), (2, "ok")];
    let writes = writes.map(|(process, kind)| event(process, kind, &format!("[:w :x {process}]")));
    let text = writes.concat() + &operation("txn", "[[:r :x]]", "[[:r :x 1]]");
    assert_reports(check_parts(&[], &[(&text, 1)]), 0, "VALID");
    for (flag, advice) in
        [("--budget", "--budget 500000000"), ("--budget-bytes", "--budget-bytes 4294967296")]
    {
        let report = check_parts(&[flag, "1"], &[(&text, 1)]);
        assert!(report.1.contains("ruled out: internal, phantom"), "{report:?}");
        assert_reports(report, 2, advice);
    }
}

#[test]
fn an_error_quotes_little_and_names_both_keys() {
    let header = "{\"format\":\"jepsen-tikv history\",\"version\":2}\n";
    let long = "7 ".repeat(8_000);
    for text in [
        format!("{{:process 0, :latencies [{long}]}}"),
        operation("txn", &format!("[[{long}]]"), "nil"),
        format!("{header}{{\"index\":\"{long}\"}}\n"),
    ] {
        let (code, text) = check_parts(&[], &[(&text, 1)]);
        assert!(code == MALFORMED && text.len() < 450, "{code}: {text}");
    }
    let get = |index: u32, kind: &str, key: &str| {
        format!(
            r#"{{"index":{index},"time":1,"process":0,"type":"{kind}","f":"get","key":"{key}","value":null}}"#
        ) + "\n"
    };
    let text = [header, &get(0, "invoke", "a"), &get(1, "ok", "b")].concat();
    let both = r#"completes get of "b", but its open operation is get of "a""#;
    assert_reports(check_parts(&[], &[(&text, 1)]), MALFORMED, both);
}

#[test]
fn a_late_read_with_a_key_is_not_checked_as_one_register() {
    let parts =
        [(&*operation("read", "nil", "1"), 5_000), (&operation("read", "[1 nil]", "[1 1]"), 1)];
    assert_reports(check_parts(&[], &parts), MALFORMED, "line 10001: a read has the argument");
}

#[test]
#[ignore = "long: gigabytes of input"]
fn files_beyond_a_limit_are_rejected_with_its_name() {
    let header = "{\"format\":\"jepsen-tikv history\",\"version\":2}\n";
    let batch = r#"{"index":0,"time":1,"process":0,"type":"invoke","f":"batch-get","value":["#;
    let (write, log) = (operation("write", "1", "1"), "0\t:invoke\t:read\tnil\n");
    let open = "{:process 0, :type :invoke, :f :write, :value [";
    for (parts, limit) in [
        (vec![(header, 1), ("\n", 4 << 30)], "line 2: a line, an event or the gap"),
        (vec![(&*write, 1), ("\n", 4 << 30)], "event size limit"),
        (vec![(log, 1), ("\n", 4 << 30)], "event size limit"),
        (vec![(header, 1), (batch, 1), ("\"a\",", 75 << 20), ("\"a\"]}\n", 1)], "event size limit"),
        (vec![(header, 1), (batch, 1), ("\"a\",", 5 << 20), ("\"a\"]}\n", 1)], "element limit"),
        (vec![(open, 1), ("1 ", 50 << 20), ("]}", 1)], "element limit"),
    ] {
        assert_reports(check_parts(&[], &parts), MALFORMED, limit);
    }
    let transaction = operation("txn", "[[:r 1]]", "[[:r 1 nil]]");
    let endless = check_parts(&["ulimit=1048576"], &[(&transaction, 100_000_000)]);
    assert_reports(endless, MALFORMED, "the memory limit");
    let calls = write + &operation("read", "nil", "1");
    let ignored =
        [("{:process 1, :type :info, :debug [", 1), ("1 ", 50 << 20), ("]}", 1), (&calls, 1)];
    assert_reports(check_parts(&[], &ignored), 0, "VALID");
}
