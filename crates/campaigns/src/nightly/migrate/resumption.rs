//! Decides whether this release can resume a nightly run that an earlier one has begun.
//!
//! Early releases always ran a *matrix*, which has a test (a *cell*) for each combination of the
//! settings. Later ones can run a *sweep*, a built-in set of tests, instead.

use crate::{
    ledger::{Builds, Program},
    nightly::{
        records::{folders::JOURNAL, journal::NightJournal, nights::last_begun},
        settings::NightSettings,
    },
};
use std::path::Path;

/// Returns the user's settings in the form that is compared with the stored ones: without secrets,
/// and without `sweep` if the stored ones predate it, so that their matrix can be resumed.
pub fn comparable_settings(given: &NightSettings, stored: &NightSettings) -> NightSettings {
    let mut settings = given.hidden();
    if predates_sweeps(stored) {
        settings.sweep = None;
    }
    settings
}

/// Returns true if a folder has an unfinished nightly run that predates sweeps, and so has a matrix.
/// Resuming it needs the cells, even if the settings ask for a sweep.
pub fn may_resume_matrix(nights: &Path) -> bool {
    last_begun(nights).iter().any(|night| {
        let journal = NightJournal::open_quietly(&night.join(JOURNAL));
        journal.is_some_and(|journal| {
            journal.over.is_none() && predates_sweeps(&journal.header.settings)
        })
    })
}

/// Returns why a journal cannot be resumed, if it does not record its builds and programs other
/// than the tester are involved. Those may have changed since.
pub fn obstacle(journal: &NightJournal, tonight: &Builds) -> Option<&'static str> {
    let has_other_programs = tonight.listed().iter().any(|build| build.program != Program::Tester)
        || journal.header.settings.targets.iter().any(|target| !target.starts_with("embedded"));
    (has_other_programs && has_runs_without_builds(journal))
        .then_some("an earlier release did not record which builds it tested")
}

/// Returns the note for the summary of a resumed nightly run, if an earlier release began it.
pub fn note(journal: &NightJournal) -> Option<String> {
    has_runs_without_builds(journal)
        .then(|| "an earlier release of jepsen-tikv ran some of these runs".into())
}

/// Later releases always store whether a nightly run is a sweep.
fn predates_sweeps(stored: &NightSettings) -> bool {
    stored.sweep.is_none()
}

fn has_runs_without_builds(journal: &NightJournal) -> bool {
    journal.rows.iter().any(|row| row.kind.is_run() && row.builds.is_empty())
}
