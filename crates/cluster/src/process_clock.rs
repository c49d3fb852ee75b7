//! The clock of a process of the embedded cluster: the only source of time for its logic, which
//! the tester can bend.
//!
//! In: a [`Bend`], and the system's clocks. Out: a monotonic reading, which elections and leases
//! count by, and a wall clock, for timestamps and expiries. Invariants:
//! - the monotonic reading never runs backwards; a new rate holds from the moment it is set;
//! - a bend is memory of this process: it ends with it, and with whoever set it
//!   ([`crate::process::obey`]).
//!
//! Durations that are only measured for people (metrics, log lines) do not come this way.

use parking_lot::{Mutex, MutexGuard};
use serde::{Deserialize, Serialize};
use std::{
    sync::{Arc, LazyLock},
    time::{Duration, Instant, SystemTime, UNIX_EPOCH},
};

pub use cluster_settings::server_checks::wall_clock::{Before1970, refuse_before_1970};

const MILLION: i64 = 1_000_000;

/// The error of a process's clocks.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct Bend {
    /// The drift of the monotonic clock in parts per million; positive is fast.
    pub drift_ppm: i32,
    /// The offset of the wall clock.
    pub wall_offset_ms: i64,
}

/// The readings of a process's clocks at one moment.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
pub struct ClockReadings {
    /// Microseconds since the process began.
    pub monotonic_us: u64,
    /// Microseconds since the Unix epoch.
    pub wall_us: u64,
}

/// The clock of one process. Clones are the same clock.
#[derive(Debug, Clone)]
pub struct ProcessClock(Arc<Mutex<State>>);

#[derive(Debug)]
struct State {
    /// The moment since when the rate holds.
    since: Instant,
    /// The monotonic reading at that moment.
    reading: Duration,
    bend: Bend,
}

impl State {
    fn monotonic(&self, at: Instant) -> Duration {
        let passed = at.saturating_duration_since(self.since).as_nanos();
        let bent = passed * u128::from(rate(self.bend)) / u128::from(MILLION.unsigned_abs());
        self.reading + Duration::from_nanos(u64::try_from(bent).unwrap_or(u64::MAX))
    }
}

/// The number of microseconds that the clock shows in a second.
fn rate(bend: Bend) -> u64 {
    // A clock that stands still would never wake anybody.
    (MILLION + i64::from(bend.drift_ppm)).max(1).unsigned_abs()
}

impl ProcessClock {
    /// Starts a clock that is right.
    pub fn start() -> Self {
        let bend = Bend::default();
        let state = State { since: Instant::now(), reading: Duration::ZERO, bend };
        Self(Arc::new(Mutex::new(state)))
    }

    /// The clock of this process.
    pub fn own() -> &'static Self {
        static OWN: LazyLock<ProcessClock> = LazyLock::new(ProcessClock::start);
        &OWN
    }

    /// Bends the clock from now on, in place of how it was bent before.
    pub(crate) fn bend(&self, bend: Bend) {
        let mut state = self.state();
        let now = Instant::now();
        *state = State { since: now, reading: state.monotonic(now), bend };
    }

    /// The time since the process began, as it believes.
    pub(crate) fn monotonic(&self) -> Duration {
        let state = self.state();
        state.monotonic(Instant::now())
    }

    /// The time since the Unix epoch, as the process believes.
    pub fn wall(&self) -> Duration {
        let offset_ms = self.state().bend.wall_offset_ms;
        let right = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default();
        let off = Duration::from_millis(offset_ms.unsigned_abs());
        if offset_ms < 0 { right.saturating_sub(off) } else { right + off }
    }

    /// Both clocks, for whoever asks the process.
    pub fn shown(&self) -> ClockReadings {
        let us = |time: Duration| time.as_micros() as u64;
        ClockReadings { monotonic_us: us(self.monotonic()), wall_us: us(self.wall()) }
    }

    /// The real time in which the monotonic clock will advance by this.
    pub(crate) fn until_advanced_by(&self, bent: Duration) -> Duration {
        let bent = bent.as_nanos() * u128::from(MILLION.unsigned_abs());
        // Rounded up, so that the clock does show it then.
        let real = bent.div_ceil(u128::from(rate(self.state().bend)));
        Duration::from_nanos(u64::try_from(real).unwrap_or(u64::MAX))
    }

    fn state(&self) -> MutexGuard<'_, State> {
        self.0.lock()
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_clock_that_drifts_is_never_set_back_and_gains_by_its_rate() {
        let clock = ProcessClock::start();
        let mut last = Duration::ZERO;
        for drift_ppm in [0, 900_000, -900_000, 20, -1, -2_000_000] {
            clock.bend(Bend { drift_ppm, wall_offset_ms: 0 });
            for _ in 0..1_000 {
                let now = clock.monotonic();
                assert!(now >= last, "{drift_ppm}");
                last = now;
            }
        }
        clock.bend(Bend { drift_ppm: 500_000, wall_offset_ms: 0 });
        let (real, before) = (Instant::now(), clock.monotonic());
        std::thread::sleep(Duration::from_millis(40));
        let (gained, passed) = (clock.monotonic().saturating_sub(before), real.elapsed());
        assert!(gained >= Duration::from_millis(60) && gained <= passed * 3 / 2);
        let wait = clock.until_advanced_by(Duration::from_millis(3));
        assert_eq!(wait, Duration::from_millis(2));
    }

    #[test]
    fn the_wall_clock_is_off_by_its_offset_and_right_again_afterwards() {
        let clock = ProcessClock::start();
        let off_ms = |clock: &ProcessClock| {
            let right = SystemTime::now().duration_since(UNIX_EPOCH).expect("after 1970");
            clock.wall().as_millis() as i64 - right.as_millis() as i64
        };
        for offset_ms in [3_600_000, -3_600_000, 0] {
            clock.bend(Bend { drift_ppm: 7, wall_offset_ms: offset_ms });
            assert!((off_ms(&clock) - offset_ms).abs() < 1_000, "{offset_ms}");
        }
    }
}
