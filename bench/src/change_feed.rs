//! The cost of checking a change feed, relative to checking its history alone.
//!
//! Transactions write one to four of 1,000 keys, one after the other. One subscriber receives a
//! prewrite and a commit for each write, and a resolved timestamp after every 20 transactions.

use std::collections::BTreeSet;
use std::fs::File;
use std::io::{self, BufWriter, Write};
use std::path::Path;

use rand::{RngExt, SeedableRng};
use rand_chacha::ChaCha8Rng;
use serde_json::json;

use crate::child::time;
use crate::error::AnyError;
use crate::files::{check, medians};

const KEYS: usize = 1_000;
const RESOLVED_EVERY: u64 = 20;

/// Writes a history and a correct feed with at least this many rows. The history's header announces
/// the feed if `is_checked`.
fn write(directory: &Path, rows: u64, is_checked: bool) -> io::Result<()> {
    let create = |name: &str| File::create(directory.join(name)).map(BufWriter::new);
    let (mut history, mut feed) = (create("history.jsonl")?, create("change-feed.jsonl")?);
    let announcement = if is_checked { r#","change-feed":true"# } else { "" };
    writeln!(history, r#"{{"format":"jepsen-tikv history","version":2{announcement}}}"#)?;
    writeln!(feed, r#"{{"format":"jepsen-tikv change feed","version":1}}"#)?;
    writeln!(
        feed,
        r#"{{"subscribed":{{"id":1,"region":2,"start":"k","end":"l","checkpoint":0}}}}"#
    )?;
    writeln!(feed, r#"{{"initialized":1}}"#)?;
    let mut random = ChaCha8Rng::seed_from_u64(1);
    let mut values: Vec<Option<String>> = vec![None; KEYS];
    let (mut written, mut number) = (0, 0);
    while written < rows {
        let keys: BTreeSet<usize> =
            (0..random.random_range(1..=4)).map(|_| random.random_range(0..KEYS)).collect();
        let (value, start_ts, commit_ts) = (number.to_string(), 2 * number + 1, 2 * number + 2);
        let steps: Vec<_> = keys.iter().map(|key| json!(["w", format!("k{key}"), value])).collect();
        let mut transaction =
            json!({"mode": "optimistic", "isolation": "snapshot", "steps": steps});
        for (index, kind) in [(2 * number, "invoke"), (2 * number + 1, "ok")] {
            let event = json!({
                "index": index, "time": index * 100_000, "process": number % 16, "type": kind,
                "f": "txn", "key": null, "value": transaction,
            });
            writeln!(history, "{event}")?;
            (transaction["start_ts"], transaction["commit_ts"]) =
                (start_ts.into(), commit_ts.into());
        }
        for key in keys {
            let (old, key) = (values[key].replace(value.clone()), format!("k{key}"));
            let prewrite = json!({
                "kind": "prewrite", "key": key, "start-ts": start_ts, "commit-ts": 0,
                "value": value, "old-value": old,
            });
            let commit =
                json!({"kind": "commit", "key": key, "start-ts": start_ts, "commit-ts": commit_ts});
            writeln!(feed, "{}\n{}", json!({"row": [1, prewrite]}), json!({"row": [1, commit]}))?;
            written += 2;
        }
        number += 1;
        if number % RESOLVED_EVERY == 0 || written >= rows {
            writeln!(feed, "{}", json!({"resolved": {"id": 1, "ts": commit_ts}}))?;
        }
    }
    writeln!(feed, "{}\n\"end\"", json!({"settled": 2 * number}))?;
    history.flush()?;
    feed.flush()
}

/// Prints the CPU time and memory of `check` with and without the feed, for each number of rows.
pub fn print(program: &Path, sizes: &[u64], repetitions: u32) -> Result<(), AnyError> {
    let directory = tempfile::tempdir()?;
    let history = directory.path().join("history.jsonl");
    println!(
        "| rows | CPU, history alone | with the feed | memory, history alone | with the feed |"
    );
    println!("|---|---|---|---|---|");
    for rows in sizes {
        let measure = |is_checked| {
            write(directory.path(), *rows, is_checked)?;
            let checks = (0..repetitions).map(|_| check(program, &history, directory.path()));
            let (_, cpu, peak) = medians(&checks.collect::<Result<Vec<_>, _>>()?);
            Ok::<_, AnyError>((time(cpu), peak / 1_000_000))
        };
        let (alone, both) = (measure(false)?, measure(true)?);
        println!("| {rows} | {} | {} | {} MB | {} MB |", alone.0, both.0, alone.1, both.1);
    }
    Ok(())
}
