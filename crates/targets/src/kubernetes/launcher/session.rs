//! One Job: starts its pod and the agents, runs a command there, and fetches the results.

use super::{Launcher, Task, manifests::Manifests, tester_pod::TesterPod};
use crate::kubernetes::{
    Pod,
    pod::{items, text},
};
use nemesis::shell;
use serde_json::Value;
use std::{
    collections::BTreeSet,
    io::{IsTerminal, stderr, stdin, stdout},
    process::{Command, Stdio},
    sync::mpsc::{self, RecvTimeoutError},
    thread::sleep,
    time::{Duration, Instant},
};

const EXPLAIN_AFTER: Duration = Duration::from_secs(15);
pub const STARTS_WITHIN: Duration = Duration::from_mins(5);
const RENEW_EVERY: Duration = Duration::from_secs(5);
const POLL: Duration = Duration::from_millis(100);
/// The longest outage of the API that is waited out once the command's output has ended.
const RECONNECT_WITHIN: Duration = Duration::from_mins(2);

pub struct Session<'a> {
    pub launcher: &'a Launcher,
    pub servers: Vec<Pod>,
    /// The Job's UID.
    pub job: String,
    /// The number of times that the user has interrupted.
    pub signals: &'a (dyn Fn() -> u8 + Sync),
}

/// Why a session has no result.
pub enum Broken {
    /// Nothing is left in the pod.
    Empty(String),
    /// The pod may still have results.
    Unfetched(String),
}

