//! Makes the observations that the liveness checks need, in real and in virtual time.
//!
//! `prober` times each region's outages while faults are active, `waits` and `background` await
//! what must happen by itself after healing, `machine` gathers evidence of starvation, and
//! `lost_store` is the fault that is never healed. Between faults nothing is sent, so that regions
//! can be idle. `requests` looks for single requests that hang, `voters` for replicas that get no
//! writes, and `service` samples the clients.

mod background;
mod look;
mod lost_store;
mod machine;
pub(super) mod observer;
mod prober;
mod repairs;
mod requests;
mod service;
mod unfinished;
mod voters;
mod waits;

pub(crate) use background::required_checks;
pub(crate) use machine::with_starvation;

use crate::{
    recording::Recording,
    stage::{ClusterUnderTest, Stage},
};
use ::liveness::{Check, Observation, Setup};
use client::{DirectClient, direct::ProbedRegion};
use histories::{Key, What};
use machine::Machine;
use nemesis::Observer;
use parking_lot::Mutex;
use proto::keys::KeyMode;
use std::{
    sync::{Arc, atomic::AtomicU64},
    time::Duration,
};
use tokio::sync::watch;

/// The longest wait of a [hurried](Monitor::hurry) monitor.
const HURRIED_WITHIN: std::time::Duration = std::time::Duration::from_secs(10);

/// What the nemesis is doing.
#[derive(Debug, Clone, Copy, Default)]
struct Activity {
    /// The number of steps that began a fault, and of those that healed one.
    hurts: u64,
    heals: u64,
    has_faults: bool,
    is_over: bool,
    /// True if the run has failed already, and waits out no more bounds.
    is_hurried: bool,
}

/// The observer of one run's liveness.
pub(crate) struct Monitor<'a, C> {
    cluster: &'a C,
    client: DirectClient,
    recording: Arc<Recording>,
    setup: Mutex<Setup>,
    mode: KeyMode,
    /// Replica reads can crash some releases, so an attached cluster gets them only on request.
    reads_followers: bool,
    /// Under churn, any voter may need a snapshot before PD knows that.
    has_churn: bool,
    /// The workload's keys, and those of the idle regions.
    range: (Key, Key),
    idle_range: Option<(Key, Key)>,
    /// The workload's regions, as last seen.
    regions: Mutex<Vec<ProbedRegion>>,
    /// The timestamp of the next transactional probe.
    serial: AtomicU64,
    machine: Machine,
    activity: watch::Sender<Activity>,
    /// The samples so far, while the run waits to check its baseline.
    baseline: Mutex<Option<::liveness::Series>>,
}

/// Passes the nemesis's events on, and tells the monitor of them.
struct Notifying {
    inner: Arc<dyn Observer>,
    activity: watch::Sender<Activity>,
}

impl<'a, C: ClusterUnderTest> Monitor<'a, C> {
    /// Records the setup, which turns the checks on.
    pub(crate) fn begin(stage: &'a Stage<'_, C>, recording: &Arc<Recording>, setup: Setup) -> Self {
        let (range, config) = (stage.counted_range(), &stage.plan.config);
        let is_transactional = stage.workload.is_transactional();
        let monitor = Self {
            cluster: &*stage.cluster,
            client: stage.direct_library(),
            recording: Arc::clone(recording),
            setup: Mutex::new(setup.clone()),
            mode: if is_transactional { KeyMode::Transactional } else { KeyMode::Raw },
            reads_followers: config.target.is_ours()
                || config.workload.replica_read != plan::config::ReplicaRead::Leader,
            has_churn: stage.plan.has_fault(|it| it.action == nemesis::Verb::Churn),
            range: (range.start.into_bytes(), range.end.into_bytes()),
            idle_range: stage.plan.idle_range(),
            regions: Mutex::default(),
            serial: AtomicU64::new(1),
            machine: Machine::new(!config.target.capabilities().virtual_time),
            activity: watch::Sender::default(),
            baseline: Mutex::default(),
        };
        monitor.record(&Observation::Setup(setup));
        monitor
    }

