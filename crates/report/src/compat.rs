//! Released functions that take a judgement. The tester no longer calls them.

#![expect(deprecated, reason = "the adapters use each other")]

use crate::{Form, Output, ReportError, RunContext, conclude_with, html};
use judge::{Assessment, Details, JudgeError, Judgement, RunVerdict};
use run_directory::RunDirectory;
use std::path::PathBuf;

/// Prints the ending to stdout, after everything else if that is wanted.
#[deprecated(note = "use `print_summary`")]
pub fn print(judgement: &Judgement, around: &RunContext, output: Output) {
    print_with(judgement, &Details::default(), around, output);
}

/// Returns the ending in lines.
#[deprecated(note = "use `summary`")]
pub fn ending(judgement: &Judgement, around: &RunContext, form: Form) -> Vec<String> {
    ending_with(judgement, &Details::default(), around, form)
}

/// Returns the reason behind a verdict, as the ending's first line has it.
#[deprecated(note = "use `headline_of`")]
pub fn headline(judgement: &Judgement) -> String {
    headline_with(judgement, &Details::default())
}

/// Returns the reason behind a verdict in a few words.
#[deprecated(note = "use `in_short_of`")]
pub fn in_short(judgement: &Judgement) -> String {
    in_short_with(judgement, &Details::default())
}

/// The verdict in words, and its reasons.
#[deprecated(note = "use `verdict_lines`")]
pub fn verdict(judgement: &Judgement) -> Vec<String> {
    verdict_with(judgement, &Details::default())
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
    html::write_report(run, judged.map(|it| it.to_assessment(&stored)).as_ref().map_err(|it| *it))
}

/// Returns the run's verdict, or judges the history if there is no verdict yet.
#[deprecated(note = "use `html::assessed`")]
pub fn judged(run: &RunDirectory) -> Result<Judgement, JudgeError> {
    html::assessed(run).map(|it| it.judgement)
}

/// Prints the ending to stdout, after everything else if that is wanted.
#[deprecated(note = "use `print_summary`")]
pub fn print_with(judgement: &Judgement, details: &Details, around: &RunContext, output: Output) {
    crate::print_summary(&judgement.to_assessment(details), around, output);
}

/// Returns the ending in lines.
#[deprecated(note = "use `summary`")]
pub fn ending_with(
    judgement: &Judgement,
    details: &Details,
    around: &RunContext,
    form: Form,
) -> Vec<String> {
    crate::summary(&judgement.to_assessment(details), around, form)
}

/// Returns the reason behind a verdict, as the ending's first line has it.
#[deprecated(note = "use `headline_of`")]
pub fn headline_with(judgement: &Judgement, details: &Details) -> String {
    crate::headline_of(&judgement.to_assessment(details))
}

/// Returns the reason behind a verdict in a few words.
#[deprecated(note = "use `in_short_of`")]
pub fn in_short_with(judgement: &Judgement, details: &Details) -> String {
    crate::in_short_of(&judgement.to_assessment(details))
}

/// The verdict in words, and its reasons.
#[deprecated(note = "use `verdict_lines`")]
pub fn verdict_with(judgement: &Judgement, details: &Details) -> Vec<String> {
    crate::verdict_lines(&judgement.to_assessment(details))
}

/// Returns the flags of `check` that raise the budget of the keys that are unknown.
#[deprecated(note = "use `budget_flags`")]
pub fn larger_budget(judgement: &Judgement, used: &checker::Budget) -> Option<String> {
    crate::budget_flags(&judgement.checked, used)
}
