//! Measures each fault's time to failover and to recovery. These decide no verdict.

use crate::{
    context::Context,
    impairments::{Effect, Impairment, Impairments},
    observation::{Degraded, Outage, Wait},
    result::FaultTimes,
    times::{AFTERMATH_NS, NS_PER_MS},
    timing::{Check, Timing},
};
use std::collections::BTreeMap;

/// A shorter wait found nothing missing.
const LOOK_MS: u64 = 200;

/// The observations, sorted for searching.
struct Timeline<'a> {
    impairments: &'a Impairments,
    context: &'a Context,
    timing: &'a Timing,
    /// In the order of their ends.
    outages: Vec<&'a Outage>,
    /// The beginning of each outage or degraded time in order, with the latest end so far.
    unhealthy: Vec<(u64, u64)>,
    /// The beginning and end of each wait for replicas that found something missing.
    repairs: Vec<(u64, u64)>,
}

/// `waits` has each wait with the time of its end.
pub(crate) fn fault_times(
    impairments: &Impairments,
    outages: &[Outage],
    degraded: &[Degraded],
    waits: &[(Wait, u64)],
    context: &Context,
    timing: &Timing,
) -> Vec<FaultTimes> {
    let mut unhealthy: Vec<_> = outages.iter().map(|it| (it.begin_ns, it.end_ns)).collect();
    unhealthy.extend(degraded.iter().map(|it| (it.begin_ns, it.end_ns)));
    unhealthy.sort_unstable();
    for at in 1..unhealthy.len() {
        unhealthy[at].1 = unhealthy[at].1.max(unhealthy[at - 1].1);
    }
    let mut outages = Vec::from_iter(outages);
    outages.sort_unstable_by_key(|it| it.end_ns);
    let repairs = waits
        .iter()
        .filter(|(it, _)| it.check == Check::Replicas && it.waited_ms >= LOOK_MS)
        .map(|(it, at_ns)| (at_ns.saturating_sub(it.waited_ms.saturating_mul(NS_PER_MS)), *at_ns));
    let timeline =
        Timeline { impairments, context, timing, outages, unhealthy, repairs: repairs.collect() };

    let mut by_fault = BTreeMap::<u64, Vec<&Impairment>>::new();
    for it in &impairments.all {
        it.fault.into_iter().for_each(|fault| by_fault.entry(fault).or_default().push(it));
    }
    let times = by_fault.into_iter().map(|(fault, own)| FaultTimes {
        fault,
        name: impairments.name(own[0]).unwrap_or_default().to_owned(),
        begin_ns: own[0].begin_ns,
        failover_bound_ms: None,
        is_unbounded: false,
        failover_ms: own.iter().filter_map(|it| timeline.failover_ms(it)).max(),
        recovery_ms: own.iter().map(|it| it.end_ns).max().and_then(|it| timeline.recovery_ms(it)),
    });
    times.collect()
}

impl Timeline<'_> {
    fn failover_ms(&self, impairment: &Impairment) -> Option<u64> {
        let is_affected =
            |store: u64| impairment.effect != Effect::Everything && impairment.affects(store);
        let first = self.outages.partition_point(|it| it.end_ns < impairment.begin_ns);
        let ended = self.outages[first..].iter().take_while(|it| it.end_ns < impairment.end_ns);
        // A store that is only degraded can hand its regions over at once.
        let is_alive = matches!(impairment.effect, Effect::Degraded(_));
        let failed_over = ended.filter(|it| {
            it.leader_before.is_some_and(is_affected)
                && it.leader_after.is_some_and(|store| !is_affected(store))
                && (is_alive
                    || self.timing.allows_election(it.begin_ns.max(impairment.begin_ns), it.end_ns))
                && self.context.suspended_ms((impairment.begin_ns, it.end_ns)) == 0
        });
        failed_over
            .map(|it| (it.end_ns - it.begin_ns.clamp(impairment.begin_ns, it.end_ns)) / NS_PER_MS)
            .max()
    }

    fn recovery_ms(&self, healed_ns: u64) -> Option<u64> {
        let next_ns = self.impairments.next_after(healed_ns).map_or(u64::MAX, |it| it.begin_ns);
        let seen_until = healed_ns.checked_add(AFTERMATH_NS)?.min(next_ns);
        let seen = &self.unhealthy[..self.unhealthy.partition_point(|it| it.0 < seen_until)];
        let mut end_ns = seen.last().map_or(healed_ns, |it| it.1.max(healed_ns));
        // The wait after the last fault continues what was seen until then.
        for (begin_ns, at_ns) in &self.repairs {
            if *begin_ns < end_ns.saturating_add(AFTERMATH_NS) {
                end_ns = end_ns.max(*at_ns);
            }
        }
        let is_alone = self.impairments.during((healed_ns, end_ns)).next().is_none();
        let is_watched = self.context.suspended_ms((healed_ns, end_ns)) == 0;
        // Under churn, some replica is always catching up.
        let is_steady = self.impairments.churn_ns.is_none_or(|it| it > end_ns);
        (is_alone && is_watched && is_steady).then(|| (end_ns - healed_ns) / NS_PER_MS)
    }
}
