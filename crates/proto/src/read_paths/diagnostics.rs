//! The calls that operators make through tikv-ctl, TiDB's HTTP API and the status port.

use crate::keys::encoded;
use crate::read_paths::{
    Error, Http, Server, Servers, Table,
    wire::{CompactRequest, OfRegion, OfTransaction, Range, ReadProgressRequest},
};
use prost::Message;
use std::collections::BTreeSet;

/// Early releases lack these two calls.
const RANGE_PROPERTIES: &str = "/debugpb.Debug/GetRangeProperties";
const READ_PROGRESS: &str = "/debugpb.Debug/GetRegionReadProgress";
const KV_DB: i32 = 1;
const COLUMN_FAMILIES: [&str; 3] = ["default", "write", "lock"];

/// Asks every replica about a table's regions and keys, and about the transaction with this start
/// timestamp. A store may reject any of these calls, but must survive it.
pub fn inspect(servers: &mut dyn Servers, table: &Table, start_ts: u64) -> Result<(), Error> {
    inspect_supported(servers, table, start_ts).map(drop)
}

/// Like [`inspect`], and returns the names of the calls that a store is too old to have.
pub fn inspect_supported(
    servers: &mut dyn Servers,
    table: &Table,
    start_ts: u64,
) -> Result<BTreeSet<&'static str>, Error> {
    let mut lacking = BTreeSet::new();
    for (route, range) in servers.regions(&table.range())? {
        let (region_id, context) = (route.region.id, Some(route.context()));
        let of_region = |cfs| OfRegion { region_id, cfs }.encode_to_vec();
        let bounds = Range { start: encoded(&range.start), end: encoded(&range.end) };
        let progress = ReadProgressRequest { region_id, log_locks: true };
        let calls = [
            ("/debugpb.Debug/ScanMvcc", on_disk(&range).encode_to_vec()),
            ("/debugpb.Debug/RegionInfo", of_region(Vec::new())),
            ("/debugpb.Debug/RegionSize", of_region(COLUMN_FAMILIES.map(String::from).into())),
            ("/debugpb.Debug/GetRegionProperties", of_region(Vec::new())),
            (RANGE_PROPERTIES, bounds.encode_to_vec()),
            (READ_PROGRESS, progress.encode_to_vec()),
            ("/tikvpb.Tikv/MvccGetByStartTs", OfTransaction { context, start_ts }.encode_to_vec()),
            ("/tikvpb.Tikv/GetLockWaitInfo", Vec::new()),
        ];
        for store in route.region.peers.iter().map(|peer| Server::Store(peer.store_id)) {
            for (method, request) in &calls {
                match servers.call(store, method, request.clone()) {
                    Err(Error::Unavailable(why))
                        if [RANGE_PROPERTIES, READ_PROGRESS].contains(method)
                            && why.contains("Unimplemented") =>
                    {
                        lacking.extend(method.rsplit('/').next());
                    }
                    Err(error @ Error::Unavailable(_)) => return Err(error),
                    _ => {}
                }
            }
            servers.http(store, Http::Get, &format!("region/{region_id}"))?;
        }
    }
    Ok(lacking)
}

/// Moves a table's commit records into SST files. Some paths skip files by their timestamps.
pub fn compact(servers: &mut dyn Servers, table: &Table) -> Result<(), Error> {
    let Range { start, end } = on_disk(&table.range());
    let request = CompactRequest {
        db: KV_DB,
        cf: "write".into(),
        from_key: start,
        to_key: end,
        threads: 1,
        bottommost: 0,
    };
    let peers = servers.route(&table.key(0))?.region.peers;
    peers.into_iter().try_for_each(|peer| servers.ask(peer, "/debugpb.Debug/Compact", &request))
}

fn on_disk(range: &Range) -> Range {
    let key = |key: &[u8]| [b"z".to_vec(), encoded(key)].concat();
    Range { start: key(&range.start), end: key(&range.end) }
}
