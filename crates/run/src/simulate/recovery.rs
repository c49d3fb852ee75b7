//! Observes the recovery of a simulated cluster after the last healing: every region serves a write
//! and a read, and PD restores every region's replicas.
//!
//! In: the cluster, and clients' answers. Out: a pair of nemesis events in the history, `recovery`,
//! for the judge (`judge::measurements::recovery`). Time is virtual, so a slow machine is no excuse: a cluster
//! that does not recover has a bug.

use crate::recording::{Client, Recording};
use client::RawKv;
use cluster::simulation::{SimulatedRegion, Simulation};
use histories::{
    Answer, FaultEvent, FaultStep, Key, Mode, Operation, Outcome, Step, What, fault::field,
};
use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
    time::Duration,
};
use targets::UnderTestError;
use tokio::time::{Instant, sleep};
use workload::transactions::Draft;

/// The time between two looks.
const LOOK_EVERY: Duration = Duration::from_millis(200);

/// The times that the cluster may take.
#[derive(Debug, Clone, Copy)]
pub struct RecoveryTimes {
    /// The time until every region serves.
    pub serves: Duration,
    /// The time until the cluster is whole: every region has its replicas, caught up.
    pub whole: Duration,
}

/// An observer of the cluster's recovery.
pub struct RecoveryObserver<'a> {
    pub simulation: &'a Simulation,
    pub library: &'a dyn RawKv,
    pub recording: &'a Arc<Recording>,
    /// The workload's keys: as regions have them, and as clients do.
    pub keys: BTreeMap<Key, Key>,
    /// True if clients use transactions. Then only regions with keys of the workload are probed.
    pub is_transactional: bool,
    pub op_timeout: Duration,
    pub patience: RecoveryTimes,
}

impl RecoveryObserver<'_> {
    /// Waits until the cluster serves and then until it is whole, of which `await_healthy` returns
    /// the missing part at the given time. Records both.
    pub async fn watch(
        &self,
        await_healthy: impl AsyncFnOnce(Instant) -> Result<Option<String>, UnderTestError>,
    ) {
        let began = Instant::now();
        let patience = FaultEvent::new(FaultStep::Recovery)
            .with(field::SERVES_WITHIN_MS, self.patience.serves.as_millis() as u64)
            .with(field::WHOLE_WITHIN_MS, self.patience.whole.as_millis() as u64);
        self.recording.nemesis(What::FaultInvoke(patience));
        let stuck = self.await_service(began + self.patience.serves).await;
        let serves_ms = began.elapsed().as_millis() as u64;
        // A cluster that is stuck is looked at once.
        let until = if stuck.is_empty() { began + self.patience.whole } else { Instant::now() };
        let missing = await_healthy(until).await.unwrap_or_else(|it| Some(it.to_string()));
        let ended = FaultEvent::new(FaultStep::Recovery)
            .with(field::SERVES_AFTER_MS, serves_ms)
            .with(field::WHOLE_AFTER_MS, began.elapsed().as_millis() as u64)
            .with(field::STUCK, stuck)
            .with(field::MISSING, missing);
        self.recording.nemesis(What::FaultComplete(ended));
    }

    /// Writes to every region and reads it back, until that succeeds everywhere. Returns the
    /// regions that failed until the deadline, in words.
    async fn await_service(&self, until: Instant) -> Vec<String> {
        let mut client = self.recording.client();
        let mut served: BTreeSet<Key> = BTreeSet::new();
        let mut tries = 0_u64;
        loop {
            let regions = self.simulation.regions();
            for region in &regions {
                let Some(key) = self.probe(region) else { continue };
                // A region that split off since gets its own probe.
                if !served.contains(&key) && self.serves(&mut client, &key, &mut tries).await {
                    served.insert(key);
                }
            }
            let regions = self.simulation.regions();
            let stuck = |region: &&SimulatedRegion| match self.probe(region) {
                Some(key) => !served.contains(&key),
                None => !self.is_transactional,
            };
            let mut left: Vec<String> = regions.iter().filter(stuck).map(describe).collect();
            left.extend(gap(&regions));
            if left.is_empty() || Instant::now() >= until {
                return left;
            }
            sleep(LOOK_EVERY).await;
        }
    }

    async fn serves(&self, client: &mut Client, key: &Key, tries: &mut u64) -> bool {
        if self.is_transactional {
            // A lock is written as a value is, and changes none.
            let lock = Draft::new(Mode::Pessimistic, vec![Step::ReadLocked(key.clone())]);
            let (_, outcome) = client.transact(self.library, "TXN", &lock, self.op_timeout).await;
            return matches!(outcome, Outcome::Ok(_));
        }
        *tries += 1;
        let value = format!("{}-recovery-{tries}", client.id()).into_bytes();
        let put = Operation::Put { key: key.clone(), value, ttl_s: None };
        let (_, put) = client.execute(self.library, "UPDATE", put, self.op_timeout).await;
        if !matches!(put, Outcome::Ok(Answer::Done)) {
            return false;
        }
        let get = Operation::Get { key: key.clone() };
        let (_, got) = client.execute(self.library, "READ", get, self.op_timeout).await;
        matches!(got, Outcome::Ok(_))
    }

    /// The key that probes a region: one of the workload's where possible, so that it gains no key.
    fn probe(&self, region: &SimulatedRegion) -> Option<Key> {
        let (start, end) = (&region.region.start_key, &region.region.end_key);
        let inside = |key: &Key| key >= start && (end.is_empty() || key < end);
        if let Some((_, key)) = self.keys.iter().find(|(in_region, _)| inside(in_region)) {
            return Some(key.clone());
        }
        let first = if start.is_empty() { vec![0] } else { start.clone() };
        Some(first).filter(|first| !self.is_transactional && inside(first))
    }
}

