//! One key range: its clients, the steps of its episodes, and the check after each.

use super::{Shared, holds::Hold};
use crate::{
    observers::{inspection, replica_comparison, replica_scans},
    testbeds::raft::Cast,
    workers::Workers,
};
use client::DirectClient;
use evidence::records::{observers::ObserverFindingKind, raft_episode::RaftEpisode};
use futures::future::{join_all, join3};
use histories::{FaultEvent, FaultStep, Key, fault::field, jsonl::Text};
use nemesis::{Cluster, awake::Instant};
use plan::{config::DiskMode, episodes::raft::RaftStep};
use std::{sync::Arc, time::Duration};
use tokio::{
    sync::watch,
    time::{sleep, timeout},
};
use workload::Workload;

const AWAIT_MAX: Duration = Duration::from_secs(2);
/// The number of passes of a failpoint that one step delays, so that a hot path stays usable.
const DELAYED_PASSES: u32 = 3;
/// The clients of a range that work only in bursts.
const BURST_CLIENTS: u32 = 3;
const SET_WITHIN: Duration = Duration::from_millis(50);
/// A restart holds up all ranges, so they get this long between two.
const BETWEEN_RESTARTS: Duration = Duration::from_secs(10);
/// A range whose replicas do not all respond for this long is named in the report. Healthy ones
/// have taken 25 s under load.
const HEALS_WITHIN: Duration = Duration::from_secs(40);
const COMPARE_AGAIN: Duration = Duration::from_millis(300);
const GLANCE_WITHIN: Duration = Duration::from_secs(3);
/// Replicas that differ for this long are compared by linearizable reads, which rule out lag.
const CATCHES_UP_WITHIN: Duration = Duration::from_secs(6);

pub(super) struct Range<'a> {
    pub shared: &'a Shared<'a>,
    pub number: usize,
    pub workload: Workload,
    /// The client of the checks.
    client: DirectClient,
    /// False while its clients pause.
    is_busy: watch::Sender<bool>,
    is_bursting: watch::Sender<bool>,
}

impl<'a> Range<'a> {
    pub fn new(shared: &'a Shared<'a>, number: usize, workload: Workload) -> Self {
        let client = shared.session.stage.direct_library();
        let [is_busy, is_bursting] = [true, false].map(watch::Sender::new);
        Self { shared, number, workload, client, is_busy, is_bursting }
    }

    pub async fn run(&self) {
        let ranges = self.shared.session.stage.plan.config.cluster.regions;
        let workers = Workers {
            workload: self.workload.clone(),
            has_lulls: false,
            are_in_step: false,
            ..self.shared.workers.clone()
        };
        let (stop, is_busy) = (self.shared.stop.subscribe(), self.is_busy.subscribe());
        let own = (self.number as u32..workers.busy_clients.max(ranges)).step_by(ranges as usize);
        let clients =
            join_all(own.map(|worker| workers.be_busy_while(worker, &stop, is_busy.clone())));
        let unpaced = Workers { rate: None, ..workers.clone() };
        let first = workers.busy_clients.max(ranges) + self.number as u32 * BURST_CLIENTS;
        let burst = |worker| unpaced.be_busy_while(worker, &stop, self.is_bursting.subscribe());
        let bursts = join_all((first..first + BURST_CLIENTS).map(burst));
        join3(clients, bursts, self.episodes()).await;
        self.withdraw_operators().await;
    }

    async fn episodes(&self) {
        let Shared { traffic, search, suspects, stop, .. } = self.shared;
        let mut is_intact = true;
        while is_intact && !*stop.borrow() {
            let mut episode = search.lock().episode();
            // The history and the saved plans have only the steps that were executed.
            episode.retain(|step| self.shared.delays.lack(step).is_none());
            let Some(cast) = self.cast(&episode).await else {
                sleep(COMPARE_AGAIN).await;
                continue;
            };
            suspects.lock().begin(self.number, &episode);
            let keys = self.workload.counted_range();
            let keys = (Text(keys.start.into_bytes()), Text(keys.end.into_bytes()));
            self.shared.session.recording.note(&RaftEpisode::new(keys, &episode));
            let mut held = Vec::new();
            for step in episode.iter().take_while(|_| !*stop.borrow()) {
                self.step(step, &cast, &mut held).await;
            }
            join_all(held.into_iter().map(Hold::release)).await;
            traffic.heal(self.number);
            self.is_busy.send_replace(false);
            is_intact = self.check().await;
            traffic.count("episodes");
            search.lock().learn(episode, traffic.take_new_coverage(self.number));
            // Later writes would cover the damage up.
            self.is_busy.send_replace(is_intact);
        }
    }

