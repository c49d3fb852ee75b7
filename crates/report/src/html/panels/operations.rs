//! The panels of throughput and latency.

use super::units::{rounded, seconds};
use crate::html::facts::{Done, Facts, OperationEnd};
use serde_json::{Value, json};
use std::collections::{BTreeMap, BTreeSet};

/// The approximate number of buckets over the whole time.
const BUCKETS: f64 = 300.0;
/// Tones of the style sheet.
const BLUE: u32 = 0;
const GREEN: u32 = 2;
const RED: u32 = 5;
const GREY: u32 = 7;

/// Returns the panel of operations a second, for reads, writes, transactions and errors.
pub fn throughput(facts: &Facts) -> Value {
    let width = bucket_s(facts.end_s());
    let mut groups: BTreeMap<_, Vec<u64>> = BTreeMap::new();
    for ((ended, kind), counts) in facts.done.counts(width_ns(width)) {
        let sums = groups.entry(group(ended, kind)).or_default();
        sums.resize(sums.len().max(counts.len()), 0);
        sums.iter_mut().zip(counts).for_each(|(sum, count)| *sum += count);
    }
    let series: Vec<Value> = groups
        .iter()
        .map(|((dash, name, tone), counts)| {
            json!({ "name": name, "tone": tone, "dash": dash, "values": rates(facts, counts) })
        })
        .collect();
    json!({ "id": "throughput", "title": "Operations per second", "series": series, "reach": width })
}

/// Returns a series of throughput for each kind of operation and outcome, such as `get ok`.
pub fn throughput_by_operation(facts: &Facts) -> Vec<Value> {
    let all = facts.done.counts(width_ns(bucket_s(facts.end_s())));
    let kinds: BTreeSet<&str> = all.keys().map(|(_, kind)| *kind).collect();
    let series = all.iter().map(|((ended, kind), counts)| {
        let (outcome, dash) = match ended {
            OperationEnd::Ok => ("ok", 0),
            OperationEnd::Fail => ("failed", 1),
            OperationEnd::Info => ("unknown", 2),
        };
        json!({ "name": format!("{kind} {outcome}"), "tone": kinds.iter().position(|it| it == kind),
            "dash": dash, "values": rates(facts, counts), "detail": true })
    });
    series.collect()
}

/// Converts the count of each bucket to a point: its time, and its operations a second.
fn rates(facts: &Facts, counts: &[u64]) -> Vec<[f64; 2]> {
    let (width, end_s) = (bucket_s(facts.end_s()), facts.end_s());
    let buckets = (end_s / width).ceil().max(1.0) as usize;
    let first = (facts.start_s() / width) as usize;
    let last_width = (end_s - (buckets - 1) as f64 * width).clamp(width / 10.0, width);
    let points = (first..buckets).map(|bucket| {
        let wide = if bucket + 1 == buckets { last_width } else { width };
        // Operations that completed at the very end are in one more bucket, which joins the
        // last one.
        let last = if bucket + 1 == buckets { counts.len() } else { bucket + 1 };
        let count: u64 = counts.get(bucket..last).into_iter().flatten().sum();
        [rounded((bucket as f64 + 0.5) * width).min(end_s), rounded(count as f64 / wide)]
    });
    points.collect()
}

/// The dash, name and tone of the series that an operation counts in.
fn group(ended: OperationEnd, kind: &str) -> (u32, &'static str, u32) {
    match (ended, kind) {
        (OperationEnd::Fail, _) => (1, "failed", RED),
        (OperationEnd::Info, _) => (2, "unknown", GREY),
        (_, "get" | "batch-get" | "scan") => (0, "reads", BLUE),
        (_, "txn") => (0, "transactions", GREEN),
        _ => (0, "writes", GREEN),
    }
}

