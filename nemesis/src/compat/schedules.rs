//! The released ways to draw and execute a schedule in its stored form.

use super::foreign_target::Foreign;
use crate::{
    Aims, Deck, FaultKind, FaultsError, Limits, NemesisReport, Observer, Options, Pace,
    PlannedFault, Possible, Requests, Scheduled, SharedState, Target, run_with,
};
use futures::future::BoxFuture;
use serde::{Deserialize, Serialize};
use std::sync::Arc;
use tokio::sync::watch;

/// The faults of a run.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Faults {
    /// The kinds, each once, in a fixed order.
    pub kinds: Vec<FaultKind>,
    /// True if faults overlap on purpose (`mix`).
    pub overlap: bool,
}

impl Faults {
    /// See [`Deck::LOSE_STORE`].
    pub const LOSE_STORE: &str = Deck::LOSE_STORE;
    /// `kill-one`, widened to all servers on the store's host.
    pub const KILL_HOST: &str = "kill-host";
    /// `kill-one`, widened to all servers on the hosts of the store's zone.
    pub const KILL_ZONE: &str = "kill-zone";
    /// The faults that kill a [`FailureDomain`](crate::FailureDomain).
    pub const DOMAINS: [&str; 2] = [Self::KILL_HOST, Self::KILL_ZONE];
    /// `kill-one` by deleting the store's pod.
    pub const DELETE_POD: &str = "delete-pod";
    /// The names that stand for an aimed `kill-one`.
    pub const SHORTHANDS: &[&str] = &[Self::KILL_HOST, Self::KILL_ZONE, Self::DELETE_POD];

    /// See [`Deck::exclusion`].
    pub fn exclusion(name: &str) -> String {
        Deck::exclusion(name)
    }

    /// See [`Deck::excluded`].
    pub fn excluded(name: &str) -> Option<&str> {
        Deck::excluded(name)
    }

    /// See [`Deck::known_names`].
    pub fn known_names() -> Vec<&'static str> {
        Deck::known_names()
    }

    /// See [`Deck::parse`].
    pub fn parse<S: AsRef<str>>(names: &[S]) -> Result<Self, FaultsError> {
        let mut faults = Self::of(&Deck::parse(names)?);
        faults.kinds.dedup();
        Ok(faults)
    }

    /// See [`Deck::fit`].
    pub fn fit(self, possible: &Possible) -> Result<Self, FaultsError> {
        Ok(Self::of(&self.deck().fit(possible)?))
    }

    /// Returns true if replicas are raised before the other faults and lowered after them.
    pub fn raises_replicas_first(&self) -> bool {
        self.deck().raised_first().is_some()
    }

    /// See [`Deck::warnings`].
    pub fn warnings(&self, possible: &Possible) -> Vec<String> {
        self.deck().warnings(possible)
    }

    fn of(deck: &Deck) -> Self {
        let with_kinds = deck.specs.iter().filter(|it| !it.fault.is_stored_by_name());
        Self { kinds: with_kinds.map(|it| it.fault.stored_kind()).collect(), overlap: deck.overlap }
    }

    fn deck(&self) -> Deck {
        Deck { specs: self.kinds.iter().map(|it| *it.spec()).collect(), overlap: self.overlap }
    }
}

/// The inputs that determine a schedule.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct ScheduleConfig {
    /// The enabled faults.
    pub faults: Faults,
    /// The number of replicas of a region when no fault is in force.
    pub replicas: u32,
    /// The average time from one fault's end to the next one's beginning, in milliseconds.
    pub interval_ms: u64,
    /// The shortest pause, milliseconds.
    pub pause_ms_min: u64,
    /// The longest pause, milliseconds.
    pub pause_ms_max: u64,
    /// The largest drift of a clock, fast or slow, in parts per million.
    pub drift_ppm_max: u32,
    /// True if PD's wall clock can be set too.
    pub all_clocks: bool,
    /// The kinds of request that the workload sends.
    pub requests: Requests,
    /// The length of the run, milliseconds.
    pub duration_ms: u64,
    /// The seed of everything drawn here.
    pub seed: u64,
}

/// Draws the schedule that a configuration determines.
pub fn schedule(config: &ScheduleConfig) -> Vec<PlannedFault> {
    let pace = Pace {
        replicas: config.replicas,
        interval_ms: config.interval_ms,
        pause_ms_min: config.pause_ms_min,
        pause_ms_max: config.pause_ms_max,
        drift_ppm_max: config.drift_ppm_max,
        all_clocks: config.all_clocks,
        requests: config.requests,
        duration_ms: config.duration_ms,
        seed: config.seed,
    };
    config.faults.deck().deal(&pace).iter().map(Scheduled::stored).collect()
}

/// Carries out a schedule against a target. Returns when its last fault is healed, or soon after
/// `stop` turns true.
pub fn run(
    schedule: &[PlannedFault],
    target: Arc<dyn Target>,
    observer: Arc<dyn Observer>,
    stop: watch::Receiver<bool>,
) -> BoxFuture<'_, NemesisReport> {
    run_within(schedule, Aims::new(), None, target, observer, stop)
}

/// Like [`run()`], with aimed faults. A fault that would exceed the limits takes fewer stores or
/// none, or ends early.
pub fn run_within(
    schedule: &[PlannedFault],
    aims: Aims,
    limits: Option<Limits>,
    target: Arc<dyn Target>,
    observer: Arc<dyn Observer>,
    stop: watch::Receiver<bool>,
) -> BoxFuture<'_, NemesisReport> {
    Box::pin(async move {
        let (faults, options) = (faults(schedule, &aims), Options { limits, ..Options::default() });
        run_with(&faults, options, Arc::new(Foreign(target)), observer, stop).await
    })
}

impl Limits {
    /// See [`Self::of_faults`].
    pub fn of(schedule: &[PlannedFault], size: (u32, u32), domain: &dyn Fn(usize) -> u32) -> Self {
        Self::of_faults(&faults(schedule, &Aims::new()), size, domain)
    }
}

impl SharedState {
    /// See [`Self::on`].
    pub fn new(
        target: Arc<dyn Target>,
        observer: Arc<dyn Observer>,
        stop: watch::Receiver<bool>,
    ) -> Self {
        Self::on(Arc::new(Foreign(target)), observer, stop)
    }
}

fn faults(schedule: &[PlannedFault], aims: &Aims) -> Vec<Scheduled> {
    let read = |(index, it): (usize, &PlannedFault)| match aims.get(&index) {
        Some(aim) => {
            Scheduled::of_stored(&PlannedFault { what: aim.sized(it.what), ..*it }, &aim.0)
        }
        None => Scheduled::of_stored(it, it.kind.spec()),
    };
    schedule.iter().enumerate().map(read).collect()
}
