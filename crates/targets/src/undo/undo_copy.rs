//! Keeps a copy of the undo record in a `ConfigMap`, because the tester's pod can be lost with its
//! files. Outside that pod, these functions do nothing.

use crate::{
    UnderTestError,
    remote::{host_shell::waiting::retried, kubernetes::Cluster},
    undo::changes::Undo,
};
use serde_json::json;

/// Writes the copy, or deletes it once everything is undone.
pub fn write(undo: Option<&Undo>) -> Result<(), UnderTestError> {
    let Some(cluster) = Cluster::of_this_pod() else { return Ok(()) };
    let name = cluster.own_name();
    let text = undo.map(serde_json::to_string).transpose()?;
    let write = || match &text {
        Some(text) => cluster.apply(&[json!({
            "apiVersion": "v1", "kind": "ConfigMap",
            "metadata": {"name": name, "labels": cluster.own_labels()},
            "data": {"undo": text, "agents": cluster.why_no_agents.is_none().to_string()},
        })]),
        None => cluster
            .run(&["delete", "configmap", &name, "--ignore-not-found", "--wait=false"])
            .map(drop),
    };
    retried(write).map_err(UnderTestError::StateDirectory)
}

/// Undoes the changes in the copy, deletes it, and returns what was done.
pub fn heal() -> Result<Vec<String>, UnderTestError> {
    let Some(cluster) = Cluster::of_this_pod() else { return Ok(Vec::new()) };
    let name = cluster.own_name();
    let copy = retried(|| cluster.get(&["configmap", &name])).map_err(UnderTestError::NotUndone)?;
    let Some(text) = copy["data"]["undo"].as_str() else { return Ok(Vec::new()) };
    let undo = || {
        let undo = serde_json::from_str::<Undo>(text)?.migrated();
        let runtime = tokio::runtime::Runtime::new().map_err(UnderTestError::System)?;
        runtime.block_on(undo.carry_out(std::time::Duration::from_mins(1)))
    };
    let done = undo().map_err(|why| {
        UnderTestError::NotUndone(format!("{why}; to give that up, delete the ConfigMap {name}"))
    })?;
    write(None).map(|()| done)
}
