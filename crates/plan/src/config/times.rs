//! Times as flags take them: a number is seconds, or it has a unit.

use crate::config::bounds::WEEK_MS;

/// Parses a time, for example `90`, `1.5s`, `200ms`, `1m30s` or `2d`.
pub fn parse_ms(text: &str) -> Result<u64, String> {
    let time = text::units::duration(&text::units::or_unit(text, "s"));
    let time = time.ok_or("expected seconds, or a duration such as 500ms or 1m30s")?;
    let time_ms = u64::try_from(time.as_millis()).ok().filter(|it| *it <= WEEK_MS);
    time_ms.ok_or_else(|| "a run lasts at most a week".to_owned())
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
