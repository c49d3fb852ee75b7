//! The results of a nightly run on disk: its journal, and the files that show it.
//!
//! The files are rewritten after each change of the journal, and say that the nightly run was
//! interrupted until it is over. So whenever the process is killed, they have all that it had found.

use crate::{CampaignError, ExitCodes, ledger::{Record, Skipped}, nightly::{settings::matrix::Matrix, shown, triage::{Triaged, remove_unused_searches}, views::{annotations, junit, markdown, page, table}}};
use run_directory::write_whole;
use std::path::{Path, PathBuf};
use super::{bugs::{BugStore, BugView, Card, Observation, State}, failing_plans::FailingPlans, folders, journal::NightJournal, nights::{Stored, disk_limit, earlier::{PastNight, name_of}}, self_tests::{believed, trusted}, summary::{self, Summary}};

/// All that a summary is made from.
#[derive(Debug)]
pub struct Results {
    pub folder: PathBuf,
    pub journal: NightJournal,
    pub matrix: Matrix,
    /// The steps that did not run, apart from the matrix's impossible ones.
    pub skipped: Vec<Skipped>,
    /// The earlier nightly runs, oldest first.
    pub past: Vec<PastNight>,
    /// The records, which have counted every step that has ended.
    pub store: BugStore,
    /// Sentences for the summary that no row has.
    pub notes: Vec<String>,
    /// The sentence about too many jobs for this machine, for a result that is unknown.
    pub crowding: Option<String>,
    pub codes: ExitCodes,
}

impl Results {
    pub fn new(folder: PathBuf, journal: NightJournal, stored: Stored, codes: ExitCodes) -> Self {
        let Stored { mut past, store, notes } = stored;
        past.retain(|night| night.name < name_of(&folder));
        let (matrix, skipped, crowding) = Default::default();
        Self { folder, journal, matrix, skipped, past, store, notes, crowding, codes }
    }

    /// Records that a step begins.
    pub fn begun(&mut self, row: &Record) -> Result<(), CampaignError> {
        if row.kind.is_run() {
            self.journal.so_far(row.clone())?;
        }
        self.journal.begun(&row.label)?;
        self.write().map(drop)
    }

    /// Records the failure of a run whose row is not final yet.
    pub fn found(&mut self, row: &Record) -> Result<(), CampaignError> {
        self.journal.so_far(row.clone())?;
        self.write().map(drop)
    }

    /// Records the result of a step, and returns it as it counts.
    pub fn ended(&mut self, row: Record) -> Result<Record, CampaignError> {
        let mut row = believed(row, trusted(&self.journal.rows));
        if row.saved.is_none() {
            row.saved = self.save_plan_of_declared_bug(&row)?;
        }
        self.journal.ended(row.clone())?;
        self.count_bugs()?;
        self.write().map(|_| row)
    }

    /// A declared bug may show in many runs of every night, so only one of their plans is saved.
    fn save_plan_of_declared_bug(&self, row: &Record) -> Result<Option<String>, CampaignError> {
        let mut declared = row.findings.iter().filter(|found| found.is_declared());
        if declared.all(|found| self.store.bugs.have_plan_for(found)) {
            return Ok(None);
        }
        let run = row.run.as_ref().and_then(|run| folders::inside(&self.folder, run));
        let plan = run.map(|run| run.join("plan.json")).filter(|plan| plan.is_file());
        let failing = FailingPlans::of(self.folder.parent().unwrap_or(&self.folder));
        plan.map(|plan| failing.keep(&plan, &row.plan_name(), row.outcome)).transpose()
    }

    /// Records the result of a bug's triage, and returns it with what follows for the bug.
    pub fn triaged(&mut self, mut result: Triaged) -> Result<Triaged, CampaignError> {
        let observation =
            Observation::of_triage(&self.journal.header, &result, &name_of(&self.folder));
        if let Some(bug) = self.store.bugs.0.get(&result.key) {
            let next = bug.clone().next(&observation);
            result.is_another_bug = next.is_mistaken_for(&result, &observation.origin);
            result.fixed = next.fixed().is_some();
        }
        self.journal.note_triaged(result.clone())?;
        self.count_bugs()?;
        self.write().map(|_| result)
    }

    /// Brings the records up to date with the journal. A merge has counted its shards instead.
    pub fn count_bugs(&mut self) -> Result<(), CampaignError> {
        if !self.journal.header.merged {
            self.store.count(self.journal.observations(&self.journal.rows, &name_of(&self.folder)));
        }
        self.store.save()
    }

    /// Writes the files.
    pub fn write(&self) -> Result<Summary, CampaignError> {
        let summary = Summary::of(self);
        write_whole(&self.folder.join(summary::FILE), &summary.to_json()?)?;
        write_whole(&self.folder.join("summary.md"), markdown::text(&summary).as_bytes())?;
        write_whole(&self.folder.join("junit.xml"), junit::xml(&summary)?.as_bytes())?;
        let html = page::html(&summary, &self.past, &self.folder, page::Reader::OfArtifact);
        write_whole(&self.folder.join(page::FILE), html.as_bytes())?;
        Ok(summary)
    }

    /// Removes what the folder no longer needs, and the files of old nights that exceed a limit.
    pub fn clean_up(&mut self, bytes_max: Option<u64>) {
        let Some(nights) = self.folder.parent() else { return };
        let bugs = &self.store.bugs;
        remove_unused_searches(bugs, nights);
        self.notes.extend(
            bytes_max.and_then(|max| disk_limit::enforce(nights, Some(&self.folder), bugs, max)),
        );
    }

    /// Writes a file for each bug that showed or is fixed, from which a workflow keeps its issue up to date.
    fn write_issues(&self, summary: &Summary) -> Result<(), CampaignError> {
        // Those of an interrupted try may no longer be true.
        folders::remove_issues(&self.folder);
        // A fix is written again, in case the workflow has missed the night that proved it.
        let is_own = |bug: &&BugView| !bug.found.known || bug.found.is_declared();
        for bug in summary.bugs.iter().filter(is_own).filter(|bug| bug.state != State::NotSeen) {
            let card = Card::of(bug, summary, Path::new(""));
            let file = folders::issue(&self.folder, &bug.key)?;
            write_whole(&file, markdown::issue(&card, summary).as_bytes())?;
        }
        Ok(())
    }

    /// Writes the files, and prints the table.
    pub fn publish(&self, annotate: bool) -> Result<Summary, CampaignError> {
        let (summary, night) = (self.write()?, shown(&self.folder));
        self.write_issues(&summary)?;
        for line in table::lines(&summary, Path::new(&night), report::Form::of_stdout()) {
            text::prepared(&line);
        }
        if annotate {
            annotations::lines(&summary).iter().for_each(text::annotation);
        }
        text::result(format_args!("nightly run: {night}"));
        Ok(summary)
    }
}
