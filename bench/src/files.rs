//! The table of whole commands: from a file to the verdict.
//!
//! In: the program, sizes, repetitions. Out: Markdown tables on standard output. Times are medians,
//! on all processors together and (in parentheses) on the wall; memory is the peak of the whole
//! process.

use std::path::Path;
use std::process::Command;

use crate::child::{Whole, median, time, whole};
use crate::error::AnyError;
use crate::generate::Shape;

/// Prints the growth of time and memory: the cost of the program for histories of several sizes.
pub fn growth(
    program: &Path,
    directory: &Path,
    shape: &Shape,
    sizes: &[u64],
    repetitions: u32,
) -> Result<(), AnyError> {
    println!("| operations | seconds | per million | growth | peak memory | bytes per operation |");
    println!("|---|---|---|---|---|---|");
    let mut first = None;
    for &operations in sizes {
        let file = directory.join(format!("growth-{operations}.jsonl"));
        crate::history_file::write_history(&file, &Shape { operations, ..shape.clone() })?;
        let checks: Result<Vec<Whole>, AnyError> =
            (0..repetitions).map(|_| check(program, &file, directory)).collect();
        std::fs::remove_file(&file)?;
        let (wall, processor, peak) = medians(&checks?);
        let for_a_million = processor / operations as f64 * 1e6;
        let growth = for_a_million / *first.get_or_insert(for_a_million);
        println!(
            "| {operations} | {} ({}) | {} | {growth:.2} | {:.0} MB | {:.0} |",
            time(processor),
            time(wall),
            time(for_a_million),
            peak as f64 / 1e6,
            peak as f64 / operations as f64
        );
    }
    println!();
    Ok(())
}

pub fn check(program: &Path, file: &Path, counterexamples: &Path) -> Result<Whole, AnyError> {
    let mut command = Command::new(program);
    command.arg("check").arg(file).arg("--counterexamples").arg(counterexamples);
    whole(&mut command)
}

pub fn medians(checks: &[Whole]) -> (f64, f64, u64) {
    let of = |what: fn(&Whole) -> f64| median(checks.iter().map(what).collect()).unwrap_or(0.0);
    let peak = checks.iter().map(|check| check.peak_bytes).max().unwrap_or(0);
    (of(|check| check.seconds), of(|check| check.processor_seconds), peak)
}
