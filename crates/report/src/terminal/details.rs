//! The complete assessment of a run, line by line: operations, each fault, each reason, the first
//! counterexamples.
//!
//! In: a [`Verdict`]. Out: lines. Decides nothing.

use super::{
    ending,
    faults::{effects, gap_length, never_led},
    figures::counted,
    frame::{Form, JOINT},
    tested,
};
use findings::{Kind, Severity};
use judge::{
    RunVerdict, Verdict,
    diagnosis::counterexamples,
    measurements::{
        experiment::{ExperimentResult, Weight},
        fault_effect::FaultJudged,
    },
};
use text::words::wrapped;

/// The maximal number of reasons listed; the rest is in verdict.json.
const REASONS_MAX: usize = 10;

/// The maximal number of faults listed: those of a run of an hour.
const FAULTS_LISTED_MAX: usize = 1_000;

/// Returns all lines, wrapped to the width of the form.
pub fn lines(judged: &Verdict, form: Form) -> Vec<String> {
    let mut lines = vec![String::new()];
    lines.extend(operations(judged));
    lines.extend(judged.nemesis.faults.iter().take(FAULTS_LISTED_MAX).map(|it| fault(judged, it)));
    if let Some(more @ 1..) = judged.nemesis.faults.len().checked_sub(FAULTS_LISTED_MAX) {
        lines.push(format!("and {more} more faults, in verdict.json"));
    }
    if let Some(stores) = never_led(judged) {
        lines.push(format!("not tested as leader (never led when a fault began): {stores}"));
    }
    lines.extend(judged.reports.scenario.iter().map(experiment));
    lines.extend(violations(judged));
    if let (Some(before), Some(after)) =
        (judged.reports.key_counts.before, judged.reports.key_counts.after)
    {
        lines.push(format!("keys: {before}, then {after} after one more put"));
    }
    lines.push(String::new());
    lines.extend(verdict_lines(judged));
    lines.extend(judged.workload.ended_early.map(|early| early.to_string()));
    let allowed = judged.checked.transactions.iter().flat_map(|it| &it.allowed);
    lines.extend(allowed.map(super::transactions::allowed));
    // The summary has the first failure. Transactions have further anomalies, and allowed ones.
    if judged.checked.transactions.is_some() {
        lines.extend(counterexamples::drawn(judged));
    }
    lines.extend(super::protocol::timestamp_lines(judged));
    let requests = super::transactions::requests::request_lines(judged);
    lines.extend((!requests.is_empty()).then(String::new));
    lines.extend(requests);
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
        gap_length(judged.nemesis.worst_gap(fault)).replace(JOINT, " "),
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

/// A finding of an experiment, as one line.
pub(crate) fn experiment(finding: &ExperimentResult) -> String {
    let mark = match finding.weight {
        Weight::Good => "seen",
        Weight::Note => "note",
        Weight::Unknown => "not seen",
        Weight::Stuck | Weight::Invalid => "violated",
    };
    format!("{mark}: {}", finding.said)
}

/// The verdict in words, and its reasons.
pub fn verdict_lines(judged: &Verdict) -> Vec<String> {
    use RunVerdict::{Invalid, Stuck, Unknown, Valid};
    let plain =
        |number: u64, noun| format!("{number} {noun}{}", if number == 1 { "" } else { "s" });
    let number = tested::operations(judged);
    let total = plain(number, "operation");
    let is_stuck_too = !judged.cluster.crashes.is_empty() || judged.has(Kind::Stall);
    let reason = match (judged.result(), judged.parts.map(|it| plain(it.total(), "part"))) {
        (Stuck, _) | (Invalid, None) => ending::headline(judged),
        (Invalid, _) if is_stuck_too => ending::headline(judged),
        (Invalid, Some(parts)) => format!("a guarantee was violated in the last of {parts}"),
        (Unknown, _) if judged.has(Kind::Interrupted) => ending::headline(judged),
        (Unknown, Some(parts)) => format!("at least one of {parts} could not be decided"),
        (Unknown, None) if judged.has_gap() => "the run tested too little for a verdict".into(),
        (Unknown, None) => "the check was inconclusive".into(),
        (Valid, Some(parts)) => format!("{parts}, each checked separately, {total}"),
        (Valid, None) if judged.checked.transactions.is_some() => ending::headline(judged),
        (Valid, None) if judged.reports.interleavings.is_some() => ending::headline(judged),
        (Valid, None) => {
            let counts = judged.reports.key_counts.before.and(judged.reports.key_counts.after);
            let counted = counts.map_or("", |_| ", and every key is accounted for");
            let are = if number == 1 { "is" } else { "are" };
            format!("{total} on {} {are} linearizable{counted}", plain(judged.user_keys(), "key"))
        }
    };
    let first = format!("{}: {reason}. Target: {}.", ending::word(judged), judged.setup.target);
    let reasons = listed_reasons(judged).into_iter().map(|reason| format!("  - {reason}"));
    std::iter::once(first).chain(reasons).collect()
}

/// The first reasons of a verdict, and the number of the others.
pub(crate) fn listed_reasons(judged: &Verdict) -> Vec<String> {
    // The checker lists every anomaly of transactions, of which an explanation has only one.
    let has_transactions = judged.checked.transactions.is_some();
    let mut reasons =
        if has_transactions { judged.reasons.clone() } else { judged.accounts() }.into_iter();
    let mut lines: Vec<String> = reasons.by_ref().take(REASONS_MAX).collect();
    if let more @ 1.. = reasons.count() {
        lines.push(format!("and {more} more, in verdict.json"));
    }
    lines
}
