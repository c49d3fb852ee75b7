//! Runs a plan in virtual time, in one thread, with every delay and loss from the seed. The
//! ordinary clients, workload, nemesis and recorder work against a simulated cluster.
//!
//! In: a plan. Out: an ordinary history. The same plan and the same binary give the same history,
//! byte for byte, on any machine. It runs at the processor's speed: a second of the plan takes a
//! few milliseconds.

mod disturbances;
mod fail_fast;
mod recovery;
mod runner;
mod target;
mod wire;

use crate::{
    RunError,
    interrupt::{Interrupt, Urgency},
    stage::Stage,
};
use cluster::simulation::{Simulation, SimulationConfig, truth::Misbehaviour};
use plan::Plan;
use run_directory::RunDirectory;
use runner::SimulatedRun;
use std::{sync::Arc, task::Poll};
use target::SimulatedTarget;
use workload::Workload;

/// Applied entries kept in a log: fewer than in real stores, so that snapshots are needed.
const LOG_ENTRIES_KEPT: u64 = 64;

/// Runs a plan in virtual time and writes its history, and samples of the cluster. Returns
/// the failures of healing, in sentences.
pub(crate) fn record(
    plan: &Plan,
    files: &RunDirectory,
    interrupt: &Interrupt,
) -> Result<Vec<String>, RunError> {
    record_prepared(plan, files, interrupt, &mut |_| {})
}

/// Records a plan for a test. Returns what the stores did wrong, which no file of the run states.
pub fn record_with_truth(plan: &Plan, files: &RunDirectory) -> Result<Vec<Misbehaviour>, RunError> {
    let mut kept = None;
    record_prepared(plan, files, &Interrupt::never(), &mut |it| {
        kept.insert(it.clone()).keep_truth();
    })?;
    Ok(kept.map_or_default(|it| it.take_truth()))
}

fn record_prepared(
    plan: &Plan,
    files: &RunDirectory,
    interrupt: &Interrupt,
    prepare: &mut dyn FnMut(&Simulation),
) -> Result<Vec<String>, RunError> {
    let plan_hash = plan::hash(&plan.to_json()?);
    let runtime = tokio::runtime::Builder::new_current_thread()
        .enable_time()
        .start_paused(true)
        .build()
        .map_err(RunError::System)?;
    runtime.block_on(async {
        let stage = stage(plan, &plan_hash);
        let simulation = stage.cluster.simulation().clone();
        prepare(&simulation);
        let run = SimulatedRun { stage, interrupt };
        tokio::select! {
            // Always in this order: a random choice would make two runs differ.
            biased;
            () = interrupted_with(interrupt, Urgency::Now) => Err(RunError::Interrupted),
            result = run.run(files) => result,
            () = simulation.run() => Err(RunError::SimulationOver),
        }
    })
}

/// Creates the plan's cluster, whose time passes only while its simulation runs.
pub(crate) fn stage<'a>(plan: &'a Plan, plan_hash: &'a str) -> Stage<'a, SimulatedTarget> {
    let simulation = Simulation::new(config(plan));
    let workload = Workload::of_plan(plan);
    let mut cluster = SimulatedTarget::new(simulation, &workload);
    cluster.store_numbers = plan.store_ids().to_vec();
    let cluster = Arc::new(cluster);
    Stage {
        plan,
        plan_hash,
        workload,
        cluster,
        requests: Arc::default(),
        observer_promises: crate::observers::promises,
    }
}

fn config(plan: &Plan) -> SimulationConfig {
    let shape = &plan.config.cluster;
    // A simulated store's id is its number.
    let defects = (1..=shape.stores)
        .map(|number| (u64::from(number), shape.defects_of(number).into_iter().collect()))
        .collect();
    SimulationConfig {
        stores: shape.stores,
        replicas: shape.replicas,
        pds: shape.pds,
        profile: shape.profile,
        read: shape.read,
        defects,
        seed: plan.config.seed,
        log_entries_kept: LOG_ENTRIES_KEPT,
        region_max_keys: shape.region_max_keys,
        api_version: shape.api_version,
    }
}

/// Ready once somebody asked for an end. It has no timer, since a timer would take part in virtual
/// time; it is polled whenever anything else happens, which is often.
async fn interrupted_with(interrupt: &Interrupt, urgency: Urgency) {
    std::future::poll_fn(|_| {
        if interrupt.urgency() >= urgency { Poll::Ready(()) } else { Poll::Pending }
    })
    .await;
}
