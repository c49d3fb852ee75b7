//! Chooses the part of a history that a page holds.

use explain::words::moment;
use histories::Key;
use judge::Verdict;
use std::{collections::BTreeSet, ops::RangeInclusive};
use text::words::{count, counted, listed};

/// The number of operations up to which a page holds them all.
const OPERATIONS_MAX: u64 = 1_000_000;
/// The windows of a longer history hold about this fraction of the limit.
const WINDOWS_DIVISOR: u64 = 20;
const WINDOWS_MAX: usize = 4;

/// What a page must hold even if the history is too long for it.
#[derive(Debug, Clone, Default)]
pub struct Focus {
    /// A key.
    pub key: Option<Key>,
    /// A span of the run's clock.
    pub during_ns: Option<RangeInclusive<u64>>,
}

/// The keys and times that a page holds.
#[derive(Debug)]
pub struct Excerpt {
    /// The most operations that are kept for their keys. As many again may be kept for their time.
    pub(super) limit: u64,
    /// The keys that are kept whole and traced; `None` for all.
    pub(super) keys: Option<BTreeSet<Key>>,
    windows: Vec<RangeInclusive<u64>>,
    /// The operations that explanations refer to.
    pub(super) cited: BTreeSet<u64>,
    centre_ns: u64,
}

impl Excerpt {
    /// Everything, or else the invalid keys, the time around each failure, and the focus.
    pub fn of(judged: &Verdict, focus: &Focus) -> Self {
        Self::within(OPERATIONS_MAX, judged, focus)
    }

    /// Everything that fits, for a history that has no verdict yet.
    pub fn whole() -> Self {
        let (windows, cited) = (Vec::new(), BTreeSet::new());
        Self { limit: OPERATIONS_MAX, keys: None, windows, cited, centre_ns: 0 }
    }

    /// Returns true if it has all keys.
    pub fn is_whole(&self) -> bool {
        self.keys.is_none()
    }

    pub(super) fn within(limit: u64, judged: &Verdict, focus: &Focus) -> Self {
        let (failures, operations) = (judged.explained(), judged.operation_count());
        let times: Vec<u64> = failures
            .iter()
            .filter_map(|it| it.until_ns.and(it.since_ns).or(it.at_ns))
            .take(WINDOWS_MAX)
            .collect();
        let pace_ns = judged.workload.ended_ns.unwrap_or(0) / operations.max(1);
        let width_ns = pace_ns.saturating_mul(limit / WINDOWS_DIVISOR);
        let half_ns = width_ns / 2 / times.len().max(1) as u64;
        let around = times.iter().map(|ns| ns.saturating_sub(half_ns)..=ns.saturating_add(half_ns));
        let mut windows: Vec<_> = focus.during_ns.iter().cloned().chain(around).collect();
        windows.extend(windows.is_empty().then_some(0..=width_ns));
        windows.dedup();
        let invalid = judged.checked.keys.iter();
        let invalid = invalid.filter(|it| it.validity == checker::Validity::Invalid);
        let keys = invalid.map(|it| &it.key).chain(failures.iter().flat_map(|it| &it.key));
        let keys = keys.map(|it| it.0.clone()).chain(focus.key.clone());
        let examples = failures.iter().flat_map(|it| &it.example).map(|it| it.operation);
        let anomalies = judged.checked.transactions.iter().flat_map(|it| &it.anomalies);
        let anomalies = anomalies.flat_map(|it| it.counterexample.operations.iter().copied());
        let asked_ns = focus.during_ns.as_ref().map(|it| *it.start());
        Self {
            limit,
            keys: (operations > limit).then(|| keys.collect()),
            windows,
            cited: examples.chain(anomalies).collect(),
            centre_ns: asked_ns.or(times.first().copied()).unwrap_or(0),
        }
    }

    pub(super) fn has_key(&self, key: &[u8]) -> bool {
        self.keys.as_ref().is_none_or(|it| it.contains(key))
    }

    pub(super) fn has_time(&self, ns: u64) -> bool {
        self.windows.iter().any(|it| it.contains(&ns))
    }

    /// The time that matters most.
    pub(super) fn centre_ns(&self) -> u64 {
        self.centre_ns
    }

    /// Describes an incomplete page. `is_cut` is true if even the excerpt was too large.
    pub(super) fn left_out(&self, kept: u64, all: u64, is_cut: bool) -> Option<String> {
        let span = |it: &RangeInclusive<u64>| match *it.end() {
            u64::MAX => format!("from {} on", moment(*it.start())),
            end => format!("from {} to {}", moment(*it.start()), moment(end)),
        };
        let keys = match &self.keys {
            None => "those on all keys".to_owned(),
            Some(keys) if keys.is_empty() => "no whole key".to_owned(),
            Some(keys) => format!("those on {}", counted(keys.len(), "invalid or selected key")),
        };
        (kept < all || is_cut).then(|| {
            format!(
                "A page holds up to {} operations, and fewer if they are large. This one has {} of \
                 {}: {keys}{}, and the operations {}.",
                count(self.limit),
                count(kept),
                count(all),
                if is_cut { " until the page was full" } else { "" },
                listed(&self.windows.iter().map(span).collect::<Vec<_>>())
            )
        })
    }
}
