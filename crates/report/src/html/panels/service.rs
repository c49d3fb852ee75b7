//! The panels of the service as its bounds see it: successes, p99 from when requests were due, and
//! each store's memory. A bound adds its limit, baseline, deadlines and missed windows.

use super::units::{DRAWN_MAX, rounded, seconds};
use liveness::{Check, Level, Liveness, Series, ServiceBounds, ServiceLimit};
use serde_json::{Value, json};

const POINTS_MAX: usize = 300;

pub fn service(series: &Series, liveness: Option<&Liveness>) -> Vec<Value> {
    let levels = series.levels(POINTS_MAX);
    let Some(reach) = levels.first().map(|it| it.1.length_ms as f64 / 1e3) else {
        return Vec::new();
    };
    let line = |name: &str, figure: fn(Level) -> Option<f64>| {
        let values = levels.iter().map(|(at_ns, it)| (seconds(*at_ns), figure(*it).map(rounded)));
        json!([{ "name": name, "tone": 0, "values": values.collect::<Vec<_>>() }])
    };
    let of_store = |((store, all), tone): ((u64, Vec<(u64, u64)>), u32)| {
        let peaks = all.chunks(all.len().div_ceil(POINTS_MAX));
        let peaks = peaks.map(|it| (seconds(it[0].0), it.iter().map(|it| it.1).max()));
        json!({ "name": format!("store-{store}"), "tone": tone, "values": peaks.collect::<Vec<_>>() })
    };
    let memory: Vec<_> =
        series.memory_mib((0, u64::MAX)).into_iter().zip(0..).map(of_store).collect();
    let mut panels = vec![
        json!({ "id": "successes", "title": "Successes per second of the busy clients", "reach": reach,
            "series": line("successes", |it| Some(it.per_s())) }),
        json!({ "id": "p99", "title": "p99 latency, from when a request was due", "unit": "ms", "log": true, "reach": reach,
            "series": line("p99", |it| (it.p99_us > 0).then_some(it.p99_us as f64 / 1e3)) }),
    ];
    let bounds = liveness.and_then(|it| it.service_bounds).unwrap_or_default();
    let ends = [levels[0].0, levels[levels.len() - 1].0].map(seconds);
    for it in liveness.iter().flat_map(|it| &it.service_limits) {
        let panel = &mut panels[usize::from(it.check == Check::Latency)];
        if let Some(series) = panel["series"].as_array_mut() {
            series.extend(of_limit(it, bounds, ends));
        }
    }
    if !memory.is_empty() {
        panels.push(json!({ "id": "memory", "title": "Resident memory", "unit": "MiB", "reach": reach, "series": memory }));
    }
    panels
}

/// The series that draw a bound between two times.
fn of_limit(it: &ServiceLimit, bounds: ServiceBounds, ends: [f64; 2]) -> Vec<Value> {
    let (baseline, limit) = if it.check == Check::Latency {
        (it.baseline.p99_us as f64 / 1e3, bounds.p99_max_ms.unwrap_or(0) as f64)
    } else {
        (it.baseline.per_s(), it.baseline.per_s() * bounds.throughput_percent() as f64 / 100.0)
    };
    let level = |name: &str, tone: &str, dash: u8, value: f64| {
        let values = ends.map(|at| (at, rounded(value)));
        (value > 0.0).then(|| json!({ "name": name, "kind": "step", "tone": tone, "dash": dash, "values": values }))
    };
    let marks = |name: &str, tone: &str, kind: &str, times: Vec<Value>| {
        let series = json!({ "name": name, "kind": kind, "tone": tone, "dash": 3, "values": [], "times": times });
        (!times.is_empty()).then_some(series)
    };
    let deadlines = it.deadlines_ns.iter().take(DRAWN_MAX).map(|at| json!(seconds(*at)));
    let missed =
        it.missed_ns.iter().take(DRAWN_MAX).map(|it| json!([seconds(it.0), seconds(it.1)]));
    let all = [
        level("baseline", "dim", 2, baseline),
        level("limit", "bad", 1, limit),
        marks("recovery deadline", "ink", "moments", deadlines.collect()),
        marks("missed 5 s windows", "bad", "spans", missed.collect()),
    ];
    all.into_iter().flatten().collect()
}
