//! Several PDs agree on a leader, and what is promised outlives it; the disks of PD and of stores
//! are hurt.

use super::*;
use cluster_settings::defects::Defect;

fn with_pds(seed: u64, pds: u32) -> SimulationConfig {
    SimulationConfig { pds, ..config(seed) }
}

async fn led_by_another(simulation: &Simulation, than: u32) -> u32 {
    let other = async || simulation.pd_leader().is_some_and(|leader| leader != than);
    eventually("another PD leads", other).await;
    simulation.pd_leader().expect("it leads")
}

/// Asks all members for timestamps until one gives some, and returns the largest.
async fn timestamp(simulation: &Simulation) -> (i64, i64) {
    loop {
        let mut largest = None;
        for member in 1..=simulation.pds() {
            largest = largest.max(simulation.timestamp(member).await);
        }
        match largest {
            Some(given) => return given,
            None => sleep(Duration::from_millis(50)).await,
        }
    }
}

#[test]
fn another_pd_leads_after_each_fault_of_the_leader_and_no_timestamp_goes_back() {
    for seed in 0..4 {
        simulated_as(with_pds(seed, 3), async |simulation| {
            whole(simulation).await;
            simulation.set_max_replicas(4).await.expect("a setting");
            let mut last = timestamp(simulation).await;
            for fault in 0..4 {
                let leader = simulation.pd_leader().expect("it is whole");
                let others: Vec<_> = (1..=3).filter(|it| *it != leader).collect();
                let to_others = |from: u32| {
                    let others = others.iter().map(|it| NetworkNode::Pd(*it));
                    others.map(move |it| (NetworkNode::Pd(from), it))
                };
                match fault {
                    0 => simulation.pause_or_kill_pd(leader, false),
                    1 => simulation.pause_or_kill_pd(leader, true),
                    2 => to_others(leader).for_each(|(from, to)| {
                        simulation.cut(from, to);
                        simulation.cut(to, from);
                    }),
                    _ => simulation.hand_pd_over(others[0]),
                }
                led_by_another(simulation, leader).await;
                let next = timestamp(simulation).await;
                assert!(next > last, "{next:?} after {last:?}, seed {seed}, fault {fault}");
                assert_eq!(simulation.max_replicas(), 4, "seed {seed}, fault {fault}");
                eventually("a put", async || put(simulation, "k", "1").await).await;
                if fault == 2 {
                    to_others(leader).for_each(|(from, to)| {
                        simulation.undo_cut(from, to);
                        simulation.undo_cut(to, from);
                    });
                }
                simulation.revive_pd(leader);
                last = timestamp(simulation).await;
                assert!(last > next, "{last:?} after {next:?}, seed {seed}, fault {fault}");
            }
        });
    }
}

#[test]
fn a_leader_that_forgets_timestamps_is_seen_to() {
    let forgetful = [(1, [Defect::TimestampsGoBack].into_iter().collect())].into();
    simulated_as(SimulationConfig { defects: forgetful, ..with_pds(1, 3) }, async |simulation| {
        whole(simulation).await;
        let before = timestamp(simulation).await;
        let leader = simulation.pd_leader().expect("it is whole");
        simulation.pause_or_kill_pd(leader, true);
        led_by_another(simulation, leader).await;
        assert!(timestamp(simulation).await < before);
    });
}

#[test]
fn pds_without_a_majority_give_nothing_and_stores_find_the_leader_again() {
    simulated_as(with_pds(3, 3), async |simulation| {
        whole(simulation).await;
        simulation.pause_or_kill_pd(1, true);
        simulation.pause_or_kill_pd(2, true);
        let none = async || simulation.pd_leader().is_none();
        eventually("nobody leads", none).await;
        for member in 1..=3 {
            assert_eq!(simulation.timestamp(member).await, None);
        }
        assert!(simulation.set_max_replicas(4).await.is_err(), "nobody takes it");
        simulation.revive_pd(2);
        eventually("all stores are heard", async || {
            simulation.pd_leader().is_some()
                && simulation.store_conditions().iter().all(|(_, condition)| *condition == "Up")
        })
        .await;
        simulation.set_max_replicas(4).await.expect("a setting");
    });
}

#[test]
fn a_pd_whose_disk_hangs_saves_nothing_and_one_of_several_does_not_lead() {
    simulated(4, async |simulation| {
        whole(simulation).await;
        let disk = NetworkNode::Pd(1);
        simulation.hang_disk(disk);
        assert!(simulation.set_max_replicas(4).await.is_err(), "it is not saved");
        assert_eq!(simulation.timestamp(1).await, None);
        simulation.end_disk_hang(disk);
        simulation.set_max_replicas(4).await.expect("a setting");
        assert!(simulation.hung_writes(disk) > 0);
        simulation.slow_disk(disk, 400);
        let began_us = simulation.now_us();
        simulation.set_max_replicas(3).await.expect("a setting");
        assert!(simulation.now_us() - began_us >= 400 * 150, "it is slow");
    });
    simulated_as(with_pds(4, 3), async |simulation| {
        whole(simulation).await;
        let leader = simulation.pd_leader().expect("it is whole");
        let before = timestamp(simulation).await;
        simulation.hang_disk(NetworkNode::Pd(leader));
        let order = simulation.set_max_replicas(4);
        let (_, next) = tokio::join!(order, led_by_another(simulation, leader));
        assert!(simulation.timestamp(next).await.expect("it leads") > before);
        simulation.end_disk_hang(NetworkNode::Pd(leader));
    });
}

#[test]
fn a_store_that_reads_a_flipped_bit_ends_and_serves_once_the_bit_is_right() {
    for seed in 0..8 {
        simulated(seed, async |simulation| {
            whole(simulation).await;
            eventually("a put", async || put(simulation, "k", "1").await).await;
            let leader = simulation.regions()[0].leader.expect("it was whole");
            simulation.flip_bit(leader);
            let dead = (leader, SimulatedProcessState::Dead);
            assert!(simulation.stores().contains(&dead), "seed {seed}");
            assert_eq!(simulation.flips_read(leader), 1);
            let read = async || get(simulation, "k").await.as_deref() == Some("1");
            eventually("the value is read", read).await;
            assert!(simulation.end_flip(leader), "it had ended");
            assert!(simulation.stores().contains(&(leader, SimulatedProcessState::Running)));
        });
    }
}
