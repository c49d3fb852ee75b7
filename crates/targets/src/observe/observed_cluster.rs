//! A cluster as it is seen from outside: waiting until it is healthy, and splitting its regions.
//!
//! In: an [`ObservedCluster`], real or simulated, and the time that it may take. Out: a healthy
//! cluster, or the first missing part. This is the only waiting and the only splitting; clusters
//! differ in what they look at, how often, and in the words for it.

#![warn(clippy::disallowed_types, reason = "simulations run this module")]

use crate::UnderTestError;
use histories::Key;
use nemesis::{awake, polling::poll_until};
use std::{
    ops::ControlFlow::{Break, Continue},
    time::Duration,
};
use tokio::time::{Instant, sleep};

/// The number of regions of a new embedded cluster, as with PD 7.1 to 8.5.
pub const NEW_CLUSTER_REGIONS: usize = 5;
/// The time after which PD is asked again for a split that it has not done yet.
const ASK_AGAIN: Duration = Duration::from_secs(1);

/// A region's id and its bounds.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Bounds {
    /// The region.
    pub region: u64,
    /// The lower bound, inclusive.
    pub start: Key,
    /// The upper bound, exclusive; `None` = no bound.
    pub end: Option<Key>,
}

/// A cluster that can be observed and split.
pub trait ObservedCluster: Sync {
    /// The time between two looks while it is not healthy.
    const LOOK_EVERY: Duration;
    /// The time between two looks while it is being split.
    const LOOK_AT_SPLITS_EVERY: Duration;

    /// The first missing part, or the reason why it cannot be seen; `None` = the cluster is healthy.
    fn missing(&self) -> impl Future<Output = Option<String>> + Send;

    /// The end of a process that makes further waiting useless, in a sentence.
    fn lost(&self) -> Option<String> {
        None
    }

    /// The sentence for a cluster that is not healthy in time.
    fn describe_unhealthy(&self, waited: Duration, missing: &str) -> String;

    /// The regions.
    fn bounds(&self) -> impl Future<Output = Result<Vec<Bounds>, UnderTestError>> + Send;

    /// Asks PD to split a region at these keys. PD refuses while it changes the region in another
    /// way; it is asked again.
    fn split_region(&self, region: u64, keys: Vec<Key>) -> impl Future<Output = ()> + Send;

    /// Notes the number of splits made, for a cluster that counts its regions.
    fn note_splits(&self, _splits: usize) {}

    /// Waits until every store is up and every region has its replicas, caught up, and a leader.
    fn await_healthy(
        &self,
        patience: Duration,
    ) -> impl Future<Output = Result<(), UnderTestError>> + Send {
        async move {
            let until = Instant::now() + patience;
            match self.await_healthy_until(until).await? {
                None => Ok(()),
                Some(missing) => {
                    Err(UnderTestError::NotServing(self.describe_unhealthy(patience, &missing)))
                }
            }
        }
    }

    /// Waits until the cluster is healthy. Returns the missing part if it is not in time.
    fn await_healthy_until(
        &self,
        until: Instant,
    ) -> impl Future<Output = Result<Option<String>, UnderTestError>> + Send {
        let until = awake::Instant::now() + until.saturating_duration_since(Instant::now());
        async move {
            let look = || async {
                let Some(missing) = self.missing().await else { return Break(Ok(None)) };
                match self.lost() {
                    Some(ended) => Break(Err(UnderTestError::Process(ended))),
                    None => Continue(Ok(Some(missing))),
                }
            };
            let within = until - awake::Instant::now();
            let (Break(last) | Continue(last)) = poll_until(within, Self::LOOK_EVERY, look).await;
            last
        }
    }

    /// Splits the regions at these keys, as an administrator would through PD, and waits until PD
    /// knows the new ones. Regions that are split already stay as they are.
    fn split_at(
        &self,
        keys: &[Key],
        patience: Duration,
    ) -> impl Future<Output = Result<(), UnderTestError>> + Send {
        async move {
            let deadline = awake::Instant::now() + patience;
            let mut requested_at = None;
            loop {
                let regions = self.bounds().await?;
                let is_bound = |key: &Key| {
                    regions
                        .iter()
                        .any(|region| region.start == *key || region.end.as_ref() == Some(key))
                };
                let open: Vec<&Key> = keys.iter().filter(|key| !is_bound(key)).collect();
                if open.is_empty() {
                    self.note_splits(keys.len());
                    return Ok(());
                }
                if awake::Instant::now() >= deadline {
                    return Err(UnderTestError::NotServing(format!(
                        "{} of {} splits did not finish within {} s",
                        open.len(),
                        keys.len(),
                        patience.as_secs()
                    )));
                }
                if requested_at
                    .is_none_or(|requested_at| Instant::now() >= requested_at + ASK_AGAIN)
                {
                    requested_at = Some(Instant::now());
                    for Bounds { region, start, end } in &regions {
                        let is_inside = |key: &&&Key| {
                            start < **key && end.as_ref().is_none_or(|end| **key < end)
                        };
                        let inside: Vec<Key> =
                            open.iter().filter(is_inside).map(|key| (*key).clone()).collect();
                        if !inside.is_empty() {
                            self.split_region(*region, inside).await;
                        }
                    }
                }
                sleep(Self::LOOK_AT_SPLITS_EVERY).await;
            }
        }
    }
}
