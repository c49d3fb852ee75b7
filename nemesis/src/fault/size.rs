//! The sizes that users write, and their limits.

use super::{Pool, Verb};
use text::units::PERCENT;

/// The longest delay, and the largest jump of a clock.
const DELAY_MS_MAX: u64 = 60_000;
const JUMP_MS_MAX: u64 = 24 * 3_600_000;
const NS_PER_MS: u64 = 1_000_000;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Size {
    Ms(i64),
    Times(u64),
    PerMille(u64),
    KiB(u64),
    Pool(Pool),
}

impl Size {
    /// Reads the size for one of [`Verb::WORDS`].
    pub(super) fn of(
        (name, action, sizes): (&str, Verb, &[&str]),
        text: &str,
    ) -> Result<Self, String> {
        if sizes.is_empty() {
            let length = if text::units::duration(text).is_some() { text } else { "10s" };
            return Err(format!(
                "{name} takes no size; for its length, use --fault-length {length}"
            ));
        }
        if let Verb::Stall(_) = action {
            let pools =
                || format!("the pools are {}; --fault-length sets the length", sizes.join(", "));
            return Pool::named(text).map(Self::Pool).ok_or_else(pools);
        }
        // The text becomes part of the fault's name.
        let is_readable = !text::units::is_bare(text) && !text.contains(char::is_control);
        let size = Self::parse(action, text).filter(|_| is_readable);
        let size =
            size.ok_or_else(|| format!("{name} takes a size such as {}", sizes.join(" or ")))?;
        size.map_err(|limits| format!("its size must be {limits}"))
    }

    /// Returns `None` for another kind of size, and the limits for a value outside them. The action
    /// decides whether `1m` is a minute or a MiB.
    fn parse(action: Verb, text: &str) -> Option<Result<Self, &'static str>> {
        let (negative, unsigned) = text.strip_prefix('-').map_or((false, text), |it| (true, it));
        let ns = || text::units::duration(unsigned).map(|it| it.as_nanos() as u64);
        let steps = |value: u64, step: u64, most: u64| {
            Some(value / step).filter(|it| value.is_multiple_of(step) && (1..=most).contains(it))
        };
        Some(match action {
            Verb::CpuPressure { .. } => steps(text::units::share_ppm(text)?, PERCENT, 99)
                .map(|percent| Self::PerMille(percent * 10))
                .ok_or("1% to 99%, in steps of 1%: the CPU time that the store keeps"),
            Verb::Loss { .. } => steps(text::units::share_ppm(text)?, PERCENT / 10, 990)
                .map(Self::PerMille)
                .ok_or("0.1% to 99%, in steps of 0.1%"),
            Verb::SlowNetwork { .. } => {
                // `Mb/s` usually means bits.
                let size = text.strip_suffix("/s").filter(|it| !it.ends_with('b')).unwrap_or(text);
                let kib = steps(text::units::size_bytes(size)? >> 10, 1, 1 << 20);
                kib.map(Self::KiB).ok_or("1KiB to 1024MiB per second")
            }
            Verb::SlowDisk { .. } if let Some(times) = text.strip_suffix('x') => {
                let times = times.trim().parse().ok().filter(|it| (2..=10_000).contains(it));
                times.map(Self::Times).ok_or("2x to 10000x, in steps of 1x")
            }
            Verb::ClockJump { .. } => steps(ns()?, NS_PER_MS, JUMP_MS_MAX)
                .map(|ms| Self::Ms(if negative { -ms.cast_signed() } else { ms.cast_signed() }))
                .ok_or("1ms to 24h, forward or back, in steps of 1ms"),
            _ => steps(ns()?, NS_PER_MS, DELAY_MS_MAX)
                .filter(|_| !negative)
                .map(|ms| Self::Ms(ms.cast_signed()))
                .ok_or("1ms to 60s, in steps of 1ms"),
        })
    }
}

impl Verb {
    pub(crate) fn with_size(self, size: Option<Size>) -> Self {
        match (self, size) {
            (Self::CpuPressure { .. }, Some(Size::PerMille(share))) => {
                Self::CpuPressure { percent: share / 10 }
            }
            (Self::Delay { .. }, Some(Size::Ms(ms))) => Self::Delay { ms: ms as u64 },
            (Self::Loss { late_ms_max, .. }, Some(Size::PerMille(share))) => {
                Self::Loss { lost: share as u32, twice: 0, late: 0, late_ms_max }
            }
            (Self::SlowNetwork { .. }, Some(Size::KiB(kib_per_s))) => {
                Self::SlowNetwork { kib_per_s }
            }
            (Self::SlowDisk { .. }, Some(Size::Times(times))) => Self::SlowDisk { times },
            (Self::SlowDisk { .. } | Self::DiskDelay { .. }, Some(Size::Ms(ms))) => {
                Self::DiskDelay { ms: ms as u64 }
            }
            (Self::ClockJump { .. }, Some(Size::Ms(ms))) => Self::ClockJump { ms },
            (Self::Stall(_), Some(Size::Pool(pool))) => Self::Stall(Some(pool)),
            _ => self,
        }
    }
}
