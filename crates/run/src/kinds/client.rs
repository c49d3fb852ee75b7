//! Gathers the evidence on the plan's client: what it lacks, its exits, and its progress.

use crate::{
    observers::liveness::{Monitor, with_starvation},
    recording::previews::Source,
    stage::{COUNT_WITHIN, session::Session, transactional_options},
    workers::{RecoveryProbe, Trials, reading_again::read_again},
};
use client::{DirectTransactions, ProgramExit, RawKv, Supervisor};
use evidence::{
    Record,
    records::client::{ClientExit, ClientReport, Recovery},
};
use findings::progress::{Attempts, Progress};
use histories::Key;
use liveness::FailureStreak;
use plan::config::{ClientName, value_name};
use std::{collections::BTreeSet, os::unix::process::ExitStatusExt, sync::Arc, time::Duration};
use targets::under_test::UnderTest;

/// The time that a client gets to recover. Only a client that fails makes the run wait for it.
const PATIENCE_MIN: Duration = Duration::from_mins(1);
/// The time that a process gets to respond if its kind of request mostly timed out.
const CONFIRMED_WITHIN: Duration = Duration::from_secs(20);
/// SIGHUP, SIGINT, SIGKILL and SIGTERM.
const OUTSIDE_SIGNALS: [i32; 4] = [1, 2, 9, 15];

