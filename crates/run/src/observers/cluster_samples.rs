//! Samples the cluster during a run and keeps the samples in `cluster-samples.jsonl`.
//!
//! In: PD's addresses, an observer of the processes, the run's clock; or a simulation. Out: a line
//! about once a second, in virtual time more often. The report draws leaders and regions from the
//! file, and the judge takes states of regions from it. No verdict rests on it, so a failed sample
//! or a full disk does not end the run.

use super::observer::Observer;
use crate::{recording::clock::Clock, stage::session::Session};
use cluster::simulation::{SimulatedProcessState, Simulation, store_address};
use explain::timeline::{RegionBounds, SIMULATED_EPOCH_MS, SampleLines};
use histories::{
    cluster_sample::{ProcessWord, RegionSeen, Sample, StoreSeen},
    jsonl::Text,
};
use run_directory::RunDirectory;
use std::{collections::BTreeMap, fs::File, io::Write, sync::Arc, time::Duration};
use targets::observe::{Processes, Sampler};
use tokio::{
    task::JoinHandle,
    time::{MissedTickBehavior, interval},
};

/// The time between two samples.
const EVERY: Duration = Duration::from_secs(1);
/// The time between two samples in virtual time, where a sample costs next to nothing.
const SIMULATED_EVERY: Duration = Duration::from_millis(200);

/// Samples until this is dropped.
#[derive(Debug)]
pub struct Watch(Option<JoinHandle<()>>);

impl Observer<'_> for Watch {
    fn stop(&self) {
        self.0.iter().for_each(JoinHandle::abort);
    }
}

impl Drop for Watch {
    fn drop(&mut self) {
        self.stop();
    }
}

/// Begins to sample.
pub fn watch(session: &Session<'_>) -> Watch {
    let (path, target) = (&session.run.samples(), &session.stage.cluster);
    let (clock, processes) = (session.recording.clock(), target.clone() as Arc<dyn Processes>);
    let opened = std::fs::File::create_new(path);
    let (Ok(mut file), Ok(mut sampler)) =
        (opened, Sampler::new(target.pd_endpoints(), target.security(), Some(processes)))
    else {
        tracing::warn!(path = %path.display(), "cannot sample the cluster: the report will lack leaders and regions");
        return Watch(None);
    };
    Watch(Some(tokio::spawn(async move {
        let (mut ticks, mut lines) = (interval(EVERY), SampleLines::default());
        ticks.set_missed_tick_behavior(MissedTickBehavior::Delay);
        loop {
            ticks.tick().await;
            let begun_ns = clock.now_ns();
            let mut sample = sampler.look().await;
            sample.run_ns = Some(begun_ns);
            // Bounds in every line would be most of the file, so only their changes are kept.
            sample.regions.iter_mut().for_each(|region| region.range.clear());
            let bounds = sampler.regions().iter().map(|it| RegionBounds {
                id: it.id,
                version: it.epoch.version,
                start: Text(it.start_key.clone()),
                end: Text(it.end_key.clone().unwrap_or_default()),
            });
            if !is_kept(&mut file, &lines.line(&sample, bounds.collect())) {
                return;
            }
        }
    })))
}

/// Begins to sample a simulated cluster, and to write its logs. This is a task of its own: it wakes
/// nobody else, so the run is the same without it.
pub fn watch_simulated(
    files: RunDirectory,
    simulation: Simulation,
    clock: Clock,
) -> (Watch, SimulatedLogs) {
    let opened = File::create_new(files.samples());
    let start_us = SIMULATED_EPOCH_MS * 1_000 + clock.now_ns() / 1_000 - simulation.now_us();
    let logs = SimulatedLogs { files, simulation: simulation.clone(), start_us };
    let Ok(mut file) = opened else { return (Watch(None), logs) };
    let last_lines = logs.clone();
    let task = tokio::spawn(async move {
        let mut lines = SampleLines::default();
        loop {
            let bounds = simulation.regions().into_iter().map(|it| RegionBounds {
                id: it.region.id,
                version: it.region.region_epoch.unwrap_or_default().version,
                start: Text(it.region.start_key),
                end: Text(it.region.end_key),
            });
            let sample = simulated(&simulation, clock.now_ns());
            if !is_kept(&mut file, &lines.line(&sample, bounds.collect())) {
                return;
            }
            logs.append();
            tokio::time::sleep(SIMULATED_EVERY).await;
        }
    });
    (Watch(Some(task)), last_lines)
}

