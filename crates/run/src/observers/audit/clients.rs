//! The audit's own clients. They read from leaders, whatever the workload does.

use crate::stage::{Stage, transactional_options};
use client::{DirectClient, DirectOptions, DirectTransactions};
use plan::config::ApiVersion;
use std::{sync::Arc, time::Duration};
use targets::under_test::UnderTest;

/// The time limit of one operation, which may wait for a lock to expire.
pub(super) const OPERATION_WITHIN: Duration = Duration::from_secs(25);

/// Only under API V2 can a cluster hold both raw and transactional keys.
pub(super) struct Clients {
    pub direct: DirectClient,
    /// `None` if the cluster has only raw keys.
    pub transactions: Option<Arc<DirectTransactions>>,
    pub has_raw_keys: bool,
    pub has_ttl: bool,
}

impl Clients {
    pub fn new(stage: &Stage<'_, UnderTest>) -> Self {
        let (config, is_transactional) = (&stage.plan.config, stage.workload.is_transactional());
        let api = config.cluster.api_version;
        let direct = || {
            let options = DirectOptions { api_version: api.into(), ..DirectOptions::default() };
            DirectClient::new(stage.cluster.pd_endpoints().to_vec(), options)
        };
        let options = transactional_options(config, OPERATION_WITHIN);
        Self {
            direct: direct(),
            transactions: (api == ApiVersion::V2 || is_transactional)
                .then(|| DirectTransactions::new(direct(), options, Arc::default())),
            has_raw_keys: api == ApiVersion::V2 || !is_transactional,
            has_ttl: config.cluster.has_ttl(),
        }
    }
}
