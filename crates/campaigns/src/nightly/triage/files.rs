//! Describes a failed run of a bug's reproducer, and puts it among the files that CI keeps of a
//! nightly run.

use super::{Case, searches};
use crate::{
    CampaignError,
    attempts::{Attempt, Sought},
    bug_report,
    ledger::{Build, Found, Record},
    nightly::records::{
        bugs::{OnBaseline, ReproducerReport, Triaged},
        folders,
    },
    shrink::{Runner, episodes},
    statistics::Runs,
    triggers,
};
use explain::bug::Shrunk;
use findings::{BugId, Finding, Kind, Severity};
use plan::Plan;
use run_directory::{RunDirectory, run_archive, write_whole};
use std::{
    path::{Path, PathBuf},
    time::Duration,
};

/// A plan that has failed on a fresh cluster of tonight's build.
pub struct Reproduction<'a> {
    pub plan: &'a Plan,
    pub sought: &'a Sought,
    pub attempt: &'a Attempt,
    /// All its runs on builds that have the bug.
    pub rate: Runs,
    /// The time of a run that fails.
    pub took: Duration,
    /// The runs of plans without faults in its search, if all of them passed.
    pub passes_without_faults: u32,
}

/// The files of one bug in one nightly run.
pub struct Files<'a> {
    pub night: &'a Path,
    /// It has tonight's build, and the rounds that run before the reproducer.
    pub runner: &'a Runner,
    pub case: &'a Case,
}

impl Reproduction<'_> {
    /// Returns its failure.
    fn found(&self) -> Option<Found> {
        let judged = self.attempt.judged.as_ref().ok()?;
        let mut findings = findings::ranked(&judged.findings).into_iter();
        Some(Found::of(findings.find(|finding| self.sought.is(finding))?, judged))
    }

    /// Returns the message of its failure, if that is a panic of a store.
    fn panic_of_tikv(&self) -> Option<String> {
        let judged = self.attempt.judged.as_ref().ok()?;
        let own = || judged.findings.iter().filter(|finding| self.sought.is(finding));
        let crash = judged.cluster.crashes.iter().find(|crash| {
            let is_in_rust =
                crash.diagnosis.location.as_ref().is_some_and(|at| at.contains(".rs:"));
            is_in_rust && own().any(|finding| finding.detail() == Some(&crash.signature))
        });
        crash?.diagnosis.message.clone()
    }
}

