//! Writes `index.html`: a nightly run, and its bugs, for a person with a browser.
//!
//! In: a [`Summary`], the nights before it, and which of their files still exist. Out: one page.
//! Its links are relative, so they work in a copy of the folder of nights. In a CI artifact, which has
//! only a part of one night, `night.js` turns off those that would be dead.

mod bugs;
mod grid;
mod places;
#[cfg(test)]
mod tests;
mod trends;

use crate::{
    CampaignError,
    ledger::{Record, RunOutcome},
    nightly::{
        migrate,
        records::{
            folders::{JOURNAL, name_of},
            nights::{
                newest_first,
                past::{PastNight, RECENT_NIGHTS},
            },
            summary::{self, Summary, probes::joined},
            trust,
        },
    },
};
use maud::{Html, html};
pub use places::{FILE, Reader};
use places::{Places, linked};
use report::{
    html::link::escaped,
    pages::{Page, THEME_ONLY, parts},
};
use run_directory::{latest, write_whole};
use std::path::{Path, PathBuf};

/// Returns the page of the night in `folder`. `past` has the nights before it.
pub fn html(summary: &Summary, past: &[PastNight], folder: &Path, reader: Reader<'_>) -> String {
    // The bugs name their night as it was called then.
    let own =
        PastNight { name: summary.name.clone(), ..PastNight::of_summary(summary.clone(), folder) };
    let earlier = past.iter().filter(|night| night.began < own.began);
    let nights: Vec<&PastNight> = earlier.chain([&own]).collect();
    let nights = &nights[nights.len().saturating_sub(RECENT_NIGHTS)..];
    let places = &Places { name: &summary.name, folder, reader };
    let title = format!("Nightly run of {}", summary.began);
    let body = html! {
        main {
            (parts::header(&title, &navigation(summary, nights, places)))
            p.dim id="moved" hidden {
                "This page is outside its folder of nights, so it has no links to other nights or to run directories."
            }
            (verdict(summary, places))
            (bugs::Cards::of(summary, nights, places).all())
            (warnings(summary, places))
            (grid::tests_by_nights(nights, places))
            (trends::all(nights))
            (probes(summary))
            (grid::untested(summary, nights))
        }
    };
    let written_in = matches!(reader, Reader::OfFolder).then(|| name_of(folder));
    let data = serde_json::json!(written_in).to_string();
    let script = [THEME_ONLY, include_str!("night.js")].join("\n");
    Page { title: &title, body: &body, draws: false, script: &script, data: Some(&data) }.html()
}

fn navigation(summary: &Summary, nights: &[&PastNight], places: &Places<'_>) -> Html {
    let own = name_of(places.folder);
    let names = places.folder.parent().into_iter().flat_map(newest_first).map(|it| name_of(&it));
    let next = names.take_while(|name| *name > own).last();
    let runs = match places.reader {
        Reader::Served { has_others: true, .. } => {
            Some(format!("/runs/?q={}", escaped(own.as_bytes())))
        }
        Reader::Served { .. } => Some("/runs/".into()),
        _ => None,
    };
    let links = [
        ("Previous night", nights.iter().rev().nth(1).and_then(|night| places.page(&night.name))),
        ("Next night", next.and_then(|name| places.page(&name))),
        ("Browse and compare its runs", runs),
        ("summary.md", places.link(places.name, "summary.md")),
    ];
    html! {
        "Seed " (summary.seed)
        @for (text, href) in links { @if href.is_some() { " · " (linked(text, href)) } }
    }
}

fn verdict(summary: &Summary, places: &Places<'_>) -> Html {
    let (class, word) = match summary.outcome {
        RunOutcome::Valid | RunOutcome::Known => ("valid", "Passed"),
        RunOutcome::Invalid => ("invalid", "Failed"),
        RunOutcome::Crash => ("invalid", "Error"),
        RunOutcome::Unknown => ("unknown", "Unknown"),
    };
    let so_far =
        if summary.over.is_none() { " so far (it is running, or was interrupted)" } else { "" };
    let undecided = summary.undecided().filter(|it| !it.is_tolerated());
    html! {
        section.verdict.(class) aria-label="Verdict" {
            strong { (word) (so_far) ": " (summary.answer()) }
            p { (summary.counts()) "." }
            ul {
                @for build in &summary.builds { li { (build) } }
                @if summary.is_embedded() { li { "The target is " (summary.embedded_cluster()) "." } }
                @for row in undecided.take(5) { li { (places.run(&summary.settings.short_label(row), row, None)) ": " (row.reason()) } }
                @if let Some(sentence) = trust::distrust(&summary.rows) { li { (sentence) } }
                @for note in &summary.notes { li { (note) } }
            }
        }
    }
}

