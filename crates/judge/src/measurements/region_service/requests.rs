//! Finds the outages of regions in the requests that the direct client recorded.
//!
//! An outage is a time without a success in which requests kept waiting or failing. A region that
//! gets no requests therefore has none. Memory grows with time, and not with the rate.

use super::DETOUR_NS;
use crate::measurements::traffic::Window;
use histories::Attempt;
use liveness::Outage;
use std::collections::BTreeMap;

/// After a split or a merge, these errors of TiKV say that another region has the key.
const MOVED: [&str; 3] = ["EpochNotMatch", "RegionNotFound", "KeyNotInRegion"];
/// A successful request that took longer than this has waited.
const PROMPT_NS: u64 = 100_000_000;

#[derive(Default)]
pub(super) struct Requests(BTreeMap<u64, Region>);

#[derive(Default)]
struct Region {
    served: Spans,
    waiting: Spans,
}

/// Spans of time. Those with less than a detour between them are joined.
#[derive(Default)]
struct Spans(Vec<Window>);

impl Requests {
    pub fn observe(&mut self, attempt: &Attempt) {
        let Attempt { region: Some(id), begin_ns, end_ns, ref error, .. } = *attempt else {
            return;
        };
        if error.as_ref().is_some_and(|text| MOVED.iter().any(|it| text.contains(it))) {
            return;
        }
        let region = self.0.entry(id).or_default();
        if error.is_none() {
            region.served.add(Window { begin_ns: end_ns, end_ns });
        }
        if error.is_some() || end_ns.saturating_sub(begin_ns) > PROMPT_NS {
            region.waiting.add(Window { begin_ns, end_ns });
        }
    }

    pub fn outages(self) -> Vec<Outage> {
        let mut all = Vec::new();
        for (id, region) in self.0 {
            let mut add = |begin_ns, end_ns| {
                let mut it = Outage::default();
                (it.region, it.begin_ns, it.end_ns) = (id, begin_ns, end_ns);
                all.extend((begin_ns < end_ns).then_some(it));
            };
            let served = region.served.sorted();
            for Window { mut begin_ns, end_ns } in region.waiting.sorted() {
                let later = &served[served.partition_point(|it| it.end_ns < begin_ns)..];
                for it in later.iter().take_while(|it| it.begin_ns < end_ns) {
                    add(begin_ns, it.begin_ns);
                    begin_ns = it.end_ns;
                }
                add(begin_ns, end_ns);
            }
        }
        all
    }
}

impl Spans {
    fn add(&mut self, new: Window) {
        let reaches = |a: Window, b: Window| b.begin_ns.saturating_sub(a.end_ns) < DETOUR_NS;
        match self.0.last_mut() {
            Some(last) if reaches(*last, new) && reaches(new, *last) => {
                last.begin_ns = last.begin_ns.min(new.begin_ns);
                last.end_ns = last.end_ns.max(new.end_ns);
            }
            _ => self.0.push(new),
        }
    }

    /// Requests are recorded with the end of their operation, and so out of order.
    fn sorted(mut self) -> Vec<Window> {
        self.0.sort_unstable_by_key(|it| it.begin_ns);
        let mut joined = Self::default();
        for it in self.0 {
            joined.add(it);
        }
        joined.0
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The outages of one region, given each request's times and error. Times are in 100 ms.
    fn outages(all: &[(u64, u64, &str)]) -> Vec<[u64; 2]> {
        const UNIT: u64 = 100_000_000;
        let mut requests = Requests::default();
        for (from, to, error) in all {
            let error = (!error.is_empty()).then(|| (*error).to_owned());
            let (begin_ns, end_ns) = (from * UNIT, to * UNIT);
            requests.observe(&Attempt { store: None, region: Some(1), begin_ns, end_ns, error });
        }
        requests.outages().iter().map(|it| [it.begin_ns / UNIT, it.end_ns / UNIT]).collect()
    }

    #[test]
    fn an_outage_lasts_while_requests_wait_or_fail_and_none_succeeds() {
        assert_eq!(outages(&[(0, 0, ""), (10, 40, "")]), [[10, 40]]);
        assert_eq!(outages(&[10, 14, 18, 22].map(|at| (at, at, "NotLeader"))), [[10, 22]]);
        assert_eq!(outages(&[(26, 26, ""), (30, 30, ""), (10, 30, "deadline")]), [[10, 26]]);
    }

    #[test]
    fn a_region_that_is_idle_or_merged_has_no_outage() {
        assert!(outages(&[(0, 0, "NotLeader"), (50, 50, "NotLeader"), (99, 99, "")]).is_empty());
        assert!(outages(&[10, 14, 18, 22].map(|at| (at, at, "RegionNotFound"))).is_empty());
    }
}
