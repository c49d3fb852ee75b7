//! Checks the user's permissions before anything is created.

use crate::remote::kubernetes::Cluster;
use serde_json::{Value, json};

/// The API group, resource and verbs of each rule in `packaging/jepsen-tikv-role.yaml`, except the
/// last, which is optional.
pub const NEEDED: [(&str, &str, &str); 9] = [
    ("", "pods", "get list create patch delete"),
    ("", "pods/exec", "get create"),
    ("", "pods/log", "get"),
    ("", "configmaps", "get create patch delete"),
    ("", "serviceaccounts", "get list create patch"),
    ("batch", "jobs", "get list create delete"),
    ("rbac.authorization.k8s.io", "roles", "get list create patch"),
    ("rbac.authorization.k8s.io", "rolebindings", "get list create patch"),
    ("pingcap.com", "tidbclusters", "get"),
];

/// Returns the missing permissions, such as `create, delete jobs`.
pub fn missing(cluster: &Cluster) -> Result<Vec<String>, String> {
    let reviews = NEEDED.iter().flat_map(|(group, resource, verbs)| {
        let (resource, part) = resource.split_once('/').unwrap_or((resource, ""));
        verbs.split(' ').map(move |verb| {
            let what = json!({"namespace": cluster.namespace, "group": group, "resource": resource,
                              "subresource": part, "verb": verb});
            json!({"apiVersion": "authorization.k8s.io/v1", "kind": "SelfSubjectAccessReview",
                   "spec": {"resourceAttributes": what}})
        })
    });
    let list = json!({"apiVersion": "v1", "kind": "List", "items": reviews.collect::<Value>()});
    let create = ["create", "--validate=false", "-f-", "-ojsonpath={.status.allowed} "];
    let answers = cluster.feed(&create, list.to_string().as_bytes())?;
    let mut answers = answers.split_whitespace();
    let missing = NEEDED.iter().filter_map(|(_, resource, verbs)| {
        let verbs: Vec<_> = verbs.split(' ').filter(|_| answers.next() != Some("true")).collect();
        (!verbs.is_empty()).then(|| format!("{} {resource}", verbs.join(", ")))
    });
    Ok(missing.collect())
}
