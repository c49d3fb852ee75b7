//! Puts the results of a triage among the files that CI keeps of a nightly run.

use super::{Due, course::Best, searches};
use crate::{
    CampaignError, bug_report,
    ledger::{Build, Record},
    nightly::records::{bugs::Triaged, folders},
    shrink::{Runner, episodes},
};
use findings::{BugId, Finding, Kind, Severity};
use run_directory::{RunDirectory, run_archive, write_whole};
use std::path::Path;

/// The files of one bug in one nightly run.
pub struct Files<'a> {
    pub night: &'a Path,
    /// It has tonight's build.
    pub runner: &'a Runner,
    pub due: &'a Due,
}

impl Files<'_> {
    /// Archives a failed run of the best plan, and completes the result.
    pub fn keep(&self, best: &Best, result: &mut Triaged) -> Result<(), CampaignError> {
        let Some((evidence, build)) = best.evidence.as_ref().zip(self.runner.build.as_ref()) else {
            return Ok(());
        };
        let plan = &self.runner.on_its_build(&best.plan)?;
        let name = result.label.trim_start_matches("triage.").to_owned();
        let archive = folders::archive(self.night, &format!("reproducer.{name}"))?;
        let reproducer = best.reproducer(self.below(&archive));
        let mut facts = vec![reproducer.rate()];
        // The record gets the reproducer even if the disk is too full for its archive.
        result.reproducer = Some(reproducer);
        self.name_failures(evidence.findings(), result);
        result.replay_flags = plan.config.named_words();
        if plan.execution.fail_fast && plan.traits().runs_workload() {
            result.replay_flags.insert(0, "--fail-fast".into());
        }
        facts.extend(result.baseline.iter().map(|it| format!("baseline: {}", it.sentence())));
        let builds = Build::all_of(&plan.config, &self.due.target);
        let of_baseline = result.baseline.iter().flat_map(|it| &it.builds);
        facts.extend(builds.iter().chain(of_baseline).map(ToString::to_string));
        bug_report::write(&evidence.run)?;
        bug_report::note_smallest(evidence.run.path(), plan, &best.earlier, &facts)?;
        let command = result.command(Path::new("")).unwrap_or_default();
        run_archive::write(&evidence.run, &command, &archive)?;
        folders::copy_pages(evidence.run.path(), &archive);

        let search = result.search.as_ref().and_then(|search| searches::folder(search, self.night));
        let episode = search.and_then(|folder| episodes::read(&folder.join(episodes::FILE), build));
        if let Some(episode) = episode.filter(|_| plan.traits().has_schedule) {
            let file = archive.with_file_name(format!("episode.{name}.json"));
            write_whole(&file, &episode.to_json()?)?;
            result.episode = Some(self.below(&file));
        }
        // A run's report is about its first bug.
        let is_first = |row: &&Record| {
            row.findings.iter().find(|it| !it.known).is_some_and(|it| self.due.bug.goes_by(it))
        };
        let Some(row) = self.due.row().filter(is_first) else { return Ok(()) };
        let run = row.run.as_ref().and_then(|run| folders::inside(self.night, run));
        let archive = row.archive.as_ref().and_then(|file| folders::inside(self.night, file));
        if let Some((run, archive)) = run.zip(archive)
            && bug_report::note_smallest(&run, plan, &best.earlier, &facts)?.is_some()
        {
            folders::copy_pages(&run, &archive);
            run_archive::pack(&RunDirectory::at(run), &archive)?;
        }
        Ok(())
    }

    /// The anomalies in the history of a small plan are symptoms of the wrong data that it shows.
    fn name_failures(&self, all: &[Finding], result: &mut Triaged) {
        let is_wrong_data = self.due.bug.shown.found.severity == Some(Severity::WrongData);
        for finding in findings::bugs(all).filter(|finding| finding.is_new_failure()) {
            let identity = BugId::undeclared(finding);
            result.symptoms.insert(identity.clone());
            let is_anomaly = finding.check == judge::OPERATIONS && finding.kind != Kind::Crash;
            if is_wrong_data && is_anomaly && identity != result.identity {
                result.other_names.insert(identity, finding.name.clone());
            }
        }
    }

    fn below(&self, path: &Path) -> String {
        path.strip_prefix(self.night).unwrap_or(path).display().to_string()
    }
}
