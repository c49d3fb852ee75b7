//! Describes the server in a pod as an inspection of a host would.

use super::{
    life_cycle::{Inspected, LifeCycle},
    topology::{Instance, Role},
    zones::Labels,
};
use crate::remote::{
    host_shell::{Reply, Shell},
    kubernetes::{Cluster, NODE_ZONE, Pod},
};
use std::{collections::BTreeSet, sync::Arc};

pub(super) fn instance(pod: &Pod) -> Instance {
    let ports = pod.ports();
    Instance {
        role: if pod.is_pd() { Role::Pd } else { Role::Tikv },
        login: (pod.node().into(), None),
        port: ports[0],
        address: format!("{}:{}", pod.dns_name(), ports[0]),
        peer_address: None,
        data_dir: String::new(),
        log_file: String::new(),
        labels: Labels::default(),
        is_offline: false,
    }
}

/// Finds a pod's server, and what can be done to it.
pub(super) fn inspect(
    cluster: &Cluster,
    pod: &Pod,
    life_cycle: Arc<dyn LifeCycle>,
) -> Result<Inspected, String> {
    let container =
        pod.running().ok_or_else(|| format!("the pod {} is not running", pod.name()))?;
    let (mut instance, shell) =
        (instance(pod), Arc::new(Shell::new(cluster.agent_login(pod.node()))?));
    instance.labels.set(NODE_ZONE, cluster.zone_of(pod).unwrap_or_default());
    let ports: BTreeSet<_> = cluster.pods()?.iter().flat_map(Pod::ports).collect();
    let ports: Vec<_> = ports.iter().map(u16::to_string).collect();
    let mut facts = vec![
        format!("pod {}\nuid {}\ncontainer {container}", pod.name(), pod.uid()),
        format!("restarts {}\nports {}", pod.restarts(), ports.join(", ")),
        "no-disk pods have no disk faults".into(),
    ];
    if let Some(why) = pod.why_irreplaceable().or(cluster.why_no_deletion.as_deref()) {
        facts.push(format!("no-delete-pod {why}\nno-kill a kill can end in a deletion, and {why}"));
    }
    facts.push(match &cluster.why_no_agents {
        Some(why) => {
            format!("process 0 {container}\nno-pause {why}\nno-kill {why}\nno-network {why}")
        }
        None => shell.call(&["inspect_container", container, &instance.port.to_string()])?.0,
    });
    let (facts, addresses) = (Reply(facts.join("\n")), pod.addresses());
    Ok(Inspected { instance, shell, facts, addresses, life_cycle })
}
