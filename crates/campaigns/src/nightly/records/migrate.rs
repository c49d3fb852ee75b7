//! Converts the rows, settings and records of earlier releases as they are read. Only the `migrate`
//! modules parse labels.

use super::bugs::Bug;
use crate::{
    ledger::{Record, Role, RunOutcome, Step, StepReason, migrate::add_missing_bug},
    nightly::settings::{NightSettings, flag_text::label},
    old_secrets::OldSecrets,
};

/// The start of the label of a saved plan's run.
pub const AGAIN: &str = "again.";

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
        add_missing_bug(row, "failed run");
    }
    if row.step != Step::default() {
        return;
    }
    row.step = step(&row.label, row.kind, settings);
    let lack = row.lacks.iter().find(|lack| lack.name == "the audit");
    row.undecided_audit = lack.map(|lack| lack.sentence.clone());
    row.never_started =
        row.outcome == RunOutcome::Crash && row.measured.is_none() && row.exit_code.is_some();
}

/// Returns true for the rows of a merge, whose header did not say so.
pub fn is_merge(rows: &[Record]) -> bool {
    let is_of_shard =
        |row: &Record| row.kind == StepReason::SelfTest && row.label.starts_with("shard-");
    rows.iter().any(|row| row.kind == StepReason::Shard || is_of_shard(row))
}

/// Returns the step of a row that has only its label.
pub fn step(text: &str, kind: StepReason, settings: &NightSettings) -> Step {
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
            let round = part(0).strip_prefix("round-").and_then(|digits| digits.parse().ok());
            let role = match (part(0), round) {
                (_, Some(number)) => Role::Round { number },
                ("standard-test", _) => Role::StandardTest,
                (name, _) if name.starts_with("random-") => Role::Random,
                (name, _) => Role::Probe { name: name.into() },
            };
            Step::new(role, part(1))
        }
        StepReason::Matrix => {
            let own =
                settings.targets.iter().position(|target| label(&[("target", target)]) == part(2));
            let values = parts.iter().copied().map(Into::into).collect();
            Step::new(
                Role::Cell { values },
                &own.map_or_default(|number| settings.target_name(number)),
            )
        }
        StepReason::Shard | StepReason::Situation | StepReason::NotTested => Role::Missing.into(),
    }
}

/// Gives a record what its release did not store. Its plans may have had any server settings, for
/// which an empty list stands.
pub fn complete_bug(bug: &mut Bug) {
    if bug.settings.is_empty() && bug.shown.nights > 0 {
        bug.settings.push(Vec::new());
    }
}
