//! Adds up the operators that PD has finished, across its members and their restarts. Pure.

use crate::observe::metric_samples;
use client::pd_http::PdRegion;
use nemesis::ChurnCounts;
use std::collections::{BTreeMap, BTreeSet};

const OPERATORS: &str = "pd_schedule_operators_count";
/// Tells one process of a member from the next.
const STARTED: &str = "process_start_time_seconds";

#[derive(Debug, Default)]
pub(super) struct Counter {
    pub splits: u64,
    /// The last page of each member. Its first one only shows what it had done before.
    pages: BTreeMap<usize, Page>,
    finished: BTreeMap<String, u64>,
    regions: BTreeSet<u64>,
    vanished_regions: u64,
}

#[derive(Debug, Default)]
struct Page {
    started_s: f64,
    finished: BTreeMap<String, u64>,
}

impl Counter {
    pub fn observe_metrics(&mut self, pages: &[Option<String>]) {
        for (member, text) in pages.iter().enumerate() {
            let Some(page) = text.as_deref().map(Page::parse) else { continue };
            let before = self.pages.get(&member).unwrap_or(&page);
            // The start is derived from the boot time, which can be off by a second.
            let is_same_process = (page.started_s - before.started_s).abs() < 1.5;
            for (kind, count) in &page.finished {
                let known = before.finished.get(kind).filter(|_| is_same_process).unwrap_or(&0);
                *self.finished.entry(kind.clone()).or_default() += count.saturating_sub(*known);
            }
            self.pages.insert(member, page);
        }
    }

    /// Takes all regions, in order.
    pub fn observe_regions(&mut self, regions: &[PdRegion]) {
        // After a split, PD forgets one half until that has reported too.
        if crate::observe::health::gap(regions).is_none() {
            let now = regions.iter().map(|it| it.id).collect();
            self.vanished_regions += self.regions.difference(&now).count() as u64;
            self.regions = now;
        }
    }

    pub fn counts(&self) -> ChurnCounts {
        let of = |kind: &str| self.finished.get(kind).copied().unwrap_or_default();
        // PD also calls a merge finished if one of its regions was split instead.
        let merges = (of("random-merge") + of("merge-region")).min(self.vanished_regions);
        ChurnCounts {
            replica_moves: of("shuffle-region") + of("balance-region"),
            merges,
            splits: self.splits,
            leader_transfers: of("shuffle-leader"),
        }
    }
}

impl Page {
    fn parse(text: &str) -> Self {
        let mut page = Self { started_s: 0.0, finished: BTreeMap::new() };
        for sample in metric_samples(text, &[OPERATORS, STARTED]) {
            if sample.name == STARTED {
                page.started_s = sample.value;
            } else if sample.is_of(OPERATORS, &[("event", "finish")])
                && let Some(kind) = sample.labels.get("type")
            {
                // Releases differ in this suffix.
                let kind = kind.trim_end_matches("-scheduler");
                page.finished.insert(kind.to_owned(), sample.value as u64);
            }
        }
        page
    }
}
