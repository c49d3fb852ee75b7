//! The growth of some checks' CPU time with ten times the input.
//!
//! The raw change feed has ten keys, and a subscriber that is away for a tenth of the puts. The
//! liveness check gets pauses of a leader with four outages each. All runs are correct.

use std::collections::BTreeMap;
use std::fs::File;
use std::io::{self, BufWriter, Write};
use std::path::Path;

use serde_json::{Value, json};

use crate::child::time;
use crate::contention::{write_range_deletes, write_waits};
use crate::error::AnyError;
use crate::files::{check, medians};

const KEYS: u64 = 10;
/// The puts of one subscription, and those among them that precede its initial scan.
const PUTS_PER_SUBSCRIPTION: u64 = 500;
const PUTS_WHILE_AWAY: u64 = 50;
const OUTAGES_PER_FAULT: u64 = 4;
const SECOND: u64 = 1_000_000_000;

/// Prints the CPU time of `check` for so many puts and faults, and for ten times as many.
/// There are as many requests for locks as puts, and as many range deletes as faults.
pub fn print(program: &Path, puts: u64, faults: u64, repetitions: u32) -> Result<(), AnyError> {
    type Generate = fn(&Path, u64) -> io::Result<()>;
    let directory = tempfile::tempdir()?;
    let history = directory.path().join("history.jsonl");
    println!("| input | size | CPU | with ten times the size | ratio |");
    println!("|---|---|---|---|---|");
    let cases: [(&str, u64, Generate); 4] = [
        ("puts of a raw feed", puts, write_raw_feed),
        ("faults", faults, write_faults),
        ("requests for locks", puts, write_waits),
        ("range deletes", faults, write_range_deletes),
    ];
    for (name, size, generate) in cases {
        let measure = |size| {
            generate(directory.path(), size)?;
            let checks = (0..repetitions).map(|_| check(program, &history, directory.path()));
            Ok::<_, AnyError>(medians(&checks.collect::<Result<Vec<_>, _>>()?).1)
        };
        let (small, large) = (measure(size)?, measure(size * 10)?);
        println!("| {name} | {size} | {} | {} | {:.1} |", time(small), time(large), large / small);
    }
    Ok(())
}

pub(crate) struct History {
    pub file: BufWriter<File>,
    index: u64,
}

impl History {
    pub fn create(directory: &Path, announced: &str) -> io::Result<Self> {
        let mut file = BufWriter::new(File::create(directory.join("history.jsonl"))?);
        writeln!(file, r#"{{"format":"jepsen-tikv history","version":2,"{announced}":true}}"#)?;
        Ok(Self { file, index: 0 })
    }

    /// Writes an invocation and its completion: of a client if there is a key, else of the nemesis.
    pub fn pair(
        &mut self,
        at_ns: u64,
        f: &str,
        key: Option<&str>,
        value: &Value,
    ) -> io::Result<()> {
        let process = if key.is_some() { json!(0) } else { json!("nemesis") };
        let end = if key.is_some() { "ok" } else { "info" };
        for kind in ["invoke", end] {
            let value = if (f, kind) == ("get", "invoke") { &Value::Null } else { value };
            let event = json!({
                "index": self.index, "time": at_ns + self.index, "process": process, "type": kind,
                "f": f, "key": key, "value": value,
            });
            writeln!(self.file, "{event}")?;
            self.index += 1;
        }
        Ok(())
    }
}

fn write_raw_feed(directory: &Path, puts: u64) -> io::Result<()> {
    let mut history = History::create(directory, "change-feed")?;
    let mut feed = BufWriter::new(File::create(directory.join("change-feed.jsonl"))?);
    writeln!(feed, r#"{{"format":"jepsen-tikv change feed","version":1}}"#)?;
    let (mut newest, subscriptions) = (BTreeMap::new(), puts.div_ceil(PUTS_PER_SUBSCRIPTION));
    for id in 1..=subscriptions {
        let (checkpoint, resolved) = ((id - 1) * PUTS_PER_SUBSCRIPTION, id * PUTS_PER_SUBSCRIPTION);
        let range =
            json!({"id": id, "region": 2, "start": "k", "end": "l", "checkpoint": checkpoint});
        writeln!(feed, "{}", json!({"subscribed": range}))?;
        for ts in checkpoint + 1..=resolved {
            let (key, value) = (format!("k{}", ts % KEYS), json!(ts.to_string()));
            history.pair(0, "put", Some(&key), &value)?;
            // The initial scan sends only the newest version of each key.
            if ts + KEYS > checkpoint + PUTS_WHILE_AWAY {
                let row = json!({
                    "kind": "committed", "key": key, "start-ts": ts, "commit-ts": ts, "value": value,
                });
                writeln!(feed, "{}", json!({"row": [id, row]}))?;
            }
            if ts == checkpoint + PUTS_WHILE_AWAY {
                writeln!(feed, "{}", json!({"initialized": id}))?;
            }
            newest.insert(key, value);
        }
        writeln!(feed, "{}", json!({"resolved": {"id": id, "ts": resolved}}))?;
        if id < subscriptions {
            writeln!(feed, "{}", json!({"ended": {"id": id, "why": "left"}}))?;
        } else {
            writeln!(feed, "{}\n\"end\"", json!({"settled": resolved}))?;
        }
    }
    for (key, value) in newest {
        history.pair(0, "get", Some(&key), &value)?;
    }
    history.file.flush()?;
    feed.flush()
}

fn write_faults(directory: &Path, faults: u64) -> io::Result<()> {
    let mut history = History::create(directory, "liveness")?;
    let timing = json!({
        "election-min-ms": 1_000, "election-max-ms": 2_000, "lease-ms": 900, "wake-ms": 0,
        "region-heartbeat-ms": 2_000, "store-heartbeat-ms": 1_000, "advance-ts-ms": 200,
        "peer-down-ms": 600_000, "store-down-ms": 1_800_000, "pd-lease-ms": 5_000,
    });
    let setup = json!({"setup": {"timing": timing, "required": ["service"]}});
    history.pair(0, "liveness", None, &setup)?;
    history.pair(0, "put", Some("k"), &json!("v"))?;
    for fault in 0..faults {
        let (begin_ns, store) = ((fault * 10 + 1) * SECOND, fault % 3 + 1);
        let end_ns = begin_ns + 2 * SECOND;
        let step = |state: &str| json!({"fault": fault, "name": "pause-leader", "stores": [{"id": store, "state": state}]});
        history.pair(begin_ns, "pause", None, &step("stopped"))?;
        for region in 1..=OUTAGES_PER_FAULT {
            let outage = json!({
                "region": region, "begin-ns": begin_ns, "end-ns": end_ns, "leader-before": store,
                "leader-after": store % 3 + 1, "voters": [[1, 2, 3]],
            });
            history.pair(end_ns, "liveness", None, &json!({"outage": outage}))?;
        }
        history.pair(end_ns + SECOND, "resume", None, &step("running"))?;
    }
    let end_ns = (faults * 10 + 1) * SECOND;
    history.pair(end_ns, "liveness", None, &json!({"served": OUTAGES_PER_FAULT}))?;
    history.pair(end_ns, "get", Some("k"), &json!("v"))?;
    history.file.flush()
}
