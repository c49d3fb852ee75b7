//! The flags that take a duration, a size or a share: what a bare number means, and the unit in
//! which the value is kept. [`text::units`] has the grammar.

use plan::config::times::parse_ms;
use text::units::{is_bare, or_unit};

/// Parses a time or a range of times, such as `500ms..10s`.
pub fn range_ms(text: &str) -> Result<(u64, u64), String> {
    let (least, most) = text.split_once("..").unwrap_or((text, text));
    let (least, most) = (parse_ms(least)?, parse_ms(most)?);
    let is_usable = least <= most && most > 0;
    is_usable.then_some((least, most)).ok_or("expected a time above 0, or SHORTER..LONGER".into())
}

/// Parses a time whose bare number is milliseconds. A bare fraction was probably meant as seconds.
pub fn milliseconds(text: &str) -> Result<u64, &'static str> {
    let with_unit = || text::units::duration(text).map(|it| it.as_millis() as u64);
    let ms = text.trim().parse().ok().or_else(with_unit);
    ms.ok_or("expected whole milliseconds, or a duration such as 2s or 1m30s")
}

/// Parses a latency. A bare number would be seconds, which few mean here.
pub fn latency_ms(text: &str) -> Result<u64, String> {
    if is_bare(text) { Err("expected a unit, as in 200ms or 2s".into()) } else { parse_ms(text) }
}

/// Parses a time of whole seconds.
pub fn seconds(text: &str) -> Result<u64, &'static str> {
    let ms = text::units::duration(&or_unit(text, "s")).map(|it| it.as_millis() as u64);
    whole(ms, 1_000).ok_or("expected whole seconds, such as 10 or 1m30s")
}

/// Parses a size whose bare number is bytes.
pub fn bytes<T: TryFrom<u64>>(text: &str) -> Result<T, &'static str> {
    whole(text::units::size_bytes(text), 1)
        .ok_or("expected bytes, or a size such as 64KB or 1.5MiB")
}

/// Parses a size whose bare number is MiB.
pub fn mebibytes(text: &str) -> Result<u64, &'static str> {
    let bytes = text::units::size_bytes(&or_unit(text, "MiB"));
    whole(bytes, 1 << 20).ok_or("expected whole MiB, such as 64 or 1GB")
}

/// Parses a whole percentage, with or without its sign.
pub fn percent<T: TryFrom<u64>>(text: &str) -> Result<T, &'static str> {
    let ppm = text::units::share_ppm(&or_unit(text, "%"));
    whole(ppm, text::units::PERCENT).ok_or("expected a whole percentage, such as 80%")
}

/// Parses a percentage from 1 to 100.
pub fn positive_percent(text: &str) -> Result<u64, &'static str> {
    Some(percent(text)?).filter(|it| (1..=100).contains(it)).ok_or("expected 1% to 100%")
}

/// Returns a size as one word that TiKV reads. Anything else is left for TiKV to reject.
pub fn size_for_tikv(text: &str) -> String {
    let unit = text.trim_start_matches(|it: char| it.is_ascii_digit() || it == '.');
    let is_native = text.starts_with(|it: char| it.is_ascii_digit())
        && unit
            .strip_prefix(['K', 'M', 'G', 'T', 'P'])
            .is_some_and(|it| matches!(it, "" | "B" | "iB"));
    text::units::size_bytes(text)
        .filter(|_| !is_native)
        .map_or_else(|| text.into(), |it| it.to_string())
}

fn whole<T: TryFrom<u64>>(value: Option<u64>, unit: u64) -> Option<T> {
    T::try_from(value.filter(|it| it.is_multiple_of(unit))? / unit).ok()
}

#[cfg(test)]
mod tests {
    use crate::cli::{Cli, parse_from};
    use clap::{Arg, Command, CommandFactory};

    fn flags(command: &Command) -> Vec<Arg> {
        command.get_arguments().cloned().chain(command.get_subcommands().flat_map(flags)).collect()
    }

    fn value(flag: &Arg, text: &str) -> Option<u64> {
        let alone = Arg::new("it").value_parser(flag.get_value_parser().clone());
        let matches = Command::new("a").arg(alone).try_get_matches_from(["a", "--", text]).ok()?;
        let numbers = [
            matches.try_get_one::<u64>("it").map(Option::<&u64>::copied),
            matches.try_get_one::<u32>("it").map(|it| it.copied().map(u64::from)),
            matches.try_get_one::<u8>("it").map(|it| it.copied().map(u64::from)),
            matches.try_get_one::<usize>("it").map(|it| it.map(|it| *it as u64)),
            matches.try_get_one::<(u64, u64)>("it").map(|it| it.map(|it| it.1)),
        ];
        numbers.into_iter().flatten().next().expect("a number")
    }

    #[test]
    fn every_flag_of_every_command_takes_every_spelling() {
        let times = ["90s", "1m30s", "1.5 m", "90000000us"];
        let mut tried = 0;
        for flag in flags(&Cli::command()) {
            let name = flag.get_value_names().map_or("", |it| it[0].as_str());
            let (expected, bare, spellings) = match name {
                "TIME" if flag.get_long() == Some("p99-max") => (90_000, "1.5m", times),
                "TIME" => (90_000, "90", times),
                "MS" => (90_000, "90000", times),
                "SECONDS" => (90, "90", times),
                "BYTES" => (1_536, "1536", ["1.5KB", "1.5 KiB", "1.5k", "1536B"]),
                "MIB" => (512, "512", ["512MB", "0.5 GiB", "512m", "524288K"]),
                "PERCENT" => (5, "5", ["5%", "5 %", "5.0%", "+5%"]),
                _ => continue,
            };
            for text in spellings.into_iter().chain([bare]) {
                assert_eq!(value(&flag, text), Some(expected), "{} {text}", flag.get_id());
            }
            for text in ["", "-1", "5 apples", "NaN"] {
                assert_eq!(value(&flag, text), None, "{} {text}", flag.get_id());
            }
            tried += 1;
        }
        assert!(tried > 50, "{tried}");
    }

    #[test]
    fn a_unit_does_not_lift_a_limit() {
        for line in [
            "test --time 8d",
            "test --pause-ms-max 8d",
            "test --value-bytes 2MB",
            "test --history-segment 2TB",
            "test --clock-drift 91%",
            "check a --budget-bytes 2TB",
            "scenario one-store --ops-back 101%",
        ] {
            parse_from(format!("jepsen-tikv {line}").split(' ')).expect_err(line);
        }
    }

    #[test]
    fn a_size_is_rewritten_only_if_tikv_or_a_shell_needs_it() {
        let written = ["1MB", "1.5KiB", "1 KB", "1kb", ".5K", "big"].map(super::size_for_tikv);
        assert_eq!(written, ["1MB", "1.5KiB", "1024", "1024", "512", "big"]);
    }
}
