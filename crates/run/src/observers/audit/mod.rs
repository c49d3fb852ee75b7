//! Gathers the evidence of the audit (docs/audit.md) on real TiKV that the run started.
//!
//! In: a healed cluster. Out: the records of [`judge::checks::audit`]. The parts that only read come first,
//! because moving a leader or a replica can cure a stall. Only a round has the others.

mod census;
mod clients;
mod damage;
mod earlier_data;
#[cfg(test)]
mod fixtures;
pub(crate) mod orders;
mod placement;
mod polling;
mod scheduling;
mod snapshot_log;
mod watermark;

use super::observer::Observer;
use crate::{interrupt::Urgency, observers::liveness::Monitor, stage::session::Session};
use census::{Census, live_stores};
use clients::Clients;
use damage::LogTail;
use earlier_data::EarlierData;
use evidence::records::audit::{AuditRecord, Part, Report, Seen, Timers};
use futures::{
    FutureExt,
    future::{BoxFuture, join_all},
};
use parking_lot::Mutex;
use placement::Placement;
use plan::Plan;
use polling::{Failure, Polled, poll};
use rand::{SeedableRng, seq::SliceRandom};
use scheduling::{Eviction, Exercise, Repair};
use std::{collections::BTreeSet, sync::Arc, time::Duration};
use targets::{
    observe::observed_cluster::ObservedCluster, servers::lacks::Subject, under_test::UnderTest,
};
use tokio::{
    task::spawn_blocking,
    time::{sleep, timeout},
};
use watermark::Watermark;

/// The time for the audit of an ordinary run, and for that of a round after a signal.
const BRIEF: Duration = Duration::from_secs(3);
/// Safe-ts is not awaited if it advances less often than this, in a round and in another run.
const ROUND_ADVANCE_MS_MAX: u64 = 5_000;
const BRIEF_ADVANCE_MS_MAX: u64 = 1_000;
/// Merged regions accumulate without limit, so a census takes only this many from earlier runs.
const RETIRED_SAMPLE: usize = 20;
const TIMER_RETRIES: u32 = 3;
const TIMER_RETRY_AFTER: Duration = Duration::from_millis(500);

pub(super) struct Audit<'a> {
    session: &'a Session<'a>,
    monitor: Option<Arc<Monitor<'a, UnderTest>>>,
    /// The regions that were gone before the run, and that its census leaves out.
    retired: BTreeSet<u64>,
    /// `None` unless the run is a round.
    earlier: Option<Result<EarlierData, Failure>>,
    /// The ends of the stores' logs before the run.
    logs: Result<Vec<LogTail>, String>,
    left_behind: Mutex<Vec<String>>,
}

impl<'a> Audit<'a> {
    /// Reads what is compared later. Returns `None` if the target cannot be audited.
    pub async fn begin(
        session: &'a Session<'a>,
        monitor: Option<Arc<Monitor<'a, UnderTest>>>,
    ) -> Option<Self> {
        let (plan, pd) = (session.stage.plan, session.stage.cluster.pd());
        if !is_audited(plan) {
            return None;
        }
        let clients = Clients::new(session.stage);
        let stores = live_stores(pd).await.unwrap_or_default();
        if session.stage.cluster.lack_of(&Subject::Audit).is_some() {
            if plan.is_round() {
                let stores = stores.iter().map(|it| it.id).collect();
                session.recording.note(&AuditRecord::Unsupported(stores));
            }
            return None;
        }
        let on_disk = join_all(stores.iter().map(|it| clients.direct.stored_regions(it.id)));
        let on_disk = timeout(BRIEF, on_disk).await.unwrap_or_default();
        let on_disk: BTreeSet<u64> = on_disk.into_iter().flatten().flatten().collect();
        let gone = pd.regions().await.map(|all| &on_disk - &all.iter().map(|it| it.id).collect());
        let mut gone = Vec::from_iter(gone.unwrap_or_default());
        gone.shuffle(&mut rand_chacha::ChaCha8Rng::seed_from_u64(plan.config.seed));
        let retired = gone.into_iter().skip(RETIRED_SAMPLE).collect();
        let logs = LogTail::of_stores(&session.stage.cluster).await.map_err(|it| it.to_string());
        let mut audit =
            Self { session, monitor, retired, earlier: None, logs, left_behind: Mutex::default() };
        if let Some(rounds) = plan.rounds_prefix() {
            let read = EarlierData::read(&clients, rounds, &plan.config.workload.prefix);
            audit.earlier = Some(audit.unless_cut(read.boxed()).await);
        }
        Some(audit)
    }

