//! Seeded runs with correct feeds, from which evidence is then removed.

use super::file;
use crate::change_feed::{Checked, HEADER, REPEATS_OF_A_STALL, Record, Row, RowKind, check, read};
use histories::{Event, jsonl::Text};
use rand::{RngExt, SeedableRng};
use rand_chacha::ChaCha8Rng;
use serde_json::json;
use std::{
    collections::BTreeMap,
    io::{self, BufReader, Read},
};

const SEEDS: u64 = 24;
const KEYS: [&str; 4] = ["a", "b", "c", "d"];
const RANGES: [(&str, &str); 2] = [("a", "c"), ("c", "e")];

/// One client, and a subscriber of each range that leaves and returns. Even seeds write raw keys.
#[derive(Default)]
struct Run {
    is_raw: bool,
    history: Vec<String>,
    records: Vec<Record>,
    values: BTreeMap<&'static str, Text>,
    ts: u64,
    subscriptions: u64,
}

fn text(it: &str) -> Text {
    Text(it.as_bytes().to_vec())
}

impl Run {
    fn new(seed: u64) -> Self {
        let mut random = ChaCha8Rng::seed_from_u64(seed);
        let (mut run, mut checkpoints) =
            (Self { is_raw: seed.is_multiple_of(2), ..Self::default() }, [0; 2]);
        for rounds_left in (0..random.random_range(2..4)).rev() {
            for (range, (start, end)) in RANGES.into_iter().enumerate() {
                run.subscriptions += 1;
                let (id, checkpoint) = (run.subscriptions, checkpoints[range]);
                let mut rows = |count| -> Vec<Row> {
                    let count = random.random_range(count);
                    (0..count)
                        .map(|_| run.write(KEYS[2 * range + random.random_range(0..2)]))
                        .collect()
                };
                let (mut scanned, live) = (rows(0..5), rows(1..4));
                if run.is_raw {
                    let newest = scanned.into_iter().map(|it| (it.key.0.clone(), it));
                    scanned = newest.collect::<BTreeMap<_, _>>().into_values().collect();
                }
                let (start, end) = (text(start), text(end));
                run.records.push(Record::Subscribed { id, region: 2, start, end, checkpoint });
                run.records.extend(scanned.into_iter().map(|it| Record::Row(id, it)));
                run.records.push(Record::Initialized(id));
                run.records.extend(live.into_iter().map(|it| Record::Row(id, it)));
                run.records.push(Record::Resolved { id, ts: run.ts });
                run.records
                    .extend((rounds_left > 0).then(|| Record::Ended { id, why: "left".into() }));
                checkpoints[range] = run.ts;
            }
        }
        let (last, ts) = (run.subscriptions, run.ts + 1);
        run.records.push(Record::Settled(ts));
        run.records.extend([last - 1, last].map(|id| Record::Resolved { id, ts }));
        run
    }

    /// Adds a write to the history, and returns its row.
    fn write(&mut self, key: &'static str) -> Row {
        self.ts += 10;
        let (ts, value) = (self.ts, format!("v{}", self.ts));
        let mut transaction =
            json!({"mode": "optimistic", "isolation": "snapshot", "steps": [["w", key, value]]});
        for kind in ["invoke", "ok"] {
            let (f, key, value) = if self.is_raw {
                ("put", json!(key), json!(value))
            } else {
                ("txn", json!(null), transaction.clone())
            };
            let index = self.history.len();
            let event = json!({
                "index": index, "time": index, "process": 0, "type": kind, "f": f, "key": key, "value": value,
            });
            self.history.push(event.to_string());
            (transaction["start_ts"], transaction["commit_ts"]) = ((ts - 1).into(), ts.into());
        }
        let old_value = self.values.insert(key, text(&value)).filter(|_| !self.is_raw);
        Row {
            value: Some(text(&value)),
            old_value,
            ..Row::new(RowKind::Committed, text(key), ts - 1, ts)
        }
    }

    fn events(&self) -> Vec<Event> {
        let header = r#"{"format":"jepsen-tikv history","version":2}"#;
        let text = format!("{header}\n{}\n", self.history.join("\n"));
        let reader = histories::jsonl::Reader::new(text.as_bytes()).expect("a history");
        reader.map(|it| it.expect("an event")).collect()
    }

    fn checked(&self, alter: impl FnOnce(&mut Vec<Record>)) -> Checked {
        let mut records = self.records.clone();
        alter(&mut records);
        let file = file(&records);
        check(self.events().into_iter(), || Ok(file.as_bytes())).expect("well-formed")
    }
}

fn id_of(record: &Record) -> Option<u64> {
    match record {
        Record::Subscribed { id, .. }
        | Record::Row(id, _)
        | Record::Initialized(id)
        | Record::Resolved { id, .. }
        | Record::Ended { id, .. } => Some(*id),
        Record::Settled(_) | Record::End | Record::Attached(_) | Record::Relocked { .. } => None,
    }
}

