//! [`Report`]: where and how a verdict is written and printed.

use crate::Checks;
use judge::{JudgeError, RunVerdict, Verdict};
use report::{Output, ReportError, html::Gathered};
use run_directory::RunDirectory;

/// The report of one run.
#[derive(Debug)]
pub struct Report {
    /// The run's directory, which the caller may have moved since the recording.
    pub directory: RunDirectory,
    /// The command that repeats the run.
    pub repeat: String,
    /// The form of the summary and of `verdict.json`.
    pub summary: Output,
    /// False to leave out `report.html`, which takes seconds for large logs.
    pub has_page: bool,
}

impl Report {
    /// Returns a report with a page and the usual summary.
    pub fn new(directory: &RunDirectory, repeat: String) -> Self {
        Self { directory: directory.clone(), repeat, summary: Output::default(), has_page: true }
    }

    /// Writes the verdict's files and prints the summary. Fails if there is no verdict, or if the
    /// run is valid but has `troubles`: servers that exited after the history ended, or faults that
    /// could not be healed.
    pub fn publish(
        &self,
        checked: Result<Verdict, JudgeError>,
        troubles: &[String],
    ) -> Result<Verdict, ReportError> {
        self.publish_with(checked, troubles, Gathered::default())
    }

    /// Like [`Self::publish`], with what the checks have gathered for the page.
    pub(crate) fn publish_with(
        &self,
        checked: Result<Verdict, JudgeError>,
        troubles: &[String],
        gathered: Gathered,
    ) -> Result<Verdict, ReportError> {
        let Self { directory, repeat, summary, has_page } = self;
        let page = has_page.then_some(gathered);
        report::conclude(directory, checked, troubles, repeat, *summary, page)
    }
}

/// Reports a run that was checked [without the servers' logs](Checks::HistoryOnly) and has turned
/// out to matter. It is checked again with them.
pub fn report_later(
    directory: &RunDirectory,
    troubles: &[String],
    repeat: String,
) -> Result<RunVerdict, ReportError> {
    let mut gathered = Gathered::default();
    let checked = Checks::default().run(directory, &mut gathered);
    let verdict = Report::new(directory, repeat).publish_with(checked, troubles, gathered)?;
    Ok(verdict.result())
}
