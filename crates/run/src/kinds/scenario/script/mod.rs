//! The steps of a scenario's script: pause and resume stores, change the number of replicas,
//! measure, count, wait.
//!
//! In: a target with clients at work on it. Out: events of the history, and a line for each step.
//! Every wait is bounded and ends when the run is to end. Faults in force are recorded and healed
//! at the end. If the script is dropped instead (a second Ctrl-C, a panic), it resumes the stores
//! and resets the number of replicas at once.

mod faults;
mod healing;

use super::throughput::ThroughputProbe;
use crate::{recording::Recording, workers::counting};
use client::RawKv;
use evidence::records::key_counts::KeyCounts;
use histories::{
    FaultEvent, FaultStep, What,
    fault::field::{self, WindowNs},
};
use nemesis::{Cluster, Observer, Region, SharedState, Store, TargetError, awake::Instant};
use parking_lot::{Mutex, MutexGuard};
use plan::{kind::scenario::ScenarioConfig, workload::key_range::CountedRange};
use std::{collections::BTreeMap, sync::Arc, time::Duration};
use targets::{observe::observed_cluster::ObservedCluster, under_test::UnderTest};
use text::progress::Progress;
use tokio::sync::watch;

/// The time between two questions to PD.
const POLL: Duration = Duration::from_millis(100);

/// The parts of a script.
pub struct ScriptParts {
    /// The cluster.
    pub target: Arc<UnderTest>,
    /// The history, and the display of faults in force.
    pub(crate) observer: Arc<dyn Observer>,
    /// The clients' counters and clock.
    pub(crate) recording: Arc<Recording>,
    /// The output for the steps.
    pub(crate) progress: Progress,
    /// Turns true when the run is to end.
    pub(crate) stop_signal: watch::Receiver<bool>,
    /// The range of keys to count.
    pub range: CountedRange,
    /// The client that counts.
    pub(crate) counter: Arc<dyn RawKv>,
    /// The deadline of one page of a count.
    pub(crate) op_timeout: Duration,
}

/// A cluster with clients at work, on which a script plays.
pub struct Script {
    /// The scenario to play.
    pub config: ScenarioConfig,
    /// The parts of the script.
    pub(crate) parts: ScriptParts,
    /// The nemesis's record of all that is to be healed.
    faults: SharedState,
    changes: Mutex<Records>,
}

#[derive(Default)]
struct Records {
    steps: u32,
    /// True once the extra key was put and counted.
    counted: bool,
    /// Begin and end of each window of measured load, in nanoseconds since the run's start.
    windows: BTreeMap<String, WindowNs>,
}

/// The reason why a script ended before its last step.
#[derive(Debug)]
pub enum ScriptEnd {
    /// The run ended.
    CutShort,
    /// A step failed, for this reason.
    Failed(String),
}

impl From<TargetError> for ScriptEnd {
    fn from(error: TargetError) -> Self {
        Self::Failed(error.to_string())
    }
}

impl Script {
    /// A script before its first step.
    pub fn new(config: ScenarioConfig, parts: ScriptParts) -> Self {
        let faults = SharedState::on(
            parts.target.clone(),
            parts.observer.clone(),
            parts.stop_signal.clone(),
        );
        Self { config, parts, faults, changes: Mutex::default() }
    }

    /// Prints the next step.
    pub fn step(&self, what: impl std::fmt::Display) {
        let mut changes = self.changes();
        changes.steps += 1;
        let line = format!("step {}  {what}", changes.steps);
        drop(changes);
        self.parts.progress.result_line(&line);
    }

    /// Prints an observation.
    pub(crate) fn print(&self, what: impl std::fmt::Display) {
        self.parts.progress.result_line(&format!("        {what}"));
    }

    /// The time that the cluster may take for a step.
    pub(crate) fn step_timeout(&self) -> Duration {
        Duration::from_millis(self.config.patience_ms)
    }

    /// Awaits `something` unless the run is to end first.
    #[expect(clippy::disallowed_methods, reason = "scenarios are not simulated")]
    pub(crate) async fn unless_over<T>(
        &self,
        something: impl Future<Output = T>,
    ) -> Result<T, ScriptEnd> {
        let mut stop_signal = self.parts.stop_signal.clone();
        tokio::select! {
            done = something => Ok(done),
            _ = stop_signal.wait_for(|stop_signal| *stop_signal) => Err(ScriptEnd::CutShort),
        }
    }

    /// The stores, and the regions that hold the workload's keys.
    pub(crate) async fn look(&self) -> Result<(Vec<Store>, Vec<Region>), ScriptEnd> {
        let stores = self.parts.target.stores().await?;
        Ok((stores, self.parts.target.regions().await?))
    }

