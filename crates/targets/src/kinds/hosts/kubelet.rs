//! The life cycle of a server in a pod.
//!
//! The kubelet doubles its delay with each restart of a container, up to five minutes, which would
//! start the operator's failover. A pod that is still in that back-off when its fault ends is
//! deleted, since a new one starts at once.

use super::{
    life_cycle::{Ending, Inspected, LifeCycle, Successor},
    pod_inspection,
};
use crate::{
    observe::exits::IncarnationLog,
    process::user_commands,
    redaction::OwnKeys,
    remote::{
        host_shell::{Process, Reply, waiting::retried},
        kubernetes::{Cluster, ContainerLog, Pod},
    },
};
use nemesis::polling::poll_until_blocking;
use parking_lot::Mutex;
use std::{
    net::ToSocketAddrs,
    ops::ControlFlow::{Break, Continue},
    path::Path,
    sync::Arc,
    time::Duration,
};

/// The time in which the API shows what happened to a container.
const REPORTED_WITHIN: Duration = Duration::from_secs(20);
/// The default of Kubernetes. That of the operator's v2 is 18 hours.
const GRACE_S: u32 = 30;
/// What the start scripts of the operator's v1 print if the pod's name does not resolve in time.
const DNS_TIMEOUTS: [&str; 2] =
    ["waiting for pd cluster ready timeout", "waiting for cluster ready timeout"];

#[derive(Debug)]
pub struct Kubelet {
    cluster: Arc<Cluster>,
    pod: String,
    log: Mutex<Option<ContainerLog>>,
    /// The containers that were seen serving or ended. The exit of any other is a crash at startup.
    known: Mutex<Vec<String>>,
}

impl Kubelet {
    pub fn new(cluster: Arc<Cluster>, pod: &Pod) -> Self {
        let known = pod.exits().map(|it| it.0).chain(pod.running()).map(String::from).collect();
        Self { cluster, pod: pod.name().into(), log: Mutex::default(), known: Mutex::new(known) }
    }

    fn new_exit<'a>(&self, pod: &'a Pod) -> Option<(&'a str, u64)> {
        pod.exits().find(|(id, _)| self.known.lock().iter().all(|it| it != id))
    }

    fn pod(&self) -> Result<Option<Pod>, String> {
        Ok(self.cluster.pods()?.into_iter().find(|it| it.name() == self.pod))
    }

    /// The pod once it meets a condition, or else as last seen. `None` if it was replaced.
    fn await_pod(
        &self,
        at: &Inspected,
        is_it: impl Fn(&Pod) -> bool,
    ) -> Result<Option<Pod>, String> {
        let look = || {
            let pod =
                retried(|| self.pod()).map(|pod| pod.filter(|pod| pod.uid() == at.fact("uid")));
            let is_awaited = matches!(&pod, Ok(Some(pod)) if !is_it(pod));
            if is_awaited { Continue(pod) } else { Break(pod) }
        };
        let (Break(pod) | Continue(pod)) =
            poll_until_blocking(REPORTED_WITHIN, Duration::from_millis(300), look);
        pod
    }

    fn delete(&self, grace_s: u32) -> Result<(), String> {
        let grace = format!("--grace-period={grace_s}");
        self.cluster.run(&["delete", "pod", &self.pod, &grace, "--wait=false"]).map(drop)
    }
}

fn ending(exit_code: u64) -> Ending {
    if exit_code > 128 { Ending::of_signal(exit_code - 128) } else { Ending::Status(exit_code) }
}

impl LifeCycle for Kubelet {
    fn kill(&self, name: &str, at: &Inspected, process: &Process) -> Result<Reply, String> {
        let (Process { pid, start }, netns) = (process, at.fact("netns"));
        at.shell.call(&["crash_container", name, pid, start, netns, at.fact("ports")])
    }

    fn delete_pod(&self, at: &Inspected) -> Result<(), String> {
        self.delete(GRACE_S)?;
        let has_ended = |pod: &Pod| pod.running() != Some(at.fact("container"));
        for _ in 0..3 {
            if self.await_pod(at, has_ended)?.as_ref().is_none_or(has_ended) {
                return Ok(());
            }
        }
        Err(format!("the pod {} still runs a minute after its deletion", self.pod))
    }

    fn restart(&self, name: &str, at: &Inspected) -> Result<(), String> {
        if at.shell.exists() {
            at.shell.call(&["undo", &format!("kill-{name}")])?;
        }
        let is_back = |pod: &Pod| pod.running().is_some_and(|it| it != at.fact("container"));
        // Only a container's first restart is immediate.
        let waits = |pod: &Pod| pod.running().is_none() && at.fact("restarts") != "0";
        let is_settled = |pod: &Pod| pod.is_deleted() || is_back(pod) || waits(pod);
        let Some(pod) = self.await_pod(at, is_settled)? else { return Ok(()) };
        // A deletion would discard the evidence of a crash.
        let stays = pod.is_deleted() || pod.running().is_some() || self.new_exit(&pod).is_some();
        if stays { Ok(()) } else { self.delete(1) }
    }

    fn successor(&self, at: &Inspected) -> Result<Successor, String> {
        let Some(pod) = self.pod()?.filter(|it| !it.is_deleted()) else {
            return Ok(Successor::Awaited);
        };
        if let Some((id, code)) = self.new_exit(&pod) {
            self.known.lock().push(id.into());
            return Ok(Successor::Ended(ending(code)));
        }
        // Other servers reach it only once its name has the new address.
        let address = pod.addresses().first().copied().filter(|address| {
            pod.running().is_some()
                && user_commands::serves(&address.to_string())
                && at
                    .instance
                    .address
                    .to_socket_addrs()
                    .into_iter()
                    .flatten()
                    .any(|it| it == *address)
        });
        // The inspection fails while the API still shows the old container.
        let inspect =
            |_| pod_inspection::inspect(&self.cluster, &pod, Arc::clone(&at.life_cycle)).ok();
        let Some(new) = address.and_then(inspect) else { return Ok(Successor::Awaited) };
        self.known.lock().push(new.fact("container").into());
        Ok(Successor::Listens(Box::new(new)))
    }

    fn ended_before_server(&self, how: Ending, log: &IncarnationLog) -> bool {
        how == Ending::Status(1)
            && DNS_TIMEOUTS.iter().any(|it| log.has_line(it))
            && log.record().is_none()
    }

    fn ending(&self, at: &Inspected) -> Ending {
        let code = |pod: &Pod| Some(pod.exits().find(|(id, _)| *id == at.fact("container"))?.1);
        let pod = self.await_pod(at, |pod| code(pod).is_some()).ok().flatten();
        pod.as_ref().and_then(code).map_or(Ending::Unknown, ending)
    }

    fn has_ended(&self, at: &Inspected) -> bool {
        self.pod().is_ok_and(|pod| pod.is_none_or(|it| it.running() != Some(at.fact("container"))))
    }

    fn follow_logs(&self, at: &Inspected, copy: &Path, keys: &OwnKeys) {
        let log =
            ContainerLog::from_now(&self.cluster, &self.pod, at.instance.role.name(), copy, keys);
        *self.log.lock() = text::complain(log);
    }

    fn copy_logs(&self, at: &Inspected) -> Result<(), String> {
        let Some(pod) = self.pod()? else { return Ok(()) };
        self.log
            .lock()
            .as_mut()
            .map_or(Ok(()), |log| log.update(&self.cluster, &pod, at.fact("container")))
    }
}
