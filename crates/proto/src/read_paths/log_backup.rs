//! A log backup task, and its restore to a timestamp, as BR does both.
//!
//! The task's start timestamp precedes its tables, so the log alone restores them. What was written
//! before the task was registered reaches the log through the stores' initial scan.

use crate::metapb::Peer;
use crate::read_paths::{
    Error, Route, Server, Servers, Table,
    backup::{ZSTD, imported, rewrite, storage},
    servers::{decoded, served},
    wire::{
        AppliedSlice, ApplyRequest, ApplyResponse, Checkpoint, CheckpointRequest,
        CheckpointResponse, FlushResponse, LogFile, LogMetadata, LogSlice, LogTask, MetaHeader,
        MetaRequest, MetaResponse, Range, RegionVersion,
    },
};
use prost::Message;

/// BR's default.
const END_TS: u64 = 999_999_999_999_999_999;

/// A task, which is a few entries in PD. Each change of it can be repeated.
#[derive(Debug, Clone)]
pub struct LogBackup {
    name: String,
    /// The path to which the stores upload.
    destination: String,
    /// The path from which a restore reads the same files.
    directory: String,
    start_ts: u64,
}

/// A store's promise that the log has all commits of a region before a timestamp.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct RegionCheckpoint {
    /// The store.
    pub store: u64,
    /// The region.
    pub region: u64,
    /// The region's part of the table.
    pub range: Range,
    /// The timestamp.
    pub ts: u64,
}

impl LogBackup {
    /// A task that logs the commits after `start_ts`. Both paths lead to one empty directory.
    pub fn new(destination: String, directory: String, start_ts: u64) -> Self {
        Self { name: format!("jepsen_{start_ts}"), destination, directory, start_ts }
    }

    /// Registers it. If it has run before, the stores have to log all its commits again.
    pub fn start(&self, servers: &mut dyn Servers, tables: &[Table]) -> Result<(), Error> {
        let mut entries = self.entries(tables).into_iter();
        entries.try_for_each(|(key, value)| change_metadata(servers, "Put", key, value))
    }

    /// Removes it. Its files stay.
    pub fn stop(&self, servers: &mut dyn Servers, tables: &[Table]) -> Result<(), Error> {
        let keys = self.entries(tables).into_iter().rev().map(|(key, _)| key);
        let mut keys = keys.chain([self.key("pause"), self.checkpoint_key()]);
        keys.try_for_each(|key| change_metadata(servers, "Delete", key, Vec::new()))
    }

    /// Pauses or resumes it. A store then reads the commits since the published checkpoint again.
    pub fn set_paused(&self, servers: &mut dyn Servers, is_paused: bool) -> Result<(), Error> {
        let method = if is_paused { "Put" } else { "Delete" };
        change_metadata(servers, method, self.key("pause"), Vec::new())
    }

    /// Tells the stores that all regions have reached a checkpoint, as TiDB does.
    pub fn publish(&self, servers: &mut dyn Servers, checkpoint: u64) -> Result<(), Error> {
        change_metadata(servers, "Put", self.checkpoint_key(), checkpoint.to_be_bytes().into())
    }

    fn key(&self, kind: &str) -> Vec<u8> {
        format!("/tidb/br-stream/{kind}/{}", self.name).into_bytes()
    }

    fn checkpoint_key(&self) -> Vec<u8> {
        [self.key("checkpoint"), b"/central_global".into()].concat()
    }

    /// The task's entries in PD. The stores react to the last one.
    fn entries(&self, tables: &[Table]) -> Vec<(Vec<u8>, Vec<u8>)> {
        let task = LogTask {
            storage: Some(storage(self.destination.clone())),
            start_ts: self.start_ts,
            end_ts: END_TS,
            name: self.name.clone(),
            compression: ZSTD,
        };
        let ranges = tables.iter().map(Table::range);
        let ranges =
            ranges.map(|it| ([self.key("ranges"), b"/".to_vec(), it.start].concat(), it.end));
        ranges.chain([(self.key("info"), task.encode_to_vec())]).collect()
    }

    /// The regions of a table, each with its part of the table.
    pub fn regions(servers: &mut dyn Servers, table: &Table) -> Result<Vec<(Route, Range)>, Error> {
        servers.regions(&table.range())
    }

