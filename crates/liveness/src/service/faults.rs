//! Measures the service before, during and after each fault, and the time until it was back.

use super::series::{Series, start_ns};
use crate::{
    Check, FaultSpan,
    service_level::{
        limits::ServiceBounds,
        measured::{FaultService, Level, Relapses},
    },
    times::NS_PER_MS,
};
use histories::{FaultEvent, fault::field};
use std::{collections::BTreeMap, ops::Range};

/// The slices over which throughput and p99 are compared with a bound: five seconds.
pub(super) const WINDOW: u32 = 10;
/// Clients connect and caches fill in this time, so it is no part of the baseline.
const WARM_UP_NS: u64 = 2_000_000_000;
/// Without a bound, p99 is back at this many times its baseline, or at `USUAL_P99_US`.
const P99_TIMES: u64 = 3;
const USUAL_P99_US: u64 = 100_000;

/// A fault in time.
#[derive(Debug, Clone, Default)]
pub(crate) struct Period {
    pub fault: u64,
    pub name: String,
    /// When the earlier faults had ended, when it began and ended, and when the next one began.
    pub calm_ns: u64,
    /// Its name with the id of its store.
    pub shown_name: String,
    pub begin_ns: u64,
    pub end_ns: u64,
    pub next_ns: u64,
    span: FaultSpan,
}

/// Collects the times of faults, including those that impair no server.
#[derive(Debug, Clone, Default)]
pub(crate) struct Periods(BTreeMap<u64, Period>);

impl Periods {
    pub(crate) fn observe(&mut self, step: &FaultEvent, is_completion: bool, at_ns: u64) {
        let Some(fault) = step.get(field::FAULT) else { return };
        let span = FaultSpan::beginning(at_ns);
        let it = self.0.entry(fault).or_insert(Period { fault, span, ..Period::default() });
        it.span.observe(&step.step, is_completion, at_ns);
        (it.begin_ns, it.end_ns) = it.span.whole();
        if let Some(name) = step.get(field::NAME) {
            if it.shown_name.is_empty() || !step.stores().is_empty() {
                it.shown_name = step.shown_name(&name);
            }
            it.name = name;
        }
    }

    pub(crate) fn in_order(&self) -> Vec<Period> {
        let (mut all, mut calm_ns) = (self.0.values().cloned().collect::<Vec<_>>(), 0);
        all.sort_by_key(|it| it.begin_ns);
        for at in 0..all.len() {
            all[at].next_ns = all.get(at + 1).map_or(u64::MAX, |next| next.begin_ns);
            (all[at].calm_ns, calm_ns) = (calm_ns, calm_ns.max(all[at].end_ns));
        }
        all
    }
}

/// What a window must achieve.
#[derive(Debug, Clone, Copy)]
pub(super) enum Goal {
    PerSecond(f64),
    P99Us(u64),
}

impl Goal {
    pub(super) fn check(self) -> Check {
        match self {
            Self::PerSecond(_) => Check::Throughput,
            Self::P99Us(_) => Check::Latency,
        }
    }

    /// Orders windows of equal length, the worst last.
    pub(super) fn badness(self, level: Level) -> u64 {
        match self {
            Self::PerSecond(_) => u64::MAX - level.successes,
            Self::P99Us(_) => level.p99_us,
        }
    }

    /// The end of the time whose misses cannot be due to an event at `at_ns`. A request that was due
    /// later may still have been in flight then, and within its bound.
    pub(super) fn unaffected_until(self, at_ns: u64) -> u64 {
        match self {
            Self::PerSecond(_) => at_ns,
            Self::P99Us(most) => at_ns.saturating_sub(most.saturating_mul(1_000)),
        }
    }

    /// The slices that count for a fault.
    pub(super) fn slices(self, series: &Series, fault: &Period) -> Range<u32> {
        series.within((fault.begin_ns, self.unaffected_until(fault.next_ns)))
    }

    pub(super) fn is_missed(self, level: Level) -> bool {
        match self {
            Self::PerSecond(least) => level.per_s() < least,
            // Latencies are rounded down.
            Self::P99Us(most) => level.p99_us >= most,
        }
    }

