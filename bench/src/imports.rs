//! Histories in Jepsen's EDN, and the cost of `check` on them relative to our own format.
//!
//! Sixteen clients take random turns against a correct store, and 1 % of the responses are lost.
//! Transactions have one to four steps, half of them blind writes, and run under snapshot isolation.
//! As in Elle's generator, one of the 100 active keys is retired after 32 writes.

use std::fs::File;
use std::io::{self, BufWriter, Write};
use std::path::Path;

use clap::ValueEnum;
use rand::{RngExt, SeedableRng};
use rand_chacha::ChaCha8Rng;

use crate::child::time;
use crate::error::AnyError;
use crate::files::{check, medians};

const CLIENTS: usize = 16;
const KEYS: usize = 100;
const WRITES_MAX: u64 = 32;

/// A kind of history.
#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
pub enum Kind {
    /// Gets and puts in history.jsonl
    Raw,
    /// The same in EDN, under jepsen.independent
    Register,
    /// Elle's list-append
    ListAppend,
    /// Elle's rw-register
    RwRegister,
}

/// A key: the writes requested so far, the committed ones, and the time of the last commit.
#[derive(Default)]
struct Key {
    requested: u64,
    values: Vec<u64>,
    committed_at: u64,
}

struct Step {
    key: usize,
    written: Option<u64>,
    seen: Vec<u64>,
}

