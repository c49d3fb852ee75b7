//! What the explorer shows of the cluster: faults, events, roles, processes and log lines.
//!
//! A list that is too long keeps the items nearest to the time that matters most.

use explain::{
    timeline::Timeline,
    words::{moment, role},
};
use histories::StepKind;
use judge::Verdict;
use run_directory::RunDirectory;
use serde_json::{Value, json};
use std::collections::{BTreeSet, BinaryHeap};
use text::words::count;

/// The length of each list.
pub const ITEMS_MAX: usize = 20_000;
const ROLE_CHANGES_MAX: usize = 200_000;
const LINE_CHARS_MAX: usize = 400;
/// The number of a fault's stores that are named.
const STORES_MAX: usize = 16;

pub fn describe(
    timeline: &Timeline,
    judged: &Verdict,
    run: Option<&RunDirectory>,
    centre_ns: u64,
) -> Value {
    let mut limits = Limits { centre_ns, gaps: timeline.gaps().to_vec() };
    if judged.checked.transactions.as_ref().is_some_and(|it| !it.anomalies.is_empty()) {
        limits.gaps.push("only the transactions in the checker's examples are marked".into());
    }
    let faults = limits.nearest("faults", judged.nemesis.faults.iter(), |it| it.seen.begin_ns);
    let faults = faults.iter().map(|it| &it.seen).map(|it| {
        // The steps of a fault may take down different stores, so the page lists those that are down.
        let mut steps = it.steps.iter().filter(|it| it.f.kind() == StepKind::Hurts);
        let most =
            if steps.all(|step| step.stores.len() >= it.stores.len()) { STORES_MAX } else { 0 };
        let stores: Vec<_> =
            crate::html::panels::stores_beyond_name(it).into_iter().take(most).collect();
        json!({ "from": it.begin_ns, "to": it.end_ns, "name": it.shown_name(), "stores": stores })
    });
    let events = limits.nearest("events", timeline.events().iter(), |it| it.at_ns);
    let events = events.iter().map(|it| {
        json!({ "at": it.at_ns, "kind": it.kind, "store": it.store, "region": it.region,
            "text": it.to_string(), "inferred": it.inferred, "log": it.log })
    });
    let processes = limits.nearest("changes of processes", timeline.process_changes(), |it| it.1);
    let mut about = json!({ "processes": processes });
    about["faults"] = faults.collect();
    about["events"] = events.collect();
    about["replicas"] = limits.replicas(timeline).into();
    about["logs"] = run.map_or_default(|run| limits.logs(run, judged)).into();
    about["gaps"] = limits.gaps.into();
    about
}

/// Shortens lists, and notes what it leaves out.
struct Limits {
    centre_ns: u64,
    gaps: Vec<String>,
}

impl Limits {
    fn nearest<T>(
        &mut self,
        name: &str,
        all: impl Iterator<Item = T>,
        time: impl Fn(&T) -> u64,
    ) -> Vec<T> {
        let mut all: Vec<T> = all.collect();
        self.note(name, all.len());
        all.sort_by_key(&time);
        let centre = all.partition_point(|it| time(it) < self.centre_ns);
        all.truncate(ITEMS_MAX.max(centre + ITEMS_MAX / 2));
        all.split_off(all.len().saturating_sub(ITEMS_MAX))
    }

    fn note(&mut self, name: &str, all: usize) {
        if all > ITEMS_MAX {
            let ([kept, all], time) = ([ITEMS_MAX, all].map(|it| count(it as u64)), self.centre_ns);
            self.gaps.push(format!("the page has {kept} of {all} {name}, around {}", moment(time)));
        }
    }

    fn replicas(&mut self, timeline: &Timeline) -> Vec<Value> {
        let (mut all, mut total) = (Vec::new(), 0);
        for (region, store, changes) in timeline.role_changes() {
            total += changes.len();
            if total > ROLE_CHANGES_MAX {
                self.gaps.push(format!("the page lacks the roles from region {region} on"));
                break;
            }
            let changes = changes
                .iter()
                .map(|(ns, it)| (ns, it.map(|it| role(it.0)), it.and_then(|it| it.1)));
            all.push(
                json!({ "region": region, "store": store, "roles": changes.collect::<Vec<_>>() }),
            );
        }
        all
    }

    /// The lines that explanations cite are kept first, then those of their regions from the start of
    /// the failure on, and routine lines without a region last.
    fn logs(&mut self, run: &RunDirectory, judged: &Verdict) -> Vec<Value> {
        let failures = judged.explained();
        let cited = failures.iter().flat_map(|it| &it.events).flat_map(|it| &it.log);
        let cited = cited.chain(failures.iter().flat_map(|it| &it.repeated).map(|it| &it.log));
        let changes = || failures.iter().flat_map(|it| &it.region_changes);
        let cited = cited.chain(changes().flat_map(|change| &change.log));
        let regions = failures.iter().filter_map(|failure| failure.region);
        let regions: BTreeSet<u64> = regions.chain(changes().map(|change| change.from)).collect();
        let since_ns = failures.iter().filter_map(|failure| failure.since_ns).min();
        let since_ns = since_ns.unwrap_or(self.centre_ns);
        let cited: BTreeSet<_> = cited.map(|it| (it.line, &*it.file)).collect();
        let (mut kept, mut all) = (BinaryHeap::new(), 0);
        explain::timeline::visit_logs(run, |it| {
            all += 1;
            let is_cited = cited.iter().any(|own| *own == (it.line, it.file));
            let is_routine = it.region.is_none() && matches!(it.level, "INFO" | "DEBUG");
            let is_of_failure =
                it.at_ns >= since_ns && it.region.is_some_and(|region| regions.contains(&region));
            let distance_ns = it.at_ns.abs_diff(self.centre_ns).min(it.at_ns.abs_diff(since_ns));
            let rank = (!is_cited, !is_of_failure, is_routine, distance_ns);
            if kept.len() == ITEMS_MAX {
                if kept.peek().is_some_and(|(last, _)| *last <= rank) {
                    return;
                }
                kept.pop();
            }
            // The date, the level and the place in the source come before the message.
            let rest = it.raw.strip_prefix('[').and_then(|text| text.splitn(4, "] ").nth(3));
            let text = format!("{:.LINE_CHARS_MAX$}", rest.unwrap_or(it.raw));
            let [file, server, level] = [it.file, it.server, it.level].map(str::to_owned);
            kept.push((rank, (it.at_ns, file, it.line, server, it.region, level, text)));
        });
        self.note("log lines", all);
        let mut lines: Vec<_> = kept.into_iter().map(|it| it.1).collect();
        lines.sort_unstable();
        lines.into_iter().map(|it| json!(it)).collect()
    }
}
