//! Converts between a [`Header`] and the JSON object that a history stores.
//!
//! A simulation must write the same bytes in every release, so the order of the keys is fixed. A
//! *promise*, which declares that the run will record some evidence, is stored as `"name":true`.
//! The promises stand in two groups between the other fields. The groups only fix that order.

use super::Header;
use crate::{
    Promise, Record,
    records::{
        audit::AuditRecord,
        client::ClientReport,
        ending::RunEnded,
        observers::{RaftFaultsReport, ReadPathsReport},
    },
};
use episodes::admin::Trace;
use serde::Deserialize;
use serde_json::{Map, Value};
use transactions::evidence::{DeletedRange, LockRecord};

/// The field that follows the first group of promises.
const AFTER_FIRST_GROUP: &str = "tolerated-drift-ppm";
/// The field that follows the second.
const AFTER_SECOND_GROUP: &str = "modes";

/// The promises of the second group, in their stored order. A promise that is in neither group is
/// stored after these, so a new one needs no entry.
const SECOND_GROUP: [Promise; 9] = [
    LockRecord::PROMISE,
    DeletedRange::PROMISE,
    Promise::FOLLOWER_READS,
    AuditRecord::PROMISE,
    Trace::PROMISE,
    RunEnded::PROMISE,
    ClientReport::PROMISE,
    Promise::TIMESTAMPS,
    Promise::RECOVERY,
];

impl Header {
    /// Returns the header as a history stores it.
    pub fn to_stored(&self) -> histories::Header {
        let mut fields = Map::new();
        for (name, value) in self.typed_fields() {
            if name == AFTER_FIRST_GROUP {
                self.store_promises(&self.first_group(), &mut fields);
            } else if name == AFTER_SECOND_GROUP {
                self.store_promises(&SECOND_GROUP, &mut fields);
                // Add the promises of neither group. A key that the map already has keeps its
                // place.
                fields.extend(self.flags.iter().map(|flag| (flag.clone(), true.into())));
            }
            if !value.is_null() {
                fields.insert(name, value);
            }
        }
        histories::Header { fields }
    }

    /// Reads a stored header without converting earlier formats.
    pub(crate) fn decode(stored: &histories::Header) -> Self {
        let mut header = Self::deserialize(&stored.fields).expect("a field accepts any value");
        let typed = Self::default().typed_fields();
        let others = stored.fields.keys().filter(|name| !typed.contains_key(*name));
        header.flags = others.cloned().collect();
        header
    }

    /// Returns every field but the promises. Absent ones are null.
    fn typed_fields(&self) -> Map<String, Value> {
        match serde_json::to_value(self) {
            Ok(Value::Object(fields)) => fields,
            _ => unreachable!("a struct of JSON values is an object"),
        }
    }

    /// Returns the promises of the first group in their stored order. `Trace::PROMISE` belongs here
    /// in a search of administration, and to the second group in any other run.
    fn first_group(&self) -> Vec<Promise> {
        let mut group = vec![
            Promise::CHANGE_FEED,
            Promise::EPISODES,
            RaftFaultsReport::PROMISE,
            Promise::ADMIN_SEARCH,
            Promise::RAW_SEQUENCES,
        ];
        if self.promises(Promise::ADMIN_SEARCH) {
            group.push(Trace::PROMISE);
        }
        group.extend([ReadPathsReport::PROMISE, Promise::LIVENESS, Promise::REPLICA_COMPARISON]);
        group
    }

    fn store_promises(&self, group: &[Promise], fields: &mut Map<String, Value>) {
        for promise in group {
            if self.promises(*promise) {
                fields.insert(promise.name().to_owned(), true.into());
            }
        }
    }
}
