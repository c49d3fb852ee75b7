//! The flags of workloads that use transactions.

use super::parse_ms;
use clap::{
    Args, ValueEnum,
    builder::{PossibleValue, PossibleValuesParser},
};
use plan::config::{TargetConfig, TransactionConfig, TransactionFeature, TransactionMode};
use plan::read_paths::ReadPath;
use script::TransactionOption;

/// The flags of workloads that use transactions.
#[derive(Debug, Args)]
#[command(next_help_heading = "Transactions")]
pub struct TransactionArgs {
    /// Transaction mode
    #[arg(long, value_name = "MODE", value_enum, default_value = "both", hide_short_help = true)]
    pub txn_mode: TransactionMode,
    /// Use async commit: a transaction is acknowledged once all its keys are prewritten
    #[arg(long, hide_short_help = true)]
    pub async_commit: bool,
    /// Use one-phase commit for single-region transactions
    #[arg(long = "1pc", hide_short_help = true)]
    pub one_pc: bool,
    /// Maximum number of keys per transaction in append, txn-register, set and table
    #[arg(long, value_name = "N", default_value_t = TransactionConfig::default().length_max)]
    #[arg(hide_short_help = true)]
    pub max_txn_length: u32,
    /// Read-only transactions read a snapshot of this age, from any replica (seconds, or with a
    /// unit: 500ms)
    ///
    /// These historical reads use TiKV's Stale Read feature. They need --client direct, the default.
    #[arg(long, value_name = "TIME", default_value = "0", value_parser = parse_ms)]
    #[arg(hide_short_help = true)]
    pub read_staleness: u64,
    /// Optional behaviour of the direct client, separated by commas
    #[arg(
        long,
        value_enum,
        value_name = "FEATURES",
        value_delimiter = ',',
        hide_short_help = true
    )]
    pub txn_features: Vec<FeatureChoice>,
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

/// A value of `--txn-features`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum FeatureChoice {
    /// This feature.
    One(TransactionFeature),
    /// Every feature that fits the other flags.
    All,
}

impl ValueEnum for FeatureChoice {
    fn value_variants<'a>() -> &'a [Self] {
        static VARIANTS: std::sync::LazyLock<Vec<FeatureChoice>> = std::sync::LazyLock::new(|| {
            let features = TransactionFeature::value_variants().iter().copied();
            features.map(FeatureChoice::One).chain([FeatureChoice::All]).collect()
        });
        &VARIANTS
    }

    fn to_possible_value(&self) -> Option<PossibleValue> {
        match self {
            Self::One(feature) => feature.to_possible_value(),
            Self::All => {
                Some(PossibleValue::new("all").help("All that fit the target and the other flags"))
            }
        }
    }
}

fn option_names() -> PossibleValuesParser {
    let names =
        TransactionOption::ALL.iter().map(|it| PossibleValue::new(it.name()).help(it.help()));
    PossibleValuesParser::new(
        names.chain([PossibleValue::new("all").help("All that the target has")]),
    )
}

fn path_names() -> PossibleValuesParser {
    let names = ReadPath::ALL.iter().map(|it| PossibleValue::new(it.name()).help(it.help()));
    PossibleValuesParser::new(names.chain([PossibleValue::new("all").help("All that fit the run")]))
}

impl TransactionArgs {
    /// Returns the unchecked settings.
    pub fn config(&self, target: &TargetConfig) -> TransactionConfig {
        let mut config = TransactionConfig {
            mode: self.txn_mode,
            async_commit: self.async_commit,
            one_pc: self.one_pc,
            length_max: self.max_txn_length,
            // A time that does not fit is beyond the bound, and refused.
            read_staleness_ms: u32::try_from(self.read_staleness).unwrap_or(u32::MAX),
            gc: self.gc,
            ..TransactionConfig::default()
        };
        for choice in &self.txn_features {
            match choice {
                FeatureChoice::One(feature) => _ = config.features.insert(*feature),
                FeatureChoice::All => config.features.extend(config.possible_features(target)),
            }
        }
        config
    }
}
