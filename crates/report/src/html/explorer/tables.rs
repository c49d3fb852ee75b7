//! A history as two tables: its operations, and their accesses key by key.
//!
//! `scripts/types.js` describes the same fields.

use super::packing::{self, Column, Dictionary, JsonList};
use explain::timeline::{Outcome, Responder, Role};
use serde_json::{Value, json};

/// The codes of states. A key's values follow, and 0 means that there is no state.
pub const ABSENT: i64 = 1;
pub const PRESENT: i64 = 2;
pub const FIRST_VALUE: i64 = 3;

/// The flags of an access.
pub const WRONG: i64 = 1;
pub const NEGATED: i64 = 2;
pub const EXPIRY: i64 = 4;
/// The checker's trace of the key has it.
pub const TRACED: i64 = 8;
/// Another write of the same value may be its source.
pub const POSSIBLE_SOURCE: i64 = 16;

pub struct OperationRow {
    pub event: u64,
    /// Its number in [`Tables::clients`].
    pub client: i64,
    /// Its name, outcome and error, and whether it only reads.
    pub kind: Kind,
    pub invoke_ns: u64,
    pub finish_ns: Option<u64>,
}

type Kind = (&'static str, Outcome, Option<Box<str>>, bool);
/// The region and the store, then its role and term, whether it is inferred, and the alternative.
type Server = (Option<u64>, Option<u64>, Option<Role>, Option<u64>, bool, Option<u64>);

#[derive(Default)]
pub struct AccessRow {
    pub operation: usize,
    pub flags: i64,
    pub step: (usize, &'static str),
    pub found: i64,
    pub wrote: i64,
    pub before: i64,
    pub after: i64,
    /// The operation that wrote what it found.
    pub source: Option<usize>,
    pub region: Option<u64>,
    pub responder: Option<Responder>,
}

#[derive(Default)]
pub struct Tables {
    pub clients: Vec<String>,
    /// For each key: its name, its status, its number of accesses and its values.
    keys: JsonList,
    pub notes: JsonList,
    pub wrongs: JsonList,
    pub accesses: usize,
    accesses_with_key: usize,
    kinds: Dictionary<Kind>,
    steps: Dictionary<(usize, &'static str)>,
    servers: Dictionary<Server>,
    of_operations: [Column; 5],
    of_accesses: [Column; 9],
}

impl Tables {
    /// Operations are added in the order of invocation.
    pub fn add_operation(&mut self, it: OperationRow) {
        let [event, client, kind, invoke, length] = &mut self.of_operations;
        event.push_delta(it.event as i64);
        client.push(it.client);
        kind.push(self.kinds.number(it.kind));
        invoke.push_delta(it.invoke_ns as i64);
        length.push(it.finish_ns.map_or(-1, |ns| ns.saturating_sub(it.invoke_ns) as i64));
    }

    /// The accesses that have a place in their key's order are added first, in that order.
    pub fn add_access(&mut self, it: &AccessRow) {
        let [operation, flags, step, found, wrote, before, after, source, server] =
            &mut self.of_accesses;
        operation.push_delta(it.operation as i64);
        flags.push(it.flags);
        step.push(self.steps.number(it.step));
        before.push_delta(it.before);
        after.push(it.after - it.before);
        found.push(if it.found == it.before { -1 } else { it.found });
        wrote.push(if it.wrote == it.after { -1 } else { it.wrote });
        source.push(it.source.map_or(0, |at| it.operation as i64 - at as i64));
        server.push(self.servers.number(match it.responder {
            Some(by) => (it.region, Some(by.store), by.role, by.term, by.inferred, by.alternative),
            None => (it.region, None, None, None, false, None),
        }));
        self.accesses += 1;
    }

    /// Gives a key to the accesses since the last key.
    pub fn end_key(&mut self, name: Option<String>, status: &str, values: &[&str]) {
        let count = self.accesses - std::mem::replace(&mut self.accesses_with_key, self.accesses);
        if count > 0 {
            self.keys.push(&(name, status, count, values));
        }
    }

    /// Packs the tables with an object of further fields.
    pub fn pack(self, mut head: Value) -> String {
        let servers = self.servers.items().into_iter().map(|it| {
            json!({ "region": it.0, "store": it.1, "role": it.2.map(explain::words::role),
                "term": it.3, "inferred": it.4, "alternative": it.5 })
        });
        let kinds = self.kinds.items().into_iter();
        let kinds =
            kinds.map(|it| json!({ "name": it.0, "outcome": it.1, "error": it.2, "reads": it.3 }));
        head["servers"] = servers.collect();
        head["kinds"] = kinds.collect();
        head["steps"] = json!(self.steps.items());
        head["clients"] = self.clients.into();
        let lists = [("keys", self.keys), ("notes", self.notes), ("wrongs", self.wrongs)];
        packing::pack(&head, &lists, self.of_operations.into_iter().chain(self.of_accesses))
    }
}
