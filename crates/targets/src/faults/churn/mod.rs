//! Keeps the regions of a real cluster moving, merging and splitting.
//!
//! `scheduling` sets PD up and restores it, `splits` chooses the next splits, and `counting` adds up
//! what has finished. Each step compares PD with what is wanted, so none depends on an earlier one
//! having reached the present leader. No step cancels or replaces an operator.

mod counting;
pub(crate) mod scheduling;
mod splits;
#[cfg(test)]
mod tests;

use client::{DirectClient, DirectOptions, PdHttp, PdHttpError};
use counting::Counter;
use futures::future::try_join;
use histories::Key;
use nemesis::ChurnCounts;
use parking_lot::Mutex;
use scheduling::Mode;
use serde_json::Value;
pub(crate) use splits::SplitPoints;
use std::{sync::Arc, time::Duration};
use tokio::{task::JoinSet, time::timeout};

/// The deadline of a page of metrics. A paused server never responds.
const METRICS_WITHIN: Duration = Duration::from_secs(3);
/// The first split also connects to PD and to a store, which takes seconds on a busy machine.
const SPLIT_WITHIN: Duration = Duration::from_secs(10);
const PENDING_SPLITS_MAX: usize = 8;
/// PD shuffles leaders as fast as it can under any limit but 0, which leaves few regions free to
/// merge and few leaders time to serve. So it may do that in only one of this many steps.
const STEPS_PER_LEADER_SHUFFLE: u64 = 6;

/// The churn of one cluster.
#[derive(Debug)]
pub(crate) struct Churner {
    pd: PdHttp,
    endpoints: Vec<String>,
    state: Mutex<State>,
}

#[derive(Debug, Default)]
struct State {
    /// PD's section `schedule` before churn.
    original: Value,
    /// True from the first change until PD was seen to be restored.
    is_changed: bool,
    client: Option<Arc<DirectClient>>,
    counter: Counter,
    /// Each ends with true if its region was split.
    splits: JoinSet<bool>,
}

impl Churner {
    pub fn new(pd: PdHttp, endpoints: Vec<String>) -> Self {
        Self { pd, endpoints, state: Mutex::default() }
    }

    pub async fn prepare(&self) -> Result<(), PdHttpError> {
        let settings = scheduling::read(&self.pd).await?;
        let pages = self.pd.metrics_of_members(METRICS_WITHIN).await;
        let mut state = self.state.lock();
        // An earlier churn that could not be healed has left its own settings.
        if !state.is_changed {
            state.original = settings;
        }
        state.counter = Counter::default();
        state.counter.observe_metrics(&pages);
        Ok(())
    }

    pub async fn advance(&self, points: &SplitPoints, seed: u64) -> Result<(), PdHttpError> {
        let moves_leaders = seed.is_multiple_of(STEPS_PER_LEADER_SHUFFLE);
        self.switch(Mode::Churning { moves_leaders }).await?;
        let (regions, operators) = try_join(self.pd.regions(), self.pd.operators()).await?;
        let mut state = self.state.lock();
        state.counter.observe_regions(&regions);
        let room = PENDING_SPLITS_MAX - state.pending_splits();
        for key in points.choose(&regions, &operators, seed).into_iter().take(room) {
            let connect = || DirectClient::new(self.endpoints.clone(), DirectOptions::default());
            let client = Arc::clone(state.client.get_or_insert_with(|| Arc::new(connect())));
            state.splits.spawn(split(client, key));
        }
        Ok(())
    }

    pub async fn rest(&self) -> Result<bool, PdHttpError> {
        self.switch(Mode::Resting).await?;
        let is_idle = self.pd.operators().await?.is_empty();
        let regions = self.pd.regions().await?;
        let mut state = self.state.lock();
        state.counter.observe_regions(&regions);
        Ok(state.pending_splits() == 0 && is_idle)
    }

    pub async fn count(&self) -> ChurnCounts {
        let pages = self.pd.metrics_of_members(METRICS_WITHIN).await;
        let mut state = self.state.lock();
        state.counter.observe_metrics(&pages);
        state.counter.counts()
    }

    /// Returns true if PD was seen to be as before.
    pub async fn restore(&self) -> Result<bool, PdHttpError> {
        self.state.lock().splits = JoinSet::new();
        self.switch(Mode::Off).await?;
        // A leader that is just loading its schedulers writes back the settings that it had read.
        let is_restored = self.switch(Mode::Off).await?;
        let mut state = self.state.lock();
        (state.is_changed, state.client) = (!is_restored, None);
        Ok(is_restored)
    }

    async fn switch(&self, mode: Mode) -> Result<bool, PdHttpError> {
        let original = {
            let mut state = self.state.lock();
            state.is_changed = true;
            state.original.clone()
        };
        scheduling::switch(&self.pd, mode, &original).await
    }
}

impl State {
    /// Counts the splits that have ended, and returns the number of the others.
    fn pending_splits(&mut self) -> usize {
        while let Some(ended) = self.splits.try_join_next() {
            self.counter.splits += u64::from(ended.unwrap_or_default());
        }
        self.splits.len()
    }
}

async fn split(client: Arc<DirectClient>, key: Key) -> bool {
    let Ok(result) = timeout(SPLIT_WITHIN, client.split_at(&key)).await else { return false };
    result.inspect_err(|error| tracing::debug!(%error, "a region was not split")).is_ok()
}
