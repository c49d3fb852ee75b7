//! The flags of `check`, and the options of its judge.

use crate::{
    cli::{flags::reading::ReadArgs, values::quantities},
    failure::Exit,
};
use clap::{Args, ValueEnum};
use histories::Shard;
use judge::Judging;
use std::path::PathBuf;

/// The flags of `check`.
#[derive(Debug, Args)]
#[command(after_long_help = Exit::table())]
#[expect(clippy::struct_excessive_bools, reason = "each is a flag")]
pub struct CheckArgs {
    /// Run directories or archives, history files (- for stdin; plain, zstd or gzip), or
    /// directories from Jepsen (history.edn) or etcd's robustness tests (client-*/operations.json)
    #[arg(required = true, value_name = "PATH")]
    pub paths: Vec<PathBuf>,
    /// The flags for reading the histories
    #[command(flatten)]
    pub reading: ReadArgs,
    /// Model that the histories are checked against
    #[arg(long, value_enum, default_value = "kv")]
    pub model: ModelName,
    /// Initial value of every key [default: absent]
    #[arg(long, value_name = "VALUE")]
    pub initial: Option<String>,
    /// Engine for single-key operations; auto uses the near-linear check, and falls back to the
    /// search
    #[arg(long, value_enum, default_value = "auto")]
    pub engine: EngineName,
    /// Search steps per key before the verdict is unknown (a step explores one configuration, or
    /// compares eight)
    #[arg(long, value_name = "STEPS", default_value_t = checker::Budget::default().configurations)]
    #[arg(hide_short_help = true)]
    pub budget: u64,
    /// Search memory per key, in bytes or with a unit, before the verdict is unknown
    #[arg(long, value_name = "BYTES", default_value_t = checker::Budget::default().bytes)]
    #[arg(hide_short_help = true, value_parser = quantities::bytes::<u64>)]
    pub budget_bytes: u64,
    /// Transactions must see what had been acknowledged before they began; =false for only
    /// their own client's transactions
    #[arg(long, value_name = "BOOL", default_value_t = true, action = clap::ArgAction::Set)]
    #[arg(num_args = 0..=1, require_equals = true, default_missing_value = "true", hide_short_help = true)]
    pub real_time: bool,
    /// Without real time, transactions must see their own client's earlier ones; =false for plain
    /// snapshot isolation
    #[arg(long, value_name = "BOOL", default_value_t = true, action = clap::ArgAction::Set)]
    #[arg(num_args = 0..=1, require_equals = true, default_missing_value = "true", hide_short_help = true)]
    pub session_order: bool,
    /// Print the results as JSON
    #[arg(long)]
    pub json: bool,
    /// Print the results of all checks before the summary (single history only)
    #[arg(long, conflicts_with = "json")]
    pub details: bool,
    /// Number of threads for reading and checking [default: one per core]
    #[arg(long, value_name = "N", value_parser = clap::value_parser!(u16).range(1..=1024))]
    #[arg(hide_short_help = true)]
    pub threads: Option<u16>,
    /// Directory for counterexamples, with a subdirectory per history if there are several
    /// [default: the run directory; none for a file]
    #[arg(long, value_name = "DIR")]
    #[arg(hide_short_help = true)]
    pub counterexamples: Option<PathBuf>,
    /// Check the I-th of N equal parts of the keys (docs/many-machines.md)
    #[arg(long, value_name = "I/N", conflicts_with = "proof", hide_short_help = true)]
    pub shard: Option<Shard>,
    /// Merge the output of --shard --json, one file per shard, instead of checking
    #[arg(long, conflicts_with_all = ["shard", "proof"], hide_short_help = true)]
    pub merge: bool,
    /// Write a proof of each key's verdict, for `verify` (single history only)
    #[arg(long, value_name = "FILE", conflicts_with = "initial")]
    pub proof: Option<PathBuf>,
    /// Maximum number of invalid keys that get a counterexample
    #[arg(long, value_name = "N", default_value_t = checker::Options::default().counterexamples_max)]
    #[arg(hide_short_help = true)]
    pub counterexamples_max: u32,
}

/// The model that a history is checked against.
#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
pub enum ModelName {
    /// Registers with get, put and delete
    Register,
    /// Registers that also support compare-and-swap
    CasRegister,
    /// Every operation
    Kv,
}

/// The engine that decides a key.
#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
pub enum EngineName {
    /// The fastest applicable engine
    Auto,
    /// The near-linear check, for unique values
    NearLinear,
    /// The general search
    Search,
    /// The crate porcupine-rs
    Porcupine,
}

impl CheckArgs {
    /// Returns the options of the checker.
    pub fn options(&self) -> checker::Options {
        checker::Options {
            engine: match self.engine {
                EngineName::Auto => checker::Engine::Auto,
                EngineName::NearLinear => checker::Engine::NearLinear,
                EngineName::Search => checker::Engine::Search,
                EngineName::Porcupine => checker::Engine::Porcupine,
            },
            budget: checker::Budget { configurations: self.budget, bytes: self.budget_bytes },
            counterexamples_max: self.counterexamples_max,
            real_time: self.real_time,
        }
    }

    /// Returns the settings for checking the history that a path names.
    pub fn judging(&self, path: &std::path::Path) -> Judging {
        Judging {
            options: self.options(),
            model: match self.model {
                ModelName::Register => checker::Model::Register,
                ModelName::CasRegister => checker::Model::CasRegister,
                ModelName::Kv => checker::Model::Kv,
            },
            shard: self.shard.unwrap_or_default(),
            ignores_sessions: !self.session_order,
            initial: self.initial.clone(),
            ..self.reading.judging(path)
        }
    }
}