    async fn run(&self) {
        let Session { stage, progress, recording, .. } = *self.session;
        let (pd, clients) = (stage.cluster.pd(), Clients::new(stage));
        progress.phase("auditing the cluster", None);
        let timing = match &self.monitor {
            Some(monitor) => monitor.timing(),
            None => stage.cluster.timing().await,
        };
        let timers = &Timers { timing, stale_peer_ms: self.stale_peer_ms().await };
        recording.note(&AuditRecord::Timers(timers.clone().into()));
        if self.session.is_hurried() {
            for part in Part::ALL {
                self.skip(part, "the run had already failed");
            }
            return;
        }
        let mut placement = Placement(pd);
        let (is_listed, is_placed, (), ()) = tokio::join!(
            self.census(&clients, timers),
            self.poll(Part::Placement, &mut placement, timers),
            self.watermark(&clients, timers),
            self.compare_earlier_data(&clients),
        );
        if stage.plan.is_round() {
            let (mut repair, mut eviction) =
                (Repair::new(pd, stage.plan.config.seed), Eviction::new(pd));
            tokio::join!(
                self.exercise(Part::Repair, &mut repair, timers, is_listed && is_placed),
                self.exercise(Part::Eviction, &mut eviction, timers, is_listed && is_placed),
            );
        }
    }

    /// Without this timer a stray replica is only a warning, so a round repeats a failed request.
    async fn stale_peer_ms(&self) -> Option<u64> {
        let stage = self.session.stage;
        let retries =
            if stage.plan.is_round() && !self.session.is_hurried() { TIMER_RETRIES } else { 0 };
        for _ in 0..retries {
            if let Some(ms) = stage.cluster.stale_peer_ms().await {
                return Some(ms);
            }
            sleep(TIMER_RETRY_AFTER).await;
        }
        stage.cluster.stale_peer_ms().await
    }

    /// Returns false if it was taken, and did not come to rest.
    async fn census(&self, clients: &Clients, timers: &Timers) -> bool {
        let cluster = &self.session.stage.cluster;
        if let Some(why) = cluster.lack_of(&Subject::AuditedCensus) {
            self.skip(Part::Census, &why);
            return true;
        }
        let mut census = Census::new(cluster.pd(), &clients.direct, &self.retired);
        self.poll(Part::Census, &mut census, timers).await
    }

    async fn watermark(&self, clients: &Clients, timers: &Timers) {
        let is_round = self.session.stage.plan.is_round();
        let advance_ms_max = if is_round { ROUND_ADVANCE_MS_MAX } else { BRIEF_ADVANCE_MS_MAX };
        if let Some(why) = self.session.stage.cluster.lack_of(&Subject::AuditedWatermark) {
            self.skip(Part::Watermark, &why);
        } else if (1..=advance_ms_max).contains(&timers.timing.advance_ts_ms) {
            self.poll(Part::Watermark, &mut Watermark::new(self.session, clients), timers).await;
        } else {
            self.skip(Part::Watermark, "resolved-ts is off, or advances too rarely");
        }
    }

    async fn report_failed_snapshots(&self) -> Result<(), String> {
        let Session { stage, recording, .. } = *self.session;
        let earlier = self.logs.as_ref()?;
        for log in LogTail::of_stores(&stage.cluster).await.map_err(|error| error.to_string())? {
            let (store, tail) = (log.store, log.since(earlier));
            let search = spawn_blocking(move || tail.failed_snapshots());
            let found = search.await.unwrap_or_else(|error| Err(error.into()));
            for failed in found.map_err(|error| format!("store-{store}: {error}"))? {
                recording.note(&AuditRecord::FailedSnapshot(failed));
            }
        }
        Ok(())
    }

    async fn compare_earlier_data(&self, clients: &Clients) {
        let began_ns = self.session.recording.now_ns();
        match &self.earlier {
            None => {}
            Some(Ok(data)) => {
                let seen = self.unless_cut(data.compare(clients).boxed()).await;
                let seen = seen.unwrap_or_else(|it| Seen::Unchecked(it.to_string()));
                self.report(Part::EarlierData, seen, began_ns);
            }
            Some(Err(failure)) => {
                let why = format!("the read before the faults failed: {failure}");
                self.report(Part::EarlierData, Seen::Unchecked(why), 0);
            }
        }
    }

