//! The flags of `check`, and the options of its judge.

use crate::{cli::reading::ReadArgs, failure::Exit};
use clap::{Args, ValueEnum};
use histories::Shard;
use judge::Judging;
use std::path::PathBuf;

/// The flags of `check`.
#[derive(Debug, Args)]
#[command(after_long_help = Exit::table())]
#[expect(clippy::struct_excessive_bools, reason = "each is a flag")]
pub struct CheckArgs {
    /// Run directories, history files (- = standard input; plain or compressed with zstd or gzip),
    /// or folders of Jepsen (history.edn in it) and etcd's robustness tests
    /// (client-*/operations.json)
    #[arg(required = true)]
    pub paths: Vec<PathBuf>,
    /// The flags for reading the histories
    #[command(flatten)]
    pub reading: ReadArgs,
    /// Model that the histories are checked against
    #[arg(long, value_enum, default_value = "kv")]
    pub model: ModelName,
    /// The value that every key has at first [default: absent]
    #[arg(long)]
    pub initial: Option<String>,
    /// The engine that decides single operations: the near-linear check and the search where it
    /// cannot, one of them, or porcupine-rs
    #[arg(long, value_enum, default_value = "auto")]
    pub engine: EngineName,
    /// Steps of a search for one key before it says unknown (a step explores a configuration, or
    /// compares eight)
    #[arg(long, default_value_t = checker::Budget::default().configurations)]
    #[arg(hide_short_help = true)]
    pub budget: u64,
    /// Bytes that a search may hold configurations in for one key before it says unknown
    #[arg(long, default_value_t = checker::Budget::default().bytes)]
    #[arg(hide_short_help = true)]
    pub budget_bytes: u64,
    /// Transactions must see what had been acknowledged before they began; =false for plain
    /// snapshot isolation
    #[arg(long, value_name = "BOOL", default_value_t = true, action = clap::ArgAction::Set)]
    #[arg(num_args = 0..=1, require_equals = true, default_missing_value = "true", hide_short_help = true)]
    pub real_time: bool,
    /// Print the judgements as JSON
    #[arg(long)]
    pub json: bool,
    /// Print everything that is judged before the ending, if it is one history
    #[arg(long, conflicts_with = "json")]
    pub details: bool,
    /// Threads that read and judge [default: one for each core]
    #[arg(long, value_parser = clap::value_parser!(u16).range(1..=1024))]
    #[arg(hide_short_help = true)]
    pub threads: Option<u16>,
    /// The folder where counterexamples go; of several histories each gets a folder in it [default:
    /// the run directory; nowhere for a file]
    #[arg(long, value_name = "FOLDER")]
    #[arg(hide_short_help = true)]
    pub counterexamples: Option<PathBuf>,
    /// Judge the I-th of N equal parts of the keys (docs/many-machines.md)
    #[arg(long, value_name = "I/N", conflicts_with = "proof", hide_short_help = true)]
    pub shard: Option<Shard>,
    /// Put together what --shard and --json printed, a file for each shard, instead of judging
    #[arg(long, conflicts_with_all = ["shard", "proof"], hide_short_help = true)]
    pub merge: bool,
    /// Write what the verdict on each key rests on, for `verify`; of one history only
    #[arg(long, value_name = "FILE", conflicts_with = "initial")]
    pub proof: Option<PathBuf>,
    /// Number of invalid keys that get a counterexample, at most
    #[arg(long, value_name = "N", default_value_t = checker::Options::default().counterexamples_max)]
    #[arg(hide_short_help = true)]
    pub counterexamples_max: u32,
}

/// The model that a history is checked against.
#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
pub enum ModelName {
    /// Registers with get, put and delete
    Register,
    /// Registers that can be compared and swapped as well
    CasRegister,
    /// Every operation
    Kv,
}

/// The engine that decides a key.
#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
pub enum EngineName {
    /// The fastest that can
    Auto,
    /// The near-linear check of unique values
    NearLinear,
    /// The general search
    Search,
    /// The crate porcupine-rs
    Porcupine,
}

impl CheckArgs {
    /// Returns the options of the judge.
    pub fn judging(&self) -> Judging {
        Judging {
            options: checker::Options {
                engine: match self.engine {
                    EngineName::Auto => checker::Engine::Auto,
                    EngineName::NearLinear => checker::Engine::NearLinear,
                    EngineName::Search => checker::Engine::Search,
                    EngineName::Porcupine => checker::Engine::Porcupine,
                },
                budget: checker::Budget { configurations: self.budget, bytes: self.budget_bytes },
                counterexamples_max: self.counterexamples_max,
                real_time: self.real_time,
            },
            model: match self.model {
                ModelName::Register => checker::Model::Register,
                ModelName::CasRegister => checker::Model::CasRegister,
                ModelName::Kv => checker::Model::Kv,
            },
            shard: self.shard.unwrap_or_default(),
            reading: self.reading.options(),
            named: false,
            initial: self.initial.clone(),
        }
    }
}
