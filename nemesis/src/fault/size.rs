//! The sizes that users write, and their limits.

use super::Verb;

/// The longest delay, and the largest jump of a clock.
const DELAY_MS_MAX: u64 = 60_000;
const JUMP_MS_MAX: u64 = 24 * 3_600_000;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Size {
    Ms(i64),
    Times(u64),
    Percent(u64),
    KiB(u64),
}

impl Size {
    /// Reads the size for one of [`Verb::WORDS`].
    pub(super) fn of(
        (name, action, sizes): (&str, Verb, &[&str]),
        text: &str,
    ) -> Result<Self, String> {
        if sizes.is_empty() {
            return Err(format!("{name} takes no size; --pause-ms-max sets its length"));
        }
        let kind = |text: &str| Self::parse(text).as_ref().map(std::mem::discriminant);
        let size = Self::parse(text).filter(|_| sizes.iter().any(|it| kind(it) == kind(text)));
        let examples = sizes.join(" or ");
        let size = size.ok_or_else(|| format!("{name} takes a whole size such as {examples}"))?;
        let (number, range, words) = match size {
            Self::Ms(ms) if matches!(action, Verb::ClockJump { .. }) => {
                (ms.unsigned_abs(), 1..=JUMP_MS_MAX, "1ms to 24h, forward or back")
            }
            Self::Ms(ms) => (ms.max(0).unsigned_abs(), 1..=DELAY_MS_MAX, "1ms to 60s"),
            Self::Times(times) => (times, 2..=10_000, "2x to 10000x"),
            Self::Percent(percent) => (percent, 1..=99, "1% to 99%"),
            Self::KiB(kib) => (kib, 1..=1 << 20, "1KiB to 1024MiB per second"),
        };
        range.contains(&number).then_some(size).ok_or_else(|| format!("its size must be {words}"))
    }

    fn parse(text: &str) -> Option<Self> {
        let (number, unit) = text.split_at(text.find(|it: char| it.is_alphabetic() || it == '%')?);
        let number = i64::from(number.parse::<i32>().ok()?);
        let positive = number.max(0).unsigned_abs();
        Some(match unit {
            "ms" => Self::Ms(number),
            "s" => Self::Ms(number * 1_000),
            "m" => Self::Ms(number * 60_000),
            "h" => Self::Ms(number * 3_600_000),
            "x" => Self::Times(positive),
            "%" => Self::Percent(positive),
            "KiB" | "KiB/s" => Self::KiB(positive),
            "MiB" | "MiB/s" => Self::KiB(positive << 10),
            _ => return None,
        })
    }
}
