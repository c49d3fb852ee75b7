//! What `check` claims and advises about an imported file: a headline claims only what was checked,
//! and advice does not lead to a false verdict.

use crate::{
    import_meanings::{assert_reports, check, edn, serial},
    place::tester,
};
use serde_json::{Value, json};

const MALFORMED: i32 = 65;

#[track_caller]
fn assert_omits(text: &str, flags: &str, code: i32, words: &str) {
    let said = check(text, flags, code);
    assert!(!said.contains(words), "{said}");
}

/// A text log from events such as `20 0 ok write 1`, which begin with the logger's second.
fn log(events: &str) -> String {
    let line = |event: &str| {
        let words: Vec<&str> = event.split_whitespace().collect();
        let [second, process, kind, f, value] = words[..] else { panic!("not an event: {event}") };
        format!(
            "INFO [2024-01-01 00:00:{second},000] jepsen.util {process}\t:{kind}\t:{f}\t{value}\n"
        )
    };
    events.split(';').map(line).collect()
}

/// Serial puts of one etcd key, each with its lease, its expected revision and its own revision.
fn etcd(puts: &[(u32, Option<u32>, u32)]) -> String {
    let line = |(at, (lease, expected, revision)): (u32, &(u32, Option<u32>, u32))| {
        let put = json!({"Key": "k", "Value": {"Value": at.to_string()}, "LeaseID": lease});
        let conditions = expected.map(|it| json!([{"Key": "k", "ExpectedRevision": it}]));
        let operations = json!([{"Type": "put-operation", "Put": put}]);
        let txn = json!({"Conditions": conditions, "OperationsOnSuccess": operations});
        let record = json!({
            "ClientId": at, "Input": {"Type": "txn", "Txn": txn}, "Call": 10 * at,
            "Output": {"Txn": {"Results": [{}]}, "Revision": revision}, "Return": 10 * at + 5,
        });
        record.to_string() + "\n"
    };
    (1..).zip(puts).map(line).collect()
}

#[test]
fn etcd_is_checked_by_its_revisions_or_the_headline_says_what_is_left_out() {
    let second =
        |expected, revision| etcd(&[(0, None, 2), (0, Some(2), 3), (0, expected, revision)]);
    assert_omits(&second(Some(3), 4), "", 0, "not checked");
    assert_reports(&second(Some(2), 4), "", 1, "INVALID 1 response is impossible");
    assert_reports(&second(None, 2), "", 1, "the write on line 3 has revision 2");
    let after_a_gap = second(Some(4), 5);
    assert_reports(&after_a_gap, "", 0, "linearizable; not checked: 1 transaction's condition");
    let leased = check(&etcd(&[(7, None, 2)]), "", 2);
    assert!(leased.contains("after skipping 1 key under a lease"), "{leased}");
    assert!(!leased.contains("unavailable"), "{leased}");
}

#[test]
fn a_proof_without_the_impossible_responses_is_incomplete() {
    let dir = tempfile::tempdir().expect("a directory");
    std::fs::write(dir.path().join("h"), etcd(&[(0, None, 3), (0, None, 2)])).expect("written");
    for (arguments, code) in [("check h --proof p", 1), ("verify p h", 2)] {
        let mut command = tester();
        let output =
            command.args(arguments.split(' ')).current_dir(&dir).output().expect("it runs");
        assert_eq!(output.status.code(), Some(code), "{output:?}");
    }
}

#[test]
fn an_empty_string_is_an_unwritten_key_in_porcupine_s_logs() {
    let get = |value: &str| edn(&format!("0 invoke get nil :key 1; 0 ok get {value} :key 1"));
    let put = |value: &str| edn(&format!("1 invoke put {value} :key 1; 1 ok put {value} :key 1"));
    let valid = get("\"\"") + &put("\"x\"") + &get("\"x\"");
    assert_reports(&valid, "", 0, "as in Porcupine's key-value logs");
    assert_omits(&valid, "--initial \"\"", 0, "Porcupine");
    assert_reports(&valid, "--nil-reads absent", 1, "pass --initial '\"\"'");
    assert_reports(&(valid + &get("\"\"")), "", 1, "stale read");
    check(&(get("\"\"") + &put("\"\"")), "", 1);
}

#[test]
fn an_initial_value_is_suggested_only_where_it_explains_the_first_reads() {
    let read = |value: &str| edn(&format!("0 invoke read nil; 0 ok read {value}"));
    let write = |value: &str| edn(&format!("1 invoke write {value}; 1 ok write {value}"));
    for (text, flag) in [
        (read("0") + &write("4") + &write("0"), "--initial 0"),
        (read("-1") + &write("4"), "--initial=-1"),
        (edn("0 invoke cas [9 1]; 0 ok cas [9 1]"), "--initial 9"),
        (serial("0 [:r :a 0] [:w :a 1]; 1 [:r :a 1] [:r :b 0]"), "--initial 0"),
    ] {
        assert_reports(&text, "", 1, &format!("pass {flag} "));
        check(&text, flag, 0);
    }
    for text in [
        write("4") + &read("0"),
        read("4") + &write("4"),
        read("1") + &read("2"),
        read("\"$(a)\""),
        serial("0 [:r :a 0] [:r :b nil]"),
    ] {
        assert_omits(&text, "", 1, "--initial");
    }
    assert_omits(&read("0"), "--initial 1", 1, "--initial");
}

