//! Runs a command of the tester in a pod beside the cluster, and removes everything afterwards.
//!
//! The Job has one name for each cluster, so two testers never inject faults at the same time.

pub(super) mod access;
mod admission;
mod command;
mod leftovers;
pub(super) mod manifests;
mod overrides;
mod session;
mod startup;
mod tester_pod;

use super::{Cluster, Pod, members, pod::text};
use crate::{
    UnderTestError::{self, MissingPrerequisite, NotUndone, Process, Unsuited},
    remote::host_shell::waiting::retried_for,
};
use manifests::Manifests;
use parking_lot::Mutex;
use serde_json::Value;
use session::{Broken, RECONNECT_WITHIN, Session};
use std::{
    ffi::OsString,
    path::PathBuf,
    thread::sleep,
    time::{Duration, Instant},
};
use tester_pod::TesterPod;

const IMAGE: &str = "jepsen-tikv";
const OWNED: &str = "jobs,pods,serviceaccounts,roles,rolebindings";
const REMOVED_WITHIN: Duration = Duration::from_mins(7);

/// A command of the tester, with its files. Paths in the pod are relative.
#[derive(Debug, Default)]
pub struct Task {
    /// The arguments of `jepsen-tikv`.
    pub arguments: Vec<OsString>,
    /// Its environment, as `NAME=VALUE`.
    pub variables: Vec<OsString>,
    /// Files to write in the pod.
    pub inputs: Vec<(PathBuf, Vec<u8>)>,
    /// Directories in the pod, each with the local one that gets its contents.
    pub outputs: Vec<(PathBuf, PathBuf)>,
    /// The launcher's own version. An image that has another gets a warning.
    pub version: Option<String>,
    /// True if its output goes to stderr, where it cannot mix with the JSON of the user's command.
    is_aside: bool,
}

/// A cluster that the user's `kubectl` reaches.
#[derive(Debug)]
pub struct Launcher {
    cluster: Cluster,
    context: Option<String>,
    image: String,
    /// The user's changes to our pods, or `Null`.
    overrides: Value,
}

impl Launcher {
    /// Checks the user's permissions for `NAMESPACE/CLUSTER`. Changes nothing.
    pub fn new(cluster: &str, image: Option<&str>) -> Result<Self, UnderTestError> {
        let mut cluster = Cluster::named(cluster).map_err(Unsuited)?;
        // The user may switch contexts during the run. In a pod there is none.
        let context = match cluster.run(&["config", "current-context"]) {
            Err(why) if why.contains("cannot start") => {
                return Err(MissingPrerequisite("--kubernetes needs kubectl on PATH".into()));
            }
            context => context.ok().map(|it| it.trim().to_owned()),
        };
        cluster.kubectl.extend(context.iter().map(|it| format!("--context={it}")));
        cluster.run(&["version"]).map_err(Process)?;
        let missing = access::missing(&cluster).map_err(Process)?;
        if !missing.is_empty() {
            return Err(MissingPrerequisite(format!(
                "missing permissions in the namespace {}: {}. packaging/jepsen-tikv-role.yaml has them",
                cluster.namespace,
                missing.join("; ")
            )));
        }
        let why = "it needs privileged agents: pass --allow-faults";
        cluster.why_no_agents = Some(why.into());
        cluster.members = members::find(&cluster).map_err(Process)?;
        let image = image.unwrap_or(IMAGE).into();
        let mut launcher = Self { cluster, context, image, overrides: Value::Null };
        launcher.take_own_name().map_err(Process)?;
        Ok(launcher)
    }

    /// Gives our objects one name for all names of a cluster, so that its testers exclude each
    /// other. What an earlier release left under another name is healed under that one.
    fn take_own_name(&mut self) -> Result<(), String> {
        let own = self.cluster.resources()[0].clone();
        let is_valid = Cluster::named(&format!("{}/{own}", self.cluster.namespace)).is_ok();
        if own != self.cluster.name && is_valid && !self.has_leftovers()? {
            self.cluster.name = own;
        }
        Ok(())
    }

