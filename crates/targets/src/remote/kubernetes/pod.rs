//! Reads a server's pod, as versions 1 and 2 of tidb-operator lay it out. Pure.

use serde_json::Value;
use std::net::{IpAddr, SocketAddr};

pub(super) const INSTANCE: &str = "app.kubernetes.io/instance";
pub(super) const SERVERS: &str = "app.kubernetes.io/component in (pd,tikv)";
pub(super) const V2_SERVERS: &str = "pingcap.com/component in (pd,tikv)";
pub(super) const V2_CLUSTER: &str = "pingcap.com/cluster";
/// The standard label for the zone of a node.
pub const NODE_ZONE: &str = "topology.kubernetes.io/zone";

#[derive(Debug, Clone)]
pub struct Pod(pub(crate) Value);

pub(super) fn text(value: &Value) -> &str {
    value.as_str().unwrap_or_default()
}

pub(super) fn items(value: &Value) -> &[Value] {
    value.as_array().map_or(&[], Vec::as_slice)
}

fn named<'a>(list: &'a Value, name: &str) -> &'a Value {
    items(list).iter().find(|it| it["name"] == name).unwrap_or(&Value::Null)
}

/// The ID without its runtime's prefix.
fn container_id(status: &Value) -> Option<&str> {
    status["containerID"].as_str()?.rsplit('/').next().filter(|it| !it.is_empty())
}

impl Pod {
    pub fn name(&self) -> &str {
        text(&self.0["metadata"]["name"])
    }

    pub(crate) fn uid(&self) -> &str {
        text(&self.0["metadata"]["uid"])
    }

    /// Empty until it is scheduled.
    pub(crate) fn node(&self) -> &str {
        text(&self.0["spec"]["nodeName"])
    }

    /// Empty if there is no such label.
    pub(super) fn label(&self, name: &str) -> &str {
        text(&self.0["metadata"]["labels"][name])
    }

    /// The name of the operator's resource that it belongs to.
    pub(super) fn cluster(&self) -> &str {
        let set = text(&self.owner()["name"]).strip_suffix(self.component());
        let of_v1 = set.and_then(|it| it.strip_suffix('-')).filter(|_| !self.is_of_v2());
        let of_v2 = self.0["metadata"]["labels"][V2_CLUSTER].as_str();
        of_v1.or(of_v2).unwrap_or_else(|| self.label(INSTANCE))
    }

    /// The zone of its node, where the pod itself shows it.
    pub(super) fn zone(&self) -> Option<&str> {
        let places = [&self.0["metadata"]["labels"], &self.0["spec"]["nodeSelector"]];
        places.into_iter().find_map(|it| it[NODE_ZONE].as_str())
    }

    /// `pd` or `tikv`, which is also the name of the server's container.
    fn component(&self) -> &str {
        let labels = ["app.kubernetes.io/component", "pingcap.com/component"];
        labels.into_iter().map(|it| self.label(it)).find(|it| !it.is_empty()).unwrap_or_default()
    }

    pub(crate) fn is_pd(&self) -> bool {
        self.component() == "pd"
    }

    pub(crate) fn is_deleted(&self) -> bool {
        !self.0["metadata"]["deletionTimestamp"].is_null()
    }

    fn owner(&self) -> &Value {
        let owners = items(&self.0["metadata"]["ownerReferences"]);
        owners.iter().find(|it| it["controller"] == true).unwrap_or(&Value::Null)
    }

    fn controller(&self) -> Option<&str> {
        self.owner()["kind"].as_str()
    }

    /// Version 2 has a resource of its own for each server.
    pub(crate) fn is_of_v2(&self) -> bool {
        matches!(self.controller(), Some("PD" | "TiKV"))
    }

    /// The name that the server advertises, and that its certificate has.
    pub(crate) fn dns_name(&self) -> String {
        let (spec, namespace) = (&self.0["spec"], text(&self.0["metadata"]["namespace"]));
        let host = spec["hostname"].as_str().unwrap_or(self.name());
        let suffix = if self.is_of_v2() { "" } else { ".svc" };
        format!("{host}.{}.{namespace}{suffix}", text(&spec["subdomain"]))
    }

    fn container(&self) -> &Value {
        named(&self.0["spec"]["containers"], self.component())
    }

    /// The port for clients, and then PD's port for its other members.
    pub(crate) fn ports(&self) -> Vec<u16> {
        let port = |names: &[&str], default| {
            let number =
                |name: &&str| named(&self.container()["ports"], name)["containerPort"].as_u64();
            names.iter().find_map(number).map_or(default, |it| it as u16)
        };
        if self.is_pd() {
            vec![port(&["client"], 2379), port(&["peer", "server"], 2380)]
        } else {
            vec![port(&["client", "server"], 20160)]
        }
    }

    pub fn addresses(&self) -> Vec<SocketAddr> {
        let ips = items(&self.0["status"]["podIPs"]).iter();
        let ips = ips.filter_map(|it| text(&it["ip"]).parse::<IpAddr>().ok());
        ips.flat_map(|ip| self.ports().into_iter().map(move |port| (ip, port).into())).collect()
    }

    pub(crate) fn has_tls(&self) -> bool {
        let mounts = items(&self.container()["volumeMounts"]);
        mounts.iter().any(|it| it["mountPath"] == "/var/lib/tikv-tls")
    }

    /// Returns why deleting the pod would lose the server or its data.
    pub(crate) fn why_irreplaceable(&self) -> Option<&'static str> {
        let data = format!("/var/lib/{}", self.component());
        let is_claim = |mount: &Value| {
            !named(&self.0["spec"]["volumes"], text(&mount["name"]))["persistentVolumeClaim"]
                .is_null()
        };
        let mounts = items(&self.container()["volumeMounts"]);
        let is_kept = match mounts.iter().find(|it| it["mountPath"] == *data) {
            Some(mount) => is_claim(mount),
            None => self.is_of_v2() && mounts.iter().any(is_claim),
        };
        if self.controller().is_none() {
            return Some("no controller would recreate its pod");
        }
        (!is_kept).then_some("its data is not on a persistent volume claim")
    }

    fn status(&self) -> &Value {
        self.status_of(self.component())
    }

    pub(super) fn status_of(&self, container: &str) -> &Value {
        named(&self.0["status"]["containerStatuses"], container)
    }

    /// The ID of the server's container, if it runs.
    pub(crate) fn running(&self) -> Option<&str> {
        container_id(self.status()).filter(|_| !self.status()["state"]["running"].is_null())
    }

    pub(crate) fn restarts(&self) -> u64 {
        self.status()["restartCount"].as_u64().unwrap_or(0)
    }

    /// The last containers that have ended, with their exit codes.
    pub(crate) fn exits(&self) -> impl Iterator<Item = (&str, u64)> {
        ["state", "lastState"].into_iter().filter_map(|key| {
            let ended = &self.status()[key]["terminated"];
            Some((container_id(ended)?, ended["exitCode"].as_u64()?))
        })
    }
}
