//! Arranges the faults of a round in groups that overlap. Pure.
//!
//! Besides the drawn faults, every round kills stores that lag. A plain kill nearly always finds a
//! store whose log, applied state and snapshots agree, with each other and with the other stores.

use super::{
    rounds::{CHURN, LONG_SECONDS, pick},
    stalls::on_every_store,
};
use nemesis::{Fault, Pool, Scheduled};
use plan::Plan;
use rand::{RngExt, SeedableRng};
use rand_chacha::ChaCha8Rng;
use std::ops::RangeInclusive;

/// The time before each group, in which churn makes progress.
const GAP_MS: RangeInclusive<u64> = 1_500..=3_500;
const LAG_MS: RangeInclusive<u64> = 300..=2_000;
/// The others elect leaders in this time, which overwrite the entries that the store has alone.
const CUT_OFF_MS: RangeInclusive<u64> = 1_200..=2_500;
/// PD takes a store for disconnected after 20 s, and the cluster's settings for down soon after.
pub const LONG_OUTAGE_MS: u64 = 30_000;
/// The stages of a write whose lag shows on the disk.
const STAGES: [Pool; 4] = [Pool::Apply, Pool::Apply, Pool::StoreWriter, Pool::Raftstore];
/// Snapshots are rare, and arrive only while those stages run. So they are held this much earlier.
const SNAPSHOTS_LEAD_MS: u64 = 1_500;

/// A fault that begins this long after its group.
struct Member {
    after_ms: u64,
    fault: Fault,
}

/// Replaces the plan's schedule, from which it takes the faults with their sizes.
pub fn arrange(plan: &mut Plan) {
    let random = &mut ChaCha8Rng::seed_from_u64(plan.config.seed);
    random.set_stream(3);
    let (mut all, drawn): (Vec<_>, Vec<_>) =
        plan.faults.iter().copied().partition(|it| it.fault.name == CHURN);
    let mut drawn = drawn.iter().map(|it| brief(it.fault)).cycle();
    let stages = STAGES.map(|it| on_every_store(it, plan));
    let (time_ms, mut at_ms) = (plan.config.time_ms, 0);
    let mut store = random.random_range(1..=plan.config.cluster.stores);
    for number in 0.. {
        let group = if number == 2 && time_ms >= LONG_SECONDS * 1_000 {
            let name = pick(&["kill-one", "pause-one", "partition-one"], random);
            vec![Member { after_ms: 0, fault: named(name, LONG_OUTAGE_MS) }]
        } else if number % 2 == 1 {
            // They take turns, because a store that has just restarted leads no region.
            store = store % plan.config.cluster.stores + 1;
            let (cause, lag_ms) = if number % 4 == 1 {
                (format!("partition@store-{store}"), CUT_OFF_MS)
            } else {
                (format!("stall@store-{store}={}", pick(&stages, random).name()), LAG_MS)
            };
            lagging_kill(store, &cause, random.random_range(lag_ms), random)
        } else {
            let begins = [0, random.random_range(50..=1_000)].into_iter();
            begins.zip(&mut drawn).map(|(after_ms, fault)| Member { after_ms, fault }).collect()
        };
        let begin_ms = at_ms + random.random_range(GAP_MS);
        let ends = group.iter().map(|it| it.after_ms + it.fault.expected_ms());
        at_ms = begin_ms + ends.max().unwrap_or(0);
        if at_ms + GAP_MS.start() > time_ms {
            break;
        }
        for Member { after_ms, fault } in group {
            let mut it = Scheduled::new(begin_ms + after_ms, fault, random.random());
            it.overlaps = after_ms > 0;
            all.push(it);
        }
    }
    all.sort_by_key(|it| it.begin_ms);
    let names = &mut plan.config.nemesis.faults;
    *names = all.iter().filter(|it| !it.fault.is_stall()).map(|it| it.fault.name.into()).collect();
    names.sort_unstable();
    names.dedup();
    plan.faults = all;
}

/// Restarting every store in turn would leave no time for the round's other faults.
fn brief(fault: Fault) -> Fault {
    if fault.name == "rolling-restart" { named("restart@store", fault.length_ms) } else { fault }
}

/// `cause` is the fault that makes the store lag.
fn lagging_kill(store: u32, cause: &str, lag_ms: u64, random: &mut ChaCha8Rng) -> Vec<Member> {
    let down_ms = pick(&[100, 100, 2_500], random);
    let lead_ms = pick(&[0, SNAPSHOTS_LEAD_MS], random);
    let kill_ms = lead_ms + lag_ms;
    // The kill has a second to choose its victim.
    let until_killed =
        |name: &str, after_ms| Member { after_ms, fault: named(name, kill_ms + 1_000 - after_ms) };
    let snapshots = format!("stall@store-{store}={}", Pool::Snapshot.name());
    let kill = Member { after_ms: kill_ms, fault: named(&format!("kill@store-{store}"), down_ms) };
    let first = (lead_ms > 0).then(|| until_killed(&snapshots, 0));
    first.into_iter().chain([until_killed(cause, lead_ms), kill]).collect()
}

fn named(name: &str, length_ms: u64) -> Fault {
    Fault::named(name).expect("a valid name").lasting(length_ms)
}
