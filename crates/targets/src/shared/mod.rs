//! Using a cluster that other applications use too, without harming them.
//!
//! `api_use` decides which API is safe to write through, `claim` gives a run its part of the prefix,
//! `keys` finds and deletes our keys, `boundaries` merges our splits back, `health` checks our
//! regions only, and `pd_state` finds what else has changed. The number of requests does not depend
//! on the size of the cluster.

pub(crate) mod api_mismatch;
mod api_use;
pub(crate) mod boundaries;
pub(crate) mod claim;
pub(crate) mod health;
mod keys;
#[cfg(test)]
pub(crate) mod mock_pd;
pub(crate) mod pd_state;

pub use api_mismatch::refuse_other_api;
pub use proto::keys::KeyMode;

use crate::UnderTestError;
use client::{
    ClientError, DirectClient, DirectOptions, DirectTransactions, PdHttp, Security,
    TransactionalOptions,
};
use plan::config::{ApiVersion, WorkloadName};
use std::{sync::Arc, time::Duration};
use tokio::time::{sleep, timeout};

const RPC_TIMEOUT: Duration = Duration::from_secs(5);
/// The time for one step with its retries. It outlasts an election at TiKV's default timing.
const STEP_TIMEOUT: Duration = Duration::from_secs(40);
const RETRY_AFTER: Duration = Duration::from_millis(500);

/// Clients of a cluster, for the work before and after a run.
#[derive(Debug)]
pub struct SharedCluster {
    pd: PdHttp,
    pd_endpoints: Vec<String>,
    api_version: ApiVersion,
    raw: DirectClient,
    transactions: Arc<DirectTransactions>,
}

impl SharedCluster {
    /// Creates the clients. They connect when they are first used.
    pub fn new(
        pd_endpoints: &[String],
        security: Option<&Security>,
        api_version: ApiVersion,
    ) -> Result<Self, UnderTestError> {
        let client = || {
            let options = DirectOptions {
                api_version: api_version.into(),
                pd_timeout: RPC_TIMEOUT,
                ..DirectOptions::default()
            };
            DirectClient::new(pd_endpoints.to_vec(), options.with_security(security))
        };
        let options = TransactionalOptions {
            async_commit: false,
            one_phase: false,
            lists: false,
            rpc_timeout: RPC_TIMEOUT,
            api_version: api_version.into(),
        };
        Ok(Self {
            pd: PdHttp::of_members(pd_endpoints, RPC_TIMEOUT, security)?,
            pd_endpoints: pd_endpoints.to_vec(),
            api_version,
            raw: client(),
            transactions: DirectTransactions::new(client(), options, Arc::default()),
        })
    }
}

/// The API through which a workload writes.
pub fn key_mode(workload: WorkloadName) -> KeyMode {
    if workload.is_transactional() { KeyMode::Transactional } else { KeyMode::Raw }
}

/// Repeats a request until it succeeds. A mismatch of API versions is final.
async fn retry<T, F: Future<Output = Result<T, ClientError>>>(
    request: impl Fn() -> F,
) -> Result<T, UnderTestError> {
    let mut last_error = format!("no response within {} s", STEP_TIMEOUT.as_secs());
    let attempts = async {
        loop {
            match request().await {
                Ok(response) => return Ok(response),
                Err(error) => last_error = error.message,
            }
            crate::shared::api_mismatch::refuse_other_api(&last_error)?;
            sleep(RETRY_AFTER).await;
        }
    };
    let result = timeout(STEP_TIMEOUT, attempts).await;
    result.unwrap_or_else(|_| {
        Err(UnderTestError::NotServing(format!("the cluster cannot be read: {last_error}")))
    })
}
