//! Placement: the regions cover all keys, and each has its rule's voters on distinct live stores.
//!
//! The wait for a healthy cluster counts voters against the plan. This compares them with PD's
//! own rule, and does not use PD's opinion on whether a region fits.

use super::polling::{Failure, Look, Polled};
use client::{PdHttp, pd_http::PdRegion};
use evidence::records::audit::{Discrepancy, Flaw};
use futures::{FutureExt, future::BoxFuture};
use std::collections::BTreeSet;
use targets::observe::health::{gap, missing_of};

pub(super) struct Placement<'a>(pub &'a PdHttp);

impl Polled for Placement<'_> {
    fn look(&mut self) -> BoxFuture<'_, Result<Look, Failure>> {
        async move {
            let voters = match &self.0.placement_rules().await?[..] {
                [] => self.0.max_replicas().await?,
                [only] if only.is_default() => only.count,
                _ => return Err("PD has placement rules that the tester did not write".into()),
            };
            let (stores, regions) = (self.0.tikv_stores().await?, self.0.regions().await?);
            let up = stores.iter().filter(|it| it.state == "Up").map(|it| it.id).collect();
            Ok(Look { count: regions.len(), found: misplaced(&regions, &up, voters) })
        }
        .boxed()
    }
}

fn misplaced(regions: &[PdRegion], up: &BTreeSet<u64>, voters: u64) -> Vec<Discrepancy> {
    let found = |flaw, region, sentence| Discrepancy { flaw, region, store: None, sentence };
    let of_region = |it: &PdRegion| {
        let live = it.peers.iter().map(|it| it.store_id).filter(|it| up.contains(it));
        let live = live.collect::<BTreeSet<_>>().len();
        let crowded = (live < it.peers.len()).then(|| {
            format!("region {} has {} peers on {live} live stores", it.id, it.peers.len())
        });
        Some(found(Flaw::Misplaced, Some(it.id), missing_of(it, voters).or(crowded)?))
    };
    let can_fit = up.len() as u64 >= voters;
    let hole = gap(regions).map(|it| found(Flaw::Hole, None, it));
    hole.into_iter().chain(regions.iter().filter(|_| can_fit).filter_map(of_region)).collect()
}

#[cfg(test)]
mod tests {
    use super::{super::fixtures::region, *};
    use client::pd_http::PeerRole;

    #[test]
    fn a_region_must_fit_if_the_live_stores_allow_it() {
        let flaws = |region, voters| -> Vec<Flaw> {
            misplaced(&[region], &[1, 2, 3, 4].into(), voters).iter().map(|it| it.flaw).collect()
        };
        let right = region(7, &[1, 2, 3]);
        assert_eq!(flaws(right.clone(), 3), []);
        assert_eq!(flaws(right.clone(), 5), []);
        for stores in [&[1, 2][..], &[1, 2, 3, 4], &[1, 2, 2], &[1, 2, 9]] {
            assert_eq!(flaws(region(7, stores), 3), [Flaw::Misplaced], "{stores:?}");
        }
        let mut joint = region(7, &[1, 2, 3, 4]);
        joint.peers[3].role = PeerRole::DemotingVoter;
        assert_eq!(flaws(joint, 3), [Flaw::Misplaced]);
        assert_eq!(flaws(PdRegion { start_key: b"a".to_vec(), ..right }, 3), [Flaw::Hole]);
    }
}
