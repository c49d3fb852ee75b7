//! Experiment 1: the leader's store is paused. Another store takes over, service returns, no data
//! is lost.

use super::script::{Script, ScriptEnd, described, pid};
use nemesis::{Region, Store};
use std::{collections::BTreeMap, time::Duration};

/// Throughput has this many measurements to recover, so that one slow moment fails no run.
const WINDOWS_MAX: u32 = 4;

/// Plays the script.
pub async fn run(script: &Script) -> Result<(), ScriptEnd> {
    let before = script.measure_before().await?;

    let (leader, led) = leader(script).await?;
    let regions: Vec<String> = led.iter().map(|region| region.id.to_string()).collect();
    script.step(format_args!(
        "find the leader: {}, leads region {} with the workload's keys",
        described(&leader),
        regions.join(", ")
    ));
    script.step(format_args!("pause its process: kill -STOP {}", pid(&leader)));
    let probe = script.pause(0, &led[0], std::slice::from_ref(&leader)).await?;

    script.step("wait for another leader");
    if script.await_new_leaders(0, leader.id, &led).await?.is_none() {
        script.print(format_args!(
            "none after {:.0} s: PD still reports the paused store as the leader",
            script.step_timeout().as_secs_f64()
        ));
    }

    script.step("measure throughput again while the store is paused");
    let wanted = before * script.config.ops_back_percent as f64 / 100.0;
    let mut moved = 0.0;
    for _ in 0..WINDOWS_MAX {
        moved = script.measure("moved").await?;
        if moved >= wanted {
            break;
        }
    }
    script.print(format_args!(
        "nothing succeeded for {:.1} s; now {moved:.0} successful ops/s, {:.0} % of the baseline",
        probe.beat().gap.as_secs_f64(),
        moved / before.max(1.0) * 100.0
    ));

    script.step(format_args!("resume it: kill -CONT {}", pid(&leader)));
    script.resume(0, probe).await?;
    let took = script.await_healthy().await?;
    script.print(format_args!(
        "all stores are up and all replicas have caught up after {:.1} s",
        took.as_secs_f64()
    ));
    if moved < wanted {
        script.step("measure throughput without faults again, to rule out a slower machine");
        script.watch_quiet(Duration::from_millis(script.config.window_ms)).await?;
    }
    Ok(())
}

/// The store that leads most of the workload's regions, and those regions: one at least.
async fn leader(script: &Script) -> Result<(Store, Vec<Region>), ScriptEnd> {
    let (stores, regions) = script.look().await?;
    let mut led: BTreeMap<u64, Vec<Region>> = BTreeMap::new();
    for region in regions {
        if let Some(leader) = region.leader {
            led.entry(leader).or_default().push(region);
        }
    }
    let most = led.into_iter().max_by_key(|(_, regions)| regions.len());
    let Some((id, regions)) = most else {
        return Err(ScriptEnd::Failed("PD reports no leader for the workload's regions".into()));
    };
    let store = stores.iter().find(|store| store.id == id);
    let store =
        store.ok_or_else(|| ScriptEnd::Failed(format!("the address of store-{id} is unknown")))?;
    Ok((store.clone(), regions))
}
