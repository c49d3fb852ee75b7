//! The panels of the service as its bounds see it: successes, p99 from when requests were due, and
//! each store's memory.

use super::units::{rounded, seconds};
use liveness::{Level, Series};
use serde_json::{Value, json};

const POINTS_MAX: usize = 300;

pub fn service(series: &Series) -> Vec<Value> {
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
    if !memory.is_empty() {
        panels.push(json!({ "id": "memory", "title": "Resident memory", "unit": "MiB", "reach": reach, "series": memory }));
    }
    panels
}