    /// The observer for the nemesis.
    pub(crate) fn notified_by(&self, inner: Arc<dyn Observer>) -> Arc<dyn Observer> {
        Arc::new(Notifying { inner, activity: self.activity.clone() })
    }

    /// Probes while `work` injects and heals faults, and then until every region serves. Also
    /// returns false if one did not. A failure of `work` ends it at once.
    pub(crate) async fn during<T, E>(
        &self,
        work: impl Future<Output = Result<T, E>>,
    ) -> Result<(T, bool), E> {
        let work = async {
            let worked = work.await?;
            self.activity.send_modify(|it| (it.has_faults, it.is_over) = (false, true));
            Ok(worked)
        };
        let observe =
            async { Ok(futures::future::join(self.probe_regions(), self.time_repairs()).await.0) };
        futures::try_join!(work, observe)
    }

    /// Cuts all further waits short. They then end within their bounds, and so decide nothing.
    pub(crate) fn hurry(&self) {
        self.activity.send_modify(|it| it.is_hurried = true);
    }

    /// Returns true if a wait of this length is not worth continuing.
    fn gives_up(&self, waited: Duration) -> bool {
        self.is_too_hurried_for(waited) || self.cluster.lost().is_some()
    }

    /// The same for a region that does not serve. With a majority it must serve although a server
    /// has exited, so it still gets the time of a failover.
    fn gives_up_on_region(&self, waited: Duration) -> bool {
        let failover = Duration::from_millis(self.timing().bound(Check::Failover, false).ms);
        self.is_too_hurried_for(waited) || (waited > failover && self.cluster.lost().is_some())
    }

    fn is_too_hurried_for(&self, waited: Duration) -> bool {
        self.activity.borrow().is_hurried && waited > HURRIED_WITHIN
    }

    /// Says why a stall from this time until now would prove nothing.
    pub(crate) fn doubt_since(&self, begin_ns: u64) -> Option<String> {
        let assumed = self.timing().is_assumed.then(|| "the servers' timers are not known".into());
        self.machine.since(begin_ns).starvation().or(assumed)
    }

    /// Says what the machine lacked in this time.
    pub(crate) fn starvation_during(&self, begin_ns: u64, end_ns: u64) -> Option<String> {
        self.machine.during(begin_ns, end_ns).starvation()
    }

    /// The shortest time that a failover may get.
    pub(crate) fn failover_bound(&self) -> Duration {
        Duration::from_millis(self.setup.lock().failover_bound(false).ms)
    }

    /// Returns true if the nemesis has injected a fault, or had PD change the cluster.
    pub(crate) fn has_seen_faults(&self) -> bool {
        let activity = self.activity.borrow();
        activity.hurts + activity.heals > 0
    }

    fn record(&self, observation: &Observation) {
        self.recording.nemesis_all(observation.events());
    }

    pub(crate) fn timing(&self) -> ::liveness::Timing {
        self.setup.lock().timing.clone()
    }
}

impl Observer for Notifying {
    fn record(&self, what: What) -> u64 {
        use histories::StepKind::{AsksPd, Disturbs, Heals, Hurts, Restores};
        let kind = if let What::FaultComplete(it) = &what { Some(it.step.kind()) } else { None };
        let at_ns = self.inner.record(what);
        match kind {
            Some(Hurts | Disturbs) => self.activity.send_modify(|it| it.hurts += 1),
            Some(Heals | Restores | AsksPd) => self.activity.send_modify(|it| it.heals += 1),
            _ => {}
        }
        at_ns
    }

    fn acknowledged_writes(&self) -> u64 {
        self.inner.acknowledged_writes()
    }

    fn successes(&self) -> Option<u64> {
        self.inner.successes()
    }

    fn waiting_writes(&self, for_at_least: Duration) -> u64 {
        self.inner.waiting_writes(for_at_least)
    }

    fn in_force(&self, names: &[&'static str]) {
        self.inner.in_force(names);
        self.activity.send_if_modified(|it| {
            it.has_faults = !names.is_empty();
            false
        });
    }
}
