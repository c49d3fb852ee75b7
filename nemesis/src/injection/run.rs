//! Carries out a schedule: begins each fault when it is due, ends all of them, heals what is left.
//!
//! In: planned faults, a [`Cluster`], an [`Observer`] (the run), and a switch that ends it early.
//! Out: a [`NemesisReport`]. Invariants:
//! - on return every store runs again and the number of replicas is the one found, or the report
//!   says what failed;
//! - if the future of [`run_with`] is dropped or panics, every paused process is resumed at once;
//! - every wait also ends when the switch is thrown.

use crate::{
    Cluster, Observer, Scheduled, Verb,
    gate::Gate,
    injection::{
        inject,
        options::Options,
        record::FaultRecord,
        shared_state::{CutShort, POLL, SharedState},
    },
};
use futures::{FutureExt, future::BoxFuture};
use std::{collections::BTreeMap, sync::Arc, time::Duration};
use tokio::{
    sync::watch,
    task::{Id, JoinSet},
    time::Instant,
};

/// The load without a fault between a fault that took longer than planned and the next one.
const BREATH: Duration = Duration::from_millis(500);
/// The least time for which clients must have succeeded again before the next fault begins.
const SERVED_FOR: Duration = Duration::from_millis(500);
/// The longest such time. If a fault and the recovery from it took longer than planned, as on a
/// busy machine, so does all that must happen between two faults: clients get the time that was
/// lost.
const SERVED_FOR_MAX: Duration = Duration::from_secs(5);
/// A gap of this length without a success restarts that time.
const STALLED: Duration = Duration::from_secs(1);
/// The longest wait for it: a cluster that does not serve again gets the other faults too.
const SERVED_WITHIN: Duration = Duration::from_secs(30);

/// The reason that a fault was not begun.
const ENDED: &str = "the run ended first";

/// The result of a schedule.
#[derive(Debug, Clone, Default, PartialEq)]
pub struct NemesisReport {
    /// The records, one per planned fault, in the plan's order.
    pub records: Vec<FaultRecord>,
    /// The failures of the final healing, in sentences.
    pub unhealed: Vec<String>,
}

/// Executes a schedule. Returns when its last fault is healed, or soon after `stop` turns true.
pub fn run_with(
    schedule: &[Scheduled],
    options: Options,
    target: Arc<dyn Cluster>,
    observer: Arc<dyn Observer>,
    stop: watch::Receiver<bool>,
) -> BoxFuture<'_, NemesisReport> {
    async move {
        // Declared first, thus dropped last: after the tasks that could still hurt a store.
        let guard = ResumeOnDrop::new(Arc::clone(&target));
        Gate::of(&*target).agree(options.limits);
        let changes_replicas =
            schedule.iter().any(|it| matches!(it.fault.action, Verb::MaxReplicas { .. }));

        let shared = Arc::new(SharedState::on(target, observer, stop).with(options));
        if changes_replicas {
            shared.note_initial_replicas().await;
        }
        let mut faults = Faults::new(Arc::clone(&shared));
        let refused = faults.carry_out(schedule).await;
        faults.finish_all().await;
        std::mem::swap(&mut faults.tasks, &mut faults.background);
        faults.finish_all().await;
        let refused = Gate::of(&*shared.target).why_closed().unwrap_or(refused);
        let mut records = faults.records;
        for (fault, planned) in schedule.iter().enumerate() {
            records.entry(fault).or_insert_with(|| {
                let name = planned.fault.recorded_name(&shared.options.requested);
                FaultRecord::not_injected(fault, name, refused.clone())
            });
        }
        let unhealed = shared.heal("healed").await;
        guard.disarm();
        NemesisReport { records: records.into_values().collect(), unhealed }
    }
    .boxed()
}

/// The faults in force, and the records of those that are over.
struct Faults {
    shared: Arc<SharedState>,
    tasks: JoinSet<FaultRecord>,
    /// The faults that later ones do not wait for.
    background: JoinSet<FaultRecord>,
    places: BTreeMap<Id, (usize, &'static str)>,
    records: BTreeMap<usize, FaultRecord>,
}

impl Faults {
    fn new(shared: Arc<SharedState>) -> Self {
        let (tasks, background, places, records) = Default::default();
        Self { shared, tasks, background, places, records }
    }

