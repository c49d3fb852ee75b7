//! The steps that move SST files: import as client-java does it, and backup and restore as TiKV-BR.

use super::{
    calls::{only, served},
    client::{Backup, Client, Part, Task},
};
use episodes::raw::{Checksum, Response, Value};
use plan::episodes::raw::{Flag, Format, Step, Verb};
use prost::Message;
use proto::kvrpcpb::ApiVersion;
use proto::read_paths::{Error, wire};

const CF: &str = "default";
const PLAINTEXT: Option<wire::Cipher> = Some(wire::Cipher { method: 1 });

impl Client<'_> {
    fn api_version(&self) -> i32 {
        let version = match self.sequence.setup.format {
            Format::V1 => ApiVersion::V1,
            Format::V1Ttl => ApiVersion::V1ttl,
            Format::V2 => ApiVersion::V2,
        };
        version.into()
    }

    /// Describes a new file that ends at a key.
    fn sst(&self, Part { route, keys }: &Part, end: u32) -> Result<wire::Sst, Error> {
        let [start, end] = [keys.start, end].map(|it| self.bound(self.keys.key(it)));
        Ok(wire::Sst {
            uuid: u128::from(self.link.timestamp()?).to_be_bytes().into(),
            range: Some(wire::Range { start, end }),
            cf: CF.into(),
            region_id: route.region.id,
            region_epoch: route.region.region_epoch,
            api_version: self.api_version(),
            ..wire::Sst::default()
        })
    }

    pub fn import(&self, step: &Step, part: &Part, id: u32) -> Result<Response, Error> {
        let pair = |it| wire::Pair {
            key: self.keys.key(it),
            value: Value::new(id, step.bytes).bytes_for(it),
        };
        let ts = if self.is_v2() { self.link.timestamp()? } else { 0 };
        let batch =
            wire::RawBatch { ttl: step.ttl, pairs: part.keys.clone().map(pair).collect(), ts };
        let request = [(Some(self.sst(part, part.keys.end - 1)?), None), (None, Some(batch))]
            .map(|(sst, batch)| wire::RawWriteRequest { sst, batch }.encode_to_vec());
        let mut ssts = Vec::new();
        for peer in &part.route.region.peers {
            let response = self.link.call(
                peer.store_id,
                "/import_sstpb.ImportSST/RawWrite",
                request.to_vec(),
            )?;
            let response: wire::RawWriteResponse = only(response)?;
            imported(response.error)?;
            ssts = response.ssts;
        }
        self.ingest(part, ssts)
    }

    fn ingest(&self, part: &Part, ssts: Vec<wire::Sst>) -> Result<Response, Error> {
        if !ssts.is_empty() {
            let request = wire::IngestRequest { context: Some(self.context(part)), ssts };
            let method = "/import_sstpb.ImportSST/MultiIngest";
            let response = self.link.call(
                part.route.leader.store_id,
                method,
                vec![request.encode_to_vec()],
            )?;
            match only::<wire::IngestResponse>(response)?.region_error {
                // The store has changed its API since this client began.
                Some(it) if it.message.contains("different api version") => {
                    return Err(Error::Rejected(it.message));
                }
                error => served(error)?,
            }
        }
        Ok(Response::Done)
    }

    /// Takes a backup, whose id is the index of its step.
    pub(crate) fn back_up(&self, task: Task<'_>) -> Result<(), Error> {
        let (id, mut taken) = (task.at as u32, Vec::new());
        let storage =
            Some(wire::Storage { local: Some(wire::Local { path: self.link.new_directory()? }) });
        self.in_regions(task, task.step.keys(), id, |part| {
            let (files, mut sum) =
                (self.files_of(task.step, part, storage.clone())?, Checksum::default());
            for &wire::File { crc, pairs, bytes, .. } in &files {
                sum.add(Checksum { crc, pairs, bytes });
            }
            taken.push(Backup { id, keys: part.keys.clone(), storage: storage.clone(), files });
            Ok(Response::Checksum(sum))
        })?;
        if task.step.is_restorable() {
            *self.backups.lock() = taken;
        }
        Ok(())
    }

    fn files_of(
        &self,
        step: &Step,
        part: &Part,
        storage: Option<wire::Storage>,
    ) -> Result<Vec<wire::File>, Error> {
        let request = wire::BackupRequest {
            start_key: self.keys.key(part.keys.start),
            end_key: self.end(part, part.keys.end),
            storage,
            cipher: PLAINTEXT,
            is_raw_kv: true,
            cf: CF.into(),
            dst_api_version: if step.has(Flag::ToV2) {
                ApiVersion::V2.into()
            } else {
                self.api_version()
            },
            ..wire::BackupRequest::default()
        };
        let responses = self.link.call(
            part.route.leader.store_id,
            "/backup.Backup/backup",
            vec![request.encode_to_vec()],
        )?;
        // A store skips the regions that it does not know yet, or does not lead.
        let skipped = || Error::NotServed("a backup did not cover its range".into());
        let response: wire::BackupResponse = only(responses).map_err(|_| skipped())?;
        if let Some(error) = response.error {
            served(error.region_error)?;
            return Err(Error::Rejected(error.message));
        }
        let is_whole =
            (response.start_key, response.end_key) == (request.start_key, request.end_key);
        is_whole.then_some(response.files).ok_or_else(skipped)
    }

    /// Restores the last backup. Its range is emptied first, because newer versions would hide it.
    pub(crate) fn restore(&self, task: Task<'_>) -> Result<(), Error> {
        let (delete, backups) = (Step::of(Verb::DeleteRange), self.backups.lock().clone());
        for backup in backups {
            let deleting = Task { step: &delete, ..task };
            if self.in_regions(deleting, backup.keys.clone(), 0, |it| self.send(&delete, it, 0))? {
                self.in_regions(task, backup.keys.clone(), backup.id, |it| {
                    self.download(&backup, it)
                })?;
            }
        }
        Ok(())
    }

    fn download(&self, backup: &Backup, part: &Part) -> Result<Response, Error> {
        let mut ssts = Vec::new();
        for file in &backup.files {
            let sst = wire::Sst {
                length: file.size,
                end_key_exclusive: true,
                ..self.sst(part, part.keys.end)?
            };
            let request = wire::DownloadRequest {
                sst: Some(sst.clone()),
                name: file.name.clone(),
                rewrite: None,
                storage: backup.storage.clone(),
                is_raw_kv: true,
                cipher: PLAINTEXT,
            };
            let mut range = None;
            for peer in &part.route.region.peers {
                let response = self.link.call(
                    peer.store_id,
                    "/import_sstpb.ImportSST/Download",
                    vec![request.encode_to_vec()],
                )?;
                let response: wire::DownloadResponse = only(response)?;
                imported(response.error)?;
                range = response.range.filter(|_| !response.is_empty);
            }
            ssts.extend(range.map(|it| wire::Sst { range: Some(it), ..sst }));
        }
        self.ingest(part, ssts)
    }
}

fn imported(error: Option<wire::ImportError>) -> Result<(), Error> {
    error.map_or(Ok(()), |it| served(it.region_error).and(Err(Error::Rejected(it.message))))
}
