//! A log backup task, and its restore to a timestamp, as BR does both.
//!
//! The task's start timestamp precedes its tables, so the log alone restores them. What was written
//! before the task was registered reaches the log through the stores' initial scan.

use crate::read_paths::{
    Error, Server, Servers, Table,
    backup::{ZSTD, imported, rewrite, storage},
    servers::{decoded, served},
    wire::{
        AppliedSlice, ApplyRequest, ApplyResponse, CheckpointRequest, CheckpointResponse, LogFile,
        LogMetadata, LogSlice, LogTask, MetaHeader, MetaRequest, MetaResponse, RegionVersion,
    },
};
use prost::Message;

/// BR's default.
const END_TS: u64 = 999_999_999_999_999_999;

#[derive(Debug)]
pub(crate) struct LogBackup {
    name: String,
    directory: String,
    start_ts: u64,
}

impl LogBackup {
    pub(crate) fn new(servers: &mut dyn Servers, start_ts: u64) -> Result<Self, Error> {
        Ok(Self {
            name: format!("jepsen_{start_ts}"),
            directory: servers.new_directory()?,
            start_ts,
        })
    }

    pub(crate) fn start(&self, servers: &mut dyn Servers, tables: &[Table]) -> Result<(), Error> {
        let mut entries = self.entries(tables).into_iter();
        entries.try_for_each(|(key, value)| change_metadata(servers, "Put", key, value))
    }

    pub(crate) fn stop(&self, servers: &mut dyn Servers, tables: &[Table]) -> Result<(), Error> {
        let mut entries = self.entries(tables).into_iter().rev();
        entries.try_for_each(|(key, _)| change_metadata(servers, "Delete", key, Vec::new()))
    }

    /// The task's entries in PD. The stores react to the last one.
    fn entries(&self, tables: &[Table]) -> Vec<(Vec<u8>, Vec<u8>)> {
        let key = |kind: &str| format!("/tidb/br-stream/{kind}/{}", self.name).into_bytes();
        let task = LogTask {
            storage: Some(storage(self.directory.clone())),
            start_ts: self.start_ts,
            end_ts: END_TS,
            name: self.name.clone(),
            compression: ZSTD,
        };
        let ranges = tables.iter().map(Table::range);
        let ranges = ranges.map(|it| ([key("ranges"), b"/".to_vec(), it.start].concat(), it.end));
        ranges.chain([(key("info"), task.encode_to_vec())]).collect()
    }

    /// Has the stores flush, and returns the table's checkpoint if that has reached `least`.
    pub(crate) fn flush(
        servers: &mut dyn Servers,
        table: &Table,
        least: u64,
    ) -> Result<u64, Error> {
        let mut checkpoint = u64::MAX;
        for (route, _) in servers.regions(&table.range())? {
            servers.ask::<()>(route.leader, "/logbackup.LogBackup/FlushNow", &())?;
            let version = route.region.region_epoch.unwrap_or_default().version;
            let request =
                CheckpointRequest { regions: vec![RegionVersion { id: route.region.id, version }] };
            let mut response: CheckpointResponse = servers.ask(
                route.leader,
                "/logbackup.LogBackup/GetLastFlushTSOfRegion",
                &request,
            )?;
            let of_region = response.checkpoints.pop().unwrap_or_default();
            served(of_region.error)?;
            checkpoint = checkpoint.min(of_region.ts);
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
