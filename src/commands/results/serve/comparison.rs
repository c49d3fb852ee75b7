//! Compares two runs side by side, as text.
//!
//! In: the rows, verdicts and plans of two runs. Out: lines with a value for each run, and whether
//! the values differ. Settings that are the same in both plans are left out.

use super::{
    row::{self, RunRow},
    runs::Runs,
    verdict_head::{self, VerdictHead},
};
use campaigns::old_secrets::OldSecrets;
use run_directory::{
    RunDirectory,
    plain_file::{self, PLAN_BYTES_MAX},
};
use serde_json::Value;
use std::collections::BTreeMap;

/// One line of the comparison.
#[derive(Debug, PartialEq, Eq)]
pub struct Line {
    /// The name of the thing compared.
    pub what: String,
    /// The value of each run.
    pub values: [String; 2],
}

impl Line {
    /// Returns true if the values differ.
    pub fn differs(&self) -> bool {
        self.values[0] != self.values[1]
    }
}

/// Returns all lines; `None` if one of the ids is not a run's.
pub fn lines(runs: &Runs, ids: [&str; 2]) -> Option<Vec<Line>> {
    let [a, b] = ids.map(|id| Some(facts_of_run(&runs.find(id)?, id)));
    Some(joined(&a?, &b?))
}

/// Returns the facts about one run, in the order of the page.
fn facts_of_run(run: &RunDirectory, id: &str) -> Vec<(String, String)> {
    let row = row::read(run, id);
    let head = verdict_head::read(&run.verdict());
    let mut all = facts(&row);
    let mut add = |what: &str, value: String| all.push((what.to_owned(), value));
    for (kind, count) in head.iter().flat_map(|head| &head.operations) {
        let value = format!("{} ok, {} failed, {} unknown", count.ok, count.fail, count.info);
        add(&format!("Operations with the load: {kind}"), value);
    }
    if let (Some(head), Some(seconds)) = (&head, row.duration_s) {
        add(
            "Successes per second, including the load phase",
            format!("{:.0}", succeeded(head) as f64 / seconds.max(1e-3)),
        );
    }
    if let Some(judgement) = judge::Verdict::read(run).ok().flatten() {
        let counted = judgement.reports.key_counts;
        if let (Some(before), Some(after)) = (counted.before, counted.after) {
            add("Key count, before and after one more put", format!("{before}, {after}"));
        }
        let keys = judgement.keys_judged;
        add("Invalid keys", format!("{} of {}", keys.invalid, keys.total));
    }
    let mut plan: Value = plain_file::json(&run.plan(), PLAN_BYTES_MAX).unwrap_or_default();
    OldSecrets::of_plan(&plan).hide_in_json(&mut plan);
    all.extend(flags("", &plan["config"]));
    all
}

fn facts(row: &RunRow) -> Vec<(String, String)> {
    let number = |value: Option<u64>| value.map_or_else(String::new, |value| value.to_string());
    let facts = [
        ("Verdict", row.state.to_string()),
        ("Why", row.reason.clone()),
        ("Started (UTC)", row.began.clone()),
        ("Target", row.target.clone()),
        ("Workload", row.workload.clone()),
        ("Faults requested", row.nemesis.clone()),
        ("Seed", number(row.seed)),
        ("Duration, s", row.duration_s.map_or_else(String::new, |s| format!("{s:.1}"))),
        (
            "Faults confirmed",
            row.faults.map_or_else(String::new, |[seen, all]| format!("{seen} of {all}")),
        ),
        ("Longest gap in service during a fault, ms", number(row.longest_gap_ms)),
        ("Operations after the load", number(row.operations)),
    ];
    facts.into_iter().map(|(what, value)| (what.to_owned(), value)).collect()
}

fn succeeded(head: &VerdictHead) -> u64 {
    head.operations.values().map(|count| count.ok).fold(0, u64::saturating_add)
}

/// Returns a plan's settings, each by its path.
fn flags(path: &str, value: &Value) -> Vec<(String, String)> {
    match value {
        Value::Object(fields) => fields
            .iter()
            .flat_map(|(name, value)| {
                let path = if path.is_empty() { name.clone() } else { format!("{path}.{name}") };
                flags(&path, value)
            })
            .collect(),
        Value::Null => Vec::new(),
        other => vec![(format!("Plan: {path}"), row::display_text(other))],
    }
}

fn joined(a: &[(String, String)], b: &[(String, String)]) -> Vec<Line> {
    let (mut lines, mut places) = (Vec::new(), BTreeMap::new());
    for (side, facts) in [a, b].into_iter().enumerate() {
        for (what, value) in facts {
            let place = *places.entry(what).or_insert(lines.len());
            if place == lines.len() {
                lines.push(Line { what: what.clone(), values: Default::default() });
            }
            lines[place].values[side].clone_from(value);
        }
    }
    lines.retain(|line| {
        let is_empty = line.values.iter().all(String::is_empty);
        !is_empty && (line.differs() || !line.what.starts_with("Plan: "))
    });
    lines
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn of_the_plans_only_the_differences_are_told() {
        let of = |stores: u32, more: Value| {
            let plan =
                serde_json::json!({ "cluster": { "stores": stores, "replicas": 3 }, "more": more });
            flags("", &plan)
        };
        let lines = joined(&of(6, Value::Null), &of(4, serde_json::json!(["x", "y"])));
        let line =
            |what: &str, a: &str, b: &str| Line { what: what.into(), values: [a.into(), b.into()] };
        assert_eq!(lines, [line("Plan: cluster.stores", "6", "4"), line("Plan: more", "", "x, y")]);
    }
}
