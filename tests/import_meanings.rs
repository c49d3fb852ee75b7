//! What `check` takes an imported file to mean where the file does not state it, the flags that
//! settle that, and the explanations of its verdicts. Each case is a history beside its result.

use crate::place::tester;
use std::{fmt::Write, path::Path};

const MALFORMED: i32 = 65;

/// Checks a text. The output has no line breaks.
#[track_caller]
pub fn check(text: &str, flags: &str, code: i32) -> String {
    let file = tempfile::NamedTempFile::new().expect("a file");
    std::fs::write(file.path(), text).expect("written");
    let mut command = tester();
    let output = command.arg("check").args(flags.split_whitespace()).arg(file.path()).output();
    let output = output.expect("the binary runs");
    let [out, err] = [&output.stdout, &output.stderr].map(|it| String::from_utf8_lossy(it));
    assert_eq!(output.status.code(), Some(code), "{flags}\n{out}{err}");
    assert!(out.lines().all(|line| line.chars().count() <= 100), "{out}");
    format!("{out}{err}").split_whitespace().collect::<Vec<_>>().join(" ")
}

#[track_caller]
pub fn assert_reports(text: &str, flags: &str, code: i32, words: &str) {
    let said = check(text, flags, code);
    assert!(said.contains(words), "{said}");
}

fn corpus(name: &str) -> String {
    let folder = Path::new(env!("CARGO_MANIFEST_DIR")).join("histories/imported");
    std::fs::read_to_string(folder.join(name)).expect("readable")
}

/// EDN from events such as `0 ok write 1 @20`, separated by semicolons.
pub fn edn(events: &str) -> String {
    events.split(';').fold(String::new(), |mut text, event| {
        let (event, time) = event.trim().split_once(" @").unwrap_or((event.trim(), "nil"));
        let [process, kind, f, value] = event.splitn(4, ' ').collect::<Vec<_>>()[..] else {
            panic!("not an event: {event}")
        };
        let fields = format!(":process {process} :type :{kind} :f :{f} :value {value}");
        writeln!(text, "{{{fields} :time {time}}}").expect("memory");
        text
    })
}

/// Transactions that do not overlap, such as `0 [:w :x 1]`, separated by semicolons.
pub fn serial(transactions: &str) -> String {
    let pair = |txn: &str| {
        let (process, steps) = txn.trim().split_once(' ').expect("a process");
        edn(&format!("{process} invoke txn [{steps}]; {process} ok txn [{steps}]"))
    };
    transactions.split(';').map(pair).collect()
}

#[test]
fn times_decide_and_the_summary_says_so() {
    let stale = corpus("order/times-against-lines-stale.edn");
    assert_reports(&stale, "", 1, "disagrees with the order of lines (first on line 5)");
    check(&stale, "--order lines", 0);
    check(&stale.replace("000000}", ".5}"), "", 1);
    check(&stale.replace(":time ", ":time \"").replace('}', "\"}"), "", 1);
    check(&stale.replace(", :type", ".0, :type"), "", 1);
    check(&corpus("order/times-against-lines-valid.edn"), "--order lines", 1);
    assert_reports(&stale.replace(", :time 9000000", ""), "", MALFORMED, "--order lines");
    let backwards = edn("0 invoke write 1 @5; 0 ok write 1 @4");
    assert_reports(&backwards, "", MALFORMED, "before that of the client's previous event");
    let ties = edn("0 invoke write 1 @1; 0 ok write 1 @2; 0 invoke write 2 @3; 0 ok write 2 @4; \
                    1 invoke read nil @4; 1 ok read 1 @5");
    assert_reports(&ties, "", 1, "--order times treats them as concurrent");
    check(&ties, "--order times", 0);
}

#[test]
fn a_client_s_own_order_holds_among_equal_times() {
    let own = "0 invoke write 1 @10; 0 ok write 1 @20; 0 invoke write 2 @20; 0 ok write 2 @30; \
               0 invoke read nil @30; 0 ok read 1 @40; 1 invoke read nil @15; 1 ok read 1 @25";
    check(&edn(own), "", 1);
    let tied = "0 invoke write 1 @0; 0 ok write 1 @5; 0 invoke read nil @10; 0 ok read 1 @20; \
                0 invoke read nil @20; 0 ok read 1 @30; 1 invoke write 2 @15; 1 ok write 2 @20";
    assert_reports(&edn(tied), "", MALFORMED, "events with equal times");
    check(&edn(tied), "--order times", 0);
}

