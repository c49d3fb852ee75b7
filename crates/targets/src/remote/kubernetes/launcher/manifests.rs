//! The objects of a run. The Job owns all others, so Kubernetes removes them when its pod ends.

use super::overrides;
use crate::remote::kubernetes::{Cluster, Pod, TLS};
use serde_json::{Value, json};

pub const TESTER: &str = include_str!("tester.sh");
const RBAC: &str = "rbac.authorization.k8s.io";
const AGENT_READY: &str = "/tmp/ready";

pub struct Manifests<'a> {
    pub cluster: &'a Cluster,
    pub image: &'a str,
    /// The user's changes to our pods, or `Null`.
    pub overrides: &'a Value,
    pub servers: &'a [Pod],
    /// The Job's UID, once it exists.
    pub owner: Option<&'a str>,
}

/// Kubernetes expands `$(NAME)` in commands and variables, and turns `$$` into `$`.
fn literal(text: &str) -> String {
    text.replace('$', "$$")
}

impl Manifests<'_> {
    fn object(&self, (version, kind): (&str, &str), name: &str, mut fields: Value) -> Value {
        let owner = self.owner.map(|uid| {
            json!([{"apiVersion": "batch/v1", "kind": "Job", "name": self.cluster.own_name(), "uid": uid}])
        });
        (fields["apiVersion"], fields["kind"]) = (version.into(), kind.into());
        fields["metadata"] =
            json!({"name": name, "labels": self.cluster.own_labels(), "ownerReferences": owner});
        fields
    }

    /// A pod with these parts of the user's overrides. Our label stays.
    fn pod(&self, name: &str, spec: &Value, overridden: &[&str]) -> Value {
        let mut pod = self.object(("v1", "Pod"), name, json!({"spec": spec}));
        for part in overridden.iter().filter(|it| !self.overrides[**it].is_null()) {
            overrides::merge(&mut pod[*part], &self.overrides[*part]);
        }
        overrides::merge(&mut pod["metadata"]["labels"], &self.cluster.own_labels());
        pod
    }

    /// Completes a pod's spec and its one container.
    fn pod_spec(&self, mut spec: Value, mut container: Value) -> Value {
        (container["image"], container["imagePullPolicy"]) =
            (self.image.into(), "IfNotPresent".into());
        spec["containers"] = json!([container]);
        // A Service named jepsen-tikv would otherwise set flags.
        spec["enableServiceLinks"] = false.into();
        spec["imagePullSecrets"] =
            json!(self.servers.first().map(|it| &it.0["spec"]["imagePullSecrets"]));
        spec
    }

    /// The tester's pod, which meets the `restricted` security standard.
    pub fn tester(&self) -> Value {
        let own = [("XDG_STATE_HOME", "/state".into()), ("HOME", "/state".into())];
        let variables = self.cluster.variables().chain(own);
        let variables =
            variables.map(|(name, value)| json!({"name": name, "value": literal(&value)}));
        let container = json!({
            "name": "tester",
            "command": ["sh", "-c", literal(TESTER), "sh", "supervise"],
            "workingDir": "/work",
            "env": variables.collect::<Value>(),
            "resources": {"requests": {"cpu": "250m", "memory": "512Mi"}},
            "securityContext": {"allowPrivilegeEscalation": false, "capabilities": {"drop": ["ALL"]}},
            "volumeMounts": [
                {"name": "work", "mountPath": "/work"},
                {"name": "state", "mountPath": "/state"},
                {"name": "tls", "mountPath": TLS, "readOnly": true},
            ],
        });
        let spec = json!({
            "restartPolicy": "Never",
            "tolerations": self.servers.first().map(|it| &it.0["spec"]["tolerations"]),
            "serviceAccountName": self.cluster.own_name(),
            "terminationGracePeriodSeconds": 360,
            "securityContext":
                {"runAsNonRoot": true, "runAsUser": 1000, "seccompProfile": {"type": "RuntimeDefault"}},
            "volumes": [
                {"name": "work", "emptyDir": {}},
                {"name": "state", "emptyDir": {}},
                {"name": "tls", "secret": {"secretName": self.cluster.client_secret(), "optional": true}},
            ],
        });
        let spec = self.pod_spec(spec, container);
        self.pod(&self.cluster.own_name(), &spec, &["metadata", "spec"])
    }

    pub fn job(&self) -> Value {
        let pod = self.tester();
        let [labels, annotations] = ["labels", "annotations"].map(|it| &pod["metadata"][it]);
        let pod = json!({"metadata": {"labels": labels, "annotations": annotations}, "spec": pod["spec"]});
        let spec = json!({"backoffLimit": 0, "ttlSecondsAfterFinished": 60, "template": pod});
        self.object(("batch/v1", "Job"), &self.cluster.own_name(), json!({"spec": spec}))
    }

    /// Requests give an agent CPU time on a busy node, but need room there.
    pub fn agent(&self, node: &str, has_requests: bool) -> Result<Value, String> {
        // Absent requests would get the defaults of a `LimitRange`.
        let (cpu, memory) = if has_requests { ("50m", "32Mi") } else { ("0", "0") };
        let script = crate::remote::shell::script(&self.cluster.agent_login(node).run, &["agent"])?;
        let container = json!({
            "name": "agent",
            "command": ["sh", "-c", literal(&script)],
            "env": [
                {"name": "AGENT_RECORDS", "value": "/proc/1/root/run"},
                {"name": "AGENT_READY", "value": AGENT_READY},
            ],
            "startupProbe":
                {"exec": {"command": ["test", "-e", AGENT_READY]}, "periodSeconds": 1, "failureThreshold": 120},
            "resources": {"requests": {"cpu": cpu, "memory": memory}},
            "securityContext": {"privileged": true, "runAsUser": 0},
        });
        let spec = json!({
            "nodeName": node,
            "hostPID": true,
            "automountServiceAccountToken": false,
            "tolerations": [{"operator": "Exists"}],
        });
        let spec = self.pod_spec(spec, container);
        Ok(self.pod(&self.cluster.agent_name(node), &spec, &["metadata"]))
    }

    /// The tester's account, which can change only these agents, the servers and its own record.
    pub fn account(&self, agents: &[String]) -> [Value; 3] {
        let (name, version) = (self.cluster.own_name(), format!("{RBAC}/v1"));
        let servers: Vec<String> = self.servers.iter().map(|it| it.name().into()).collect();
        let deleted = if self.cluster.why_no_deletion.is_none() { &servers[..] } else { &[] };
        let of_v2 = if self.cluster.reads_v2 { self.cluster.resources() } else { &[] };
        let rules: [(&str, &str, &[&str], &[String]); _] = [
            ("", "pods", &["delete"], deleted),
            ("", "pods/log", &["get"], &servers),
            ("", "pods/exec", &["get", "create"], agents),
            ("", "configmaps", &["get", "create", "patch", "delete"], std::slice::from_ref(&name)),
            ("pingcap.com", "tidbclusters", &["get"], self.cluster.resources()),
            ("core.pingcap.com", "clusters", &["get"], of_v2),
        ];
        // A rule without names would apply to all objects.
        let rules = rules.iter().filter(|it| !it.3.is_empty()).map(|(group, kind, verbs, names)| {
            json!({"apiGroups": [group], "resources": [kind], "verbs": verbs, "resourceNames": names})
        });
        let read = json!({"apiGroups": [""], "resources": ["pods"], "verbs": ["get", "list"]});
        let binding = json!({
            "subjects": [{"kind": "ServiceAccount", "name": name, "namespace": self.cluster.namespace}],
            "roleRef": {"apiGroup": RBAC, "kind": "Role", "name": name},
        });
        [
            self.object(("v1", "ServiceAccount"), &name, json!({})),
            self.object(
                (&version, "Role"),
                &name,
                json!({"rules": rules.chain([read]).collect::<Value>()}),
            ),
            self.object((&version, "RoleBinding"), &name, binding),
        ]
    }
}
