//! Decides whether this release can resume a nightly run that an earlier one has begun.

use crate::{
    ledger::{Builds, Program},
    nightly::{records::journal::NightJournal, settings::NightSettings},
};

/// Returns the user's settings as they are compared with the stored ones. A release that had no
/// sweep began a matrix, and the nightly run goes on with that.
pub fn comparable_settings(given: &NightSettings, stored: &NightSettings) -> NightSettings {
    let mut settings = given.hidden();
    if stored.sweep.is_none() {
        settings.sweep = None;
    }
    settings
}

/// Returns why a journal cannot be resumed on tonight's builds, if its release is the reason.
pub fn obstacle(journal: &NightJournal, tonight: &Builds) -> Option<&'static str> {
    let has_own_programs = tonight.listed().iter().any(|build| build.program != Program::Tester)
        || journal.header.settings.targets.iter().any(|target| !target.starts_with("embedded"));
    (has_own_programs && has_runs_without_builds(journal))
        .then_some("an earlier release did not record which builds it tested")
}

/// Returns the note for the summary of a resumed nightly run, if an earlier release began it.
pub fn note(journal: &NightJournal) -> Option<String> {
    has_runs_without_builds(journal)
        .then(|| "an earlier release of jepsen-tikv ran some of these runs".into())
}

fn has_runs_without_builds(journal: &NightJournal) -> bool {
    journal.rows.iter().any(|row| row.kind.is_run() && row.builds.is_empty())
}
