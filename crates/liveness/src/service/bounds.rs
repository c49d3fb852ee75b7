//! Compares the service under each fault with the user's bounds.
//!
//! The bounds apply to every window from the time allowed for recovery until the next fault, so a
//! dip during healing counts too. They prove nothing without a steady baseline that meets them.

use super::{
    faults::{Goal, Period, WINDOW, baseline, goals},
    series::{Level, Series, start_ns},
};
use crate::{
    checker::NS_PER_MS,
    observation::Conditions,
    result::Violation,
    starvation::starved,
    timing::{Bound, Check, seconds},
};
use serde::{Deserialize, Serialize};
use std::ops::Range;

const BASELINE_MS_MIN: u64 = 10_000;
/// With fewer, a window has too few operations for a rate or a percentile.
const BASELINE_PER_S_MIN: f64 = 19.0;
const USUAL_THROUGHPUT_PERCENT: u64 = 80;
/// If CPU pressure rises by more points than this, the servers may have lacked CPU time.
const CPU_RISE_MAX: u64 = 30;

/// The user's bounds on the service.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "kebab-case", default)]
#[non_exhaustive]
pub struct ServiceBounds {
    /// The least throughput, in percent of the baseline.
    pub throughput_min_percent: Option<u64>,
    /// The bound on p99 latency.
    pub p99_max_ms: Option<u64>,
    /// The time from a fault's start after which they apply.
    pub recovery_max_ms: Option<u64>,
}

impl ServiceBounds {
    pub(super) fn throughput_percent(self) -> u64 {
        self.throughput_min_percent.unwrap_or(USUAL_THROUGHPUT_PERCENT)
    }

    fn bounds_throughput(self) -> bool {
        self.throughput_min_percent.is_some() || self.p99_max_ms.is_none()
    }

    /// The bounds in words.
    pub fn describe(self) -> String {
        let throughput = format!("throughput of at least {} %", self.throughput_percent());
        let throughput = self.bounds_throughput().then_some(throughput);
        let p99 = self.p99_max_ms.map(|ms| format!("p99 under {ms} ms"));
        let when =
            self.recovery_max_ms.map(|ms| format!("within {} of a fault's start", seconds(ms)));
        let all: Vec<_> = throughput.into_iter().chain(p99).collect();
        format!("{} {}", all.join(" and "), when.as_deref().unwrap_or("at all times"))
    }
}

/// A run's service, and what it was like without a fault.
struct Experiment<'a> {
    series: &'a Series,
    bounds: ServiceBounds,
    usual: Level,
    conditions: Conditions,
}

/// Returns the bounds that were missed, and why others could not be checked.
pub(crate) fn check(
    series: &Series,
    faults: &[Period],
    bounds: ServiceBounds,
) -> (Vec<Violation>, Vec<String>) {
    let gap = |why: String| format!("the service bounds were not checked: {why}");
    let Some(first) = faults.first() else {
        return (Vec::new(), vec![gap("no fault began".into())]);
    };
    let slices = baseline(series, first);
    let (usual, conditions) = (series.level(slices.clone()), series.conditions(times(&slices)));
    let it = Experiment { series, bounds, usual, conditions };
    if let Some(flaw) = it.flaw_of_baseline(&slices) {
        return (Vec::new(), vec![gap(flaw)]);
    }
    let (mut violations, mut gaps) = (Vec::new(), Vec::new());
    for fault in faults {
        if it.due(fault).len() < WINDOW as usize || series.covered().1 < fault.end_ns {
            gaps.push(gap(format!("{} was watched for too short a time", fault.name)));
        }
        if it.due(fault).len() >= WINDOW as usize {
            violations.extend(it.goals().filter_map(|goal| it.violation(fault, goal)));
        }
    }
    (violations, gaps)
}

fn times(slices: &Range<u32>) -> (u64, u64) {
    (start_ns(slices.start), start_ns(slices.end))
}

