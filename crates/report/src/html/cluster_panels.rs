//! The panels of a report that come from looking at the cluster during the run: leaders, regions,
//! replicas.
//!
//! In: `cluster-samples.jsonl`, if the run has it. Out: panels, and which stores there were. A torn
//! last line is passed over; looks without the run's clock are not drawn.

use super::panels::seconds;
use histories::cluster_sample::Sample;
use run_directory::plain_file;
use serde_json::{Value, json};
use std::{
    collections::{BTreeMap, BTreeSet},
    io::{BufReader, Read},
    path::Path,
};

/// With more regions than this their leaders are counted per store.
const REGIONS_SHOWN_MAX: usize = 20;

/// A look is a few thousand bytes, one a second: two days of them.
const SAMPLES_BYTES_MAX: u64 = 512 << 20;

/// Reads the looks of a run, those that can be read.
pub fn read(path: &Path) -> Vec<Sample> {
    let Ok(file) = plain_file::open(path) else { return Vec::new() };
    let mut samples = Vec::new();
    plain_file::each_line(BufReader::new(file.take(SAMPLES_BYTES_MAX)), |line| {
        let sample = serde_json::from_slice::<Sample>(line).ok();
        samples.extend(sample.filter(|sample| sample.run_ns.is_some()));
    });
    samples
}

/// The stores that were ever seen.
pub fn stores(samples: &[Sample]) -> BTreeSet<u64> {
    samples.iter().flat_map(|sample| sample.stores.iter().map(|store| store.id)).collect()
}

fn at_s(sample: &Sample) -> f64 {
    seconds(sample.run_ns.unwrap_or_default())
}

/// All panels in which something changed, in the order of the page; of the others what they would
/// have said.
pub fn panels(samples: &[Sample]) -> (Vec<Value>, Vec<String>) {
    if samples.is_empty() {
        return (Vec::new(), Vec::new());
    }
    let regions: BTreeSet<u64> =
        samples.iter().flat_map(|sample| sample.regions.iter().map(|region| region.id)).collect();
    let leaders =
        (regions.len() <= REGIONS_SHOWN_MAX).then(|| leader_per_region(samples, &regions));
    let all = leaders.into_iter().chain([
        per_store(samples, "leaders", "Leaders per store", |store| store.leaders),
        per_store(samples, "regions", "Regions (replicas) per store", |store| store.regions),
        replicas(samples),
    ]);
    let (mut changed, mut unchanged) = (Vec::new(), Vec::new());
    for panel in all {
        match constant(&panel) {
            Some(constant) => unchanged.push(constant),
            None => changed.push(panel),
        }
    }
    (changed, unchanged)
}

/// A panel in which nothing changes, in words.
fn constant(panel: &Value) -> Option<String> {
    let each = |name: &str| panel[name].as_array().into_iter().flatten();
    let mut said = BTreeSet::new();
    if panel["lanes"].is_array() {
        let lanes = each("lanes").count();
        if each("segments").count() > lanes {
            return None;
        }
        said.extend(each("segments").filter_map(|it| it["label"].as_str()).map(str::to_owned));
    }
    for series in each("series") {
        let values: BTreeSet<String> = series["values"]
            .as_array()
            .into_iter()
            .flatten()
            .filter_map(|point| point[1].as_f64())
            .map(|value| value.to_string())
            .collect();
        if values.len() > 1 {
            return None;
        }
        said.extend(values);
    }
    let title = panel["title"].as_str().unwrap_or_default();
    // Stores may differ from one another all the time.
    let values = if said.len() == 1 { said.pop_first() } else { None };
    let values = values.map_or_else(String::new, |value| format!(" ({value})"));
    Some(format!("{}{values}", title.to_lowercase().replace(" pd ", " PD ")))
}