/// Returns the panel of latency: every operation as a point up to a limit, quantiles beyond.
pub fn latency(facts: &Facts) -> Value {
    let width = bucket_s(facts.end_s());
    let few = facts.done.few();
    let mut series = Vec::new();
    for (name, tone, reads) in [("reads", BLUE, true), ("writes", GREEN, false)] {
        if let Some(few) = few {
            let ok =
                few.iter().filter(|done| done.ended == OperationEnd::Ok && done.is_read() == reads);
            series.extend(points(name, tone, &ok.copied().collect::<Vec<_>>()));
            continue;
        }
        let (mut median, mut band) = (Vec::new(), Vec::new());
        let mut last = None;
        let buckets = facts.done.latencies(reads, width_ns(width));
        for (bucket, latencies) in buckets.iter().enumerate().filter(|(_, it)| !it.is_empty()) {
            // A silence is drawn as a gap in the line.
            if last.replace(bucket).is_some_and(|last| last + 1 < bucket) {
                median.push(json!([rounded(bucket as f64 * width), null]));
            }
            let at = |part: f64| rounded(latencies.quantile_ms(part));
            let middle = rounded((bucket as f64 + 0.5) * width);
            median.push(json!([middle, at(0.5)]));
            band.push([middle, at(0.05), at(0.99)]);
        }
        if band.is_empty() {
            continue;
        }
        series.push(json!({ "name": format!("{name} 5–99 %"), "kind": "band", "tone": tone, "values": band }));
        series.push(json!({ "name": format!("{name} median"), "tone": tone, "values": median }));
        series.extend(points(&format!("slowest {name}"), tone, &facts.done.slowest(reads)));
    }
    for (name, tone, ended) in
        [("failed", RED, OperationEnd::Fail), ("unknown", GREY, OperationEnd::Info)]
    {
        series.extend(points(name, tone, &facts.done.some(ended)));
    }
    json!({ "id": "latency", "title": "Latency, invocation to completion", "unit": "ms", "log": true, "height": 190, "series": series, "reach": width })
}

fn latency_ms(done: &Done) -> f64 {
    (done.took_ns() as f64 / 1e6).max(0.001)
}

/// Converts a width to nanoseconds.
fn width_ns(width_s: f64) -> u64 {
    (width_s * 1e9).round() as u64
}

/// Returns a series with a point for each operation, or none if there are no operations.
fn points(name: &str, tone: u32, done: &[Done]) -> Option<Value> {
    let values: Vec<[f64; 2]> =
        done.iter().map(|done| [seconds(done.completed_ns), rounded(latency_ms(done))]).collect();
    let points = json!({ "name": name, "kind": "points", "tone": tone, "values": values });
    (!done.is_empty()).then_some(points)
}

/// The width of a bucket: 1, 2 or 5 times a power of ten, at least a tenth of a second.
fn bucket_s(end_s: f64) -> f64 {
    let wanted = (end_s / BUCKETS).max(0.1);
    let power = 10_f64.powf(wanted.log10().floor());
    [1.0, 2.0, 5.0, 10.0]
        .map(|step| step * power)
        .into_iter()
        .find(|width| *width >= wanted * 0.999)
        .unwrap_or(wanted)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn done(at_ms: u64, took_ms: u64, ended: OperationEnd) -> Done {
        let completed_ns = at_ms * 1_000_000;
        Done { kind: "get", ended, invoked_ns: completed_ns - took_ms * 1_000_000, completed_ns }
    }

    #[test]
    fn buckets_are_round_and_not_too_many() {
        for (end_s, width) in [(3.0, 0.1), (60.0, 0.2), (600.0, 2.0), (7200.0, 50.0)] {
            assert!((bucket_s(end_s) - width).abs() < 1e-9, "{end_s}: {}", bucket_s(end_s));
        }
    }

    #[test]
    fn a_large_run_is_thinned_but_keeps_its_slowest_and_its_failures() {
        let mut facts = Facts { end_ns: 60_000_000_000, ..Facts::default() };
        (1..200_000)
            .for_each(|n| facts.done.push(done(100 + n * 59_000 / 200_000, 1, OperationEnd::Ok)));
        facts.done.push(done(30_000, 5_000, OperationEnd::Ok));
        facts.done.push(done(31_000, 2_000, OperationEnd::Info));
        let panel = latency(&facts);
        assert!(panel.to_string().len() < 100_000);
        let series = panel["series"].as_array().expect("series");
        let named = |name: &str| {
            series.iter().find(|it| it["name"] == name).unwrap_or_else(|| panic!("{name}"))["values"].clone()
        };
        assert!(
            named("slowest reads").as_array().expect("points").contains(&json!([30.0, 5000.0]))
        );
        assert_eq!(named("unknown"), json!([[31.0, 2000.0]]));
        assert_eq!(throughput(&facts)["series"].as_array().expect("series").len(), 2);
    }

    #[test]
    fn a_silence_shows_as_zero() {
        let mut facts = Facts { end_ns: 2_000_000_000, ..Facts::default() };
        facts.done.push(done(50, 1, OperationEnd::Ok));
        facts.done.push(done(1950, 1, OperationEnd::Ok));
        let panel = throughput(&facts);
        let values = panel["series"][0]["values"].as_array().expect("points");
        assert_eq!(values.len(), 20);
        assert_eq!(values[10][1], json!(0.0));
    }
}
