//! One run, from the plan to the history: start the target, load, let clients and nemesis work side
//! by side, heal, count the keys.
//!
//! In: a plan, the run's directory, and the listeners. Out: the history, and the target's own
//! troubles. In every case the target is terminated at the end, after paused stores have been
//! resumed. It knows no overall verdict, no report, no page and no flag.

mod aimed_lines;
pub mod audience;
#[path = "observers/change_feed.rs"]
mod change_feed;
pub mod clock;
#[path = "observers/cluster_samples.rs"]
mod cluster_samples;
pub mod consent;
mod counting;
pub mod course;
mod crash_risk;
mod error;
mod event_lines;
mod fail_fast;
#[cfg(test)]
mod fixtures;
mod gc;
mod injection;
#[path = "observers/inspection.rs"]
mod inspection;
#[path = "kinds/interleaving.rs"]
mod interleaving;
pub mod interrupt;
mod known_crashes;
mod leaders;
pub mod listener;
mod liveness;
pub mod measurement;
mod mvcc_dump;
pub mod open_files;
pub mod pace;
#[path = "observers/path_readers/mod.rs"]
mod path_readers;
mod program_transactions;
#[path = "kinds/raft_faults/mod.rs"]
mod raft_faults;
mod reading_again;
pub mod recording;
mod recording_cost;
mod replica_comparison;
pub mod scenario;
mod service_meter;
pub mod simulate;
pub mod stage;
mod table_rows;
#[path = "observers/timestamps.rs"]
mod timestamps;
mod transaction_features;
mod victims;
mod watcher;
mod workers;

pub use error::RunError;

use crate::{
    audience::Audience,
    course::Course,
    interrupt::{Interrupt, Urgency},
    pace::Free,
    stage::Stage,
};
use futures::{FutureExt, future::BoxFuture};
use histories::{Header, jsonl::Text};
use plan::{Plan, key_range::CountedRange};
use run_directory::{RunDirectory, write_whole};
use std::sync::Arc;
use targets::under_test::UnderTest;
use terminal::progress::Progress;
use workload::Workload;

/// Idle clients wait this much longer than the longest pause: for a new leader, and for their turn.
pub const IDLE_BEYOND_PAUSE_MS: u64 = 6_000;

/// Size in MiB at which a history segment is compressed and the next begun, unless the user sets
/// it.
pub const HISTORY_SEGMENT_MIB: u64 = 256;

/// The purpose of a run.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Purpose {
    /// Clients and faults side by side, then a verdict.
    Test,
    /// Measures the throughput that recording costs.
    RecordingCost,
}

/// Settings of a run that are not in its plan.
#[derive(Debug, Clone, Copy, Default)]
pub struct RunSettings {
    /// Ends the run as soon as a violation is seen.
    pub fail_fast: bool,
    /// Size in bytes at which a history segment is compressed and the next begun.
    pub history_segment_bytes: Option<u64>,
    /// Values of the plan that the user left open and the target's measured pace may change.
    pub free: Free,
}

/// A run to be carried out.
#[derive(Clone, Copy)]
pub struct Run<'a> {
    /// The plan, which determines the run.
    pub plan: &'a Plan,
    /// The directory of the run's files, which already holds the plan.
    pub directory: &'a RunDirectory,
    /// The settings of the run.
    pub options: RunSettings,
    /// Shows the progress.
    pub progress: &'a Progress,
    /// Supplies the listeners.
    pub audience: &'a dyn Audience,
}

