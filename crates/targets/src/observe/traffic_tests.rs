//! The load that observing puts on a shared cluster.

use super::{ProcessSeen, Processes, Sampler};
use crate::shared::{
    health,
    mock_pd::{MockPd, key},
};
use client::PdHttp;
use histories::Key;
use std::{sync::Arc, time::Duration};

struct TwoRegions;

impl Processes for TwoRegions {
    fn look(&self) -> Vec<ProcessSeen> {
        Vec::new()
    }

    fn shared_range(&self) -> Option<(Key, Key)> {
        Some((key(3), key(5)))
    }
}

fn sampler(mock: &MockPd) -> Sampler {
    let pd = std::slice::from_ref(&mock.address);
    Sampler::new(pd, None, Some(Arc::new(TwoRegions))).expect("a sampler")
}

#[tokio::test]
async fn requests_and_bytes_do_not_grow_with_the_cluster() {
    let traffic = async |regions, stores| {
        let mock = MockPd::start(regions, stores).await;
        let mut sampler = sampler(&mock);
        for _ in 0..3 {
            let sample = sampler.look().await;
            assert_eq!(sample.regions.len(), 2, "{sample:?}");
            assert_eq!(sample.stores.iter().filter(|store| store.answers).count(), 3);
        }
        health::problem(&mock.client(), &(key(3), key(5))).await.expect("a response");
        let mut traffic = mock.traffic.lock().clone();
        traffic.sort();
        traffic
    };
    let small = traffic(10, 5).await;
    assert_eq!(traffic(100_000, 500).await, small);
    assert_eq!(small.iter().filter(|(path, _)| path == "/metrics").count(), 3, "once a store");
}

#[tokio::test]
async fn a_failing_pd_is_not_asked_again_at_once() {
    let mock = MockPd::start(10, 5).await;
    *mock.failure.lock() = Some((503, "overloaded"));
    let mut sampler = sampler(&mock);
    for _ in 0..5 {
        assert!(sampler.look().await.pd_error.is_some());
    }
    assert_eq!(mock.traffic.lock().len(), 1);
}

#[tokio::test]
async fn a_member_that_cannot_reach_its_leader_is_skipped() {
    let (follower, leader) = (MockPd::start(1, 1).await, MockPd::start(1, 1).await);
    *follower.failure.lock() = Some((500, "[PD:apiutil:ErrRedirect]redirect failed"));
    let pd = PdHttp::of_members(&[follower.address, leader.address], Duration::from_secs(30), None);
    assert_eq!(pd.expect("a client").max_replicas().await.expect("the leader's response"), 5);
}
