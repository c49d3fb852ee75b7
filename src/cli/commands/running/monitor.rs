//! The flags of `monitor`.

use crate::{
    cli::{
        flags::{
            cluster_needs::{Need, fill},
            target::TargetArgs,
        },
        parse_ms,
    },
    failure::{Exit, Failure},
};
use clap::Args;
use plan::config::{
    ApiVersion, ClientName, ClusterShape, Config, NemesisConfig, WorkloadConfig, WorkloadName,
};
use std::{net::SocketAddr, path::PathBuf};

/// The flags of `monitor`.
#[derive(Debug, Args)]
#[command(after_long_help = Exit::table())]
pub struct MonitorArgs {
    /// The cluster
    #[command(flatten)]
    pub target: TargetArgs,
    /// The workload [default: register; bank on a cluster with transactional data]
    #[arg(long, value_enum)]
    pub workload: Option<WorkloadName>,
    /// TiKV API version [default: the cluster's]
    #[arg(long, value_name = "VERSION", value_enum)]
    pub api_version: Option<ApiVersion>,
    /// Number of clients; each runs about one operation per second
    #[arg(long, value_name = "N", default_value_t = 4)]
    pub concurrency: u32,
    /// Number of keys
    #[arg(long, value_name = "N", default_value_t = 5)]
    pub keys: u64,
    /// The client [default: tikv-client; direct for transactions]
    #[arg(long, value_enum)]
    pub client: Option<ClientName>,
    /// Duration of one part, after which the keys are counted, checked and replaced
    #[arg(long, value_name = "TIME", default_value = "10m", value_parser = parse_ms)]
    pub part: u64,
    /// Stop after this many parts [default: no limit]
    #[arg(long, value_name = "N")]
    pub parts: Option<u64>,
    /// Continue after a violation
    #[arg(long)]
    pub keep_going: bool,
    /// Serve metrics for Prometheus
    #[arg(long, value_name = "ADDR", num_args = 0..=1, default_missing_value = "127.0.0.1:0")]
    pub metrics: Option<SocketAddr>,
    /// Directory for counters and findings; a restarted monitor resumes from it
    #[arg(long, value_name = "DIR", default_value = "monitor")]
    pub dir: PathBuf,
}

impl MonitorArgs {
    /// Returns the checked configuration of a part.
    pub fn config(&self) -> Result<Config, Failure> {
        let target = self.target.target()?;
        if !target.capabilities().shared {
            return Err(Failure::usage(
                "monitor needs a running cluster: pass --target attach --pd HOST:PORT",
            ));
        }
        let defaults = Config::default();
        let name = self.workload.unwrap_or(WorkloadName::Register);
        let client =
            if name.is_transactional() { ClientName::Direct } else { ClientName::TikvClient };
        let api_version = self.api_version.unwrap_or_default();
        let config = Config {
            name: "monitor".into(),
            target,
            cluster: ClusterShape { api_version, ..defaults.cluster },
            workload: WorkloadConfig {
                name,
                keys: self.keys,
                client: self.client.unwrap_or(client),
                atomic: name.atomic(),
                prefix: self.target.prefix()?,
                concurrency: self.concurrency,
                idle_clients: self.concurrency / 4,
                rate: Some(self.concurrency.into()),
                ..defaults.workload
            },
            nemesis: NemesisConfig { faults: Vec::new(), ..defaults.nemesis },
            time_ms: self.part,
            ..defaults
        };
        config.check()?;
        Ok(config)
    }

    /// Sets the flag that the cluster needs, unless the user has. Returns the new configuration.
    pub fn adapt_to(&mut self, need: Need) -> Option<Config> {
        match need {
            Need::ApiV2 => fill(&mut self.api_version, ApiVersion::V2)?,
            Need::Transactions => fill(&mut self.workload, WorkloadName::Bank)?,
        }
        self.config().ok()
    }
}
