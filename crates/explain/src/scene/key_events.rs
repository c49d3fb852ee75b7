//! An index of the events on a store's replicas of a key, whichever regions held it.
//!
//! Under churn, nearly all of a store's events concern other keys. So a search reads only those of
//! the key's own regions, and only once for all keys that share their lineage.

use crate::timeline::{Event, Kind, Lineage};
use std::{cell::RefCell, collections::BTreeMap, ops::RangeInclusive};

/// The store and the kind of some events.
type Selection = (u64, Kind);

/// Positions in the list of events, in order of time.
pub(crate) struct KeyEvents<'a> {
    events: &'a [Event],
    by_region: BTreeMap<(Selection, Option<u64>), Vec<usize>>,
    by_lineage: RefCell<BTreeMap<(Selection, usize), Vec<usize>>>,
}

impl<'a> KeyEvents<'a> {
    pub fn of(events: &'a [Event]) -> Self {
        let mut by_region = BTreeMap::<_, Vec<usize>>::new();
        // Whatever preceded the run has the time zero.
        for (at, event) in events.iter().enumerate().filter(|it| it.1.at_ns > 0) {
            let Some(store) = event.store else { continue };
            let other = event.other.filter(|_| event.kind == Kind::Merged).map(Some);
            for region in other.into_iter().chain([event.region]) {
                by_region.entry(((store, event.kind), region)).or_default().push(at);
            }
        }
        Self { events, by_region, by_lineage: RefCell::default() }
    }

    /// At most `most` events of a span of time, the latest first.
    pub fn latest(
        &self,
        lineage: Lineage<'_>,
        selection: Selection,
        during: &RangeInclusive<u64>,
        most: usize,
    ) -> Vec<&'a Event> {
        let mut known = self.by_lineage.borrow_mut();
        let all = known.entry((selection, lineage.number)).or_insert_with(|| {
            let regions = lineage.regions().into_iter().map(Some).chain([None]);
            let all = regions.filter_map(|it| self.by_region.get(&(selection, it))).flatten();
            let mut all: Vec<_> =
                all.copied().filter(|at| lineage.concerns(&self.events[*at])).collect();
            all.sort_unstable();
            all.dedup();
            all
        });
        let begun = &all[..all.partition_point(|at| self.events[*at].at_ns <= *during.end())];
        let latest = begun.iter().rev().map(|at| &self.events[*at]);
        latest.take_while(|it| it.at_ns >= *during.start()).take(most).collect()
    }
}
