//! Measures the service of the worst region, which the successes of other regions would hide.
//!
//! In: the outages that the liveness probes recorded, and the direct client's requests. Out:
//! [`RegionService`]. The probes' outages add up by key, so a split or a merge neither hides one
//! nor counts it twice. No verdict depends on these figures.

mod requests;

use crate::measurements::{
    fault_effect::FaultJudged,
    traffic::{OUTAGE_NS, Window, awake::Suspensions},
};
use histories::{Attempt, EventRef, FaultStep, Key, WhatRef};
use liveness::{Observation, Outage};
use requests::Requests;
use serde::{Deserialize, Serialize};
use std::collections::{BTreeMap, BTreeSet, BinaryHeap};

/// A request can take this long just to find a leader that has moved.
pub(crate) const DETOUR_NS: u64 = 500_000_000;
/// The number of keys whose outages are added up.
const KEYS_MAX: usize = 2_000;

/// The outages of single regions while the workload ran.
#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", default)]
pub struct RegionService {
    /// The total length of the worst region's outages.
    pub(crate) unserved_ms: u64,
    /// The longest outage that touches each fault, in the order of the faults.
    pub gaps: Vec<Gap>,
}

/// The longest time without service that touches a fault.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case")]
pub struct Gap {
    /// The fault's number.
    pub fault: u64,
    /// The region, unless no client was served for about as long.
    pub region: Option<u64>,
    /// Its length.
    pub length_ns: u64,
}

/// Collects the outages of a history.
#[derive(Default)]
pub(crate) struct OutageFinder {
    outages: Vec<Outage>,
    requests: Requests,
    suspensions: Suspensions,
    work: Option<Window>,
}

impl OutageFinder {
    pub fn observe(&mut self, event: EventRef<'_>, attempts: &[Attempt]) {
        for it in attempts {
            self.requests.observe(it);
        }
        self.suspensions.observe(event);
        match event.what {
            WhatRef::FaultInvoke(it) if it.step == FaultStep::ClientsWork => {
                self.work = Some(Window { begin_ns: event.time_ns, end_ns: u64::MAX });
            }
            WhatRef::FaultComplete(it) if it.step == FaultStep::ClientsWork => {
                self.work = self.work.map(|it| Window { end_ns: event.time_ns, ..it });
            }
            WhatRef::FaultComplete(it) => {
                if let Some(Ok(Observation::Outage(outage))) = Observation::read(it) {
                    self.outages.push(*outage);
                }
            }
            _ => {}
        }
    }

    pub fn finish(self, faults: &[FaultJudged]) -> Option<RegionService> {
        let windows = faults.iter().map(|fault| (fault.seen.fault, fault.seen.window()));
        self.measure(&windows.collect())
    }

    fn measure(self, faults: &BTreeMap<u64, Window>) -> Option<RegionService> {
        let work = self.work?;
        let sources = [self.outages, self.requests.outages()].map(|mut all| {
            for it in &mut all {
                it.begin_ns = self.suspensions.awake_ns(it.begin_ns.max(work.begin_ns));
                it.end_ns = self.suspensions.awake_ns(it.end_ns.min(work.end_ns));
            }
            all.retain(|it| length_ns(it) > DETOUR_NS);
            all
        });
        let windows =
            faults.iter().map(|(fault, window)| (*fault, self.suspensions.awake(*window)));
        let gaps = longest_outages(windows.collect(), &Vec::from_iter(sources.iter().flatten()));
        let unserved_ms = sources.into_iter().map(worst_total_ns).max()? / 1_000_000;
        Some(RegionService { unserved_ms, gaps }).filter(|it| *it != RegionService::default())
    }
}

/// The longest outage that touches each fault's window, and of equally long ones the last.
fn longest_outages(mut faults: Vec<(u64, Window)>, outages: &[&Outage]) -> Vec<Gap> {
    faults.sort_by_key(|(_, window)| window.begin_ns);
    let mut by_begin: Vec<usize> = (0..outages.len()).collect();
    by_begin.sort_by_key(|index| outages[*index].begin_ns);
    let ranked = |index: &usize| (length_ns(outages[*index]), *index);
    let mut later = &by_begin[..];
    let mut begun = BinaryHeap::new();
    let mut gaps = Vec::new();
    for (fault, Window { begin_ns, end_ns }) in faults {
        let due = later.partition_point(|index| outages[*index].begin_ns <= begin_ns);
        begun.extend(later[..due].iter().map(ranked));
        later = &later[due..];
        while begun.peek().is_some_and(|(_, index)| outages[*index].end_ns < begin_ns) {
            begun.pop();
        }
        let during = later.iter().take_while(|index| outages[**index].begin_ns <= end_ns);
        if let Some((length_ns, index)) = during.map(ranked).chain(begun.peek().copied()).max() {
            gaps.push(Gap { fault, region: Some(outages[index].region), length_ns });
        }
    }
    gaps.sort_by_key(|gap| gap.fault);
    gaps
}

fn length_ns(outage: &Outage) -> u64 {
    outage.end_ns.saturating_sub(outage.begin_ns)
}

