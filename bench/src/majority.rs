//! The share of the majority check in the CPU time of `check`.
//!
//! Two of six stores are paused for a third of the time, which takes the majority of one of four
//! regions. Its requests then fail. The same history is checked with its records of membership and
//! without them, which leaves the majority check nothing to do.

use std::io::{self, Write};
use std::path::Path;

use serde_json::{Value, json};

use crate::AnyError;
use crate::child::time;
use crate::files::{check, medians};
use crate::scaling::History;

const MILLISECOND: u64 = 1_000_000;
/// There is one put in each millisecond.
const ROUND_MS: u64 = 9_000;
const PAUSE_AT_MS: u64 = 6_000;
const RECORD_EVERY_MS: u64 = 500;

/// Prints both times for so many puts.
pub fn print(program: &Path, puts: u64, repetitions: u32) -> Result<(), AnyError> {
    let (bare, full) = (tempfile::tempdir()?, tempfile::tempdir()?);
    write(bare.path(), puts, false)?;
    write(full.path(), puts, true)?;
    let measure = |directory: &Path| check(program, &directory.join("history.jsonl"), directory);
    let (mut without, mut with) = (Vec::new(), Vec::new());
    for _ in 0..repetitions {
        without.push(measure(bare.path())?);
        with.push(measure(full.path())?);
    }
    let (without, with) = (medians(&without).1, medians(&with).1);
    println!("| puts | CPU | with the majority check | ratio |");
    println!("|---|---|---|---|");
    println!("| {puts} | {} | {} | {:.2} |", time(without), time(with), with / without);
    Ok(())
}

fn write(directory: &Path, puts: u64, has_records: bool) -> io::Result<()> {
    let mut history = History::create(directory, "generated")?;
    let record = |history: &mut History, at_ns, value: Value| {
        if has_records { history.pair(at_ns, "membership", None, &value) } else { Ok(()) }
    };
    record(&mut history, 0, json!({"setup": {"api-v2": false, "lease-ms": 900}}))?;
    for ms in 0..puts {
        let (at_ns, round, phase_ms) = (ms * MILLISECOND, ms / ROUND_MS, ms % ROUND_MS);
        let step = |state: &str| {
            let stores = [1, 2].map(|id| json!({"id": id, "state": state}));
            json!({"fault": round, "name": "pause-two", "stores": stores})
        };
        if phase_ms == 0 {
            let regions = [0, 1, 2, 3].map(|id| {
                json!({
                    "region": id, "version": 1, "conf-ver": round, "start": format!("k{id}"),
                    "end": format!("k{}", id + 1), "voters": [id + 1, id + 2, id + 3],
                })
            });
            record(&mut history, at_ns, json!({"reported": regions}))?;
        } else if phase_ms == PAUSE_AT_MS {
            history.pair(at_ns, "pause", None, &step("stopped"))?;
        } else if phase_ms > PAUSE_AT_MS && phase_ms % RECORD_EVERY_MS == 0 {
            record(&mut history, at_ns, json!({"silent": {"stores": [1, 2], "at-ns": at_ns}}))?;
        }
        let key = format!("k{}-{}", ms % 4, ms % 10_000);
        let outcome = if phase_ms >= PAUSE_AT_MS && ms % 4 == 0 { "fail" } else { "ok" };
        history.ending_as(outcome, at_ns, "put", Some(&key), &json!(ms.to_string()))?;
        if phase_ms == ROUND_MS - 1 {
            history.pair(at_ns, "resume", None, &step("running"))?;
            let epoch = json!({"region": 0, "version": 1, "conf-ver": round, "at-ns": at_ns});
            record(&mut history, at_ns, json!({"confirmed": epoch}))?;
        }
    }
    history.file.flush()
}
