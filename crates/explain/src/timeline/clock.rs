//! Converts the wall-clock times of logs to the run's clock.

use crate::timeline::{series::Series, units::MS};

/// The beginning of a simulation's virtual time, in milliseconds since 1970.
pub const SIMULATED_EPOCH_MS: u64 = 1_700_000_000_000;
/// A larger difference between the offsets of two samples is a jump of the wall clock.
const JUMP_NS: u64 = 50 * MS;

/// The wall clock's offset from the run's in nanoseconds, by wall-clock milliseconds.
#[derive(Debug, Default)]
pub(crate) struct WallClock(Series<i64>);

impl WallClock {
    /// Takes simultaneous readings of the wall clock (milliseconds) and the run's (nanoseconds).
    pub fn of(mut readings: Vec<(u64, u64)>) -> Self {
        let offset = |it: &(u64, u64)| nanoseconds(it.0).saturating_sub_unsigned(it.1);
        readings.sort_unstable();
        let mut offsets = Series::default();
        // One offset serves until a jump, so that rounding cannot reorder lines.
        for steady in readings.chunk_by_mut(|a, b| offset(a).abs_diff(offset(b)) < JUMP_NS) {
            let from_ms = steady[0].0;
            steady.sort_unstable_by_key(offset);
            offsets.set(from_ms, offset(&steady[steady.len() / 2]));
        }
        Self(offsets)
    }

    pub fn is_known(&self) -> bool {
        self.0.last().is_some()
    }

    /// Returns true for a simulation, whose logs have the true time even under clock faults.
    pub fn is_simulated(&self) -> bool {
        self.run_ns(SIMULATED_EPOCH_MS).is_some_and(|it| it.unsigned_abs() <= MS)
    }

    /// Returns the time since the run's start, which is negative before it.
    pub fn run_ns(&self, at_ms: u64) -> Option<i64> {
        Some(nanoseconds(at_ms).saturating_sub(*self.0.at_or_first(at_ms)?))
    }
}

fn nanoseconds(ms: u64) -> i64 {
    i64::try_from(ms.saturating_mul(MS)).unwrap_or(i64::MAX)
}

/// A fault's change of a server's wall clock.
#[derive(Debug, Clone, PartialEq)]
pub(crate) struct Skew {
    /// None for PD.
    pub store: Option<u64>,
    pub begin_ns: u64,
    pub end_ns: u64,
    pub offset_ms: i64,
    pub drift_ppm: i64,
}

/// Returns the true time of a line that may have been logged under one of a server's skews, or None
/// if it cannot have been. Of several possible times, this is the first after the previous line.
pub(crate) fn unskewed(skews: &[&Skew], logged_ns: i64, previous_ns: i64) -> Option<i64> {
    let holds = |it: &Skew, ns: i64| ns >= 0 && (it.begin_ns..=it.end_ns).contains(&(ns as u64));
    let corrected = skews.iter().filter_map(|it| {
        let since = logged_ns as f64 - it.offset_ms as f64 * 1e6 - it.begin_ns as f64;
        let ns = (it.begin_ns as f64 + since / (1.0 + it.drift_ppm as f64 / 1e6)) as i64;
        (holds(it, ns) && ns >= previous_ns).then_some(ns)
    });
    let corrected = corrected.min()?;
    let may_be_true = logged_ns >= previous_ns && !skews.iter().any(|it| holds(it, logged_ns));
    Some(if may_be_true { corrected.min(logged_ns) } else { corrected })
}
