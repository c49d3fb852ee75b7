//! One client that reads the workload's table through one path, again and again.

use super::{log_backup::Progress, servers::Cluster, tally::Tally};
use crate::recording::{Client, Recording};
use client::{Cause, ClientError, Reply, RequestOutcome};
use evidence::records::observers::{PathEnd, Restore};
use futures::TryFutureExt;
use histories::{Answer, Committed, Operation, Seen, jsonl::Text};
use nemesis::awake::Instant;
use proto::read_paths::{Error, Query, ReadOption, ReadPath, Reader, Servers, Table, Via};
use rand::{RngExt, seq::IndexedRandom};
use rand_chacha::ChaCha8Rng;
use std::{collections::BTreeSet, sync::Arc, time::Duration};
use tokio::sync::watch;

/// It rests for twice the time of its last read, within these bounds.
const REST: (Duration, Duration) = (Duration::from_millis(20), Duration::from_secs(1));
/// The tries after healing of a path that has not served yet.
const FIRST_READ_TRIES: usize = 3;
/// The number of reads between two loads of the in-memory engine. Faults evict a region for good.
const READS_PER_LOAD: u64 = 15;
/// These promise less than a snapshot of values.
const WEAKER: [ReadOption; 2] = [ReadOption::KeysOnly, ReadOption::ReadCommitted];

pub(super) struct PathClient {
    pub(super) cluster: Cluster,
    pub(super) recording: Arc<Recording>,
    pub(super) reader: Reader,
    pub(super) table: Table,
    /// Empty for diagnostics, which return no rows.
    pub(super) vias: Vec<Via>,
    /// The kinds of read that have succeeded.
    pub(super) served: Vec<Option<Via>>,
    /// True if the last failure was no response of a server.
    pub(super) was_unavailable: bool,
    /// True if the log may grow so long that a correct restore times out.
    pub(super) is_long_run: bool,
    pub(super) rng: ChaCha8Rng,
    pub(super) tally: Tally,
    /// The timestamp of its last read, on which an incremental backup builds.
    pub(super) last_ts: u64,
    /// The progress of the log backup, if that is its path.
    pub(super) log: Option<watch::Receiver<Progress>>,
    /// The keys that pipelined transactions locked when the log reached its last read's timestamp.
    pub(super) flushed_locks: Vec<(Text, u64)>,
}

impl PathClient {
    /// Blocks until the clients stop. `read` is the transaction that reads every key.
    pub(super) fn run(
        &mut self,
        client: &mut Client,
        read: &Operation,
        stop: &watch::Receiver<bool>,
        on_flaw: impl Fn(&Tally),
    ) {
        self.tally.client = client.id();
        for turn in (0..u64::MAX).take_while(|_| stop.has_changed().is_ok() && !*stop.borrow()) {
            let began = Instant::now();
            self.cluster.renew_deadline();
            if self.tally.path == ReadPath::MemoryEngine && turn % READS_PER_LOAD == 0 {
                // Only reads from memory count, so a load may fail.
                let _ = self.reader.load_into_memory(&mut self.cluster);
            }
            let via = self.vias.choose(&mut self.rng).copied();
            if self.attempt(client, read, via) && !self.served.contains(&via) {
                self.served.push(via);
            }
            if self.tally.first_flaw.is_some() {
                on_flaw(&self.tally);
            }
            let rest = if self.vias.is_empty() { REST.1 } else { began.elapsed() * 2 };
            std::thread::sleep(rest.clamp(REST.0, REST.1));
        }
    }

    /// Repeats each kind of read that has served until it serves again, for at most `bound`.
    pub(super) fn read_again(
        &mut self,
        client: &mut Client,
        read: &Operation,
        bound: Duration,
    ) -> PathEnd {
        // A restore takes longer as the log grows.
        self.cluster.within = bound / 2;
        if self.served.is_empty() {
            return self.read_first_time(client, read, bound);
        }
        for via in self.served.clone() {
            let began = Instant::now();
            loop {
                self.cluster.renew_deadline();
                if self.attempt(client, read, via) {
                    break;
                }
                if self.is_futile() {
                    return PathEnd::NotRead;
                }
                if began.elapsed() > bound {
                    let error = self.tally.last_error.clone().unwrap_or_default();
                    let tried_ms = began.elapsed().as_millis() as u64;
                    let is_unclear =
                        self.is_long_run && self.was_unavailable && via == Some(Via::LogBackup);
                    let doubt =
                        is_unclear.then(|| "the log may be too long to restore in time".into());
                    return PathEnd::Failed { tried_ms, error, doubt };
                }
                std::thread::sleep(REST.1);
            }
        }
        PathEnd::Served
    }