/// The longest total of the outages of one key. Such a key is the first of some outage's range.
fn worst_total_ns(mut all: Vec<Outage>) -> u64 {
    all.retain(|it| length_ns(it) > OUTAGE_NS);
    all.sort_by_key(|it| it.begin_ns);
    let ranges: Vec<[Key; 2]> = all.iter().map(range).collect();
    let keys: BTreeSet<&Key> = ranges.iter().map(|[start, _]| start).collect();
    let total_ns = |key: &Key| {
        let (mut total_ns, mut until_ns) = (0, 0);
        for (it, [start, end]) in all.iter().zip(&ranges) {
            if start <= key && (end.is_empty() || key < end) {
                total_ns += it.end_ns.saturating_sub(it.begin_ns.max(until_ns));
                until_ns = until_ns.max(it.end_ns);
            }
        }
        total_ns
    };
    keys.iter().copied().step_by(keys.len() / KEYS_MAX + 1).map(total_ns).max().unwrap_or(0)
}

/// An outage without a range, such as one that a client saw, stands only for its own region.
fn range(outage: &Outage) -> [Key; 2] {
    match &outage.range {
        Some(range) => range.clone().map(|it| it.0),
        None => [0, 1].map(|it| outage.region.saturating_add(it).to_be_bytes().to_vec()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use histories::jsonl::Text;

    const MS: u64 = 1_000_000;

    /// A workload of a minute. Each outage has its region, range and times.
    fn finder(all: &[(u64, &str, u64, u64)]) -> OutageFinder {
        let outages = all.iter().map(|(region, range, from_ms, to_ms)| {
            let mut it = Outage::default();
            (it.region, it.begin_ns, it.end_ns) = (*region, from_ms * MS, to_ms * MS);
            it.range = range.split_once("..").map(|it| [Text(it.0.into()), Text(it.1.into())]);
            it
        });
        let work = Some(Window { begin_ns: 0, end_ns: 60_000 * MS });
        OutageFinder { outages: outages.collect(), work, ..OutageFinder::default() }
    }

    #[test]
    fn outages_add_up_by_key() {
        for (case, second, expected_ms) in [
            ("a neighbour", (2, "m..", 5_000, 8_000), 3_000),
            ("after a split", (2, "c..m", 5_000, 8_000), 5_000),
            ("after a merge", (2, "..", 5_000, 8_000), 5_000),
            ("two probes of one key", (2, "..", 1_000, 3_000), 3_000),
            ("a short gap", (1, "a..m", 5_000, 5_900), 2_000),
            ("beyond the workload", (1, "a..m", 58_000, 90_000), 4_000),
        ] {
            let found = finder(&[(1, "a..m", 0, 2_000), second]).measure(&BTreeMap::new());
            assert_eq!(found.expect(case).unserved_ms, expected_ms, "{case}");
        }
        let old = finder(&[(1, "", 0, 2_000), (2, "", 2_000, 5_000), (1, "", 6_000, 8_000)]);
        assert_eq!(old.measure(&BTreeMap::new()).expect("outages").unserved_ms, 4_000);
    }

    proptest::proptest! {
        #[test]
        fn the_sweep_finds_the_outage_that_a_comparison_of_all_finds(
            faults in proptest::collection::vec((0..40_u64, 0..9_u64), 0..8),
            outages in proptest::collection::vec((0..40_u64, 1..9_u64), 0..8),
        ) {
            let outages = (0..).zip(outages).map(|(region, (at, length))| (region, "", at, at + length));
            let outages = finder(&Vec::from_iter(outages)).outages;
            let window = |(at, length)| Window { begin_ns: at * MS, end_ns: (at + length) * MS };
            let faults: Vec<(u64, Window)> = (0..).zip(faults.into_iter().map(window)).collect();
            let expected = faults.iter().filter_map(|(fault, window)| {
                let touches = |it: &&Outage| it.begin_ns <= window.end_ns && it.end_ns >= window.begin_ns;
                let worst = outages.iter().filter(touches).max_by_key(|it| length_ns(it))?;
                Some(Gap { fault: *fault, region: Some(worst.region), length_ns: length_ns(worst) })
            });
            let expected: Vec<Gap> = expected.collect();
            proptest::prop_assert_eq!(longest_outages(faults, &Vec::from_iter(&outages)), expected);
        }
    }

    #[test]
    fn a_fault_gets_its_longest_outage_without_detours_and_suspensions() {
        let faults = [(4, Window { begin_ns: 1_000 * MS, end_ns: 2_000 * MS })].into();
        assert_eq!(finder(&[(1, "", 1_000, 1_210)]).measure(&faults), None);
        let mut all =
            finder(&[(1, "", 1_000, 2_100), (2, "", 1_000, 9_000), (3, "", 10_000, 30_000)]);
        all.suspensions.add(3_000 * MS, 8_000 * MS);
        let expected = Gap { fault: 4, region: Some(2), length_ns: 3_000 * MS };
        assert_eq!(all.measure(&faults).expect("outages").gaps, [expected]);
    }
}
