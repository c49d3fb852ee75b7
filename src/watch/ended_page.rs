//! The live page after the run: it shows the phase, then the verdict, and serves the report.
//!
//! In: the page's server, and the run's conclusion. Out: events for the pages that are open. The
//! process waits a little for them to fetch the report, and not at all if there are none.

use crate::{
    failure::Failure,
    watch::live::{End, Live},
};
use judge::{JudgeError, Verdict};
use nemesis::polling::poll_until_blocking;
use run_directory::{RunDirectory, shown_path};
use std::time::Duration;
use tokio::runtime::Runtime;

/// The longest wait for the pages that are open.
const PATIENCE: Duration = Duration::from_secs(5);
/// The interval between two looks at the open pages.
const LOOK_EVERY: Duration = Duration::from_millis(20);

/// The page of a run that is over, or none if the run had no page.
#[derive(Debug, Default)]
pub struct EndedPage(Option<(Runtime, Live)>);

/// The run's conclusion as the page shows it, known before the report is written.
#[derive(Debug)]
pub struct Conclusion {
    verdict: String,
    reason: String,
}

impl Conclusion {
    /// The verdict, or the reason why there is none.
    pub fn of(judged: &Result<Verdict, JudgeError>) -> Self {
        match judged {
            Ok(judgement) => Self {
                verdict: judgement.validity.to_string(),
                reason: report::headline_of(judgement),
            },
            Err(failure) => Self::failed(failure),
        }
    }

    /// The conclusion of a run without a verdict.
    fn failed(failure: &impl ToString) -> Self {
        Self { verdict: String::new(), reason: failure.to_string() }
    }
}

impl EndedPage {
    /// The page of a run, if the run had one.
    pub fn of(page: Option<(Runtime, Live)>) -> Self {
        Self(page)
    }

    /// Shows the phase after the run.
    pub fn phase(&self, text: &str) {
        if let Some((_, live)) = &self.0 {
            live.past().phase(text);
        }
    }

    /// Shows why the run has no verdict, ends the page, and returns the failure.
    pub fn failed(&mut self, failure: Failure, run: &RunDirectory) -> Failure {
        self.end(Conclusion::failed(&failure), run);
        failure
    }

    /// Shows the conclusion, and ends the page once its readers have the report.
    pub fn end(&mut self, conclusion: Conclusion, run: &RunDirectory) {
        let Some((runtime, live)) = self.0.take() else { return };
        let html = run.html();
        let report = html.is_file().then(|| shown_path(&html));
        let file = report.is_some().then_some(html);
        let Conclusion { verdict, reason } = conclusion;
        live.past().ended(End { verdict, reason, report, file });
        // A page closes its connection once it has the report.
        poll_until_blocking(PATIENCE, LOOK_EVERY, || live.past().pages() == 0);
        drop(live);
        runtime.shutdown_background();
    }
}
