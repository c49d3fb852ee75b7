//! What a run tested, in words: its target, its operations and keys, and the service of its clients.
//!
//! The initial load and the tester's auxiliary keys are never counted as part of the test.

use crate::terminal::{
    context::Extent,
    figures::counted,
    frame::{EndingRow, JOINT},
};
use judge::{Verdict, measurements::traffic::OutcomeCounts};
use plan::config::TargetConfig;
use text::words::count;

/// Returns the number of checked operations after the load.
pub(crate) fn operations(judged: &Verdict) -> u64 {
    judged.operation_count().saturating_sub(judged.load_total().total())
}

/// Returns the user's keys, such as `10,000 keys`. Auxiliary keys are named only if a finding is
/// about one, or if there are no others.
pub(crate) fn keys(judged: &Verdict) -> String {
    let auxiliary = judged.auxiliary_keys.unwrap_or_default();
    let others = counted(auxiliary.total, "extra key");
    match judged.user_keys() {
        0 if auxiliary.total > 0 => others,
        own if auxiliary.not_valid > 0 => format!("{} main and {others}", count(own)),
        own => counted(own, "key"),
    }
}

/// Returns the target, the length of the run unless the row `clients` has it, and a warning if no
/// TiKV ran.
pub(crate) fn target(judged: &Verdict) -> String {
    // Other programs' histories may have no clock, or one that began in 1970.
    let ran =
        judged.workload.ended_ns.filter(|ns| (1_000_000_000..100_000_000_000_000_000).contains(ns));
    let ran = ran.filter(|_| judged.workload.served.is_none());
    let time = match judged.workload.ended_early {
        Some(early) => Some(early.to_string().replacen(" s", &format!("{JOINT}s"), 1)),
        None => ran.map(|ns| format!("ran {:.0}{JOINT}s", ns as f64 / 1e9)),
    };
    let stand_ins = [
        (TargetConfig::Embedded, "not TiKV; use --target binaries"),
        (TargetConfig::Simulated, "not TiKV; see test --target"),
    ];
    let warning = stand_ins
        .iter()
        .find(|it| crate::terminal::stored_text::is_target(&judged.setup.target, &it.0));
    let warning = warning.map(|it| it.1.replace(' ', &JOINT.to_string()));
    let parts = [Some(judged.setup.target.clone()), time, warning];
    parts.into_iter().flatten().collect::<Vec<_>>().join(" · ")
}

/// Returns the share of the time in which clients were served, and their operations.
pub(crate) fn clients(judged: &Verdict, extent: Extent) -> Vec<EndingRow> {
    let kinds = judged.after_load();
    let Some(served) = judged.workload.served else {
        return vec![EndingRow::prose("clients", by_kind(kinds))];
    };
    let seconds = count(served.demanded_ms.saturating_add(500) / 1_000);
    let all = outcomes(kinds.values().copied().sum());
    let worst = judged.worst_region_percent();
    let worst = worst.map_or_default(|it| format!(" ({it}{JOINT}% in the worst region)"));
    let text = format!("served for {} % of {seconds} s{worst} · {all}", served.percent());
    let mut rows = vec![EndingRow::prose("clients", text)];
    if extent == Extent::Everything {
        rows.push(EndingRow::prose("", by_kind(kinds)));
        let load = judged.workload.load.iter().map(|(kind, counts)| (kind.as_str(), *counts));
        rows.extend(
            (!judged.workload.load.is_empty()).then(|| EndingRow::prose("load", by_kind(load))),
        );
    }
    rows
}

fn by_kind<'a>(kinds: impl IntoIterator<Item = (&'a str, OutcomeCounts)>) -> String {
    let kinds = kinds.into_iter().map(|(kind, it)| format!("{kind}{JOINT}{}", outcomes(it)));
    let kinds: Vec<String> = kinds.collect();
    if kinds.is_empty() { "no operations".to_owned() } else { kinds.join(" · ") }
}

/// Zero failures are not mentioned.
fn outcomes(counts: OutcomeCounts) -> String {
    let others = [(counts.fail, "failed"), (counts.info, "unknown")];
    let all = [(counts.ok, "ok")].into_iter().chain(others.into_iter().filter(|it| it.0 > 0));
    all.map(|(number, word)| format!("{}{JOINT}{word}", count(number)))
        .collect::<Vec<_>>()
        .join(", ")
}
