//! The complete assessment of a run, line by line: operations, each fault, each reason, the first
//! counterexamples.
//!
//! In: a [`Verdict`]. Out: lines. Decides nothing.

use super::{
    experiment,
    faults::{effects, gap_length, never_led},
    figures::counted,
    frame::{Form, JOINT},
    verdict_lines,
};
use findings::{Kind, Severity};
use judge::{FaultJudged, Verdict, counterexamples, region_service::worst_gap};
use text::words::wrapped;

/// The maximal number of faults listed: those of a run of an hour.
const FAULTS_LISTED_MAX: usize = 1_000;

/// Returns all lines, wrapped to the width of the form.
pub fn lines(judged: &Verdict, form: Form) -> Vec<String> {
    let mut lines = vec![String::new()];
    lines.extend(operations(judged));
    lines.extend(judged.faults.iter().take(FAULTS_LISTED_MAX).map(|it| fault(judged, it)));
    if let Some(more @ 1..) = judged.faults.len().checked_sub(FAULTS_LISTED_MAX) {
        lines.push(format!("and {more} more faults, in verdict.json"));
    }
    if let Some(stores) = never_led(judged) {
        lines.push(format!("not tested as leader (never led when a fault began): {stores}"));
    }
    lines.extend(judged.scenario.iter().map(experiment));
    lines.extend(violations(judged));
    if let (Some(before), Some(after)) = (judged.key_counts.before, judged.key_counts.after) {
        lines.push(format!("keys: {before}, then {after} after one more put"));
    }
    lines.push(String::new());
    lines.extend(verdict_lines(judged));
    lines.extend(judged.ended_early.map(|early| early.to_string()));
    let allowed = judged.checked.transactions.iter().flat_map(|it| &it.allowed);
    lines.extend(allowed.map(super::transactions::allowed));
    // The summary has the first failure. Transactions have further anomalies, and allowed ones.
    if judged.checked.transactions.is_some() {
        lines.extend(counterexamples::drawn(judged));
    }
    lines.extend(super::protocol::timestamp_lines(judged));
    lines.push(String::new());
    lines.iter().flat_map(|line| fitted(line, form)).collect()
}

/// Wraps a line of prose with a hanging indent. Drawings stay whole.
fn fitted(line: &str, form: Form) -> Vec<String> {
    if line.chars().count() <= form.width || line.contains('├') {
        return vec![line.to_owned()];
    }
    let text = line.trim_start();
    let indent = &line[..line.len() - text.len()];
    let hanging = std::iter::once("").chain(std::iter::repeat("  "));
    let lines = wrapped(text, form.width.saturating_sub(indent.len() + 2)).into_iter().zip(hanging);
    lines.map(|(line, hanging)| format!("{indent}{hanging}{line}")).collect()
}

fn operations(judged: &Verdict) -> Option<String> {
    let kinds = judged.after_load().into_iter().map(|(kind, counts)| {
        format!("{kind} {} ok, {} fail, {} info", counts.ok, counts.fail, counts.info)
    });
    let kinds: Vec<_> = kinds.collect();
    (!kinds.is_empty()).then(|| format!("operations: {}", kinds.join("; ")))
}

fn fault(judged: &Verdict, fault: &FaultJudged) -> String {
    let seen = &fault.seen;
    let stores = match seen.store_names().join(", ") {
        none if none.is_empty() => String::new(),
        stores => format!(" of {stores}"),
    };
    let effect = effects(judged, fault).join(", ");
    format!(
        "fault {}: {}{stores} from {:.1} s to {:.1} s: {effect}; longest gap in service {}, \
         {} succeeded during it",
        seen.fault,
        seen.shown_name(),
        seen.begin_ns as f64 / 1e9,
        seen.end_ns as f64 / 1e9,
        gap_length(worst_gap(judged, fault)).replace(JOINT, " "),
        counted(fault.ok_during, "operation").replace(JOINT, " "),
    )
}

/// One line for each distinct violation that an observer or an episode found.
fn violations(judged: &Verdict) -> Vec<String> {
    let mut lines = Vec::new();
    for finding in &judged.findings {
        let line = format!("violated: {}", finding.reason());
        if finding.severity == Severity::WrongData
            && matches!(finding.kind, Kind::Violation | Kind::Episode)
            && !lines.contains(&line)
        {
            lines.push(line);
        }
    }
    lines
}
