//! Writes `index.html`: a nightly run, and the lives of its bugs, for a person with a browser.
//!
//! In: a [`Summary`], the nights before it, and which of their files still exist. Out: one page
//! without scripts of its own. Its links are relative, so they work in a downloaded artifact.

mod bugs;
mod grid;
#[cfg(test)]
mod tests;
mod trends;

use super::{
    earlier::PastNight,
    nights::{JOURNAL, all_in},
    outcome::RunOutcome,
    self_tests,
    summary::{self, Summary},
};
use crate::CampaignError;
use maud::{Markup, html};
use report::pages::{Page, THEME_ONLY, parts};
use run_directory::{latest, write_whole};
use std::path::{Path, PathBuf};
use text::words::counted;

/// The file's name.
pub const FILE: &str = "index.html";

/// Returns the page. `nights` ends with the summary's own, whose files are in `folder`.
pub fn html(summary: &Summary, nights: &[&PastNight], folder: &Path) -> String {
    let title = format!("Nightly run of {}", summary.began);
    let earlier = nights.len().saturating_sub(1);
    let below = html! { "Seed " (summary.seed) @if earlier > 0 { ", after " (counted(earlier, "earlier night")) } };
    let body = html! {
        main {
            (parts::header(&title, &below))
            (verdict(summary))
            (bugs::all(summary, folder))
            (grid::tests_by_nights(nights))
            (trends::all(nights))
            (grid::untested(summary, nights))
        }
    };
    Page { title: &title, body: &body, draws: false, script: THEME_ONLY, data: None }.html()
}

fn verdict(summary: &Summary) -> Markup {
    let (class, word) = match summary.outcome {
        RunOutcome::Valid | RunOutcome::Known => ("valid", "Passed"),
        RunOutcome::Invalid => ("invalid", "Failed"),
        RunOutcome::Crash => ("invalid", "Error"),
        RunOutcome::Unknown => ("unknown", "Unknown"),
    };
    let so_far = if summary.over.is_none() { " so far (it has not ended)" } else { "" };
    let undecided = summary.undecided().filter(|it| !it.is_tolerated());
    html! {
        section.verdict.(class) aria-label="Verdict" {
            strong { (word) (so_far) ": " (summary.answer()) }
            p { (summary.counts()) "." }
            ul {
                @for build in &summary.builds { li { (build) } }
                @if summary.is_embedded() { li { "The target is the embedded cluster, which is not TiKV." } }
                @for row in undecided.take(5) { li { (summary.settings.short_label(row)) ": " (row.reason()) } }
                @if let Some(sentence) = self_tests::distrust(&summary.rows) { li { (sentence) } }
                @for note in &summary.notes { li { (note) } }
            }
        }
    }
}

/// Returns the nightly run that a path names: itself, or the last one in it that has a summary.
pub fn night_at(path: &Path) -> Option<PathBuf> {
    let is_night = |it: &PathBuf| it.join(summary::FILE).is_file() && it.join(JOURNAL).is_file();
    Some(latest::follow(path)).filter(is_night).or_else(|| all_in(path).into_iter().rfind(is_night))
}

/// Returns the page of a stored nightly run, with the nights beside it as they are now. A
/// downloaded artifact has none, and keeps the page that was written with them.
pub fn page_of(night: &Path) -> Result<String, CampaignError> {
    let unreadable = |error| CampaignError::Unreadable(night.into(), error);
    let folder = std::fs::canonicalize(night).map_err(unreadable)?;
    let mut summary = Summary::read(&folder).ok_or_else(|| {
        CampaignError::Malformed(format!("{} is damaged", night.join(summary::FILE).display()))
    })?;
    let mut before = folder.parent().map(all_in).unwrap_or_default();
    before.retain(|it| *it != folder);
    let (mut past, damaged) = PastNight::all_or_damaged(&before);
    past.retain(|it| it.began < summary.began);
    let own = summary.as_past(&folder);
    let nights: Vec<_> = past.iter().chain([&own]).collect();
    if summary.bugs.is_empty() {
        summary.bugs = super::bugs::of(nights.iter().copied());
    }
    summary.name.clone_from(&own.name);
    let new: Vec<_> = damaged.into_iter().filter(|it| !summary.notes.contains(it)).collect();
    summary.notes.extend(new);
    Ok(html(&summary, &nights, &folder))
}

/// Writes that page, unless it would lose the earlier nights, and returns its path.
pub fn write_page(night: &Path) -> Result<PathBuf, CampaignError> {
    let file = night.join(FILE);
    // The stored page has them too, and the night's files stay as they are.
    if super::has_old_secrets(night) {
        let file = Path::new(".").join(format!("{}.html", super::earlier::name_of(night)));
        run_directory::OutputKind::Report.write(&file, page_of(night)?.as_bytes(), &[])?;
        return Ok(file);
    }
    let is_alone = || {
        let folder = std::fs::canonicalize(night).ok();
        folder.is_some_and(|it| !it.with_file_name("lock").exists())
    };
    if !(file.is_file() && is_alone()) {
        write_whole(&file, page_of(night)?.as_bytes())?;
    }
    Ok(file)
}