impl Session<'_> {
    fn manifests(&self) -> Manifests<'_> {
        self.launcher.manifests(&self.servers, Some(&self.job))
    }

    /// Returns the command's exit code.
    pub fn run(&self, task: &Task) -> Result<u8, Broken> {
        let pod = self.start().map_err(Broken::Empty)?;
        std::thread::scope(|scope| {
            // A slow call for the agents must not delay the lease.
            let _stops = [true, false].map(|is_lease| {
                let ((stop, stopped), pod) = (mpsc::channel::<()>(), &pod);
                scope.spawn(move || {
                    while stopped.recv_timeout(RENEW_EVERY) == Err(RecvTimeoutError::Timeout) {
                        let done = if is_lease {
                            pod.call(&["renew"]).map(drop)
                        } else {
                            self.add_agents()
                        };
                        let _ = done.inspect_err(|error| tracing::debug!(%error, "will try again"));
                    }
                });
                stop
            });
            self.prepare(&pod, task).map_err(Broken::Empty)?;
            self.execute(&pod, task)
                .map_err(|why| Broken::Empty(format!("kubectl exec: {why}")))?;
            let code = self.exit_code(&pod)?;
            for (remote, local) in &task.outputs {
                pod.fetch(remote, local).map_err(Broken::Unfetched)?;
            }
            if code == 0 && pod.call(&["was_whole"]).is_err() {
                let why =
                    "the run was cut short, because its pod was deleted or its connection lost";
                return Err(Broken::Empty(why.into()));
            }
            Ok(code)
        })
    }

    fn start(&self) -> Result<TesterPod<'_>, String> {
        self.launcher.cluster.apply(&self.manifests().account(&[]))?;
        // The Job would only record a rejection as an event.
        self.launcher.try_to_create(&self.manifests().tester())?;
        self.add_agents()?;
        self.await_pods("tester")?;
        self.launcher.tester_pod()?.ok_or_else(|| "the tester's pod has ended".into())
    }

    /// Creates the agents that are missing: at the start, after a deletion, or on a new node.
    fn add_agents(&self) -> Result<(), String> {
        let cluster = &self.launcher.cluster;
        if cluster.why_no_agents.is_some() {
            return Ok(());
        }
        let (servers, own) = (cluster.pods()?, self.launcher.own_pods("agent")?);
        let nodes: BTreeSet<_> =
            servers.iter().map(Pod::node).filter(|it| !it.is_empty()).collect();
        let mut names: Vec<String> = own.iter().map(|it| it.name().into()).collect();
        let mut agents = Vec::new();
        for node in nodes.into_iter().filter(|node| own.iter().all(|it| it.node() != *node)) {
            names.push(cluster.agent_name(node));
            agents.push(self.manifests().agent(node)?);
        }
        if agents.is_empty() {
            return Ok(());
        }
        cluster.apply(&self.manifests().account(&names))?;
        cluster.apply(&agents)
    }

    fn await_pods(&self, container: &str) -> Result<(), String> {
        let (began, mut explained) = (Instant::now(), String::new());
        loop {
            let pods = self.launcher.own_pods(container)?;
            let waiting =
                pods.iter().find(|it| it.0["status"]["containerStatuses"][0]["ready"] != true);
            let (reason, message) = match waiting {
                Some(pod) => obstacle(&pod.0["status"]),
                None if pods.is_empty() => ("NotCreated", "see the Job's events"),
                None => return Ok(()),
            };
            if reason.contains("Image") {
                return Err(format!(
                    "the cluster cannot pull the image {}: build the Dockerfile, push the image, \
                     and name it with --image ({message})",
                    self.launcher.image
                ));
            }
            if began.elapsed() > EXPLAIN_AFTER && explained != reason {
                terminal::note(format_args!(
                    "waiting for the {container}'s pod: {reason} {message}"
                ));
                explained = reason.into();
            }
            let has_failed = ["Error", "Crash", "OutOf"].iter().any(|it| reason.contains(it));
            if has_failed || began.elapsed() > STARTS_WITHIN || (self.signals)() > 0 {
                return Err(format!("the {container}'s pod did not start: {reason} {message}"));
            }
            sleep(10 * POLL);
        }
    }

    fn prepare(&self, pod: &TesterPod<'_>, task: &Task) -> Result<(), String> {
        let check =
            "for it in jepsen-tikv kubectl tar gzip; do command -v $it >&2 || echo $it; done";
        if let Some(program) = pod.call(&["eval", check])?.lines().next() {
            let image = &self.launcher.image;
            return Err(format!("the image {image} lacks {program}: build it from the Dockerfile"));
        }
        if self.launcher.cluster.why_no_agents.is_none() {
            self.await_pods("agent")?;
        }
        task.inputs.iter().try_for_each(|(file, bytes)| pod.write(file, bytes))?;
        if (self.signals)() > 0 { Err("interrupted".into()) } else { Ok(()) }
    }

    /// Runs the command with the user's terminal or output, and passes signals on to it.
    fn execute(&self, pod: &TesterPod<'_>, task: &Task) -> std::io::Result<()> {
        let kubectl = &self.launcher.cluster.kubectl;
        let mut command;
        if stdin().is_terminal() && stdout().is_terminal() && stderr().is_terminal() {
            command = Command::new(&kubectl[0]);
            command.args(&kubectl[1..]).args(pod.exec("-it", &["run", "env"]));
        } else {
            command = shell::command(kubectl, &pod.exec("-q", &["run", "env"]));
            command.stdin(Stdio::null());
        }
        if task.is_aside {
            command.stdout(stderr());
        }
        let mut child =
            command.args(&task.variables).arg("jepsen-tikv").args(&task.arguments).spawn()?;
        let mut passed_on = 0;
        while child.try_wait()?.is_none() {
            if (self.signals)() > passed_on {
                passed_on += 1;
                if terminal::complain(pod.call(&["interrupt"])).is_none() {
                    child.kill()?;
                }
            }
            sleep(POLL);
        }
        Ok(())
    }

    /// If the connection broke, this ends the run early, since nobody sees its output.
    fn exit_code(&self, pod: &TesterPod<'_>) -> Result<u8, Broken> {
        let (mut contact, mut is_interrupted) = (Instant::now(), false);
        loop {
            match pod.call(&["status"]) {
                Ok(status) if let Ok(code) = status.parse() => return Ok(code),
                Ok(_) if is_interrupted => contact = Instant::now(),
                Ok(_) => {
                    terminal::failure(
                        "lost the connection to the tester's pod: ending the run early",
                    );
                    is_interrupted = pod.call(&["cut_short"]).is_ok();
                }
                Err(_) if self.launcher.tester_pod().is_ok_and(|it| it.is_none()) => {
                    return Err(Broken::Empty(
                        "the tester's pod was lost, with its results".into(),
                    ));
                }
                Err(why) if contact.elapsed() > RECONNECT_WITHIN || (self.signals)() > 1 => {
                    return Err(Broken::Unfetched(why));
                }
                Err(_) => {}
            }
            sleep(10 * POLL);
        }
    }
}

/// The reason and message for a pod that is not ready.
fn obstacle(status: &Value) -> (&str, &str) {
    let state = &status["containerStatuses"][0]["state"];
    let mut all = [status, &state["waiting"], &state["terminated"]]
        .into_iter()
        .chain(items(&status["conditions"]));
    let first = all.find(|it| it["reason"].is_string()).unwrap_or(status);
    (text(&first["reason"]), text(&first["message"]))
}
