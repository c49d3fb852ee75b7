//! The kinds of attached cluster, by how their servers are found and reached.
//!
//! [`AttachConfig::access`] returns the kind, and the target's capabilities follow from it. A kind
//! that was read from a file takes effect only if the command line names it too.

pub(super) mod encoding;

use super::AttachConfig;
use std::path::PathBuf;

/// How the servers of an attached cluster are found and reached.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Access {
    /// PD names the stores, and those on this machine are found by their ports.
    Local,
    /// The same, and also on other hosts. [`AttachConfig::set_destinations`] checks and sets it.
    Ssh {
        /// At least one `user@host`.
        destinations: Vec<String>,
    },
    /// The hosts of the cluster that `tiup cluster` knows by this name.
    TiupCluster(String),
    /// The hosts in a file of tiup's format.
    Topology(PathBuf),
    /// The pods of a cluster of tidb-operator.
    Kubernetes {
        /// `NAMESPACE/CLUSTER`.
        cluster: String,
        /// The tester's image, unless it is the default.
        image: Option<String>,
    },
}

impl Access {
    /// The flags that name it, without dashes, and their values.
    pub fn flags(&self) -> Vec<(&'static str, String)> {
        match self.clone() {
            Self::Local => Vec::new(),
            Self::Ssh { destinations } => destinations.into_iter().map(|it| ("ssh", it)).collect(),
            Self::TiupCluster(name) => vec![("tiup-cluster", name)],
            Self::Topology(path) => vec![("topology", path.display().to_string())],
            Self::Kubernetes { cluster, image } => {
                [("kubernetes", cluster)].into_iter().chain(image.map(|it| ("image", it))).collect()
            }
        }
    }
}

impl AttachConfig {
    /// Where the cluster is, for people.
    pub fn location(&self) -> String {
        match self.access() {
            Access::Kubernetes { cluster, .. } => cluster,
            _ => self.pd.join(","),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{
        Plan, can_suffer,
        config::{Config, TargetConfig, TopologySource},
    };
    use serde::Deserialize;
    use serde_json::json;

    fn target() -> TargetConfig {
        let mut attach = AttachConfig::local("10.0.0.1:2379");
        attach.set_topology(&TopologySource::File("/my hosts=1.yaml".into()));
        TargetConfig::Attach(attach)
    }

    #[test]
    fn each_kind_survives_a_file_and_decides_the_capabilities() {
        let pods = |image| Access::Kubernetes { cluster: "a/b".into(), image };
        for (access, expected) in [
            (Access::Local, (false, false)),
            (Access::Ssh { destinations: vec!["a".into(), "me@b".into()] }, (false, false)),
            (Access::TiupCluster("a".into()), (true, false)),
            (Access::Topology("/a b=c".into()), (true, false)),
            (pods(None), (true, true)),
            (pods(Some("c:1".into())), (true, true)),
        ] {
            let mut attach = AttachConfig::local("pd:2379");
            attach.set_access(access.clone());
            let read = AttachConfig::deserialize(json!(attach)).expect("valid");
            assert_eq!(read.access(), access);
            assert_eq!(read.topology().map(Access::from), expected.0.then_some(access));
            let it = TargetConfig::Attach(read).capabilities();
            assert_eq!((it.inventory, it.pods), expected);
        }
    }

    #[test]
    fn a_file_has_the_topology_in_a_field_of_its_own() {
        let file = json!(target());
        assert_eq!(
            (&file["topology"], file.get("ssh")),
            (&json!({"file": "/my hosts=1.yaml"}), None)
        );
        assert_eq!(TargetConfig::deserialize(&file).ok(), Some(target()));
        for (field, error) in [("ssh", "exclude each other"), ("topologies", "unknown field")] {
            let mut edited = file.clone();
            edited[field] = json!(["me@host"]);
            let found = TargetConfig::deserialize(edited).expect_err(field).to_string();
            assert!(found.contains(error), "{found}");
        }
    }

    #[test]
    fn an_ssh_destination_cannot_name_a_topology() {
        let mut attach = AttachConfig::local("127.0.0.1:1");
        for entry in ["topology=hosts.yaml", "tiup-cluster=a"] {
            assert!(attach.set_destinations(&[entry.into()]).is_err());
        }
        attach.set_destinations(&["me@host".into()]).expect("a host");
        assert_eq!(json!(attach)["ssh"], json!(["me@host"]));
    }

    #[test]
    fn hosts_have_no_fault_that_destroys_data_or_changes_a_clock() {
        for name in ["kill-pd", "partition-ring", "hung-disk", "slow-pd-disk", "kill-zone"] {
            assert!(can_suffer(&target(), name).is_ok(), "{name}");
        }
        for name in ["power-failure", "disk-full", "disk-error", "flip-bit", "clock-jump"] {
            assert!(can_suffer(&target(), name).is_err(), "{name}");
        }
        assert!(can_suffer(&TargetConfig::Embedded, "kill-host").is_err());
        assert!(can_suffer(&target(), "no-kill-all").is_err());
    }

    #[test]
    fn only_a_cluster_on_kubernetes_has_its_pods_deleted() {
        let mut attach = AttachConfig::local("pd:2379");
        let source =
            TopologySource::Kubernetes { cluster: "a/b".into(), image: Some("c:1".into()) };
        attach.set_topology(&source);
        let pods = TargetConfig::Attach(attach);
        assert_eq!(TargetConfig::deserialize(json!(pods)).ok().as_ref(), Some(&pods));
        assert_eq!(pods.named_words(), ["--kubernetes", "a/b", "--image", "c:1"]);
        for (target, deletes) in [(pods, true), (target(), false)] {
            assert_eq!(can_suffer(&target, "delete-pod@pd").is_ok(), deletes);
            let mut config = Config { target, time_ms: 3_600_000, ..Config::default() };
            config.nemesis.faults = vec!["mix".into()];
            let plan = Plan::draw(config).expect("a plan");
            assert_eq!(plan.planned().contains_key("delete-pod@store"), deletes);
        }
    }

    #[test]
    fn a_mix_on_hosts_is_repeated_by_the_topology_alone() {
        let mut config = Config { target: target(), time_ms: 3_600_000, ..Config::default() };
        (config.cluster.pds, config.nemesis.faults) = (3, vec!["mix".into(), "no-kill-all".into()]);
        let plan = Plan::draw(config).expect("a plan");
        assert_eq!(plan.check(), Ok(()));
        let planned = plan.planned();
        assert!(planned.contains_key("hung-pd-disk") && planned.contains_key("kill-two"));
        assert!(!planned.contains_key("kill-all") && !planned.contains_key("power-failure"));
        let line = plan.command_line().expect("a command");
        assert!(line.contains("--topology '/my hosts=1.yaml'") && !line.contains("--pd"), "{line}");
    }
}