    /// Waits until the tester has run for `length`, so that a suspension uses up no measurement.
    async fn observe_for(&self, length: Duration) -> Result<(), ScriptEnd> {
        let end = Instant::now() + length;
        while Instant::now() < end {
            self.unless_over(tokio::time::sleep(end - Instant::now())).await?;
        }
        Ok(())
    }

    /// Measures the load for one window. Returns successful operations per second.
    pub(crate) async fn measure(&self, window: &str) -> Result<f64, ScriptEnd> {
        let (begin_ns, before) = (self.parts.recording.now_ns(), self.parts.recording.succeeded());
        let begun = Instant::now();
        self.observe_for(Duration::from_millis(self.config.window_ms)).await?;
        let succeeded = self.parts.recording.succeeded() - before;
        let measured = WindowNs(begin_ns, self.parts.recording.now_ns());
        self.changes().windows.insert(window.to_owned(), measured);
        Ok(succeeded as f64 / begun.elapsed().as_secs_f64())
    }

    /// Measures the load before any fault, as a step of its own.
    pub(crate) async fn measure_before(&self) -> Result<f64, ScriptEnd> {
        let seconds = self.config.window_ms as f64 / 1000.0;
        self.step(format_args!("measure baseline throughput for {seconds:.0} s without faults"));
        let before = self.measure("before").await?;
        self.print(format_args!("{before:.0} successful ops/s"));
        Ok(before)
    }

    /// Watches the clients for `length` without a fault. Returns the longest time without a
    /// success.
    pub(crate) async fn watch_quiet(&self, length: Duration) -> Result<Duration, ScriptEnd> {
        let (recording, observer) = (&self.parts.recording, &self.parts.observer);
        let (begin_ns, probe) =
            (recording.now_ns(), ThroughputProbe::measure(Arc::clone(recording)));
        self.observe_for(length).await?;
        let window = WindowNs(begin_ns, recording.now_ns());
        let quiet = FaultEvent::new(FaultStep::Quiet).with(field::WINDOW_NS, window);
        for event in quiet.pair() {
            observer.record(event);
        }
        Ok(probe.beat().gap)
    }

    /// Waits until every store is up and every region has its replicas, caught up. Returns the time
    /// it took.
    pub(crate) async fn await_healthy(&self) -> Result<Duration, ScriptEnd> {
        let begun = Instant::now();
        let whole = self.unless_over(self.parts.target.await_healthy(self.step_timeout())).await?;
        whole.map_err(|failure| ScriptEnd::Failed(failure.to_string()))?;
        Ok(begun.elapsed())
    }

    /// Counts the keys, puts one more and counts again.
    pub async fn count(&self) -> Result<KeyCounts, ScriptEnd> {
        let ScriptParts { range, counter, op_timeout, recording, .. } = &self.parts;
        let mut client = recording.client();
        // Enough for an election; the stores should not stay paused for longer than it needs.
        let counting = counting::count(
            range,
            counter.as_ref(),
            &mut client,
            *op_timeout,
            self.step_timeout() / 2,
        );
        let counts = self.unless_over(counting).await?;
        self.changes().counted = counts.after.is_some();
        Ok(counts)
    }

    /// Returns true once the extra key was put and counted.
    pub fn counted(&self) -> bool {
        self.changes().counted
    }

    fn begin(&self, fault: u32, step: FaultEvent) -> u64 {
        let step = step
            .with(field::FAULT, u64::from(fault))
            .with(field::NAME, self.config.name.name().to_owned());
        let is_new = matches!(step.step, FaultStep::Pause | FaultStep::MaxReplicas);
        let at_ns = self.parts.observer.record(What::FaultInvoke(step));
        // The observations that follow belong to a fault already in force.
        if is_new {
            self.parts.observer.in_force(&[self.config.name.name()]);
        }
        at_ns
    }

    fn complete(&self, fault: u32, step: FaultEvent) {
        let step = step.with(field::FAULT, u64::from(fault));
        self.parts.observer.record(What::FaultComplete(step));
    }

    fn changes(&self) -> MutexGuard<'_, Records> {
        self.changes.lock()
    }
}

/// Returns a store's name, address and process, for the line of a step.
pub fn described(store: &Store) -> String {
    format!("store-{} at {}, process {}", store.id, store.address, pid(store))
}

/// Returns a store's PID, for the line of a step.
pub fn pid(store: &Store) -> String {
    store.pid.map_or_else(|| "(unknown)".into(), |pid| pid.to_string())
}