    /// Merges a part of a pod's manifest, in JSON, into the tester's pod. Agents get its metadata.
    pub fn override_pods(&mut self, json: &str) -> Result<(), UnderTestError> {
        self.overrides = overrides::parse(json).map_err(Unsuited)?;
        Ok(())
    }

    /// Runs a task, and returns its exit code. `signals` counts the user's interruptions.
    pub fn run(
        &self,
        task: &Task,
        signals: &(dyn Fn() -> u8 + Sync),
    ) -> Result<u8, UnderTestError> {
        let servers = self.cluster.servers().map_err(Unsuited)?;
        let job = self.manifests(&servers, None).job().to_string();
        let create = ["create", "--validate=false", "-f-", "-ojsonpath={.metadata.uid}"];
        let job = self.cluster.feed(&create, job.as_bytes()).map_err(Process)?;
        let session =
            Session { launcher: self, servers, job, signals, full_nodes: Mutex::default() };
        let code = match session.run(task) {
            Ok(code) => Ok(code),
            Err(Broken::Empty(why)) => Err(Process(why)),
            Err(Broken::Unfetched(why)) => {
                return Err(NotUndone(format!(
                    "{why}; within ten minutes, `{}` fetches them",
                    self.heal_command()
                )));
            }
        };
        text::complain(
            self.remove().map_err(|why| format!("{why}; run `{}`", self.heal_command())),
        );
        code
    }

    /// Deletes the Job, and waits until all that it owns is gone.
    fn remove(&self) -> Result<(), String> {
        if let Some(pod) = retried_for(RECONNECT_WITHIN, || self.tester_pod())? {
            // Without this, the pod would only end later.
            let _ = pod.call(&["release"]);
        }
        let (selector, deadline) = (self.cluster.own_selector(), Instant::now() + REMOVED_WITHIN);
        let delete = ["delete", "jobs,pods", "--selector", &selector, "--wait=false"];
        retried_for(RECONNECT_WITHIN, || self.cluster.run(&delete))?;
        let list = || self.cluster.list(OWNED, &selector);
        while let Some(left) = retried_for(RECONNECT_WITHIN, list)?.first() {
            if Instant::now() > deadline {
                let (kind, name) = (text(&left["kind"]), text(&left["metadata"]["name"]));
                return Err(format!("the {kind} {name} was not removed"));
            }
            sleep(Duration::from_secs(1));
        }
        Ok(())
    }

    fn manifests<'a>(&'a self, servers: &'a [Pod], owner: Option<&'a str>) -> Manifests<'a> {
        let Self { cluster, image, overrides, .. } = self;
        Manifests { cluster, image, overrides, servers, owner }
    }

    /// Asks whether the cluster would admit an object.
    fn try_to_create(&self, object: &Value) -> Result<(), String> {
        let create = ["create", "--dry-run=server", "--validate=false", "-f-"];
        let tried = self.cluster.feed(&create, object.to_string().as_bytes());
        tried.map(drop).map_err(|why| why.rsplit("\"STDIN\": ").next().unwrap_or(&why).into())
    }

    /// Our pods that have this container.
    fn own_pods(&self, container: &str) -> Result<Vec<Pod>, String> {
        let pods = self.cluster.list("pods", &self.cluster.own_selector())?.into_iter();
        let has_it = |pod: &Value| {
            super::pod::items(&pod["spec"]["containers"]).iter().any(|it| it["name"] == container)
        };
        Ok(pods.filter(has_it).map(Pod).collect())
    }

    fn tester_pod(&self) -> Result<Option<TesterPod<'_>>, String> {
        let pods = self.own_pods("tester")?;
        let running = pods.iter().find(|it| it.0["status"]["phase"] == "Running");
        Ok(running.map(|it| TesterPod { cluster: &self.cluster, name: it.name().into() }))
    }
}
