//! The inventory of a cluster on Kubernetes: its pods, each reached through its node's agent.

use super::{
    in_parallel,
    inventory::{Ability, Host, Inventory},
    kubelet::Kubelet,
    pod_inspection::{inspect, instance},
};
use crate::remote::{
    host_shell::waiting::retried,
    kubernetes::{self, Cluster, Pod, failover, recreation},
};
use nemesis::gate::{Harm, Step};
use plan::config::SecurityConfig;
use std::{collections::BTreeMap, path::Path, sync::Arc};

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
