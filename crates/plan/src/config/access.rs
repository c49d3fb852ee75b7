//! The kinds of attached cluster, by how their servers are found and reached.
//!
//! The target's capabilities follow from the kind. A kind that was read from a file takes effect
//! only if the command line names it too.

use super::AttachConfig;
use crate::PlanError;
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::path::PathBuf;

/// How the servers of an attached cluster are found and reached.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case", deny_unknown_fields)]
pub enum Access {
    /// PD names the stores, and those on this machine are found by their ports.
    #[default]
    Local,
    /// The same, and also on these hosts, each given as `user@host`.
    Ssh(Vec<String>),
    /// The hosts of the cluster that `tiup cluster` knows by this name.
    TiupCluster(String),
    /// The hosts in a file of tiup's format.
    Topology(PathBuf),
    /// The pods of a cluster of tidb-operator.
    Kubernetes {
        /// `NAMESPACE/CLUSTER`.
        cluster: String,
        /// The tester's image, unless it is the default.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        image: Option<String>,
    },
}

impl Access {
    /// Returns the access that the values of `--ssh` give.
    pub fn by_ssh(destinations: &[String]) -> Self {
        if destinations.is_empty() { Self::Local } else { Self::Ssh(destinations.to_vec()) }
    }

    /// Returns true if no other host is reached.
    pub fn is_local(&self) -> bool {
        *self == Self::Local
    }

    /// Rejects an ssh destination that is not a host. ssh would read some of them as options.
    pub(super) fn check(&self) -> Result<(), PlanError> {
        let Self::Ssh(destinations) = self else { return Ok(()) };
        let is_invalid = |host: &&String| {
            host.starts_with('-')
                || host.contains(|c: char| c.is_whitespace() || c.is_control() || c == '=')
        };
        match destinations.iter().find(is_invalid) {
            Some(host) => Err(PlanError::Config(format!(
                "--ssh {host:?} is not a valid host: use the form user@host"
            ))),
            None => Ok(()),
        }
    }

    /// The flags that name it, without dashes, and their values.
    pub fn flags(&self) -> Vec<(&'static str, String)> {
        match self.clone() {
            Self::Local => Vec::new(),
            Self::Ssh(hosts) => hosts.into_iter().map(|host| ("ssh", host)).collect(),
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
        match &self.access {
            Access::Kubernetes { cluster, .. } => cluster.clone(),
            _ => self.pd.join(","),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{
        Plan, can_suffer,
        config::{Config, TargetConfig},
    };
    use serde_json::json;

    fn reached_by(access: Access) -> TargetConfig {
        TargetConfig::Attach(AttachConfig { access, ..AttachConfig::local("10.0.0.1:2379") })
    }

    fn target() -> TargetConfig {
        reached_by(Access::Topology("/my hosts=1.yaml".into()))
    }

    #[test]
    fn each_kind_survives_a_file_and_decides_the_capabilities() {
        let pods = |image| Access::Kubernetes { cluster: "a/b".into(), image };
        for (access, expected) in [
            (Access::Local, (false, false)),
            (Access::Ssh(vec!["a".into(), "me@b".into()]), (false, false)),
            (Access::TiupCluster("a".into()), (true, false)),
            (Access::Topology("/a b=c".into()), (true, false)),
            (pods(None), (true, true)),
            (pods(Some("c:1".into())), (true, true)),
        ] {
            let target = reached_by(access);
            let read = TargetConfig::deserialize(json!(target)).expect("valid");
            assert_eq!(read, target);
            let capabilities = read.capabilities();
            assert_eq!((capabilities.inventory, capabilities.pods), expected);
        }
    }

    #[test]
    fn an_ssh_destination_must_be_a_host() {
        let check = |host: &str| Access::by_ssh(&[host.into()]).check();
        for host in ["topology=hosts.yaml", "tiup-cluster=a", "-v", "a b"] {
            assert!(check(host).is_err(), "{host}");
        }
        check("me@host").expect("a host");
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
        let pods =
            reached_by(Access::Kubernetes { cluster: "a/b".into(), image: Some("c:1".into()) });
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
