//! Samples the cluster during a run and keeps the samples in `cluster-samples.jsonl`.
//!
//! In: PD's addresses, an observer of the processes, the run's clock; or a simulation. Out: a line
//! about once a second, in virtual time more often. The report draws leaders and regions from the
//! file, and the judge takes states of regions from it. No verdict rests on it, so a failed sample
//! or a full disk does not end the run.

use super::Observer;
use crate::{clock::Clock, session::Session};
use cluster::simulation::{SimulatedProcessState, Simulation, store_address};
use histories::cluster_sample::{ProcessWord, RegionSeen, Sample, StoreSeen};
use judge::logs::LogLine;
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
/// The beginning of virtual time, milliseconds since 1970.
const SIMULATED_EPOCH_MS: u64 = 1_700_000_000_000;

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
        let mut ticks = interval(EVERY);
        ticks.set_missed_tick_behavior(MissedTickBehavior::Delay);
        loop {
            ticks.tick().await;
            let begun_ns = clock.now_ns();
            let mut sample = sampler.look().await;
            sample.run_ns = Some(begun_ns);
            // Nothing drawn from the file needs the bounds, which would be most of it.
            sample.regions.iter_mut().for_each(|region| region.range.clear());
            if !is_kept(&mut file, &sample) {
                return;
            }
        }
    })))
}

/// Begins to sample a simulated cluster, and to write its logs. This is a task of its own: it wakes
/// nobody else, so the run is the same without it.
pub fn watch_simulated(files: RunDirectory, simulation: Simulation, clock: Clock) -> Watch {
    let Ok(mut file) = File::create_new(files.samples()) else { return Watch(None) };
    Watch(Some(tokio::spawn(async move {
        while is_kept(&mut file, &simulated(&simulation, clock.now_ns())) {
            if let Err(error) = append_logs(&files, &simulation, clock.now_ns()) {
                tracing::debug!(%error, "log lines were lost");
            }
            tokio::time::sleep(SIMULATED_EVERY).await;
        }
    })))
}

/// Appends the new notes of simulated processes to their logs, in TiKV's format.
fn append_logs(files: &RunDirectory, simulation: &Simulation, now_ns: u64) -> std::io::Result<()> {
    let start_us = SIMULATED_EPOCH_MS * 1_000 + now_ns / 1_000 - simulation.now_us();
    let mut logs: BTreeMap<u64, String> = BTreeMap::new();
    for (at_us, store, region, text) in simulation.take_notes() {
        *logs.entry(store).or_default() +=
            &LogLine::text((start_us + at_us) / 1_000, &text, region);
    }
    logs.into_iter().try_for_each(|(store, lines)| {
        let name = if store == 0 { "pd.log".into() } else { format!("store-{store}.log") };
        let path = files.path().join("logs").join(name);
        File::options().create(true).append(true).open(path)?.write_all(lines.as_bytes())
    })
}

/// Appends a sample to the file. Returns false if that failed.
fn is_kept(file: &mut File, sample: &Sample) -> bool {
    let Ok(mut line) = serde_json::to_vec(sample) else { return true };
    line.push(b'\n');
    let written = file.write_all(&line);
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
