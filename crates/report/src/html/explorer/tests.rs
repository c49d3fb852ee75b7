use super::{Excerpt, Explored, Focus, Reading};
use base64::{Engine as _, engine::general_purpose::STANDARD};
use histories::{ReadError, ReadOptions};
use serde_json::{Value, json};
use std::io::{BufRead, BufReader};

/// Explores 1,000 operations on 20 keys, one each second. The one at 900 s is a stale read of `k0`.
fn explored(limit: u64, focus: &Focus) -> (Value, Option<String>) {
    let mut lines = vec![json!({ "format": "jepsen-tikv history", "version": 1 }).to_string()];
    for index in 0..2_000_u64 {
        let (number, kind) = (index / 2, ["invoke", "ok"][index as usize % 2]);
        let (f, value) = match (number, kind) {
            (900, "ok") => ("get", json!("v0")),
            (900, _) => ("get", Value::Null),
            _ => ("put", json!(format!("v{number}"))),
        };
        let line = json!({ "index": index, "time": index * 500_000_000, "process": 0,
            "type": kind, "f": f, "key": format!("k{}", number % 20), "value": value });
        lines.push(line.to_string());
    }
    let file = tempfile::NamedTempFile::new().expect("a file");
    std::fs::write(&file, lines.join("\n") + "\n").expect("written");
    let judged = judge::check_history(file.path(), &judge::Judging::default()).expect("a verdict");
    let mut reading = Reading::of(Excerpt::within(limit, &judged, focus));
    let source = histories::source::stream(file.path(), ReadOptions::default()).expect("a history");
    let visited = source.visit(|event| {
        reading.observe(event, &[]);
        Ok::<(), ReadError>(())
    });
    visited.expect("read");
    let Explored { packs, left_out } = Explored::of(reading, &judged, None);
    let (bytes, mut head) = (STANDARD.decode(&packs[0]).expect("Base64"), String::new());
    BufReader::new(flate2::read::ZlibDecoder::new(&*bytes)).read_line(&mut head).expect("a line");
    (serde_json::from_str(&head).expect("JSON"), left_out)
}

/// The status of a key and the number of its accesses.
fn key<'a>(head: &'a Value, name: &str) -> Option<(&'a str, u64)> {
    let found = head["keys"].as_array()?.iter().find(|it| it[0] == name)?;
    found[1].as_str().zip(found[2].as_u64())
}

#[test]
fn a_history_at_the_limit_is_whole() {
    let (head, left_out) = explored(1_000, &Focus::default());
    assert_eq!((key(&head, "k10"), left_out), (Some(("ordered", 50)), None));
}

#[test]
fn a_longer_history_keeps_the_invalid_key_and_the_time_around_it() {
    let (head, left_out) = explored(200, &Focus::default());
    let keys = ["k0", "k1", "k10"].map(|name| key(&head, name));
    assert_eq!(keys, [Some(("ordered", 50)), Some(("untraced", 1)), None]);
    assert_eq!(head["wrongs"].as_array().map(Vec::len), Some(1));
    assert!(left_out.expect("a sentence").contains("of 1,000: those on 1 invalid"));
}

#[test]
fn a_focus_adds_its_key_and_its_time() {
    let focus = Focus { key: Some("k10".into()), during_ns: Some(0..=40_000_000_000) };
    let (head, _) = explored(200, &focus);
    let keys = ["k10", "k11"].map(|name| key(&head, name));
    assert_eq!(keys, [Some(("ordered", 50)), Some(("untraced", 2))]);
}

#[test]
fn a_key_beyond_the_limit_keeps_its_beginning_and_the_example() {
    let (head, left_out) = explored(20, &Focus::default());
    assert_eq!(key(&head, "k0"), Some(("ordered", 22)));
    assert!(left_out.expect("a sentence").contains("until the page was full"));
}
