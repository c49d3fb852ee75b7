//! Finds out which faults the cluster's policies allow, and asks for consent to the agents.

use super::Launcher;
use crate::{
    UnderTestError::{self, Process, Unsuited},
    remote::kubernetes::{NODE_ZONE, Pod, recreation},
};
use serde_json::json;
use std::collections::BTreeSet;

impl Launcher {
    /// Announces the pods of a run. It gets agents if the cluster admits them and `consents` does.
    pub fn announce(
        &mut self,
        consents: impl FnOnce(&str) -> Result<bool, UnderTestError>,
    ) -> Result<(), UnderTestError> {
        let servers = self.cluster.servers().map_err(Unsuited)?;
        let context =
            self.context.as_ref().map_or_else(String::new, |it| format!(" in the context {it}"));
        text::note(format_args!(
            "will run {} in a pod beside {}{context}",
            self.image, self.cluster
        ));
        if let [_, joined @ ..] = self.cluster.resources()
            && !joined.is_empty()
        {
            let joined = joined.join(", ");
            text::note(format_args!("the test includes {joined}, whose stores share its PD"));
        }
        let nodes: BTreeSet<_> =
            servers.iter().map(Pod::node).filter(|it| !it.is_empty()).collect();
        self.note_zones(&nodes);
        let samples = [true, false].map(|pd| servers.iter().find(|it| it.is_pd() == pd));
        let rejected = || samples.into_iter().find_map(|it| self.why_not_recreated(it?));
        let unmanaged = recreation::check(&self.cluster, &servers).err();
        let reads_v2 = unmanaged.is_none() && servers.iter().any(Pod::is_of_v2);
        self.cluster.why_no_deletion =
            self.why_unschedulable(&nodes).or(unmanaged).or_else(rejected);
        self.cluster.reads_v2 = reads_v2;
        let agent = self.manifests(&servers, None).agent(nodes.first().unwrap_or(&"none"), true);
        let agents = match nodes.len() {
            1 => "a privileged agent on the servers' node".into(),
            count => format!("a privileged agent on each of the servers' {count} nodes"),
        };
        if let Err(why) = self.try_to_create(&agent.map_err(Process)?) {
            text::note(format_args!("note: cannot start {agents}: {}", brief(&why)));
            self.cluster.why_no_agents =
                Some("the namespace does not admit privileged pods".into());
        } else if consents(&format!("pauses, kills and network faults need {agents}"))? {
            text::note(format_args!("will start {agents}"));
            self.cluster.why_no_agents = None;
        }
        Ok(())
    }

    /// A pod with a local volume can only return to its node, so no node may be cordoned.
    fn why_unschedulable(&self, nodes: &BTreeSet<&str>) -> Option<String> {
        let query = ["get", "nodes", "--field-selector=spec.unschedulable=true", "-oname"];
        let Ok(cordoned) = self.cluster.run(&query) else {
            let why = "the tester cannot see whether a node is cordoned: you need the permission to list nodes";
            return Some(why.into());
        };
        let node =
            cordoned.lines().find(|node| nodes.contains(node.trim_start_matches("node/")))?;
        Some(format!("{node} is cordoned"))
    }

    /// Reads the zones of these nodes, if the user may.
    fn note_zones(&mut self, nodes: &BTreeSet<&str>) {
        let label = NODE_ZONE.replace('.', r"\.");
        let fields = format!("{{.metadata.name}}={{.metadata.labels.{label}}}");
        let format = format!("-ojsonpath={{range .items[*]}}{fields},{{end}}");
        let listed = self.cluster.run(&["get", "nodes", &format]).unwrap_or_default();
        let zones = listed.split(',').filter_map(|it| it.split_once('='));
        let zones = zones.filter(|(node, zone)| nodes.contains(node) && !zone.is_empty());
        if let Some(members) = &mut self.cluster.members {
            members.zones = zones.map(|(node, zone)| (node.into(), zone.into())).collect();
        }
    }

    /// A policy that is newer than a server's pod may reject its replacement.
    fn why_not_recreated(&self, server: &Pod) -> Option<String> {
        let (old, mut spec) = (&server.0["metadata"], server.0["spec"].clone());
        spec["ephemeralContainers"].take();
        let metadata = json!({"name": format!("{}-copy", server.name()), "labels": old["labels"],
                              "annotations": old["annotations"]});
        let copy = json!({"apiVersion": "v1", "kind": "Pod", "metadata": metadata, "spec": spec});
        // The replacement gets the quota of the deleted pod.
        let why = self.try_to_create(&copy).err().filter(|it| !it.contains("exceeded quota"))?;
        Some(format!("the cluster would not recreate {}: {}", server.name(), brief(&why)))
    }
}

/// A rejection without its list of fields.
fn brief(why: &str) -> &str {
    let why = why.rsplit("is forbidden: ").next().unwrap_or(why);
    why.find("\": ").map_or(why, |end| &why[..=end])
}
