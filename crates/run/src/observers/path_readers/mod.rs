//! Clients that read through other paths while the workload writes a table.
//!
//! Each read is a read-only transaction of the history, so the checker treats it like any other.
//! What a history cannot express, such as a wrong checksum, goes into the final report.

mod client;
mod servers;

use self::{client::PathClient, servers::Cluster};
use super::{Client, Observer};
use crate::{RunError, recording::Recording, session::Session, transaction_features::support};
use futures::{FutureExt, TryFutureExt};
use histories::{ClientId, Mode, Operation, Step, Transaction};
use judge::observers::{ObserverFinding, ObserverFindingKind, ObserverReport, READ_PATHS};
use plan::read_paths::lacking;
use rand::SeedableRng;
use rand_chacha::ChaCha8Rng;
use read_paths::{Error, Query, ReadPath, Reader, Table, Via};
use script::Feature;
use std::sync::Arc;
use targets::UnderTestError;
use tokio::{sync::watch, task::spawn_blocking};

pub(super) struct ReadPaths<'a>(pub &'a Session<'a>);

impl<'a> Observer<'a> for ReadPaths<'a> {
    fn client(&self, stop: watch::Receiver<bool>) -> super::Step<'a, Option<Client<'a>>> {
        let recording = self.0.recording;
        PathReaders::begin(self.0).map_ok(|it| Some(it?.run(recording, stop).boxed())).boxed()
    }
}

/// A client for each path of a run.
struct PathReaders {
    clients: Vec<PathClient>,
    read: Operation,
    _running: watch::Sender<()>,
}

/// What one client did.
struct Tally {
    path: ReadPath,
    client: ClientId,
    reads: u64,
    first_flaw: Option<String>,
    last_error: Option<String>,
    unclosed: Option<Error>,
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
        let uses_memory = plan.read_paths.contains(&ReadPath::MemoryEngine);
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
        let mut clients = Vec::new();
        for (number, &path) in (0..).zip(&plan.read_paths) {
            if let Some(feature) = lacking(path, &stores) {
                let versions = feature.first_versions().join(" or ");
                progress.line(&format!("not tested: {}, which needs TiKV {versions}", path.name()));
                continue;
            }
            let used = if path == ReadPath::MemoryEngine { ReadPath::Coprocessor } else { path };
            let fits = |via: &Via| via.path() == Some(used) && (has_lookups || *via != Via::Lookup);
            clients.push(PathClient {
                cluster: Cluster::new(stage, &running).await.map_err(failed)?,
                reader: created.concurrent(),
                table: table.clone(),
                vias: Via::ALL.iter().copied().filter(fits).collect(),
                rng: ChaCha8Rng::seed_from_u64(plan.config.seed ^ number),
                tally: Tally::new(path),
                last_ts: 0,
            });
        }
        if clients.is_empty() {
            return Err(
                UnderTestError::Unsuited("this build has none of --read-paths".into()).into()
            );
        }
        let steps = keys.iter().cloned().map(Step::Read).collect();
        let read = Transaction { mode: Mode::Optimistic, steps, ..Transaction::default() };
        Ok(Some(Self { clients, _running: running, read: Operation::Transaction(Box::new(read)) }))
    }

    /// Reads until the clients stop, and records the report. Returns what could not be undone.
    async fn run(self, recording: &Arc<Recording>, stop: watch::Receiver<bool>) -> Vec<String> {
        let threads = self.clients.into_iter().map(|it| {
            let (client, read, stop) = (recording.client(), self.read.clone(), stop.clone());
            spawn_blocking(move || it.run(client, &read, &stop))
        });
        // Without the report, the run is unknown.
        let Ok(tallies) = futures::future::try_join_all(threads).await else { return Vec::new() };
        recording.nemesis_all(report(&tallies).events(READ_PATHS));
        let unclosed =
            |it: Tally| Some(format!("cannot stop {}: {}", it.path.name(), it.unclosed?));
        tallies.into_iter().filter_map(unclosed).collect()
    }
}

impl Tally {
    fn new(path: ReadPath) -> Self {
        Self { path, client: 0, reads: 0, first_flaw: None, last_error: None, unclosed: None }
    }

    /// Under faults a store may reject anything, so only wrong data is a finding.
    fn failed(&mut self, what: &str, error: &Error) {
        if matches!(error, Error::Wrong(_)) {
            self.first_flaw
                .get_or_insert(format!("in a {what} by client {}, {error}", self.client));
        }
        self.last_error = Some(error.to_string());
    }
}

fn report(tallies: &[Tally]) -> ObserverReport {
    let (mut report, mut clients) = (ObserverReport::default(), Vec::new());
    for Tally { path, client, reads, first_flaw, last_error, .. } in tallies {
        let path = path.name();
        report.counts.insert(path.into(), *reads);
        clients.push(format!("client {client} used {path}"));
        report.findings.extend(first_flaw.clone().map(|flaw| {
            let name = format!("wrong rows from {path}");
            ObserverFinding::new(ObserverFindingKind::Violation, &name, flaw, Vec::new())
        }));
        if *reads == 0 {
            let why =
                last_error.as_ref().map(|it| format!(" (last error: {it})")).unwrap_or_default();
            report.vacuous = Some(format!("--read-paths {path} served no read{why}"));
        }
    }
    let context = ObserverFindingKind::Context;
    report.findings.push(ObserverFinding::new(
        context,
        "read paths",
        clients.join(", "),
        Vec::new(),
    ));
    report
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_wrong_data_is_a_violation_and_every_path_must_have_served() {
        for (reads, error, expected) in [
            (1, Error::Rejected("busy".into()), (false, false)),
            (1, Error::Wrong("a row is repeated".into()), (true, false)),
            (0, Error::unavailable("no response"), (false, true)),
        ] {
            let mut tally = Tally { reads, ..Tally::new(ReadPath::Backup) };
            tally.failed("backup", &error);
            let report = report(&[tally, Tally { reads: 5, ..Tally::new(ReadPath::Coprocessor) }]);
            let is_violated =
                report.findings.iter().any(|it| it.kind == ObserverFindingKind::Violation);
            assert_eq!((is_violated, report.vacuous.is_some()), expected, "{error}");
        }
    }
}
