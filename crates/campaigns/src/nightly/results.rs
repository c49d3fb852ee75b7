//! The results of a nightly run on disk: its journal, and the files that show it.
//!
//! The files are rewritten after each change of the journal, and say that the nightly run was
//! interrupted until it is over. So whenever the process is killed, they have all that it had found.

use super::{
    annotations, disk_limit,
    earlier::PastNight,
    folders,
    journal::NightJournal,
    junit, markdown,
    matrix::Matrix,
    outcome::NightRow,
    page,
    self_tests::{believed, trusted},
    shown,
    summary::{self, Summary},
    table,
    triage::Triaged,
};
use crate::{CampaignError, ExitCodes, ledger::Skipped};
use run_directory::write_whole;
use std::path::{Path, PathBuf};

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
    /// Sentences for the summary that no row has.
    pub notes: Vec<String>,
    /// The sentence about too many jobs for this machine, for a result that is unknown.
    pub crowding: Option<String>,
    pub codes: ExitCodes,
}

impl Results {
    pub fn new(folder: PathBuf, journal: NightJournal, codes: ExitCodes) -> Self {
        let (matrix, skipped, past, notes, crowding) = Default::default();
        Self { folder, journal, matrix, skipped, past, notes, crowding, codes }
    }

    /// Records that a step begins.
    pub fn begun(&mut self, row: &NightRow) -> Result<(), CampaignError> {
        if row.kind.is_run() {
            self.journal.so_far(row.clone())?;
        }
        self.journal.begun(&row.label)?;
        self.write().map(drop)
    }

    /// Records the failure of a run whose row is not final yet.
    pub fn found(&mut self, row: &NightRow) -> Result<(), CampaignError> {
        self.journal.so_far(row.clone())?;
        self.write().map(drop)
    }

    /// Records the result of a step, and returns it as it counts.
    pub fn ended(&mut self, row: NightRow) -> Result<NightRow, CampaignError> {
        let row = believed(row, trusted(&self.journal.rows));
        self.journal.ended(row.clone())?;
        self.write().map(|_| row)
    }

    /// Records the result of a bug's triage.
    pub fn triaged(&mut self, result: Triaged) -> Result<(), CampaignError> {
        self.journal.note_triaged(result)?;
        self.write().map(drop)
    }

    /// Writes the files.
    pub fn write(&self) -> Result<Summary, CampaignError> {
        let summary = Summary::of(self);
        write_whole(&self.folder.join(summary::FILE), &summary.to_json()?)?;
        write_whole(&self.folder.join("summary.md"), markdown::text(&summary).as_bytes())?;
        write_whole(&self.folder.join("junit.xml"), junit::xml(&summary)?.as_bytes())?;
        let tonight = summary.as_past(&self.folder);
        let past = self.past.iter().filter(|it| it.began < tonight.began);
        let html = page::html(&summary, &past.chain([&tonight]).collect::<Vec<_>>(), &self.folder);
        write_whole(&self.folder.join(page::FILE), html.as_bytes())?;
        Ok(summary)
    }

    /// Removes the files of old nights that exceed a limit.
    pub fn limit_disk(&mut self, bytes_max: u64) {
        self.notes.extend(disk_limit::enforce(&self.folder, &Summary::of(self).bugs, bytes_max));
    }

    /// Writes a file for each bug that has news, from which a workflow keeps its issue up to date.
    fn write_issues(&self, summary: &Summary) -> Result<(), CampaignError> {
        // Those of an interrupted try may no longer be true.
        folders::remove_issues(&self.folder);
        for card in summary.cards(Path::new("")) {
            let file = folders::issue(&self.folder, &card.life.key)?;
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
