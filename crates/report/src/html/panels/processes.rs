//! The panel of store processes: running, paused or killed.

use super::units::{DRAWN_MAX, LANES_MAX, seconds};
use crate::html::{
    facts::Facts,
    process_stretches::{all_stretches, stretches},
};
use histories::cluster_sample::ProcessWord;
use serde_json::{Value, json};
use std::collections::BTreeSet;

/// Returns the panel of the stores' processes: running, paused or gone. If all ran all the time,
/// returns a sentence that says so instead.
pub fn processes(facts: &Facts, known: &BTreeSet<u64>) -> (Option<Value>, Option<String>) {
    if facts.processes.is_empty() {
        let idle = (!known.is_empty()).then(|| "store processes (all ran throughout)".to_owned());
        return (None, idle);
    }
    let stores: BTreeSet<u64> =
        known.iter().copied().chain(facts.processes.iter().map(|change| change.store)).collect();
    let (mut segments, all) = (Vec::new(), all_stretches(facts));
    for (lane, store) in stores.iter().enumerate().take(LANES_MAX) {
        let own = all.get(store).cloned().unwrap_or_else(|| stretches(facts, []));
        for stretch in own.into_iter().take(DRAWN_MAX.saturating_sub(segments.len())) {
            let (tone, runs) = match stretch.state {
                ProcessWord::Running => (json!(2), stretch.is_confirmed),
                ProcessWord::Paused => (json!(1), false),
                ProcessWord::Gone => (json!("bad"), false),
            };
            let label = if runs { "" } else { stretch.describe() };
            segments.push(
                json!({ "lane": lane, "from": seconds(stretch.from), "to": seconds(stretch.to), "tone": tone,
                "label": label, "hatched": !runs && stretch.is_confirmed, "faint": runs || !stretch.is_confirmed }),
            );
        }
    }
    let lanes: Vec<String> =
        stores.iter().take(LANES_MAX).map(|store| format!("store-{store}")).collect();
    let panel = (!lanes.is_empty()).then(|| {
        json!({ "id": "processes", "title": "Store processes", "lanes": lanes, "segments": segments, "bands": false,
            "legend": [{ "name": "running", "tone": 2, "kind": "lane" }, { "name": "paused", "tone": 1, "kind": "lane" },
                { "name": "killed", "tone": "bad", "kind": "lane" }] })
    });
    (panel, None)
}
