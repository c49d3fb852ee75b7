//! Released functions that take a judgement without its details. The tester no longer calls them.

use crate::{Form, Output, ReportError, RunContext, conclude_with, ending_with, html, print_with};
use judge::{Assessment, Details, JudgeError, Judgement, RunVerdict};
use run_directory::RunDirectory;
use std::path::PathBuf;

/// Prints the ending to stdout, after everything else if that is wanted.
#[deprecated(note = "use `print_with`")]
pub fn print(judgement: &Judgement, around: &RunContext, output: Output) {
    print_with(judgement, &Details::default(), around, output);
}

/// Returns the ending in lines.
#[deprecated(note = "use `ending_with`")]
pub fn ending(judgement: &Judgement, around: &RunContext, form: Form) -> Vec<String> {
    ending_with(judgement, &Details::default(), around, form)
}

/// Returns the reason behind a verdict, as the ending's first line has it.
#[deprecated(note = "use `headline_with`")]
pub fn headline(judgement: &Judgement) -> String {
    crate::headline_with(judgement, &Details::default().of(judgement))
}

/// Returns the reason behind a verdict in a few words.
#[deprecated(note = "use `in_short_with`")]
pub fn in_short(judgement: &Judgement) -> String {
    crate::in_short_with(judgement, &Details::default().of(judgement))
}

/// The verdict in words, and its reasons.
#[deprecated(note = "use `verdict_with`")]
pub fn verdict(judgement: &Judgement) -> Vec<String> {
    crate::verdict_with(judgement, &Details::default().of(judgement))
}

/// Prints and writes what a run was judged to be, and returns the verdict.
#[deprecated(note = "use `conclude_with`")]
pub fn conclude(
    run: &RunDirectory,
    judged: Result<Judgement, JudgeError>,
    troubles: &[String],
    repeat: &str,
    output: Output,
) -> Result<RunVerdict, ReportError> {
    conclude_with(run, judged.map(Assessment::from), troubles, repeat, output)
}

/// Writes the page of a run.
#[deprecated(note = "use `html::write_report`")]
pub fn write(
    run: &RunDirectory,
    judged: Result<&Judgement, &JudgeError>,
) -> Result<PathBuf, ReportError> {
    let stored = Assessment::read(run).map(|it| it.details).unwrap_or_default();
    let details = judged.ok().map(|it| stored.of(it).into_owned()).unwrap_or_default();
    html::write_page(run, judged.map(|it| (it, &details)))
}

/// Returns the run's verdict, or judges the history if there is no verdict yet.
#[deprecated(note = "use `html::assessed`")]
pub fn judged(run: &RunDirectory) -> Result<Judgement, JudgeError> {
    html::assessed(run).map(|it| it.judgement)
}
