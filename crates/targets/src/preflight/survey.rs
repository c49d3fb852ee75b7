//! Surveys a target before anything is done to it.
//!
//! In: a configuration. Out: the configuration fitted to the target, and a [`Survey`], from which
//! `run::preflight` decides without asking the target again. Only a cluster that somebody else
//! started is asked; all others will be as configured. Leftovers of a killed tester are healed
//! first; otherwise nothing is changed.

use crate::{
    UnderTestError,
    faults::{
        cgroups::refuse_without_groups, clocks::refuse_without_library,
        network::refuse_without_namespaces, prerequisites::mode_here,
    },
    kinds::{hosts::HostSurvey, outages::PdView, running::RunningCluster},
    shared::{SharedCluster, key_mode},
};
use client::{PdHttp, pd_http::ServerBuild};
use nemesis::{Capability, Pool, Server, gate::Outage};
use plan::{
    Plan,
    config::{AttachConfig, Config, Found, TargetConfig, check_prefix},
};
use std::{path::Path, time::Duration};
use workload::Workload;

const PD_PATIENCE: Duration = Duration::from_secs(5);

/// What is known about a target. A cluster that the tester has yet to start has the default.
#[derive(Debug, Clone, Default)]
pub struct Survey {
    /// The servers' builds. There are none if PD does not report them, and every known bug then
    /// counts as present.
    pub builds: Vec<ServerBuild>,
    /// The servers' timers, if the servers run.
    pub timing: Option<liveness::Timing>,
    /// The servers that faults can name.
    pub servers: Vec<Server>,
    /// The servers that are down. If PD does not tell, none is accepted as down, and the gate
    /// reports them.
    pub outages: Vec<Outage>,
    /// The hosts, if an inventory lists them.
    pub hosts: Option<HostSurvey>,
    /// The thread pools that can be stalled, or why none can; `None` if no store was examined.
    pub stallable_pools: Option<Result<Vec<Pool>, String>>,
}

/// Surveys the target of a configuration. Returns the configuration fitted to it, and the survey.
pub fn survey(mut config: Config) -> Result<(Config, Survey), UnderTestError> {
    let TargetConfig::Attach(attach) = config.target.clone() else {
        config.cluster.disk_faults = mode_here(&config)?;
        note_missing_failpoints(&mut config);
        refuse_without_library(&config)?;
        refuse_without_namespaces(&config)?;
        refuse_without_groups(&config, None)?;
        return Ok((config, Survey::default()));
    };
    check_prefix(&config.workload.prefix, true)?;
    // A killed tester may have left stores paused, and then nobody answers.
    crate::undo::heal::on_cluster_of(&config.target)?;
    let runtime = tokio::runtime::Runtime::new().map_err(UnderTestError::System)?;
    let survey = runtime.block_on(survey_attached(&mut config, attach));
    runtime.shutdown_background();
    let survey = survey?;
    config.check()?;
    Ok((config, survey))
}

/// Surveys the target of a stored plan. Returns the plan fitted to it, and the survey.
pub fn survey_plan(plan: Plan) -> Result<(Plan, Survey), UnderTestError> {
    let (config, survey) = survey(plan.config.clone())?;
    Ok((plan.on(|_| Ok::<_, UnderTestError>(config))?, survey))
}

/// Returns a configuration fitted to its target, for a caller that asks for no consent.
pub fn surveyed(config: Config) -> Result<Config, UnderTestError> {
    Ok(survey(config)?.0)
}

async fn survey_attached(
    config: &mut Config,
    mut attach: AttachConfig,
) -> Result<Survey, UnderTestError> {
    let security = crate::security(&config.target)?;
    let security = security.as_ref();
    let cluster = RunningCluster::find(&attach, security).await?;
    let why_no_pauses = cluster.fit(config)?;
    let endpoints = cluster.pd_endpoints();
    let pd = PdHttp::of_members(&endpoints, PD_PATIENCE, security)?;

    let rules = pd.placement_rules().await?;
    let (start, end) = Workload::prefix_range_of_regions(config);
    let wanted = match pd.first_regions(&start, Some(&end), 1).await?.first() {
        Some(region) => pd.voters_wanted(region.id).await?,
        None => pd.max_replicas().await?,
    } as u32;
    config.cluster.replicas = replicas(wanted, &pd, config.cluster.stores).await?;

    let shared = SharedCluster::new(&endpoints, security, config.cluster.api_version)?;
    if !attach.allow_mixed_apis {
        shared.reject_mixed_apis(key_mode(config.workload.name), &config.workload.prefix).await?;
    }
    refuse_taken_prefix(config, &shared).await?;

    attach.found = Some(Found {
        pause: why_no_pauses.is_none(),
        why_not: why_no_pauses,
        // A schedule returns to the plan's count, which must therefore be PD's setting.
        max_replicas: config.cluster.replicas == wanted
            && rules.iter().all(client::pd_http::PlacementRule::is_default),
    });
    config.target = TargetConfig::Attach(attach);
    Ok(Survey {
        builds: pd.builds().await.unwrap_or_default(),
        timing: Some(crate::observe::status_pages::timing(&pd, security).await),
        servers: cluster.victims(),
        outages: PdView::read(&pd).await.unwrap_or_default().outages(),
        hosts: cluster.hosts(),
        stallable_pools: None,
    })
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

/// Reads only the builds of an attached cluster, to follow its upgrades. There are none if PD does not report them.
pub fn builds(config: &Config) -> Result<Vec<ServerBuild>, UnderTestError> {
    Ok(ask_pd(config, async |pd| pd.builds().await.ok())?.flatten().unwrap_or_default())
}

/// Reads the id of an attached cluster.
pub fn cluster_id(config: &Config) -> Result<Option<u64>, UnderTestError> {
    Ok(ask_pd(config, async |pd| pd.cluster_id().await)?.transpose()?)
}

fn ask_pd<T>(
    config: &Config,
    ask: impl AsyncFnOnce(&PdHttp) -> T,
) -> Result<Option<T>, UnderTestError> {
    let TargetConfig::Attach(attach) = &config.target else { return Ok(None) };
    let security = crate::security(&config.target)?;
    let runtime = tokio::runtime::Runtime::new().map_err(UnderTestError::System)?;
    let pd = PdHttp::of_members(&attach.pd, PD_PATIENCE, security.as_ref())?;
    Ok(Some(runtime.block_on(ask(&pd))))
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
        && !crate::servers::has_failpoints(&binaries.tikv_server);
}

/// Refuses a place for runs whose disk cannot suffer the faults of a configuration with which a
/// cluster is about to be started. The directory need not exist yet.
pub fn refuse_place(config: &Config, runs_dir: &Path) -> Result<(), UnderTestError> {
    let absolute = std::path::absolute(runs_dir).map_err(UnderTestError::Io)?;
    refuse_without_groups(config, absolute.ancestors().find(|it| it.is_dir()))
}

/// Rejects a prefix that an application uses, whose scans would return our keys.
async fn refuse_taken_prefix(
    config: &Config,
    cluster: &SharedCluster,
) -> Result<(), UnderTestError> {
    let prefix = &config.workload.prefix;
    if !cluster.has_unclaimed_keys(key_mode(config.workload.name), prefix).await? {
        return Ok(());
    }
    Err(UnderTestError::Unsuited(format!(
        "the cluster already has keys under --prefix {prefix}: choose another --prefix, or \
         delete them if an earlier run left them"
    )))
}