fn warnings(summary: &Summary, places: &Places<'_>) -> Html {
    let all = summary.warnings(Path::new("")).0;
    let run = |place: &String| {
        let is_there = |row: &&Record| row.label == *place || row.archive.as_ref() == Some(place);
        let row = summary.rows.iter().find(is_there)?;
        Some(places.run(&summary.settings.short_label(row), row, None))
    };
    html! { @if !all.is_empty() { section {
        h2 { "Warnings" }
        ul { @for warned in &all { li {
            (warned.first) ", in " (text::words::counted(warned.runs, "run")) ", first "
            @if let Some(run) = run(&warned.place) { (run) }
            @if !warned.first.advice.is_empty() { p.dim { (warned.first.advice) } }
        } } }
    } } }
}

fn probes(summary: &Summary) -> Html {
    html! { @for coverage in &summary.probes { section {
        h2 { "Probes of " (coverage.target) }
        p { (summary.build_of(&coverage.target)) " " (coverage.counts()) "." }
        ul { @for (title, names) in coverage.lists() { li { (title) ": " (joined(names)) } } }
    } } }
}

/// Returns the nightly run that a path names: itself, or the latest one in it that has a summary.
pub fn night_at(path: &Path) -> Option<PathBuf> {
    let is_night = |it: &PathBuf| it.join(summary::FILE).is_file() && it.join(JOURNAL).is_file();
    let latest = || {
        let target = std::fs::canonicalize(latest::follow(&path.join("latest"))).ok()?;
        Some(path.join(target.file_name()?)).filter(is_night)
    };
    let own = Some(latest::follow(path)).filter(is_night);
    own.or_else(latest).or_else(|| newest_first(path).find(is_night))
}

/// Returns true for a night that was downloaded without the others. Only its stored page has them.
pub fn is_artifact(night: &Path) -> bool {
    let Ok(night) = std::fs::canonicalize(night) else { return false };
    let is_alone = night.parent().into_iter().flat_map(newest_first).all(|other| other == night);
    let had_others = || Summary::read(&night).is_none_or(|summary| summary.trend.len() > 1);
    is_alone && night.join(FILE).is_file() && had_others()
}

/// Returns the page of a stored nightly run for a server of the folder `root`, with the nights beside
/// it as they are now.
pub fn served_page(night: &Path, root: &Path) -> Result<String, CampaignError> {
    redrawn(night, Reader::Served { path: night, has_others: night != root })
}

fn redrawn(night: &Path, reader: Reader<'_>) -> Result<String, CampaignError> {
    let unreadable = |error| CampaignError::Unreadable(night.into(), error);
    let folder = std::fs::canonicalize(night).map_err(unreadable)?;
    let mut summary = Summary::read(&folder).ok_or_else(|| {
        CampaignError::Malformed(format!("{} is damaged", night.join(summary::FILE).display()))
    })?;
    let nights = folder.parent().unwrap_or(&folder);
    let (past, damaged) = PastNight::recent(nights, Some(&name_of(&folder)));
    migrate::list_bugs(&mut summary, &folder, &past);
    let new: Vec<_> = damaged.into_iter().filter(|it| !summary.notes.contains(it)).collect();
    summary.notes.extend(new);
    Ok(html(&summary, &past, &folder, reader))
}

/// Writes the page of a stored nightly run again, unless it would lose the earlier nights, and returns its path.
pub fn write_page(night: &Path) -> Result<PathBuf, CampaignError> {
    // The stored page has them too, and the night's files stay as they are.
    if migrate::has_old_secrets(night) {
        let file = Path::new(".").join(format!("{}.html", name_of(night)));
        let page = redrawn(night, Reader::Elsewhere(night))?;
        run_directory::OutputKind::Report.write(&file, page.as_bytes(), &[])?;
        return Ok(file);
    }
    let file = night.join(FILE);
    if !is_artifact(night) {
        write_whole(&file, redrawn(night, Reader::OfFolder)?.as_bytes())?;
    }
    Ok(file)
}
