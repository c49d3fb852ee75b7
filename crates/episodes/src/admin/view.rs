//! The settings of a cluster as a flat map of items, and the names and values that have a special
//! meaning in it.

use super::model::SharedFact;

/// The value of each item that exists.
pub(super) type View = std::collections::BTreeMap<String, serde_json::Value>;

pub(super) const VIEWS: [SharedFact; 3] = {
    const fn of_rule(setting: &'static str, field: &'static str, is_mutual: bool) -> SharedFact {
        SharedFact { setting, object: "rule.pd.default", field, is_mutual }
    }
    [
        of_rule("pd.replication.max-replicas", "count", true),
        of_rule("pd.replication.location-labels", "location_labels", false),
        of_rule("pd.replication.isolation-level", "isolation_level", false),
    ]
};

/// The start of the items that set a limit of all stores, and of those that join later. No page of
/// PD has to list them.
pub(super) const ALL_LIMITS: &str = "limit.all.";

/// The states of a store that is not up. PD first empties a removed store, then lists it as a
/// tombstone, and forgets it on request.
pub(super) const REMOVED: &str = "removed";

pub(super) const FORGOTTEN: &str = "forgotten";
