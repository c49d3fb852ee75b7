//! The rows of the summary about the inside of real TiKV: stress settings, internal work, replicas.
//!
//! In: an assessment. Out: rows. Decides nothing.

use super::{
    context::Extent,
    figures::counted,
    frame::{EndingRow, JOINT},
};
use histories::fault::{NotCompared, ReplicaComparison, ServerActivity};
use judge::Verdict;
use text::words::{count, shortened};

/// The number of parts shown that were not compared.
const SHOWN_MAX: usize = 2;
/// The number of characters shown of an error.
const REASON_MAX: usize = 100;

/// Returns the rows about stress, activity and the extent of the comparison.
pub fn rows(judged: &Verdict, detail: Extent) -> Vec<EndingRow> {
    let activity = judged.cluster.server_activity.clone().unwrap_or_default();
    let stress = stress(&activity);
    let mut counts = activity.counts;
    let checks = counts.remove(ServerActivity::CONSISTENCY_CHECKS).filter(|checks| *checks > 0);
    let shows_work = detail != Extent::Brief || !stress.is_empty();
    let events = counts.iter().filter(|(_, times)| shows_work && **times > 0);
    let events = events.map(|(event, times)| format!("{event}{JOINT}{}", count(*times)));
    let mut replicas: Vec<String> =
        judged.reports.replica_comparison.iter().flat_map(extent).collect();
    replicas.extend(checks.map(|it| format!("{} passed", counted(it, "consistency check"))));
    let rows = [
        ("stress", stress),
        ("stores", events.collect::<Vec<_>>().join(" · ")),
        ("replicas", replicas.join(" · ")),
    ];
    let rows = rows.into_iter().filter(|(_, text)| !text.is_empty());
    rows.map(|(label, text)| EndingRow::prose(label, text)).collect()
}

/// Lists the stress groups, apart from those whose effect the stores' metrics do not show.
fn stress(activity: &ServerActivity) -> String {
    let is_idle = |group: &&str| {
        let effect = plan::stress::effect_of(group);
        effect.is_some_and(|event| activity.counts.get(event).is_none_or(|times| *times == 0))
    };
    let (idle, used): (Vec<_>, Vec<_>) =
        activity.stress.iter().map(String::as_str).partition(is_idle);
    let idle = (!idle.is_empty()).then(|| format!("no effect seen: {}", idle.join(", ")));
    let used = (!used.is_empty()).then(|| used.join(", "));
    used.into_iter().chain(idle).collect::<Vec<_>>().join(" · ")
}

fn extent(comparison: &ReplicaComparison) -> Vec<String> {
    let ReplicaComparison { regions, replicas, keys, differing_keys, not_compared, .. } =
        comparison;
    let mut parts = Vec::new();
    if *replicas > 0 {
        let outcome = match differing_keys {
            0 => "agree on".to_owned(),
            differing => format!("differ on {} of", count(*differing)),
        };
        let (regions, keys) = (counted(*regions, "region"), counted(*keys, "key"));
        parts.push(format!("{} of {regions} {outcome} {keys}", counted(*replicas, "replica")));
    }
    parts.extend(not_compared.iter().take(SHOWN_MAX).map(skipped));
    if not_compared.len() > SHOWN_MAX {
        parts.push("more in verdict.json".to_owned());
    }
    parts
}

fn skipped(NotCompared { region, store, reason }: &NotCompared) -> String {
    let region = region.map_or_else(|| "the rest".to_owned(), |id| format!("region {id}"));
    let store = store.map_or_default(|id| format!(" on store-{id}"));
    format!("not compared: {region}{store} ({})", shortened(reason, REASON_MAX))
}
