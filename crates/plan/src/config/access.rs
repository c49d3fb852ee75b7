//! The topology of an attached cluster, and the faults that its hosts can have.
//!
//! Files have the field `topology`. [`AttachConfig`] is released and cannot get such a field, so in
//! memory this module alone keeps a topology in place of the ssh destinations. It is trusted as
//! little as they are: it takes effect only if the command line names it.

use super::{AttachConfig, TargetConfig};
use crate::PlanError;

use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::path::PathBuf;

/// Where a cluster's hosts are listed.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
#[non_exhaustive]
pub enum TopologySource {
    /// The `meta.yaml` of the cluster that `tiup cluster` knows by this name.
    TiupCluster(String),
    /// A file in tiup's format.
    File(PathBuf),
    /// The pods of a cluster of tidb-operator.
    Kubernetes {
        /// `NAMESPACE/CLUSTER`.
        cluster: String,
        /// The tester's image, unless it is the default.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        image: Option<String>,
    },
}

impl TopologySource {
    /// The flag that names it, without dashes.
    pub fn flag(&self) -> &'static str {
        match self {
            Self::TiupCluster(_) => "tiup-cluster",
            Self::File(_) => "topology",
            Self::Kubernetes { .. } => "kubernetes",
        }
    }

    /// The value of that flag.
    pub fn value(&self) -> String {
        match self {
            Self::TiupCluster(name) | Self::Kubernetes { cluster: name, .. } => name.clone(),
            Self::File(path) => path.display().to_string(),
        }
    }

    fn of_destinations(ssh: &[String]) -> Option<Self> {
        let [entry] = ssh else { return None };
        match entry.split_once('=')? {
            ("tiup-cluster", name) => Some(Self::TiupCluster(name.into())),
            ("topology", path) => Some(Self::File(path.into())),
            ("kubernetes", value) => {
                let mut words = value.splitn(2, ' ').map(String::from);
                Some(Self::Kubernetes { cluster: words.next()?, image: words.next() })
            }
            _ => None,
        }
    }

    pub(super) fn image(&self) -> Option<String> {
        if let Self::Kubernetes { image, .. } = self { image.clone() } else { None }
    }

    fn to_destinations(&self) -> Vec<String> {
        let image = self.image().map_or_else(String::new, |it| format!(" {it}"));
        vec![format!("{}={}{image}", self.flag(), self.value())]
    }
}

impl AttachConfig {
    /// Returns the topology, if the hosts come from one.
    pub fn topology(&self) -> Option<TopologySource> {
        TopologySource::of_destinations(&self.ssh)
    }

    /// Where the cluster is, for people.
    pub fn location(&self) -> String {
        match self.topology() {
            Some(TopologySource::Kubernetes { cluster, .. }) => cluster,
            _ => self.pd.join(","),
        }
    }

    /// Takes the hosts from a topology.
    pub fn set_topology(&mut self, source: &TopologySource) {
        self.ssh = source.to_destinations();
    }

    /// Takes the hosts from ssh destinations. Rejects one that would be read as a topology.
    pub fn set_destinations(&mut self, ssh: &[String]) -> Result<(), PlanError> {
        if let Some(source) = TopologySource::of_destinations(ssh) {
            return Err(PlanError::Config(format!(
                "--ssh {:?} is not a valid host: use the form user@host, or --{}",
                ssh[0],
                source.flag()
            )));
        }
        self.ssh = ssh.to_vec();
        Ok(())
    }
}

/// The hosts of an attached cluster in a file.
pub(super) mod hosts {
    use super::TopologySource;
    use schemars::JsonSchema;
    use serde::{Deserialize, Deserializer, Serialize, Serializer, de::Error};

    #[derive(Serialize, Deserialize, JsonSchema)]
    pub struct Stored {
        /// The ssh destinations for sending signals: `user@host`.
        #[serde(default, skip_serializing_if = "Vec::is_empty")]
        ssh: Vec<String>,
        /// The topology that names the hosts, instead of `ssh`.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        topology: Option<TopologySource>,
    }

    pub fn serialize<S: Serializer>(ssh: &[String], serializer: S) -> Result<S::Ok, S::Error> {
        let topology = TopologySource::of_destinations(ssh);
        let ssh = if topology.is_some() { Vec::new() } else { ssh.to_vec() };
        Stored { ssh, topology }.serialize(serializer)
    }

    /// Also reads `"ssh": ["topology=FILE"]`, which f8bc7652 wrote.
    pub fn deserialize<'de, D: Deserializer<'de>>(from: D) -> Result<Vec<String>, D::Error> {
        match Stored::deserialize(from)? {
            Stored { ssh, topology: None } => Ok(ssh),
            Stored { ssh, topology: Some(source) } if ssh.is_empty() => {
                Ok(source.to_destinations())
            }
            Stored { .. } => Err(D::Error::custom("ssh and topology exclude each other")),
        }
    }
}

impl TargetConfig {
    /// Returns true for an attached cluster whose hosts a topology names.
    pub fn has_topology(&self) -> bool {
        matches!(self, Self::Attach(attach) if attach.topology().is_some())
    }

    /// Returns true if the servers run in pods.
    pub(crate) fn has_pods(&self) -> bool {
        let Self::Attach(attach) = self else { return false };
        matches!(attach.topology(), Some(TopologySource::Kubernetes { .. }))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{Plan, can_suffer, config::Config};
    use nemesis::FaultKind;
    use serde_json::json;

    fn target() -> TargetConfig {
        let mut attach = AttachConfig::local("10.0.0.1:2379");
        attach.set_topology(&TopologySource::File("/my hosts=1.yaml".into()));
        TargetConfig::Attach(attach)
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
