//! The fault phase of a run with `--raft-faults`: every range runs episodes until the time is over.
//!
//! `range` executes the steps and checks its replicas after each episode, `operations` asks PD for
//! changes, `holds` pauses threads, and `suspects` saves the episodes that preceded a failure. A
//! store that crashes is restarted, so that one bug does not hide the others. Whether all regions
//! serve again in the end is left to the liveness checks.

#![expect(clippy::disallowed_methods, reason = "only real runs do this")]

mod abandoned;
mod holds;
mod operations;
mod range;
mod suspects;

use super::activity::{Activity, Phase};
use crate::{
    RunError,
    recording::previews::Source,
    stage::session::Session,
    testbeds::raft::{Proxy, Search, Traffic},
    workers::Workers,
};
use abandoned::{Peers, REMOVED_WITHIN, Replica};
use evidence::{
    Record,
    records::observers::{ObserverFinding, ObserverFindingKind, ObserverReport, RaftFaultsReport},
};
use futures::future::{BoxFuture, join_all};
use holds::Holds;
use nemesis::{Cluster, Observer, Pool, awake::Instant};
use parking_lot::Mutex;
use plan::episodes::raft::{PROMPT_STALE_CHECK, RaftFaults, RaftStep};
use range::Range;
use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
    time::Duration,
};
use suspects::Suspects;
use targets::under_test::UnderTest;
use tokio::{sync::watch, time::sleep};

const LOOK_EVERY: Duration = Duration::from_millis(250);
/// PD's default would allow a few changes of membership a minute.
const STORE_LIMIT: u32 = 100_000;
/// A replica without a leader campaigns more often than this.
const CAMPAIGNS_WITHIN: Duration = Duration::from_secs(3);

/// What the ranges of a run share.
struct Shared<'a> {
    session: &'a Session<'a>,
    workers: &'a Workers,
    traffic: Arc<Traffic>,
    stores: Vec<u64>,
    delays: Delays,
    /// The failpoints that were set. One that is not reached stays for later episodes.
    delayed: Mutex<BTreeSet<String>>,
    holds: Holds,
    search: Mutex<Search>,
    suspects: Mutex<Suspects>,
    /// Held while a store is restarted. It holds the time before which no step restarts another.
    restarts: tokio::sync::Mutex<Instant>,
    /// True once the episodes must end.
    stop: watch::Sender<bool>,
}

/// The ways in which the stores' threads can be delayed.
struct Delays {
    has_failpoints: bool,
    stallable: Vec<Pool>,
}

impl Delays {
    /// Returns what the stores lack to execute a step, if anything.
    fn lack(&self, step: &RaftStep) -> Option<String> {
        match step {
            RaftStep::Delay(..) | RaftStep::HoldThreads(..) if !self.has_failpoints => {
                Some("a build with failpoints".into())
            }
            RaftStep::Stall(name, ..) if !self.stallable.iter().any(|pool| pool.name() == name) => {
                Some(format!("a thread pool {name} that the tester can stall"))
            }
            _ => None,
        }
    }
}

impl Activity for RaftFaults {
    /// Each range has its own clients, which its episodes pause and resume.
    fn clients<'a>(&'a self, phase: &'a Phase<'a>) -> BoxFuture<'a, Result<(), RunError>> {
        Box::pin(async move {
            phase.events.in_force(&["Raft faults"]);
            let injected = phase.session.inject_raft_faults(self, phase.stop).await;
            phase.events.in_force(&[]);
            injected
        })
    }
}

