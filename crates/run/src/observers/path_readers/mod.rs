//! Clients that read through other paths while the workload writes a table.
//!
//! Each read is a read-only transaction of the history, so the checker treats it like any other.
//! What a history cannot express, such as a wrong checksum, goes into the final report. Once the
//! cluster is healthy again, every path must serve once more.

mod client;
mod log_backup;
mod servers;
mod tally;

use self::{
    client::PathClient,
    servers::Cluster,
    tally::{Tally, report},
};
use super::observer::{Client, Observer};
use crate::{
    RunError,
    observers::liveness::Monitor,
    recording::{Recording, previews::Source},
    stage::{session::Session, transaction_features::support},
};
use ::client::pd_http::ServerBuild;
use ::liveness::Check;
use evidence::{
    Record,
    records::observers::{PathEnd, PathReport, ReadPathsReport},
};
use futures::{
    FutureExt, TryFutureExt,
    future::{BoxFuture, try_join_all},
};
use histories::{Mode, Operation, Step, Transaction};
use nemesis::Verb;
use plan::{Plan, workload::read_paths::lacking};
use proto::read_paths::{Error, Query, ReadPath, Reader, Table, Via};
use rand::SeedableRng;
use rand_chacha::ChaCha8Rng;
use std::{
    sync::{Arc, OnceLock},
    time::Duration,
};
use targets::{UnderTestError, under_test::UnderTest};
use tokio::{
    sync::{Mutex, watch},
    task::spawn_blocking,
};
use transactions::Feature;

/// TiKV pauses a log backup after retrying a region for about five minutes.
const LOG_RETRIES_MS: u64 = 240_000;
const LONG_RUN_MS: u64 = 300_000;

/// The readers between the end of the workload and their last reads.
struct Stopped {
    readers: PathReaders,
    clients: Vec<(PathClient, crate::recording::Client)>,
    log: Option<log_backup::Running>,
}

/// Returns true if a run of this plan on these builds has a log backup.
pub(super) fn has_log_backup(plan: &Plan, builds: &[ServerBuild]) -> bool {
    plan.row_prefix().is_some()
        && plan.config.workload.read_paths.contains(&ReadPath::LogBackup)
        && lacking(ReadPath::LogBackup, &support(builds)).is_none()
}

pub(super) struct ReadPaths<'a> {
    session: &'a Session<'a>,
    monitor: Option<Arc<Monitor<'a, UnderTest>>>,
    stopped: Arc<Mutex<Option<Stopped>>>,
    unclosed: OnceLock<Vec<String>>,
}

impl<'a> Observer<'a> for ReadPaths<'a> {
    fn client(&self, stop: watch::Receiver<bool>) -> super::Step<'a, Option<Client<'a>>> {
        let (recording, stopped) = (self.session.recording, Arc::clone(&self.stopped));
        let run = move |readers: PathReaders| async move {
            let readers = readers.run(recording, stop).await;
            *stopped.lock().await = readers;
        };
        PathReaders::begin(self.session).map_ok(|it| Some(run(it?).boxed())).boxed()
    }

    fn settled(&self, is_whole: bool) -> BoxFuture<'_, ()> {
        self.conclude(is_whole).boxed()
    }

    fn left_behind(&self) -> Vec<String> {
        self.unclosed.get().cloned().unwrap_or_default()
    }
}

impl<'a> ReadPaths<'a> {
    pub(super) fn new(
        session: &'a Session<'a>,
        monitor: Option<Arc<Monitor<'a, UnderTest>>>,
    ) -> Self {
        Self { session, monitor, stopped: Arc::default(), unclosed: OnceLock::new() }
    }