    /// The windows among some slices that miss it.
    pub(super) fn misses(self, series: &Series, all: Range<u32>) -> Vec<Range<u32>> {
        let length = WINDOW.min(all.len() as u32);
        let windows = (all.start..=all.end - length).map(|from| from..from + length);
        windows.filter(|it| self.is_missed(series.level(it.clone()))).collect()
    }

    /// The first slice from which every window meets it; `None` if the last window does not.
    pub(super) fn met_from(self, series: &Series, all: Range<u32>) -> Option<u32> {
        let Some(last) = self.misses(series, all.clone()).pop() else { return Some(all.start) };
        let is_met = |at: &u32| !self.is_missed(series.level(*at..*at + 1));
        if all.len() <= WINDOW as usize {
            return all.rev().take_while(is_met).last();
        }
        // A window meets a goal even with the end of an outage in it.
        (last.start + 1..all.end).find(is_met).filter(|_| last.end < all.end)
    }
}

/// The slices before the first fault, without the warm-up if that leaves any.
pub(super) fn baseline(series: &Series, first_ns: u64) -> Range<u32> {
    let warm = series.within((series.covered().0.saturating_add(WARM_UP_NS), first_ns));
    if warm.is_empty() { series.within((0, first_ns)) } else { warm }
}

/// The goals of throughput and of latency.
pub(super) fn goals(usual: Level, bounds: ServiceBounds) -> [Goal; 2] {
    let p99_us = bounds.p99_max_ms.map(|ms| ms.saturating_mul(1_000));
    [
        Goal::PerSecond(usual.per_s() * bounds.throughput_percent() as f64 / 100.0),
        Goal::P99Us(p99_us.unwrap_or((usual.p99_us * P99_TIMES).max(USUAL_P99_US))),
    ]
}

pub(crate) fn measured(
    series: &Series,
    all: &[Period],
    bounds: ServiceBounds,
    context: &crate::Context,
) -> Vec<FaultService> {
    let Some(first) = all.first() else { return Vec::new() };
    let initial = series.level(baseline(series, first.begin_ns));
    // A run without bounds may begin its first fault at once.
    let usual =
        if initial.successes > 0 { initial } else { series.level(series.within((0, u64::MAX))) };
    let measure = |it: &Period| {
        if series.within((it.begin_ns, it.next_ns)).is_empty()
            || context.suspended_ms((it.begin_ns, it.next_ns.min(series.covered().1))) > 0
        {
            return None;
        }
        let end_ns = it.end_ns.min(it.next_ns);
        let active = (it.span.active().0, it.span.active().1.min(it.next_ns));
        let phases = [(it.calm_ns, it.begin_ns), active, (end_ns, it.next_ns)];
        let [before, during, after] = phases.map(|phase| series.level(series.within(phase)));
        let [throughput_back_ms, p99_back_ms] = goals(usual, bounds).map(|goal| {
            let slices = Some(goal.slices(series, it)).filter(|it| !it.is_empty())?;
            let mut back = goal.met_from(series, slices.clone())?;
            // An outage that is shorter than a window can vanish in the window's average.
            if back == slices.start && during.length_ms > 0 && goal.is_missed(during) {
                let is_met = |at: &u32| !goal.is_missed(series.level(*at..*at + 1));
                let last_missed = series.within(active).rfind(|at| !is_met(at))?;
                back = (last_missed..slices.end).find(is_met)?;
            }
            let ms = start_ns(back).saturating_sub(it.begin_ns) / NS_PER_MS;
            Some(if back == slices.start { 0 } else { ms })
        });
        let [throughput_relapses, p99_relapses] =
            goals(usual, bounds).map(|goal| Relapses::of(series, goal, it));
        let mut memory_mib = BTreeMap::<_, [_; 3]>::new();
        for (at, phase) in phases.into_iter().enumerate() {
            for (store, seen) in series.memory_mib(phase) {
                memory_mib.entry(store).or_default()[at] = seen.iter().map(|it| it.1).max();
            }
        }
        let (fault, name) = (it.fault, it.name.clone());
        let before = if fault == first.fault { initial } else { before };
        Some(FaultService {
            fault,
            name,
            before,
            during,
            after,
            throughput_back_ms,
            p99_back_ms,
            throughput_relapses,
            p99_relapses,
            memory_mib,
        })
    };
    all.iter().filter(|_| usual.successes > 0).filter_map(measure).collect()
}
