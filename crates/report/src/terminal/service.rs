//! Throughput, latency and memory around each fault, in the summary and on the page.

use crate::terminal::frame::{EndingRow, JOINT};
use judge::Verdict;
use liveness::{FaultService, Level, Liveness, Relapses};
use text::words::{count, seconds};

/// The summary of a run with bounds shows this many faults.
const SHOWN_MAX: usize = 6;

/// The faults of a run with bounds. Of another run, the one that took longest to recover from.
pub(crate) fn rows(it: &Liveness, judged: &Verdict) -> Vec<EndingRow> {
    let mut shown = Vec::from_iter(&it.service);
    shown
        .sort_by_key(|it| (std::cmp::Reverse(it.throughput_back_ms.unwrap_or(u64::MAX)), it.fault));
    shown.truncate(if it.service_bounds.is_some() { SHOWN_MAX } else { 1 });
    shown.sort_by_key(|it| it.fault);
    let mut rows = Vec::new();
    let among = (shown.len() < it.service.len()).then_some(it.service.len());
    let among = among.map_or_default(|all| format!(" (the report has all {all} faults)"));
    for fault in shown {
        let [throughput, p99, memory] = cells(fault);
        let name = super::faults::shown_name(judged, &fault.name);
        rows.extend([
            EndingRow::prose("service", format!("before → during → after {name}{among}")),
            EndingRow::prose("", format!("ops/s {throughput}")),
            EndingRow::prose("", format!("p99 {p99}")),
        ]);
        rows.extend((!memory.is_empty()).then(|| EndingRow::prose("", format!("MiB {memory}"))));
        let seen =
            judged.nemesis.faults.iter().map(|it| &it.seen).find(|it| it.fault == fault.fault);
        let effects =
            seen.filter(|_| it.service_bounds.is_some()).map(|it| it.effects_shown().join("; "));
        rows.extend(effects.filter(|it| !it.is_empty()).map(|it| EndingRow::prose("effect", it)));
    }
    let met = it.service_bounds.filter(|_| it.violations.is_empty() && it.gaps.is_empty());
    rows.extend(met.map(|it| EndingRow::prose("met", it.describe())));
    rows
}

/// A fault's throughput, p99 and memory in words.
pub(crate) fn cells(it: &FaultService) -> [String; 3] {
    let phases = |all: [Option<String>; 3]| {
        all.map(|it| it.unwrap_or("–".into())).join(&format!("{JOINT}→{JOINT}"))
    };
    let line = |figure: fn(Level) -> Option<String>, back_ms, relapses: Option<Relapses>| {
        let levels = [it.before, it.during, it.after];
        let back = match back_ms {
            Some(ms) if relapses.is_some() => format!("stable after {}", seconds(ms)),
            Some(0) => "held".into(),
            Some(ms) if ms + 1_000 >= it.during.length_ms && it.during.length_ms > 1_000 => {
                format!("back after {}, once healed", seconds(ms))
            }
            Some(ms) => format!("back after {}", seconds(ms)),
            // Recovery is measured over windows of five seconds.
            None if it.after.length_ms < 5_000 => "under 5 s observed after healing".into(),
            None => "no stable recovery seen".into(),
        };
        let first = relapses.map_or_default(|it| it.describe() + ", ");
        format!(
            "{}, {first}{back}",
            phases(levels.map(|it| figure(it).filter(|_| it.length_ms > 0)))
        )
    };
    let p99 = |it: Level| match it.p99_us {
        0 => None,
        us @ ..1_000_000 => Some(format!("{}{JOINT}ms", us as f64 / 1e3)),
        us => Some(seconds(us / 1_000)),
    };
    let memory = it.memory_mib.iter();
    let memory =
        memory.map(|(id, mib)| format!("store-{id}{JOINT}{}", phases(mib.map(|it| it.map(count)))));
    [
        line(
            |it| Some(count(it.per_s().round() as u64)),
            it.throughput_back_ms,
            it.throughput_relapses,
        ),
        line(p99, it.p99_back_ms, it.p99_relapses),
        memory.collect::<Vec<_>>().join(", "),
    ]
}
