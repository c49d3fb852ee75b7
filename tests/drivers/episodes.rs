//! Episodes read their table through other paths, and get responses that were recorded on real TiKV.
//!
//! Each episode writes the recorded table: two constant rows, `a = T1.1`, no `b`, and one more row.

use super::front::{Call, Front, Messages, once};
use crate::{interleavings::replay_episodes, place::Place};
use judge::checks::search_report::Interleavings;
use prost::Message;
use serde_json::{Value, json};
use std::sync::Mutex;
use tonic::Status;

const RECORDED: &str = include_str!("../../crates/proto/src/read_paths/recorded.txt");
/// The starts of the recorded table's keys and of its restored copy's, in hexadecimal.
const TABLE: &str = "74879f8e0100000000";
const COPY: &str = "74879f8e0500000001";

/// The field that the requests for a scan and for a backup share.
#[derive(Message)]
struct RangeRequest {
    #[prost(bytes, tag = "2")]
    start_key: Vec<u8>,
}

/// Gives the responses of these paths in turn. A table's id depends on the time, so it is replaced
/// wherever no checksum covers it.
fn recorded(paths: &[&str]) -> impl Fn(Call) -> Messages + use<> {
    let lines = RECORDED.lines().map(|it| it.split(' ').collect::<Vec<_>>());
    let lines = Mutex::new(lines.filter(|it| paths.contains(&it[0])).collect::<Vec<_>>());
    move |call| {
        let line = lines.lock().expect("no panic").remove(0);
        assert_eq!(call.method, line[1]);
        let asked = || {
            let request = RangeRequest::decode(call.request).expect("a request");
            hex::encode(&request.start_key[..TABLE.len() / 2])
        };
        let response = match call.method {
            "backup" => line[2].replace(TABLE, &asked()),
            "KvScan" => line[2].replace(COPY, &asked()),
            _ => line[2..].concat(),
        };
        once(Ok(hex::decode(response).expect("hexadecimal")))
    }
}

/// Commits T1, takes these steps, and asserts the exit code.
fn replay(place: &Place, front: &Front, steps: &[Value], code: i32) -> Interleavings {
    let commit = json!({"step": "send", "client": 1, "request": "Commit", "key": "a"});
    let steps = [&[commit], steps].concat();
    let episode = json!({
        "regions": [0, 0],
        "table": {"rows-before": 2, "rows-after": 1},
        "clients": [{"kind": "optimistic", "statements": [{"op": "write", "key": "a"}]}],
        "steps": steps,
    });
    let flags = "--read-paths coprocessor,backup,flashback,diagnostics";
    let (found, said) = replay_episodes(place, &front.programs, flags, &[episode]);
    assert_eq!(found, Some(code), "{said}");
    println!("{said}");
    place.judgement().reports.interleavings.expect("episodes")
}

#[test]
fn a_scan_a_backup_and_an_inspection_are_valid_and_counted() {
    let place = Place::new();
    let methods = &["Coprocessor", "backup", "KvScan", "Download", "MultiIngest"];
    let front = Front::new(&place, methods, recorded(&["scan", "backup"]));
    let steps = [
        json!({"step": "read", "via": "scan", "key": "a"}),
        json!({"step": "read", "via": "backup", "key": "a"}),
        json!({"step": "inspect", "key": "a"}),
    ];
    assert_eq!(
        json!(replay(&place, &front, &steps, 0).totals.events),
        json!({"coprocessor reads": 1, "backups restored": 1, "inspections": 1})
    );
}

#[test]
fn the_same_rows_are_wrong_before_their_commit() {
    let place = Place::new();
    let front = Front::new(&place, &["Coprocessor"], recorded(&["scan"]));
    let read = json!({"step": "read", "via": "scan", "key": "a", "at": {"start": 1}});
    let found = replay(&place, &front, &[read], 1).findings.remove(0);
    let marked = found.sequence.iter().find(|it| it.is_marked).expect("a marked row");
    assert_eq!((&*marked.client, &*marked.response), ("TiDB", "a=T1.1, b absent"));
}

#[test]
fn a_flashback_that_is_only_acknowledged_is_wrong() {
    let place = Place::new();
    let methods = &["KvPrepareFlashbackToVersion", "KvFlashbackToVersion"];
    let front = Front::new(&place, methods, |_| once(Ok(Vec::new())));
    let flashback = json!({"step": "flashback", "to": "now"});
    let found = replay(&place, &front, &[flashback], 1).findings.remove(0);
    let marked = found.sequence.iter().find(|it| it.is_marked).expect("a marked row");
    assert_eq!(marked.response, "a constant row has another value: handle 1");
}

#[test]
fn a_read_without_a_response_is_unknown() {
    let place = Place::new();
    let front = Front::new(&place, &["Coprocessor"], |_| once(Err(Status::unavailable("closed"))));
    let result = replay(&place, &front, &[json!({"step": "read", "via": "scan", "key": "a"})], 2);
    assert_eq!(result.totals.trouble.as_deref(), Some("/tikvpb.Tikv/Coprocessor: closed"));
}
