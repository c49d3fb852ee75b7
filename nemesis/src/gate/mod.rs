//! The gate that every fault passes on a cluster that the tester did not start.
//!
//! In: the next [`Step`] of a fault, the user's [`Limits`], and the cluster's present state. Out:
//! permission, possibly after a wait. Invariants:
//! - no step begins while more servers are down by themselves than the user has accepted;
//! - no step begins during a healing, because that may still fail;
//! - a failed healing, or an obstacle that lasts for a minute, closes the gate for good;
//! - healing never waits for the gate.

pub(crate) mod limits;
mod rules;
mod step;

pub use step::{Evidence, Harm, Outage, Step};

use crate::{Limits, NetworkPlace, Pending, TargetError, awake};
use futures::{FutureExt, future::BoxFuture};
use parking_lot::{Mutex, MutexGuard};
use rules::{Decision, State};
use std::time::Duration;
use tokio::time::{Instant, sleep, timeout};

/// The time for an obstacle to pass. It outlasts PD's election, a store's heartbeat and a round of
/// tidb-operator, by which their views lag after a healing.
const PATIENCE: Duration = Duration::from_mins(1);
/// A slower reading would be outdated when it is complete.
const READ_WITHIN: Duration = Duration::from_secs(20);
/// The time between two readings. Steps that follow each other faster share one.
const READ_EVERY: Duration = Duration::from_secs(1);

/// A cluster whose faults pass the gate.
pub trait Guarded: Send + Sync {
    /// What the gate remembers about this cluster.
    fn ledger(&self) -> &Ledger;

    /// All stores and PD members that are down now, whatever the cause.
    fn outages(&self) -> BoxFuture<'_, Vec<Outage>>;

    /// Fails if the cluster's manager would replace a victim, or would not bring it back.
    fn check_return<'a>(&'a self, step: &'a Step) -> Pending<'a, ()>;
}

/// The user's consent, the active faults, and whether the gate has closed.
#[derive(Debug, Default)]
pub struct Ledger(Mutex<State>);

impl Ledger {
    fn state(&self) -> MutexGuard<'_, State> {
        self.0.lock()
    }
}

/// The gate of one cluster. It admits everything on a cluster that is not [`Guarded`].
#[derive(Clone, Copy)]
pub struct Gate<'a>(pub(crate) Option<&'a dyn Guarded>);

impl<'a> Gate<'a> {
    fn with<T>(self, act: impl FnOnce(&mut State) -> T) -> Option<T> {
        self.0.map(|cluster| act(&mut cluster.ledger().state()))
    }

    /// Notes the user's consent. Without limits, faults need a cluster in which nothing is down.
    pub fn agree(self, limits: Option<Limits>) {
        self.with(|state| state.limits = limits);
    }

    /// Waits until a step is safe. Its victims then count as ours until [`Self::heal`].
    pub fn admit(self, step: Step) -> Pending<'a, ()> {
        self.pass(step, true).boxed()
    }

    /// Without `takes`, it only waits until the step would be admitted.
    pub(crate) async fn pass(self, step: Step, takes: bool) -> Result<(), TargetError> {
        let Some(cluster) = self.0 else { return Ok(()) };
        let mut since = awake::Instant::now();
        loop {
            if let Some(why) = self.why_closed() {
                return Err(TargetError::Failed(why));
            }
            self.with(|state| state.waiting = Some(step.clone()));
            let reading = timeout(READ_WITHIN, read(cluster, &step)).await;
            let reading = reading.unwrap_or_else(|_| Err(too_slow()));
            {
                let mut state = cluster.ledger().state();
                match state.decide(&step, reading) {
                    Decision::Admit => {
                        state.waiting = None;
                        state.active.extend((takes && !step.victims.is_empty()).then_some(step));
                        return Ok(());
                    }
                    Decision::Skip(why) => {
                        state.waiting = None;
                        return Err(TargetError::Failed(why));
                    }
                    // One of our own faults may be the cause, and each of them has a deadline.
                    Decision::Wait(_) if state.is_busy() => since = awake::Instant::now(),
                    Decision::Wait(why) if since.elapsed() >= PATIENCE => state.closed = Some(why),
                    Decision::Wait(_) => {}
                }
            }
            sleep(READ_EVERY).await;
        }
    }

    /// Runs the healing of a fault's victims, and closes the gate if it fails.
    pub async fn heal<T>(
        self,
        fault: usize,
        victims: &[NetworkPlace],
        healing: impl Future<Output = Result<T, TargetError>>,
    ) -> Result<T, TargetError> {
        self.with(|state| state.healings += 1);
        let result = healing.await;
        self.with(|state| state.end_healing(fault, victims, result.as_ref().err()));
        result
    }

    /// Admits nothing from now on.
    pub(crate) fn close(self, why: &str) {
        self.with(|state| _ = state.closed.get_or_insert_with(|| why.into()));
    }

    /// The reason why no more faults are injected, if there is one.
    pub fn why_closed(self) -> Option<String> {
        self.with(|state| state.closed.clone())?
    }

    /// Waits until the gate has closed.
    pub async fn closed(self) -> String {
        loop {
            match self.why_closed() {
                Some(why) => return why,
                None => sleep(READ_EVERY).await,
            }
        }
    }

    /// Like [`Self::why_closed`], after the last healing. If the run ended while a step was waiting,
    /// this completes the wait, which tells an outage from a lagging view.
    pub fn conclude(self) -> BoxFuture<'a, Option<String>> {
        async move {
            if let Some(step) = self.with(State::end_faults)? {
                let _ = self.pass(step, false).await;
            }
            self.why_closed()
        }
        .boxed()
    }

    /// Says what is down now and what the user should do. It is empty unless the gate has closed.
    pub async fn advice(self) -> Vec<String> {
        let Some(cluster) = self.0.filter(|_| self.why_closed().is_some()) else {
            return Vec::new();
        };
        let mut lines: Vec<_> = cluster.outages().await.into_iter().map(|it| it.sentence).collect();
        lines.push(if lines.is_empty() {
            "all servers are up now; `jepsen-tikv heal` undoes any fault that is left".into()
        } else {
            "run `jepsen-tikv heal`, then start what is still down before you test again".into()
        });
        lines
    }
}

async fn read(cluster: &dyn Guarded, step: &Step) -> Result<Vec<Outage>, String> {
    if !step.victims.is_empty() {
        cluster.check_return(step).await.map_err(|it| it.to_string())?;
    }
    let last = cluster.ledger().state().reading.clone();
    if let Some((_, outages)) = last.filter(|(at, _)| at.elapsed() < READ_EVERY) {
        return Ok(outages);
    }
    let outages = cluster.outages().await;
    cluster.ledger().state().reading = Some((Instant::now(), outages.clone()));
    Ok(outages)
}

fn too_slow() -> String {
    format!("the cluster's state cannot be read within {} s", READ_WITHIN.as_secs())
}
