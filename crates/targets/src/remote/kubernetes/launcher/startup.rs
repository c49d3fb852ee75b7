//! Starts the tester's pod and the agents, keeps the agents complete, and explains a pod that does
//! not start.

use super::{session::Session, tester_pod::TesterPod};
use crate::remote::{
    host_shell::waiting::retried,
    kubernetes::{
        Pod,
        pod::{items, text},
    },
};
use serde_json::Value;
use std::{
    collections::BTreeSet,
    thread::sleep,
    time::{Duration, Instant},
};

const EXPLAIN_AFTER: Duration = Duration::from_secs(15);
pub const STARTS_WITHIN: Duration = Duration::from_mins(5);
/// The kubelet's reasons for rejecting a pod whose requests do not fit on its node.
const NO_ROOM: [&str; 2] = ["OutOfcpu", "OutOfmemory"];

impl Session<'_> {
    pub fn start(&self) -> Result<TesterPod<'_>, String> {
        self.launcher.cluster.apply(&self.manifests().account(&[]))?;
        // The Job would only record a rejection as an event.
        self.launcher.try_to_create(&self.manifests().tester())?;
        self.add_agents()?;
        self.await_pods("tester")?;
        retried(|| self.launcher.tester_pod())?.ok_or_else(|| "the tester's pod has ended".into())
    }

    /// Creates the agents that are missing: at the start, after a deletion or failure, or on a new
    /// node. An agent for which its node had no room returns without requests.
    pub fn add_agents(&self) -> Result<(), String> {
        let cluster = &self.launcher.cluster;
        if cluster.why_no_agents.is_some() {
            return Ok(());
        }
        let mut full_nodes = self.full_nodes.lock();
        let (servers, mut own) = (cluster.pods()?, self.launcher.own_pods("agent")?);
        let is_replaced = |pod: &mut Pod| {
            let reason = text(&pod.0["status"]["reason"]);
            reason == "Evicted" || NO_ROOM.contains(&reason)
        };
        for failed in own.extract_if(.., is_replaced) {
            if failed.0["status"]["reason"] != "Evicted" {
                full_nodes.insert(failed.node().into());
            }
            cluster.run(&["delete", "pod", failed.name(), "--ignore-not-found"])?;
        }
        let nodes: BTreeSet<_> =
            servers.iter().map(Pod::node).filter(|it| !it.is_empty()).collect();
        let mut names: Vec<String> = own.iter().map(|it| it.name().into()).collect();
        let mut agents = Vec::new();
        for node in nodes.into_iter().filter(|node| own.iter().all(|it| it.node() != *node)) {
            names.push(cluster.agent_name(node));
            agents.push(self.manifests().agent(node, !full_nodes.contains(node))?);
        }
        if agents.is_empty() {
            return Ok(());
        }
        cluster.apply(&self.manifests().account(&names))?;
        cluster.apply(&agents)
    }

    /// Waits until our pods with this container are ready.
    pub fn await_pods(&self, container: &str) -> Result<(), String> {
        let (began, mut explained) = (Instant::now(), String::new());
        loop {
            let pods = retried(|| {
                // No agent is between its deletion and its replacement while this is held.
                let _replacing = self.full_nodes.lock();
                self.launcher.own_pods(container)
            })?;
            let waiting = pods.iter().find(|it| it.status_of(container)["ready"] != true);
            let (reason, message) = match waiting {
                Some(pod) => obstacle(pod, container),
                None if pods.is_empty() => ("NotCreated", "see the Job's events"),
                None => return Ok(()),
            };
            if reason.contains("Image") {
                return Err(format!(
                    "the cluster cannot pull the image {}: build it, push it, and name it with \
                     --image ({message})",
                    self.launcher.image
                ));
            }
            if began.elapsed() > EXPLAIN_AFTER && explained != reason {
                text::note(format_args!("waiting for the {container}'s pod: {reason} {message}"));
                explained = reason.into();
            }
            let lacks_room = container == "agent" && NO_ROOM.contains(&reason);
            let has_failed =
                !lacks_room && ["Error", "Crash", "OutOf"].iter().any(|it| reason.contains(it));
            if has_failed || began.elapsed() > STARTS_WITHIN || (self.signals)() > 0 {
                let why = format!("the {container}'s pod did not start: {reason} {message}");
                return Err(self.explained(why.trim_end(), container, waiting));
            }
            if lacks_room {
                retried(|| self.add_agents())?;
            }
            sleep(Duration::from_secs(1));
        }
    }

    /// Adds the end of the container's log, which is about to be deleted.
    fn explained(&self, why: &str, container: &str, pod: Option<&Pod>) -> String {
        let Some(pod) = pod else { return why.into() };
        let log = self.launcher.cluster.run(&["logs", pod.name(), "-c", container, "--tail=3"]);
        let log = log.unwrap_or_default().lines().collect::<Vec<_>>().join("; ");
        if [why, &log].iter().any(|it| it.contains("exec format error")) {
            return format!(
                "the image {} is for another CPU than the node {}: use one for the servers' \
                 nodes, and choose the tester's node with --pod-overrides if others differ",
                self.launcher.image,
                pod.node()
            );
        }
        if log.is_empty() { why.into() } else { format!("{why}; its log ends with: {log}") }
    }
}

/// The reason and message for a pod that is not ready.
fn obstacle<'a>(pod: &'a Pod, container: &str) -> (&'a str, &'a str) {
    let (status, state): (&Value, _) = (&pod.0["status"], &pod.status_of(container)["state"]);
    let mut all = [status, &state["waiting"], &state["terminated"]]
        .into_iter()
        .chain(items(&status["conditions"]));
    let first = all.find(|it| it["reason"].is_string()).unwrap_or(status);
    (text(&first["reason"]), text(&first["message"]))
}
