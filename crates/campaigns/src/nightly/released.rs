//! Reads the rows and summaries of releases that stored no typed step. Only this file parses labels.

use super::{
    matrix::label,
    outcome::{NightRow, RunOutcome, StepReason},
    settings::NightSettings,
};
use crate::ledger::{Role, Skip, Skipped, Step};

const AGAIN: &str = "again.";

/// Gives a row what its release did not store.
pub fn complete(row: &mut NightRow, settings: &NightSettings) {
    if row.step != Step::default() {
        return;
    }
    row.step = step(&row.label, row.kind, settings);
    let lack = row.lacks.iter().find(|it| it.name == "the audit");
    row.undecided_audit = lack.map(|it| it.sentence.clone());
    row.never_started =
        row.outcome == RunOutcome::Crash && row.measured.is_none() && row.exit_code.is_some();
}

/// Returns a step that a summary lists only by its label.
pub fn skipped(label: &str, reason: Skip, settings: &NightSettings) -> Option<Skipped> {
    let kind = match label {
        _ if label.starts_with(AGAIN) => StepReason::EarlierFailure,
        _ if label.starts_with(crate::known::LABEL) => StepReason::KnownIssue,
        _ => StepReason::Matrix,
    };
    let step = step(label, kind, settings);
    (step.role != Role::Random).then(|| Skipped { label: label.into(), step, reason })
}

/// Returns true for the rows of a merge, whose header did not say so.
pub fn is_merge(rows: &[NightRow]) -> bool {
    let is_of_shard =
        |it: &NightRow| it.kind == StepReason::SelfTest && it.label.starts_with("shard-");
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
            Step::new(
                Role::Cell { values },
                &own.map(|it| settings.target_name(it)).unwrap_or_default(),
            )
        }
        StepReason::Shard | StepReason::Situation | StepReason::NotTested => Role::Missing.into(),
    }
}
