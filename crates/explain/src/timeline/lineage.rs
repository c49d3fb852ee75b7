//! Follows one key through splits and merges: its regions, and the events that concern it.

use crate::timeline::{
    Event, Kind, LogRef,
    intervals::{Interval, Occasion, Report},
    units::MS,
};
use serde::{Deserialize, Serialize};
use std::{collections::BTreeSet, ops::RangeInclusive};

/// The times in two logs are off by up to this much.
const SLACK_NS: u64 = 3 * MS;

/// The regions that held a key.
#[derive(Debug, Clone, Copy)]
pub struct Lineage<'a> {
    /// Keys with the same number always shared their region.
    pub number: usize,
    pub(crate) interval: &'a Interval,
    pub(crate) reports: &'a [Report],
}

/// A split or merge of a key's region.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct RegionChange {
    /// When the first replica applied it, or else when its result was first reported.
    pub at_ns: u64,
    /// `Split` or `Merged`; `None` if no log says how the key came to another region.
    pub kind: Option<Kind>,
    /// The key's region before.
    pub from: u64,
    /// The key's region afterwards, which may be the same.
    pub to: u64,
    /// What happened.
    pub text: String,
    /// The line that shows it.
    pub log: Option<LogRef>,
}

impl Lineage<'_> {
    /// Every region that ever held the key.
    pub fn regions(&self) -> BTreeSet<u64> {
        self.interval.stays.iter().map(|it| it.region).collect()
    }

    /// Returns false for an event of a replica that did not hold the key. A lagging replica still
    /// holds keys that its region has long given away.
    pub fn concerns(&self, event: &Event) -> bool {
        let Some(region) = event.region else { return true };
        if let Some(bounds) = &event.bounds {
            return bounds.contains(&self.interval.start);
        }
        let other = event.other.filter(|_| event.kind == Kind::Merged);
        let at_ns = event.first_applied_ns.unwrap_or(event.at_ns);
        let holders = [at_ns.saturating_sub(SLACK_NS), at_ns].map(|ns| self.region_at(ns));
        holders.into_iter().flatten().any(|it| it == region || Some(it) == other)
    }

    /// The splits and merges of the key's regions in a span of time, each once and in order.
    pub(crate) fn changes(&self, during: &RangeInclusive<u64>) -> Vec<RegionChange> {
        let (mut changes, mut listed) = (Vec::new(), BTreeSet::new());
        let stays = &self.interval.stays;
        for (old, new) in stays.iter().zip(stays.iter().skip(1)) {
            let (from, to, cause) = (old.region, new.region, new.cause.map(|it| &self.reports[it]));
            let kind = cause.and_then(|it| it.occasion.kind());
            listed.extend(old.last_split.filter(|_| kind == Some(Kind::Split)));
            let text = match kind {
                Some(Kind::Split) => format!("a split moved the key from region {from} to {to}"),
                Some(_) => format!("a merge moved the key from region {from} to {to}"),
                None => format!("the key had moved from region {from} to {to}; no log shows how"),
            };
            let log = cause.and_then(|it| it.log.clone());
            changes.push(RegionChange { at_ns: new.from_ns, kind, from, to, text, log });
        }
        let others = self.reports.iter().enumerate().filter(|it| !listed.contains(&it.0));
        changes.extend(others.filter_map(|it| self.change_in_place(it.1)));
        // Whatever preceded the run has the time zero.
        changes.retain(|it| it.at_ns > 0 && during.contains(&it.at_ns));
        changes.sort_by_key(|it| it.at_ns);
        changes
    }

    /// Returns a split or merge of the key's region that is not known to have moved the key.
    fn change_in_place(&self, report: &Report) -> Option<RegionChange> {
        let (at_ns, region) = (report.at_ns, report.bounds.id);
        let has_key = report.bounds.contains(&self.interval.start);
        let text = match report.occasion {
            Occasion::Split if has_key => format!("region {region} was split"),
            Occasion::Merge { source } if !has_key && self.region_at(at_ns) == Some(region) => {
                format!("region {region} absorbed region {source}")
            }
            _ => return None,
        };
        let (kind, log) = (report.occasion.kind(), report.log.clone());
        Some(RegionChange { at_ns, kind, from: region, to: region, text, log })
    }

    fn region_at(&self, at_ns: u64) -> Option<u64> {
        self.interval.reported(at_ns).or_else(|| self.interval.initial())
    }
}
