//! Each check, on a feed that was recorded on real TiKV and then altered to violate it.

mod deployments;
mod evidence;
mod indexes;

use super::*;
use histories::jsonl::Text;
use std::path::{Path, PathBuf};

fn recorded(name: &str) -> PathBuf {
    Path::new(env!("CARGO_MANIFEST_DIR")).join("recorded").join(name)
}

fn records() -> Vec<Record> {
    let (text, mut records) =
        (std::fs::read(recorded("change-feed.jsonl")).expect("a feed"), Vec::new());
    read(&text[..], |record| records.push(record)).expect("well-formed");
    records
}

fn checked(
    alter: impl FnOnce(&mut Vec<Record>),
    alter_history: impl Fn(&mut histories::Event),
) -> Checked {
    let (mut history, mut records) = (history(), records());
    history.iter_mut().for_each(alter_history);
    alter(&mut records);
    let file = file(&records);
    check(history.into_iter(), || Ok(file.as_bytes())).expect("well-formed")
}

fn history() -> Vec<histories::Event> {
    let events = histories::jsonl::open(&recorded("history.jsonl")).expect("a history");
    events.map(|it| it.expect("an event")).collect()
}

fn file(records: &[Record]) -> String {
    let lines = records
        .iter()
        .filter(|it| **it != Record::End)
        .chain([&Record::End])
        .map(|it| serde_json::to_string(it).expect("JSON"));
    std::iter::once(HEADER.to_owned()).chain(lines).collect::<Vec<_>>().join("\n")
}

#[test]
fn forgetting_versions_changes_no_verdict() {
    let alterations: [fn(&mut Row); 4] = [
        |_| {},
        |row| row.old_value = Some(Text(b"other".to_vec())),
        |row| row.value = Some(Text(b"other".to_vec())),
        |row| row.kind = RowKind::Rollback,
    ];
    let (history, records) = (history(), records());
    let rows = (0..records.len()).filter(|at| matches!(records[*at], Record::Row(..)));
    let (mut violations, mut has_forgotten) = (0, false);
    for (at, alter) in rows.step_by(5).zip(alterations.iter().cycle()) {
        let mut records = records.clone();
        let Record::Row(_, row) = &mut records[at] else { unreachable!() };
        alter(row);
        let file = file(&records);
        let [(few, windowed), (all, whole)] = [2, usize::MAX / 2].map(|window| {
            let checker = stream::check_in_windows(
                &Support::default(),
                history.iter().cloned(),
                || Ok(file.as_bytes()),
                window,
            );
            let mut checker = checker.expect("well-formed");
            (checker.writes().versions.len(), checker.finish())
        });
        assert_eq!(
            (&windowed.violations, windowed.incomplete),
            (&whole.violations, whole.incomplete)
        );
        violations += whole.violations.len();
        has_forgotten |= few < all;
    }
    assert!(violations > 5 && has_forgotten, "{violations} violations");
}

fn violated(alter: impl FnOnce(&mut Vec<Record>)) -> Vec<&'static str> {
    checked(alter, |_| {}).violations.iter().map(|it| it.name).collect()
}

/// The place of a row of this kind in the main subscriber's first subscription, after its initial scan.
fn place(records: &[Record], kind: RowKind) -> usize {
    let start = records.iter().position(|it| *it == Record::Initialized(1)).expect("initialized");
    let is_committed = |row: &Row| {
        records.iter().any(|it| matches!(it, Record::Row(1, it) if it.kind == RowKind::Commit && it.start_ts == row.start_ts))
    };
    let is_wanted =
        |it: &Record| matches!(it, Record::Row(1, row) if row.kind == kind && is_committed(row));
    start + records[start..].iter().position(is_wanted).expect("such a row")
}

fn change(kind: RowKind, alter: impl FnOnce(&mut Row)) -> Vec<&'static str> {
    violated(|records| {
        let at = place(records, kind);
        let Record::Row(_, row) = &mut records[at] else { unreachable!() };
        alter(row);
    })
}

#[test]
fn the_recorded_feed_is_complete_and_right() {
    let checked = checked(|_| {}, |_| {});
    assert_eq!((checked.violations, checked.incomplete), (Vec::new(), None));
    assert!(checked.counts["versions"] > 20 && checked.counts["subscriptions"] > 1);
}

#[test]
fn an_altered_row_is_found() {
    let other = || Some(Text(b"other".to_vec()));
    assert_eq!(change(RowKind::Prewrite, |row| row.value = other())[0], "wrong value");
    assert_eq!(change(RowKind::Prewrite, |row| row.old_value = other()), ["wrong old value"]);
    assert_eq!(change(RowKind::Commit, |row| row.commit_ts += 1 << 30)[0], "wrong timestamp");
    assert_eq!(change(RowKind::Prewrite, |row| row.start_ts += 1)[0], "commit without prewrite");
    assert_eq!(change(RowKind::Commit, |row| row.kind = RowKind::Rollback), ["missed change"]);
}

