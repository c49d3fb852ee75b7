//! The CPU time and peak memory of every command that reads a history, for each [`Shape`].
//!
//! In: the program and a size. Out: a Markdown table, whose ratios compare ten times that size with
//! the size itself. Its last columns compare the larger history's CPU time with that of `check`, and
//! per byte with that of gets and puts.

use std::path::Path;
use std::process::{Command, Stdio};

use clap::ValueEnum;

use crate::child::{Whole, whole_with_codes};
use crate::error::AnyError;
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

/// The cost of each command for one history.
struct Costs {
    file_bytes: u64,
    commands: Vec<Whole>,
}

/// Prints the table for gets and puts and for these shapes, or for all if there are none. A shape
/// whose command fails does not stop the others.
pub fn print(program: &Path, operations: u64, shapes: &[Shape]) -> Result<(), AnyError> {
    let program = &program.canonicalize()?;
    println!(
        "| shape | file (MB) | command | CPU (s) | × 10 | ratio | memory (MB) | × 10 | ratio \
         | to `check` | to plain, per byte |"
    );
    println!("|---|--:|---|--:|--:|--:|--:|--:|--:|--:|--:|");
    let is_wanted =
        |shape: &&Shape| **shape != Shape::Plain && (shapes.is_empty() || shapes.contains(shape));
    let mut failures = Vec::new();
    for validity in [Validity::Valid, Validity::Invalid] {
        let both_sizes = |shape| -> Result<[Costs; 2], AnyError> {
            let small = measure(program, shape, validity, operations)?;
            Ok([small, measure(program, shape, validity, 10 * operations)?])
        };
        let plain = both_sizes(Shape::Plain)?;
        print_rows(&format!("Plain, {validity:?}"), &plain, &plain[1]);
        for &shape in Shape::value_variants().iter().filter(is_wanted) {
            match both_sizes(shape) {
                Ok(costs) => print_rows(&format!("{shape:?}, {validity:?}"), &costs, &plain[1]),
                Err(error) => failures.push(error.to_string()),
            }
        }
    }
    if failures.is_empty() { Ok(()) } else { Err(failures.join("; ").into()) }
}

fn print_rows(title: &str, [small, large]: &[Costs; 2], plain: &Costs) {
    for (at, (name, ..)) in COMMANDS.iter().enumerate() {
        let seconds = |costs: &Costs| costs.commands[at].processor_seconds;
        let per_byte = |costs: &Costs| seconds(costs) / costs.file_bytes as f64;
        let megabytes = |costs: &Costs| costs.commands[at].peak_bytes as f64 / 1e6;
        println!(
            "| {title} | {:.0} | `{name}` | {} | {} | {:.1} | {:.1} |",
            large.file_bytes as f64 / 1e6,
            growth([seconds(small), seconds(large)], 3),
            growth([megabytes(small), megabytes(large)], 0),
            seconds(large) / large.commands[0].processor_seconds,
            per_byte(large) / per_byte(plain)
        );
    }
}

fn growth([small, large]: [f64; 2], digits: usize) -> String {
    format!("{small:.digits$} | {large:.digits$} | {:.1}", large / small)
}

fn measure(
    program: &Path,
    shape: Shape,
    validity: Validity,
    operations: u64,
) -> Result<Costs, AnyError> {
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
    Ok(Costs { file_bytes: history.metadata()?.len(), commands: costs })
}
