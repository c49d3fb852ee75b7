//! Converts between [`Access`] and its released forms, in memory and in files.
//!
//! [`AttachConfig`] cannot get another field, so its `ssh` holds any other kind as one entry
//! `FLAG=VALUE`. No other module reads or writes that field.

use super::Access;
use crate::{
    PlanError,
    config::{AttachConfig, TargetConfig},
};
use schemars::JsonSchema;
use serde::{Deserialize, Serialize};
use std::path::PathBuf;

/// Where a cluster's hosts are listed.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize, JsonSchema)]
#[serde(rename_all = "kebab-case")]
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

impl From<TopologySource> for Access {
    fn from(source: TopologySource) -> Self {
        match source {
            TopologySource::TiupCluster(name) => Self::TiupCluster(name),
            TopologySource::File(path) => Self::Topology(path),
            TopologySource::Kubernetes { cluster, image } => Self::Kubernetes { cluster, image },
        }
    }
}

impl TopologySource {
    /// The flag that names it, without dashes.
    pub fn flag(&self) -> &'static str {
        Access::from(self.clone()).flags()[0].0
    }

    /// The value of that flag.
    pub fn value(&self) -> String {
        Access::from(self.clone()).flags().remove(0).1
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
}

fn encoded(access: Access) -> Vec<String> {
    match access {
        Access::Local => Vec::new(),
        Access::Ssh { destinations } => destinations,
        listed => {
            let (flags, values): (Vec<_>, Vec<_>) = listed.flags().into_iter().unzip();
            vec![format!("{}={}", flags[0], values.join(" "))]
        }
    }
}

impl AttachConfig {
    /// Returns how the servers are found and reached.
    pub fn access(&self) -> Access {
        match self.topology() {
            Some(source) => source.into(),
            None if self.ssh.is_empty() => Access::Local,
            None => Access::Ssh { destinations: self.ssh.clone() },
        }
    }

    /// Sets what [`Self::access`] returns.
    pub fn set_access(&mut self, access: Access) {
        self.ssh = encoded(access);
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

    /// Returns the topology as files store it, if the hosts come from one.
    pub fn topology(&self) -> Option<TopologySource> {
        TopologySource::of_destinations(&self.ssh)
    }

    /// Takes the hosts from a topology.
    pub fn set_topology(&mut self, source: &TopologySource) {
        self.set_access(source.clone().into());
    }
}

impl TargetConfig {
    /// Returns true for an attached cluster whose hosts a topology names.
    pub fn has_topology(&self) -> bool {
        self.capabilities().inventory
    }
}

/// The hosts of an attached cluster in a file.
pub(crate) mod hosts {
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
                Ok(super::encoded(source.into()))
            }
            Stored { .. } => Err(D::Error::custom("ssh and topology exclude each other")),
        }
    }
}
