//! The explanation of a made-up round in which a key changes its region among many others.

use super::{explanations, step};
use crate::place::Place;
use serde_json::json;
use std::fs;

const START_MS: u64 = 1_800_000_000_000;

fn line(ms: u64, message: &str, region: u64) -> String {
    explain::timeline::format_line(START_MS + ms, message, Some(region))
}

/// Adds a field with a region, as TiKV prints it.
fn describing(line: &str, field: &str, region: &str, version: u64) -> String {
    let peers = "peers { id: 1 store_id: 1 } peers { id: 2 store_id: 2 }";
    let epoch = format!("region_epoch {{ conf_ver: 1 version: {version} }}");
    format!("{} [{field}=\"id: {region} {epoch} {peers}\"]\n", line.trim_end())
}

#[test]
fn a_lost_key_is_followed_through_a_split_and_a_merge() {
    let place = Place::new();
    fs::create_dir_all(place.at("run/logs")).expect("made");
    let write = |name, text: String| fs::write(place.at("run").join(name), text).expect("written");
    let mut history = vec![json!({"format": "jepsen-tikv history", "version": 1}).to_string()];
    for (ms, f, value) in [(100_u64, "put", Some("1")), (9_000, "get", None)] {
        for (ms, kind) in [(ms, "invoke"), (ms + 5, "ok")] {
            let event = json!({"index": history.len() - 1, "time": ms * 1_000_000, "process": 0,
                "type": kind, "f": f, "key": "g", "value": value});
            history.push(event.to_string());
        }
    }
    write("history.jsonl", history.join("\n") + "\n");
    let sample = json!({ "at_ms": START_MS, "run_ns": 0,
        "regions": [{ "id": 7, "leader": 2, "voters": [1, 2] },
            { "id": 8, "leader": 1, "voters": [1, 2] }],
        "bounds": [{ "id": 7, "version": 40, "start": "", "end": "f" },
            { "id": 8, "version": 30, "start": "f", "end": "" }] });
    write("cluster-samples.jsonl", format!("{sample}\n"));
    let part = "9 start_key: 66 end_key: 6D";
    let first = [
        describing(&line(500, "split region", 8), "region", "8 start_key: 66", 30),
        describing(&line(501, "insert new region", 9), "region", part, 31),
        line(510, "became leader at term 6", 9),
    ];
    write("logs/store-1.log", first.concat());
    let mut second = vec![
        line(900, "begin to apply snapshot", 9),
        describing(&line(2_000, "execute CommitMerge", 7), "source_region", part, 32),
    ];
    // The region of the write is busy, but no longer has the key.
    second.extend((3_000..3_500).map(|ms| line(ms, "begin to apply snapshot", 8)));
    write("logs/store-2.log", second.concat());

    let it = &explanations(&place.expect("-q check run --json", 1))[0];
    let store = |part| step(it, part).expect(part)["server"]["store"].clone();
    assert_eq!([store("last-write"), store("first-wrong"), it["region"].clone()], [1, 2, 7]);
    // The split may have lost the key before the snapshot was sent.
    assert_eq!(it["suspects"], json!([1, 2]), "{it}");
    assert_eq!(it["more-events"], 0, "{it}");
    let summary = place.expect("check run", 1);
    for row in [
        "0.501 s: a split moved the key from region 8 to 9",
        "2.000 s: a merge moved the key from region 9 to 7",
        "0.900 s  region 9: store-2 applied a snapshot",
    ] {
        assert!(summary.contains(row), "{summary}");
    }
}
