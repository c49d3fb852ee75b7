//! Puts a cluster together from the capabilities that it has.

use crate::{
    UnderTestError,
    kinds::{
        attached::{AttachedCluster, LocalTimer, SshStores},
        deployment::{Deployment, Restarts},
        local_cluster::LocalCluster,
        machines::Machines,
    },
    undo::state::OwnRecord,
};
use parking_lot::Mutex;
use std::sync::Arc;

/// One cluster, by what it can do. The first three share one lock.
#[derive(Debug)]
pub(crate) struct Parts {
    pub deployment: Arc<Mutex<dyn Deployment>>,
    pub restarts: Option<Arc<Mutex<dyn Restarts>>>,
    /// PD's processes, disks, clocks, the network and membership, if the tester started it.
    pub local: Option<Arc<Mutex<LocalCluster>>>,
    pub remote: Option<Remote>,
    /// For processes here that outlive the tester: what resumes them then, or why nothing does.
    pub timer: Option<Result<Arc<LocalTimer>, String>>,
}

/// The servers that faults reach through a shell.
#[derive(Debug)]
pub(crate) enum Remote {
    /// All of them.
    Listed(Arc<dyn Machines>),
    /// Some stores, for pauses.
    Ssh(Arc<SshStores>),
}

impl Parts {
    pub fn of(cluster: impl Deployment + 'static) -> Self {
        let deployment = Arc::new(Mutex::new(cluster));
        Self { deployment, restarts: None, local: None, remote: None, timer: None }
    }

    pub fn local(cluster: LocalCluster) -> Self {
        let it = Arc::new(Mutex::new(cluster));
        Self {
            deployment: it.clone(),
            restarts: Some(it.clone()),
            local: Some(it),
            remote: None,
            timer: None,
        }
    }

    pub fn attached(
        mut cluster: AttachedCluster,
        record: Arc<OwnRecord>,
    ) -> Result<Self, UnderTestError> {
        let remote = cluster.join(record)?.map(Remote::Ssh);
        let timer = Some(cluster.timer());
        let it = Arc::new(Mutex::new(cluster));
        Ok(Self { deployment: it.clone(), restarts: Some(it), local: None, remote, timer })
    }
}
