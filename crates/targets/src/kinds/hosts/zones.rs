//! Chooses the label that divides a cluster into zones.
//!
//! In: the stores' labels and PD's settings. Out: each server's zone. Contacts no server.

use serde_json::Value;
use std::collections::{BTreeMap, BTreeSet};

/// The usual names of a zone's label, in order of preference.
pub const ZONE_LABELS: [&str; 3] = ["zone", "az", "dc"];

/// A server's labels in lower case, because PD ignores the case of names and values.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub struct Labels(BTreeMap<String, String>);

impl Labels {
    pub fn set(&mut self, name: &str, value: &str) {
        if !value.is_empty() {
            self.0.insert(name.to_lowercase(), value.to_lowercase());
        }
    }

    pub fn get(&self, name: &str) -> Option<&str> {
        self.0.get(&name.to_lowercase()).map(String::as_str)
    }

    /// Returns the value of the cluster's zone label, or else of one with a usual name.
    pub fn zone(&self, label: Option<&str>) -> Option<&str> {
        label.into_iter().chain(ZONE_LABELS).find_map(|name| self.get(name))
    }
}

/// Returns a label that every store has: one with a usual name, or else the widest of PD's location
/// labels in which stores differ.
pub fn zone_label<'a>(stores: &[&Labels], pd_settings: &'a Value) -> Option<&'a str> {
    let zones = |name: &str| {
        let values: Option<BTreeSet<_>> = stores.iter().map(|it| it.get(name)).collect();
        values.map_or(0, |it| it.len())
    };
    let location = pd_settings["replication"]["location-labels"].as_str().unwrap_or_default();
    let usual = ZONE_LABELS.into_iter().find(|name| zones(name) > 0);
    usual.or_else(|| location.split(',').find(|name| zones(name) > 1))
}

/// Returns the zone of a PD member whose node is in `node_zone`. Each store is given by the zone of
/// its node and its own, which may have another name.
pub fn zone_by_node<'a>(
    node_zone: &'a str,
    stores: &[(Option<&str>, Option<&'a str>)],
) -> Option<&'a str> {
    let beside = stores.iter().filter(|it| it.0 == Some(node_zone)).map(|it| it.1);
    match Vec::from_iter(beside.collect::<BTreeSet<_>>())[..] {
        [zone] => zone,
        [] if stores.iter().all(|it| it.0.is_some() && it.0 == it.1) => Some(node_zone),
        _ => None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use serde_json::json;

    fn labels(text: &str) -> Labels {
        let mut labels = Labels::default();
        for (name, value) in text.split(',').filter_map(|it| it.split_once('=')) {
            labels.set(name, value);
        }
        labels
    }

    #[test]
    fn pd_has_the_zone_of_the_stores_whose_nodes_are_in_its_own() {
        for (stores, expected) in [
            ("x=x y=y", Some("x")),
            ("x=east x=east y=west", Some("east")),
            ("y=y z=z", Some("x")),
            ("y=west", None),
            ("x=rack1 x=rack2", None),
            ("x= y=", None),
            ("=x =y", None),
        ] {
            let known = |it: &'static str| Some(it).filter(|it| !it.is_empty());
            let pairs = stores.split(' ').filter_map(|it| it.split_once('='));
            let pairs: Vec<_> = pairs.map(|(node, own)| (known(node), known(own))).collect();
            assert_eq!(zone_by_node("x", &pairs), expected, "{stores}");
        }
    }

    #[test]
    fn zones_are_found_under_any_name() {
        for (stores, location, expected) in [
            ("AZ=a az=A Az=b", "", "a a b"),
            ("site=a,host=1 site=b,host=2", "Site,host", "a b"),
            ("region=r,rack=1 region=r,rack=2", "region,rack", "1 2"),
            ("zone=a,rack=1 zone=a,rack=2", "rack", "a a"),
            ("zone=z,dc=a dc=a dc=b", "", "a a b"),
            ("zone=a dc=b", "", "a b"),
            ("site=a site=b site=", "site", "- - -"),
            ("disk=ssd disk=hdd", "", "- -"),
        ] {
            let all: Vec<_> = stores.split(' ').map(labels).collect();
            let settings = json!({"replication": {"location-labels": location}});
            let label = zone_label(&all.iter().collect::<Vec<_>>(), &settings);
            let zones: Vec<_> = all.iter().map(|it| it.zone(label).unwrap_or("-")).collect();
            assert_eq!(zones.join(" "), expected, "{stores}");
        }
    }
}