#[test]
fn an_invented_row_is_found() {
    for (suffix, name) in [("", "phantom change"), ("~", "key out of range")] {
        let found = change(RowKind::Commit, |row| {
            (row.kind, row.value, row.commit_ts) =
                (RowKind::Committed, Some(Text(b"x".into())), u64::MAX - 1);
            row.key.0.splice(..0, suffix.bytes());
        });
        assert_eq!(found[0], name);
    }
}

#[test]
fn a_write_that_failed_must_not_be_delivered_and_an_undecided_one_may() {
    use histories::{Outcome, What};
    for (instead, expected) in [(Outcome::Fail, Some("aborted change")), (Outcome::Info, None)] {
        let checked = checked(
            |_| {},
            |event| {
                if let What::Complete(_, outcome @ Outcome::Ok(_)) = &mut event.what {
                    outcome.clone_from(&instead);
                }
            },
        );
        assert_eq!(checked.violations.first().map(|it| it.name), expected);
    }
}

#[test]
fn a_resolved_timestamp_that_is_early_or_goes_back_is_found() {
    let found = violated(|records| {
        let at = place(records, RowKind::Commit);
        records.insert(at, Record::Resolved { id: 1, ts: u64::MAX - 1 });
    });
    assert_eq!(found[..], ["missed change", "late change", "resolved-ts went back"]);
}

#[test]
fn a_resolved_timestamp_that_only_repeats_is_a_stall_and_silence_is_no_verdict() {
    for (repeats, is_stall) in [(REPEATS_OF_A_STALL, true), (REPEATS_OF_A_STALL - 1, false)] {
        let checked = checked(
            |records| {
                let last =
                    records.iter().rfind(|it| matches!(it, Record::Resolved { .. })).cloned();
                records.push(Record::Settled(u64::MAX));
                records.extend(std::iter::repeat_n(last.expect("resolved"), repeats as usize));
            },
            |_| {},
        );
        assert_eq!(checked.violations.iter().any(|it| it.is_stall), is_stall);
        assert_eq!(checked.incomplete.is_none(), is_stall);
    }
}

#[test]
fn only_an_initial_scan_may_skip_a_raw_put_and_only_an_overwritten_one() {
    use histories::{Answer, Event, Operation, Outcome, Process, What};
    let text = |it: &str| Text(it.as_bytes().to_vec());
    let row = |key, value, ts| {
        Record::Row(
            1,
            Row { value: Some(text(value)), ..Row::new(RowKind::Committed, text(key), ts, ts) },
        )
    };
    let first = |rows: &[Record]| {
        let mut writes = Writes::default();
        for value in ["old", "new"] {
            let put = Operation::Put { key: text("b").0, value: text(value).0, ttl_s: None };
            for what in [What::Invoke(put.clone()), What::Complete(put, Outcome::Ok(Answer::Done))]
            {
                writes.observe(Event {
                    index: 0,
                    time_ns: 0,
                    process: Process::Client(0),
                    what,
                    error: None,
                    attempts: Vec::new(),
                });
            }
        }
        let mut checker = Checker::new(writes);
        checker.observe(Record::Subscribed {
            id: 1,
            region: 2,
            start: text("b"),
            end: text("c"),
            checkpoint: 0,
        });
        for record in
            rows.iter().cloned().chain([Record::Settled(9), Record::Resolved { id: 1, ts: 9 }])
        {
            checker.observe(record);
        }
        checker.finish().violations.first().cloned()
    };
    let violated = |rows: &[Record]| first(rows).map(|it| it.name);
    let (old, new, scanned) =
        (|| row("b", "old", 3), || row("b", "new", 5), || Record::Initialized(1));
    assert_eq!(violated(&[row("a", "other", 2), new(), scanned()]), None);
    assert_eq!(violated(&[old(), scanned(), new()]), None);
    assert_eq!(violated(&[old(), scanned()]), Some("missed change"));
    assert_eq!(violated(&[scanned(), new()]), Some("missed change"));
    let discarded = first(&[old(), scanned(), row("b", "new", 0)]).expect("a violation").sentence;
    assert!(discarded.contains("arrived with too old a timestamp"), "{discarded}");
}

#[test]
fn a_truncated_or_malformed_file_is_refused() {
    let text = std::fs::read_to_string(recorded("change-feed.jsonl")).expect("a feed");
    let refusal = |text: &str| read(text.as_bytes(), drop).expect_err("refused");
    assert_eq!(refusal(text.trim_end().trim_end_matches("\"end\"")), "it is truncated");
    assert_eq!(refusal(&text[..text.len() - 3]), "it is truncated");
    assert_eq!(refusal(&text.replacen("subscribed", "other", 1)), "line 2 is malformed");
    assert!(refusal(&format!("{text}{{\"settled\":1}}")).ends_with("follows its end"));
    assert_eq!(read(format!("{text}\n").as_bytes(), drop), Ok(()));
    assert!(refusal(&text.replacen("\"version\":1", "\"version\":2", 1)).contains("version 1"));
}