impl Session<'_> {
    /// Warns of what the client lacks, and has it watched for a missed failover.
    pub(super) fn watch_client(&self, monitor: Option<&Monitor<'_, UnderTest>>) {
        let withheld = self.workers.workload.withheld().join(", ");
        if !withheld.is_empty() {
            self.progress.line(&format!(
                "warning: not tested, because the client program does not declare it: {withheld}"
            ));
        }
        // The failover of the direct client is that of the test writes.
        if let Some(monitor) = monitor
            && self.stage.tests_client()
        {
            self.workers.tally.keep_streaks(monitor.failover_bound());
        }
    }

    /// Tests progress and expiry. This follows the final reads, so its writes hide no lost write.
    /// `load` is the trial of a load that failed.
    pub(super) async fn probe_client(
        &self,
        is_healthy: bool,
        load: Option<Attempts>,
        monitor: Option<&Monitor<'_, UnderTest>>,
    ) {
        let is_tested = self.stage.tests_client();
        let has_suspects = !self.workers.tally.suspects().is_empty();
        if !is_tested && (!has_suspects || !is_healthy || self.is_hurried()) {
            if is_healthy {
                self.workers.read_expired().await;
            }
            return;
        }
        self.recording.nemesis(ClientReport::invocation());
        let mut report = self.empty_report();
        report.requests.extend(load);
        report.streaks = monitor.map_or_default(|monitor| self.streaks(monitor));
        if !is_tested {
            report.recovery = Recovery::OwnClient;
        }
        if is_healthy {
            let calm = monitor.map_or_default(|monitor| self.failures_without_faults(monitor));
            self.await_client(&mut report).await;
            report.requests.extend(calm);
        }
        report.lacking = self.workers.workload.withheld().iter().map(ToString::to_string).collect();
        self.workers.libraries.supervisors().for_each(Supervisor::kill_overdue);
        report.exits = self.client_exits();
        report.malformed = self.workers.libraries.supervisors().find_map(Supervisor::malformed);
        self.recording.nemesis(report.completion());
    }

    /// Repeats the write of a key that was not loaded. Returns the trial if it blames the client.
    pub(super) async fn try_load(&self, key: &Key) -> Option<Attempts> {
        let control = self.control()?;
        let mut trials = Trials::new(self.workers, Some(&*control));
        let (trial, starvation) = with_starvation(self.recording, trials.of_load(key)).await;
        let mut supervisors = self.workers.libraries.supervisors();
        let has_broken =
            supervisors.any(|own| !own.exits().is_empty() || own.malformed().is_some());
        (has_broken || trial.progress() == Progress::ClientFails)
            .then(|| doubted(trial, starvation.as_deref()))
    }

    /// Shows `--fail-fast` the exits of a client program.
    pub(crate) fn preview_client_exits(&self) {
        self.recording.previews.set(&Source::Client, || {
            let mut report = self.empty_report();
            report.exits = self.client_exits();
            self.stage.tests_client().then(|| report.completion())
        });
    }

    /// The name of the plan's client, unless it is the tester's own.
    pub(super) fn tested_client(&self) -> Option<String> {
        let config = &self.stage.plan.config.workload;
        match &config.client_command {
            Some(command) => Some(format!("`{command}`")),
            None => (config.client != ClientName::Direct).then(|| value_name(&config.client)),
        }
    }

    fn empty_report(&self) -> ClientReport {
        ClientReport { client: self.tested_client().unwrap_or_default(), ..ClientReport::default() }
    }

    /// Connects the tester's own client, unless that is the plan's.
    fn control(&self) -> Option<Box<dyn RawKv>> {
        if !self.stage.tests_client() {
            return None;
        }
        let direct = self.stage.direct_library();
        if !self.stage.workload.is_transactional() {
            return Some(Box::new(direct));
        }
        let options = transactional_options(&self.stage.plan.config, self.stage.count_op_timeout());
        Some(Box::new(DirectTransactions::new(direct, options, Arc::default())))
    }

    async fn await_client(&self, report: &mut ClientReport) {
        self.progress.phase("waiting for the client to serve", None);
        let config = &self.stage.plan.config;
        let timeout = self.stage.count_op_timeout();
        // An exponential backoff grows with the length of the outage.
        let patience = PATIENCE_MIN.max(Duration::from_millis(config.nemesis.pause_ms_max) * 2);
        let control = self.control();
        let control = control.as_deref();
        let probe = control.map(|own| RecoveryProbe::new(self.workers, own, timeout, patience));
        let mut written = BTreeSet::new();
        if let Some(probe) = &probe {
            report.recovery = probe.await_recovery(config.cluster.regions as usize).await;
            written = probe.written_keys();
        }
        let is_settled =
            matches!(report.recovery, Recovery::Failing { .. } | Recovery::ClusterDown);
        if !is_settled && !self.is_hurried() {
            let workers = self.stage.workers_for_trials(self.workers);
            let mut trials = Trials::new(&workers, control);
            let (all, starvation) = with_starvation(self.recording, trials.of_suspects()).await;
            report.requests.extend(all.into_iter().map(|own| doubted(own, starvation.as_deref())));
            written.append(&mut trials.written);
        }
        let reader = control.unwrap_or(&*self.workers.libraries.busy);
        let written = Vec::from_iter(written);
        read_again(&written, reader, &mut self.recording.client(), timeout, COUNT_WITHIN).await;
        self.workers.read_expired().await;

        let mut failing: Vec<&Attempts> = report.requests.iter().collect();
        failing.retain(|own| own.progress() == Progress::ClientFails);
        let is_blamed = failing.iter().any(|own| own.doubt.is_none());
        // Only a starved machine excuses these timeouts, and a shorter wait rules that out.
        let patience = if failing.is_empty() { patience } else { CONFIRMED_WITHIN };
        if let Some(probe) = &probe
            && !is_settled
            && !is_blamed
            && let Some(unfinished) = probe.await_overdue(patience).await
        {
            report.recovery = unfinished;
        }
    }

    /// The raw requests that mostly failed in a workload without faults, which nothing explains even
    /// if they succeed afterwards.
    fn failures_without_faults(&self, monitor: &Monitor<'_, UnderTest>) -> Vec<Attempts> {
        let plan = self.stage.plan;
        // Failpoints and the kinds of run with a flag disturb a cluster without the nemesis.
        let is_disturbed = monitor.has_seen_faults()
            || plan.traits().flag.is_some()
            || !plan.config.target.failpoints().is_empty();
        if is_disturbed || self.stage.workload.is_transactional() {
            return Vec::new();
        }
        let starvation = monitor.starvation_during(0, u64::MAX);
        let suspects = self.workers.tally.suspects().into_iter();
        suspects.map(|(_, attempts)| doubted(attempts, starvation.as_deref())).collect()
    }

    fn streaks(&self, monitor: &Monitor<'_, UnderTest>) -> Vec<FailureStreak> {
        let mut all = Vec::new();
        for mut streak in self.workers.tally.take_streaks() {
            if let (true, [first_ns, .., last_ns]) =
                (streak.timed_out, &streak.failures.sent_ns[..])
            {
                streak.failures.doubt = monitor.starvation_during(*first_ns, *last_ns);
            }
            all.push(streak.failures);
        }
        all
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

/// A starved machine can explain a timeout, but not an error that came at once.
fn doubted(mut attempts: Attempts, starvation: Option<&str>) -> Attempts {
    if attempts.timed_out {
        attempts.doubt = starvation.map(str::to_owned);
    }
    attempts
}
