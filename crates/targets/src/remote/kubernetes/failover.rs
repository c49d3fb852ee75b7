//! Keeps faults from starting the failover of tidb-operator v1, which deletes a PD member and its
//! volume once it has seen the member unhealthy for five minutes.

use super::{Cluster, Pod, pod::text};
use jiff::Timestamp;
use serde_json::Value;

/// With the next limit, this leaves two minutes for a restart and for the operator to see it.
const OUTAGE_MS_MAX: u64 = 120_000;
const UNHEALTHY_S_MAX: i64 = 60;

/// The cluster's resources that can fail over. Without an operator they are `Null`.
fn resources(cluster: &Cluster, pods: &[Pod]) -> Result<Vec<Value>, String> {
    if pods.iter().all(Pod::is_of_v2) {
        return Ok(Vec::new());
    }
    let read = |name: &String| match cluster.get(&["tidbclusters.pingcap.com", name]) {
        Err(why) if why.contains("doesn't have a resource type") => Ok(Value::Null),
        Ok(Value::Null) => {
            Err(format!("cannot rule out a failover: there is no TidbCluster {name}"))
        }
        resource => resource,
    };
    let mut all = cluster.resources().iter().map(read).collect::<Result<Vec<_>, _>>()?;
    all.retain(|it| it["spec"]["paused"] != true);
    Ok(all)
}

pub fn is_possible(cluster: &Cluster, pods: &[Pod]) -> Result<bool, String> {
    Ok(!resources(cluster, pods)?.is_empty())
}

/// Rejects a long fault, unless [`is_possible`] has ruled a failover out.
pub fn reject_outage(is_possible: &Result<bool, String>, length_ms: u64) -> Result<(), String> {
    if length_ms <= OUTAGE_MS_MAX || !is_possible.clone()? {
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
    let resources = resources(cluster, pods)?;
    let members = resources.iter().filter_map(|it| it["status"]["pd"]["members"].as_object());
    for (name, member) in members.flatten() {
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