impl Experiment<'_> {
    fn goals(&self) -> impl Iterator<Item = Goal> {
        let is_bounded = [self.bounds.bounds_throughput(), self.bounds.p99_max_ms.is_some()];
        goals(self.usual, self.bounds).into_iter().zip(is_bounded).filter(|it| it.1).map(|it| it.0)
    }

    /// The slices to which the bounds apply.
    fn due(&self, fault: &Period) -> Range<u32> {
        let grace_ns = self.bounds.recovery_max_ms.unwrap_or(0).saturating_mul(NS_PER_MS);
        self.series.within((fault.begin_ns.saturating_add(grace_ns), fault.next_ns))
    }

    fn flaw_of_baseline(&self, slices: &Range<u32>) -> Option<String> {
        let per_s = self.usual.per_s();
        if self.usual.length_ms < BASELINE_MS_MIN {
            let length = seconds(self.usual.length_ms);
            return Some(format!(
                "a baseline of {length} is under 10 s; raise --time or --nemesis-interval"
            ));
        }
        if let Some(why) = starved(&self.conditions) {
            return Some(format!("before the first fault, {why}; use a lower --rate"));
        }
        if per_s < BASELINE_PER_S_MIN {
            return Some(format!("the baseline has {per_s:.0} successes a second, fewer than 20"));
        }
        self.goals().find_map(|goal| {
            // Noise may use up half of the allowed loss. What was due just before a fault waits for it.
            let (strict, end) = match goal {
                Goal::PerSecond(least) => (Goal::PerSecond(least.midpoint(per_s)), slices.end),
                Goal::P99Us(_) => (goal, slices.end - 1),
            };
            let worst = self.worst(goal, &strict.misses(self.series, slices.start..end))?;
            Some(format!(
                "{worst} without a fault; use a --rate that the cluster sustains, or a wider bound"
            ))
        })
    }

    /// The worst of some windows, in words.
    fn worst(&self, goal: Goal, windows: &[Range<u32>]) -> Option<String> {
        let levels = windows.iter().map(|it| self.series.level(it.clone()));
        Some(match goal {
            Goal::PerSecond(_) => {
                let share = levels.min_by_key(|it| it.successes)?.per_s() / self.usual.per_s();
                format!("throughput fell to {} %", (share * 100.0).floor())
            }
            Goal::P99Us(_) => {
                format!("p99 rose to {} ms", levels.map(|it| it.p99_us).max()? as f64 / 1e3)
            }
        })
    }

    fn violation(&self, fault: &Period, goal: Goal) -> Option<Violation> {
        let (all, due) = (self.series.within((fault.begin_ns, fault.next_ns)), self.due(fault));
        let back = goal.met_from(self.series, all.clone());
        if back.is_some_and(|it| it <= due.start) {
            return None;
        }
        let mut missed = goal.misses(self.series, due.clone());
        missed.extend(missed.is_empty().then_some(due.start..back.unwrap_or(due.end)));
        let until_ns = start_ns(back.unwrap_or(all.end));
        let length_ms = until_ns.saturating_sub(fault.begin_ns) / NS_PER_MS;
        let (worst, length) = (self.worst(goal, &missed)?, seconds(length_ms));
        let outcome = match back {
            Some(back) if start_ns(back + 2) >= fault.end_ns => {
                "back only once the fault was healed,"
            }
            Some(_) => "back only",
            None => "still not back",
        };
        // Starvation explains it if it delayed the recovery, or coincided with every miss.
        let of_each: Option<Vec<_>> = missed.iter().map(|it| self.doubt(goal, times(it))).collect();
        let overall =
            Conditions { stall_ms: 0, ..self.series.conditions((fault.begin_ns, until_ns)) };
        Some(Violation {
            check: if matches!(goal, Goal::P99Us(_)) { Check::Latency } else { Check::Throughput },
            region: None,
            voters: Vec::new(),
            begin_ns: fault.begin_ns,
            length_ms,
            sentence: format!("{}: {worst}, and was {outcome} after {length}", fault.name),
            bound: Bound {
                ms: self.bounds.recovery_max_ms.unwrap_or(0),
                derivation: self.bounds.describe(),
            },
            faults: vec![fault.name.clone()],
            reports: Vec::new(),
            doubt: of_each.and_then(|mut it| it.pop()).or_else(|| starved(&overall)),
        })
    }

    fn doubt(&self, goal: Goal, window: (u64, u64)) -> Option<String> {
        // The worst slice of a window may be a small part of it.
        let badness = |at: &u32| match (goal, self.series.level(*at..*at + 1)) {
            (Goal::PerSecond(_), level) => u64::MAX - level.successes,
            (Goal::P99Us(_), level) => level.p99_us,
        };
        let worst = self.series.within(window).max_by_key(badness)?;
        let cpu_percent = self.series.conditions(times(&(worst..worst + 1))).cpu_percent;
        let now = Conditions { cpu_percent, ..self.series.conditions(window) };
        let before = self.conditions.cpu_percent;
        if matches!(goal, Goal::P99Us(most) if now.stall_ms.saturating_mul(2_000) > most) {
            return Some(format!("the tester itself stalled for {} ms", now.stall_ms));
        }
        let rise = format!("CPU pressure rose from {before} % to {} %", now.cpu_percent);
        starved(&now).or((now.cpu_percent > before + CPU_RISE_MAX).then_some(rise))
    }
}
