//! Go's text forms in PD's HTTP answers and settings: durations, sizes, times. Pure.

use jiff::{SignedDuration, Timestamp};
use std::{fmt::Write, time::Duration};

/// Prints a duration as Go does: `15m6.471455057s`, `100ms`, `30m0s`.
pub fn duration(value: Duration) -> String {
    let nanos = value.as_nanos();
    if nanos == 0 {
        return "0s".into();
    }
    let decimal = |unit: u128| {
        let (whole, rest) = (nanos / unit, nanos % unit);
        let digits = unit.ilog10() as usize;
        let fraction = format!("{rest:0digits$}");
        match fraction.trim_end_matches('0') {
            _ if rest == 0 => whole.to_string(),
            fraction => format!("{whole}.{fraction}"),
        }
    };
    match nanos {
        0..1_000 => format!("{nanos}ns"),
        1_000..1_000_000 => format!("{}µs", decimal(1_000)),
        1_000_000..1_000_000_000 => format!("{}ms", decimal(1_000_000)),
        _ => {
            let (hours, minutes) = (value.as_secs() / 3_600, value.as_secs() / 60 % 60);
            let mut text = String::new();
            if hours > 0 {
                let _ = write!(text, "{hours}h");
            }
            if hours + minutes > 0 {
                let _ = write!(text, "{minutes}m");
            }
            let rest = value.as_secs() % 60;
            match value.subsec_nanos() {
                0 => format!("{text}{rest}s"),
                sub => format!("{text}{rest}.{}s", format!("{sub:09}").trim_end_matches('0')),
            }
        }
    }
}

/// Parses a duration such as `1h30m`, `1.5s` or `0`. Like Go, it knows no days.
pub fn parse_duration(text: &str) -> Option<Duration> {
    if text == "0" {
        return Some(Duration::ZERO);
    }
    text.parse::<SignedDuration>().ok()?.try_into().ok()
}

/// Prints a size as `3.839GiB`: four significant digits and a binary unit.
pub fn size(bytes: u64) -> String {
    const UNITS: [&str; 6] = ["B", "KiB", "MiB", "GiB", "TiB", "PiB"];
    let mut value = bytes as f64;
    let mut unit = 0;
    while value >= 1024.0 && unit + 1 < UNITS.len() {
        value /= 1024.0;
        unit += 1;
    }
    let whole_digits = if value >= 1.0 { value.log10().floor() as usize + 1 } else { 1 };
    let text = format!("{value:.*}", 4_usize.saturating_sub(whole_digits));
    let text =
        if text.contains('.') { text.trim_end_matches('0').trim_end_matches('.') } else { &text };
    format!("{text}{}", UNITS[unit])
}

/// Prints a time since the Unix epoch as `2026-11-23T19:22:47.471455057Z`.
pub fn rfc3339(at: Duration) -> String {
    Timestamp::UNIX_EPOCH.checked_add(at).unwrap_or(Timestamp::MAX).to_string()
}

/// Prints a time as Go does: `2026-11-23 19:22:52.903990968 +0000 UTC`.
pub fn time(at: Duration) -> String {
    let text = rfc3339(at);
    format!("{} +0000 UTC", text.trim_end_matches('Z').replace('T', " "))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn durations_as_go_prints_them() {
        for (nanos, text) in [
            (0, "0s"),
            (1, "1ns"),
            (1_500, "1.5µs"),
            (100_000_000, "100ms"),
            (50_500_000, "50.5ms"),
            (5_000_000_000, "5s"),
            (1_800_000_000_000, "30m0s"),
            (906_471_455_057, "15m6.471455057s"),
            (604_800_000_000_000, "168h0m0s"),
        ] {
            assert_eq!(duration(Duration::from_nanos(nanos)), text);
            assert_eq!(parse_duration(text), Some(Duration::from_nanos(nanos)), "{text}");
        }
        assert_eq!(parse_duration("1h30m"), Some(Duration::from_mins(90)));
        for malformed in ["", "5", "5x", "s", "-1s", "1d"] {
            assert_eq!(parse_duration(malformed), None, "{malformed}");
        }
    }

    #[test]
    fn sizes_and_times_as_pd_prints_them() {
        for (bytes, text) in [
            (0, "0B"),
            (4 << 30, "4GiB"),
            (131_072_000, "125MiB"),
            (4_122_094_895, "3.839GiB"),
            (173_224_755, "165.2MiB"),
            (1_023, "1023B"),
        ] {
            assert_eq!(size(bytes), text);
        }
        let at = Duration::new(1_795_461_767, 471_455_057);
        assert_eq!(rfc3339(at), "2026-11-23T19:22:47.471455057Z");
        assert_eq!(rfc3339(Duration::from_secs(1_795_460_861)), "2026-11-23T19:07:41Z");
        assert_eq!(time(at), "2026-11-23 19:22:47.471455057 +0000 UTC");
        assert_eq!(rfc3339(Duration::from_secs(951_782_401)), "2000-02-29T00:00:01Z");
    }
}