impl Run<'_> {
    /// Carries the plan out. Returns the target's own troubles, in sentences.
    pub fn carry_out(&self, purpose: Purpose) -> BoxFuture<'_, Result<Vec<String>, RunError>> {
        async move {
            let interrupt = Interrupt::listen().map_err(RunError::System)?;
            self.carry_out_until(purpose, &interrupt).await
        }
        .boxed()
    }

    /// Like [`Self::carry_out`], for a caller that listens for signals already. A listener of the
    /// run's own would miss a signal that came before it.
    pub fn carry_out_until<'a>(
        &'a self,
        purpose: Purpose,
        interrupt: &'a Interrupt,
    ) -> BoxFuture<'a, Result<Vec<String>, RunError>> {
        async move {
            let target = self.start(self.directory, interrupt).await?;
            let result = self.carry_out_on(&target, purpose, interrupt).await;
            self.progress.phase(self.plan.config.target.ending(), None);
            target.terminate().await;
            result
        }
        .boxed()
    }

    /// Starts the target with its files in a directory, or finds it.
    #[expect(clippy::disallowed_methods, reason = "only real runs do this")]
    pub fn start<'a>(
        &'a self,
        directory: &'a RunDirectory,
        interrupt: &'a Interrupt,
    ) -> BoxFuture<'a, Result<Arc<UnderTest>, RunError>> {
        async move {
            let range = Workload::of_plan(self.plan).range();
            self.progress.phase(self.plan.config.target.beginning(), None);
            let started = self.plan.started();
            let mut target = tokio::select! {
                target = UnderTest::start(&started, directory, range) => target?,
                () = interrupt.at_least(Urgency::Early) => return Err(RunError::Interrupted),
            };
            if !self.plan.is_destructive() {
                target.change_keys_only()?;
            }
            Ok(Arc::new(target))
        }
        .boxed()
    }

    /// Carries the plan out on a target that was started, and leaves it running.
    #[expect(clippy::disallowed_methods, reason = "only real runs do this")]
    pub fn carry_out_on<'a>(
        &'a self,
        target: &'a Arc<UnderTest>,
        purpose: Purpose,
        interrupt: &'a Interrupt,
    ) -> BoxFuture<'a, Result<Vec<String>, RunError>> {
        async move {
            let Self { plan, directory, options, progress, audience } = *self;
            let workload = Workload::of_plan(plan);
            let workload = workload.on(&plan.config.target);
            let staged = async {
                target.require_failpoints(plan).await?;
                known_crashes::require_safe(plan, target, progress).await?;
                if let Some(lie) = plan.config.workload.lie {
                    target.begin_lies(lie, plan.config.seed).await?;
                }
                let paced = tokio::select! {
                    paced = pace::paced(plan, options.free, target, progress) => paced?,
                    () = interrupt.at_least(Urgency::Early) => return Err(RunError::Interrupted),
                };
                if let Some(paced) = &paced {
                    write_whole(&directory.plan(), &paced.to_json()?)?;
                }
                let plan = paced.as_ref().unwrap_or(plan);
                let stage = Stage {
                    plan,
                    plan_hash: &plan::hash(&plan.to_json()?),
                    workload,
                    cluster: Arc::clone(target),
                };
                let course = Course { stage, run: directory, progress, options, audience };
                course.perform(purpose, interrupt).await
            };
            let result = tokio::select! {
                result = staged => result,
                () = interrupt.at_least(Urgency::Now) => Err(RunError::Interrupted),
            };
            // Processes that ended earlier are in the history.
            let mut troubles: Vec<String> =
                target.newly_ended().iter().map(ToString::to_string).collect();
            troubles.extend(result?);
            Ok(troubles)
        }
        .boxed()
    }
}

/// The header of a plan's history, for any target.
pub fn header(plan: &Plan, plan_hash: &str, target: &str, range: &CountedRange) -> Header {
    let config = &plan.config;
    let faults = match &plan.scenario {
        Some(scenario) => serde_json::json!([scenario.name]),
        // An edited plan may have no faults left.
        None if plan.schedule.is_empty() && !plan.loses_store() => serde_json::json!([]),
        None => serde_json::json!(config.nemesis.faults),
    };
    let value = serde_json::json!({
        "target": target,
        "client": config.workload.client,
        "atomic": config.workload.atomic,
        "workload": config.workload.name,
        "concurrency": config.workload.concurrency,
        "op-timeout-ms": config.workload.op_timeout_ms,
        "nemesis": faults,
        "keys": config.workload.keys,
        "seed": config.seed,
        "plan-hash": plan_hash,
        "tool-version": env!("CARGO_PKG_VERSION"),
        "planned": plan.planned(),
    });
    let splits = match config.cluster.regions {
        0 | 1 => Vec::new(),
        regions => Workload::of_plan(plan).split_keys(regions),
    };
    let mut fields = match value {
        serde_json::Value::Object(fields) => fields,
        _ => serde_json::Map::new(),
    };
    if plan.interleave.is_some() {
        // Episodes have their own keys, clients and final reads.
        for name in ["workload", "concurrency", "op-timeout-ms", "keys", "atomic"] {
            fields.shift_remove(name);
        }
        fields.insert(judge::interleavings::HEADER_FIELD.into(), true.into());
    } else if config.workload.name.is_transactional() {
        fields.insert("transactions".into(), serde_json::json!(config.workload.transactions));
    } else {
        fields.insert("key-count".into(), serde_json::json!(range));
    }
    // An episode's subscriptions are checked with its trace.
    if plan.change_feed && plan.interleave.is_none() {
        fields.insert(judge::observers::CHANGE_FEED.into(), true.into());
    }
    if plan.raft_faults.is_some() {
        fields.insert(judge::observers::RAFT_FAULTS.into(), true.into());
    }
    if plan.row_prefix().is_some() {
        fields.insert(judge::observers::READ_PATHS.into(), true.into());
    }
    if plan.checks_liveness() {
        fields.insert("liveness".into(), true.into());
    }
    if inspection::compares_replicas(plan) {
        fields.insert("replica-comparison".into(), true.into());
    }
    if let Some(tolerated_ppm) = plan.exceeded_drift_ppm() {
        fields.insert(judge::clock_drift::HEADER_FIELD.into(), tolerated_ppm.into());
    }
    if !splits.is_empty() {
        let splits: Vec<Text> = splits.into_iter().map(Text).collect();
        fields.insert("split-at".into(), serde_json::json!(splits));
    }
    if let Some(scenario) = &plan.scenario {
        fields.insert("scenario".into(), serde_json::json!(scenario));
    }
    Header { fields }
}
