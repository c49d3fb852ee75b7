//! Compares the service under each fault with the user's bounds.
//!
//! The bounds apply to every window from the time allowed for recovery until the next fault, so a
//! dip during healing counts too. They prove nothing without a steady baseline that meets them.

use super::{
    faults::{Goal, Period, WINDOW, baseline, goals},
    series::{Series, start_ns},
};
use crate::{
    conditions::Conditions,
    service_level::{
        limits::ServiceBounds,
        measured::{Level, Relapses},
    },
    starvation::starved,
    times::NS_PER_MS,
    timing::Bound,
    violation::Violation,
};
use std::ops::Range;
use text::words::seconds;

const BASELINE_MS_MIN: u64 = 10_000;
/// With fewer, a window has too few operations for a rate or a percentile.
const BASELINE_PER_S_MIN: f64 = 19.0;
const USUAL_THROUGHPUT_PERCENT: u64 = 80;
/// If CPU pressure rises by more points than this, the servers may have lacked CPU time.
const CPU_RISE_MAX: u64 = 30;

impl ServiceBounds {
    /// Says why no bound can be tested, if the samples before the first fault already show that.
    pub fn untestable(self, series: &Series) -> Option<String> {
        let it = Experiment::new(series, self, u64::MAX);
        let mut flaws =
            it.goals().map(|goal| it.flaw_of_baseline(goal)).collect::<Option<Vec<_>>>()?;
        flaws.dedup();
        // A short baseline may still grow.
        (it.usual.length_ms >= BASELINE_MS_MIN).then(|| flaws.join("; "))
    }

    pub(super) fn deadline_ns(self, fault: &Period) -> Option<u64> {
        Some(fault.begin_ns.saturating_add(self.recovery_max_ms?.saturating_mul(NS_PER_MS)))
    }

    /// The share of the baseline's throughput that counts as recovered.
    pub fn throughput_percent(self) -> u64 {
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
pub(super) struct Experiment<'a> {
    pub series: &'a Series,
    pub bounds: ServiceBounds,
    pub usual: Level,
    /// The start of the first fault.
    first_ns: u64,
    conditions: Conditions,
}

pub(super) fn times(slices: &Range<u32>) -> (u64, u64) {
    (start_ns(slices.start), start_ns(slices.end))
}

impl<'a> Experiment<'a> {
    pub(super) fn new(series: &'a Series, bounds: ServiceBounds, first_ns: u64) -> Self {
        let slices = baseline(series, first_ns);
        let conditions = series.conditions(times(&slices));
        Self { series, bounds, usual: series.level(slices), first_ns, conditions }
    }

    pub(super) fn goals(&self) -> impl Iterator<Item = Goal> {
        let is_bounded = [self.bounds.bounds_throughput(), self.bounds.p99_max_ms.is_some()];
        goals(self.usual, self.bounds).into_iter().zip(is_bounded).filter(|it| it.1).map(|it| it.0)
    }

    /// The slices to which a bound applies.
    pub(super) fn due(&self, fault: &Period, goal: Goal) -> Range<u32> {
        let from_ns = self.bounds.deadline_ns(fault).unwrap_or(fault.begin_ns);
        self.series.within((from_ns, goal.unaffected_until(fault.next_ns)))
    }

    /// Returns true if the samples cover a fault, and enough time for it to miss the goal.
    pub(super) fn has_watched(&self, fault: &Period, goal: Goal) -> bool {
        let (due, last_ns) = (self.due(fault, goal), self.series.covered().1);
        due.len() >= WINDOW as usize
            && last_ns >= if self.series.has_gap { fault.next_ns } else { fault.end_ns }
            && start_ns(due.start) < goal.unaffected_until(last_ns)
    }

