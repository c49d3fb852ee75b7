//! The flags of workloads that use transactions.

use crate::cli::parse_ms;
use clap::{
    Args, ValueEnum,
    builder::{PossibleValue, PossibleValuesParser},
};
use plan::config::{TransactionFeature, TransactionMode};
use plan::options::built_in;
use plan::workload::read_paths::ReadPath;
use serde::Serialize;
use transactions::TransactionOption;

/// The flags of workloads that use transactions.
#[derive(Debug, Args, Serialize)]
#[serde(rename_all = "kebab-case")]
#[command(next_help_heading = "Transactions")]
pub struct TransactionArgs {
    /// Transaction mode
    #[arg(long, value_name = "MODE", value_enum, default_value = built_in("--txn-mode"), hide_short_help = true)]
    pub txn_mode: TransactionMode,
    /// Use async commit: a transaction is acknowledged once all its keys are prewritten
    #[arg(long, hide_short_help = true)]
    pub async_commit: bool,
    /// Use one-phase commit for single-region transactions
    #[arg(long = "1pc", hide_short_help = true)]
    #[serde(rename = "1pc")]
    pub one_pc: bool,
    /// Maximum number of keys per transaction in append, txn-register, set and table
    #[arg(long, value_name = "N", default_value = built_in("--max-txn-length"))]
    #[arg(hide_short_help = true)]
    pub max_txn_length: u32,
    /// Read-only transactions read a snapshot of this age, from any replica (seconds, or with a
    /// unit: 500ms)
    ///
    /// These historical reads use TiKV's Stale Read feature. They need --client direct, the default.
    #[arg(long, value_name = "TIME", default_value = built_in("--read-staleness"), value_parser = parse_ms)]
    #[arg(hide_short_help = true)]
    pub read_staleness: u64,
    /// Optional behaviour of the direct client, separated by commas
    #[arg(
        long,
        value_parser = feature_names(),
        value_name = "FEATURES",
        value_delimiter = ',',
        hide_short_help = true
    )]
    pub txn_features: Vec<String>,
    /// Options of the transaction protocol, separated by commas; each transaction draws from them
    ///
    /// With --interleave the default is all of them.
    #[arg(long, value_name = "OPTIONS", value_delimiter = ',', hide_short_help = true)]
    #[arg(value_parser = option_names())]
    pub txn_options: Vec<String>,
    /// On real TiKV, also read through these paths, separated by commas
    #[arg(long, value_name = "PATHS", value_delimiter = ',', hide_short_help = true)]
    #[arg(value_parser = path_names())]
    pub read_paths: Vec<String>,
    /// Run garbage collection, with long-running snapshots that read across it
    ///
    /// Only on real clusters that the tester starts. Needs a --time of 40 seconds or more. A raw
    /// workload needs --api-version 2, and gets compactions instead of snapshots.
    #[arg(long, hide_short_help = true)]
    pub gc: bool,
}

fn feature_names() -> PossibleValuesParser {
    let names =
        TransactionFeature::value_variants().iter().filter_map(ValueEnum::to_possible_value);
    let all = PossibleValue::new("all").help("All that fit the target and the other flags");
    PossibleValuesParser::new(names.chain([all]))
}

fn option_names() -> PossibleValuesParser {
    let names = TransactionOption::ALL.iter().map(|it| {
        let limit = if it.is_embedded() { "" } else { " (real TiKV)" };
        PossibleValue::new(it.name()).help(format!("{}{limit}", it.help()))
    });
    PossibleValuesParser::new(
        names.chain([PossibleValue::new("all")
            .help("All that fit the target and the run, except short-waits and range-deletes")]),
    )
}

fn path_names() -> PossibleValuesParser {
    let names = ReadPath::ALL.iter().map(|it| PossibleValue::new(it.name()).help(it.help()));
    PossibleValuesParser::new(names.chain([PossibleValue::new("all").help("All that fit the run")]))
}
