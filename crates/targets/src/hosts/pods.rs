//! The inventory of a cluster on Kubernetes: its pods, each reached through its node's agent.

use super::{
    in_parallel,
    inventory::{Ability, Host, Inspected, Inventory},
    kubelet::Kubelet,
    life_cycle::LifeCycle,
    topology::{Instance, Role},
    zones::Labels,
};
use crate::{
    host_shell::{Reply, Shell, waiting::retried},
    kubernetes::{self, Cluster, NODE_ZONE, Pod, failover, recreation},
};
use nemesis::gate::{Harm, Step};
use plan::config::SecurityConfig;
use std::{
    collections::{BTreeMap, BTreeSet},
    path::Path,
    sync::Arc,
};

#[derive(Debug)]
pub struct Pods {
    cluster: Arc<Cluster>,
    pods: Vec<Pod>,
}

impl Pods {
    pub fn find(cluster: Cluster) -> Result<Self, String> {
        retried(|| cluster.pods())?;
        Ok(Self { pods: cluster.servers()?, cluster: Arc::new(cluster) })
    }

    fn by_node(&self) -> BTreeMap<&str, Vec<&Pod>> {
        let mut nodes: BTreeMap<_, Vec<_>> = BTreeMap::new();
        for pod in &self.pods {
            nodes.entry(pod.node()).or_default().push(pod);
        }
        nodes
    }
}

fn instance(pod: &Pod) -> Instance {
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

impl Inventory for Pods {
    fn pd_endpoints(&self) -> Vec<String> {
        self.pods.iter().filter(|it| it.is_pd()).map(|it| instance(it).address).collect()
    }

    fn security(&self) -> Result<Option<SecurityConfig>, String> {
        let [ca, cert, key] =
            ["ca.crt", "tls.crt", "tls.key"].map(|it| Path::new(kubernetes::TLS).join(it));
        let has_tls = self.pods.iter().any(Pod::has_tls);
        if has_tls && ![&ca, &cert, &key].iter().all(|it| it.exists()) {
            return Err(format!(
                "the cluster uses TLS: create the secret {} with a client's ca.crt, tls.crt and tls.key",
                self.cluster.client_secret()
            ));
        }
        Ok(has_tls.then_some(SecurityConfig { ca, cert, key }))
    }

    fn inspect(&self) -> Vec<Host> {
        let server = |pod: &&Pod| {
            let kubelet = Kubelet::new(Arc::clone(&self.cluster), pod);
            (instance(pod), inspect(&self.cluster, pod, Arc::new(kubelet)))
        };
        in_parallel(&Vec::from_iter(self.by_node()), |(node, pods)| Host {
            name: (*node).into(),
            servers: in_parallel(pods, server),
        })
    }

    fn abilities(&self) -> &'static [Ability] {
        &[Ability::Pause, Ability::Kill, Ability::DeletePod, Ability::Network, Ability::Log]
    }

    fn describe(&self) -> Vec<String> {
        let node = |(node, pods): (&str, Vec<&Pod>)| {
            format!("  {node}: {}", pods.iter().map(|it| it.name()).collect::<Vec<_>>().join(", "))
        };
        let nodes = self.by_node().into_iter().map(node);
        std::iter::once("the servers' pods, by node:".into()).chain(nodes).collect()
    }

    fn describe_kills(&self) -> &'static str {
        if self.cluster.why_no_agents.is_some() {
            return "may delete servers' pods, which discards their logs";
        }
        "will kill servers with SIGKILL or delete their pods, which discards the pods' logs"
    }

    fn describe_unlisted(&self) -> &'static str {
        "has no pod in this cluster: all servers must be in one namespace, in this cluster or in \
         one that joins it with spec.cluster"
    }

    fn describe_pd_zones(&self) -> &'static str {
        "its zone is unknown, because you may not list nodes or the node's label \
         topology.kubernetes.io/zone matches no zone of the stores"
    }

    fn evicts_leaders(&self) -> bool {
        self.pods.iter().any(Pod::is_of_v2)
    }

    fn has_watchdogs(&self) -> bool {
        self.cluster.why_no_agents.is_none()
    }

    fn can_fail_over(&self) -> Result<bool, String> {
        failover::is_possible(&self.cluster, &self.pods)
    }

    fn check_return(&self, step: &Step) -> Result<(), String> {
        // A kill can end in a deletion.
        if step.harm == Harm::Killed {
            recreation::check(&self.cluster, &self.pods)?;
        }
        if step.hits_pd() { failover::admit_pd_fault(&self.cluster, &self.pods) } else { Ok(()) }
    }
}