impl Session<'_> {
    /// Runs the ranges' clients and episodes until `stop`, heals, and records the report.
    async fn inject_raft_faults(
        &self,
        faults: &RaftFaults,
        stop: &watch::Receiver<bool>,
    ) -> Result<(), RunError> {
        let (plan, target, workers) = (self.stage.plan, &self.stage.cluster, self.workers);
        let workloads = self.stage.workload.by_region(plan.config.cluster.regions);
        let traffic = Arc::new(Traffic::new(workloads.len()));
        let (mut proxies, mut detours) = (Vec::new(), BTreeMap::new());
        for (store, address) in target.stores_behind_gates() {
            let proxy =
                Proxy::before(address, Arc::clone(&traffic)).await.map_err(RunError::System)?;
            detours.insert(address, proxy.address());
            proxies.push((store, proxy));
            // The embedded PD has no limits.
            let _ = target.pd().set_store_limit(store, STORE_LIMIT).await;
        }
        target.divert_stores(detours);
        let has_failpoints =
            plan.config.target.capabilities().real_tikv && target.has_failpoints().await;
        let (is_search, mut faults) = (faults.episodes.is_empty(), faults.clone());
        let warn =
            |why: &String| self.progress.line(&format!("warning: running without stalls: {why}"));
        let lists_stalls =
            faults.episodes.iter().flatten().any(|step| matches!(step, RaftStep::Stall(..)));
        let pools = if faults.stalls || lists_stalls {
            target.stallable_pools().inspect_err(warn).unwrap_or_default()
        } else {
            Vec::new()
        };
        let delays = Delays { has_failpoints, stallable: pools };
        let lack = faults.episodes.iter().flatten().find_map(|step| delays.lack(step));
        // The embedded store has none of the stages that a hold is for.
        faults.without_holds |= !has_failpoints && !delays.stallable.contains(&Pool::Apply);
        // Mutation reaches no more than fresh episodes do, so only a plan with a corpus gets it.
        faults.unguided |= faults.corpus.is_empty();
        let mut search = Search::new(faults, plan.config.seed);
        if !delays.stallable.is_empty() {
            search.use_stalls(has_failpoints);
        }
        let shared = Shared {
            holds: Holds::new(Arc::<UnderTest>::clone(target), Arc::clone(&traffic)),
            session: self,
            workers,
            traffic,
            stores: proxies.iter().map(|(store, _)| *store).collect(),
            delays,
            delayed: Mutex::default(),
            search: Mutex::new(search),
            suspects: Mutex::new(Suspects::new(workloads.len())),
            restarts: tokio::sync::Mutex::new(Instant::now()),
            stop: watch::Sender::new(false),
        };
        let ranges: Vec<Range<'_>> = workloads
            .into_iter()
            .enumerate()
            .map(|(number, it)| Range::new(&shared, number, it))
            .collect();
        let work = async {
            workers.recorded_as_work(stop, join_all(ranges.iter().map(Range::run))).await;
            let delayed = std::mem::take(&mut *shared.delayed.lock());
            // A store that is down has lost them.
            join_all(delayed.iter().map(|point| target.set_failpoint_everywhere(point, None)))
                .await;
            shared.await_removed_replicas().await;
        };
        tokio::select! {
            () = work => {}
            never = shared.watch(stop) => match never {},
        }
        // A step may have been cut off by a crash.
        shared.restart_crashed().await;
        target.divert_stores(BTreeMap::new());
        shared.record_report(is_search, lack);
        Ok(())
    }
}