/// The logs of simulated processes. Dropping this writes the lines since the last sample.
#[derive(Clone)]
pub struct SimulatedLogs {
    files: RunDirectory,
    simulation: Simulation,
    /// The simulation's start, in microseconds since 1970.
    start_us: u64,
}

impl SimulatedLogs {
    /// Appends the processes' new notes to their logs, in TiKV's format.
    fn append(&self) {
        let mut logs: BTreeMap<u64, String> = BTreeMap::new();
        for (at_us, store, region, text) in self.simulation.take_notes() {
            *logs.entry(store).or_default() +=
                &explain::timeline::format_line((self.start_us + at_us) / 1_000, &text, region);
        }
        for (store, lines) in logs {
            let name = if store == 0 { "pd.log".into() } else { format!("store-{store}.log") };
            let path = self.files.path().join("logs").join(name);
            let file = File::options().create(true).append(true).open(path);
            if let Err(error) = file.and_then(|mut it| it.write_all(lines.as_bytes())) {
                tracing::debug!(%error, "log lines were lost");
            }
        }
    }
}

impl Drop for SimulatedLogs {
    fn drop(&mut self) {
        self.append();
    }
}

/// Appends a sample's line to the file. Returns false if that failed.
fn is_kept(file: &mut File, line: &[u8]) -> bool {
    let written = file.write_all(line);
    if let Err(error) = &written {
        tracing::warn!(%error, "stopped sampling the cluster");
    }
    written.is_ok()
}

/// A sample of a simulated cluster.
fn simulated(simulation: &Simulation, now_ns: u64) -> Sample {
    let regions: Vec<RegionSeen> = simulation
        .regions()
        .into_iter()
        .map(|known| {
            let stores = |is_learner: bool| {
                // Role 1 is a learner's.
                let peers = known.region.peers.iter();
                peers.filter(|it| (it.role == 1) == is_learner).map(|it| it.store_id).collect()
            };
            RegionSeen {
                id: known.region.id,
                leader: known.leader,
                voters: stores(false),
                learners: stores(true),
                waits_for_snapshot: Some(known.pending),
                ..RegionSeen::default()
            }
        })
        .collect();
    let conditions = simulation.store_conditions();
    let stores = simulation.stores().into_iter().map(|(id, state)| StoreSeen {
        id,
        address: store_address(id),
        status_address: String::new(),
        state: conditions
            .iter()
            .find(|(store, _)| *store == id)
            .map_or_else(|| "unknown".to_owned(), |(_, condition)| (*condition).to_owned()),
        leaders: regions.iter().filter(|region| region.leader == Some(id)).count() as u64,
        regions: regions
            .iter()
            .filter(|region| region.voters.contains(&id) || region.learners.contains(&id))
            .count() as u64,
        answers: state == SimulatedProcessState::Running,
        process: Some(match state {
            SimulatedProcessState::Running => ProcessWord::Running,
            SimulatedProcessState::Paused => ProcessWord::Paused,
            SimulatedProcessState::Dead => ProcessWord::Gone,
        }),
        pid: None,
    });
    Sample {
        at_ms: SIMULATED_EPOCH_MS + now_ns / 1_000_000,
        run_ns: Some(now_ns),
        pd_error: simulation.pd_leader().is_none().then(|| "PD is down".to_owned()),
        stores: stores.collect(),
        regions,
        ..Sample::default()
    }
}
