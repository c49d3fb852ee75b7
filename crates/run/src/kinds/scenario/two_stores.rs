//! Experiment 2: with five replicas of every region, two stores that lead none of the workload's
//! regions are paused in one instant. Clients notice nothing: there is no gap, all keys are there,
//! a new one can be put.

use super::script::{Script, ScriptEnd, described, pid};
use nemesis::{Cluster, Region, Store, awake::Instant};
use plan::kind::scenario::ScenarioConfig;

/// The number of replicas that survives two paused stores.
const REPLICAS: u32 = 5;

/// Plays the script.
pub async fn run(script: &Script) -> Result<(), ScriptEnd> {
    let ScenarioConfig { wait, gap_max_ms, .. } = script.config;
    let initial = script.parts.target.max_replicas().await?;
    script.step(format_args!("change max-replicas from {initial} to {REPLICAS}"));
    let took = script.set_replicas(0, REPLICAS, wait).await?;
    if wait {
        let took = took.as_secs_f64();
        script.print(format_args!(
            "every region has {REPLICAS} voters, caught up, after {took:.1} s"
        ));
        script.measure_before().await?;
    } else {
        script.print("not waiting (--no-wait): the pause deliberately races with the new replicas");
    }

    let (stores, regions) = script.look().await?;
    let (region, two) = choose(&stores, &regions)?;
    let names: Vec<String> = two.iter().map(described).collect();
    let pids: Vec<String> = two.iter().map(pid).collect();
    script.step(format_args!(
        "choose two followers among the {} voters of region {}: {}",
        region.voters.len(),
        region.id,
        names.join(" and ")
    ));
    script.step(format_args!("pause both simultaneously: kill -STOP {}", pids.join(" ")));
    let probe = script.pause(1, &region, &two).await?;
    let pause_time = Instant::now();

    script.step("measure throughput and count the keys while both are paused");
    let during = script.measure("stopped").await?;
    script.print(format_args!(
        "{during:.0} successful ops/s; longest time without a success {:.0} ms (bound {gap_max_ms} ms)",
        probe.beat().gap.as_secs_f64() * 1000.0
    ));
    let counts = script.count().await?;
    match (counts.before, counts.after) {
        (Some(before), Some(after)) => {
            script.print(format_args!("{before} keys; one put; {after} keys"));
        }
        (Some(before), None) => script.print(format_args!("{before} keys; no put succeeded")),
        _ => script.print("the keys cannot be counted while both are paused"),
    }

    script.step(format_args!("resume both: kill -CONT {}", pids.join(" ")));
    let pause_time = pause_time.elapsed();
    script.resume(1, probe).await?;
    let took = script.await_healthy().await?.as_secs_f64();
    script
        .print(format_args!("every region has {REPLICAS} voters, back in sync, after {took:.1} s"));

    if wait {
        script.step(format_args!(
            "observe the load without faults for as long as both were paused, {:.0} s",
            pause_time.as_secs_f64()
        ));
        let quiet_ms = script.watch_quiet(pause_time).await?.as_secs_f64() * 1000.0;
        script.print(format_args!("longest time without a success {quiet_ms:.0} ms"));
    }

    script.step(format_args!("reset max-replicas to {initial}"));
    let took = script.set_replicas(2, initial, true).await?.as_secs_f64();
    script.print(format_args!("every region has {initial} voters after {took:.1} s"));
    Ok(())
}

/// A region of the workload, and two of its voters that lead none of the workload's regions.
fn choose(stores: &[Store], regions: &[Region]) -> Result<(Region, Vec<Store>), ScriptEnd> {
    let leads = |id| regions.iter().any(|region| region.leader == Some(id));
    let of = |region: &Region| -> Vec<Store> {
        let voters = stores.iter().filter(|store| region.voters.contains(&store.id));
        voters.filter(|store| !leads(store.id)).take(2).cloned().collect()
    };
    regions
        .iter()
        .map(|region| (region.clone(), of(region)))
        .find(|(region, two)| region.leader.is_some() && two.len() == 2)
        .ok_or_else(|| {
            ScriptEnd::Failed(
                "no region has two voters on stores that lead none of the workload's regions: use more stores, or \
                 fewer --regions"
                    .into(),
            )
        })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn region(id: u64, leader: u64, voters: &[u64]) -> Region {
        Region { id, leader: Some(leader), voters: voters.to_vec(), ..Region::default() }
    }

    fn chosen(regions: &[Region]) -> Option<Vec<u64>> {
        let stores: Vec<Store> =
            (1..=6).map(|id| Store { id, address: String::new(), pid: None }).collect();
        let (_, two) = choose(&stores, regions).ok()?;
        Some(two.iter().map(|store| store.id).collect())
    }

    #[test]
    fn the_two_lead_none_of_the_workloads_regions() {
        assert_eq!(chosen(&[region(9, 1, &[1, 2, 3, 4, 5])]), Some(vec![2, 3]));
        let two = [region(9, 1, &[1, 2, 3, 4, 5]), region(10, 2, &[2, 3, 4, 5, 6])];
        assert_eq!(chosen(&two), Some(vec![3, 4]));
        assert_eq!(chosen(&[region(9, 1, &[1, 2])]), None);
        assert_eq!(chosen(&[]), None);
    }
}
