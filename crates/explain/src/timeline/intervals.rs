//! Divides the keys at every bound that was ever reported, and lists the regions of each interval.
//!
//! A key's region gets a higher version with every split and merge. So versions order its regions,
//! however late a replica logs them, and times only date them.

use crate::timeline::{
    Kind, LogRef, RegionBounds,
    fact::{Fact, What},
    series::Series,
    units::SECOND,
};
use std::collections::BTreeSet;

/// The limit on updates of intervals, whose number can be quadratic in the number of regions.
const UPDATES_MAX: usize = 10_000_000;
/// A sample has the time of its request, so it may show a change that came this much later.
const SAMPLE_LEAD_NS: u64 = 3 * SECOND;

/// The regions of all keys over time.
#[derive(Debug, Clone, Default, PartialEq)]
pub(crate) struct Intervals {
    /// In order of their keys.
    pub all: Vec<Interval>,
    /// The first report of each state of a region, in order of the versions.
    pub reports: Vec<Report>,
}

/// Keys that always shared their region.
#[derive(Debug, Clone, Default, PartialEq)]
pub(crate) struct Interval {
    pub start: Vec<u8>,
    pub stays: Vec<Stay>,
    /// The regions according to bounds without a version, which can be outdated.
    pub unversioned: Series<u64>,
}

/// The time that an interval spent in one region.
#[derive(Debug, Clone, PartialEq)]
pub(crate) struct Stay {
    pub from_ns: u64,
    pub region: u64,
    /// The report of the split or merge that began it, if a log has that.
    pub cause: Option<usize>,
    /// The report of the region's last split during it.
    pub last_split: Option<usize>,
}

/// A statement that a region held some keys.
#[derive(Debug, Clone, PartialEq)]
pub(crate) struct Report {
    pub at_ns: u64,
    pub bounds: RegionBounds,
    pub occasion: Occasion,
    pub log: Option<LogRef>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(crate) enum Occasion {
    Other,
    /// The region is about to be split.
    Split,
    /// The region is a new part of a split.
    SplitOff,
    /// The region takes these keys from the source.
    Merge {
        source: u64,
    },
}

impl Occasion {
    pub fn kind(self) -> Option<Kind> {
        match self {
            Self::Other => None,
            Self::Split | Self::SplitOff => Some(Kind::Split),
            Self::Merge { .. } => Some(Kind::Merged),
        }
    }
}

impl Intervals {
    /// Takes facts in order of time. Returns `None` if they have too many splits and merges.
    pub fn of(facts: &[Fact]) -> Option<Self> {
        let reports = reports(facts);
        let keys = reports.iter().flat_map(|it| [&it.bounds.start.0, &it.bounds.end.0]);
        let interval = |key: &Vec<u8>| Interval { start: key.clone(), ..Interval::default() };
        let mut all: Vec<_> = keys.collect::<BTreeSet<_>>().into_iter().map(interval).collect();
        let mut updates = 0;
        for (index, report) in reports.iter().enumerate() {
            let RegionBounds { start, end, .. } = &report.bounds;
            let place = |key: &Vec<u8>| all.partition_point(|it| it.start < *key);
            let range = place(&start.0)..if end.0.is_empty() { all.len() } else { place(&end.0) };
            updates += range.len();
            if updates > UPDATES_MAX {
                return None;
            }
            for interval in all.get_mut(range).unwrap_or_default() {
                interval.add(index, report);
            }
        }
        for interval in &mut all {
            interval.date(&reports);
        }
        Some(Self { all, reports })
    }
}

impl Interval {
    /// The last region that was reported by this time.
    pub fn reported(&self, at_ns: u64) -> Option<u64> {
        let begun = self.stays.partition_point(|it| it.from_ns <= at_ns);
        self.stays[..begun].last().map(|it| it.region)
    }

    /// The region before any report: the first one, unless the keys are known to have come later.
    pub fn initial(&self) -> Option<u64> {
        self.stays.first().filter(|it| it.cause.is_none()).map(|it| it.region)
    }

    fn add(&mut self, index: usize, report: &Report) {
        let (from_ns, region) = (report.at_ns, report.bounds.id);
        if report.bounds.version == 0 {
            return self.unversioned.set(from_ns, region);
        }
        let current = self.stays.pop_if(|it| it.region == region);
        let mut stay = current.unwrap_or(Stay { from_ns, region, cause: None, last_split: None });
        stay.from_ns = stay.from_ns.min(from_ns);
        match report.occasion {
            Occasion::Other => {}
            Occasion::Split => stay.last_split = Some(index),
            Occasion::SplitOff | Occasion::Merge { .. } => stay.cause = stay.cause.or(Some(index)),
        }
        self.stays.push(stay);
    }

    /// Prefers the times of logs to those of samples, and lets no stay begin after the next one.
    fn date(&mut self, reports: &[Report]) {
        let mut next_ns = u64::MAX;
        for stay in self.stays.iter_mut().rev() {
            let logged_ns = stay.cause.map(|it| reports[it].at_ns);
            let logged_ns = logged_ns.filter(|it| it - stay.from_ns <= SAMPLE_LEAD_NS);
            next_ns = next_ns.min(logged_ns.unwrap_or(stay.from_ns));
            stay.from_ns = next_ns;
        }
    }
}

fn reports(facts: &[Fact]) -> Vec<Report> {
    let (mut reports, mut known) = (Vec::new(), BTreeSet::new());
    for (fact, bounds) in facts.iter().filter_map(|it| Some((it, it.bounds()?))) {
        let occasion = match fact.what {
            What::Split => Occasion::Split,
            What::SplitOff => Occasion::SplitOff,
            What::Merged { source } => Occasion::Merge { source },
            _ => Occasion::Other,
        };
        let at_ns = fact.run_ns();
        if bounds.version > 0 && !known.insert((bounds.id, bounds.version, occasion)) {
            continue;
        }
        // The source may have lived too briefly for any other report.
        if let Occasion::Merge { source: id } = occasion {
            let version = bounds.version.saturating_sub(1);
            let bounds = RegionBounds { id, version, ..bounds.clone() };
            reports.push(Report { at_ns, bounds, occasion: Occasion::Other, log: None });
        }
        reports.push(Report { at_ns, bounds: bounds.clone(), occasion, log: fact.log.clone() });
    }
    reports.sort_by_key(|it| (it.bounds.version, it.occasion));
    reports
}
