//! Surveys a target before anything is done to it.
//!
//! In: a configuration. Out: the configuration with the facts found. Only a cluster that somebody
//! else started is surveyed; all others will be as configured. Leftovers of a killed tester are
//! healed first; otherwise nothing is changed.

use super::{
    attached::AttachedCluster, clocks::refuse_without_library, groups::refuse_without_groups,
    means::mode_here, network::refuse_without_namespaces,
};
use crate::UnderTestError;
use client::{Answer, DirectClient, DirectOptions, Operation, PdHttp, RawKv, RequestOutcome};
use plan::config::{Config, Found, TargetConfig};
use std::{path::Path, time::Duration};
use workload::Workload;

const PD_PATIENCE: Duration = Duration::from_secs(5);
const SCAN_PATIENCE: Duration = Duration::from_secs(10);

/// Adds the facts found about the target to a configuration.
pub fn surveyed(mut config: Config) -> Result<Config, UnderTestError> {
    let TargetConfig::Attach(attach) = &config.target else {
        config.cluster.disk_faults = mode_here(&config)?;
        refuse_without_library(&config)?;
        refuse_without_namespaces(&config)?;
        refuse_without_groups(&config, None)?;
        return Ok(config);
    };
    // A killed tester may have left stores paused, and then nobody answers.
    super::heal::before_a_run()?;
    let security = super::security(&config.target)?;
    let attach = attach.clone();
    let runtime = tokio::runtime::Runtime::new().map_err(UnderTestError::System)?;
    let surveyed: Result<Config, UnderTestError> = runtime.block_on(async move {
        let cluster = AttachedCluster::find(&attach, security.as_ref()).await?;
        let endpoints = super::cluster_processes::ClusterProcesses::pd_endpoints(&cluster);
        let pd = PdHttp::of_members(&endpoints, PD_PATIENCE, security.as_ref())?;
        let rules = pd.placement_rules().await?;
        config.cluster.stores =
            super::cluster_processes::ClusterProcesses::stores(&cluster).len() as u32;
        config.cluster.replicas = pd.max_replicas().await? as u32;
        refuse_taken_prefix(&config, &endpoints, security.as_ref()).await?;
        let found = Found {
            pause: cluster.unknown.is_empty(),
            why_not: cluster.unknown.first().cloned(),
            max_replicas: rules.iter().all(client::pd_http::PlacementRule::is_default),
        };
        let mut attach = attach;
        attach.found = Some(found);
        config.target = TargetConfig::Attach(attach);
        Ok(config)
    });
    runtime.shutdown_background();
    let config: Config = surveyed?;
    config.check()?;
    Ok(config)
}

/// Refuses a place for runs whose disk cannot suffer the faults of a configuration with which a
/// cluster is about to be started. The directory need not exist yet.
pub fn refuse_place(config: &Config, runs_dir: &Path) -> Result<(), UnderTestError> {
    let absolute = std::path::absolute(runs_dir).map_err(UnderTestError::Io)?;
    refuse_without_groups(config, absolute.ancestors().find(|it| it.is_dir()))
}

/// Refuses a prefix with existing keys, which are not ours to overwrite or delete.
async fn refuse_taken_prefix(
    config: &Config,
    endpoints: &[String],
    security: Option<&client::Security>,
) -> Result<(), UnderTestError> {
    let (start, end) = Workload::prefix_range(&config.workload.prefix);
    let api_version = config.cluster.api_version.into();
    let options = DirectOptions { api_version, ..DirectOptions::default() };
    let options = options.with_security(security);
    let client = DirectClient::new(endpoints.to_vec(), options);
    let scan = Operation::Scan { start, end: Some(end), limit: 1, reverse: false, key_only: false };
    match client.execute(&scan, SCAN_PATIENCE).await.outcome {
        RequestOutcome::Ok(Answer::Scanned(pairs)) => match pairs.first() {
            None => Ok(()),
            Some((key, _)) => Err(UnderTestError::Unsuited(format!(
                "the cluster has keys under --prefix {} already, {:?} among others: choose another --prefix, or delete \
                 them if an earlier run left them",
                config.workload.prefix,
                String::from_utf8_lossy(key)
            ))),
        },
        RequestOutcome::Ok(other) => {
            Err(UnderTestError::Unexpected(format!("a scan was answered with {other:?}")))
        }
        RequestOutcome::NotApplied(error) | RequestOutcome::Unknown(error) => {
            refuse_other_api(&error.message)?;
            Err(UnderTestError::NotServing(format!(
                "the cluster cannot be read: {}",
                error.message
            )))
        }
    }
}

/// Refuses a cluster that speaks another version of TiKV's API, as this error of a store shows.
pub fn refuse_other_api(error: &str) -> Result<(), UnderTestError> {
    let flag = match client::spoken_api(error) {
        Some(client::ApiVersion::V2) => "2 of TiKV's API: add --api-version 2",
        Some(_) => "1 of TiKV's API: leave --api-version out",
        None => return Ok(()),
    };
    Err(UnderTestError::Unsuited(format!("the cluster speaks version {flag}")))
}
