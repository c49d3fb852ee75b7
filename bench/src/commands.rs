//! The CPU time and peak memory of every command that reads a history, for each [`Shape`].
//!
//! In: the program and a size. Out: a Markdown table, whose ratios compare ten times that size with
//! the size itself.

use std::path::Path;
use std::process::{Command, Stdio};

use clap::ValueEnum;

use crate::AnyError;
use crate::child::{Whole, whole_with_codes};
use crate::shapes::{self, Shape, Validity};

/// Each command's name, its arguments, and its exit codes for a valid and an invalid history.
/// `verify` exits with 2 if there are more invalid keys than counterexamples.
const COMMANDS: [(&str, &str, [&[i32]; 2]); 7] = [
    ("check", "check history.jsonl", [&[0], &[1]]),
    ("report", "report history.jsonl", [&[0], &[0]]),
    ("report --list", "report --list history.jsonl", [&[0], &[0]]),
    ("minimize", "minimize history.jsonl --output minimal.jsonl", [&[0], &[1]]),
    ("export", "export history.jsonl --out edn", [&[0], &[0]]),
    ("check --proof", "check history.jsonl --proof proof.jsonl", [&[0], &[1]]),
    ("verify", "verify proof.jsonl history.jsonl", [&[0], &[0, 2]]),
];

/// Prints the table for these shapes, or for all if there are none.
pub fn print(program: &Path, operations: u64, shapes: &[Shape]) -> Result<(), AnyError> {
    let program = &program.canonicalize()?;
    println!(
        "| shape | file (MB) | command | CPU (s) | × 10 | ratio | memory (MB) | × 10 | ratio |"
    );
    println!("|---|--:|---|--:|--:|--:|--:|--:|--:|");
    for &shape in if shapes.is_empty() { Shape::value_variants() } else { shapes } {
        for validity in [Validity::Valid, Validity::Invalid] {
            let (_, small) = measure(program, shape, validity, operations)?;
            let (bytes, large) = measure(program, shape, validity, 10 * operations)?;
            for ((name, ..), (small, large)) in COMMANDS.iter().zip(small.iter().zip(&large)) {
                let seconds = [small, large].map(|cost| cost.processor_seconds);
                let megabytes = [small, large].map(|cost| cost.peak_bytes as f64 / 1e6);
                println!(
                    "| {shape:?}, {validity:?} | {:.0} | `{name}` | {} | {} |",
                    bytes as f64 / 1e6,
                    growth(seconds, 2),
                    growth(megabytes, 0)
                );
            }
        }
    }
    Ok(())
}

fn growth([small, large]: [f64; 2], digits: usize) -> String {
    format!("{small:.digits$} | {large:.digits$} | {:.1}", large / small)
}

/// Returns the size of the history's file, and the cost of each command.
fn measure(
    program: &Path,
    shape: Shape,
    validity: Validity,
    operations: u64,
) -> Result<(u64, Vec<Whole>), AnyError> {
    let directory = tempfile::tempdir()?;
    let history = directory.path().join("history.jsonl");
    shapes::write(&history, shape, validity, operations)?;
    let mut costs = Vec::new();
    for (name, arguments, codes) in COMMANDS {
        let mut command = Command::new(program);
        command.args(arguments.split(' ')).current_dir(&directory).stderr(Stdio::null());
        let cost = whole_with_codes(&mut command, codes[validity as usize]);
        costs.push(cost.map_err(|error| format!("{name} of {shape:?}, {validity:?}: {error}"))?);
    }
    Ok((history.metadata()?.len(), costs))
}
