//! Backs a table up into a local directory, and restores it into a new table, as BR does.

use crate::read_paths::{
    Error, Query, Server, Servers, Table, pairs,
    servers::{decoded, served},
    wire::{
        BackupError, BackupRequest, BackupResponse, Checksum, Cipher, DownloadRequest,
        DownloadResponse, File, ImportError, IngestRequest, IngestResponse, Local, Range, Rewrite,
        Sst, Storage,
    },
};
use crate::{keys::encoded, kvrpcpb::Context};
use prost::Message;

pub(crate) const ZSTD: i32 = 3;
const PLAINTEXT: Option<Cipher> = Some(Cipher { method: 1 });
/// The length of `t` and a table's id in an encoded key.
const ENCODED_PREFIX_BYTES: usize = 10;
const TIMESTAMP_BYTES: usize = 8;

struct Backup {
    storage: Storage,
    /// The files of each region.
    files: Vec<Vec<File>>,
}

/// Returns the restored table.
pub(crate) fn copy(
    servers: &mut dyn Servers,
    table: &Table,
    query: &Query,
) -> Result<Table, Error> {
    let of_full = if query.since == 0 { query } else { &Query::at(query.since) };
    let full = Backup::take(servers, table, of_full)?;
    let increment = (query.since != 0).then(|| Backup::take(servers, table, query)).transpose()?;
    match pairs::scan(servers, table, of_full) {
        // The copy shows whether the backup was right to pass this lock.
        Err(Error::Locked(_)) => {}
        pairs => full.checksum().check(&pairs?)?,
    }
    let copy = table.copy(servers.new_table()?);
    full.restore(servers, &copy, &rewrite(table, &copy, 0))?;
    if let Some(increment) = increment {
        let rewrite = rewrite(table, &copy, servers.timestamp()?);
        increment.restore(servers, &copy, &rewrite)?;
    }
    Ok(copy)
}

impl Backup {
    fn take(servers: &mut dyn Servers, table: &Table, query: &Query) -> Result<Self, Error> {
        let mut backup = Self { storage: storage(servers.new_directory()?), files: Vec::new() };
        for (route, Range { start, end }) in servers.regions(&table.range())? {
            let Context { resolved_locks, committed_locks, replica_read, .. } =
                query.context(&route);
            let request = BackupRequest {
                cluster_id: servers.cluster_id(),
                start_key: start,
                end_key: end,
                start_version: query.since,
                end_version: query.ts,
                storage: Some(backup.storage.clone()),
                compression: ZSTD,
                cipher: PLAINTEXT,
                replica_read,
                context: Some(Context { resolved_locks, committed_locks, ..Context::default() }),
                ..BackupRequest::default()
            };
            let store = Server::Store(query.peer(&route).store_id);
            let responses =
                servers.call(store, "/backup.Backup/backup", request.encode_to_vec())?;
            // A store skips the regions that it does not know, or does not lead.
            let skipped = || Err(Error::NotServed("a backup did not cover its range".into()));
            let [response] = &responses[..] else { return skipped() };
            let response: BackupResponse = decoded(response)?;
            if let Some(BackupError { message, key_error, region_error }) = response.error {
                served(region_error)?;
                return Err(key_error.map_or_else(|| Error::of_message(message), Error::of_key));
            }
            if (response.start_key, response.end_key) != (request.start_key, request.end_key) {
                return skipped();
            }
            backup.files.push(response.files);
        }
        Ok(backup)
    }

    fn checksum(&self) -> Checksum {
        let mut sum = Checksum::default();
        for &File { crc, pairs, bytes, .. } in self.files.iter().flatten() {
            sum.add(Checksum { crc, pairs, bytes });
        }
        sum
    }

    fn restore(
        &self,
        servers: &mut dyn Servers,
        copy: &Table,
        rewrite: &Rewrite,
    ) -> Result<(), Error> {
        let route = servers.route(&copy.key(0))?;
        let start = rewrite.new_prefix.clone();
        let whole = Range { end: [&start[..], &[0xff; 10]].concat(), start };
        for files in &self.files {
            let mut ssts = Vec::new();
            for file in files {
                let sst = Sst {
                    uuid: u128::from(servers.timestamp()?).to_be_bytes().to_vec(),
                    range: Some(whole.clone()),
                    length: file.size,
                    cf: file.cf.clone(),
                    region_id: route.region.id,
                    region_epoch: route.region.region_epoch,
                    ..Sst::default()
                };
                let request = DownloadRequest {
                    sst: Some(sst.clone()),
                    name: file.name.clone(),
                    rewrite: Some(rewrite.clone()),
                    storage: Some(self.storage.clone()),
                    is_raw_kv: false,
                    cipher: PLAINTEXT,
                };
                let mut range = None;
                for peer in &route.region.peers {
                    let response: DownloadResponse =
                        servers.ask(*peer, "/import_sstpb.ImportSST/Download", &request)?;
                    imported(response.error)?;
                    range = response.range.filter(|_| !response.is_empty);
                }
                ssts.extend(range.map(|it| Sst { range: Some(without_timestamps(it)), ..sst }));
            }
            if !ssts.is_empty() {
                let request = IngestRequest { context: Some(route.context()), ssts };
                let response: IngestResponse =
                    servers.ask(route.leader, "/import_sstpb.ImportSST/MultiIngest", &request)?;
                served(response.region_error)?;
            }
        }
        Ok(())
    }
}

fn without_timestamps(mut range: Range) -> Range {
    for key in [&mut range.start, &mut range.end] {
        key.truncate(key.len().saturating_sub(TIMESTAMP_BYTES));
    }
    range
}

pub(crate) fn storage(path: String) -> Storage {
    Storage { local: Some(Local { path }) }
}

/// The rule that moves keys to another table, and to a new timestamp unless that is 0.
pub(crate) fn rewrite(from: &Table, to: &Table, new_timestamp: u64) -> Rewrite {
    let prefix = |table: &Table| encoded(&table.key(0))[..ENCODED_PREFIX_BYTES].to_vec();
    Rewrite { old_prefix: prefix(from), new_prefix: prefix(to), new_timestamp }
}

pub(crate) fn imported(error: Option<ImportError>) -> Result<(), Error> {
    let Some(ImportError { message, region_error }) = error else { return Ok(()) };
    served(region_error)?;
    Err(Error::of_message(message))
}
