//! Checks the health of our key range on a shared cluster.
//!
//! Only what our operations depend on counts: the voters of our regions, and their stores. Other
//! regions and stores, TiFlash and other learners may be in any state.

use crate::observe::health::on_stores;
use client::{
    PdHttp, PdHttpError,
    pd_http::{PdPeer, PdRegion, PeerRole},
};
use histories::Key;
use std::collections::BTreeSet;

/// The first reason why the range is not healthy; `None` if it is.
pub async fn problem(pd: &PdHttp, range: &(Key, Key)) -> Result<Option<String>, PdHttpError> {
    let regions = pd.regions_of_range(&range.0, Some(&range.1)).await?;
    if let Some(problem) = uncovered(&regions, range).or_else(|| regions.iter().find_map(unsettled))
    {
        return Ok(Some(problem));
    }
    for id in regions.iter().flat_map(PdRegion::voter_stores).collect::<BTreeSet<_>>() {
        let state = pd.store(id).await?.state;
        // A store that is being removed is `Offline`, and serves until its last replica has moved.
        if !matches!(state.as_str(), "Up" | "Offline") {
            return Ok(Some(format!("store-{id} is {state}")));
        }
    }
    for region in &regions {
        let (voters, wanted) = (region.voter_stores().len(), pd.voters_wanted(region.id).await?);
        // A cluster with fewer stores than that is healthy with a voter on each.
        let is_all = (voters as u64) < wanted && voters >= pd.tikv_stores().await?.len();
        if voters as u64 != wanted && !is_all {
            return Ok(Some(format!("region {} has {voters} of {wanted} voters", region.id)));
        }
    }
    Ok(None)
}

/// Describes the first part of a range that none of these ordered regions holds.
pub fn uncovered(regions: &[PdRegion], (start, end): &(Key, Key)) -> Option<String> {
    let mut next = start;
    for region in regions {
        if region.start_key > *next {
            break;
        }
        next = region.end_key.as_ref().filter(|bound| *bound < end)?;
    }
    Some(format!("no region holds the key \"{}\"", next.escape_ascii()))
}

fn unsettled(region: &PdRegion) -> Option<String> {
    let is_joint =
        |it: &PdPeer| matches!(it.role, PeerRole::IncomingVoter | PeerRole::DemotingVoter);
    let lagging = || region.pending_peers.iter().filter(|it| it.role != PeerRole::Learner);
    let problem = if region.leader.is_none() {
        "has no leader"
    } else if region.peers.iter().any(is_joint) {
        "is changing its voters"
    } else if lagging().next().is_some() {
        &format!("has a replica that is not yet up to date{}", on_stores(lagging()))
    } else {
        return None;
    };
    Some(format!("region {} {problem}", region.id))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::shared::mock_pd::{MockPd, key};

    #[tokio::test]
    async fn tiflash_a_store_being_removed_and_custom_rules_are_healthy() {
        let mock = MockPd::start(10, 6).await;
        let pd = mock.client();
        assert_eq!(problem(&pd, &(key(2), key(5))).await.expect("a response"), None);
        let stores = pd.tikv_stores().await.expect("stores");
        assert_eq!(stores.iter().map(|it| it.id).collect::<Vec<_>>(), [1, 2, 3, 5, 6]);
    }

    #[tokio::test]
    async fn a_missing_region_or_a_lagging_voter_is_not_healthy() {
        let (mock, range) = (MockPd::start(10, 6).await, (key(2), key(5)));
        let pd = mock.client();
        let regions = pd.regions_of_range(&range.0, Some(&range.1)).await.expect("regions");
        assert_eq!(regions.len(), 3);
        for missing in 0..3 {
            let mut rest = regions.clone();
            rest.remove(missing);
            assert!(uncovered(&rest, &range).is_some(), "{missing}");
        }
        let lagging = PdRegion { pending_peers: vec![regions[0].peers[1]], ..regions[0].clone() };
        assert!(unsettled(&lagging).is_some());
    }
}
