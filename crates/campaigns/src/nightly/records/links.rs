//! Leads from a bug that tonight has not shown to its files: the archives of earlier nights, and its
//! saved plan, which is all that a CI cache has.

use super::{
    bugs::{BugView, Links},
    failing_plans::{FailingPlan, FailingPlans},
    folders,
    rows::replay,
};
use crate::ledger::Record;
use std::path::{Path, PathBuf};

impl BugView {
    /// Looks for its files in the folder of nights. `rows` are tonight's runs.
    pub fn find_files(&mut self, nights: &Path, rows: &[Record]) {
        let exists =
            |file: &PathBuf| folders::inside(nights, file).is_some_and(|own| own.is_file());
        let archives = self.archives().map(|(night, archive)| Path::new(night).join(archive));
        let mut links = Links { archives: archives.filter(exists).collect(), ..Links::default() };
        if let Some(name) = self.plans.get(&self.key).or(self.plans.first()) {
            let path = FailingPlans::of(Path::new("")).file(name);
            let saved = FailingPlan { name: name.clone(), path };
            // Tonight's run of the plan has tonight's programs.
            let row = rows.iter().find(|row| row.label == saved.label());
            let flags = row.and_then(|row| row.replay_flags.clone());
            links.replay_flags = match self.triage.as_ref().map(|triage| &triage.result) {
                Some(result) => result.with_times(flags.unwrap_or(result.replay_flags.clone())),
                None => flags.unwrap_or_default(),
            };
            links.plan = Some(saved.path).filter(exists);
        }
        self.links = Some(links);
    }

    /// Names its archives for a reader, where `night` is the folder of tonight's run.
    pub fn files(&self, night: &Path) -> Vec<String> {
        let Some(links) = &self.links else { return Vec::new() };
        let name = |(earlier, archive): (&str, &str)| {
            let file = Path::new(earlier).join(archive);
            if links.archives.contains(&file) {
                above(night).join(file).display().to_string()
            } else {
                format!("{archive} in the results of the nightly run {earlier}")
            }
        };
        self.archives().map(name).collect()
    }

    /// Returns the command that repeats it from its reproducer's archive, or else from its saved plan.
    pub fn command_of_earlier_night(&self, night: &Path) -> Option<String> {
        let links = self.links.as_ref()?;
        let of_archive = self.triage.as_ref().and_then(|triage| {
            let file = Path::new(&triage.night).join(&triage.result.reproducer.as_ref()?.archive);
            let command = triage.result.command(&above(night).join(&triage.night));
            command.filter(|_| links.archives.contains(&file))
        });
        of_archive.or_else(|| self.command_of_saved_plan(night))
    }

    pub fn command_of_saved_plan(&self, night: &Path) -> Option<String> {
        let links = self.links.as_ref()?;
        Some(replay(&above(night).join(links.plan.as_ref()?), &links.replay_flags))
    }

    /// Returns the night and the path of its reproducer's archive, and of its last one.
    fn archives(&self) -> impl Iterator<Item = (&str, &str)> {
        let triage = self.triage.as_ref();
        let reproducer =
            triage.and_then(|own| Some((&own.night, &own.result.reproducer.as_ref()?.archive)));
        let last = self.evidence.as_ref().map(|own| (&own.night, &own.archive));
        let named = reproducer.into_iter().chain(last).filter(|(_, archive)| !archive.is_empty());
        named.map(|(night, archive)| (&**night, &**archive))
    }
}

/// Returns the folder of nights, where `night` is the folder of one.
fn above(night: &Path) -> PathBuf {
    match night.parent() {
        Some(nights) if night.file_name().is_some() => nights.into(),
        _ => night.join(".."),
    }
}