#[track_caller]
fn assert_undecided(checked: &Checked, case: impl std::fmt::Debug) {
    assert!(checked.violations.is_empty() && checked.incomplete.is_some(), "{case:?}: {checked:?}");
}

#[test]
fn a_correct_feed_is_complete_even_if_it_is_between_two_subscriptions_at_the_end() {
    for (seed, run) in (0..SEEDS).map(|seed| (seed, Run::new(seed))) {
        for ended in 0..=2 {
            let last = (0..ended)
                .map(|it| Record::Ended { id: run.subscriptions - it, why: "not leader".into() });
            let checked = run.checked(|records| records.extend(last));
            assert_eq!((checked.violations, checked.incomplete), (Vec::new(), None), "{seed}");
        }
    }
}

#[test]
fn a_feed_without_any_of_its_subscriptions_is_neither_complete_nor_at_fault() {
    for (seed, run) in (0..SEEDS).map(|seed| (seed, Run::new(seed))) {
        let mut random = ChaCha8Rng::seed_from_u64(seed);
        let single = (0..run.subscriptions).map(|it| 1 << it);
        let several = (0..4).map(|_| random.random_range(1..1_u64 << run.subscriptions));
        for removed in single.chain(several) {
            let is_kept = |it: &Record| id_of(it).is_none_or(|id| removed >> (id - 1) & 1 == 0);
            assert_undecided(&run.checked(|records| records.retain(is_kept)), (seed, removed));
        }
    }
}

#[test]
fn written_keys_outside_every_subscription_are_counted() {
    let mut run = Run::new(1);
    let followed = run.values.len();
    for key in ["y", "x"] {
        run.write(key);
    }
    let expected = format!(
        "no subscription followed 2 of the {} written keys to the end, such as x",
        followed + 2
    );
    assert_eq!(run.checked(|_| {}).incomplete, Some(expected));
}

#[test]
fn a_feed_that_ends_early_is_neither_complete_nor_at_fault() {
    for (seed, run) in (0..SEEDS / 3).map(|seed| (seed, Run::new(seed))) {
        for length in 0..run.records.len() {
            assert_undecided(&run.checked(|records| records.truncate(length)), (seed, length));
        }
        let (file, mut random) = (file(&run.records), ChaCha8Rng::seed_from_u64(seed));
        for length in (0..50).map(|_| random.random_range(0..file.len())) {
            let cut = check(std::iter::empty(), || Ok(&file.as_bytes()[..length]));
            assert!(cut.is_err(), "{seed}: {length} bytes");
        }
    }
}

#[test]
fn a_last_write_that_is_missing_is_a_missed_change_of_its_key() {
    for (seed, run) in (0..SEEDS).map(|seed| (seed, Run::new(seed))) {
        let at = run.records.iter().rposition(|it| matches!(it, Record::Row(..))).expect("a row");
        let Record::Row(_, row) = &run.records[at] else { unreachable!() };
        let checked = run.checked(|records| drop(records.remove(at)));
        let [missed] = &checked.violations[..] else { panic!("{seed}: {checked:?}") };
        let found = (missed.name, missed.key(), missed.needs_whole_history());
        assert_eq!(found, ("missed change", Some(&*row.key.to_string()), false), "{seed}");
    }
}

#[test]
fn a_history_that_is_cut_off_causes_only_violations_that_need_the_whole_one() {
    for (seed, mut run) in (0..SEEDS).map(|seed| (seed, Run::new(seed))) {
        let length = ChaCha8Rng::seed_from_u64(seed).random_range(1..run.history.len() - 2);
        run.history.truncate(length);
        let found = run.checked(|_| {}).violations;
        let [phantom] = &found[..] else { panic!("{seed}: {found:?}") };
        assert!(phantom.needs_whole_history() && KEYS.contains(&phantom.key().expect("a key")));
    }
}

#[test]
fn a_stall_has_a_time_only_if_a_commit_shows_that_it_began_before_the_clients_stopped() {
    let run = Run::new(1);
    let stall = |id: u64| {
        let found = run.checked(|records| {
            records.retain(|it| *it != Record::Resolved { id, ts: run.ts + 1 });
            let last = records.iter().rfind(|it| id_of(it) == Some(id)).expect("resolved").clone();
            records.extend(std::iter::repeat_n(last, REPEATS_OF_A_STALL as usize));
        });
        found.violations.iter().map(|it| (it.is_stall, it.begin_ns())).collect::<Vec<_>>()
    };
    assert_eq!(stall(run.subscriptions - 1), [(true, Some(run.history.len() as u64 - 1))]);
    assert_eq!(stall(run.subscriptions), [(true, None)]);
}

#[test]
fn a_line_over_the_limit_names_it() {
    let start = format!("{HEADER}\n{{\"row\":");
    let endless = BufReader::new(start.as_bytes().chain(io::repeat(b'x')));
    assert_eq!(read(endless, drop), Err("line 2 is longer than the limit of 64 MiB".into()));
}
