//! Chooses the splits that make up for PD's merges. Pure.
//!
//! Only the workload's range is split. PD picks among all regions, so those of earlier runs merge
//! away, and most of its operators then concern the workload.

use client::pd_http::PdRegion;
use histories::Key;
use rand::{RngExt, SeedableRng, rngs::StdRng, seq::SliceRandom};
use std::collections::BTreeSet;

/// A subscriber of the change feed ends up with one stream for each key that was ever a bound.
const POINTS_MAX: usize = 24;
/// No split is requested while this many of the points are bounds.
const BOUNDS_MAX: usize = 16;
const SPLITS_PER_STEP: usize = 2;
/// A split spoils a merge, which must then be rolled back. One step in this many may do that.
const STEPS_PER_SPOILT_MERGE: u32 = 8;

/// The keys at which churn splits, in the form of regions' bounds.
#[derive(Debug)]
pub(crate) struct SplitPoints(Vec<Key>);

impl SplitPoints {
    /// Spreads them over the workload's ordered keys. `end` is the end of its range.
    pub fn new(keys: &[Key], end: Key) -> Self {
        let count = keys.len().min(POINTS_MAX);
        Self((0..count).map(|it| keys[it * keys.len() / count].clone()).chain([end]).collect())
    }

    /// Returns keys in different regions. `operators` are PD's descriptions of those that run.
    pub(super) fn choose(&self, regions: &[PdRegion], operators: &[String], seed: u64) -> Vec<Key> {
        let mut random = StdRng::seed_from_u64(seed);
        let (bounds, mut free): (Vec<_>, Vec<_>) =
            self.0.iter().partition(|key| regions.iter().any(|it| it.start_key == **key));
        free.shuffle(&mut random);
        let spares_merges = !random.random_ratio(1, STEPS_PER_SPOILT_MERGE);
        let is_spared = |region: &PdRegion| {
            let own = format!("region:{}(", region.id);
            spares_merges && operators.iter().any(|it| it.contains("merge") && it.contains(&own))
        };
        let mut taken = BTreeSet::new();
        free.retain(|&key| {
            let holds = |it: &&PdRegion| {
                it.start_key < *key && it.end_key.as_ref().is_none_or(|end| key < end)
            };
            regions.iter().find(holds).is_some_and(|it| !is_spared(it) && taken.insert(it.id))
        });
        let count = BOUNDS_MAX.saturating_sub(bounds.len()).min(SPLITS_PER_STEP);
        free.into_iter().take(count).cloned().collect()
    }
}
