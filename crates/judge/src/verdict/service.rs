//! The service of the worst region, compared with that of all clients.

use super::Verdict;
use crate::measurements::{fault_effect::FaultJudged, region_service::Gap, traffic::Served};

/// The gap of a fault's worst region, or that of all clients if it is no shorter.
pub fn worst_gap(run: &Verdict, judged: &FaultJudged) -> Gap {
    let all = Gap { fault: judged.seen.fault, region: None, length_ns: judged.longest_gap_ns };
    let gaps = run.region_service.as_ref().map_or(&[][..], |it| &it.gaps);
    let own = gaps.binary_search_by_key(&all.fault, |it| it.fault).ok().map(|at| gaps[at]);
    match own.filter(|it| it.length_ns > all.length_ns) {
        Some(it) if it.length_ns - all.length_ns < all.length_ns / 10 => Gap { region: None, ..it },
        own => own.unwrap_or(all),
    }
}

/// The share of the time in which the worst region served, if it is below that of the clients.
pub fn worst_percent(run: &Verdict) -> Option<u64> {
    let (all, regions) = (run.served?, run.region_service.as_ref()?);
    let worst = Served { served_ms: all.demanded_ms.saturating_sub(regions.unserved_ms), ..all };
    Some(worst.percent()).filter(|it| *it < all.percent())
}
