//! Tests: pods of both versions of the operator, its failover, logs and roles, with a mock kubectl.

use super::{
    Cluster, ContainerLog, Pod, failover,
    launcher::{access::NEEDED, manifests::Manifests},
    pod::{items, text},
    recreation,
};
use serde_json::{Value, json};

pub(crate) fn pod(component: &str, owner: &str, ports: &Value) -> Pod {
    Pod(json!({
        "metadata": {"name": "p-0", "namespace": "ns", "labels": {"app.kubernetes.io/component": component},
                     "ownerReferences": [{"kind": owner, "controller": true}]},
        "spec": {
            "hostname": "p-0", "subdomain": "peer", "volumes": [{"name": "data", "persistentVolumeClaim": {}}],
            "containers": [
                {"name": "sidecar", "ports": [{"name": "client", "containerPort": 9}]},
                {"name": component, "ports": ports,
                 "volumeMounts": [{"name": "data", "mountPath": format!("/var/lib/{component}")}]},
            ],
        },
        "status": {"containerStatuses": [{"name": component, "containerID": "containerd://new",
            "state": {"running": {}},
            "lastState": {"terminated": {"containerID": "containerd://old", "exitCode": 137}}}]},
    }))
}

/// A cluster whose kubectl is this script.
pub(crate) fn cluster(script: &str) -> Cluster {
    let mut cluster = Cluster::named("ns/c").expect("a name");
    cluster.kubectl = ["sh", "-c", script, "kubectl"].map(String::from).into();
    cluster
}

#[test]
fn servers_of_both_versions_are_found_at_their_advertised_addresses() {
    let ports = |a, b| json!([{"name": a, "containerPort": 1}, {"name": b, "containerPort": 2}]);
    for (pod, name, expected) in [
        (pod("pd", "StatefulSet", &ports("server", "client")), "p-0.peer.ns.svc", &[2, 1][..]),
        (pod("tikv", "StatefulSet", &ports("server", "status")), "p-0.peer.ns.svc", &[1]),
        (pod("pd", "PD", &ports("client", "peer")), "p-0.peer.ns", &[1, 2]),
        (pod("tikv", "TiKV", &ports("metrics", "client")), "p-0.peer.ns", &[2]),
    ] {
        assert_eq!((&*pod.dns_name(), &*pod.ports()), (name, expected));
        assert_eq!((pod.running(), pod.exits().next()), (Some("new"), Some(("old", 137))));
    }
}

#[test]
fn a_pod_is_deleted_only_if_it_returns_with_its_data() {
    let kept = pod("tikv", "StatefulSet", &json!([]));
    assert_eq!(kept.why_irreplaceable(), None);
    for field in ["/metadata/ownerReferences", "/spec/volumes/0/persistentVolumeClaim"] {
        let mut lost = kept.clone();
        lost.0.pointer_mut(field).expect("a field").take();
        assert!(lost.why_irreplaceable().is_some(), "{field}");
    }
}

