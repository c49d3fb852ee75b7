//! Writes all views of a nightly run into its folder, and prints its result.
//!
//! Until the nightly run is over, the files report that it was interrupted.

use super::{annotations, issue, junit, markdown, page, table};
use crate::{
    CampaignError,
    nightly::records::{
        bugs::{BugView, State},
        folders,
        results::Results,
        summarize,
        summary::{self, Summary},
    },
};
use run_directory::write_whole;
use std::path::Path;

/// Writes the summaries, the JUnit file and the page.
pub fn write(results: &Results) -> Result<Summary, CampaignError> {
    let summary = summarize::summary(results);
    write_views(&summary, results)?;
    Ok(summary)
}

fn write_views(
    summary: &Summary,
    Results { folder, past, .. }: &Results,
) -> Result<(), CampaignError> {
    write_whole(&folder.join(summary::FILE), &summary.to_json()?)?;
    write_whole(&folder.join("summary.md"), markdown::text(summary).as_bytes())?;
    write_whole(&folder.join("junit.xml"), junit::xml(summary)?.as_bytes())?;
    let html = page::html(summary, past, folder, page::Reader::OfFolder);
    Ok(write_whole(&folder.join(page::FILE), html.as_bytes())?)
}

/// Writes the files of `write` and the text for each bug's issue, and prints the table of results.
/// `annotate` also prints GitHub Actions annotations.
pub fn publish(results: &Results, annotate: bool) -> Result<Summary, CampaignError> {
    let summary = summarize::summary(results);
    // The page links to the issues, but an error in them must not cost the summaries.
    let issues = write_issues(&summary, &results.folder);
    write_views(&summary, results)?;
    issues?;
    let night = folders::shown(&results.folder);
    for line in table::lines(&summary, Path::new(&night), report::Form::of_stdout()) {
        text::prepared(&line);
    }
    if annotate {
        annotations::lines(&summary).iter().for_each(text::annotation);
    }
    text::result(format_args!("nightly run: {night}"));
    Ok(summary)
}

/// Writes a Markdown file for each bug that showed, or is fixed or closed, from which a CI workflow updates
/// the issue tracker. Bugs in the tester's own registry of known bugs are left out.
fn write_issues(summary: &Summary, night: &Path) -> Result<(), CampaignError> {
    // Files that were written before an interruption may be out of date.
    folders::remove_issues(night);
    let is_in_registry = |bug: &BugView| bug.found.known && !bug.found.is_declared();
    for bug in &summary.bugs {
        // A fixed bug is written again, in case the workflow has missed the night that proved it.
        if is_in_registry(bug) || bug.state == State::NotSeen {
            continue;
        }
        let file = folders::issue(night, &bug.key)?;
        write_whole(&file, issue::text(bug, summary).as_bytes())?;
    }
    Ok(())
}
