//! Probes regions after each step of a fault, and times their outages.
//!
//! A probe goes to the believed leader. If that does not serve it promptly, every replica is asked
//! again and again, so that neither a stale route nor a slow client can lengthen an outage.

use super::{Activity, Monitor, look::from_pd};
use crate::{recording::previews::Source, stage::ClusterUnderTest};
use ::liveness::{Check, Observation, Outage};
use client::direct::{Probe, ProbeFailure, ProbedRegion};
use futures::{
    FutureExt, StreamExt,
    future::{BoxFuture, join_all},
    stream::FuturesUnordered,
};
use histories::{Key, jsonl::Text};
use nemesis::awake;
use parking_lot::Mutex;
use std::{collections::BTreeSet, sync::atomic::Ordering, time::Duration};
use tokio::time::{Instant, sleep, timeout};

/// A probe that takes longer begins an outage.
const PROMPT: Duration = Duration::from_millis(200);
const ATTEMPT_WITHIN: Duration = Duration::from_secs(5);
const ROUND_EVERY: Duration = Duration::from_secs(1);
/// The most regions of the workload in one round, and the number of idle ones for each fault.
const ROUND_MAX: usize = 16;
const IDLE_PER_FAULT: usize = 4;
pub(super) const PD_EVERY: Duration = Duration::from_millis(400);

/// An outage in progress.
struct Attempts {
    region: ProbedRegion,
    outage: Outage,
}

impl Attempts {
    fn learn(&mut self, region: ProbedRegion) {
        self.outage.leaders.extend(region.leader);
        self.outage.pending.extend(&region.pending);
        self.outage.voters.extend(region.voters());
        if region.supersedes(&self.region) {
            self.region = region;
        }
    }

    fn failed(&mut self, store: u64, failure: ProbeFailure) {
        self.outage.leaders.extend(failure.leader);
        self.outage.is_merging |= failure.is_merging;
        let said = match failure.leader {
            Some(leader) => format!("not the leader; it names store-{leader}"),
            None if failure.message.contains("NotLeader") => "not the leader; it knows none".into(),
            None => failure.message,
        };
        self.outage.responses.insert(store, said);
        if let Some(region) = failure.current {
            self.learn(*region);
        }
    }
}