    /// Tries a path whose every read the faults have prevented, as churn can with a backup. It can
    /// still show what they did to the data. It has not stopped serving, so a failure is no stall.
    fn read_first_time(
        &mut self,
        client: &mut Client,
        read: &Operation,
        bound: Duration,
    ) -> PathEnd {
        let began = Instant::now();
        for _ in 0..FIRST_READ_TRIES {
            if self.is_futile() || began.elapsed() > bound {
                break;
            }
            self.cluster.renew_deadline();
            let via = self.vias.choose(&mut self.rng).copied();
            if self.attempt(client, read, via) {
                return PathEnd::Served;
            }
            std::thread::sleep(REST.1);
        }
        PathEnd::NotRead
    }

    /// Returns true if further reads can tell nothing.
    fn is_futile(&self) -> bool {
        self.cluster.is_abandoned()
            || self.cluster.has_lost_server()
            || self.tally.first_flaw.is_some()
    }

    /// Undoes what the reader has set up in the cluster.
    pub(super) fn close(mut self) -> Tally {
        self.tally.unclosed = self.cluster.insist(|cluster| self.reader.close(cluster)).err();
        self.tally
    }

    /// Makes one read, or without `via` the diagnostic calls. Returns true if it succeeded.
    fn attempt(&mut self, client: &mut Client, read: &Operation, via: Option<Via>) -> bool {
        let failures = self.tally.failures;
        if let Some(via) = via {
            client.read_blocking(read.clone(), || self.reply(via));
        } else {
            match proto::read_paths::inspect_supported(&mut self.cluster, &self.table, 1) {
                Ok(lacking) => {
                    self.tally.reads += 1;
                    self.tally.lacking.extend(lacking.into_iter().map(String::from));
                }
                Err(error) => {
                    self.failed(None, &error);
                }
            }
        }
        self.tally.failures == failures
    }

    fn reply(&mut self, via: Via) -> Reply {
        let outcome = match self.read(via) {
            Ok(mut seen) => {
                self.tally.reads +=
                    u64::from(self.tally.path != ReadPath::MemoryEngine || seen.is_in_memory);
                self.last_ts = seen.ts;
                self.record_restore(&seen);
                let value = |handle| Seen::Value(seen.rows.remove(&handle).flatten());
                let seen = self.table.named().map(value).collect();
                let committed =
                    Committed { start_ts: Some(self.last_ts), seen, ..Committed::default() };
                RequestOutcome::Ok(Answer::Committed(Box::new(committed)))
            }
            Err(error) => {
                self.failed(Some(via), &error);
                let message = format!("{}: {error}", via.name());
                RequestOutcome::NotApplied(ClientError { cause: Cause::StoreMessage, message })
            }
        };
        Reply { outcome, attempts: Vec::new() }
    }

    /// Records what a restore met of the mechanisms of known bugs, before the read itself.
    fn record_restore(&self, seen: &proto::read_paths::Seen) {
        if seen.gc_fences.is_empty() && self.log.is_none() {
            return;
        }
        let fences = seen.gc_fences.iter().map(|(row, ts)| (Text(self.table.key(*row)), *ts));
        let restore = Restore {
            client: self.tally.client,
            ts: seen.ts,
            gc_fences: fences.collect(),
            flushed_locks: self.flushed_locks.clone(),
            is_from_log: self.log.is_some(),
        };
        self.recording.note(&restore);
    }

    /// Waits until the log can be restored to a timestamp, if this client restores from it.
    fn await_checkpoint(&mut self, ts: u64) -> Result<(), Error> {
        let Some(log) = &mut self.log else { return Ok(()) };
        let reached = log.wait_for(|it| it.checkpoint >= ts).map_ok(|it| it.flushed_locks.clone());
        self.flushed_locks = self.cluster.wait(reached).map_err(|_| {
            let why = log.borrow().error.as_ref().map_or_default(|it| format!(" ({it})"));
            Error::NotServed(format!("its log backup checkpoint does not advance{why}"))
        })?;
        // The restore gets its own time.
        self.cluster.renew_deadline();
        Ok(())
    }

    fn read(&mut self, via: Via) -> Result<proto::read_paths::Seen, Error> {
        let mut query = Query::at(self.cluster.timestamp()?);
        let options = via.options().iter().copied().filter(|it| !WEAKER.contains(it));
        let drawn: BTreeSet<_> = options.filter(|_| self.rng.random_bool(0.35)).collect();
        query.options = drawn.iter().copied().filter(|it| it.fits(&drawn)).collect();
        query.since = if via == Via::Backup && self.rng.random() { self.last_ts } else { 0 };
        self.await_checkpoint(query.ts)?;
        loop {
            tracing::debug!(client = self.tally.client, "{via:?} {query:?}");
            match self.reader.read(&mut self.cluster, (&self.table, via), &query) {
                Err(Error::Locked(lock)) => self.cluster.resolve(*lock, &mut query)?,
                Err(Error::Conflict) => {}
                result => return result,
            }
            query.options.remove(&ReadOption::CheckTs);
        }
    }

    fn failed(&mut self, via: Option<Via>, error: &Error) {
        self.was_unavailable = matches!(error, Error::Unavailable(_));
        self.tally.failed(via.map_or("call", Via::name), error);
        self.cluster.pause();
    }
}
