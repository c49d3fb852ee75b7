//! Converts the summaries of earlier releases as they are read.

use super::Summary;
use crate::{
    ledger::{Role, Skip, Skipped, StepReason},
    nightly::{
        records::migrate::{AGAIN, complete_row, step},
        settings::NightSettings,
    },
};
use findings::migrate::IdentityForm;

/// Derives the fields that an earlier release did not store in a summary.
pub fn complete_summary(summary: &mut Summary) {
    let settings = &summary.settings;
    for row in &mut summary.rows {
        complete_row(row, settings);
    }
    // Releases that store the history of tests also store everything below.
    if summary.test_history.is_some() {
        return;
    }
    // Old summaries list skipped steps only by their labels, in `not_run` and `impossible`.
    if summary.skipped.is_empty() {
        let late = summary.not_run.iter().map(|label| (label, Skip::NoTime));
        let impossible = summary
            .impossible
            .iter()
            .map(|step| (&step.label, Skip::Impossible(step.reason.clone())));
        let all = late.chain(impossible);
        summary.skipped = all.filter_map(|(label, why)| skipped(label, why, settings)).collect();
    }
    // Link each bug to the runs that showed it, and to the search for its reproducer (`triage`).
    for bug in &mut summary.bugs {
        bug.found.identity_form = IdentityForm::of_earlier(&bug.found.identity);
        let groups = summary.findings.iter().filter(|group| group.found.is_same_bug(&bug.found));
        bug.last_labels = groups.flat_map(|group| group.runs.clone()).collect();
        bug.last_runs = bug.last_labels.len() as u32;
        bug.rate =
            bug.triage.as_ref().and_then(|triage| Some(triage.result.reproducer.as_ref()?.runs));
        for result in
            summary.triage.iter_mut().filter(|result| result.identity == bug.found.identity)
        {
            result.key.clone_from(&bug.key);
        }
    }
}

/// Returns a step that a summary lists only by its label.
fn skipped(label: &str, reason: Skip, settings: &NightSettings) -> Option<Skipped> {
    let kind = match label {
        _ if label.starts_with(AGAIN) => StepReason::EarlierFailure,
        _ if label.starts_with(crate::known::LABEL) => StepReason::KnownIssue,
        _ => StepReason::Matrix,
    };
    let step = step(label, kind, settings);
    (step.role != Role::Random).then(|| Skipped { label: label.into(), step, reason })
}
