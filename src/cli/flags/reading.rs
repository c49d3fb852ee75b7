//! The flags for reading a history, for every command that reads foreign histories.

use clap::{Args, ValueEnum};
use histories::{
    Format, ReadOptions,
    import::{Conventions, FailedCas, NilReads, OrderSource},
};

/// The flags for reading a history.
#[derive(Debug, Clone, Copy, Default, Args)]
pub struct ReadArgs {
    /// The history's format [default: detected from its beginning]
    #[arg(long, value_enum)]
    pub format: Option<FormatName>,
    /// Values in EDN and text logs are [key value], as jepsen.independent writes them; =false for
    /// values of one register [default: detected]
    #[arg(
        long,
        value_name = "BOOL",
        num_args = 0..=1,
        require_equals = true,
        default_missing_value = "true"
    )]
    #[arg(value_parser = clap::builder::BoolishValueParser::new())]
    pub independent: Option<bool>,
    /// What orders the operations in EDN, JSON and text logs [default: detected]
    #[arg(long, value_enum, hide_short_help = true)]
    pub order: Option<OrderName>,
    /// What a register's read of nil or null means [default: absent, unless that is ambiguous]
    #[arg(long, value_enum, value_name = "MEANING", hide_short_help = true)]
    pub nil_reads: Option<NilReadsName>,
    /// What a CAS that failed without an error means [default: mismatch in text logs, unchecked in
    /// EDN and JSON]
    #[arg(long, value_enum, value_name = "MEANING", hide_short_help = true)]
    pub failed_cas: Option<FailedCasName>,
}

/// What orders the operations of a file.
#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
pub enum OrderName {
    /// The :time of each event; equal times are concurrent
    Times,
    /// The order of the lines
    Lines,
    /// Only the order of each client's own lines
    Sessions,
}

/// The meaning of a read of nil.
#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
pub enum NilReadsName {
    /// The key was absent
    Absent,
    /// The result is not known, as in Knossos
    Unchecked,
}

/// The meaning of a CAS that failed without an error.
#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
pub enum FailedCasName {
    /// The key had another value than the expected one, as in Porcupine
    Mismatch,
    /// It had no effect and observed nothing, as in Knossos
    Unchecked,
}

/// A history's format.
#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
pub enum FormatName {
    /// jepsen-tikv's history.jsonl
    Jsonl,
    /// Jepsen's and Knossos' EDN
    Edn,
    /// Text logs of Jepsen, Knossos and Porcupine, and Jepsen's history.txt
    Log,
    /// Lines of tipocket's register tests
    Tipocket,
    /// Operations of etcd's robustness tests (operations.json)
    Etcd,
    /// Jepsen's events in JSON, as elle-cli reads them
    Json,
}

impl ReadArgs {
    /// Returns the flags that were given, each after a space, for another command.
    pub fn flags(self) -> String {
        fn flag(name: &str, value: Option<impl ValueEnum>) -> Option<String> {
            Some(format!(" --{name} {}", value?.to_possible_value()?.get_name()))
        }
        let flags = [
            flag("format", self.format),
            self.independent.map(|it| format!(" --independent={it}")),
            flag("order", self.order),
            flag("nil-reads", self.nil_reads),
            flag("failed-cas", self.failed_cas),
        ];
        flags.into_iter().flatten().collect()
    }

    /// Returns the user's choices on the meaning of an imported file.
    pub fn conventions(self) -> Conventions {
        let order = self.order.map(|order| match order {
            OrderName::Times => OrderSource::Times,
            OrderName::Lines => OrderSource::Lines,
            OrderName::Sessions => OrderSource::Sessions,
        });
        let nil_reads = self.nil_reads.map(|meaning| match meaning {
            NilReadsName::Absent => NilReads::Absent,
            NilReadsName::Unchecked => NilReads::Unchecked,
        });
        let failed_cas = self.failed_cas.map(|meaning| match meaning {
            FailedCasName::Mismatch => FailedCas::Mismatch,
            FailedCasName::Unchecked => FailedCas::Unchecked,
        });
        Conventions { order, nil_reads, failed_cas, ..Conventions::default() }
    }

    /// Returns the settings for checking the history that a path names.
    pub fn judging(self, path: &std::path::Path) -> judge::Judging {
        judge::Judging {
            reading: self.options(),
            conventions: self.conventions(),
            named: !path.is_dir(),
            ..judge::Judging::default()
        }
    }

    /// Returns the options of the reader.
    pub fn options(self) -> ReadOptions {
        let format = self.format.map(|format| match format {
            FormatName::Jsonl => Format::Jsonl,
            FormatName::Edn => Format::Edn,
            FormatName::Log => Format::Log,
            FormatName::Tipocket => Format::Tipocket,
            FormatName::Etcd => Format::Etcd,
            FormatName::Json => Format::Json,
        });
        ReadOptions { format, independent: self.independent }
    }
}
