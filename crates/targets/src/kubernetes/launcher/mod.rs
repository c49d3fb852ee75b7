//! Runs a command of the tester in a pod beside the cluster, and removes everything afterwards.
//!
//! The Job has one name for each cluster, so two testers never inject faults at the same time.

pub(super) mod access;
pub(super) mod manifests;
mod session;
mod tester_pod;

use super::{Cluster, Pod, pod::text};
use crate::UnderTestError::{self, NoMeans, NotUndone, Process, Unsuited};
use manifests::Manifests;
use serde_json::Value;
use session::{Broken, Session};
use std::{
    collections::BTreeSet,
    ffi::OsString,
    path::{Path, PathBuf},
    thread::sleep,
    time::{Duration, Instant},
};
use tester_pod::TesterPod;

const IMAGE: &str = "jepsen-tikv";
const OWNED: &str = "jobs,pods,serviceaccounts,roles,rolebindings";
/// A launcher that has not renewed its lease for this many seconds is dead.
const SILENCE_S: u64 = 25;
const REMOVED_WITHIN: Duration = Duration::from_mins(7);

/// A command of the tester, with its files. Paths in the pod are relative.
#[derive(Debug, Default)]
#[non_exhaustive]
pub struct Task {
    /// The arguments of `jepsen-tikv`.
    pub arguments: Vec<OsString>,
    /// Its environment, as `NAME=VALUE`.
    pub variables: Vec<OsString>,
    /// Files to write in the pod.
    pub inputs: Vec<(PathBuf, Vec<u8>)>,
    /// Directories in the pod, each with the local one that gets its contents.
    pub outputs: Vec<(PathBuf, PathBuf)>,
    /// True if its output goes to stderr, where it cannot mix with the JSON of the user's command.
    is_aside: bool,
}

/// A cluster that the user's `kubectl` reaches.
#[derive(Debug)]
pub struct Launcher {
    cluster: Cluster,
    context: Option<String>,
    image: String,
}

impl Launcher {
    /// Checks the user's permissions for `NAMESPACE/CLUSTER`. Changes nothing.
    pub fn new(cluster: &str, image: Option<&str>) -> Result<Self, UnderTestError> {
        let mut cluster = Cluster::named(cluster).map_err(Unsuited)?;
        // The user may switch contexts during the run. In a pod there is none.
        let context = match cluster.run(&["config", "current-context"]) {
            Err(why) if why.contains("cannot start") => {
                return Err(NoMeans("--kubernetes needs kubectl on PATH".into()));
            }
            context => context.ok().map(|it| it.trim().to_owned()),
        };
        cluster.kubectl.extend(context.iter().map(|it| format!("--context={it}")));
        cluster.run(&["version"]).map_err(Process)?;
        let missing = access::missing(&cluster).map_err(Process)?;
        if !missing.is_empty() {
            return Err(NoMeans(format!(
                "missing permissions in the namespace {}: {}. packaging/jepsen-tikv-role.yaml has them",
                cluster.namespace,
                missing.join("; ")
            )));
        }
        let why = "it needs privileged agents: pass --allow-faults";
        cluster.why_no_agents = Some(why.into());
        Ok(Self { cluster, context, image: image.unwrap_or(IMAGE).into() })
    }

    /// Announces the pods of a run. It gets agents if the cluster admits them and `consents` does.
    pub fn announce(
        &mut self,
        consents: impl FnOnce(&str) -> Result<bool, UnderTestError>,
    ) -> Result<(), UnderTestError> {
        let servers = self.cluster.servers().map_err(Unsuited)?;
        let context =
            self.context.as_ref().map_or_else(String::new, |it| format!(" in the context {it}"));
        terminal::note(format_args!(
            "will run {} in a pod beside {}{context}",
            self.image, self.cluster
        ));
        let nodes: BTreeSet<_> =
            servers.iter().map(Pod::node).filter(|it| !it.is_empty()).collect();
        // Reading nodes is optional, because no role of a namespace allows it.
        let cordoned = ["get", "nodes", "--field-selector=spec.unschedulable=true", "-oname"];
        let cordoned = self.cluster.run(&cordoned).unwrap_or_default();
        let cordoned = cordoned.lines().find(|it| nodes.contains(it.trim_start_matches("node/")));
        self.cluster.why_no_deletion = cordoned.map(|it| format!("{it} is cordoned"));
        let agent = self.manifests(&servers, None).agent(nodes.first().unwrap_or(&"none"));
        let agents = match nodes.len() {
            1 => "a privileged agent on the servers' node".into(),
            count => format!("a privileged agent on each of the servers' {count} nodes"),
        };
        if let Err(why) = self.try_to_create(&agent.map_err(Process)?) {
            terminal::note(format_args!("note: cannot start {agents}: {why}"));
            self.cluster.why_no_agents =
                Some("the namespace does not admit privileged pods".into());
        } else if consents(&format!("pauses, kills and network faults need {agents}"))? {
            terminal::note(format_args!("will start {agents}"));
            self.cluster.why_no_agents = None;
        }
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
        let code = match (Session { launcher: self, servers, job, signals }).run(task) {
            Ok(code) => Ok(code),
            Err(Broken::Empty(why)) => Err(Process(why)),
            Err(Broken::Unfetched(why)) => {
                return Err(NotUndone(format!(
                    "{why}; within ten minutes, `{}` fetches them",
                    self.heal_command()
                )));
            }
        };
        terminal::complain(
            self.remove().map_err(|why| format!("{why}; run `{}`", self.heal_command())),
        );
        code
    }

