//! Adds short stalls to the plan of a probe. Pure.

use super::{
    background::{self, CALM_MS},
    probes::Probe,
};
use nemesis::{Fault, Pool, Scheduled, Who};
use plan::Plan;
use rand::{RngExt, SeedableRng, seq::IndexedRandom};
use rand_chacha::ChaCha8Rng;
use std::ops::RangeInclusive;

/// Some pool is stalled for about a third of the time.
const LENGTH_MS: RangeInclusive<u64> = 30..=400;
const GAP_MS: RangeInclusive<u64> = 100..=700;

impl Probe {
    /// Returns true if its only faults are delays at failpoints, which stalls can replace.
    pub(super) fn only_delays(&self) -> bool {
        !self.points.is_empty() && self.points.iter().all(|it| it.contains('='))
    }

    /// The pools that it stalls: those of the delays that the build lacks, or else all or none.
    fn stalled_pools(&self, plan: &Plan) -> Vec<Pool> {
        let lacks_delays = plan.config.target.capabilities().build_lacks_failpoints();
        let delays = self.load.delays.iter().chain(self.points).filter(|_| lacks_delays);
        let pools: Vec<_> = delays.map(|it| Pool::of_failpoint(it)).collect();
        // Stalls of every pool would dilute those of the one component that a probe is about.
        let is_aimed = !plan.is_round() && !background::pools(plan).is_empty();
        if pools.is_empty() && self.stalls && !is_aimed {
            Pool::FOREGROUND.map(|it| on_every_store(it, plan)).into()
        } else {
            pools
        }
    }
}

/// Replaces the writers if stress leaves a store without any. Its raftstore threads then do their work.
pub(super) fn on_every_store(pool: Pool, plan: &Plan) -> Pool {
    let mut stress = plan.config.target.stress_groups().iter().flat_map(|it| &it.settings);
    let lacks_writer = stress.any(|it| it.to_string().ends_with("store-io-pool-size=0"));
    if lacks_writer && pool == Pool::StoreWriter { Pool::Raftstore } else { pool }
}

/// Stalls the probe's pools from the start of each fault until shortly before the next one.
pub(super) fn add(plan: &mut Plan, probe: &Probe) {
    let (pools, own) = (probe.stalled_pools(plan), plan.faults.clone());
    if pools.is_empty() || !plan.config.target.is_started_here() {
        return;
    }
    let mut random = ChaCha8Rng::seed_from_u64(plan.config.seed);
    random.set_stream(2);
    let begins = own.iter().filter(|it| !it.overlaps).map(|it| it.begin_ms);
    let bounds: Vec<u64> = [0].into_iter().chain(begins).chain([plan.config.time_ms]).collect();
    let mut all = own;
    for pair in bounds.windows(2) {
        let mut at_ms = pair[0];
        while let length_ms = random.random_range(LENGTH_MS)
            && at_ms + length_ms + CALM_MS <= pair[1]
            && let Some(&pool) = pools.choose(&mut random)
        {
            let victim = if random.random_ratio(1, 3) { Who::Leader } else { Who::One };
            let mut stall =
                Scheduled::new(at_ms, Fault::stall(victim, pool, length_ms), random.random());
            stall.overlaps = true;
            all.push(stall);
            at_ms += length_ms + random.random_range(GAP_MS);
        }
    }
    all.sort_by_key(|it| it.begin_ms);
    plan.faults = all;
}
