//! Finds the servers of a cluster that somebody else started: in its inventory, or by their ports.

use crate::{
    UnderTestError,
    kinds::{
        attached::AttachedCluster,
        deployment::Deployment,
        hosts::{HostCluster, HostSurvey, Hosts},
        machines::Machines,
        parts::{Parts, Remote},
    },
    redaction::OwnKeys,
    undo::state::OwnRecord,
};
use client::Security;
use nemesis::{Capability, NetworkPlace, Server};
use plan::config::{Access, AttachConfig, Config};
use std::sync::Arc;

pub enum RunningCluster {
    Listed(Hosts),
    ByPorts(Box<AttachedCluster>),
}

impl RunningCluster {
    pub async fn find(
        attach: &AttachConfig,
        security: Option<&Security>,
    ) -> Result<Self, UnderTestError> {
        Ok(match attach.access {
            Access::Local | Access::Ssh(_) => {
                Self::ByPorts(Box::new(AttachedCluster::find(attach, security).await?))
            }
            _ => Self::Listed(Hosts::find(attach, security).await?),
        })
    }

    pub fn pd_endpoints(&self) -> Vec<String> {
        match self {
            Self::Listed(hosts) => hosts.pd_endpoints(),
            Self::ByPorts(cluster) => cluster.pd_endpoints(),
        }
    }

    /// The servers that faults can name.
    pub fn victims(&self) -> Vec<Server> {
        match self {
            Self::Listed(hosts) => hosts.victims().unwrap_or_default(),
            Self::ByPorts(cluster) => {
                cluster.stores().into_keys().map(NetworkPlace::Store).map(Server::new).collect()
            }
        }
    }

    /// What the inventory says about the hosts, if there is one. It blocks.
    pub fn hosts(&self) -> Option<HostSurvey> {
        match self {
            Self::Listed(hosts) => Some(HostSurvey::of(hosts)),
            Self::ByPorts(_) => None,
        }
    }

    /// Gives a configuration the cluster's size, and only the faults that it allows. Returns the
    /// reason if stores cannot be paused.
    pub fn fit(&self, config: &mut Config) -> Result<Option<String>, UnderTestError> {
        config.cluster.stores = self.victims().iter().filter_map(Server::store).count() as u32;
        match self {
            Self::Listed(hosts) => {
                hosts.restrict(&config.target, &mut config.nemesis.faults)?;
                config.cluster.pds = hosts.members().count() as u32;
                Ok(hosts.why_no_pauses())
            }
            Self::ByPorts(cluster) => match cluster.why_no_pauses() {
                Some(why)
                    if plan::names_fault_requiring(&config.nemesis.faults, Capability::Pause) =>
                {
                    Err(UnderTestError::MissingPrerequisite(format!(
                        "cannot pause stores: {why}; or choose a --nemesis without pauses"
                    )))
                }
                why_not => Ok(why_not),
            },
        }
    }

    /// Begins a run, whose changes go into this record.
    pub fn join(self, record: Arc<OwnRecord>, keys: &OwnKeys) -> Result<Parts, UnderTestError> {
        match self {
            Self::Listed(hosts) => {
                let hosts = Arc::new(hosts);
                let cluster = HostCluster::begin(Arc::clone(&hosts), record, keys)?;
                Ok(Parts { remote: Some(Remote::Listed(hosts)), ..Parts::of(cluster) })
            }
            Self::ByPorts(mut cluster) => {
                cluster.redact_logs(keys);
                Parts::attached(*cluster, record)
            }
        }
    }
}
