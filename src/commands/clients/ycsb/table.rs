//! One record's operation on TiKV, as go-ycsb's raw client does it, but without its leniency about
//! failures.
//!
//! In: a record's number. Out: nothing, or the error. A failed read inside an update is a failed
//! update. A missing record is an error, and an update does not create it again. A scan ends with
//! the table. Every call has a deadline.

use super::{
    records::{Records, length, step},
    row::{self, Columns},
    settings::{RecordOperation, YcsbSettings},
};
use client::{RawKv, RequestOutcome};
use histories::{Answer, Operation};
use parking_lot::{Mutex, MutexGuard};
use rand::{RngExt, distr::Alphabetic, rng};
use run::recording::measurement::Measurement;
use std::{collections::HashSet, sync::Arc, time::Duration};
use tokio::time::Instant;
use workload::ycsb::hash;

/// A table of records, and the measurements on it.
pub struct Table {
    /// The settings of the load or run.
    pub settings: YcsbSettings,
    library: Arc<dyn RawKv>,
    op_timeout: Duration,
    records: Mutex<Records>,
    tally: Mutex<Tally>,
}

/// The counts of a load or a run.
#[derive(Default)]
pub struct Tally {
    /// The latencies of each kind of operation.
    pub measurement: Measurement,
    /// The number of operations that succeeded.
    pub succeeded: u64,
    /// The number of values that are no rows, or differ from the computed ones (dataintegrity).
    pub corrupt: u64,
    /// The number of operations that missed a record which must exist.
    pub absent: u64,
    /// The new records whose inserts failed, and which may therefore be missing.
    uncertain: HashSet<u64>,
    /// The last error.
    pub last_error: Option<String>,
}

impl Table {
    /// A table behind a client library, with the deadline of one call.
    pub fn new(settings: YcsbSettings, library: Arc<dyn RawKv>, op_timeout: Duration) -> Self {
        let records = Mutex::new(Records::of(&settings));
        Self { settings, library, op_timeout, records, tally: Mutex::default() }
    }

