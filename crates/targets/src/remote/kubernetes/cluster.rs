//! Calls `kubectl` for one cluster, and names the objects that the tester creates beside it.

use super::{
    Pod,
    pod::{INSTANCE, SERVERS, V2_SERVERS},
};
use crate::remote::{
    host_shell::{Login, POD_CLUSTER, Transport},
    shell,
};
use parking_lot::Mutex;
use serde::{Deserialize, Serialize};
use serde_json::{Value, json};
use std::{
    collections::{BTreeMap, BTreeSet},
    time::{Duration, Instant},
};

/// The variables by which the launcher informs the tester in its pod.
const VARIABLES: [&str; 4] =
    [POD_CLUSTER, "JEPSEN_POD_NO_AGENTS", "JEPSEN_POD_NO_DELETION", "JEPSEN_POD_MEMBERS"];
/// The label of all our objects. Its value is the cluster's name.
const LABEL: &str = "jepsen-tikv/cluster";
const PATIENCE: Duration = Duration::from_mins(1);
/// All servers share one list of pods for this long.
const LIST_LASTS: Duration = Duration::from_secs(1);
/// Our Job's name must fit into a label.
const NAME_MAX: usize = 51;

#[derive(Debug)]
pub struct Cluster {
    pub(super) namespace: String,
    pub(super) name: String,
    /// The program with its options.
    pub(super) kubectl: Vec<String>,
    pub why_no_agents: Option<String>,
    pub why_no_deletion: Option<String>,
    /// True if the user may read the `Cluster` of the operator's v2, and so may let the tester.
    pub(super) reads_v2: bool,
    /// Without them, as under the launcher of an earlier release, the instance label selects pods.
    pub(super) members: Option<Members>,
    listed: Mutex<Option<(Instant, Vec<Pod>)>>,
}

/// What the launcher has found, and passes to the tester's pod.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
pub struct Members {
    /// It selects all servers' pods, and perhaps those of other clusters.
    pub selector: String,
    /// The operator's resources that own the servers. The first has PD.
    pub resources: Vec<String>,
    /// The zone of each node, if the user may list nodes.
    pub zones: BTreeMap<String, String>,
}

impl Cluster {
    /// Parses `NAMESPACE/CLUSTER`.
    pub(super) fn named(text: &str) -> Result<Self, String> {
        let is_name = |name: &str, most| {
            let is_plain = |it: char| it.is_ascii_lowercase() || it.is_ascii_digit() || it == '-';
            (1..=most).contains(&name.len()) && !name.starts_with('-') && name.chars().all(is_plain)
        };
        let names = text.split_once('/').filter(|it| is_name(it.0, 63) && is_name(it.1, NAME_MAX));
        let (namespace, name) = names.ok_or_else(|| {
            format!(
                "--kubernetes {text:?} is not valid: use NAMESPACE/CLUSTER, such as tidb/basic, \
                 with at most {NAME_MAX} characters in the cluster's name"
            )
        })?;
        Ok(Self {
            kubectl: vec!["kubectl".into(), format!("--namespace={namespace}")],
            namespace: namespace.into(),
            name: name.into(),
            why_no_agents: None,
            why_no_deletion: None,
            reads_v2: false,
            members: None,
            listed: Mutex::default(),
        })
    }

    #[expect(clippy::disallowed_methods, reason = "only real runs have pods")]
    pub(crate) fn of_this_pod() -> Option<Self> {
        let [name, why_no_agents, why_no_deletion, members] =
            VARIABLES.map(|it| std::env::var(it).ok());
        let members = members.and_then(|it| serde_json::from_str(&it).ok());
        Some(Self { why_no_agents, why_no_deletion, members, ..Self::named(&name?).ok()? })
    }

    /// The environment from which [`Self::of_this_pod`] returns this cluster.
    pub(super) fn variables(&self) -> impl Iterator<Item = (&str, String)> {
        let members = self.members.as_ref().map(|it| json!(it).to_string());
        let values = [
            Some(self.to_string()),
            self.why_no_agents.clone(),
            self.why_no_deletion.clone(),
            members,
        ];
        VARIABLES.into_iter().zip(values).filter_map(|(name, value)| Some((name, value?)))
    }

    pub fn run(&self, arguments: &[&str]) -> Result<String, String> {
        self.feed(arguments, &[])
    }

    pub(super) fn feed(&self, arguments: &[&str], input: &[u8]) -> Result<String, String> {
        let output = shell::output(shell::command(&self.kubectl, arguments), input, PATIENCE);
        let output = output.map_err(|why| format!("kubectl {}: {why}", arguments[0]))?;
        Ok(String::from_utf8_lossy(&output).into())
    }

    /// Returns `Null` for what does not exist.
    pub(crate) fn get(&self, what: &[&str]) -> Result<Value, String> {
        match self.run(&[&["get"], what, &["--ignore-not-found", "-ojson"]].concat())?.trim() {
            "" => Ok(Value::Null),
            text => serde_json::from_str(text).map_err(|why| format!("kubectl get: {why}")),
        }
    }