#[derive(Default)]
enum Phase {
    #[default]
    Idle,
    Invoked,
    StartedAt(u64),
    Ended(&'static str),
}

#[derive(Default)]
struct Client {
    process: usize,
    phase: Phase,
    steps: Vec<Step>,
}

/// Writes a valid history of this many operations.
pub fn write(kind: Kind, operations: u64, out: &mut impl Write) -> io::Result<()> {
    let is_txn = matches!(kind, Kind::ListAppend | Kind::RwRegister);
    let mut random = ChaCha8Rng::seed_from_u64(1);
    let mut keys: Vec<Key> = (0..KEYS).map(|_| Key::default()).collect();
    let mut active: Vec<usize> = (0..KEYS).collect();
    let mut clients: Vec<_> =
        (0..CLIENTS).map(|process| Client { process, ..Client::default() }).collect();
    let (mut begun, mut index, mut now) = (0, 0, 0);
    if kind == Kind::Raw {
        writeln!(out, r#"{{"format":"jepsen-tikv history","version":2}}"#)?;
    }
    while index < 2 * operations {
        let client = &mut clients[random.random_range(0..CLIENTS)];
        now += 1;
        let event = match client.phase {
            Phase::Idle if begun == operations => continue,
            Phase::Idle => {
                begun += 1;
                client.steps.clear();
                for _ in 0..if is_txn { random.random_range(1..=4) } else { 1 } {
                    let slot = random.random_range(0..KEYS);
                    let (key, is_write) = (active[slot], random.random());
                    keys[key].requested += u64::from(is_write);
                    let written = bool::then_some(is_write, keys[key].requested);
                    client.steps.push(Step { key, written, seen: Vec::new() });
                    if is_txn && keys[key].requested == WRITES_MAX {
                        active[slot] = keys.len();
                        keys.push(Key::default());
                    }
                }
                client.phase = Phase::Invoked;
                "invoke"
            }
            Phase::Invoked => {
                read(kind, &keys, &mut client.steps);
                client.phase = Phase::StartedAt(now);
                continue;
            }
            Phase::StartedAt(start) => {
                let writes = || client.steps.iter().filter_map(|it| Some((it.key, it.written?)));
                let commits = !is_txn || writes().all(|(key, _)| keys[key].committed_at < start);
                for (key, value) in writes().filter(|_| commits) {
                    keys[key].values.push(value);
                    keys[key].committed_at = now;
                }
                client.phase = Phase::Ended(if commits { "ok" } else { "fail" });
                continue;
            }
            Phase::Ended(outcome) => {
                client.phase = Phase::Idle;
                if random.random_bool(0.01) { "info" } else { outcome }
            }
        };
        write_event(kind, (index, event), client, out)?;
        client.process += if event == "info" { CLIENTS } else { 0 };
        index += 1;
    }
    out.flush()
}

/// Fills in what the reads see: the committed state, and the transaction's own writes.
fn read(kind: Kind, keys: &[Key], steps: &mut [Step]) {
    for at in 0..steps.len() {
        let committed = &keys[steps[at].key].values;
        let first = if kind == Kind::ListAppend { 0 } else { committed.len().saturating_sub(1) };
        let own =
            steps[..at].iter().filter(|it| it.key == steps[at].key).filter_map(|it| it.written);
        steps[at].seen = committed[first..].iter().copied().chain(own).collect();
    }
}

fn write_event(
    kind: Kind,
    (index, event): (u64, &str),
    Client { process, steps, .. }: &Client,
    out: &mut impl Write,
) -> io::Result<()> {
    let value = |step: &Step| match (step.written, step.seen.last()) {
        (Some(written), _) => Some(written.to_string()),
        (None, Some(_)) if event == "ok" && kind == Kind::ListAppend => {
            Some(format!("{:?}", step.seen).replace(',', ""))
        }
        (None, last) => last.filter(|_| event == "ok").map(u64::to_string),
    };
    let (time, key) = (index * 100_000, steps[0].key);
    let name = |step: &Step, [read, write]: [&'static str; 2]| step.written.map_or(read, |_| write);
    let edn = |step: &Step| value(step).unwrap_or_else(|| "nil".to_owned());
    let (f, value) = match kind {
        Kind::Raw => {
            let f = name(&steps[0], ["get", "put"]);
            let value = value(&steps[0]).map_or_else(|| "null".to_owned(), |it| format!("{it:?}"));
            return writeln!(
                out,
                r#"{{"index":{index},"time":{time},"process":{process},"type":"{event}","f":"{f}","key":"k{key}","value":{value}}}"#
            );
        }
        Kind::Register => (name(&steps[0], ["read", "write"]), format!("{key} {}", edn(&steps[0]))),
        Kind::ListAppend | Kind::RwRegister => {
            let names = ["r", if kind == Kind::ListAppend { "append" } else { "w" }];
            let step = |it: &Step| format!("[:{} {} {}]", name(it, names), it.key, edn(it));
            ("txn", steps.iter().map(step).collect::<Vec<_>>().join(" "))
        }
    };
    writeln!(
        out,
        "{{:index {index}, :time {time}, :type :{event}, :process {process}, :f :{f}, :value [{value}]}}"
    )
}

/// Prints the CPU time and memory of `check` for each kind, and their growth from a tenth of the size.
pub fn print(program: &Path, operations: u64, repetitions: u32) -> Result<(), AnyError> {
    let directory = tempfile::tempdir()?;
    println!(
        "| history | CPU (wall) | ratio to raw | peak memory | ratio to a tenth of the size |"
    );
    println!("|---|---|---|---|---|");
    let mut yardstick = None;
    for kind in Kind::value_variants() {
        let measure = |operations| {
            let file = directory.path().join("history");
            write(*kind, operations, &mut BufWriter::new(File::create(&file)?))?;
            let checks = (0..repetitions).map(|_| check(program, &file, directory.path()));
            Ok::<_, AnyError>(medians(&checks.collect::<Result<Vec<_>, _>>()?))
        };
        let ((_, tenth, _), (wall, cpu, peak)) = (measure(operations / 10)?, measure(operations)?);
        let (ratio, megabytes) = (cpu / *yardstick.get_or_insert(cpu), peak / 1_000_000);
        let (times, growth) = (format!("{} ({})", time(cpu), time(wall)), cpu / tenth);
        println!("| {kind:?} | {times} | {ratio:.1} | {megabytes} MB | {growth:.1} |");
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use checker::{Collector, Options, Validity};

    use super::*;

    #[test]
    fn histories_with_blind_writes_are_decided_with_and_without_real_time() {
        for kind in [Kind::Register, Kind::ListAppend, Kind::RwRegister] {
            let mut text = Vec::new();
            write(kind, 20_000, &mut text).expect("memory");
            let mut collector = Collector::new();
            let text = String::from_utf8(text).expect("UTF-8");
            for event in histories::import::read_edn(&text, None).events {
                collector.push(event.expect("well-formed")).expect("well-formed");
            }
            let history = collector.finish();
            for real_time in [true, false] {
                let verdict =
                    checker::check(&history, &Options { real_time, ..Options::default() });
                assert_eq!(verdict.validity, Validity::Valid, "{kind:?}: {:?}", verdict.reasons);
                assert!(verdict.operations.ok > 15_000, "{:?}", verdict.operations);
            }
        }
    }
}
