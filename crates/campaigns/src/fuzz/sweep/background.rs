//! Disturbs the background work that a plan checks, alongside the plan's other faults. Pure.
//!
//! No request waits for GC, a log backup or a change feed, so a fault of a whole store hardly changes
//! the order between their steps and the store's others.

use nemesis::{BackupFault, Family, Fault, FaultSpec, Pool, Scheduled, Verb, Who};
use plan::{Plan, workload::read_paths::ReadPath};
use rand::{RngExt, SeedableRng, seq::IndexedRandom};
use rand_chacha::ChaCha8Rng;
use std::{collections::BTreeSet, ops::RangeInclusive};

/// Before each fault that overlaps no other, the nemesis waits for this much undisturbed service.
pub(super) const CALM_MS: u64 = 600;
const AFTER_MS: RangeInclusive<u64> = 1..=300;
/// A shorter fault would seldom meet a step of the work.
const LENGTH_MS: RangeInclusive<u64> = 1_000..=5_000;

/// The pools that do the background work of a plan's workload.
pub(super) fn pools(plan: &Plan) -> Vec<Pool> {
    let workload = &plan.config.workload;
    let all = [
        // Nothing tells `gc-races-with-snapshot` from a new bug if a raw key returns.
        (Pool::Gc, workload.transactions.gc && workload.name.is_transactional()),
        (Pool::LogBackup, workload.read_paths.contains(&ReadPath::LogBackup)),
        (Pool::ChangeFeed, workload.change_feed),
        (Pool::ResolvedTs, workload.transactions.read_staleness_ms > 0),
    ];
    let is_real = plan.config.target.capabilities().controls_tikv();
    all.into_iter()
        .filter_map(|(pool, is_checked)| (is_real && is_checked).then_some(pool))
        .collect()
}

/// The faults of that work. A probe names the faults of its log backup itself.
fn faults(plan: &Plan) -> Vec<Fault> {
    let pools = pools(plan);
    let stalls =
        pools.iter().flat_map(|it| [Who::Leader, Who::One].map(|who| Fault::stall(who, *it, 0)));
    let has_log = plan.is_round() && pools.contains(&Pool::LogBackup);
    let of_log = FaultSpec::all().iter().map(|it| it.fault).filter(|it| {
        // A round must run on every machine, and only some can mount a storage that hangs.
        has_log && matches!(it.action, Verb::LogBackup(own) if own != BackupFault::StorageHang)
    });
    stalls.chain(of_log).collect()
}

/// Adds one such fault to each group of overlapping faults that leaves room for it. The first
/// fault of each kind of a log backup stays alone, because a stall can keep it from taking effect.
pub(super) fn disturb(plan: &mut Plan) {
    let kinds = faults(plan);
    let mut random = ChaCha8Rng::seed_from_u64(plan.config.seed);
    random.set_stream(4);
    let mut firsts = plan.faults.clone();
    firsts.retain(|scheduled| !scheduled.overlaps && !scheduled.fault.is_background());
    let ends_ms = firsts.iter().skip(1).map(|next| next.begin_ms).chain([plan.config.time_ms]);
    let mut dealt = BTreeSet::new();
    for (Scheduled { begin_ms, fault, .. }, next_ms) in firsts.iter().zip(ends_ms) {
        if fault.family() == Family::LogBackup && dealt.insert(fault.name) {
            continue;
        }
        let begin_ms = begin_ms + random.random_range(AFTER_MS);
        let length_ms =
            random.random_range(LENGTH_MS).min(next_ms.saturating_sub(begin_ms + CALM_MS));
        if let Some(kind) = kinds.choose(&mut random).filter(|_| LENGTH_MS.contains(&length_ms)) {
            let mut added = Scheduled::new(begin_ms, kind.lasting(length_ms), random.random());
            added.overlaps = true;
            plan.faults.push(added);
        }
    }
    plan.faults.sort_by_key(|it| it.begin_ms);
}
