//! Converts the rows, settings and records of earlier releases as they are read. Only the `migrate`
//! modules parse labels.
//!
//! A *row* is the stored result of one step, such as a test or the self-test. Earlier releases
//! encoded a step's purpose and target only in its *label*, a dotted name such as
//! `standard-test.embedded`.

use super::bugs::Bug;
use crate::{
    ledger::{Record, Role, RunOutcome, Step, StepReason, migrate::add_missing_bug},
    nightly::settings::{NightSettings, flag_text::label},
    old_secrets::OldSecrets,
};

/// The start of the label of a saved plan's run.
pub const AGAIN: &str = "again.";

/// The exit code of a stuck run. In old rows, nothing else distinguishes that from wrong data.
const STUCK: i32 = 3;

/// Hides the secrets in settings that an earlier release stored in clear. Returns them, so that the
/// caller can hide them in the rest of the file too.
pub fn take_secrets(settings: &mut NightSettings) -> OldSecrets {
    let secrets = OldSecrets::of_settings(&serde_json::json!(settings));
    *settings = settings.hidden();
    secrets
}

/// Derives the fields that an earlier release did not store in a row.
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

/// Returns true if these rows come from `nightly merge`. Old headers did not record that.
pub fn is_merge(rows: &[Record]) -> bool {
    let is_of_shard =
        |row: &Record| row.kind == StepReason::SelfTest && row.label.starts_with("shard-");
    rows.iter().any(|row| row.kind == StepReason::Shard || is_of_shard(row))
}

/// Reconstructs a row's step from its label, `text`.
pub fn step(text: &str, kind: StepReason, settings: &NightSettings) -> Step {
    let parts: Vec<&str> = text.split('.').collect();
    let part = |at: usize| parts.get(at).copied().unwrap_or_default();
    match kind {
        StepReason::SelfTest => Role::SelfTest.into(),
        StepReason::DeclaredFix => {
            let only_target = (settings.targets.len() == 1).then(|| settings.target_name(0));
            let target = only_target.unwrap_or_else(|| part(2).into());
            Step::new(Role::Fix { bug: part(1).into() }, &target)
        }
        StepReason::EarlierFailure => Role::EarlierFailure { issue: None }.into(),
        StepReason::KnownIssue => {
            let name = text.strip_prefix(crate::known::LABEL).unwrap_or(text).into();
            Role::KnownIssue { name }.into()
        }
        // A test of the sweep (the built-in set of tests) is labelled `NAME.TARGET`.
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
            // Other labels have one value for each list in the settings. The third is the target.
            let target_number =
                settings.targets.iter().position(|target| label(&[("target", target)]) == part(2));
            let values = parts.iter().copied().map(Into::into).collect();
            Step::new(
                Role::Cell { values },
                &target_number.map_or_default(|number| settings.target_name(number)),
            )
        }
        StepReason::Shard | StepReason::Situation | StepReason::NotTested => Role::Missing.into(),
    }
}

/// Completes a bug's record from an earlier release. If that stored no server settings, those of
/// its plans are unknown, which is written as one empty list.
pub fn complete_bug(bug: &mut Bug) {
    if bug.settings.is_empty() && bug.shown.nights > 0 {
        bug.settings.push(Vec::new());
    }
    // Only its reason told that more passes on the baseline would decide nothing.
    let reproduced = bug.reproducer.as_mut().and_then(|reproducer| reproducer.triage.as_mut());
    if let Some(baseline) = reproduced.and_then(|triage| triage.result.baseline.as_mut()) {
        let reason = baseline.reason.as_deref().unwrap_or_default();
        baseline.is_final |= reason.starts_with("the panic may be a debug assertion");
    }
}
