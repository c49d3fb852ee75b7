//! Times as flags take them: a number is seconds, or it has a unit.

use crate::config::bounds::WEEK_MS;
use std::time::Duration;

/// Parses a time, for example `90`, `1.5s`, `200ms`, `10m` or `2h`.
pub fn parse_ms(text: &str) -> Result<u64, String> {
    let end = text.find(|c: char| !c.is_ascii_digit() && c != '.').unwrap_or(text.len());
    let (number, unit) = text.split_at(end);
    let unit_seconds = match unit {
        "ms" => 0.001,
        "" | "s" => 1.0,
        "m" => 60.0,
        "h" => 3_600.0,
        _ => return Err("expected seconds, or a number with ms, s, m or h".into()),
    };
    let number: f64 = number.parse().map_err(|_| "expected a number of seconds".to_owned())?;
    Duration::try_from_secs_f64(number * unit_seconds)
        .ok()
        .and_then(|time| u64::try_from(time.as_millis()).ok())
        .filter(|&time_ms| time_ms <= WEEK_MS)
        .ok_or_else(|| "a run lasts at most a week".to_owned())
}

#[cfg(test)]
mod tests {
    use super::parse_ms;

    #[test]
    fn times_have_units() {
        assert_eq!(parse_ms("60"), Ok(60_000));
        assert_eq!(parse_ms("250ms"), Ok(250));
        assert_eq!(parse_ms("5m"), Ok(300_000));
        assert_eq!(parse_ms("1.5"), Ok(1_500));
        assert_eq!(parse_ms("0.003"), Ok(3));
        assert_eq!(parse_ms("0.5h"), Ok(1_800_000));
        assert!(parse_ms("1.5.2").is_err());
        assert!(parse_ms("-1").is_err());
        assert!(parse_ms("ms").is_err());
        assert!(parse_ms("99999999999999999999").is_err());
    }
}
