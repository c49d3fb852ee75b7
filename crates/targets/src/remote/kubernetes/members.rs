//! Finds the pods that form the cluster which the user has named.
//!
//! Under version 1 of the operator, a pod's instance label need not be its cluster's name, since
//! Helm and Argo CD set their own. Several `TidbCluster`s can also share one PD.

use super::{
    Cluster, Pod,
    cluster::{Members, all_servers},
    pod::{INSTANCE, SERVERS, V2_CLUSTER, V2_SERVERS, text},
};
use std::collections::{BTreeMap, BTreeSet};

/// Returns `None` if the name is not that of one cluster with PD.
pub(super) fn find(cluster: &Cluster) -> Result<Option<Members>, String> {
    let pods = all_servers(cluster)?;
    let Some(named) = resource_named(&pods, &cluster.name) else { return Ok(None) };
    let of_v1: BTreeSet<_> = pods.iter().filter(|it| !it.is_of_v2()).map(Pod::cluster).collect();
    let mut resources = BTreeSet::from([named.to_owned()]);
    if of_v1.len() > 1 && of_v1.contains(named) {
        let links = links(cluster, &of_v1)?;
        while let Some(link) =
            links.iter().find(|[a, b]| resources.contains(a) != resources.contains(b))
        {
            resources.extend(link.iter().cloned());
        }
    }
    let pods: Vec<_> = pods.iter().filter(|it| resources.contains(it.cluster())).collect();
    let Some(pd) = pods.iter().find(|it| it.is_pd()) else { return Ok(None) };
    let selector = if pd.label(V2_CLUSTER).is_empty() {
        let instances: BTreeSet<_> = pods.iter().map(|it| it.label(INSTANCE)).collect();
        format!("{INSTANCE} in ({}),{SERVERS}", Vec::from_iter(instances).join(","))
    } else {
        format!("{V2_CLUSTER}={named},{V2_SERVERS}")
    };
    let mut resources = Vec::from_iter(resources);
    resources.sort_by_key(|it| it != pd.cluster());
    Ok(Some(Members { selector, resources, zones: BTreeMap::new() }))
}

/// A name stands for the resource that has it, or else for the only one with that instance label.
fn resource_named<'a>(pods: &'a [Pod], name: &str) -> Option<&'a str> {
    let labelled = pods.iter().filter(|it| it.is_pd() && it.label(INSTANCE) == name);
    let labelled: BTreeSet<_> = labelled.map(Pod::cluster).collect();
    let only = labelled.first().copied().filter(|_| labelled.len() == 1);
    pods.iter().map(Pod::cluster).find(|it| *it == name).or(only)
}

/// Returns each `TidbCluster` that joins another in this namespace, with that one.
fn links(cluster: &Cluster, names: &BTreeSet<&str>) -> Result<Vec<[String; 2]>, String> {
    let mut links = Vec::new();
    for name in names {
        let resource = match cluster.get(&["tidbclusters.pingcap.com", name]) {
            Err(why) if why.contains("doesn't have a resource type") => break,
            Err(why) if why.contains("is forbidden") => continue,
            resource => resource?,
        };
        let joined = &resource["spec"]["cluster"];
        let is_here = ["", &cluster.namespace].contains(&text(&joined["namespace"]));
        if is_here && names.contains(text(&joined["name"])) {
            links.push([*name, text(&joined["name"])].map(String::from));
        }
    }
    Ok(links)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::remote::kubernetes::tests::cluster;
    use serde_json::{Value, json};

    fn of_v1(resource: &str, instance: &str, component: &str) -> Value {
        let owner = format!("{resource}-{component}");
        json!({"metadata": {"name": format!("{owner}-0"),
            "labels": {INSTANCE: instance, "app.kubernetes.io/component": component},
            "ownerReferences": [{"kind": "StatefulSet", "name": owner, "controller": true}]}})
    }

    /// Returns the resources and the pods of a name. The mock ignores selectors.
    fn found(name: &str, pods: &[Value]) -> Option<(String, String)> {
        let mut cluster = cluster(&format!(
            r#"case "$2 $3" in
            pods*) echo '{}' ;;
            *' extra') echo '{{"spec": {{"cluster": {{"name": "main"}}}}}}' ;;
            *' far') echo '{{"spec": {{"cluster": {{"name": "main", "namespace": "x"}}}}}}' ;;
            esac"#,
            json!({"items": pods})
        ));
        cluster.name = name.into();
        cluster.members = Some(find(&cluster).expect("listed")?);
        let servers = cluster.servers().expect("servers");
        let names: Vec<_> = servers.iter().map(Pod::name).collect();
        Some((cluster.resources().join(" "), names.join(" ")))
    }

    #[test]
    fn a_cluster_is_found_by_its_name_or_label_with_the_clusters_that_join_it() {
        let mut pods = vec![
            of_v1("extra", "extra", "tikv"),
            of_v1("far", "helm", "tikv"),
            of_v1("main", "helm", "pd"),
            of_v1("main", "helm", "tikv"),
        ];
        let all = ("main extra".into(), "extra-tikv-0 main-pd-0 main-tikv-0".into());
        for name in ["main", "helm", "extra"] {
            assert_eq!(found(name, &pods).as_ref(), Some(&all), "{name}");
        }
        assert_eq!([found("far", &pods), found("none", &pods)], [None, None]);
        pods.push(of_v1("other", "helm", "pd"));
        assert_eq!([found("main", &pods), found("helm", &pods)], [Some(all), None]);
    }

    #[test]
    fn version_2_needs_only_its_own_labels() {
        let pods = [("pd", "PD"), ("tikv", "TiKV")].map(|(component, kind)| {
            json!({"metadata": {"name": component,
                "labels": {V2_CLUSTER: "main", "pingcap.com/component": component},
                "ownerReferences": [{"kind": kind, "controller": true}]}})
        });
        assert_eq!(found("main", &pods), Some(("main".into(), "pd tikv".into())));
    }
}
