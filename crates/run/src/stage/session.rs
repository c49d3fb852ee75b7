//! A real run whose recording has begun: what its driver and its observers work with.

use crate::{
    RunError,
    interrupt::Interrupt,
    recording::{Recording, audience::Audience},
    stage::Stage,
    workers::Workers,
};
use histories::Recorder;
use parking_lot::Mutex;
use plan::Plan;
use run_directory::{RunDirectory, write_whole};
use std::{
    sync::{
        Arc,
        atomic::{AtomicBool, Ordering},
    },
    time::Duration,
};
use targets::under_test::UnderTest;
use text::progress::Progress;

const HURRIED_PATIENCE: Duration = Duration::from_secs(5);

pub(crate) struct Session<'a> {
    pub stage: &'a Stage<'a, UnderTest>,
    pub run: &'a RunDirectory,
    pub progress: &'a Progress,
    pub audience: &'a dyn Audience,
    pub interrupt: &'a Interrupt,
    pub workers: &'a Workers,
    pub recording: &'a Arc<Recording>,
    pub recorder: &'a Recorder,
    /// The active faults, for the progress.
    pub in_force: Arc<Mutex<Vec<String>>>,
    /// True once `--fail-fast` has found a failure.
    pub has_failed: AtomicBool,
    /// The store whose lock manager has hung.
    pub hung: tokio::sync::watch::Sender<Option<u64>>,
}

impl Session<'_> {
    /// Returns true if waiting out further bounds is pointless, and could cost a search minutes:
    /// a store hangs, or `--fail-fast` has ended a round, a brief run or a run with a crashed server.
    pub fn is_hurried(&self) -> bool {
        if self.hung.borrow().is_some() {
            return true;
        }
        let plan = self.stage.plan;
        self.has_failed.load(Ordering::Relaxed)
            && (plan.is_round() || plan.execution.is_brief || self.has_crashed_server())
    }

    /// Returns true if a server has exited and stays down. A store that TiKV's consistency check has
    /// ended is worth waiting for, because only the comparison of replicas shows its wrong data.
    pub fn has_crashed_server(&self) -> bool {
        let cluster = &self.stage.cluster;
        !cluster.lost_processes().is_empty() && cluster.diverged_stores().is_empty()
    }

    /// Waits until the lock manager of a store has hung, and returns the store.
    pub async fn hung_store(&self) -> u64 {
        let mut hung = self.hung.subscribe();
        loop {
            if let Some(store) = *hung.borrow_and_update() {
                return store;
            }
            hung.changed().await.expect("the session holds the sender");
        }
    }

    /// The time for which a step after the faults waits for servers that do not respond.
    pub fn patience(&self, usual: Duration) -> Duration {
        if self.is_hurried() { usual.min(HURRIED_PATIENCE) } else { usual }
    }

    /// Prints a line with the time on the history's clock.
    pub fn announce(&self, line: &str) {
        self.progress.line(&format!("{:.1} s  {line}", self.recording.now_ns() as f64 / 1e9));
    }
}

/// Writes the plan that repeats a finding. A failure is only printed.
pub(crate) fn save_finding(run: &RunDirectory, number: u32, plan: &Plan) {
    let json = plan.to_json().map_err(RunError::from);
    text::complain(json.and_then(|it| Ok(write_whole(&run.episode(number), &it)?)));
}
