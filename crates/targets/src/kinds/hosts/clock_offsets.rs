//! Measures how far the wall clock of each server's host is from the tester's, so that its log can
//! be dated. A pod has the clock of its node.
//!
//! A line of `clock-offsets.jsonl` has `server` and `ahead-ns`: the least and the most that its
//! clock was ahead, or null if it could not be read. A server has a line for each measurement.

use crate::remote::host_shell::Shell;
use serde_json::json;
use std::{fs::File, io::Write, path::Path};

/// The shortest of this many calls counts.
const CALLS: usize = 3;
const SECOND_NS: i64 = 1_000_000_000;

/// Appends a measurement for the servers of one host. A run goes on without it.
pub fn record(path: &Path, host: &Shell, servers: &[&str]) {
    let ahead_ns = measure(|| Some(host.call(&["date", "+%s.%N"]).ok()?.0));
    let line = |server| json!({ "server": server, "ahead-ns": ahead_ns }).to_string() + "\n";
    let lines: String = servers.iter().map(line).collect();
    let file = File::options().create(true).append(true).open(path);
    if let Err(error) = file.and_then(|mut it| it.write_all(lines.as_bytes())) {
        tracing::warn!(%error, "cannot record the offset of a host's clock");
    }
}

/// The host read its clock at some time during the call.
fn measure(date: impl Fn() -> Option<String>) -> Option<[i64; 2]> {
    let bounds = |_| {
        let (before_ns, output, after_ns) = (now_ns(), date()?, now_ns());
        let [earliest_ns, latest_ns] = parse(&output)?;
        Some([earliest_ns - after_ns, latest_ns - before_ns])
    };
    (0..CALLS).map_while(bounds).min_by_key(|[least, most]| most.abs_diff(*least))
}

/// The times that an output of `date` stands for. Not every `date` prints nanoseconds.
fn parse(output: &str) -> Option<[i64; 2]> {
    let (seconds, fraction) = output.lines().next_back()?.split_once('.')?;
    let whole_ns = i64::from(seconds.parse::<u32>().ok()?) * SECOND_NS;
    Some(match fraction.parse::<u32>() {
        Ok(ns) if fraction.len() == 9 => [whole_ns + i64::from(ns); 2],
        _ => [whole_ns, whole_ns + SECOND_NS],
    })
}

#[expect(clippy::disallowed_methods, reason = "logs are dated by the wall clock")]
fn now_ns() -> i64 {
    jiff::Timestamp::now().as_nanosecond() as i64
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_bounds_contain_the_offset_with_or_without_nanoseconds() {
        for (ahead_ns, is_precise) in [(-120_000_000, true), (60 * SECOND_NS, true), (7, false)] {
            let [least, most] = measure(|| {
                let ns = now_ns() + ahead_ns;
                let part = if is_precise { format!("{:09}", ns % SECOND_NS) } else { "%N".into() };
                Some(format!("Welcome.\n{}.{part}\n", ns / SECOND_NS))
            })
            .expect("bounds");
            assert!((least..=most).contains(&ahead_ns), "{ahead_ns}: {least} to {most}");
        }
        assert_eq!(measure(|| Some("no date.".into())), None);
    }

    #[test]
    fn each_server_of_a_host_gets_a_line() {
        let file = tempfile::NamedTempFile::new().expect("a file");
        record(file.path(), &Shell::local(), &["store-1", "pd1"]);
        let text = std::fs::read_to_string(file.path()).expect("lines");
        let pd: serde_json::Value = text.lines().nth(1).expect("two").parse().expect("JSON");
        let [least, most] = [0, 1].map(|at| pd["ahead-ns"][at].as_i64().expect("a bound"));
        assert!(pd["server"] == "pd1" && least <= 0 && most >= 0, "{text}");
    }
}
