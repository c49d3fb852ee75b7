//! Chooses the APIs through which `target-check` may write: on an attached cluster, only those
//! that cannot harm its data.

use plan::config::{Config, TargetConfig, WorkloadName};
use targets::{
    UnderTestError,
    preflight::survey::{self, Survey, surveyed},
    shared::{KeyMode, SharedCluster},
};

/// For each API, the reason for leaving it out; `None` if it is tried.
#[derive(Default)]
pub struct SkippedApis {
    /// The raw API.
    pub raw: Option<String>,
    /// The transactional API.
    pub transactions: Option<String>,
}

/// Surveys the target. The workload of the result is raw, unless that API is skipped.
pub fn survey(raw: Config) -> Result<(Config, Survey, SkippedApis), UnderTestError> {
    let mut skipped = SkippedApis::default();
    let TargetConfig::Attach(attach) = &raw.target else {
        let (config, survey) = survey::survey(raw)?;
        return Ok((config, survey, skipped));
    };
    if !attach.allow_mixed_apis {
        let security = targets::security(&raw.target)?;
        let cluster = SharedCluster::new(&attach.pd, security.as_ref(), raw.cluster.api_version)?;
        let runtime = tokio::runtime::Runtime::new().map_err(UnderTestError::System)?;
        let found = runtime.block_on(async {
            let reason = async |mode, data| {
                let conflict = cluster.conflict(mode, &raw.workload.prefix).await;
                conflict
                    .map(|evidence| Some(format!("the cluster holds {data} data: {}", evidence?)))
            };
            Ok::<_, UnderTestError>(SkippedApis {
                raw: reason(KeyMode::Raw, "transactional").await?,
                transactions: reason(KeyMode::Transactional, "raw").await?,
            })
        });
        runtime.shutdown_background();
        skipped = found?;
    }
    let mut transactional = raw.clone();
    transactional.workload.name = WorkloadName::TxnRegister;
    if skipped.raw.is_some() {
        let (config, survey) = survey::survey(transactional)?;
        return Ok((config, survey, skipped));
    }
    let (raw, survey) = survey::survey(raw)?;
    // The prefix must be free in both APIs.
    if skipped.transactions.is_none() {
        match surveyed(transactional) {
            Err(error @ UnderTestError::OtherApi(_)) => {
                skipped.transactions = Some(error.to_string());
            }
            other => drop(other?),
        }
    }
    Ok((raw, survey, skipped))
}