    /// Locks the counts.
    pub fn tally(&self) -> MutexGuard<'_, Tally> {
        self.tally.lock()
    }

    /// Does one operation of a run, drawn by its share. The error says why it failed.
    pub async fn transact(&self) -> Result<(), String> {
        let draw = || self.records.lock().draw(&mut rng());
        let read = |record| self.measured("READ", self.read(record));
        let update = |record| self.measured("UPDATE", self.update(record, self.change(record)));
        let operation = step(&self.settings.proportions, &mut rng());
        match operation {
            RecordOperation::Read => read(draw()).await,
            RecordOperation::Update => update(draw()).await,
            RecordOperation::Scan => self.measured("SCAN", self.scan(draw())).await,
            RecordOperation::Insert => {
                let record = self.records.lock().new_record();
                let inserted = self.insert(record).await;
                if inserted.is_err() {
                    self.tally().uncertain.insert(record);
                }
                self.records.lock().inserted(record);
                inserted
            }
            RecordOperation::ReadModifyWrite => {
                let record = draw();
                let both = async {
                    read(record).await?;
                    update(record).await
                };
                self.measured("READ_MODIFY_WRITE", both).await
            }
        }
    }

    /// Inserts a record. The error says why it failed.
    pub async fn insert(&self, record: u64) -> Result<(), String> {
        let row = self.columns(record, 0..self.settings.field_count);
        self.measured("INSERT", self.put(record, &row)).await
    }

    /// Returns the columns that an update writes.
    fn change(&self, record: u64) -> Columns {
        let all = 0..self.settings.field_count;
        let one = rand::random_range(all.clone());
        self.columns(record, all.filter(|id| self.settings.write_all_fields || *id == one))
    }

    /// Returns new values for columns of a record.
    fn columns(&self, record: u64, ids: impl Iterator<Item = u32>) -> Columns {
        let YcsbSettings { field_lengths, field_length, data_integrity, .. } = self.settings;
        let value = |id| {
            let length = length(field_lengths, 1, field_length as u64, &mut rng()) as usize;
            if data_integrity {
                return row::deterministic_value(&self.key_name(record), id, length);
            }
            rng().sample_iter(Alphabetic).take(length).collect()
        };
        ids.map(|id| (id, value(id))).collect()
    }

    /// Reads a row and writes it back with some columns changed.
    async fn update(&self, record: u64, change: Columns) -> Result<(), String> {
        let mut row = self.get(record).await?;
        row.extend(change);
        self.put(record, &row).await
    }

    async fn read(&self, record: u64) -> Result<(), String> {
        let row = self.get(record).await?;
        if self.settings.data_integrity {
            let name = self.key_name(record);
            let corrupted = row
                .iter()
                .find(|(id, value)| row::deterministic_value(&name, **id, value.len()) != **value);
            if let Some((id, _)) = corrupted {
                self.tally().corrupt += 1;
                return Err(format!("field{id} of {name} is not the value that was written"));
            }
        }
        Ok(())
    }

    async fn get(&self, record: u64) -> Result<Columns, String> {
        let key = self.key(record);
        let Answer::Got(Some(bytes)) = self.ask(Operation::Get { key }).await? else {
            return Err(self.missing(record));
        };
        self.decode(&self.key(record), &bytes)
    }

    /// Counts a record that was not found, and returns the error.
    fn missing(&self, record: u64) -> String {
        let mut tally = self.tally();
        if !tally.uncertain.contains(&record) {
            tally.absent += 1;
        }
        format!("{} does not exist", self.shown(record))
    }

    fn decode(&self, key: &[u8], value: &[u8]) -> Result<Columns, String> {
        row::decode(value).map_err(|reason| {
            self.tally().corrupt += 1;
            format!("{}: not a row: {reason}", key.escape_ascii())
        })
    }

    async fn put(&self, record: u64, row: &Columns) -> Result<(), String> {
        let put = Operation::Put { key: self.key(record), value: row::encode(row), ttl_s: None };
        self.ask(put).await.map(|_| ())
    }

    async fn scan(&self, record: u64) -> Result<(), String> {
        let YcsbSettings { scan_lengths, scan_length_min, scan_length_max, .. } = self.settings;
        let records = length(scan_lengths, scan_length_min, scan_length_max, &mut rng());
        let scan = Operation::Scan {
            start: self.key(record),
            // The byte after the colon.
            end: Some(format!("{};", self.settings.table).into_bytes()),
            limit: u32::try_from(records).unwrap_or(u32::MAX),
            reverse: false,
            key_only: false,
        };
        let Answer::Scanned(pairs) = self.ask(scan).await? else { return Ok(()) };
        if records > 0 && pairs.first().is_none_or(|(key, _)| *key != self.key(record)) {
            return Err(self.missing(record));
        }
        pairs.iter().try_for_each(|(key, value)| self.decode(key, value).map(|_| ()))
    }

    async fn ask(&self, request: Operation) -> Result<Answer, String> {
        match self.library.execute(&request, self.op_timeout).await.outcome {
            RequestOutcome::Ok(response) => Ok(response),
            RequestOutcome::NotApplied(error) | RequestOutcome::Unknown(error) => {
                Err(error.message)
            }
        }
    }

    async fn measured<T>(
        &self,
        kind: &str,
        operation: impl Future<Output = Result<T, String>>,
    ) -> Result<T, String> {
        let begun = Instant::now();
        let done = operation.await;
        let latency = begun.elapsed();
        let kind = if done.is_ok() { kind } else { &format!("{kind}_ERROR") };
        self.tally().measurement.record(kind, latency);
        done
    }

    /// Returns a record's key without the table.
    fn key_name(&self, record: u64) -> String {
        let YcsbSettings { key_prefix, zero_padding, ordered, .. } = &self.settings;
        let number = if *ordered { record } else { hash(record) };
        format!("{key_prefix}{number:0zero_padding$}")
    }

    /// Returns a record's key for people.
    pub fn shown(&self, record: u64) -> String {
        format!("{}:{}", self.settings.table, self.key_name(record))
    }

    fn key(&self, record: u64) -> Vec<u8> {
        self.shown(record).into_bytes()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::commands::clients::ycsb::properties::Properties;
    use client::{Cause, ClientError, Reply};
    use futures::future::BoxFuture;
    use std::collections::BTreeMap;

    /// A store that fails the kinds of request it is told to.
    #[derive(Default)]
    struct FakeKv {
        pairs: Mutex<BTreeMap<Vec<u8>, Vec<u8>>>,
        fails_gets: bool,
    }

    impl RawKv for FakeKv {
        fn execute<'a>(&'a self, request: &'a Operation, _: Duration) -> BoxFuture<'a, Reply> {
            let mut pairs = self.pairs.lock();
            let outcome = match request {
                Operation::Get { .. } if self.fails_gets => RequestOutcome::Unknown(ClientError {
                    cause: Cause::Deadline,
                    message: "no answer".into(),
                }),
                Operation::Get { key } => RequestOutcome::Ok(Answer::Got(pairs.get(key).cloned())),
                Operation::Put { key, value, .. } => {
                    pairs.insert(key.clone(), value.clone());
                    RequestOutcome::Ok(Answer::Done)
                }
                other => panic!("not asked here: {other:?}"),
            };
            Box::pin(async { Reply { outcome, attempts: vec![] } })
        }
    }

    fn table(library: Arc<FakeKv>, pairs: &[&str]) -> Table {
        let pairs: Vec<String> = pairs.iter().map(|pair| (*pair).to_owned()).collect();
        let properties = Properties::gather(&[], &pairs).expect("pairs");
        let settings = YcsbSettings::of(&properties, false).expect("usable");
        Table::new(settings, library, Duration::from_secs(1))
    }

    fn kinds(table: &Table) -> Vec<String> {
        let lines = table.tally().measurement.lines(Duration::from_secs(1));
        lines.iter().filter_map(|line| Some(line.split_whitespace().next()?.to_owned())).collect()
    }

    #[test]
    fn keys_are_go_ycsbs() {
        let hashed = table(Arc::default(), &["recordcount=10", "operationcount=1"]);
        assert_eq!(hashed.key(0), b"usertable:user6284781860667377211");
        let pairs = ["recordcount=99", "operationcount=1", "insertorder=ordered", "zeropadding=5"];
        assert_eq!(table(Arc::default(), &pairs).key(42), b"usertable:user00042");
    }

    #[tokio::test]
    async fn an_update_changes_one_field_of_what_is_there() {
        let library = Arc::<FakeKv>::default();
        let pairs = ["recordcount=1", "operationcount=1", "readproportion=0", "updateproportion=1"];
        let table = table(Arc::clone(&library), &pairs);
        table.insert(0).await.expect("inserted");
        let before = row::decode(&library.pairs.lock()[&table.key(0)]).expect("a row");
        table.transact().await.expect("updated");
        let after = row::decode(&library.pairs.lock()[&table.key(0)]).expect("a row");
        assert_eq!(before.len(), 10);
        assert_eq!(before.iter().filter(|(id, value)| after[id] != **value).count(), 1);
        assert_eq!(kinds(&table), ["INSERT", "TOTAL", "UPDATE"]);
    }

    #[tokio::test]
    async fn a_failed_read_inside_an_update_is_a_failed_update() {
        let library = Arc::new(FakeKv { fails_gets: true, ..FakeKv::default() });
        let pairs = ["recordcount=1", "operationcount=1", "readproportion=0", "updateproportion=1"];
        let table = table(Arc::clone(&library), &pairs);
        assert_eq!(table.transact().await, Err("no answer".into()));
        assert_eq!(kinds(&table), ["UPDATE_ERROR"]);
        assert!(library.pairs.lock().is_empty(), "nothing was written");
    }

    #[tokio::test]
    async fn a_lost_record_is_an_error_and_is_not_created_again() {
        let library = Arc::<FakeKv>::default();
        let pairs = ["recordcount=1", "operationcount=1", "readproportion=0", "updateproportion=1"];
        let table = table(Arc::clone(&library), &pairs);
        assert!(table.transact().await.expect_err("lost").contains("does not exist"));
        assert!(library.pairs.lock().is_empty());
        assert_eq!(table.tally().absent, 1);
    }

    #[tokio::test]
    async fn a_wrong_value_is_found_with_data_integrity() {
        let library = Arc::<FakeKv>::default();
        let pairs = [
            "recordcount=1",
            "operationcount=1",
            "readproportion=1",
            "updateproportion=0",
            "dataintegrity=true",
        ];
        let table = table(Arc::clone(&library), &pairs);
        table.insert(0).await.expect("inserted");
        table.transact().await.expect("as it was written");
        library.pairs.lock().values_mut().for_each(|row| row[20] ^= 1);
        assert!(table.transact().await.is_err());
        assert_eq!(table.tally().corrupt, 1);
    }
}
