//! Gathers the evidence on the client under test: what it lacks, its exits, and its recovery.

use crate::{
    recording::previews::Source,
    stage::{COUNT_WITHIN, session::Session, transactional_options},
    workers::{RecoveryProbe, reading_again::read_again},
};
use client::{DirectTransactions, ProgramExit, RawKv};
use judge::checks::client::{ClientExit, ClientReport, Recovery};
use plan::config::value_name;
use std::{os::unix::process::ExitStatusExt, sync::Arc, time::Duration};

/// The time that a client gets to recover. Only a client that fails makes the run wait for it.
const PATIENCE_MIN: Duration = Duration::from_mins(1);
/// SIGHUP, SIGINT, SIGKILL and SIGTERM.
const OUTSIDE_SIGNALS: [i32; 4] = [1, 2, 9, 15];

impl Session<'_> {
    pub(super) fn warn_of_withheld(&self) {
        let withheld = self.workers.workload.withheld().join(", ");
        if !withheld.is_empty() {
            self.progress.line(&format!(
                "warning: not tested, because the client program does not declare it: {withheld}"
            ));
        }
    }

    /// Tests recovery and expiry. This follows the final reads, so its writes hide no lost write.
    pub(super) async fn probe_client(&self, is_healthy: bool) {
        if !self.stage.tests_client() {
            if is_healthy {
                self.workers.read_expired().await;
            }
            return;
        }
        self.recording.nemesis(ClientReport::invocation());
        let mut report = self.empty_report();
        if is_healthy {
            report.recovery = self.await_client().await;
            self.workers.read_expired().await;
        }
        report.lacking = self.workers.workload.withheld().iter().map(ToString::to_string).collect();
        self.workers.libraries.supervisors().for_each(client::Supervisor::kill_overdue);
        report.exits = self.client_exits();
        report.malformed =
            self.workers.libraries.supervisors().find_map(client::Supervisor::malformed);
        self.recording.nemesis(report.completion());
    }

    /// Shows `--fail-fast` the exits of a client program.
    pub(crate) fn preview_client_exits(&self) {
        self.recording.previews.set(&Source::Client, || {
            let mut report = self.empty_report();
            report.exits = self.client_exits();
            self.stage.tests_client().then(|| report.completion())
        });
    }

    fn empty_report(&self) -> ClientReport {
        let (config, mut report) = (&self.stage.plan.config.workload, ClientReport::default());
        report.client = match &config.client_command {
            Some(command) => format!("`{command}`"),
            None => value_name(&config.client),
        };
        report
    }

    async fn await_client(&self) -> Recovery {
        self.progress.phase("waiting for the client to serve", None);
        let (config, timeout) = (&self.stage.plan.config, self.stage.count_op_timeout());
        let control: Box<dyn RawKv> = if self.stage.workload.is_transactional() {
            let options = transactional_options(config, timeout);
            Box::new(DirectTransactions::new(self.stage.direct_library(), options, Arc::default()))
        } else {
            Box::new(self.stage.direct_library())
        };
        // An exponential backoff grows with the length of the outage.
        let patience = PATIENCE_MIN.max(Duration::from_millis(config.nemesis.pause_ms_max) * 2);
        let probe = RecoveryProbe::new(self.workers, &*control, timeout, patience);
        let recovery = probe.run(config.cluster.regions as usize).await;
        let (written, mut reader) = (probe.into_written_keys(), self.recording.client());
        read_again(&written, &*control, &mut reader, timeout, COUNT_WITHIN).await;
        recovery
    }

    /// Returns the unrequested exits by status.
    fn client_exits(&self) -> Vec<ClientExit> {
        let mut exits = Vec::new();
        for supervisor in self.workers.libraries.supervisors() {
            exits.extend(supervisor.exits());
        }
        exits.sort_by_key(|it| (it.status.map(ExitStatusExt::into_raw), it.at));
        let merged = |same: &[ProgramExit]| {
            let (ProgramExit { status, at, stderr, .. }, mut exit) =
                (&same[0], ClientExit::default());
            // Shells and Java exit with 128 plus the signal's number.
            let signal = status.and_then(|it| it.signal().or(it.code().map(|code| code - 128)));
            exit.killed = signal.is_some_and(|it| OUTSIDE_SIGNALS.contains(&it));
            exit.status = status.map_or("closed stdin or stdout".into(), |it| it.to_string());
            exit.count = same.iter().map(|it| it.count).sum();
            exit.at_ns = self.recording.clock().at_ns(*at);
            exit.stderr.clone_from(stderr);
            exit
        };
        exits.chunk_by(|one, other| one.status == other.status).map(merged).collect()
    }
}
