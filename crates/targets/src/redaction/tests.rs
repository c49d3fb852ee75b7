use super::*;
use client::pd_http::to_hex;
use plan::config::{AttachConfig, TargetConfig};
use proto::keys::encoded;
use serde_json::json;

const FOREIGN: &str = "customer/alice";
const OWN: &str = "jepsen-tikv/register:1";

fn redaction() -> Redaction {
    let target = TargetConfig::Attach(AttachConfig::local("pd:2379"));
    let mut config = Config { target, ..Config::default() };
    config.workload.prefix = "jepsen-tikv/".into();
    Redaction::of(&config).expect("the cluster is shared")
}

pub(crate) fn own_keys() -> OwnKeys {
    redaction().keys.expect("the cluster is shared")
}

fn hex(key: impl AsRef<[u8]>) -> String {
    to_hex(key.as_ref()).to_ascii_uppercase()
}

/// A key in the notations of TiKV, PD and the client libraries.
fn notations(key: &str) -> Vec<String> {
    let in_regions = encoded(key.as_bytes());
    let in_engine = [b"z", &encoded(&[b"x\0\0\0", key.as_bytes()].concat())[..]].concat();
    vec![
        hex(key),
        hex(key).to_lowercase(),
        hex(&in_regions),
        hex(in_engine),
        format!("{:?}", key.as_bytes()),
        format!("{:02X?}", key.as_bytes()),
        format!("\"{}\"", in_regions.escape_ascii()),
    ]
}

fn log_lines(message: &str, name: &str, value: &str) -> [String; 2] {
    let time = "2026/12/21 07:47:47.611 +00:00";
    [
        format!("[{time}] [WARN] [peer.rs:1] [{}] [{name}={}]", json!(message), json!(value)),
        json!({"time": time, "level": "WARN", "message": message, name: value}).to_string(),
    ]
}

#[test]
fn a_foreign_key_goes_and_ours_stays_in_every_notation_and_place() {
    let keys = own_keys();
    let places = [
        "key KEY is not in region key range [KEY, KEY) for region 2",
        "Region { id: 2, start_key: KEY, end_key: KEY }",
        "id:2 start_key:KEY end_key:KEY region_epoch:<conf_ver:1 version:1 >",
        "KeyIsLocked(primary_lock: KEY key: Some(KEY))",
        "the scan of KEY failed",
    ];
    for place in places {
        for (foreign, own) in notations(FOREIGN).iter().zip(notations(OWN)) {
            let text = place.replace("KEY", foreign);
            let nested = format!("Other({text:?})");
            let errors = [&text, &nested].map(|error| keys.redact_error(error));
            let lines = log_lines(&text, "err", &nested).map(|line| keys.redact_log(&line));
            for redacted in errors.iter().chain(&lines) {
                let digits = foreign.trim_matches('"').get(..8).expect("it is long");
                assert!(!redacted.contains(digits), "{text} became {redacted}");
            }
            assert_eq!(errors.clone().map(|error| keys.redact_error(&error)), errors);
            assert_eq!(lines.clone().map(|line| keys.redact_log(&line)), lines);

            let text = place.replace("KEY", &own);
            assert_eq!(keys.redact_error(&text), text);
            assert_eq!(keys.redact_log(&text), text);
        }
    }
}

