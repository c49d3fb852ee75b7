//! The growth of every command that reads a history, on [shapes](shape) that are drawn at random.
//!
//! In: the program, a size and seeds. Out: Markdown tables of each command's worst ratios between
//! ten times that size and the size itself, and of `report` against `check`. Standard error gets a
//! line for each shape. It fails if a correct store is called invalid, or if a proof is rejected.

mod history;
mod requests;
mod shape;
mod store;

use std::fs::File;
use std::path::{Path, PathBuf};
use std::process::{Command, Stdio};
use std::time::Instant;

use crate::child::{Whole, whole_with_codes};
use crate::error::AnyError;
use crate::shapes::{self, Validity};
use shape::Shape;

const HISTORY: &str = "history.jsonl";
const REPORT_SIZES: [u64; 2] = [100_000, 1_000_000];

/// The exit codes that a command may have, without and with a violation. A violation may go unseen,
/// a search may exceed its budget, and some verdicts have no proof.
type Codes = [&'static [i32]; 2];
const VERDICT: Codes = [&[0, 2], &[0, 1, 2]];
const SUCCESS: Codes = [&[0], &[0]];

const COMMANDS: [(&str, &str, Codes); 8] = [
    ("check", "check history.jsonl", VERDICT),
    ("check -", "check -", VERDICT),
    ("check --proof", "check history.jsonl --proof proof.jsonl", VERDICT),
    ("verify", "verify proof.jsonl history.jsonl", [&[0, 2], &[0, 2]]),
    ("report", "report history.jsonl", SUCCESS),
    ("report --list", "report --list history.jsonl", SUCCESS),
    ("minimize", "minimize history.jsonl --output minimal.jsonl", VERDICT),
    ("export", "export history.jsonl --out edn", SUCCESS),
];

/// The arguments of the benchmark.
#[derive(Debug, clap::Args)]
pub struct Args {
    /// The binary to measure [default: jepsen-tikv in this program's directory]
    #[arg(long)]
    pub program: Option<PathBuf>,
    /// Operations or transactions in the smaller histories
    #[arg(long, default_value_t = 4_000)]
    operations: u64,
    /// The seed of the first shape
    #[arg(long, default_value_t = 0)]
    seed: u64,
    /// Draw further shapes for this many seconds, and then compare `report` with `check`; 0 measures
    /// only the first shape
    #[arg(long, default_value_t = 170)]
    seconds: u64,
    /// Write the smaller history of the first shape instead, to standard output
    #[arg(long)]
    pub write: bool,
}

/// A command's costs for one shape at both sizes.
#[derive(Clone, Copy)]
struct Growth {
    seed: u64,
    costs: [Whole; 2],
}

impl Growth {
    fn time_ratio(&self) -> f64 {
        self.costs[1].processor_seconds / self.costs[0].processor_seconds
    }

    fn memory_ratio(&self) -> f64 {
        self.costs[1].peak_bytes as f64 / self.costs[0].peak_bytes as f64
    }
}

/// Writes the smaller history of the first shape to standard output.
pub fn write_first(args: &Args) -> Result<(), AnyError> {
    write(Path::new("-"), &Shape::of(args.seed), args.operations)
}

/// Prints the tables.
pub fn print(program: &Path, args: &Args) -> Result<(), AnyError> {
    let program = &program.canonicalize()?;
    let begun = Instant::now();
    let mut all: Vec<Vec<Growth>> = vec![Vec::new(); COMMANDS.len()];
    let mut seed = args.seed;
    loop {
        let shape = Shape::of(seed);
        let measure = |count| {
            measure(program, &shape, count).map_err(|error| format!("seed {seed}: {error}"))
        };
        let both = measure(args.operations)?.into_iter().zip(measure(10 * args.operations)?);
        let growths: Vec<Growth> = both.map(|costs| Growth { seed, costs: costs.into() }).collect();
        let [time, memory] = worst(&growths);
        eprintln!(
            "seed {seed}: at most {:.1} times the CPU time and {:.1} times the memory: {shape}",
            time.time_ratio(),
            memory.memory_ratio()
        );
        for (of_command, growth) in all.iter_mut().zip(growths) {
            of_command.push(growth);
        }
        if begun.elapsed().as_secs() >= args.seconds {
            break;
        }
        seed += 1;
    }
    println!(
        "Seeds {} to {seed}, with {} and {} operations:\n",
        args.seed,
        args.operations,
        10 * args.operations
    );
    print_worst(&all);
    if args.seconds > 0 {
        print_reports(program)?;
    }
    Ok(())
}

/// The growths with the highest ratios of CPU time and of memory.
fn worst(growths: &[Growth]) -> [&Growth; 2] {
    [Growth::time_ratio, Growth::memory_ratio].map(|ratio| {
        let worst = growths.iter().max_by(|a, b| ratio(a).total_cmp(&ratio(b)));
        worst.expect("there is at least one measurement")
    })
}

fn print_worst(all: &[Vec<Growth>]) {
    println!(
        "| command | worst CPU ratio | CPU (s) | seed | worst memory ratio | memory (MB) | seed |"
    );
    println!("|---|--:|--:|--:|--:|--:|--:|");
    for ((name, ..), growths) in COMMANDS.iter().zip(all) {
        let [time, memory] = worst(growths);
        let [short, long] = time.costs.map(|cost| cost.processor_seconds);
        let [small, large] = memory.costs.map(|cost| cost.peak_bytes / 1_000_000);
        println!(
            "| `{name}` | {:.1} | {short:.2}, {long:.2} | {} | {:.1} | {small}, {large} | {} |",
            time.time_ratio(),
            time.seed,
            memory.memory_ratio(),
            memory.seed
        );
    }
}

fn print_reports(program: &Path) -> Result<(), AnyError> {
    println!(
        "\n| history | operations | `check`, CPU (s) | `report` to `check` | `report --list` to `check` |"
    );
    println!("|---|--:|--:|--:|--:|");
    let histories = [
        ("Gets and puts", shapes::Shape::Plain, Validity::Valid),
        ("Gets and puts, invalid", shapes::Shape::Plain, Validity::Invalid),
        ("Queue", shapes::Shape::Queue, Validity::Valid),
    ];
    for (title, shape, validity) in histories {
        for size in REPORT_SIZES {
            let directory = tempfile::tempdir()?;
            shapes::write(&directory.path().join(HISTORY), shape, validity, size)?;
            let seconds = |arguments, code| -> Result<f64, AnyError> {
                let mut command = command(program, arguments, directory.path())?;
                Ok(whole_with_codes(&mut command, &[code])?.processor_seconds)
            };
            let check = seconds("check history.jsonl", i32::from(validity == Validity::Invalid))?;
            let report = seconds("report history.jsonl", 0)? / check;
            let list = seconds("report --list history.jsonl", 0)? / check;
            println!("| {title} | {size} | {check:.2} | {report:.1} | {list:.1} |");
        }
    }
    Ok(())
}

/// Runs every command on a shape's history of so many operations.
fn measure(program: &Path, shape: &Shape, count: u64) -> Result<Vec<Whole>, AnyError> {
    let directory = tempfile::tempdir()?;
    write(&directory.path().join(HISTORY), shape, count)?;
    let mut costs = Vec::new();
    for (name, arguments, codes) in COMMANDS {
        let mut command = command(program, arguments, directory.path())?;
        if !shape.real_time && name.starts_with("check") {
            command.arg("--real-time=false");
        }
        let cost = whole_with_codes(&mut command, codes[usize::from(shape.violation.is_some())]);
        costs.push(cost.map_err(|error| format!("`{name}` of {count} operations: {error}"))?);
    }
    Ok(costs)
}

/// The program with these arguments, in the directory of a history that is also its standard input.
fn command(program: &Path, arguments: &str, directory: &Path) -> Result<Command, AnyError> {
    let mut command = Command::new(program);
    command.args(arguments.split(' ')).current_dir(directory);
    command.stdin(File::open(directory.join(HISTORY))?).stderr(Stdio::null());
    Ok(command)
}

fn write(file: &Path, shape: &Shape, count: u64) -> Result<(), AnyError> {
    let mut writer = crate::history_file::writer(file, shape.seed)?;
    history::generate(shape, count, |event| writer.write(&event))?;
    writer.finish()?;
    Ok(())
}
