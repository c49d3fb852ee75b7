//! Checks that tidb-operator v2 would recreate a deleted pod.
//!
//! Version 2 creates pods itself, and stops while the `Cluster` is paused, suspended or being
//! deleted. Under version 1 a `StatefulSet` recreates them, whatever the operator does.

use super::{Cluster, Pod};

/// Fails with the reason if a deleted pod might stay away.
pub fn check(cluster: &Cluster, pods: &[Pod]) -> Result<(), String> {
    if !pods.iter().any(Pod::is_of_v2) {
        return Ok(());
    }
    let resource = cluster.get(&["clusters.core.pingcap.com", &cluster.resources()[0]]);
    let resource = resource
        .map_err(|why| format!("cannot tell whether tidb-operator would recreate a pod: {why}"))?;
    let state = if resource.is_null() || !resource["metadata"]["deletionTimestamp"].is_null() {
        "is deleted"
    } else if resource["spec"]["paused"] == true {
        "has spec.paused"
    } else if resource["spec"]["suspendAction"]["suspendCompute"] == true {
        "is suspended"
    } else {
        return Ok(());
    };
    Err(format!("tidb-operator recreates no pods while the Cluster {cluster} {state}"))
}