    /// Removes what a dead launcher left, after copying its results into `saved_in`. Returns true
    /// if there was anything.
    pub fn heal(&mut self, saved_in: &Path) -> Result<bool, UnderTestError> {
        let left = self.cluster.list(OWNED, &self.cluster.own_selector()).map_err(Process)?;
        if !left.is_empty() {
            if let Some(pod) = self.abandoned_pod()? {
                pod.call(&["interrupt"]).map_err(NotUndone)?;
                let deadline = Instant::now() + REMOVED_WITHIN;
                while pod.call(&["is_running"]).is_ok() && Instant::now() < deadline {
                    sleep(Duration::from_secs(1));
                }
                pod.fetch(Path::new("."), saved_in).map_err(NotUndone)?;
                terminal::note(format_args!(
                    "saved an abandoned run's files in {}",
                    saved_in.display()
                ));
            }
            self.remove().map_err(NotUndone)?;
            terminal::note(format_args!(
                "removed an earlier run's objects beside {}",
                self.cluster
            ));
        }
        Ok(self.undo_lost_run()? || !left.is_empty())
    }

    /// Undoes the changes of a tester that died, from a new pod. Returns true if there were any.
    pub fn undo_lost_run(&mut self) -> Result<bool, UnderTestError> {
        let copy = self.cluster.get(&["configmap", &self.cluster.own_name()]).map_err(Process)?;
        // With a Job, the record is that of a tester that has started meanwhile.
        if copy.is_null()
            || !self.cluster.get(&["job", &self.cluster.own_name()]).map_err(Process)?.is_null()
        {
            return Ok(false);
        }
        terminal::note("a run left changes in the cluster: starting a pod to undo them");
        let why_no_agents =
            self.cluster.why_no_agents.take_if(|_| copy["data"]["agents"] == "true");
        let task = Task { arguments: vec!["heal".into()], is_aside: true, ..Task::default() };
        let code = self.run(&task, &|| 0);
        self.cluster.why_no_agents = why_no_agents.or(self.cluster.why_no_agents.take());
        let again =
            || NotUndone(format!("not everything was undone: run `{}`", self.heal_command()));
        (code? == 0).then_some(true).ok_or_else(again)
    }

    fn heal_command(&self) -> String {
        let cluster = self.cluster.to_string();
        let words = ["jepsen-tikv", "heal", "--kubernetes", &cluster, "--image", &self.image];
        terminal::shell::shell_command(words)
    }

    /// The running pod of a dead launcher. Fails if that launcher lives.
    fn abandoned_pod(&self) -> Result<Option<TesterPod<'_>>, UnderTestError> {
        let Some(pod) = self.tester_pod().map_err(Process)? else { return Ok(None) };
        let mut last = 0;
        while last < SILENCE_S {
            let age = pod.call(&["lease_age"]).map_err(Process)?.parse().unwrap_or(SILENCE_S);
            if age < last {
                let why =
                    format!("another tester is using {}, in the pod {}", self.cluster, pod.name);
                return Err(Unsuited(why));
            }
            last = age;
            sleep(Duration::from_secs(1));
        }
        Ok(Some(pod))
    }

    /// Deletes the Job, and waits until all that it owns is gone.
    fn remove(&self) -> Result<(), String> {
        if let Some(pod) = self.tester_pod()? {
            // Without this, the pod would only end later.
            let _ = pod.call(&["release"]);
        }
        let (selector, deadline) = (self.cluster.own_selector(), Instant::now() + REMOVED_WITHIN);
        self.cluster.run(&["delete", "jobs,pods", "--selector", &selector, "--wait=false"])?;
        while let Some(left) = self.cluster.list(OWNED, &selector)?.first() {
            if Instant::now() > deadline {
                let (kind, name) = (text(&left["kind"]), text(&left["metadata"]["name"]));
                return Err(format!("the {kind} {name} was not removed"));
            }
            sleep(Duration::from_secs(1));
        }
        Ok(())
    }

    fn manifests<'a>(&'a self, servers: &'a [Pod], owner: Option<&'a str>) -> Manifests<'a> {
        Manifests { cluster: &self.cluster, image: &self.image, servers, owner }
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