    async fn exercise(&self, part: Part, it: &mut dyn Exercise, timers: &Timers, is_calm: bool) {
        let Session { stage, interrupt, .. } = *self.session;
        let shape = &stage.plan.config.cluster;
        let subject =
            if part == Part::Repair { Subject::AuditedRepair } else { Subject::AuditedEviction };
        if let Some(why) = stage.cluster.lack_of(&subject) {
            return self.skip(part, &why);
        } else if !is_calm {
            return self.skip(part, "the replicas were not at rest");
        } else if interrupt.urgency() >= Urgency::Early {
            return self.skip(part, "the run was interrupted");
        } else if shape.replicas.min(shape.stores) < 2 {
            return self.skip(part, "regions have one replica");
        }
        let schedule = stage.cluster.pd().schedule().await.unwrap_or_default();
        if schedule[it.limit()] == 0 {
            return self.skip(part, &format!("PD's {} is 0", it.limit()));
        }
        self.poll(part, it, timers).await;
        if let Err(error) = scheduling::undo(it).await {
            self.left_behind
                .lock()
                .push(format!("the audit's {} was not undone: {error}", part.name()));
        }
    }

    /// Returns true if the part came to rest.
    async fn poll(&self, part: Part, it: &mut dyn Polled, timers: &Timers) -> bool {
        let began_ns = self.session.recording.now_ns();
        let seen = poll(it, timers, self.cut().boxed()).await;
        let is_at_rest = matches!(&seen, Seen::Polled { left, .. } if left.is_empty());
        let has_crashed = !is_at_rest && self.session.stage.cluster.lost().is_some();
        let seen = if has_crashed { Seen::Unchecked("a server exited".into()) } else { seen };
        self.report(part, seen, began_ns);
        is_at_rest
    }

    /// Completes when the audit must not wait any longer.
    async fn cut(&self) {
        let time_is_up = async {
            if self.session.stage.plan.is_round() {
                self.session.interrupt.at_least(Urgency::Early).await;
            }
            sleep(BRIEF).await;
        };
        tokio::select! {
            biased;
            () = self.session.lost() => {}
            () = time_is_up => {}
        }
    }

    async fn unless_cut<T>(&self, read: BoxFuture<'_, Result<T, Failure>>) -> Result<T, Failure> {
        tokio::select! {
            biased;
            result = read => result,
            () = self.cut() => Err("the run ended first".into()),
        }
    }

    fn skip(&self, part: Part, why: &str) {
        self.report(part, Seen::Skipped(why.into()), self.session.recording.now_ns());
    }

    fn report(&self, part: Part, seen: Seen, began_ns: u64) {
        let doubt = match &self.monitor {
            _ if self.session.interrupt.urgency() >= Urgency::Early => {
                Some("the run was interrupted".into())
            }
            Some(monitor) => monitor.doubt_since(began_ns),
            None => Some("the liveness checks, which measure the machine's load, were off".into()),
        };
        self.session.recording.note(&AuditRecord::Report(Report { part, seen, doubt }));
    }
}

impl Observer<'_> for Audit<'_> {
    fn settled(&self, is_whole: bool) -> BoxFuture<'_, ()> {
        Box::pin(async move {
            let is_due = is_whole || self.session.is_hurried();
            if is_due && self.session.stage.cluster.lost().is_none() {
                self.run().await;
            }
            if let Err(why) = self.report_failed_snapshots().await {
                self.session.recording.note(&AuditRecord::UnreadLog(why));
            }
        })
    }

    fn left_behind(&self) -> Vec<String> {
        self.left_behind.lock().clone()
    }
}

/// Returns true if a run of this plan ends with an audit. Only a round promises its results.
pub(crate) fn is_audited(plan: &Plan) -> bool {
    plan.config.target.capabilities().controls_tikv()
        && plan.traits().runs_workload()
        && !plan.execution.is_brief
}

/// Returns true if a run of this plan has to record the results of an audit.
pub(super) fn is_promised(plan: &Plan) -> bool {
    is_audited(plan) && plan.is_round() || gives_orders(plan)
}

/// Returns true for a search of administration that gives orders, and so promises their audit.
fn gives_orders(plan: &Plan) -> bool {
    plan.traits().own_workload == plan::kind::ADMIN.own_workload
        && !(plan.traits().lists_episodes)(plan)
        && plan.config.cluster.stores > 1
        && u128::from(plan.config.time_ms) >= episodes::admin::ORDERS_FROM.as_millis()
}