    async fn step(&self, step: &RaftStep, cast: &Cast, held: &mut Vec<Hold>) {
        let Shared { traffic, holds, stop, .. } = self.shared;
        match step {
            RaftStep::Filter(filter) => traffic.filter(self.number, filter.clone(), cast.clone()),
            RaftStep::Heal => traffic.heal(self.number),
            RaftStep::Idle | RaftStep::Work => {
                self.is_busy.send_replace(*step == RaftStep::Work);
            }
            RaftStep::Wait(ms) | RaftStep::Burst(ms) => {
                self.is_bursting.send_replace(matches!(step, RaftStep::Burst(_)));
                let mut ended = stop.subscribe();
                let _ =
                    timeout(Duration::from_millis((*ms).into()), ended.wait_for(|it| *it)).await;
                self.is_bursting.send_replace(false);
            }
            RaftStep::Await(tag) => {
                let _ = timeout(AWAIT_MAX, traffic.await_tag(self.number, *tag)).await;
            }
            RaftStep::Delay(point, ms) if !holds.uses(point) => {
                let (target, point) =
                    (Arc::clone(&self.shared.session.stage.cluster), point.clone());
                let actions = format!("{DELAYED_PASSES}*sleep({ms})");
                self.shared.delayed.lock().insert(point.clone());
                // A store that is down misses it, and a busy one gets it late.
                let set =
                    async move { target.set_failpoint_everywhere(&point, Some(&actions)).await };
                let _ = timeout(SET_WITHIN, tokio::spawn(set)).await;
            }
            RaftStep::HoldThreads(point, role) => {
                // A request that timed out could set the point after its release.
                self.shared.delayed.lock().insert(point.clone());
                held.extend(holds.begin(cast.store(*role), point).await);
            }
            RaftStep::Delay(..) => {}
            RaftStep::Stall(pool, role, ms) => {
                let Some(pool) = nemesis::Pool::named(pool) else { return };
                let target = Arc::clone(&self.shared.session.stage.cluster);
                let length = Duration::from_millis((*ms).into());
                held.extend(holds.stall(target, (cast.store(*role), pool), length).await);
            }
            RaftStep::AwaitHold => {
                if let Some(hold) = held.last_mut() {
                    let _ = timeout(AWAIT_MAX, hold.hit()).await;
                }
            }
            RaftStep::ReleaseThreads => {
                join_all(held.drain(..).map(Hold::release)).await;
            }
            RaftStep::Kill(role) => self.restart(cast.store(*role), false).await,
            RaftStep::Stop(role) => self.restart(cast.store(*role), true).await,
            operation => {
                traffic.forget_tags(self.number);
                self.operate(operation, cast).await;
            }
        }
    }

    async fn restart(&self, store: u64, is_graceful: bool) {
        let (Shared { traffic, restarts, session, holds, .. }, target) =
            (self.shared, self.shared.target());
        let Ok(mut not_before) = restarts.try_lock() else { return };
        if Instant::now() < *not_before || !target.lost_processes().is_empty() {
            return;
        }
        let (name, ended) = if is_graceful {
            // A shutdown would wait for the held threads. A kill should find them in place.
            let _unheld = holds.exclude(store).await;
            ("stops", target.stop_gracefully(store).await)
        } else if session.stage.plan.config.cluster.disk_faults == DiskMode::Fuse {
            (
                "power failures",
                target.end_by(nemesis::Verb::PowerFailure, vec![store]).await.map(drop),
            )
        } else {
            ("kills", target.kill(vec![store]).await.map(drop))
        };
        if ended.is_ok() {
            traffic.count(name);
        }
        let _unheld = holds.exclude(store).await;
        // A store that does not start is recorded as a crash.
        let _ = target.start(vec![store]).await;
        *not_before = Instant::now() + BETWEEN_RESTARTS;
    }

    /// Waits until every replica responds, and compares them. Returns false if they differ.
    async fn check(&self) -> bool {
        let Shared { session, workers, stop, .. } = self.shared;
        let range = self.workload.counted_range();
        let (start, end) = (range.start.into_bytes(), range.end.into_bytes());
        let read = inspection::pages(session.stage, &self.client, end.clone());
        let (began, mut is_reported, mut differ_since) = (Instant::now(), false, None);
        // The final comparison of all ranges follows.
        while !*stop.borrow() {
            match timeout(GLANCE_WITHIN, self.replicas_agree(start.clone(), &end)).await {
                Ok(Ok(true)) => break,
                Ok(Ok(false))
                    if differ_since.get_or_insert_with(Instant::now).elapsed()
                        > CATCHES_UP_WITHIN =>
                {
                    differ_since = None;
                    let bounds = (start.clone(), end.clone());
                    let comparison =
                        replica_comparison::compare(&read, bounds, &|| Duration::ZERO).await;
                    let Some(first) = comparison.differences.first() else { continue };
                    let sentence = format!("the replicas of region {} differ", first.region);
                    self.shared.report(
                        ObserverFindingKind::Context,
                        "divergence",
                        &sentence,
                        Some(self.number),
                    );
                    for what in FaultEvent::new(FaultStep::ReplicaComparison)
                        .with(field::COMPARISON, comparison)
                        .pair()
                    {
                        workers.recording.nemesis(what);
                    }
                    return false;
                }
                failed
                    if began.elapsed() > HEALS_WITHIN
                        && !std::mem::replace(&mut is_reported, true) =>
                {
                    let why =
                        failed.ok().and_then(Result::err).unwrap_or_else(|| "no response".into());
                    let sentence =
                        format!("a range had not healed after {} s: {why}", HEALS_WITHIN.as_secs());
                    self.shared.report(
                        ObserverFindingKind::Context,
                        "slow healing",
                        &sentence,
                        Some(self.number),
                    );
                }
                _ => sleep(COMPARE_AGAIN).await,
            }
        }
        true
    }

    /// Reads `[start, end)` once from every replica. The error says why one did not respond.
    async fn replicas_agree(&self, mut start: Key, end: &Key) -> Result<bool, String> {
        let scan = replica_scans::scans(self.shared.session.stage, end.clone());
        while start < *end {
            let round =
                self.client.scan_replicas_locally(scan(start)).await.map_err(|it| it.message)?;
            let pages: Vec<_> = round.pages.into_values().collect::<Result<_, _>>()?;
            if pages.windows(2).any(|pair| pair[0] != pair[1]) {
                return Ok(false);
            }
            start = round.until;
        }
        Ok(true)
    }
}
