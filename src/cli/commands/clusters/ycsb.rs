//! The flags of `load` and `ycsb`: go-ycsb's, and the address of PD.

use crate::{
    cli::{PdFlags, parse_ms, values::quantities},
    failure::Exit,
};
use clap::Args;
use plan::config::ClientName;

/// The flags of `load` and `ycsb`.
#[derive(Debug, Args)]
#[command(after_long_help = Exit::table())]
pub struct YcsbArgs {
    /// The database, accepted for users who type `go-ycsb load tikv`
    #[arg(value_parser = ["tikv"], hide_possible_values = true)]
    pub db: Option<String>,
    /// Java property file, or workloada to workloadf; repeat it or use commas for several (the last
    /// wins)
    #[arg(short = 'P', long = "property_file", value_name = "FILE", value_delimiter = ',')]
    pub property_files: Vec<String>,
    /// A property, with go-ycsb's names and defaults; overrides files
    #[arg(short = 'p', long = "prop", value_name = "NAME=VALUE")]
    pub properties: Vec<String>,
    /// Threads; the same as -p threadcount=N
    #[arg(long, value_name = "N")]
    pub threads: Option<u64>,
    /// Operations per second; the same as -p target=N
    #[arg(long, value_name = "N")]
    pub target: Option<u64>,
    /// Seconds between two reports; the same as -p measurement.interval=N
    #[arg(long, value_name = "SECONDS", value_parser = quantities::seconds)]
    pub interval: Option<u64>,
    /// Table; the same as -p table=NAME
    #[arg(long, value_name = "NAME")]
    pub table: Option<String>,
    /// The address of PD.
    #[command(flatten)]
    pub pd: PdFlags,
    /// Client library
    #[arg(long, value_enum, default_value = "tikv-client")]
    pub client: ClientName,
    /// Timeout of one request (seconds, or with a unit: 500ms)
    #[arg(long, value_name = "TIME", default_value = "5", value_parser = parse_ms)]
    pub op_timeout: u64,
    /// Write raw keys even to an API v1 cluster with transactional data, which can make that data
    /// unreadable
    #[arg(long)]
    pub allow_mixed_apis: bool,
}