fn describe(region: &SimulatedRegion) -> String {
    let leader = match region.leader {
        Some(store) => format!("led by store-{store}"),
        None => "without a leader".to_owned(),
    };
    format!("region {}, {leader} according to PD", region.region.id)
}

/// The range without a region, as far as PD knows, or None.
fn gap(regions: &[SimulatedRegion]) -> Option<String> {
    let mut bound: Option<&[u8]> = Some(&[]);
    for SimulatedRegion { region, .. } in regions {
        if bound != Some(&region.start_key[..]) {
            return Some(format!(
                "the keys before region {}, for which PD has no region",
                region.id
            ));
        }
        bound = (!region.end_key.is_empty()).then_some(&region.end_key[..]);
    }
    bound.map(|_| "the last keys, for which PD has no region".to_owned())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{recording::clock::Clock, simulate::wire::Simulated};
    use client::{DirectClient, DirectOptions};
    use cluster::simulation::{NetworkNode, SimulationConfig, pd_address};
    use cluster_settings::{api_version::ApiVersion, profile::Profile, read_mode::ReadMode};
    use histories::{Header, Recorder, RecorderOptions};
    use judge::RunVerdict;
    use std::path::Path;

    /// Observes the recovery of three stores, of which `dead` are dead, and judges the history.
    fn watched(dead: &[u64], history: &Path) -> judge::Verdict {
        let runtime = tokio::runtime::Builder::new_current_thread()
            .enable_time()
            .start_paused(true)
            .build()
            .expect("a runtime");
        runtime.block_on(async {
            let simulation = Simulation::new(SimulationConfig {
                stores: 3,
                replicas: 3,
                pds: 1,
                profile: Profile::Fast,
                read: ReadMode::default(),
                defects: BTreeMap::new(),
                seed: 1,
                log_entries_kept: 64,
                region_max_keys: None,
                api_version: ApiVersion::V1,
            });
            let connector = Arc::new(Simulated {
                simulation: simulation.clone(),
                caller: NetworkNode::Clients,
            });
            let options = DirectOptions { connector, ..DirectOptions::default() };
            let library = DirectClient::new(vec![pd_address(1)], options);
            let recorder =
                Recorder::create(history, &Header::default(), RecorderOptions::default())
                    .expect("a history");
            let recording = Recording::new(Clock::start(), recorder.handle());
            let whole = || simulation.regions().iter().all(|region| region.region.peers.len() == 3);
            let looked_at = async {
                while simulation.regions().len() < 5 || !whole() {
                    sleep(LOOK_EVERY).await;
                }
                simulation.kill(dead);
                let recovery = RecoveryObserver {
                    simulation: &simulation,
                    library: &library,
                    recording: &recording,
                    keys: BTreeMap::from([(b"k1".to_vec(), b"k1".to_vec())]),
                    is_transactional: false,
                    op_timeout: Duration::from_secs(1),
                    patience: RecoveryTimes {
                        serves: Duration::from_secs(20),
                        whole: Duration::from_secs(20),
                    },
                };
                let missing = || (!whole()).then(|| "a replica is missing".to_owned());
                recovery.watch(async |_| Ok(missing())).await;
            };
            tokio::select! {
                biased;
                () = looked_at => {}
                () = simulation.run() => unreachable!("time has no end"),
            }
            recorder.finish().expect("written");
        });
        judge::check_history(history, &judge::Judging::default()).expect("well formed")
    }

    #[test]
    fn a_cluster_without_a_majority_is_stuck_and_one_with_it_is_not() {
        let dir = tempfile::tempdir().expect("a directory");
        let serves = watched(&[2], &dir.path().join("serves.jsonl"));
        assert_eq!(serves.result(), RunVerdict::Valid, "{:?}", serves.reasons);
        let recovery = serves.reports.recovery.clone().expect("it was looked at");
        assert_eq!((recovery.stuck, recovery.missing), (Vec::new(), None));
        // Every region was probed, the workload's by its own key.
        assert!(serves.workload.operations["put"].ok >= 5, "{:?}", serves.workload.operations);

        let stuck = watched(&[1, 2], &dir.path().join("stuck.jsonl"));
        assert_eq!(stuck.result(), RunVerdict::Stuck);
        assert_eq!(stuck.reports.recovery.as_ref().expect("it was looked at").stuck.len(), 5);
        assert!(stuck.reasons[0].contains("liveness: 2"), "{:?}", stuck.reasons);
    }
}
