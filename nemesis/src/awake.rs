//! The times in which the tester did not run, and a clock that leaves them out.
//!
//! SIGSTOP, Ctrl-Z, a frozen cgroup and a paused virtual machine all look alike from inside: a thread
//! that only sleeps wakes far too late. Every reader makes the same test first, so none sees the time
//! after a suspension without the suspension. A deadline for the cluster uses this [`Instant`].

use parking_lot::Mutex;
use std::{
    io,
    ops::{Add, Sub},
    time::Duration,
};
use tokio::{
    runtime::{Handle, RuntimeFlavor},
    time,
};

const TICK: Duration = Duration::from_millis(100);
/// A shorter gap may be ordinary scheduling on a busy machine.
const SUSPENSION_MIN: Duration = Duration::from_secs(1);

static WATCH: Mutex<Option<Watch>> = Mutex::new(None);

/// The beginning and the end of a time in which the tester did not run.
pub type Suspension = (time::Instant, time::Instant);

/// Detects suspensions from now on.
pub fn watch() -> io::Result<()> {
    let mut watch = WATCH.lock();
    if watch.is_none() {
        std::thread::Builder::new().name("awake".into()).spawn(|| {
            while read(|_| ()).is_some() {
                std::thread::sleep(TICK);
            }
        })?;
        *watch = Some(Watch::new(time::Instant::now()));
    }
    Ok(())
}

/// Returns the suspensions that ended after a moment.
pub fn suspensions_after(moment: time::Instant) -> Vec<Suspension> {
    read(|it| it.all[it.all.partition_point(|(_, end)| *end <= moment)..].to_vec())
        .unwrap_or_default()
}

/// A moment on a clock that stands still while the tester is suspended.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct Instant(time::Instant);

impl Instant {
    /// The present moment.
    pub fn now() -> Self {
        Self(read(|it| it.seen - it.total).unwrap_or_else(time::Instant::now))
    }

    /// The time for which the tester has run since then.
    pub fn elapsed(self) -> Duration {
        Self::now() - self
    }
}

impl Add<Duration> for Instant {
    type Output = Self;

    fn add(self, time: Duration) -> Self {
        Self(self.0 + time)
    }
}

impl Sub for Instant {
    type Output = Duration;

    fn sub(self, earlier: Self) -> Duration {
        self.0.saturating_duration_since(earlier.0)
    }
}

struct Watch {
    /// The last time at which the tester ran.
    seen: time::Instant,
    all: Vec<Suspension>,
    total: Duration,
}

impl Watch {
    fn new(now: time::Instant) -> Self {
        Self { seen: now, all: Vec::new(), total: Duration::ZERO }
    }

    fn advance(&mut self, now: time::Instant) {
        let before = std::mem::replace(&mut self.seen, now);
        if now - before >= SUSPENSION_MIN {
            self.all.push((before, now));
            self.total += now - before;
        }
    }
}

/// Returns `None` if nothing watches, and on a single-threaded runtime, whose time may be virtual.
fn read<T>(look: impl FnOnce(&Watch) -> T) -> Option<T> {
    if Handle::try_current().is_ok_and(|it| it.runtime_flavor() == RuntimeFlavor::CurrentThread) {
        return None;
    }
    let mut watch = WATCH.lock();
    let watch = watch.as_mut()?;
    watch.advance(time::Instant::now());
    Some(look(watch))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_long_gap_is_a_suspension() {
        let start = time::Instant::now();
        let (at, mut watch) = (|ms| start + Duration::from_millis(ms), Watch::new(start));
        for ms in [100, 900, 1_700, 6_700, 6_800] {
            watch.advance(at(ms));
        }
        assert_eq!((watch.all, watch.total.as_secs()), (vec![(at(1_700), at(6_700))], 5));
    }
}
