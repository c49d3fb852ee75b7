//! The parsers of durations, sizes and shares, for flags, faults, files and servers' responses.
//!
//! They accept the spellings of both TiKV (`ReadableDuration`, `ReadableSize`) and PD (Go's
//! durations, Docker's sizes). Nothing is negative, and a value that is too large saturates, so the
//! caller reports it against its own limit.

use std::time::Duration;

/// One percent, in the parts per million that [`share_ppm`] returns.
pub const PERCENT: u64 = 10_000;

/// Units of time in nanoseconds. `ms` comes before `m`, because the first match counts.
const TIME_UNITS: [(&str, f64); 9] = [
    ("ns", 1.0),
    ("us", 1e3),
    ("\u{b5}s", 1e3),
    ("\u{3bc}s", 1e3),
    ("ms", 1e6),
    ("s", 1e9),
    ("m", 60e9),
    ("h", 3_600e9),
    ("d", 86_400e9),
];

/// Parses a duration such as `200ms`, `1.5 s`, `1m30s` or `1d`. Only zero needs no unit.
pub fn duration(text: &str) -> Option<Duration> {
    if text.trim() == "0" {
        return Some(Duration::ZERO);
    }
    let (mut rest, mut total_ns) = (text, 0.0);
    loop {
        let (number, tail) = leading_number(rest)?;
        let (unit, unit_ns) = TIME_UNITS.iter().find(|(unit, _)| tail.starts_with(unit))?;
        total_ns += number * unit_ns;
        rest = &tail[unit.len()..];
        if rest.is_empty() {
            return Some(Duration::from_nanos(total_ns.round() as u64));
        }
    }
}

/// Parses a size such as `4096`, `64KB`, `512 MiB` or `1.5g`. All units are powers of 1,024.
pub fn size_bytes(text: &str) -> Option<u64> {
    let (number, unit) = leading_number(text)?;
    let unit = unit.to_ascii_lowercase();
    let unit = unit.strip_suffix('b').unwrap_or(&unit);
    let prefix = unit.strip_suffix('i').unwrap_or(unit);
    let power = ["", "k", "m", "g", "t", "p"].iter().position(|it| *it == prefix)?;
    Some((number * (1_u64 << (10 * power)) as f64) as u64)
}

/// Parses a share such as `80%` or `0.5 %`, and returns parts per million.
pub fn share_ppm(text: &str) -> Option<u64> {
    let (number, unit) = leading_number(text)?;
    (unit == "%").then(|| (number * PERCENT as f64).round() as u64)
}

/// Returns true for a number without a unit.
pub fn is_bare(text: &str) -> bool {
    leading_number(text).is_some_and(|(_, unit)| unit.is_empty())
}

/// Appends the unit to a number that has none.
pub fn or_unit(text: &str, unit: &str) -> String {
    [text, if is_bare(text) { unit } else { "" }].concat()
}

/// Returns the number that a text begins with, and the trimmed rest.
fn leading_number(text: &str) -> Option<(f64, &str)> {
    let text = text.trim();
    let rest = text.trim_start_matches(|it: char| it.is_ascii_digit() || ".eE+-".contains(it));
    let number: f64 = text[..text.len() - rest.len()].parse().ok()?;
    number.is_sign_positive().then_some((number, rest.trim_start()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn durations_of_tikv_and_pd() {
        for text in ["90s", "1m30s", " 1m 30 s ", "30s1m", "0h1m30.0s", "+1.5m", "9e4ms", ".025h"] {
            assert_eq!(duration(text), Some(Duration::from_secs(90)), "{text}");
        }
        for text in ["1500us", "1500\u{b5}s", "1500\u{3bc}s", "1ms500000ns", "15e-4s"] {
            assert_eq!(duration(text), Some(Duration::from_micros(1_500)), "{text}");
        }
        assert_eq!(duration("1d2h"), Some(Duration::from_hours(26)));
        assert_eq!(duration("0"), Some(Duration::ZERO));
        assert_eq!(duration("1e999d"), Some(Duration::from_nanos(u64::MAX)));
        for text in ["", "5", "s", "1m30", "-1s", "1m-1s", "1.5.2s", "1,5s", "1M", "1mss", "NaNs"] {
            assert_eq!(duration(text), None, "{text}");
        }
    }

    #[test]
    fn decimal_seconds_lose_no_millisecond() {
        for ms in (0..5_000).chain(604_795_000..604_800_000) {
            let text = format!("{}.{:03}s", ms / 1_000, ms % 1_000);
            assert_eq!(duration(&text), Some(Duration::from_millis(ms)), "{text}");
        }
    }

    #[test]
    fn sizes_of_tikv_and_pd() {
        for text in ["524288", "524288B", "512K", "512KB", " 512 KiB", "512kb", "512Ki", "5e-1MB"] {
            assert_eq!(size_bytes(text), Some(512 << 10), "{text}");
        }
        assert_eq!(["1G", "1TB", "1PiB"].map(size_bytes), [30, 40, 50].map(|it| Some(1 << it)));
        for text in ["", "MB", "-1MB", "1Mbit", "1EB", "1BB", "1MB1KB", "1 000", "5%"] {
            assert_eq!(size_bytes(text), None, "{text}");
        }
    }

    #[test]
    fn shares() {
        assert_eq!(["80%", "0.7 %", "+.1%"].map(share_ppm), [800_000, 7_000, 1_000].map(Some));
        assert_eq!(["", "%", "0.8", "-1%", "1%%"].map(share_ppm), [None; 5]);
    }
}
