//! Loads regions into the in-memory engine and evicts them, with a region label in PD.

use crate::keys::encoded;
use crate::read_paths::{Error, Http, Query, Server, Servers, Table, pairs, wire::Range};
use serde::Deserialize;
use serde_json::json;

const RULES: &str = "config/region-label/rule";
const RULE: &str = "jepsen-tikv";
/// A region that is still being evicted ignores its label, so a load may never happen.
const POLLS_MAX: u32 = 30;

#[derive(Deserialize)]
struct CachedRegion {
    id: u64,
    safe_point: u64,
    state: String,
}

/// Returns true once each table has a region in memory.
pub(crate) fn load(
    servers: &mut dyn Servers,
    tables: &[Table],
    has_writers: bool,
) -> Result<bool, Error> {
    let bound = |key: &[u8]| hex::encode(encoded(key));
    // PD splits regions at a label's bounds, and would undo the merges of a workload's regions.
    let whole = |id: i64| Range { start: Table::prefix_of(id), end: Table::prefix_of(id + 1) };
    let ranges = tables.iter().map(|it| if has_writers { whole(it.id) } else { it.range() });
    let data: Vec<_> = ranges
        .map(|it| json!({"start_key": bound(&it.start), "end_key": bound(&it.end)}))
        .collect();
    let labels = json!([{"key": "cache", "value": "always"}]);
    let rule = json!({"id": RULE, "labels": labels, "rule_type": "key-range", "data": data});
    servers.http(Server::Pd, Http::Post(rule.to_string()), RULES)?;
    for _ in 0..POLLS_MAX {
        servers.pause();
        let mut is_loaded = true;
        for table in tables {
            if !holds(servers, table, &Query::at(u64::MAX))? {
                is_loaded = false;
                // A region begins to load with its next write. This key is just past every read.
                let nudge = (!has_writers).then(|| table.constant_pair(i64::MAX));
                pairs::write(servers, Vec::from_iter(nudge))?;
            }
        }
        if is_loaded {
            return Ok(true);
        }
    }
    Ok(false)
}

pub(crate) fn evict(servers: &mut dyn Servers) -> Result<(), Error> {
    servers.http(Server::Pd, Http::Delete, &format!("{RULES}/{RULE}")).map(drop)
}

/// Returns true if the store that serves a query can read the table's last region from memory.
pub(crate) fn holds(
    servers: &mut dyn Servers,
    table: &Table,
    query: &Query,
) -> Result<bool, Error> {
    let route = servers.route(&table.range().end)?;
    let store = Server::Store(query.peer(&route).store_id);
    let page = servers.http(store, Http::Get, "debug/ime/cached_regions")?;
    let regions: Vec<CachedRegion> = serde_json::from_str(&page)
        .map_err(|_| Error::Unavailable(format!("no list of regions in memory: {page:.80}")))?;
    let region = regions.iter().find(|it| it.id == route.region.id);
    Ok(region.is_some_and(|it| it.state == "Active" && it.safe_point < query.ts))
}
