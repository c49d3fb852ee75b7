//! Churn: PD moves and merges regions at random while the tester splits them.
//!
//! It lasts for most of a run, and other faults do not wait for it. A fault that takes one region
//! through several steps could never finish meanwhile, so churn rests for as long as that lasts.

#[cfg(test)]
mod tests;

use crate::{
    Churn,
    injection::{Ended, Injection, shared_state::SharedState},
    polling::poll_until,
    view::TargetError,
};
use histories::{FaultEvent, FaultStep, What, fault::field};
use rand::RngExt;
use serde_json::json;
use std::{convert::Infallible, sync::Arc, time::Duration};
use tokio::time::{sleep, timeout};

const STEP_EVERY: Duration = Duration::from_millis(400);
/// A killed member of PD takes along what it has finished since the last count.
const COUNT_EVERY: Duration = Duration::from_secs(3);
/// The longest wait for PD's operators to end. One that needs a stopped store does not.
const STEADY_WITHIN: Duration = Duration::from_secs(8);
/// The time for which PD may fail at the start and the end. It outlasts an election.
const PD_WITHIN: Duration = Duration::from_secs(45);

/// Churn rests until this is dropped.
pub(crate) struct Rest(Arc<SharedState>);

impl Drop for Rest {
    fn drop(&mut self) {
        self.0.churn(|it| it.rests -= 1);
    }
}

impl Injection {
    pub(super) async fn churn(&mut self) -> Result<(), Ended> {
        let shared = Arc::clone(&self.shared);
        let churn = shared.target.churn()?;
        // PD has one set of schedulers, so a second churn follows the first.
        while shared.churn(|it| std::mem::replace(&mut it.is_active, true)) {
            self.hold(STEP_EVERY.as_millis() as u64).await?;
        }
        let result = self.churn_alone(&shared, churn).await;
        shared.churn(|it| it.is_active = false);
        result
    }

    async fn churn_alone(&mut self, shared: &SharedState, churn: &dyn Churn) -> Result<(), Ended> {
        if shared.until(PD_WITHIN, || async { churn.prepare().await.ok() }).await?.is_none() {
            // The last failure says why.
            churn.prepare().await?;
        }
        shared.churn(|it| it.has_begun = true);
        let start = FaultEvent::new(FaultStep::StartChurn);
        self.begin(start.clone().with(field::LENGTH_MS, self.fault.length_ms));
        self.complete(start);

        let mut failure = None;
        let is_cut_short = tokio::select! {
            biased;
            is_cut_short = shared.hold(Duration::from_millis(self.fault.length_ms)) => is_cut_short,
            never = drive(shared, churn, &mut self.random, &mut failure) => match never {},
            never = keep_counting(churn) => match never {},
        };
        self.stop_churn(churn, failure).await?;
        if is_cut_short { Err(Ended::CutShort) } else { Ok(()) }
    }

    async fn stop_churn(
        &mut self,
        churn: &dyn Churn,
        last_failure: Option<TargetError>,
    ) -> Result<(), TargetError> {
        let stop = FaultEvent::new(FaultStep::StopChurn);
        let stop = stop.with(field::FAULT, self.record.fault as u64);
        self.shared.observer.record(What::FaultInvoke(stop));
        let steady = async {
            while !matches!(churn.rest().await, Ok(true)) {
                sleep(STEP_EVERY).await;
            }
        };
        // The liveness checks wait for the operators that are left.
        let _ = timeout(STEADY_WITHIN, steady).await;
        let (counts, restored) = (churn.count().await, restore(churn).await);

        let mut stopped = FaultEvent::read(FaultStep::StopChurn, json!({ "finished": counts }));
        // Leaders also move, and regions split, while PD cannot change a single replica.
        let is_confirmed = counts.replica_moves + counts.merges > 0;
        if is_confirmed {
            stopped.set(field::TOUCHED, counts.to_string());
            self.record.effects.push(counts.to_string());
        }
        let failure = restored.err().or(last_failure.filter(|_| !is_confirmed));
        if let Some(failure) = &failure {
            stopped.set(field::ERROR, failure.to_string());
        }
        self.complete(stopped);
        failure.map_or(Ok(()), Err)
    }

    /// Returns true while PD shuffles leaders, and merges away the regions that a fault would move.
    pub(super) fn is_churning(&self) -> bool {
        self.shared.churn(|it| it.is_active && it.rests == 0)
    }

    /// Lets churn rest if this fault needs that, and waits until the regions are steady.
    pub(super) async fn steady_regions(&self) -> Result<Option<Rest>, Ended> {
        if !self.fault.needs_steady_regions() {
            return Ok(None);
        }
        self.shared.churn(|it| it.rests += 1);
        let rest = Rest(Arc::clone(&self.shared));
        let is_steady = || self.shared.churn(|it| it.is_steady || !it.is_active);
        self.shared.until(STEADY_WITHIN, || std::future::ready(is_steady().then_some(()))).await?;
        Ok(Some(rest))
    }

    /// Returns true if regions move and vanish by themselves during this fault.
    pub(crate) fn is_under_churn(&self) -> bool {
        !self.fault.needs_steady_regions() && self.shared.churn(|it| it.is_active)
    }
}

impl SharedState {
    /// Restores PD once more, because a member that was paused may have passed on an old request.
    pub(crate) async fn heal_churn(&self) -> Result<(), TargetError> {
        if self.churn(|it| it.has_begun) { restore(self.target.churn()?).await } else { Ok(()) }
    }
}

/// Takes step after step. They fail while PD has no leader, so only the last failure is kept.
async fn drive(
    shared: &SharedState,
    churn: &dyn Churn,
    random: &mut impl RngExt,
    failure: &mut Option<TargetError>,
) -> Infallible {
    loop {
        let must_rest = shared.churn(|it| {
            it.is_steady &= it.rests > 0;
            it.rests > 0
        });
        let step = if must_rest {
            churn.rest().await.map(|is_steady| shared.churn(|it| it.is_steady = is_steady))
        } else {
            churn.advance(random.random()).await
        };
        *failure = step.err().or(failure.take());
        sleep(STEP_EVERY).await;
    }
}

async fn keep_counting(churn: &dyn Churn) -> Infallible {
    loop {
        sleep(COUNT_EVERY).await;
        churn.count().await;
    }
}

/// Keeps trying even after the run has ended, since a later run may use the cluster.
async fn restore(churn: &dyn Churn) -> Result<(), TargetError> {
    poll_until(PD_WITHIN, STEP_EVERY, || churn.restore()).await
}