impl<C: ClusterUnderTest> Monitor<'_, C> {
    /// Probes until the faults are healed, and then every region until it serves. Returns false if
    /// one did not.
    pub(crate) async fn probe_regions(&self) -> bool {
        if let Ok(timestamp) = self.client.probe_timestamp().await {
            // Later than those of an earlier run, and decades old.
            self.serial.store(timestamp / 2, Ordering::Relaxed);
        }
        let mut activity = self.activity.subscribe();
        let idle = self.find_all_regions().await.unwrap_or_default();
        let (mut running, mut busy) = (FuturesUnordered::new(), BTreeSet::<Key>::new());
        let (mut seen, mut turn, mut serves) = (Activity::default(), 0, true);
        let mut tick = tokio::time::interval(ROUND_EVERY);
        tick.set_missed_tick_behavior(tokio::time::MissedTickBehavior::Delay);
        let mut finding: FuturesUnordered<BoxFuture<'_, ()>> = FuturesUnordered::new();
        while !seen.is_over {
            tokio::select! {
                biased;
                Some((key, is_served)) = running.next() => {
                    busy.remove(&key);
                    serves &= is_served;
                    continue;
                }
                Some(()) = finding.next() => continue,
                _ = activity.changed() => {}
                // An early interrupt ends the work before this has subscribed, so no change tells of it.
                _ = tick.tick() => if !(activity.borrow().has_faults || activity.borrow().is_over) {
                    continue;
                },
            }
            let before = std::mem::replace(&mut seen, *activity.borrow_and_update());
            let due = some_of(&self.regions.lock(), turn, ROUND_MAX);
            for region in due.into_iter().filter(|it| busy.insert(it.key.clone())) {
                running.push(self.serve(region, &[Probe::Write(0)]).boxed());
            }
            let due = some_of(&idle, turn, usize::from(seen.hurts > before.hurts) * IDLE_PER_FAULT);
            for region in due.into_iter().filter(|it| busy.insert(it.key.clone())) {
                running.push(self.serve_idle(region).boxed());
            }
            turn += 1;
            if finding.is_empty() {
                finding.push(self.find_regions().map(drop).boxed());
            }
        }
        // An unfinished lookup may hold the lock on PD's connection, and nothing polls it any more.
        drop(finding);
        let (rest, is_swept) =
            tokio::join!(running.all(|(_, it)| std::future::ready(it)), self.sweep(idle));
        serves && rest && is_swept
    }

    /// Asks PD for the workload's regions. If it does not respond, those that are known stay.
    async fn find_regions(&self) -> Result<(), String> {
        let (start, end) = &self.range;
        let regions = self.client.probed_regions(self.mode, (start, end)).await.map_err(from_pd)?;
        *self.regions.lock() = regions;
        Ok(())
    }

    /// Asks until PD has listed those, and the idle regions, which it returns.
    async fn find_all_regions(&self) -> Option<Vec<ProbedRegion>> {
        let find = || async {
            self.find_regions().await?;
            let Some((start, end)) = &self.idle_range else { return Ok(Vec::new()) };
            self.client.probed_regions(self.mode, (start, end)).await.map_err(from_pd)
        };
        self.ask(Check::Service, find).await
    }

    /// Has every region serve a write and a read.
    async fn sweep(&self, idle: Vec<ProbedRegion>) -> bool {
        let idle = self.find_all_regions().await.unwrap_or(idle);
        self.observe_idle(&idle).await;
        let all = [self.regions.lock().clone(), idle].concat();
        let served = join_all((0..).zip(all).map(|(turn, region)| async move {
            sleep(Duration::from_millis(20) * turn).await;
            self.serve(region, &[Probe::Write(0), Probe::Read]).await.1
        }));
        let served = served.await;
        self.record(&Observation::Served(served.iter().filter(|it| **it).count() as u64));
        !served.contains(&false)
    }

    /// An idle region's leader may have moved since the run began.
    async fn serve_idle(&self, region: ProbedRegion) -> (Key, bool) {
        let current = timeout(PROMPT, self.client.probed_again(&region)).await;
        self.serve(current.ok().and_then(Result::ok).unwrap_or(region), &[Probe::Write(0)]).await
    }

    /// Sends probes until one store has served them all. Returns false if it gave up.
    async fn serve(&self, region: ProbedRegion, probes: &[Probe]) -> (Key, bool) {
        let mut outage = Outage::default();
        (outage.begin_ns, outage.leader_before) = (self.recording.now_ns(), region.leader);
        let (key, leader) = (region.key.clone(), region.leader);
        let attempts = Mutex::new(Attempts { region: region.clone(), outage });
        attempts.lock().learn(region);
        let (mut running, mut asked) = (FuturesUnordered::new(), BTreeSet::from_iter(leader));
        running.extend(leader.map(|store| self.attempt(&attempts, store, probes).boxed()));
        let (began, mut overdue, mut healed_at) = (Instant::now(), None, None);
        let mut next_round = Box::pin(sleep(PROMPT));
        let mut pd = self.follow_pd(&attempts).boxed();
        let source = Source::Outage(key.clone());
        let served_by = loop {
            tokio::select! {
                biased;
                Some((store, is_served)) = running.next() => {
                    asked.remove(&store);
                    if is_served { break Some(store) }
                    continue;
                }
                () = &mut next_round => {}
                () = &mut pd, if overdue.is_some() => {}
            }
            overdue.get_or_insert_with(|| self.machine.overdue());
            self.recording.previews.set(&source, || self.outage(&attempts, None).events());
            let (stores, needs_snapshot) = {
                let attempts = attempts.lock();
                (attempts.region.stores(), self.has_churn || !attempts.outage.pending.is_empty())
            };
            let timing = self.timing();
            let patience = Duration::from_millis(timing.bound(Check::Service, needs_snapshot).ms);
            let is_over = self.activity.borrow().is_over;
            let waited =
                is_over.then(|| healed_at.get_or_insert_with(awake::Instant::now).elapsed());
            if let Some(waited) = waited
                && (waited > patience + ROUND_EVERY || self.gives_up_on_region(waited))
            {
                break None;
            }
            let unasked = stores.into_iter().filter(|store| asked.insert(*store));
            running.extend(unasked.map(|store| self.attempt(&attempts, store, probes).boxed()));
            // Hundreds of outages at once must not overload the stores.
            let every_ms = (timing.election_min_ms / 10).clamp(50, 500)
                * self.machine.overdue_count().div_ceil(8);
            next_round = Box::pin(sleep(Duration::from_millis(every_ms)));
        };
        self.recording.previews.set(&source, Vec::new);
        if began.elapsed() >= PROMPT {
            self.record(&self.outage(&attempts, served_by));
        }
        self.regions
            .lock()
            .iter_mut()
            .filter(|it| it.key == key)
            .for_each(|it| it.leader = served_by);
        (key, served_by.is_some())
    }

    /// The outage as it would be if it ended now.
    fn outage(&self, attempts: &Mutex<Attempts>, served_by: Option<u64>) -> Observation {
        let attempts = attempts.lock();
        let mut outage = attempts.outage.clone();
        (outage.region, outage.leader_after) = (attempts.region.id(), served_by);
        let region = attempts.region.description();
        outage.range = Some([&region.start_key, &region.end_key].map(|it| Text(it.clone())));
        outage.end_ns = self.recording.now_ns();
        outage.conditions = self.machine.since(outage.begin_ns);
        Observation::Outage(Box::new(outage))
    }

    async fn attempt(
        &self,
        attempts: &Mutex<Attempts>,
        store: u64,
        probes: &[Probe],
    ) -> (u64, bool) {
        let region = attempts.lock().region.clone();
        for probe in probes {
            let probe = match probe {
                Probe::Write(_) => Probe::Write(self.serial.fetch_add(1, Ordering::Relaxed)),
                other => *other,
            };
            match timeout(ATTEMPT_WITHIN, self.client.probe(&region, store, probe)).await {
                Ok(Ok(())) => continue,
                Ok(Err(failure)) => attempts.lock().failed(store, *failure),
                Err(_) => _ = attempts.lock().outage.responses.insert(store, "no response".into()),
            }
            return (store, false);
        }
        (store, true)
    }

    /// Keeps asking PD about the region of an outage.
    async fn follow_pd(&self, attempts: &Mutex<Attempts>) {
        loop {
            let known = attempts.lock().region.clone();
            let said = match self.client.probed_again(&known).await {
                Ok(region) => {
                    let leader =
                        region.leader.map_or("no leader".into(), |it| format!("leader store-{it}"));
                    let said = format!(
                        "{leader}, voters {:?}, pending {:?}",
                        region.voters()[0],
                        region.pending
                    );
                    attempts.lock().learn(region);
                    said
                }
                Err(error) => error.message,
            };
            attempts.lock().outage.pd = said;
            sleep(PD_EVERY * self.machine.overdue_count().div_ceil(8).max(1) as u32).await;
        }
    }
}

/// The next few of a list, in turns.
fn some_of(all: &[ProbedRegion], turn: usize, most: usize) -> Vec<ProbedRegion> {
    let start = (turn * most).checked_rem(all.len()).unwrap_or_default();
    all.iter().cycle().skip(start).take(most.min(all.len())).cloned().collect()
}