impl Shared<'_> {
    fn target(&self) -> &UnderTest {
        &self.session.stage.cluster
    }

    /// Passes `stop` on, notes violations and restarts crashed stores.
    async fn watch(&self, stop: &watch::Receiver<bool>) -> std::convert::Infallible {
        loop {
            sleep(LOOK_EVERY).await;
            self.note_violations();
            if *stop.borrow() {
                self.stop.send_replace(true);
            }
            self.restart_crashed().await;
        }
    }

    fn note_violations(&self) {
        for it in self.traffic.take_violations() {
            let sentence = format!("in region {}, {}", it.region, it.sentence);
            self.report(
                ObserverFindingKind::Violation,
                it.name,
                &sentence,
                self.traffic.range_of(it.region),
            );
        }
    }

    async fn restart_crashed(&self) {
        let Some(lost) = self.target().lost_processes().pop() else { return };
        let Some(store) = lost.store.filter(|store| self.suspects.lock().may_restart(*store))
        else {
            self.stop.send_replace(true);
            return;
        };
        self.session.note_ended();
        let message = lost.exit.and_then(|it| it.diagnosis.message).unwrap_or_default();
        let range = suspects::region_in(&message).and_then(|region| self.traffic.range_of(region));
        self.report(ObserverFindingKind::Context, "crash", &format!("store-{store} exited"), range);
        let _turn = self.restarts.lock().await;
        let _unheld = self.holds.exclude(store).await;
        let has_started = self.target().start(vec![store]).await.is_ok();
        self.suspects.lock().note_restart(store, has_started);
    }

    /// Waits until the replicas that PD no longer lists have stopped campaigning.
    async fn await_removed_replicas(&self) {
        let started = self.session.stage.plan.started().target;
        let drawn = started.stress_groups().iter().flat_map(|group| &group.settings);
        let mut settings = drawn.chain(started.settings()).map(ToString::to_string);
        let key = PROMPT_STALE_CHECK.split('=').next().unwrap_or_default();
        // With TiKV's default, a replica that nobody tells of its removal stays for two hours.
        if settings
            .rfind(|it| it.contains(key))
            .is_none_or(|it| it.replace('"', "") != PROMPT_STALE_CHECK)
        {
            return;
        }
        let look = || async {
            if !self.target().lost_processes().is_empty() {
                return None;
            }
            let regions = self.target().pd().regions().await.ok()?;
            let senders = self.traffic.senders(CAMPAIGNS_WITHIN).into_iter();
            Some(Peers {
                listed: regions.iter().flat_map(|it| &it.peers).map(|it| it.id).collect(),
                campaigning: senders
                    .map(|(region, peer, store)| Replica { region, peer, store })
                    .collect(),
            })
        };
        let Some(Replica { region, peer, store }) = abandoned::find(look).await else { return };
        let sentence = format!(
            "peer {peer} of region {region} on store-{store} was still campaigning {} s after healing, although PD no longer lists it",
            REMOVED_WITHIN.as_secs()
        );
        let range = self.traffic.range_of(region);
        self.report(ObserverFindingKind::Stall, "abandoned replica", &sentence, range);
    }

    /// Notes a finding, and saves a plan of the episodes that preceded it in a range, or in all.
    fn report(&self, kind: ObserverFindingKind, name: &str, sentence: &str, range: Option<usize>) {
        let Session { stage, run, progress, .. } = self.session;
        let mut suspects = self.suspects.lock();
        if !suspects.has_room_for(name) {
            return;
        }
        let at_s = self.workers.recording.now_ns() as f64 / 1e9;
        progress.line(&format!("{at_s:.1} s  {name}: {sentence}"));
        let mut evidence = suspects.save(range, stage.plan, run);
        evidence.extend(range.into_iter().flat_map(|range| self.traffic.recent(range)));
        let sentence = format!("at {at_s:.1} s, {sentence}");
        let mut finding = ObserverFinding::new(kind, name, sentence, evidence);
        finding.at_ns = Some(self.workers.recording.now_ns());
        suspects.findings.push(finding);
        self.session.recording.previews.set(&Source::RaftFaults, || {
            let mut report = ObserverReport::default();
            report.findings.clone_from(&suspects.findings);
            RaftFaultsReport(report).events()
        });
    }

    /// `lack` is what the plan's own episodes need and the stores do not have. A failure counts
    /// without it, but a pass would say nothing about those episodes.
    fn record_report(&self, is_search: bool, lack: Option<String>) {
        self.note_violations();
        let mut report = ObserverReport::default();
        report.counts =
            self.traffic.counts().into_iter().map(|(name, n)| (name.to_owned(), n)).collect();
        report.findings = std::mem::take(&mut self.suspects.lock().findings);
        report.vacuous = match lack {
            Some(lack) => Some(format!("an episode of this plan needs {lack}")),
            None => why_vacuous(|it| report.counts.contains_key(it), is_search).map(Into::into),
        };
        self.session.recording.note(&RaftFaultsReport(report));
    }
}

/// Returns why a run tested nothing. `was_counted` tells whether it met any of a kind.
fn why_vacuous(was_counted: impl Fn(&str) -> bool, is_search: bool) -> Option<&'static str> {
    if !was_counted("messages") {
        Some("the proxy decoded no Raft message")
    } else if !was_counted("episodes") {
        Some("no episode of Raft faults was completed")
    } else {
        (is_search && !was_counted("filters")).then_some("no filter met a Raft message")
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use plan::episodes::raft::Role;

    #[test]
    fn a_step_needs_its_failpoint_or_its_pool() {
        let steps = [
            RaftStep::Split,
            RaftStep::Delay("point".into(), 1),
            RaftStep::HoldThreads("point".into(), Role::Leader),
            RaftStep::Stall(Pool::Apply.name().into(), Role::Leader, 1),
        ];
        let lacking = |delays: Delays| steps.each_ref().map(|step| delays.lack(step).is_some());
        let release = Delays { has_failpoints: false, stallable: vec![Pool::Apply] };
        assert_eq!(lacking(release), [false, true, true, false]);
        let untraceable = Delays { has_failpoints: true, stallable: Vec::new() };
        assert_eq!(lacking(untraceable), [false, false, false, true]);
    }

    #[test]
    fn a_run_needs_messages_and_an_episode_and_a_search_also_a_filter() {
        let without = |kind: &str, is_search| why_vacuous(|it| it != kind, is_search);
        assert_eq!(without("stalls", true), None);
        assert_eq!(without("messages", false), Some("the proxy decoded no Raft message"));
        assert_eq!(without("episodes", false), Some("no episode of Raft faults was completed"));
        assert_eq!(without("filters", true), Some("no filter met a Raft message"));
        assert_eq!(without("filters", false), None, "a replayed episode may have no filter");
    }
}
