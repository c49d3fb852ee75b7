//! Surveys a target before anything is done to it.
//!
//! In: a configuration. Out: the configuration with the facts found. Only a cluster that somebody
//! else started is surveyed; all others will be as configured. Leftovers of a killed tester are
//! healed first; otherwise nothing is changed.

use super::{
    clocks::refuse_without_library, groups::refuse_without_groups, means::mode_here,
    network::refuse_without_namespaces,
};
use crate::{
    UnderTestError, failpoints,
    outages::PdView,
    running::RunningCluster,
    shared::{SharedCluster, key_mode},
};
use client::{PdHttp, pd_http::ServerBuild};
use nemesis::{Capability, gate::Outage};
use plan::config::{Config, Found, TargetConfig};
use std::{path::Path, time::Duration};
use workload::Workload;

pub use crate::{
    api_mismatch::refuse_other_api,
    failpoints::are_built_into as has_failpoints,
    server_configuration::{reject_bad_settings, stress_in_force, tikv_version},
};

const PD_PATIENCE: Duration = Duration::from_secs(5);

/// Adds the facts found about the target to a configuration.
pub fn surveyed(mut config: Config) -> Result<Config, UnderTestError> {
    let TargetConfig::Attach(attach) = &config.target else {
        config.cluster.disk_faults = mode_here(&config)?;
        note_missing_failpoints(&mut config);
        refuse_without_library(&config)?;
        refuse_without_namespaces(&config)?;
        refuse_without_groups(&config, None)?;
        return Ok(config);
    };
    // A killed tester may have left stores paused, and then nobody answers.
    super::heal::on_cluster_of(&config.target)?;
    let security = super::security(&config.target)?;
    let attach = attach.clone();
    let runtime = tokio::runtime::Runtime::new().map_err(UnderTestError::System)?;
    let surveyed: Result<Config, UnderTestError> = runtime.block_on(async move {
        let cluster = RunningCluster::find(&attach, security.as_ref()).await?;
        let (endpoints, why_not) = (cluster.pd_endpoints(), cluster.fit(&mut config)?);
        let pd = PdHttp::of_members(&endpoints, PD_PATIENCE, security.as_ref())?;
        let rules = pd.placement_rules().await?;
        let (start, end) = Workload::prefix_range_of_regions(&config);
        let wanted = match pd.first_regions(&start, Some(&end), 1).await?.first() {
            Some(region) => pd.voters_wanted(region.id).await?,
            None => pd.max_replicas().await?,
        } as u32;
        config.cluster.replicas = replicas(wanted, &pd, config.cluster.stores).await?;
        let shared = SharedCluster::new(&endpoints, security.as_ref(), config.cluster.api_version)?;
        if !attach.allow_mixed_apis {
            shared
                .reject_mixed_apis(key_mode(config.workload.name), &config.workload.prefix)
                .await?;
        }
        refuse_taken_prefix(&config, &shared).await?;
        let found = Found {
            pause: why_not.is_none(),
            why_not,
            // A schedule returns to the plan's count, which must therefore be PD's setting.
            max_replicas: config.cluster.replicas == wanted
                && rules.iter().all(client::pd_http::PlacementRule::is_default),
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

/// Returns the replicas of a healthy region. A small cluster has fewer stores than PD wants voters.
async fn replicas(wanted: u32, pd: &PdHttp, stores_up: u32) -> Result<u32, UnderTestError> {
    let stores = pd.tikv_stores().await?.len() as u32;
    if stores_up < wanted.min(stores).max(1) {
        return Err(UnderTestError::Unsuited(format!(
            "only {stores_up} of the cluster's {stores} stores are up, and PD wants {wanted} \
             replicas of a region: start the others, or remove them from PD"
        )));
    }
    Ok(wanted.min(stores))
}

/// Reads the timers of an attached cluster. Other targets do not run yet.
pub fn timing(config: &Config) -> Result<Option<liveness::Timing>, UnderTestError> {
    ask_pd(config, crate::status_pages::timing)
}

/// Reads the builds of an attached cluster. There are none if PD does not report them.
pub fn builds(config: &Config) -> Result<Vec<ServerBuild>, UnderTestError> {
    Ok(ask_pd(config, async |pd, _| pd.builds().await.ok())?.flatten().unwrap_or_default())
}

/// Reads the id of an attached cluster.
pub fn cluster_id(config: &Config) -> Result<Option<u64>, UnderTestError> {
    Ok(ask_pd(config, async |pd, _| pd.cluster_id().await)?.transpose()?)
}

/// Finds the servers of an attached cluster that are down. If PD does not tell, none is accepted as
/// down, and the gate reports them.
pub(crate) fn outages(config: &Config) -> Result<Vec<Outage>, UnderTestError> {
    let view = ask_pd(config, async |pd, _| PdView::read(pd).await.ok())?;
    Ok(view.flatten().unwrap_or_default().outages())
}

fn ask_pd<T>(
    config: &Config,
    ask: impl AsyncFnOnce(&PdHttp, Option<&client::Security>) -> T,
) -> Result<Option<T>, UnderTestError> {
    let TargetConfig::Attach(attach) = &config.target else { return Ok(None) };
    let security = super::security(&config.target)?;
    let runtime = tokio::runtime::Runtime::new().map_err(UnderTestError::System)?;
    let pd = PdHttp::of_members(&attach.pd, PD_PATIENCE, security.as_ref())?;
    Ok(Some(runtime.block_on(ask(&pd, security.as_ref()))))
}

/// Leaves `failpoint` out of `mix` if the program does not seem to have failpoints. If they are
/// asked for by name, the started stores are asked instead.
fn note_missing_failpoints(config: &mut Config) {
    let TargetConfig::Binaries(binaries) = &mut config.target else { return };
    let faults = &config.nemesis.faults;
    let is_named = plan::names_fault_requiring(faults, Capability::Failpoints)
        || !binaries.failpoints.is_empty();
    binaries.lacks_failpoints = !is_named
        && faults.iter().any(|name| name == "mix")
        && !failpoints::are_built_into(&binaries.tikv_server);
}

/// Refuses a place for runs whose disk cannot suffer the faults of a configuration with which a
/// cluster is about to be started. The directory need not exist yet.
pub fn refuse_place(config: &Config, runs_dir: &Path) -> Result<(), UnderTestError> {
    let absolute = std::path::absolute(runs_dir).map_err(UnderTestError::Io)?;
    refuse_without_groups(config, absolute.ancestors().find(|it| it.is_dir()))
}

/// Refuses a prefix with existing keys, which are not ours to overwrite, delete or quote.
async fn refuse_taken_prefix(
    config: &Config,
    cluster: &SharedCluster,
) -> Result<(), UnderTestError> {
    let prefix = &config.workload.prefix;
    if cluster.first_key(key_mode(config.workload.name), prefix).await?.is_none() {
        return Ok(());
    }
    Err(UnderTestError::Unsuited(format!(
        "the cluster already has keys under --prefix {prefix}: choose another --prefix, or \
         delete them if an earlier run left them"
    )))
}
