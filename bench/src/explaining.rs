//! The share of explaining in the CPU time of `check`, and its growth.
//!
//! Each history is assessed from its file, in this process, with and without explanations.

use std::{
    collections::BTreeMap,
    path::{Path, PathBuf},
};

use histories::{Answer, Operation, Outcome, Value, What};
use judge::Judging;

use crate::{
    child::{median, time},
    engine::ticked_seconds,
    error::AnyError,
    generate::{Shape, generate},
};

/// The most that explaining may add.
const SHARE_MAX: f64 = 0.5;
/// The most that ten times the history may cost, with explanations, relative to ten times the cost.
/// The checker reads a long invalid history twice, and a short one once.
const GROWTH_MAX: f64 = 2.0;
/// The clock has hundredths of a second, so a measurement is repeated until it has taken this long.
const SECONDS_MIN: f64 = 0.5;

struct Row {
    name: &'static str,
    keys: u32,
    deletes: u32,
    /// One in so many reads returns an older value of its key.
    stale_every: u64,
}

const ROWS: [Row; 3] = [
    Row { name: "10,000 keys, a few stale reads", keys: 10_000, deletes: 0, stale_every: 10_000 },
    Row { name: "10,000 keys, deletes, 2 % stale", keys: 10_000, deletes: 5, stale_every: 50 },
    Row { name: "10 keys, deletes, 2 % stale", keys: 10, deletes: 5, stale_every: 50 },
];

/// Measures the given histories, or else generated ones of two sizes. Fails if a bound is exceeded.
pub fn print(files: &[PathBuf], operations: u64, repetitions: u32) -> Result<(), AnyError> {
    println!("| history | CPU | with explanations | added | growth |");
    println!("|---|---|---|---|---|");
    let (mut holds, mut grows_linearly) = (true, true);
    let mut row = |name: String, file: &Path, smaller: Option<f64>| {
        let [without, with] = measure(file, repetitions)?;
        let (share, growth) = (with / without - 1.0, smaller.map(|it| with / it));
        holds &= share <= SHARE_MAX && growth.is_none_or(|it| it <= 10.0 * GROWTH_MAX);
        let growth = growth.map_or_default(|it| format!("{it:.1}"));
        println!(
            "| {name} | {} | {} | {:.0} % | {growth} |",
            time(without),
            time(with),
            100.0 * share
        );
        Ok::<_, AnyError>(with)
    };
    for file in files {
        let seconds = row(file.display().to_string(), file, None)?;
        let directory = tempfile::tempdir()?;
        if let Some(copy) = with_longer_logs(file, directory.path())? {
            let [_, with] = measure(&copy, repetitions)?;
            grows_linearly &= with / seconds <= 10.0 * GROWTH_MAX;
            println!("| with ten times the logs | | {} | | {:.1} |", time(with), with / seconds);
        }
    }
    let directory = tempfile::tempdir()?;
    let file = directory.path().join("history.jsonl");
    for it in ROWS.iter().filter(|_| files.is_empty()) {
        let mut smaller = None;
        for size in [operations, operations.saturating_mul(10)] {
            write(&file, it, size)?;
            smaller = Some(row(format!("{size} operations, {}", it.name), &file, smaller)?);
        }
    }
    if holds && grows_linearly {
        Ok(())
    } else {
        Err("explaining adds more than half, or grows too fast".into())
    }
}

/// Copies the run of a history with each line of its logs ten times. Returns the copy's history.
fn with_longer_logs(history: &Path, to: &Path) -> Result<Option<PathBuf>, AnyError> {
    let (Some(run), Some(name)) = (history.parent(), history.file_name()) else { return Ok(None) };
    let Ok(logs) = std::fs::read_dir(run.join("logs")) else { return Ok(None) };
    for file in std::fs::read_dir(run)?.flatten().filter(|it| it.path().is_file()) {
        std::fs::copy(file.path(), to.join(file.file_name()))?;
    }
    std::fs::create_dir(to.join("logs"))?;
    for log in logs.flatten().filter(|it| it.file_type().is_ok_and(|it| it.is_file())) {
        let text = std::fs::read(log.path())?;
        let lines = text.split_inclusive(|it| *it == b'\n').flat_map(|it| it.repeat(10));
        std::fs::write(to.join("logs").join(log.file_name()), lines.collect::<Vec<u8>>())?;
    }
    Ok(Some(to.join(name)))
}

/// The median CPU time without explanations and with them.
fn measure(file: &Path, repetitions: u32) -> Result<[f64; 2], AnyError> {
    let mut all = [Vec::new(), Vec::new()];
    for _ in 0..repetitions.max(1) {
        for (detail, seconds) in
            [judge::Detail::Findings, judge::Detail::Explanations].into_iter().zip(&mut all)
        {
            let judging = Judging { detail, ..Judging::default() };
            let (begun, mut used, mut times) = (ticked_seconds("self"), 0.0, 0);
            while used < SECONDS_MIN && times < 10_000 {
                if judge::check_history(file, &judging)?.failure().is_none() {
                    return Err(format!("{} has no failure to explain", file.display()).into());
                }
                (used, times) = (ticked_seconds("self") - begun, times + 1);
            }
            seconds.push(used / f64::from(times));
        }
    }
    Ok(all.map(|it| median(it).unwrap_or(0.0)))
}

fn write(file: &Path, row: &Row, operations: u64) -> Result<(), AnyError> {
    let Row { keys, deletes, .. } = *row;
    let shape = Shape {
        operations,
        keys,
        clients: 16,
        zipf: 0.99,
        cas: 10,
        deletes,
        unknown: 20,
        crashed: 0,
        stale: true,
        seed: 1,
    };
    let mut writer = crate::history_file::writer(file, shape.seed)?;
    let (mut older, mut reads) = (BTreeMap::<_, Value>::new(), 0);
    generate(&shape, |mut event| {
        if let What::Complete(Operation::Get { key }, Outcome::Ok(Answer::Got(Some(value)))) =
            &mut event.what
        {
            let old = older.entry(key.clone()).or_insert_with(|| value.clone());
            reads += 1;
            if reads % row.stale_every == 0 {
                std::mem::swap(value, old);
            }
        }
        writer.write(&event)
    })?;
    writer.finish()?;
    Ok(())
}
