//! Converts what earlier releases stored of their nightly runs. Only this module parses labels.

mod bugs;
mod earlier_builds;
mod reproducers;
mod secrets;

pub use bugs::restore_bugs;
pub use earlier_builds::add_earlier_builds;
pub use reproducers::CASE;
pub use secrets::{has_old_secrets, hide_in_saved_plans};

use crate::{ledger::{Record, Role, RunOutcome, Skip, Skipped, Step, StepReason}, old_secrets::OldSecrets};
use findings::Kind;
use super::{records::summary::Summary, settings::{NightSettings, flag_text::label}};


const AGAIN: &str = "again.";
/// Only the exit code told that no response was wrong.
const STUCK: i32 = 3;

/// Replaces the settings that a release stored by their hidden form, and returns what they had.
pub fn take_secrets(settings: &mut NightSettings) -> OldSecrets {
    let secrets = OldSecrets::of_settings(&serde_json::json!(settings));
    *settings = settings.hidden();
    secrets
}

/// Gives a row what its release did not store.
pub fn complete_row(row: &mut Record, settings: &NightSettings) {
    row.is_stuck |= row.outcome == RunOutcome::Invalid && row.exit_code == Some(STUCK);
    if row.kind.is_run() {
        *row = std::mem::take(row).with_some_bug("failed run");
    }
    if row.step != Step::default() {
        return;
    }
    row.step = step(&row.label, row.kind, settings);
    let lack = row.lacks.iter().find(|it| it.name == "the audit");
    row.undecided_audit = lack.map(|it| it.sentence.clone());
    row.never_started =
        row.outcome == RunOutcome::Crash && row.measured.is_none() && row.exit_code.is_some();
}

/// Gives a summary what its release did not store.
pub fn complete_summary(summary: &mut Summary) {
    let settings = &summary.settings;
    for row in &mut summary.rows {
        complete_row(row, settings);
    }
    if summary.test_history.is_some() {
        return;
    }
    if summary.skipped.is_empty() {
        let late = summary.not_run.iter().map(|label| (label, Skip::NoTime));
        let impossible =
            summary.impossible.iter().map(|it| (&it.label, Skip::Impossible(it.reason.clone())));
        let all = late.chain(impossible);
        summary.skipped = all.filter_map(|(label, why)| skipped(label, why, settings)).collect();
    }
    for bug in &mut summary.bugs {
        bug.found.is_vague = bug.found.has_kind(Kind::Crash) || bug.found.has_kind(Kind::Episode);
        let groups = summary.findings.iter().filter(|group| group.found.is_same_bug(&bug.found));
        bug.last_labels = groups.flat_map(|group| group.runs.clone()).collect();
        bug.last_runs = bug.last_labels.len() as u32;
        bug.rate = bug.triage.as_ref().and_then(|it| Some(it.result.reproducer.as_ref()?.runs));
        for result in summary.triage.iter_mut().filter(|it| it.identity == bug.found.identity) {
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

/// Returns true for the rows of a merge, whose header did not say so.
pub fn is_merge(rows: &[Record]) -> bool {
    let is_of_shard =
        |it: &Record| it.kind == StepReason::SelfTest && it.label.starts_with("shard-");
    rows.iter().any(|it| it.kind == StepReason::Shard || is_of_shard(it))
}

fn step(text: &str, kind: StepReason, settings: &NightSettings) -> Step {
    let parts: Vec<&str> = text.split('.').collect();
    let part = |at: usize| parts.get(at).copied().unwrap_or_default();
    match kind {
        StepReason::SelfTest => Role::SelfTest.into(),
        StepReason::DeclaredFix => {
            let only = (settings.targets.len() == 1).then(|| settings.target_name(0));
            Step::new(Role::Fix { bug: part(1).into() }, &only.unwrap_or_else(|| part(2).into()))
        }
        StepReason::EarlierFailure => Role::EarlierFailure { issue: None }.into(),
        StepReason::KnownIssue => {
            let name = text.strip_prefix(crate::known::LABEL).unwrap_or(text).into();
            Role::KnownIssue { name }.into()
        }
        StepReason::Matrix if parts.len() == 2 => {
            let round = part(0).strip_prefix("round-").and_then(|it| it.parse().ok());
            let role = match (part(0), round) {
                (_, Some(number)) => Role::Round { number },
                ("standard-test", _) => Role::StandardTest,
                (name, _) if name.starts_with("random-") => Role::Random,
                (name, _) => Role::Probe { name: name.into() },
            };
            Step::new(role, part(1))
        }
        StepReason::Matrix => {
            let own = settings.targets.iter().position(|it| label(&[("target", it)]) == part(2));
            let values = parts.iter().copied().map(Into::into).collect();
            Step::new(Role::Cell { values }, &own.map_or_default(|it| settings.target_name(it)))
        }
        StepReason::Shard | StepReason::Situation | StepReason::NotTested => Role::Missing.into(),
    }
}