#[test]
fn the_initial_state_is_not_a_client_s_put() {
    let write = edn("3 invoke write 4; 3 ok write 4");
    let stale = write + &edn("5 invoke read nil; 5 ok read 0");
    assert_reports(&stale, "--initial 0", 1, "initially 0 client 3 put 4");
    assert_omits(&stale, "--initial 0 --details", 1, "put 0");
    let absent = edn("5 invoke read nil; 5 ok read nil");
    assert_reports(&absent, "--initial 0 --nil-reads absent", 1, "the key started with 0");
    let line = |action: &str, process: u32, data: Value| {
        json!({"action": action, "proc": process, "data": data}).to_string() + "\n"
    };
    let tipocket = [
        line("dump", 0, json!(7)),
        line("call", 1, json!({"Op": true, "Value": 8})),
        line("return", 1, json!({"Unknown": false})),
        line("call", 2, json!({"Op": false})),
        line("return", 2, json!({"Unknown": false, "Value": 7})),
    ];
    let said = check(&tipocket.concat(), "--details", 1);
    for words in ["initially 7 client 1 put 8", "on line 2, line 4", "put 1 ok"] {
        assert!(said.contains(words) && !said.contains("--order"), "{said}");
    }
    assert_reports(&tipocket[..2].concat(), "", 2, "no operation succeeded");
    let lost = [
        line("dump", 0, json!([{"K": 1, "V": 7}])),
        line("call", 1, json!({"Op": 0, "Key": 1})),
        line("return", 1, json!({"Unknown": false, "Val": 0})),
    ];
    assert_reports(&lost.concat(), "", 1, "the key started with 7");
}

#[test]
fn session_order_is_not_suggested_for_a_file_that_shows_real_time() {
    let writes = "0 invoke write 1; 0 ok write 1; 0 invoke write 2; 0 ok write 2";
    let read = "1 invoke read nil; 1 ok read 1";
    let separate = format!("{writes}; {read}");
    assert_reports(&edn(&separate), "", 1, "--order sessions");
    let one_worker = format!("{writes}; 0 invoke read nil; 0 info read nil; {read}");
    assert_omits(&edn(&one_worker), "", 1, "--order");
    let timed = (10..).zip(separate.split(';')).map(|(second, it)| log(&format!("{second} {it}")));
    assert_omits(&timed.collect::<String>(), "", 1, "--order");
}

#[test]
fn a_clock_that_was_set_back_does_not_reorder_a_log() {
    let before =
        log("10 0 invoke write 1; 10 0 ok write 1; 40 1 invoke write 2; 40 1 ok write 2; \
                      41 :nemesis info bump nil");
    let read = |value: u32| log(&format!("21 0 invoke read nil; 21 0 ok read {value}"));
    let moved = before.clone() + &log("20 :nemesis info bump nil");
    assert_reports(&(moved.clone() + &read(2)), "", 0, "clock was set back (first on line 6)");
    check(&(moved + &read(1)), "", 1);
    let said = check(&(before + &read(2)), "", MALFORMED);
    assert!(said.contains("--order lines") && !said.contains("sort"), "{said}");
}

#[test]
fn a_failed_cas_counts_as_failed_and_still_observes() {
    let cas = |from: u32| {
        let arguments = format!("[{from},5]");
        log(&format!(
            "10 0 invoke write 1; 10 0 ok write 1; 11 0 invoke cas {arguments}; 11 0 fail cas {arguments}"
        ))
    };
    assert_reports(&cas(2), "", 0, "cas 0 ok, 1 failed");
    check(&cas(1), "", 1);
}

#[test]
fn an_order_that_the_file_lacks_is_not_claimed() {
    let anonymous = edn("nil ok txn [[:w :a 1]]; nil ok txn [[:r :a nil]]");
    let timed = edn("0 ok txn [[:w :a 1]] @1; 1 ok txn [[:r :a nil]] @2");
    for (text, flags) in [(&anonymous, ""), (&anonymous, "--order lines"), (&timed, "")] {
        assert_reports(text, flags, 0, "snapshot isolation; not checked: the order of operations");
    }
    let registers = edn("nil ok read 1; nil ok write 1");
    assert_reports(&registers, "", 0, "not checked: the order of operations");
    let sessions = edn("0 ok write 1; 1 ok read 1; 0 ok write 2");
    assert_reports(&sessions, "", 0, "at any time after its client's previous one");
    assert_omits(&serial("0 [:w :a 1]; 1 [:r :a 1]"), "", 0, "not checked");
}

#[test]
fn a_nemesis_operation_during_a_request_is_not_listed_before_it() {
    let history = |start_s: u32| {
        edn(&format!(
            "0 invoke write 1 @1; 0 ok write 1 @2; :nemesis info start nil @{start_s}000000000; \
             1 invoke read nil @4000000000; :nemesis info stop nil @6000000000; \
             1 ok read 9 @7000000000"
        ))
    };
    assert_reports(
        &history(3),
        "",
        1,
        "3.000 s the nemesis ran start 6.000 s the nemesis ran stop",
    );
    assert_reports(&history(5), "", 1, "events 5.000 s the nemesis ran start 6.000 s");
}

#[test]
fn a_history_without_an_order_is_explained_by_its_reads() {
    let corpus = |name: &str| {
        let folder = concat!(env!("CARGO_MANIFEST_DIR"), "/histories/transactions");
        std::fs::read_to_string(format!("{folder}/register-{name}.edn")).expect("readable")
    };
    let both = "T3 saw :x = 1, which T1 wrote, and T3 saw :y = 2, which T2 wrote; both wrote both";
    assert_reports(&corpus("fractured-read"), "", 1, both);
    assert_reports(&corpus("no-order"), "", 1, "all reads: T4 saw :x = 1, T4 saw :y = 2");
}
