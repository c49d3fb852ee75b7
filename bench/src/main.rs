//! Measures the cost of the checker: engines side by side on the same histories, and whole commands
//! from file to verdict.
//!
//! `bench/run` makes the tables of docs/benchmarks.md in one run. This program makes histories from
//! a seed, runs each measurement in a process of its own, and prints Markdown.

mod change_feed;
mod child;
mod commands;
mod contention;
mod engine;
mod error;
mod explaining;
mod files;
mod generate;
mod history_file;
mod imports;
mod random_shapes;
mod scaling;
mod shapes;
mod table;

use std::io::BufWriter;
use std::path::{Path, PathBuf};

use checker::Engine;
use clap::{Parser, Subcommand};
use error::AnyError;

/// Measure the cost of the checker
#[derive(Debug, Parser)]
struct Cli {
    #[command(subcommand)]
    command: Command,
}

#[derive(Debug, Subcommand)]
enum Command {
    /// The default engine, porcupine-rs and Porcupine on the same histories in memory
    Engines {
        /// CPU time limit of one measurement, in seconds
        #[arg(long, default_value_t = 60)]
        seconds_max: u64,
        /// Memory limit of one measurement, in GB
        #[arg(long, default_value_t = 8)]
        gigabytes_max: u64,
        /// Only rows whose name contains this
        #[arg(long)]
        only: Option<String>,
    },
    /// `jepsen-tikv check` from file to verdict, on histories of growing size
    Growth {
        /// The binary to measure [default: jepsen-tikv in this program's directory]
        #[arg(long)]
        program: Option<PathBuf>,
        /// Sizes in operations; a hundred million take 22 GB of disk
        #[arg(long, value_delimiter = ',', default_value = "1000000,10000000")]
        sizes: Vec<u64>,
        /// Directory for temporary files
        #[arg(long, default_value_os_t = std::env::temp_dir())]
        directory: PathBuf,
        /// Number of repetitions
        #[arg(long, default_value_t = 3)]
        repetitions: u32,
        /// The histories
        #[command(flatten)]
        shape: generate::Shape,
    },
    /// `jepsen-tikv check` on Jepsen's EDN, against the same number of operations in our format
    Imports {
        /// The binary to measure [default: jepsen-tikv in this program's directory]
        #[arg(long)]
        program: Option<PathBuf>,
        /// Operations or transactions in each history
        #[arg(long, default_value_t = 1_000_000)]
        operations: u64,
        /// Number of repetitions
        #[arg(long, default_value_t = 3)]
        repetitions: u32,
        /// Write a history of this kind instead, to standard output
        #[arg(long, value_enum, value_name = "KIND")]
        write: Option<imports::Kind>,
    },
    /// `jepsen-tikv check` on a history with and without its change feed
    ChangeFeed {
        /// The binary to measure [default: jepsen-tikv in this program's directory]
        #[arg(long)]
        program: Option<PathBuf>,
        /// Sizes in rows of the feed
        #[arg(long, value_delimiter = ',', default_value = "1000000,10000000")]
        sizes: Vec<u64>,
        /// Number of repetitions
        #[arg(long, default_value_t = 1)]
        repetitions: u32,
    },
    /// `jepsen-tikv check` on ten times the puts of a raw change feed, faults, lock waits and range deletes
    Scaling {
        /// The binary to measure [default: jepsen-tikv in this program's directory]
        #[arg(long)]
        program: Option<PathBuf>,
        /// Puts of the smaller feed
        #[arg(long, default_value_t = 100_000)]
        puts: u64,
        /// Faults of the smaller history
        #[arg(long, default_value_t = 8_000)]
        faults: u64,
        /// Number of repetitions
        #[arg(long, default_value_t = 3)]
        repetitions: u32,
    },
    /// Every command that reads a history, on valid and invalid shapes and on ten times their size
    Commands {
        /// The binary to measure [default: jepsen-tikv in this program's directory]
        #[arg(long)]
        program: Option<PathBuf>,
        /// Operations, or steps of transactions, in the smaller histories
        #[arg(long, default_value_t = 10_000)]
        operations: u64,
        /// The shapes beside the plain one [default: all]
        #[arg(long, value_enum, value_delimiter = ',')]
        shapes: Vec<shapes::Shape>,
        /// Write a history of the first shape instead, to standard output
        #[arg(long, value_enum, value_name = "VALIDITY", requires = "shapes")]
        write: Option<shapes::Validity>,
    },
    /// Every command that reads a history, on random shapes and on ten times their size
    RandomShapes(random_shapes::Args),
    /// Checking invalid histories with and without explanations; fails if they cost too much
    Explaining {
        /// Histories to measure instead of generated ones; a run is measured with ten times its logs too
        files: Vec<PathBuf>,
        /// Operations of the smaller histories
        #[arg(long, default_value_t = 50_000)]
        operations: u64,
        /// Number of repetitions
        #[arg(long, default_value_t = 3)]
        repetitions: u32,
    },
    /// One measurement, in the process that `engines` starts for it
    #[command(hide = true)]
    Engine {
        /// The history
        file: PathBuf,
        /// auto or porcupine
        #[arg(long)]
        engine: String,
        /// Number of repetitions
        #[arg(long)]
        repetitions: u32,
    },
}

fn main() -> Result<(), AnyError> {
    match Cli::parse().command {
        Command::Engines { seconds_max, gigabytes_max, only } => {
            let bounds = child::Bounds { seconds_max, gigabytes_max };
            table::print(bounds, only.as_deref())
        }
        Command::Growth { program, sizes, directory, repetitions, shape } => {
            files::growth(&program_or_sibling(program)?, &directory, &shape, &sizes, repetitions)
        }
        Command::Imports { program, operations, repetitions, write: None } => {
            imports::print(&program_or_sibling(program)?, operations, repetitions)
        }
        Command::Imports { operations, write: Some(kind), .. } => {
            Ok(imports::write(kind, operations, &mut BufWriter::new(std::io::stdout().lock()))?)
        }
        Command::ChangeFeed { program, sizes, repetitions } => {
            change_feed::print(&program_or_sibling(program)?, &sizes, repetitions)
        }
        Command::Scaling { program, puts, faults, repetitions } => {
            scaling::print(&program_or_sibling(program)?, puts, faults, repetitions)
        }
        Command::Commands { program, operations, shapes, write: None } => {
            commands::print(&program_or_sibling(program)?, operations, &shapes)
        }
        Command::Commands { operations, shapes, write: Some(validity), .. } => {
            shapes::write(Path::new("-"), shapes[0], validity, operations)
        }
        Command::RandomShapes(args) if args.write => random_shapes::write_first(&args),
        Command::RandomShapes(args) => {
            random_shapes::print(&program_or_sibling(args.program.clone())?, &args)
        }
        Command::Explaining { files, operations, repetitions } => {
            explaining::print(&files, operations, repetitions)
        }
        Command::Engine { file, engine, repetitions } => {
            let engine = match engine.as_str() {
                "porcupine" => Engine::Porcupine,
                _ => Engine::Auto,
            };
            let measured = engine::in_memory(&file, engine, repetitions)?;
            println!("{}", serde_json::to_string(&measured)?);
            Ok(())
        }
    }
}

/// Returns the path of the program to measure.
fn program_or_sibling(program: Option<PathBuf>) -> Result<PathBuf, AnyError> {
    let program = match program {
        Some(program) => program,
        None => std::env::current_exe()?.with_file_name("jepsen-tikv"),
    };
    if !program.is_file() {
        let path = program.display();
        return Err(format!("{path} does not exist: build it with cargo build --release").into());
    }
    Ok(program)
}