    /// Reads through every path again if the cluster is healthy, and records the report. Without the
    /// report, the run is unknown.
    async fn conclude(&self, is_whole: bool) {
        let Some(Stopped { readers, clients, log }) = self.stopped.lock().await.take() else {
            return;
        };
        let Session { stage, recording, progress, .. } = *self.session;
        progress.phase("reading through each path again", None);
        // Like safe-ts, a log backup's checkpoint follows the regions' resolved timestamps.
        let bound =
            Duration::from_millis(stage.cluster.timing().await.bound(Check::SafeTs, false).ms);
        let began_ns = recording.now_ns();
        let threads = clients.into_iter().map(|(mut it, mut client)| {
            let read = readers.read.clone();
            spawn_blocking(move || {
                if is_whole {
                    it.tally.end = it.read_again(&mut client, &read, bound);
                }
                it.close()
            })
        });
        let Ok(mut tallies) = try_join_all(threads).await else { return };
        if let Some(log) = log
            && let Some(own) = tallies.iter_mut().find(|it| it.path == ReadPath::LogBackup)
        {
            own.unclosed = log.stop().await.err();
        }
        for it in &mut tallies {
            if let PathEnd::Failed { doubt: doubt @ None, .. } = &mut it.end {
                *doubt = self.doubt(it.path, began_ns);
            }
        }
        let mut report = report(&tallies);
        report.paths.extend(readers.lacking);
        recording.note(&ReadPathsReport(report));
        let unclosed =
            |it: Tally| Some(format!("cannot stop {}: {}", it.path.name(), it.unclosed?));
        self.unclosed.get_or_init(|| tallies.into_iter().filter_map(unclosed).collect());
    }

    /// Says why a path may fail on a correct cluster from this time on.
    fn doubt(&self, path: ReadPath, since_ns: u64) -> Option<String> {
        let Some(monitor) = &self.monitor else {
            return Some("the liveness checks are off".into());
        };
        let pauses_log = |it: &nemesis::Fault| {
            it.length_ms > LOG_RETRIES_MS && it.action != Verb::Churn
                || matches!(it.action, Verb::DiskFull { .. } | Verb::DiskError(_) | Verb::FlipBit)
        };
        let mut faults = self.session.stage.plan.faults.iter().map(|it| it.fault);
        let fatal = faults.find(pauses_log).filter(|_| path == ReadPath::LogBackup);
        fatal
            .map(|it| format!("TiKV may have paused the task on purpose under {}", it.name))
            .or_else(|| monitor.doubt_since(since_ns))
    }
}

/// A client for each path of a run.
struct PathReaders {
    clients: Vec<PathClient>,
    log: Option<log_backup::Prepared>,
    read: Operation,
    /// The paths that the build does not have.
    lacking: Vec<(String, PathReport)>,
    _running: watch::Sender<()>,
}

