//! Keeps faults from starting the failover of tidb-operator v1, which deletes a PD member and its
//! volume once it has seen the member unhealthy for five minutes.

use super::{Cluster, Pod, pod::text};
use jiff::Timestamp;
use serde_json::Value;

/// With the next limit, this leaves two minutes for a restart and for the operator to see it.
const OUTAGE_MS_MAX: u64 = 120_000;
const UNHEALTHY_S_MAX: i64 = 60;

/// The cluster's resource, which is `Null` without an operator. `None` if there is no failover.
fn resource(cluster: &Cluster, pods: &[Pod]) -> Result<Option<Value>, String> {
    if pods.iter().all(Pod::is_of_v2) {
        return Ok(None);
    }
    let resource = match cluster.get(&["tidbclusters.pingcap.com", &cluster.name]) {
        Err(why) if why.contains("doesn't have a resource type") => Value::Null,
        Ok(Value::Null) => {
            return Err(format!("cannot rule out a failover: there is no TidbCluster {cluster}"));
        }
        resource => resource?,
    };
    Ok(Some(resource).filter(|it| it["spec"]["paused"] != true))
}

pub fn reject_outage(cluster: &Cluster, pods: &[Pod], length_ms: u64) -> Result<(), String> {
    if length_ms <= OUTAGE_MS_MAX || resource(cluster, pods)?.is_none() {
        return Ok(());
    }
    Err(format!(
        "a fault of up to {} s could start tidb-operator's failover, which deletes a PD's volume: \
         keep faults under {} s with --pause-ms-max, or set spec.paused in the TidbCluster",
        length_ms.div_ceil(1_000),
        OUTAGE_MS_MAX / 1_000
    ))
}

/// The operator only samples health, so successive faults can look like one outage to it.
#[expect(clippy::disallowed_methods, reason = "the operator records dates")]
pub fn admit_pd_fault(cluster: &Cluster, pods: &[Pod]) -> Result<(), String> {
    let resource = resource(cluster, pods)?.unwrap_or_default();
    for (name, member) in resource["status"]["pd"]["members"].as_object().into_iter().flatten() {
        let since = text(&member["lastTransitionTime"]).parse().unwrap_or(Timestamp::UNIX_EPOCH);
        let seconds = Timestamp::now().duration_since(since).as_secs();
        if member["health"] != true && seconds > UNHEALTHY_S_MAX {
            return Err(format!(
                "a failover is near: tidb-operator has seen {name} unhealthy for {seconds} s"
            ));
        }
    }
    Ok(())
}