    /// Begins fault after fault. Returns the reason that the remaining faults were not begun.
    async fn carry_out(&mut self, schedule: &[Scheduled]) -> String {
        let start = Instant::now();
        let mut origin = start;
        for (fault, planned) in schedule.iter().enumerate() {
            let begin = Duration::from_millis(planned.begin_ms);
            let mut breath = BREATH;
            if !planned.overlaps {
                self.finish_all().await;
                self.shared.round(std::mem::take);
                match self.await_service(origin + begin).await {
                    Ok(true) => breath = Duration::ZERO,
                    Ok(false) => {}
                    Err(CutShort) => return ENDED.into(),
                }
            }
            if !planned.overlaps {
                // A fault that took longer than planned moves all later ones; the gaps between them
                // stay.
                let late = Instant::now().saturating_duration_since(origin + begin);
                if !late.is_zero() {
                    origin += late + breath;
                } else if self.shared.options.catches_up {
                    let rest = (origin + begin).saturating_duration_since(Instant::now());
                    origin -= (rest / 2).min(origin - start);
                }
            }
            tokio::select! {
            biased;
                () = tokio::time::sleep_until(origin + begin) => {}
                () = self.shared.stop_requested() => return ENDED.into(),
            }

            if let Some(why) = Gate::of(&*self.shared.target).why_closed() {
                return why;
            }
            let is_background = planned.fault.is_background();
            let tasks = if is_background { &mut self.background } else { &mut self.tasks };
            let task = tasks.spawn(inject(self.shared.for_one_fault(), fault, *planned));
            let name = planned.fault.recorded_name(&self.shared.options.requested);
            self.places.insert(task.id(), (fault, name));
            if planned.required && !is_background {
                self.finish_all().await;
                let record = self.records.get(&fault);
                if record.is_none_or(|record| record.error.is_some()) {
                    return format!("the preceding {name} failed");
                }
            }
        }
        String::new()
    }

    /// Waits until clients have succeeded again for a while after a fault, up to a limit. Returns
    /// true if they have. The next fault is due at `due`.
    async fn await_service(&self, due: Instant) -> Result<bool, CutShort> {
        let count = || self.shared.observer.successes();
        let (Some(mut last), false) = (count(), self.records.is_empty()) else { return Ok(false) };
        let begun = Instant::now();
        let is_dense = self.shared.options.provokes_races;
        // The beginning of the current successes, and the time of the last one seen.
        let (mut since, mut seen) = (None, begun);
        while begun.elapsed() < self.shared.options.served_within.unwrap_or(SERVED_WITHIN) {
            if self.shared.hold(POLL).await {
                return Err(CutShort);
            }
            let (now, successes) = (Instant::now(), count().unwrap_or_default());
            if successes != last {
                (last, seen) = (successes, now);
                let since = *since.get_or_insert(now);
                let behind = since.saturating_duration_since(due);
                let wanted = if is_dense { behind / 4 } else { behind.max(SERVED_FOR) };
                if now - since >= wanted.min(SERVED_FOR_MAX) {
                    return Ok(true);
                }
            } else if now - seen > STALLED {
                since = None;
            }
        }
        Ok(false)
    }

    async fn finish_all(&mut self) {
        while let Some(ended) = self.tasks.join_next_with_id().await {
            match ended {
                Ok((_, record)) => {
                    self.records.insert(record.fault, record);
                }
                // A bug of ours in one fault; the shared field still has its victims and heals
                // them.
                Err(error) => {
                    if let Some(&(fault, name)) = self.places.get(&error.id()) {
                        let reason = format!("the nemesis itself failed: {error}");
                        Gate::of(&*self.shared.target).close(&reason);
                        let record = FaultRecord::not_injected(fault, name, reason);
                        self.shared.over(&record);
                        self.records.insert(fault, record);
                    }
                }
            }
        }
    }
}

/// Resumes everything at the end of its scope, unless it was disarmed.
struct ResumeOnDrop {
    target: Arc<dyn Cluster>,
    armed: bool,
}

impl ResumeOnDrop {
    fn new(target: Arc<dyn Cluster>) -> Self {
        Self { target, armed: true }
    }

    /// Disarms the guard after everything was healed in order.
    fn disarm(mut self) {
        self.armed = false;
    }
}

impl Drop for ResumeOnDrop {
    fn drop(&mut self) {
        if self.armed {
            self.target.resume_all_now();
        }
    }
}
