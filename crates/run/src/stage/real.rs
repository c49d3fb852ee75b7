//! The client libraries of a cluster of real processes.

use super::{CALLS_TRIED, ClusterUnderTest, transactional_options};
use crate::{
    stage::{program_transactions, transaction_features},
    workers::replica_read,
};
use client::{
    DirectClient, DirectOptions, DirectTransactions, ProgramClient, ProgramOptions, RawKv,
    TikvClient, TikvClientOptions, TransactionalClient,
    direct::{BatchCommands, BatchCounts, Dialed},
    pd_http::ServerBuild,
};
use cluster_settings::profile::Profile;
use plan::config::{AtomicMode, ClientName, Config, Transport};
use std::{sync::Arc, time::Duration};
use targets::under_test::UnderTest;

/// The time in which the cluster must become whole, at the start and after the faults, with the
/// profile `fast`.
const WHOLE_WITHIN: Duration = Duration::from_mins(1);
/// The profile `tikv` is slower by this factor.
const TIKV_SLOWER: u32 = 5;

impl ClusterUnderTest for UnderTest {
    fn kind(&self, config: &Config) -> String {
        config.target.described()
    }

    fn server_builds(&self) -> Vec<ServerBuild> {
        self.builds()
    }

    fn build_lacks(&self) -> Vec<targets::servers::lacks::Lack> {
        self.lacks()
    }

    fn batch_traffic(&self) -> Arc<BatchCounts> {
        self.batch_counts()
    }

    fn take_lies(&self) -> u64 {
        self.take_lie_count()
    }

    fn whole_within(&self, config: &Config) -> Duration {
        match config.cluster.profile {
            Profile::Fast if !config.target.capabilities().real_tikv => WHOLE_WITHIN,
            _ => WHOLE_WITHIN * TIKV_SLOWER,
        }
    }

    fn library(&self, config: &Config, rpc_timeout: Duration) -> Arc<dyn RawKv> {
        let workload = &config.workload;
        let endpoints = self.client_endpoints();
        let program = || {
            let (start, log) = self.client_program(config);
            let options = ProgramOptions {
                pd_endpoints: endpoints.clone(),
                atomic: workload.atomic == AtomicMode::On,
                op_timeout: rpc_timeout,
                security: self.security().cloned(),
                api_version: config.cluster.api_version.into(),
                log,
            };
            (start, options)
        };
        if workload.name.is_transactional() {
            let options = transactional_options(config, rpc_timeout);
            if workload.client == ClientName::Command {
                return Arc::new(program_transactions::of(config, program(), &options));
            }
            let direct = |abandoning| {
                let client = direct_options(config).with_security(self.security());
                let client =
                    DirectClient::new(endpoints.clone(), with_transport(self, config, client));
                let features = transaction_features::of(config, &self.builds());
                DirectTransactions::with_features(client, options.clone(), abandoning, features)
            };
            if workload.client == ClientName::Direct {
                return Arc::new(direct(self.abandoning()));
            }
            let remover =
                (workload.client == ClientName::TikvClient).then(|| direct(Arc::default()));
            let security = self.security().cloned();
            return Arc::new(TransactionalClient::new(endpoints, security, options, remover));
        }
        match workload.client {
            ClientName::Command => {
                let (start, options) = program();
                Arc::new(ProgramClient::new(start, &options))
            }
            ClientName::Direct => {
                let options = direct_options(config).with_security(self.security());
                Arc::new(DirectClient::new(endpoints, with_transport(self, config, options)))
            }
            ClientName::TikvClient | ClientName::TikvClientStock => {
                let as_shipped = workload.client == ClientName::TikvClientStock;
                let options = TikvClientOptions {
                    atomic: workload.atomic == AtomicMode::On,
                    cas_with_plain_writes: workload.atomic == AtomicMode::Mixed,
                    as_shipped,
                    rpc_timeout: rpc_timeout / if as_shipped { CALLS_TRIED } else { 1 },
                    security: self.security().cloned(),
                    api_version: config.cluster.api_version.into(),
                };
                Arc::new(TikvClient::new(endpoints, options))
            }
        }
    }

    fn direct_library(&self, config: &Config) -> DirectClient {
        let options = direct_options(config).with_security(self.security());
        DirectClient::new(self.pd_endpoints().to_vec(), options)
    }

    fn lone_library(&self, config: &Config) -> DirectClient {
        let connector = Arc::new(Dialed::new(self.dial(), self.security()));
        let options = DirectOptions { connector, ..direct_options(config) };
        DirectClient::new(self.pd_endpoints().to_vec(), with_transport(self, config, options))
    }
}

/// Puts the plan's transport on top of the connector of `options`.
fn with_transport(target: &UnderTest, config: &Config, options: DirectOptions) -> DirectOptions {
    match config.workload.transport {
        Transport::Unary => options,
        Transport::Batch => {
            let connector = Arc::new(BatchCommands::new(options.connector, target.batch_counts()));
            DirectOptions { connector, ..options }
        }
    }
}

fn direct_options(config: &Config) -> DirectOptions {
    let workload = &config.workload;
    DirectOptions {
        atomic: workload.atomic == AtomicMode::On,
        replica_read: replica_read(workload.replica_read),
        api_version: config.cluster.api_version.into(),
        ..DirectOptions::default()
    }
}
