//! Divides an outage into the stretches in which the region had to serve.
//!
//! A stretch ends whenever a fault on one of the region's voters begins or ends, because that can
//! start another election. In each stretch at most one check applies.
//!
//! Under churn, PD's view of a region is often late. Any store may then have become its voter or
//! leader, and any voter may still need a snapshot.

use crate::{
    impairments::{Effect, Impairment, Impairments},
    observation::{Outage, Setup},
    stretch::{Failover, Stretch},
    times::NS_PER_MS,
    timing::{Bound, Check},
};
use std::collections::BTreeSet;

pub(crate) fn stretches(outage: &Outage, impairments: &Impairments, setup: &Setup) -> Vec<Stretch> {
    let window = (outage.begin_ns, outage.end_ns);
    let voters: BTreeSet<u64> = outage.voters.iter().flatten().copied().collect();
    let is_churned = impairments.churn_ns.is_some_and(|it| it <= outage.end_ns);
    let matters = |it: &&Impairment| {
        is_churned
            || outage.is_merging
            || !it.members.is_empty()
            || voters.iter().any(|id| it.affects(*id))
    };
    let relevant = |window| impairments.during(window).filter(matters);
    let changes = relevant(window).flat_map(|it| [it.begin_ns, it.end_ns]);
    let inside = changes.filter(|at| (window.0..window.1).contains(at));
    let times: BTreeSet<u64> = inside.chain([window.0, window.1]).collect();
    let times = Vec::from_iter(times);
    // A fault that ended just before the outage may have begun an election, too.
    let lead_ns = setup.timing.bound(Check::Failover, false).ms.saturating_mul(1_000_000);
    let recent = relevant((window.0.saturating_sub(lead_ns), window.1));
    let first_end_ns = recent.map(|it| it.end_ns.max(it.begin_ns)).min();
    let mut stretches = Vec::new();
    for pair in times.windows(2).filter(|_| !voters.is_empty() && window.0 < window.1) {
        let (from, to) = (pair[0], pair[1]);
        let active: Vec<_> = relevant((from, from)).collect();
        let is_calm = first_end_ns.is_none_or(|it| it > from);
        let has_fault = impairments.during((from, from)).next().is_some();
        let setting = match () {
            () if is_churned => Setting::Churned,
            () if is_calm && has_fault => Setting::Isolated,
            () => Setting::Ordinary,
        };
        let obliged = obligation(outage, &active, setting, setup);
        let Some((check, mut bound)) = obliged else { continue };
        let may_be_voter = |store: &u64| is_churned || voters.contains(store);
        let stall_ms = impairments.background_stall_ns((from, to), may_be_voter) / NS_PER_MS;
        if stall_ms > 0 && setup.own_failover_bound().as_ref() != Some(&bound) {
            bound.ms = bound.ms.saturating_add(stall_ms);
            let stall = text::words::seconds(stall_ms);
            bound.derivation = format!("{stall} background stall + {}", bound.derivation);
        }
        let leaders = outage.leaders.iter().chain(&outage.leader_before);
        let hit = active.iter().rfind(|it| leaders.clone().any(|store| it.affects(*store)));
        // The user's bound also limits a handover.
        let hit = hit.filter(|it| {
            setup.failover_max_ms.is_some()
                || outage.leader_after.is_none_or(|store| it.affects(store))
                || setup.timing.allows_election(it.begin_ns, outage.end_ns)
        });
        let failover = hit.map(|it| {
            let is_complete = outage.leader_after.is_some_and(|store| !it.affects(store));
            let was_awaited = is_complete && outage.end_ns <= it.end_ns;
            let healed_ns = if was_awaited { it.latest_end_ns() } else { it.end_ns };
            Failover { fault: it.fault, healed_ns, is_complete }
        });
        let stretch = Stretch { check, window: (from, to), bound, failover };
        stretch.add_to(&mut stretches, &active, setup.failover_max_ms.is_some());
    }
    stretches
}

/// What happens around a region, apart from its own impairments.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Setting {
    Ordinary,
    /// It was undisturbed before them, and a fault is active somewhere.
    Isolated,
    Churned,
}

/// Returns true if the region can elect a working leader on whichever stores its replicas are.
fn survives_anywhere(outage: &Outage, active: &[&Impairment]) -> bool {
    let mut down = BTreeSet::<u64>::new();
    for it in active {
        let Effect::Down(stores) = &it.effect else { return false };
        down.extend(stores);
    }
    outage.voters.iter().all(|it| down.len() * 2 < it.len())
}

/// The check that applies while these impairments are active.
fn obligation(
    outage: &Outage,
    active: &[&Impairment],
    setting: Setting,
    setup: &Setup,
) -> Option<(Check, Bound)> {
    let is_churned = setting == Setting::Churned;
    if is_churned && !survives_anywhere(outage, active) {
        return None;
    }
    let is_impaired = |store: &u64| active.iter().any(|it| it.affects(*store));
    let has_majority = |counts: &dyn Fn(&u64) -> bool| {
        outage
            .voters
            .iter()
            .all(|voters| voters.iter().filter(|it| counts(it)).count() * 2 > voters.len())
    };
    if !has_majority(&|it| !is_impaired(it)) || outage.is_merging && !active.is_empty() {
        return None;
    }
    // PD may let one site commit alone, but only if it has lost contact with the other too.
    let has_sites = |counts: &dyn Fn(&u64) -> bool| {
        let Some(sites) = &setup.timing.dr_sites else { return true };
        outage.voters.iter().all(|voters| {
            let left = sites.iter().filter(|(store, _)| voters.contains(store) && counts(store));
            voters.iter().all(counts) || left.map(|it| &it.1).collect::<BTreeSet<_>>().len() > 1
        })
    };
    if !has_sites(&|it| !is_impaired(it)) {
        return None;
    }
    let is_ready = |it: &u64| !is_impaired(it) && !outage.pending.contains(it);
    let needs_snapshot = is_churned || !has_majority(&is_ready) || !has_sites(&is_ready);
    let derived = |check| setup.timing.bound(check, needs_snapshot);
    let own = setup.own_failover_bound().map(|bound| (Check::Failover, bound));
    let mut leaders = outage.leaders.iter().chain(&outage.leader_before);
    let is_down = |store: &u64| {
        active.iter().any(|it| matches!(it.effect, Effect::Down(_)) && it.affects(*store))
    };
    let has_bad_leader = leaders.clone().any(|it| is_impaired(it) && !is_down(it));
    if !crate::pd::has_majority(active, setup) {
        None
    } else if has_bad_leader || own.is_some() && leaders.clone().any(is_down) {
        own
    } else if active.iter().any(|it| !it.members.is_empty()) {
        // Stores and probes may need addresses or timestamps from PD's next leader.
        let (mut bound, of_pd) =
            (derived(Check::Service), setup.timing.bound(Check::PdFailover, false));
        bound.ms += of_pd.ms;
        bound.derivation =
            format!("{} PD failover + {}", text::words::seconds(of_pd.ms), bound.derivation);
        Some((Check::Service, bound))
    } else if leaders.any(is_down) {
        Some((Check::Failover, derived(Check::Failover)))
    } else if setting == Setting::Isolated && !outage.is_merging && outage.leader_before.is_some() {
        Some((Check::Isolation, derived(Check::Isolation)))
    } else {
        Some((Check::Service, derived(Check::Service)))
    }
}