impl Files<'_> {
    /// Completes the result of a step in which the reproducer has failed.
    pub fn describe(
        &self,
        reproduction: &Reproduction<'_>,
        result: &mut Triaged,
    ) -> Result<(), CampaignError> {
        let plan = self.runner.on_its_build(reproduction.plan)?;
        let name = result.label.trim_start_matches("triage.").to_owned();
        let archive = folders::archive(self.night, &format!("reproducer.{name}"))?;
        result.reproducer = Some(self.report(reproduction, &archive));
        result.run = Some(self.below(reproduction.attempt.run.path()));
        self.name_failures(reproduction.attempt.findings(), result);
        result.replay_flags = plan.config.named_words();
        if plan.execution.fail_fast && plan.traits().runs_workload() {
            result.replay_flags.insert(0, "--fail-fast".into());
        }

        let search = result.search.as_ref().or(self.case.bug.search.as_ref());
        let folder = search.and_then(|search| searches::folder(search, self.night));
        let episode = folder
            .zip(self.runner.build.as_ref())
            .and_then(|(folder, build)| episodes::read(&folder.join(episodes::FILE), build));
        if let Some(episode) = episode.filter(|_| plan.traits().has_schedule) {
            let file = archive.with_file_name(format!("episode.{name}.json"));
            write_whole(&file, &episode.to_json()?)?;
            result.episode = Some(self.below(&file));
        }
        Ok(())
    }

    /// Archives the run that a step has [described](Self::describe), with the baseline's answer.
    /// The report of the test that showed the bug gets the reproducer too.
    pub fn archive(
        &self,
        plan: &Plan,
        result: &Triaged,
        baseline: Option<&OnBaseline>,
    ) -> Result<(), CampaignError> {
        let Some(reproducer) = &result.reproducer else { return Ok(()) };
        let files = self.files_of(result.run.as_deref().map(Path::new), Some(&reproducer.archive));
        let Some((run, archive)) = files else { return Ok(()) };
        let plan = &self.runner.on_its_build(plan)?;
        let earlier = &self.runner.earlier;
        let mut facts = vec![reproducer.rate()];
        facts.extend(baseline.map(|baseline| format!("baseline: {}", baseline.sentence())));
        let builds = Build::all_of(&plan.config, &self.case.target);
        let of_baseline = baseline.into_iter().flat_map(|baseline| &baseline.builds);
        facts.extend(builds.iter().chain(of_baseline).map(ToString::to_string));
        bug_report::write_about(&run, reproducer.found.as_ref().map(Found::undeclared_identity))?;
        bug_report::note_smallest(run.path(), plan, earlier, &facts)?;
        let command = result.command(Path::new("")).unwrap_or_default();
        run_archive::write(&run, &command, &archive)?;
        folders::copy_pages(run.path(), &archive);

        // A run's report is about its first bug.
        let is_about_bug = |row: &&Record| {
            let first = row.findings.iter().find(|found| !found.known);
            first.is_some_and(|found| self.case.bug.goes_by(found))
        };
        let test = self.case.failed_tests().next().filter(is_about_bug);
        if let Some(row) = test
            && let Some((run, archive)) = self.files_of(row.run.as_deref(), row.archive.as_deref())
            && bug_report::note_smallest(run.path(), plan, earlier, &facts)?.is_some()
        {
            folders::copy_pages(run.path(), &archive);
            run_archive::pack(&run, &archive)?;
        }
        Ok(())
    }

    /// Removes the failed runs that tonight's earlier steps have kept. One that stays is harmless.
    pub fn remove_earlier_runs(&self) {
        let Ok(own_folder) = folders::run(self.night, &self.case.label()) else { return };
        let runs = self.case.steps.iter().filter_map(|step| step.run.as_ref());
        let runs = runs.filter_map(|run| folders::inside(self.night, run));
        for run in runs.filter(|run| run.starts_with(&own_folder) && *run != own_folder) {
            let _ = std::fs::remove_dir_all(run);
        }
    }

    /// Resolves the paths of a run and of its archive, if the run is still there.
    fn files_of(
        &self,
        run: Option<&Path>,
        archive: Option<&str>,
    ) -> Option<(RunDirectory, PathBuf)> {
        let run = folders::inside(self.night, run?).filter(|run| run.is_dir())?;
        Some((RunDirectory::at(run), folders::inside(self.night, archive?)?))
    }

    fn report(&self, reproduction: &Reproduction<'_>, archive: &Path) -> ReproducerReport {
        let plan = reproduction.plan;
        let earlier = &self.runner.earlier;
        let found = reproduction.found();
        let shrunk = (plan.traits().has_schedule && earlier.is_empty()).then(|| Shrunk {
            faults: plan.faults.len(),
            aims: triggers::of_plan(plan),
            is_stressed: !plan.config.target.stress_groups().is_empty(),
            passes_without_faults: reproduction.passes_without_faults,
            lead: found.as_ref().and_then(|found| found.lead.clone()),
        });
        let mut description = plan.describe();
        if !earlier.is_empty() {
            description = format!("{description}, {}", earlier.describe());
        }
        let has_clients = plan.traits().runs_workload();
        ReproducerReport {
            archive: self.below(archive),
            plan: description,
            shows: reproduction.attempt.failures_in_short(),
            faults: plan.faults.len(),
            clients: if has_clients { plan.config.workload.concurrency } else { 1 },
            runs: reproduction.rate,
            seconds: reproduction.took.as_secs_f64(),
            found,
            panic: reproduction.panic_of_tikv(),
            shrunk,
        }
    }

    /// The anomalies in the history of a small plan are symptoms of the wrong data that it shows.
    fn name_failures(&self, all: &[Finding], result: &mut Triaged) {
        let is_wrong_data = self.case.bug.shown.found.severity == Some(Severity::WrongData);
        for finding in findings::bugs(all).filter(|finding| finding.is_new_failure()) {
            let identity = BugId::undeclared(finding);
            result.symptoms.insert(identity.clone());
            let is_anomaly = finding.check == judge::OPERATIONS && finding.kind != Kind::Crash;
            if is_wrong_data && is_anomaly && identity != result.identity {
                result.other_names.insert(identity, finding.name.clone());
            }
        }
    }

    /// Returns a path relative to the night's directory. That of a run is absolute.
    fn below(&self, path: &Path) -> String {
        let absolute = std::path::absolute(self.night).unwrap_or_default();
        let below = path.strip_prefix(self.night).or_else(|_| path.strip_prefix(absolute));
        below.unwrap_or(path).display().to_string()
    }
}