    /// Has a leader's store upload what it has logged. Returns false if it runs no task. TiKV 8.5
    /// reports success even if the upload fails.
    pub fn flush(servers: &mut dyn Servers, leader: Peer) -> Result<bool, Error> {
        let response: FlushResponse = servers.ask(leader, "/logbackup.LogBackup/FlushNow", &())?;
        Ok(!response.tasks.is_empty())
    }

    /// Asks a region's leader for its checkpoint.
    pub fn checkpoint(
        servers: &mut dyn Servers,
        (Route { region, leader }, range): &(Route, Range),
    ) -> Result<RegionCheckpoint, Error> {
        let version = region.region_epoch.unwrap_or_default().version;
        let request = CheckpointRequest { regions: vec![RegionVersion { id: region.id, version }] };
        let mut response: CheckpointResponse =
            servers.ask(*leader, "/logbackup.LogBackup/GetLastFlushTSOfRegion", &request)?;
        let Checkpoint { error, ts } = response.checkpoints.pop().unwrap_or_default();
        served(error)?;
        Ok(RegionCheckpoint { store: leader.store_id, region: region.id, range: range.clone(), ts })
    }

    /// Has the stores flush, and returns the table's checkpoint if that has reached `least`.
    pub(crate) fn advance(
        servers: &mut dyn Servers,
        table: &Table,
        least: u64,
    ) -> Result<u64, Error> {
        let mut checkpoint = u64::MAX;
        for region in Self::regions(servers, table)? {
            Self::flush(servers, region.0.leader)?;
            checkpoint = checkpoint.min(Self::checkpoint(servers, &region)?.ts);
        }
        if checkpoint < least {
            return Err(Error::NotServed("its log backup checkpoint does not advance".into()));
        }
        Ok(checkpoint)
    }

    /// Returns a copy of the table, restored to this timestamp.
    pub(crate) fn restore(
        &self,
        servers: &mut dyn Servers,
        table: &Table,
        ts: u64,
    ) -> Result<Table, Error> {
        let copy = table.copy(servers.new_table()?);
        let route = servers.route(&copy.key(0))?;
        let mut slices = Vec::new();
        for metadata in servers.files(&format!("{}/v1/backupmeta", self.directory), "meta")? {
            for LogFile { path, slices: all } in decoded::<LogMetadata>(&metadata)?.files {
                let is_needed = |it: &LogSlice| {
                    it.table_id == table.id && it.min_ts <= ts && it.max_ts >= self.start_ts
                };
                slices.extend(all.into_iter().filter(is_needed).map(|it| AppliedSlice {
                    name: path.clone(),
                    length: it.length,
                    cf: it.cf,
                    is_delete: !it.is_put,
                    restore_ts: ts,
                    start_key: route.region.start_key.clone(),
                    end_key: route.region.end_key.clone(),
                    sha256: it.sha256,
                    start_ts: self.start_ts,
                    range_offset: it.range_offset,
                    range_length: it.range_length,
                    compression: it.compression,
                }));
            }
        }
        // BR batches by column family, and applies deletions last.
        let batch = |it: &AppliedSlice| (it.is_delete, it.cf.clone());
        slices.sort_by_key(batch);
        for slices in slices.chunk_by(|one, other| batch(one) == batch(other)) {
            let request = ApplyRequest {
                storage: Some(storage(self.directory.clone())),
                context: Some(route.context()),
                rewrites: vec![rewrite(table, &copy, 0); slices.len()],
                slices: slices.to_vec(),
            };
            let response: ApplyResponse =
                servers.ask(route.leader, "/import_sstpb.ImportSST/Apply", &request)?;
            imported(response.error)?;
        }
        Ok(copy)
    }
}

fn change_metadata(
    servers: &mut dyn Servers,
    method: &str,
    key: Vec<u8>,
    value: Vec<u8>,
) -> Result<(), Error> {
    let header = Some(MetaHeader { cluster_id: servers.cluster_id(), error: None });
    let (method, request) =
        (format!("/meta_storagepb.MetaStorage/{method}"), MetaRequest { header, key, value });
    let response = servers.call(Server::Pd, &method, request.encode_to_vec());
    let response = response.map_err(|error| Error::Unavailable(error.to_string()))?;
    let error = decoded::<MetaResponse>(&response.concat())?.header.and_then(|it| it.error);
    error.map_or(Ok(()), |error| Err(Error::Unavailable(error.message)))
}