#[test]
fn a_long_fault_needs_proof_that_there_is_no_failover() {
    for (owner, kubectl, length_s, is_allowed) in [
        ("StatefulSet", "echo {}", 120, true),
        ("StatefulSet", "echo {}", 121, false),
        ("StatefulSet", "exit 1", 121, false),
        ("StatefulSet", r#"echo '{"spec": {"paused": true}}'"#, 600, true),
        ("PD", "exit 1", 600, true),
    ] {
        let pods = [pod("pd", owner, &json!([]))];
        let is_possible = failover::is_possible(&cluster(kubectl), &pods);
        let result = failover::reject_outage(&is_possible, length_s * 1_000);
        assert_eq!(result.is_ok(), is_allowed, "{owner} {kubectl} {length_s}");
    }
}

#[test]
fn pd_is_spared_while_the_operator_has_long_seen_a_member_unhealthy() {
    let pods = [pod("pd", "StatefulSet", &json!([]))];
    for (health, year, is_allowed) in
        [(true, 2000, true), (false, 2000, false), (false, 9000, true)]
    {
        let member =
            json!({"health": health, "lastTransitionTime": format!("{year}-01-01T00:00:00Z")});
        let kubectl = format!("echo '{}'", json!({"status": {"pd": {"members": {"a": member}}}}));
        assert_eq!(failover::admit_pd_fault(&cluster(&kubectl), &pods).is_ok(), is_allowed);
    }
    for unknown in ["exit 1", "true"] {
        assert!(failover::admit_pd_fault(&cluster(unknown), &pods).is_err());
    }
}

#[test]
fn each_new_line_of_a_restarted_container_is_copied_once() {
    let cluster = cluster(
        r#"t=2026-01-01T00:00:00; case "$*" in
        *--tail=1) echo "$t.1Z before" ;;
        *--previous) echo "$t.1Z before"; echo "$t.2Z panic" ;;
        *) echo "$t.3Z started" ;;
        esac"#,
    );
    let copy = tempfile::NamedTempFile::new().expect("a file");
    let mut log = ContainerLog::from_now(
        &cluster,
        "p-0",
        "pd",
        copy.path(),
        &crate::redaction::tests::own_keys(),
    )
    .expect("a log");
    for (id, lines) in
        [("old", "panic\n"), ("new", "panic\nstarted\n"), ("new", "panic\nstarted\n")]
    {
        log.update(&cluster, &pod("pd", "PD", &json!([])), id).expect("copied");
        assert_eq!(std::fs::read_to_string(copy.path()).expect("a copy"), lines);
    }
}

#[test]
fn the_shipped_role_has_exactly_the_checked_permissions() {
    let role = include_str!("../../../../../packaging/jepsen-tikv-role.yaml");
    let role = yaml_rust2::YamlLoader::load_from_str(role).expect("YAML").remove(0);
    let words = |list: &yaml_rust2::Yaml| {
        list.clone()
            .into_iter()
            .filter_map(yaml_rust2::Yaml::into_string)
            .collect::<Vec<_>>()
            .join(" ")
    };
    let rules = role["rules"].clone().into_iter();
    let rules = rules.map(|rule| ["apiGroups", "resources", "verbs"].map(|it| words(&rule[it])));
    let all = NEEDED.into_iter().chain([("core.pingcap.com", "clusters", "get")]);
    assert_eq!(rules.collect::<Vec<_>>(), all.map(<[&str; 3]>::from).collect::<Vec<_>>());
}

#[test]
fn the_tester_can_change_only_named_objects_and_no_more_than_its_user() {
    let (cluster, servers) = (cluster(""), [pod("pd", "PD", &json!([]))]);
    let manifests = Manifests {
        cluster: &cluster,
        image: "i",
        overrides: &Value::Null,
        servers: &servers,
        owner: None,
    };
    for (agents, count) in [(vec![], 5), (vec!["agent".into()], 6)] {
        let [_, role, _] = manifests.account(&agents);
        assert_eq!(items(&role["rules"]).len(), count);
        for rule in items(&role["rules"]) {
            let user = NEEDED.iter().find(|it| rule["resources"][0] == it.1).expect("checked");
            assert!(items(&rule["verbs"]).iter().all(|it| user.2.contains(text(it))), "{rule}");
            assert!(
                rule["verbs"] == json!(["get", "list"]) || rule["resourceNames"][0].is_string()
            );
        }
    }
}

#[test]
fn under_v2_a_deletion_is_rejected_if_the_operator_may_not_recreate_pods() {
    let paused = r#"echo '{"spec": {"paused": true}}'"#;
    for (owner, kubectl, is_allowed) in [
        ("StatefulSet", paused, true),
        ("PD", "echo {}", true),
        ("PD", paused, false),
        ("TiKV", r#"echo '{"spec": {"suspendAction": {"suspendCompute": true}}}'"#, false),
        ("PD", "true", false),
        ("PD", "exit 1", false),
        ("PD", "echo basic is forbidden >&2; exit 1", false),
    ] {
        let result = recreation::check(&cluster(kubectl), &[pod("pd", owner, &json!([]))]);
        assert_eq!(result.is_ok(), is_allowed, "{owner} {kubectl}");
    }
}