impl PathReaders {
    /// Creates the table, if the plan has one. This must precede its first write.
    async fn begin(session: &Session<'_>) -> Result<Option<Self>, RunError> {
        let Session { stage, progress, .. } = *session;
        let (plan, keys) = (stage.plan, stage.workload.keys());
        if plan.row_prefix().is_none() {
            return Ok(None);
        }
        plan.check_read_paths()?;
        let failed = |error: Error| RunError::Loading(format!("cannot use --read-paths: {error}"));
        let table = Table::of_rows(keys)
            .ok_or_else(|| failed(Error::unavailable("--prefix is not ASCII")))?;
        let running = watch::Sender::new(());
        let (mut cluster, new) =
            (Cluster::new(stage, &running).await.map_err(failed)?, table.clone());
        let uses_memory = plan.config.workload.read_paths.contains(&ReadPath::MemoryEngine);
        let created = spawn_blocking(move || {
            if uses_memory {
                cluster.split_after_tables()?;
            }
            let mut reader = Reader::create(&mut cluster, vec![new.clone()])?;
            // An attached cluster may be an embedded one, which has no coprocessor.
            reader.read(&mut cluster, (&new, Via::Scan), &Query::at(reader.filled_ts()))?;
            Ok(reader)
        });
        let created = created.await.map_err(Error::unavailable).flatten();
        if created.as_ref().is_err_and(|it| it.to_string().contains("Unimplemented")) {
            let why = "--read-paths needs real TiKV, and this cluster has no coprocessor";
            return Err(UnderTestError::Unsuited(why.into()).into());
        }
        let created = created.map_err(failed)?;

        let stores = support(&stage.cluster.builds());
        // Lookups are known to crash a store (`lookup-lock-panic`).
        let has_lookups = stores.has(Feature::IndexLookups) && plan.config.target.is_ours();
        let mut released: Vec<_> = plan.config.workload.read_paths.iter().copied().collect();
        released.retain(|it| lacking(*it, &stores).is_none());
        let (mut clients, mut absent, mut log) = (Vec::new(), Vec::new(), None);
        for (number, &path) in (0..).zip(&plan.config.workload.read_paths) {
            if let Some(feature) = lacking(path, &stores) {
                let versions = feature.first_versions().join(" or ");
                progress.line(&format!("not tested: {}, which needs TiKV {versions}", path.name()));
                absent.push((path.name().into(), PathReport::new(None, PathEnd::Needs(versions))));
                continue;
            }
            if let Some(why) = stage.cluster.lack_of_path(path, &released) {
                let end = PathEnd::Needs(format!("of another build ({why})"));
                absent.push((path.name().into(), PathReport::new(None, end)));
                continue;
            }
            let used = if path == ReadPath::MemoryEngine { ReadPath::Coprocessor } else { path };
            let fits = |via: &Via| via.path() == Some(used) && (has_lookups || *via != Via::Lookup);
            let (mut reader, mut progress) = (created.concurrent(), None);
            if path == ReadPath::LogBackup {
                let cluster = Cluster::new(stage, &running).await.map_err(failed)?;
                let task = log_backup::Prepared::new(session, cluster, &mut reader);
                progress = Some(log.insert(task.map_err(failed)?).progress());
            }
            clients.push(PathClient {
                cluster: Cluster::new(stage, &running).await.map_err(failed)?,
                recording: Arc::clone(session.recording),
                reader,
                table: table.clone(),
                vias: Via::ALL.iter().copied().filter(fits).collect(),
                rng: ChaCha8Rng::seed_from_u64(plan.config.seed ^ number),
                tally: Tally::new(path),
                last_ts: 0,
                log: progress,
                flushed_locks: Vec::new(),
                served: Vec::new(),
                was_unavailable: false,
                is_long_run: plan.config.time_ms > LONG_RUN_MS,
            });
        }
        if clients.is_empty() {
            return Err(
                UnderTestError::Unsuited("this build has none of --read-paths".into()).into()
            );
        }
        let steps = keys.iter().cloned().map(Step::Read).collect();
        let read = Transaction { mode: Mode::Optimistic, steps, ..Transaction::default() };
        Ok(Some(Self {
            clients,
            log,
            lacking: absent,
            _running: running,
            read: Operation::Transaction(Box::new(read)),
        }))
    }

    /// Reads until the clients stop. Returns `None` if a client panicked.
    async fn run(
        mut self,
        recording: &Arc<Recording>,
        stop: watch::Receiver<bool>,
    ) -> Option<Stopped> {
        let log = self.log.take().map(log_backup::Prepared::start);
        let threads = std::mem::take(&mut self.clients).into_iter().map(|mut it| {
            let (mut client, read, stop) = (recording.client(), self.read.clone(), stop.clone());
            let recording = Arc::clone(recording);
            spawn_blocking(move || {
                it.run(&mut client, &read, &stop, |tally| {
                    let events = || ReadPathsReport(report(std::slice::from_ref(tally))).events();
                    recording.previews.set(&Source::ReadPaths, events);
                });
                (it, client)
            })
        });
        let clients = try_join_all(threads).await.ok()?;
        Some(Stopped { readers: self, clients, log })
    }
}