#[test]
fn times_that_disagree_late_in_a_long_file_decide_too() {
    let write =
        |n: u32| edn(&format!("0 invoke write {n} @{}; 0 ok write {n} @{}", 10 * n, 10 * n + 1));
    let writes: String = (1..3_000).map(write).collect();
    let read = |n: u32| writes.clone() + &edn(&format!("1 invoke read nil @73; 1 ok read {n} @74"));
    check(&read(7), "", 0);
    check(&read(2_999), "", 1);
}

/// Two clients' logs, one after the other. The read is stale if it returns 1.
fn concatenated(read: u32) -> String {
    edn(&format!(
        "0 invoke write 1 @1; 0 ok write 1 @2; 0 invoke read nil @7; 0 ok read {read} @8; \
         1 invoke write 2 @3; 1 ok write 2 @4"
    ))
}

#[test]
fn times_count_under_other_names_and_as_dates() {
    for (read, code) in [(2, 0), (1, 1)] {
        for name in [":timestamp ", ":time-ms ", ":ts "] {
            check(&concatenated(read).replace(":time ", name), "", code);
        }
        for (before, after) in
            [("#inst \"2024-01-01T00:00:0", "Z\"}"), ("\"2024-01-01 00:00:0", "\"}")]
        {
            let dated = concatenated(read).replace(":time ", &format!(":time {before}"));
            check(&dated.replace('}', after), "", code);
        }
        let whole = |(process, f, value, start): (u32, &str, u32, u32)| {
            let fields = format!(r#""process":{process},"type":"ok","f":"{f}","value":{value}"#);
            format!(r#"{{{fields},"start":{start},"end":{}}}"#, start + 1)
        };
        let lines = [(0, "write", 1, 1), (0, "read", read, 7), (1, "write", 2, 3)].map(whole);
        check(&lines.join("\n"), "", code);
    }
}

#[test]
fn lines_are_not_real_time_if_an_index_or_a_log_says_otherwise() {
    let indexed = concatenated(1).replace(":time", ":index");
    assert_reports(&indexed, "", MALFORMED, "line 5: the :index is before that of an earlier line");
    check(&indexed, "--order lines", 0);
    let log = |write_ms: u32| {
        let line = |ms: u32, event: &str| {
            format!(
                "INFO [2024-01-01 00:00:0{},{:03}] jepsen worker 1 - jepsen.util {event}\n",
                ms / 1_000,
                ms % 1_000
            )
        };
        line(3_000, "1\t:invoke\t:read\tnil")
            + &line(write_ms, "0\t:invoke\t:write\t1")
            + &line(3_001, "1\t:ok\t:read\t1")
    };
    check(&log(2_990), "", 0);
    assert_reports(&log(1_000), "", MALFORMED, "the timestamp is before that of an earlier line");
    let untimed = concatenated(2).replace(":time", ":other");
    assert_reports(&untimed, "", 1, "if these are separate logs, pass --order sessions");
    check(&untimed, "--order sessions", 0);
}

#[test]
fn sessions_keep_their_order_without_real_time() {
    let listed = corpus("order/sessions-without-invocations.edn");
    assert_reports(&listed, "", 0, "only each client's own order is known");
    check(&listed, "--order lines", 1);
    check(&(listed + &edn("0 ok txn [[:r :a 1]]")), "--order sessions", 1);
    let registers = "0 ok write 1; 0 ok write 2; 1 ok write 3; 1 ok read 1";
    check(&edn(registers), "", 0);
    check(&edn(&format!("{registers}; 1 ok read 2; 1 ok read 1")), "", 1);
    let own = serial("0 [:w :a 1]; 0 [:r :a nil]");
    check(&own, "--real-time=false", 1);
    check(&own, "--real-time=false --session-order=false", 0);
    check(&serial("0 [:w :a 1]; 1 [:r :a nil]"), "--real-time=false", 0);
}

#[test]
fn a_flag_settles_reads_of_nil() {
    let lost = corpus("json/json-null-after-write.jsonl");
    check(&lost, "--nil-reads unchecked", 2);
    let as_knossos = lost.replace("\"get\"", "\"read\"").replace("\"key\": \"pear\", ", "");
    assert_reports(&as_knossos, "", MALFORMED, "--nil-reads absent");
    check(&as_knossos, "--nil-reads absent", 1);
    let lost = edn("0 invoke write 1; 0 ok write 1; 0 invoke read nil; 0 ok read nil");
    assert_reports(&lost, "", MALFORMED, "--nil-reads absent");
    check(&lost, "--nil-reads absent", 1);
    assert_reports(&lost, "--nil-reads unchecked", 2, "nothing was read");
    assert_reports(&serial("0 [:w :a 1]; 0 [:r :a]"), "", MALFORMED, "without a result");
    check(&serial("0 [:write :a 1]; 0 [:read :a 1]; 0 [:read :a]"), "", 1);
}

#[test]
fn a_verdict_that_rests_on_a_failed_cas_names_the_flag() {
    let events = "0 invoke write 7; 0 ok write 7; 1 invoke cas [7 8]; 1 fail cas [7 8]; \
                  2 invoke read nil; 2 ok read 7";
    let log = |events: &str| {
        let line = |event: &str| format!("INFO  jepsen.util - {}\n", event.replacen(' ', "\t", 3));
        let lines: String = events.split("; ").map(line).collect();
        lines.replace('\t', "\t:").replace(":[", "[").replace(":7", "7").replace(":nil", "nil")
    };
    assert_reports(&log(events), "", 1, "--failed-cas unchecked ignores it");
    let folder = tempfile::tempdir().expect("a folder");
    std::fs::write(folder.path().join("cas.log"), log(events)).expect("written");
    for arguments in ["report --list cas.log", "minimize cas.log --output minimal.jsonl"] {
        let output = tester().args(arguments.split(' ')).current_dir(&folder).output();
        let notes = String::from_utf8(output.expect("the binary runs").stderr).expect("text");
        assert!(notes.contains("--failed-cas"), "{arguments}: {notes}");
    }
    check(&log(events), "--failed-cas unchecked", 0);
    assert!(!check(&log(events), "--failed-cas mismatch", 1).contains("as Knossos does"));
    check(&edn(events), "", 0);
    check(&edn(events), "--failed-cas mismatch", 1);
    let lost = events.replace("[7 8]", "[6 8]").replace("read 7", "read nil");
    assert!(!check(&log(&lost), "", 1).contains("--failed-cas"));
}

#[test]
fn a_verdict_holds_for_both_meanings_of_nil() {
    let read = |value: &str| edn(&format!("0 invoke read nil; 0 ok read {value}"));
    let write = |value: &str| edn(&format!("0 invoke write {value}; 0 ok write {value}"));
    let valid = read("nil") + &write("1") + &read("1");
    check(&valid, "", 0);
    let vanished = valid + &read("nil");
    assert_reports(&vanished, "", MALFORMED, "a read of nil decides");
    check(&vanished, "--nil-reads unchecked", 0);
    assert_reports(&(vanished + &write("2") + &read("1")), "", 1, "stale read");
    assert_reports(&(read("nil") + &write("1")), "", 2, "--nil-reads absent");
    check(&(read("nil") + &write("1")), "--nil-reads absent", 0);
    assert_reports(&write("1"), "", 2, "nothing was read");
    let by_session = edn("0 ok write 1; 0 ok read 1; 0 ok read nil; 1 ok write 2; 1 ok read 2");
    assert_reports(&by_session, "", MALFORMED, "a read of nil decides");
}

#[test]
fn a_read_may_name_its_key_when_it_completes() {
    let valid = corpus("independent/bare-nil.edn");
    check(&valid, "--independent", 0);
    check(&valid, "--independent=false", 1);
    let overlapping = "3 invoke read nil; 0 invoke write [:a 3]; 0 ok write [:a 3]; \
                       3 ok read [:a 1]; 4 invoke read nil; 4 fail read nil";
    let valid = valid + &edn(overlapping);
    check(&valid, "--independent", 0);
    let stale = valid + &edn("3 invoke read nil; 3 ok read [:a 1]");
    assert_reports(&stale, "--independent", 1, "line 1, line 8, line 13");
}

#[test]
fn a_cas_counts_as_swapped_only_if_nothing_denies_it() {
    let cas = |result: &str| corpus("edn/cas-answered-false.edn").replace("false", result);
    for result in ["6", "[7 8 false]", "{:swapped false}", "[7 8], :swapped? false"] {
        check(&cas(result), "", MALFORMED);
    }
    check(&cas("true"), "", 1);
}

#[test]
fn a_log_s_value_extends_to_the_end_of_its_column() {
    let stale = corpus("jepsen-text/log-value-with-space.log");
    assert_reports(&stale.replace('\t', " "), "", 1, "read note 1,");
    check(&stale.replace(":read\tnote 1", ":read\tnote 2\ta remark"), "", 0);
    let remark = "w :invoke :write 1\nw :ok :write 1\nr :invoke :read nil\nr :ok :read 1";
    check(&format!("{remark}\n"), "", 0);
    assert_reports(&format!("{remark} (2 ms)\n"), "", MALFORMED, "quote the value");
}

#[test]
fn comments_and_markers_may_come_first() {
    let (json, edn) = (corpus("json/named-clients.jsonl"), corpus("edn/tagged.edn"));
    for first in [
        "# a test",
        "=== a test ===",
        "// a test",
        "{\"test\": \"a\"}",
        "{\"type\": \"start\"}\n#go",
    ] {
        check(&format!("{first}\n{json}"), "", 0);
    }
    check(&format!("# a test\n{edn}"), "", 0);
    check(&format!("---- a test\r\n{edn}"), "", 0);
    check(&format!("=== a test ===\n{edn}\n=== the end ==="), "", 0);
    check(&format!("{json}*** the end ***\n"), "", 0);
    check(&format!("{{:name \"a\"}}\n{}", serial(":w [:w :a 1]")), "", 0);
    let unknown = r#"{"process": "w1", "type": "invoke", "f": "swap", "value": 2}"#;
    assert_reports(&format!("{json}{unknown}\n"), "", MALFORMED, "unknown operation");
}

#[test]
fn repeated_values_of_transactions_are_decided() {
    let writes = "0 [:w :a 1]; 0 [:w :a 2]; 0 [:w :a 1]; 0 [:w :a 3]";
    assert_reports(&serial(&format!("{writes}; 1 [:r :a 1]")), "", 1, "stale read");
    check(&serial(&format!("{writes}; 1 [:r :a 1]")), "--real-time=false", 0);
    check(&serial(&format!("{writes}; 0 [:r :a 1]")), "--real-time=false", 1);
    let own = serial("0 [:append :a 1]; 0 [:append :a 2]; 0 [:r :a [1]]");
    assert_reports(&own, "--real-time=false", 1, "─[session order]→");
    check(&serial("0 [:w :a 1]; 0 [:w :a nil]; 1 [:r :a nil]"), "", 0);
    let appends = "0 [:append :a 1]; 0 [:append :a 1]";
    check(&serial(&format!("{appends}; 1 [:r :a [1 1]]")), "", 0);
    check(&serial(&format!("{appends}; 1 [:r :a [1]]")), "", 1);
}

#[test]
fn a_violation_is_named_after_the_order_that_was_checked() {
    let reads_the_future = serial("0 [:r :a [1]]; 0 [:append :a 1]");
    assert_reports(&reads_the_future, "", 1, "real-time order violation");
    let said = check(&reads_the_future, "--real-time=false --details", 1);
    assert!(!said.contains("─[real time]→"), "{said}");
    assert!(
        said.contains("session order violation") && !said.contains("real-time order"),
        "{said}"
    );
}

#[test]
fn the_report_of_a_transaction_anomaly_begins_with_its_picture() {
    let runs = tempfile::tempdir().expect("a directory");
    let flags = "simulate --workload bank --txn-mode optimistic --nemesis abandon-transaction \
                 --nemesis-interval 1 --stores 3 --concurrency 8 --time 10 --seed 2 \
                 --defect rollback-commits";
    let mut command = tester();
    let output = command.args(flags.split(' ')).current_dir(runs.path()).output().expect("it runs");
    assert_eq!(output.status.code(), Some(1), "{output:?}");
    let page =
        std::fs::read_to_string(runs.path().join("runs/latest/report.html")).expect("a page");
    let (_, body) = page.split_once("<main").expect("a body");
    let (above, _) = body.split_once("</section>").expect("the verdict");
    let unfolded: String =
        above.split("<details").map(|it| it.rsplit("</details>").next().unwrap_or(it)).collect();
    assert!(unfolded.contains("What went wrong") && !unfolded.contains("<dt>"), "{unfolded}");
}

#[test]
fn explanations_show_what_the_file_has() {
    for (name, code, words) in [
        ("stale-in-a-partition", 1, "the nemesis ran start ([:isolated"),
        ("stale-list", 1, "T2 saw :k = [1] and missed 2"),
        ("read-of-the-future", 1, "client 0 ├ T1: read :p → 5 ┤ ✗"),
        (
            "number-for-string",
            1,
            r#"read 12, but no client wrote that value to this key; client 0 wrote "12""#,
        ),
        ("write-skew", 0, "write skew (G2-item) occurred, which is allowed"),
    ] {
        let text = corpus(&format!("explained/{name}.edn"));
        assert_reports(&text, "", code, words);
        check(&text, "--details", code);
    }
    let aborted = edn(":w invoke txn [[:w :a 1]]; :w fail txn [[:w :a 1]] :error :conflict");
    let said = check(&(aborted + &serial(":r [:r :a 1]")), "", 1);
    assert!(said.contains("its error was: :conflict"), "{said}");
    assert!(said.contains("client 0 is w, client 1 is r"), "{said}");
}
