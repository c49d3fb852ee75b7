//! Regions that are held in the middle of a replica change, and the defects of majorities and failover.

use super::*;
use cluster_settings::defects::{Defect, Defects};

const STORES: [u64; 4] = [1, 2, 3, 4];

fn with(defect: Option<Defect>) -> SimulationConfig {
    let defects = STORES.map(|store| (store, Defects::from_iter(defect)));
    SimulationConfig { defects: defects.into(), ..config(1) }
}

/// The region of the key `k`.
fn first(simulation: &Simulation) -> SimulatedRegion {
    simulation.regions().remove(0)
}

/// Gives the first region a fourth peer, which PD leaves in place.
async fn hold_fourth_peer(simulation: &Simulation, votes: bool) {
    whole(simulation).await;
    // PD balances a new cluster.
    sleep(Duration::from_secs(30)).await;
    simulation.limit_repairs(0).await.expect("a setting");
    let region = first(simulation).region;
    let free = STORES.into_iter().find(|id| region.peers.iter().all(|it| it.store_id != *id));
    simulation.add_peer(region.id, free.expect("a store"), votes).await.expect("an operator");
    sleep(Duration::from_secs(10)).await;
}

#[test]
fn an_added_peer_stays_until_repairs_are_allowed_and_its_epoch_outlives_the_stores() {
    for votes in [false, true] {
        simulated(1, async |simulation| {
            let limit = simulation.repair_limit();
            hold_fourth_peer(simulation, votes).await;
            assert_eq!(simulation.repair_limit(), 0);
            let held = first(simulation).region;
            assert_eq!(held.peers.len(), 4);
            assert_eq!(held.peers.iter().all(|it| it.role == 0), votes);
            assert_eq!(simulation.newest_epoch(held.id), held.region_epoch);
            simulation.kill(&STORES);
            assert_eq!(simulation.newest_epoch(held.id), held.region_epoch);
            assert_eq!(simulation.newest_epoch(u64::MAX), None);
            simulation.start(&STORES);
            simulation.limit_repairs(limit).await.expect("a setting");
            whole(simulation).await;
        });
    }
}

#[test]
fn half_of_the_voters_serve_only_with_the_defect_and_lose_nothing() {
    for defect in [None, Some(Defect::CommitWithoutMajority)] {
        simulated_as(with(defect), async |simulation| {
            hold_fourth_peer(simulation, true).await;
            assert!(put(simulation, "k", "1").await);
            let leader = first(simulation).leader.expect("a leader");
            let half: Vec<u64> = STORES.into_iter().filter(|id| *id != leader).take(2).collect();
            simulation.kill(&half);
            assert_eq!(put(simulation, "k", "2").await, defect.is_some());
            assert_eq!(get(simulation, "k").await.is_some(), defect.is_some());
            simulation.kill(&[leader]);
            simulation.start(&half);
            let is_kept = async || get(simulation, "k").await.as_deref() == Some("2");
            eventually("the next leader has the write", is_kept).await;
        });
    }
}

#[test]
fn without_failover_a_region_serves_only_when_its_leader_returns() {
    for kills in [false, true] {
        simulated_as(with(Some(Defect::NoFailover)), async |simulation| {
            whole(simulation).await;
            sleep(Duration::from_secs(30)).await;
            assert!(put(simulation, "k", "1").await);
            let leader = [first(simulation).leader.expect("a leader")];
            if kills {
                simulation.kill(&leader);
            } else {
                simulation.pause(&leader);
            }
            sleep(Duration::from_secs(30)).await;
            assert!(!put(simulation, "k", "2").await);
            simulation.resume(&leader);
            simulation.start(&leader);
            eventually("a put succeeds", async || put(simulation, "k", "3").await).await;
        });
    }
}
