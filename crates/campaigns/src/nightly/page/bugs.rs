//! The bugs of the page, each with its state, its files and its command.

use crate::nightly::{
    bugs::{Card, Life, State},
    folders,
    summary::Summary,
};
use maud::{Markup, html};
use std::path::{Path, PathBuf};

/// The files beside an archive, by their extensions.
const FILES: [(&str, &str); 3] = [("html", "explorer"), ("md", "bug report"), ("zip", "archive")];

pub fn all(summary: &Summary, folder: &Path) -> Markup {
    let (known, others): (Vec<&Life>, Vec<_>) = summary.bugs.iter().partition(|it| it.found.known);
    html! {
        h2 { "Bugs" }
        @if others.is_empty() { p { "No stored night has shown a bug that is not known already." } }
        @for life in others { (card(life, summary, folder)) }
        @if !known.is_empty() {
            details {
                summary { "Known bugs, which do not fail the job: " (known.len()) }
                @for life in known { (card(life, summary, folder)) }
            }
        }
    }
}

fn card(life: &Life, summary: &Summary, folder: &Path) -> Markup {
    let card = Card::of(life, summary, Path::new(""));
    let class = match life.state {
        _ if life.found.known => "dim",
        State::New | State::Back | State::Ongoing => "word-invalid",
        State::NotSeen => "word-unknown",
        State::Fixed => "word-valid",
    };
    let is_open = !life.found.known && life.is_news_of(&summary.name);
    // An earlier night's reproducer is still the best that there is.
    let earlier = life.triage.as_ref().filter(|_| card.command.is_none());
    let place = |night: &str| place(night, summary, folder);
    let earlier_command = earlier.and_then(|it| {
        let at = place(&it.night)?;
        folders::inside(&at.folder, &it.result.reproducer.as_ref()?.archive)
            .filter(|it| it.is_file())?;
        it.result.command(Path::new(&at.link))
    });
    let of_reproducer = life.triage.iter().filter_map(|it| {
        Some((
            "reproducer",
            files(place(&it.night).as_ref(), &it.result.reproducer.as_ref()?.archive),
        ))
    });
    let of_run =
        life.evidence.iter().map(|it| ("last run", files(place(&it.night).as_ref(), &it.archive)));
    html! {
        details.bug open[is_open] {
            summary { span.(class) { (life.state.word()) } " " b { (life.found.title) } }
            dl.ending {
                @for line in &card.lines { div { dt { (line.label) } dd { (line.text) } } }
                @for line in earlier.iter().flat_map(|it| it.result.measured()) {
                    div { dt { (line.label) } dd { (line.text) } }
                }
                @for (label, links) in of_reproducer.chain(of_run) { div { dt { (label) } dd { (links) } } }
                @if let Some(command) = card.command.as_ref().or(earlier_command.as_ref()) {
                    div { dt { "repeat" } dd { code { (command) } } }
                }
                @if let Some(command) = &card.related {
                    div { dt { "related" } dd { "A few requests also fail, perhaps for another reason: " code { (command) } } }
                }
            }
        }
    }
}

/// A night's directory, and the way there from the page.
struct Place {
    folder: PathBuf,
    link: String,
}

/// Finds a night by a name from a file, which must not lead elsewhere.
fn place(night: &str, summary: &Summary, own: &Path) -> Option<Place> {
    if night == summary.name {
        return Some(Place { folder: own.to_owned(), link: String::new() });
    }
    let folder = folders::inside(own.parent()?, night).filter(|_| is_plain(night))?;
    Some(Place { folder, link: format!("../{night}/") })
}

fn is_plain(path: &str) -> bool {
    !path.is_empty() && path.chars().all(|it| it.is_ascii_alphanumeric() || "-_.+=@/".contains(it))
}

fn files(place: Option<&Place>, archive: &str) -> Markup {
    let link = |extension: &str| {
        let file = Path::new(archive).with_extension(extension).display().to_string();
        let place = place.filter(|_| is_plain(&file))?;
        folders::inside(&place.folder, &file).filter(|it| it.is_file())?;
        Some(format!("{}{file}", place.link))
    };
    let links: Vec<_> = FILES.iter().filter_map(|(it, name)| Some((link(it)?, name))).collect();
    let is_earlier = place.is_some_and(|it| !it.link.is_empty());
    html! {
        @for (href, name) in &links { a href=(href) { (name) } " " }
        @if link("zip").is_none() {
            span.dim { "The archive is gone." }
        } @else if is_earlier {
            span.dim { "(of an earlier night, and so not in this one's artifact)" }
        }
    }
}