#[test]
fn a_log_keeps_only_what_is_known_to_be_harmless() {
    for (message, name, value, secret) in [
        ("slow", "key", "alice", "alice"),
        ("slow", "value", "4111", "4111"),
        ("slow", "start_key", "6B", "6B"),
        ("slow", "new_field", "alice", "alice"),
        ("slow", "new_field", "616263646566", "616263"),
        ("using config", "config", r#"{"secret-access-key":"alice"}"#, "alice"),
        ("slow", "command", "puts { key: 6B value: \"to alice and bob\" }", "alice"),
        ("slow", "err", "duplicate entry \"alice smith\" for it", "alice"),
        ("slow", "operator", "\"split {keys [6B31 6B32]} (kind:split)\"", "6B3"),
        ("scan of customer/alice failed", "term", "1", "alice"),
        ("scan of user:alice failed", "term", "1", "alice"),
        ("no route to http://admin:alice@pd:2379", "term", "1", "alice"),
    ] {
        for line in log_lines(message, name, value) {
            // Copies begin and end anywhere.
            for cut in [line.len(), line.len() - 2, line.len() - 3] {
                let redacted = own_keys().redact_log(&line[..cut]);
                assert!(!redacted.contains(secret), "{line} became {redacted}");
            }
        }
    }
}

#[test]
fn what_the_timeline_and_the_diagnosis_of_an_exit_read_is_unchanged() {
    for (message, name, value) in [
        ("became leader at term 6", "region_id", "23456789"),
        (
            "[logterm: 5, index: 23456789, vote: 0] cast vote for 7 at term 6",
            "type",
            "MsgRequestVote",
        ),
        ("add peer successfully", "peer", "id: 9 store_id: 1 role: Learner"),
        (
            "add operator",
            "operator",
            "\"transfer {leader: store 1 to 4} (kind:admin,leader, region:2(1, 1))\"",
        ),
        ("PD leader is ready to serve", "leader-name", "pd-1"),
        (
            "called `Result::unwrap()` on an `Err` value: Io(Os { code: 5, message: \"Input/output error\" })",
            "location",
            "components/raftstore/src/store/fsm/apply.rs:12",
        ),
        ("failed", "error", "[PD:leveldb:ErrLevelDBOpen]leveldb: manifest corrupted"),
        ("assertion failed: read.read_index.is_some()", "takes", "1.5ms"),
    ] {
        for line in log_lines(message, name, value) {
            assert_eq!(own_keys().redact_log(&line), line);
        }
    }
}

#[test]
fn bounds_are_clamped_to_the_prefix() {
    let described =
        |start, end| format!("id: 8 start_key: {} end_key: {} peers", hex(start), hex(end));
    let line = |region: String| log_lines("split region", "region", &region);
    assert_eq!(
        line(described(FOREIGN, "order/1")).map(|line| own_keys().redact_log(&line)),
        line(described("jepsen-tikv/", "jepsen-tikv0"))
    );

    let event = |start, end| {
        json!({
            "region": 2, "bounds": [start, ""], "range": [OWN, end], "key": "any",
            "members": {"version": 3, "start": start, "end": end},
        })
    };
    let mut stored = event(FOREIGN, "order/1");
    redaction().json(&mut stored);
    assert_eq!(stored, event("jepsen-tikv/", "jepsen-tikv0"));
}

#[test]
fn a_clients_text_is_redacted_like_a_log_wherever_it_is_stored() {
    let redaction = Redaction { is_direct: false, ..redaction() };
    for text in [
        "Stale Epoch for region [{Region[107] KeyRange[customer/alice]:[order/4111]}]",
        "Stale Epoch for region [{Region[107] KeyRange[alice]:[user4111]}]",
        "Stale Epoch for region [{Region[107] KeyRange[]:[4111]}]",
        "Stale Epoch at customer/alice\nand at \"card 4111\"",
    ] {
        let mut error = text.to_owned();
        redaction.error(&mut error);
        let mut operation = json!({"process": 1, "error": text, "attempts": [{"error": text}]});
        let mut report = json!({"exits": [{"stderr": [text]}], "malformed": text});
        redaction.json(&mut operation);
        redaction.json(&mut report);
        let stored = format!("{error} {operation} {report}");
        assert!(!stored.contains("alice") && !stored.contains("4111"), "{stored}");
        assert_eq!(stored.matches("Stale Epoch").count(), 5, "{stored}");
        assert_eq!(redaction.client_text(&error), error);
    }
    let harmless = format!("NotLeader for {OWN} at 10.0.0.1:20160; its log is /a/logs/clients.log");
    assert_eq!(redaction.client_text(&harmless), harmless);
}

#[test]
fn replicas_that_differ_on_a_foreign_key_do_not_reveal_it() {
    let difference = |key: &str, value: &str| json!({"region": 2, "key": key, "replicas": [[1, "absent"], [2, {"value": value}]]});
    let mut stored = json!([difference(FOREIGN, "card"), difference(OWN, "1-1")]);
    redaction().json(&mut stored);
    let hidden = difference("jepsen-tikv/!foreign-00000", "?");
    assert_eq!(stored, json!([hidden, difference(OWN, "1-1")]));
}