    pub(super) fn flaw_of_baseline(&self, goal: Goal) -> Option<String> {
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
        // Noise may use up half of the allowed loss.
        let strict = match goal {
            Goal::PerSecond(least) => Goal::PerSecond(least.midpoint(per_s)),
            Goal::P99Us(_) => goal,
        };
        let slices = baseline(self.series, goal.unaffected_until(self.first_ns));
        let worst = self.worst(goal, &strict.misses(self.series, slices))?;
        Some(format!(
            "{worst} without a fault; use a --rate that the cluster sustains, or a wider bound"
        ))
    }

    /// A window's throughput as a share of the baseline, or its p99.
    pub(super) fn figure(&self, goal: Goal, level: Level) -> String {
        let ms = level.p99_us as f64 / 1e3;
        match goal {
            Goal::PerSecond(_) => {
                format!("{} %", (level.per_s() / self.usual.per_s() * 100.0).floor())
            }
            // Latencies are rounded down.
            Goal::P99Us(most) if most == level.p99_us => format!("just over {ms} ms"),
            Goal::P99Us(_) => format!("{ms} ms"),
        }
    }

    /// The worst of some windows, in words.
    fn worst(&self, goal: Goal, windows: &[Range<u32>]) -> Option<String> {
        let levels = windows.iter().map(|it| self.series.level(it.clone()));
        let figure = self.figure(goal, levels.max_by_key(|it| goal.badness(*it))?);
        Some(match goal {
            Goal::PerSecond(_) => format!("throughput fell to {figure}"),
            Goal::P99Us(_) => format!("p99 rose to {figure}"),
        })
    }

    /// Also returns the windows that missed the goal, of which there is at least one.
    pub(super) fn violation(
        &self,
        fault: &Period,
        goal: Goal,
    ) -> Option<(Violation, Vec<Range<u32>>)> {
        let (all, due) = (goal.slices(self.series, fault), self.due(fault, goal));
        let back = goal.met_from(self.series, all.clone());
        if back.is_some_and(|it| it <= due.start) {
            return None;
        }
        let mut missed = goal.misses(self.series, due.clone());
        missed.extend(missed.is_empty().then_some(due.start..back.unwrap_or(due.end)));
        let until_ns = start_ns(back.unwrap_or(all.end));
        let length_ms = until_ns.saturating_sub(fault.begin_ns) / NS_PER_MS;
        let (worst, length) = (self.worst(goal, &missed)?, seconds(length_ms));
        let relapses = Relapses::of(self.series, goal, fault);
        let state = if relapses.is_some() { "stable" } else { "back" };
        let course = relapses.map_or_default(|it| format!(" ({})", it.describe()));
        let outcome = match back {
            Some(back) if start_ns(back + 2) >= fault.end_ns => {
                format!("{state} only once the fault was healed,")
            }
            Some(_) => format!("{state} only"),
            None => format!("still not {state}"),
        };
        // Starvation explains it if it delayed the recovery, or coincided with every miss.
        let of_each: Option<Vec<_>> = missed.iter().map(|it| self.doubt(goal, times(it))).collect();
        let overall =
            Conditions { stall_ms: 0, ..self.series.conditions((fault.begin_ns, until_ns)) };
        let violation = Violation {
            check: goal.check(),
            region: None,
            voters: Vec::new(),
            begin_ns: fault.begin_ns,
            length_ms,
            outage_ns: None,
            sentence: format!(
                "{}: {worst}{course}, and was {outcome} after {length}",
                fault.shown_name
            ),
            bound: Bound {
                ms: self.bounds.recovery_max_ms.unwrap_or(0),
                derivation: self.bounds.describe(),
            },
            faults: vec![fault.name.clone()],
            reports: Vec::new(),
            doubt: of_each.and_then(|mut it| it.pop()).or_else(|| starved(&overall)),
        };
        Some((violation, missed))
    }

    fn doubt(&self, goal: Goal, window: (u64, u64)) -> Option<String> {
        // The worst slice of a window may be a small part of it.
        let badness = |at: &u32| goal.badness(self.series.level(*at..*at + 1));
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
