//! Pages of whole run directories.

use super::{Focus, Gathered, assessed, assessed_with, html, title};
use run_directory::RunDirectory;
use serde_json::json;
use std::{fs, path::Path};

/// A run with one of the histories of the corpus, which are all short.
fn run_with(folder: &Path, history: &str) -> RunDirectory {
    let run = RunDirectory::at(folder.to_owned());
    let corpus = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../histories");
    fs::copy(corpus.join(history), run.history()).expect("copied");
    run
}

fn assert_needs_one_reading(run: &RunDirectory, name: &str) {
    let mut gathered = Gathered::default();
    let judged = assessed_with(run, &mut gathered).expect("a verdict");
    let page = |gathered| html(run, Ok(&judged), &Focus::default(), gathered);
    let read_again = page(Gathered::default()).expect("a page");
    fs::write(run.history(), "no longer a history").expect("written");
    assert!(page(gathered).expect("no second reading") == read_again, "{name}");
}

#[test]
fn the_reading_of_the_check_gives_the_same_page_as_a_second_one() {
    let folder = tempfile::tempdir().expect("a folder");
    for name in [
        "corpus/cas-chain.jsonl",
        "corpus/batch-put-lost-a-key.jsonl",
        "corpus/get-never-returned.jsonl",
        "corpus/delete-range-left-a-key.jsonl",
        "transactions/scan-misses-a-key.jsonl",
    ] {
        assert_needs_one_reading(&run_with(folder.path(), name), name);
    }
}

#[test]
fn the_check_forgets_no_call_that_a_page_needs() {
    const BATCH: usize = 100;
    let folder = tempfile::tempdir().expect("a folder");
    let run = RunDirectory::at(folder.path().to_owned());
    let mut lines = vec![json!({ "format": "jepsen-tikv history", "version": 2 })];
    for number in 0..checker::Collector::HELD_CALLS / BATCH + 2 {
        let pairs: Vec<_> = (0..BATCH).map(|key| [format!("k{key}"), number.to_string()]).collect();
        for (index, kind) in (2 * number..).zip(["invoke", "ok"]) {
            lines.push(json!({ "index": index, "time": index * 1_000_000_000, "process": 0,
                "type": kind, "f": "batch-put", "key": null, "value": pairs }));
        }
    }
    let lines: Vec<String> = lines.iter().map(ToString::to_string).collect();
    fs::write(run.history(), lines.join("\n") + "\n").expect("written");
    assert_needs_one_reading(&run, "more calls than the checker usually holds");
}

#[test]
fn a_verdict_that_names_no_key_of_a_wrong_transaction_gets_it_from_the_history() {
    let folder = tempfile::tempdir().expect("a folder");
    let run = run_with(folder.path(), "transactions/timestamps-old-read.jsonl");
    let mut stored = assessed(&run).expect("a verdict");
    let key = stored.explanations[0].protocol.wrong_transactions[0].key.take().expect("a key");
    stored.write(&run.verdict(), judge::KeysListed::Remarkable).expect("written");
    let read = assessed(&run).expect("a verdict");
    assert_eq!(read.explanations[0].protocol.wrong_transactions[0].key, Some(key));
}

#[test]
fn a_run_of_a_night_has_its_label_as_its_title() {
    let night = tempfile::tempdir().expect("a folder");
    let run =
        RunDirectory::at(night.path().join("runs/round-4.binaries/fuzz/20260101T000000.000Z"));
    assert_eq!(title(&run), "fuzz 20260101T000000.000Z");
    fs::write(night.path().join("journal.jsonl"), "").expect("written");
    assert_eq!(title(&run), "round-4.binaries 20260101T000000.000Z");
}