    pub(super) fn list(&self, kinds: &str, selector: &str) -> Result<Vec<Value>, String> {
        let list = self.get(&[kinds, "--selector", selector])?;
        Ok(list["items"].as_array().cloned().unwrap_or_default())
    }

    pub(crate) fn apply(&self, objects: &[Value]) -> Result<(), String> {
        let list = json!({"apiVersion": "v1", "kind": "List", "items": objects}).to_string();
        self.feed(&["apply", "--server-side", "--validate=false", "-f-"], list.as_bytes()).map(drop)
    }

    /// The pods of PD and TiKV.
    pub(crate) fn pods(&self) -> Result<Vec<Pod>, String> {
        let mut listed = self.listed.lock();
        if let Some((_, pods)) = listed.as_ref().filter(|it| it.0.elapsed() < LIST_LASTS) {
            return Ok(pods.clone());
        }
        let selector = match &self.members {
            Some(members) => members.selector.clone(),
            None => format!("{INSTANCE}={},{SERVERS}", self.name),
        };
        let is_member = |pod: &Pod| {
            self.members.is_none() || self.resources().iter().any(|it| it == pod.cluster())
        };
        let pods = self.list("pods", &selector)?.into_iter().map(Pod).filter(is_member);
        Ok(listed.insert((Instant::now(), pods.collect())).1.clone())
    }

    /// The names of the operator's resources that own the servers. The first has PD.
    pub(super) fn resources(&self) -> &[String] {
        let found = self.members.as_ref().filter(|it| !it.resources.is_empty());
        found.map_or(std::slice::from_ref(&self.name), |it| &it.resources)
    }

    /// The zone of a pod's node, if it is known.
    pub(crate) fn zone_of<'a>(&'a self, pod: &'a Pod) -> Option<&'a str> {
        let of_node = self.members.as_ref().and_then(|it| it.zones.get(pod.node()));
        of_node.map(String::as_str).or_else(|| pod.zone())
    }

    #[cfg(test)]
    pub fn forget_pods(&self) {
        *self.listed.lock() = None;
    }

    /// Like [`Self::pods`], but fails if there is no such cluster.
    pub(crate) fn servers(&self) -> Result<Vec<Pod>, String> {
        let pods = self.pods()?;
        let with_pd: BTreeSet<_> = pods.iter().filter(|it| it.is_pd()).map(Pod::cluster).collect();
        // Unrelated clusters can have the same instance label.
        let is_one = with_pd.len() == 1 || self.members.is_some() && !with_pd.is_empty();
        if is_one && !pods.iter().all(Pod::is_pd) {
            return Ok(pods);
        }
        let all = all_servers(self)?;
        let names = all.iter().map(Pod::cluster);
        let names: BTreeSet<_> = names.filter(|it| *it != self.name).collect();
        let others = match Vec::from_iter(names).join(", ") {
            none if none.is_empty() => none,
            names => format!("; its clusters are {names}"),
        };
        let Self { namespace, name, .. } = self;
        Err(format!(
            "the namespace {namespace} has no cluster {name} with PD and TiKV pods{others}"
        ))
    }

    pub(crate) fn client_secret(&self) -> String {
        format!("{}-cluster-client-secret", self.resources()[0])
    }

    /// The name of our Job, its account and role, and the copy of the undo record.
    pub(crate) fn own_name(&self) -> String {
        format!("jepsen-tikv-{}", self.name)
    }

    pub(crate) fn own_labels(&self) -> Value {
        json!({LABEL: self.name})
    }

    pub(super) fn own_selector(&self) -> String {
        format!("{LABEL}={}", self.name)
    }

    pub(super) fn agent_name(&self, node: &str) -> String {
        format!("{}-agent-{node}", self.own_name())
    }

    pub(crate) fn agent_login(&self, node: &str) -> Login {
        let exec = ["exec", "-i", &self.agent_name(node), "-cagent", "--"].map(String::from);
        let transport = match &self.why_no_agents {
            Some(why) => Transport::Absent(why.clone()),
            None => Transport::Exec([&self.kubectl, &exec[..]].concat()),
        };
        // It is the same in every run, so that an agent finds what an earlier one left.
        let run = format!("{}.{}", self.namespace, self.name).replace('-', "_");
        Login { host: node.into(), transport, sudo: false, run }
    }
}

impl std::fmt::Display for Cluster {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "{}/{}", self.namespace, self.name)
    }
}

/// Returns the pods of PD and TiKV of all clusters in the namespace.
pub(super) fn all_servers(cluster: &Cluster) -> Result<Vec<Pod>, String> {
    let mut pods = BTreeMap::new();
    for selector in [SERVERS, V2_SERVERS] {
        let listed = cluster.list("pods", selector)?.into_iter().map(Pod);
        pods.extend(listed.map(|it| (it.name().to_owned(), it)));
    }
    Ok(pods.into_values().collect())
}
