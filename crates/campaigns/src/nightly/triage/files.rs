//! Puts the results of a triage among the files that CI keeps of a nightly run.

use super::{
    cases::{Case, key},
    course::Best,
    result::Triaged,
};
use crate::{
    CampaignError, bug_report,
    ledger::Build,
    nightly::{folders, outcome::NightRow},
    shrink::episodes,
};
use plan::{Plan, config::Config};
use run_directory::{RunDirectory, run_archive, write_whole};
use std::path::Path;

/// The files of one case in one nightly run.
pub struct Files<'a> {
    pub night: &'a Path,
    pub case: &'a Case,
    pub build: &'a Config,
    pub builds: &'a [Build],
    /// The run that showed the bug tonight.
    pub shown_by: Option<&'a NightRow>,
}

impl Files<'_> {
    /// Archives a failed run of the best plan, which `plan` is on tonight's build.
    pub fn keep(
        &self,
        best: &Best,
        plan: &Plan,
        result: &mut Triaged,
    ) -> Result<(), CampaignError> {
        let Some(evidence) = &best.evidence else { return Ok(()) };
        let name = key(&self.case.identity);
        let archive = folders::archive(self.night, &format!("reproducer.{name}"))?;
        let reproducer = best.reproducer(self.below(&archive));
        let mut facts = vec![reproducer.rate()];
        facts.extend(result.baseline.iter().map(|it| format!("baseline: {}", it.sentence())));
        let of_baseline = result.baseline.iter().flat_map(|it| &it.builds);
        facts.extend(self.builds.iter().chain(of_baseline).map(ToString::to_string));
        bug_report::write(&evidence.run)?;
        bug_report::note_smallest(evidence.run.path(), plan, &best.earlier, &facts)?;
        let with = Triaged { reproducer: Some(reproducer), ..result.clone() };
        run_archive::write(
            &evidence.run,
            &with.command(Path::new("")).unwrap_or_default(),
            &archive,
        )?;
        folders::copy_pages(evidence.run.path(), &archive);
        *result = with;
        let episode = episodes::read(&self.case.episode(), self.build);
        if let Some(episode) = episode.filter(|_| plan.traits().has_schedule) {
            let file = archive.with_file_name(format!("episode.{name}.json"));
            write_whole(&file, &episode.to_json()?)?;
            result.episode = Some(self.below(&file));
        }
        // A run's report is about its first bug.
        let is_first = |it: &&NightRow| {
            it.findings.iter().find(|it| !it.known).is_some_and(|it| it.identity == result.identity)
        };
        let Some(row) = self.shown_by.filter(is_first) else { return Ok(()) };
        let inside = |path: &Option<String>| folders::inside(self.night, path.as_ref()?);
        if let Some((run, archive)) = inside(&row.run).zip(inside(&row.archive))
            && bug_report::note_smallest(&run, plan, &best.earlier, &facts)?.is_some()
        {
            folders::copy_pages(&run, &archive);
            run_archive::pack(&RunDirectory::at(run), &archive)?;
        }
        Ok(())
    }

    fn below(&self, path: &Path) -> String {
        path.strip_prefix(self.night).unwrap_or(path).display().to_string()
    }
}
