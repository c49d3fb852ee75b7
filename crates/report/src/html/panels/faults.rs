//! Faults: a panel with a lane for each kind, and bands across all panels.

use super::units::{DRAWN_MAX, LANES_MAX, seconds};
use crate::terminal::{faults::shown_name, figures::length, frame::JOINT};
use judge::{Verdict, measurements::faults_seen::FaultSeen};
use serde_json::{Value, json};
use std::collections::{BTreeMap, BTreeSet};

/// Returns the panel of faults, with a lane for each kind.
pub fn faults(judged: &Verdict) -> Option<Value> {
    let names: BTreeSet<&str> =
        judged.nemesis.faults.iter().map(|fault| fault.seen.name.as_str()).collect();
    let mut lanes: BTreeMap<&str, usize> = names.into_iter().zip(0..).collect();
    // The nemesis has fewer kinds than this. A history with more is not readable as a picture
    // anyway.
    lanes.retain(|_, lane| *lane < LANES_MAX);
    let segments: Vec<Value> = judged
        .nemesis
        .faults
        .iter()
        .filter_map(|fault| Some((fault, lanes.get(fault.seen.name.as_str())?)))
        .take(DRAWN_MAX)
        .map(|(fault, lane)| {
            json!({ "lane": lane, "from": seconds(fault.seen.begin_ns),
                "to": seconds(fault.seen.end_ns), "tone": 3, "label": gap_first(judged, fault),
                "short": gap(judged, fault), "faint": !fault.seen.confirmed })
        })
        .collect();
    (!segments.is_empty()).then(|| {
        let all = judged.nemesis.faults.len();
        let more = if segments.len() < all { format!(" ({} of {all})", segments.len()) } else { String::new() };
        let title = format!("Faults, with the longest gap in service{more}");
        let names: Vec<String> = lanes.keys().map(|name| shown_name(judged, name)).collect();
        json!({ "id": "faults", "title": title, "lanes": names, "segments": segments, "legend": [] })
    })
}

/// Returns the faults as bands over all panels.
pub fn bands(judged: &Verdict) -> Vec<Value> {
    judged
        .nemesis.faults
        .iter()
        .take(DRAWN_MAX)
        .map(|fault| {
            json!({ "from": seconds(fault.seen.begin_ns), "to": seconds(fault.seen.end_ns), "label": label(judged, fault) })
        })
        .collect()
}

/// Returns the stores of a fault, without those that its name has, as `kill store-5` does.
pub fn stores_beyond_name(fault: &FaultSeen) -> Vec<String> {
    let name = fault.shown_name();
    let mut stores = fault.store_names();
    stores.retain(|store| !name.split([' ', '@', '=', '/']).any(|word| word == store));
    stores
}

fn label(judged: &Verdict, fault: &judge::measurements::fault_effect::FaultJudged) -> String {
    let stores = stores_beyond_name(&fault.seen);
    let of = if stores.is_empty() { String::new() } else { format!(" of {}", stores.join(", ")) };
    format!(
        "{}{of}, gap {:.0} ms",
        fault.seen.shown_name(),
        judged.nemesis.worst_gap(fault).length_ns as f64 / 1e6
    )
}

/// Returns the gap, then the stores. The fault's name is left out, because its lane has it.
fn gap_first(judged: &Verdict, fault: &judge::measurements::fault_effect::FaultJudged) -> String {
    let stores = fault.seen.store_names();
    let of = if stores.is_empty() { String::new() } else { format!(", {}", stores.join(" ")) };
    format!("{} gap{of}", gap(judged, fault))
}

fn gap(judged: &Verdict, fault: &judge::measurements::fault_effect::FaultJudged) -> String {
    length(judged.nemesis.worst_gap(fault).length_ns).replace(JOINT, " ")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_lane_names_its_store_by_id() {
        let mut seen = judge::measurements::faults_seen::FaultSeen::default();
        seen.name = "kill@store-4".into();
        seen.stores = [6].into();
        let mut judged = judge::Verdict::of_nothing("");
        judged.nemesis.faults = vec![judge::measurements::fault_effect::FaultJudged {
            seen,
            ok_during: 0,
            longest_gap_ns: 0,
            first_success_after_ns: None,
        }];
        assert_eq!(faults(&judged).expect("a panel")["lanes"], json!(["kill store-6"]));
        assert_eq!(bands(&judged)[0]["label"], "kill store-6, gap 0 ms");
    }

    #[test]
    fn as_many_names_of_faults_as_faults_are_drawn_in_bounded_lanes() {
        let mut judgement = judge::Verdict::of_nothing("");
        judgement.nemesis.faults = (0..200_000_u64)
            .map(|fault| {
                let mut seen = judge::measurements::faults_seen::FaultSeen::default();
                (seen.fault, seen.name) = (fault, format!("fault-{fault}"));
                judge::measurements::fault_effect::FaultJudged {
                    seen,
                    ok_during: 0,
                    longest_gap_ns: 0,
                    first_success_after_ns: None,
                }
            })
            .collect();
        let panel = faults(&judgement).expect("a panel");
        assert_eq!(panel["lanes"].as_array().map(Vec::len), Some(LANES_MAX));
        assert_eq!(panel["segments"].as_array().map(Vec::len), Some(LANES_MAX));
    }
}