/// A lane for each region, coloured and labelled by the store that leads it.
fn leader_per_region(samples: &[Sample], regions: &BTreeSet<u64>) -> Value {
    let stores = stores(samples);
    let mut segments: Vec<Value> = Vec::new();
    for (lane, region) in regions.iter().enumerate() {
        let mut open: Option<(f64, Option<u64>)> = None;
        let mut close = |open: Option<(f64, Option<u64>)>, to: f64| {
            if let Some((from, leader)) = open {
                let (tone, label) = match leader {
                    Some(store) => {
                        (json!(stores.iter().position(|it| *it == store)), format!("store-{store}"))
                    }
                    None => (json!("dim"), "no leader".to_owned()),
                };
                segments.push(
                    json!({ "lane": lane, "from": from, "to": to, "tone": tone, "label": label }),
                );
            }
        };
        for sample in samples {
            let leader = sample.regions.iter().find(|it| it.id == *region).map(|it| it.leader);
            match (open, leader) {
                (Some((_, then)), Some(now)) if then == now => {}
                (_, Some(now)) => {
                    close(open, at_s(sample));
                    open = Some((at_s(sample), now));
                }
                (_, None) => {
                    close(open, at_s(sample));
                    open = None;
                }
            }
        }
        close(open, samples.last().map_or(0.0, at_s));
    }
    let lanes: Vec<String> = regions.iter().map(|region| format!("region {region}")).collect();
    json!({ "id": "leader", "title": "Leader of each region, according to PD", "lanes": lanes, "segments": segments, "legend": [], "bands": false })
}

fn per_store(
    samples: &[Sample],
    id: &str,
    title: &str,
    value: fn(&histories::cluster_sample::StoreSeen) -> u64,
) -> Value {
    let mut lines: BTreeMap<u64, Vec<[f64; 2]>> = BTreeMap::new();
    for sample in samples {
        for store in &sample.stores {
            lines.entry(store.id).or_default().push([at_s(sample), value(store) as f64]);
        }
    }
    let series: Vec<Value> = lines
        .into_iter()
        .enumerate()
        .map(|(tone, (store, values))| {
            json!({ "name": format!("store-{store}"), "kind": "step", "tone": tone, "values": values })
        })
        .collect();
    json!({ "id": id, "title": title, "whole": true, "height": 110, "series": series })
}

/// The fewest and the most voters that any region had.
fn replicas(samples: &[Sample]) -> Value {
    let line = |pick: fn(&Sample) -> Option<usize>| -> Vec<[f64; 2]> {
        let point = |sample: &Sample| Some([at_s(sample), pick(sample)? as f64]);
        samples.iter().filter_map(point).collect()
    };
    let fewest = line(|sample| sample.regions.iter().map(|region| region.voters.len()).min());
    let most = line(|sample| sample.regions.iter().map(|region| region.voters.len()).max());
    json!({ "id": "replicas", "title": "Voters of a region", "whole": true, "height": 90, "series": [
        { "name": "most", "kind": "step", "tone": 0, "values": most },
        { "name": "fewest", "kind": "step", "tone": 1, "dash": 1, "values": fewest },
    ] })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_panel_in_which_nothing_changes_is_told_in_words() {
        let series = |values: &[[f64; 2]]| json!({ "name": "store-1", "values": values });
        let panel = |series: &[Value]| json!({ "title": "Voters of a region", "series": series });
        let flat = series(&[[0.0, 3.0], [1.0, 3.0]]);
        assert_eq!(
            constant(&panel(std::slice::from_ref(&flat))).as_deref(),
            Some("voters of a region (3)")
        );
        let other = series(&[[0.0, 2.0], [1.0, 2.0]]);
        let differ = constant(&panel(&[flat.clone(), other]));
        assert_eq!(differ.as_deref(), Some("voters of a region"));
        assert_eq!(constant(&panel(&[flat, series(&[[0.0, 3.0], [1.0, 5.0]])])), None);
        let lanes = |segments: usize| {
            let segment = json!({ "lane": 0, "label": "store-1" });
            json!({ "title": "Leader", "lanes": ["region 1"], "segments": vec![segment; segments] })
        };
        assert_eq!(constant(&lanes(1)).as_deref(), Some("leader (store-1)"));
        assert_eq!(constant(&lanes(2)), None);
    }
}
