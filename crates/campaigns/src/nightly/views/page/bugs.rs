//! The bugs of the page, each with its state, its files and its command.

use super::Places;
use crate::nightly::{
    records::{
        bugs::{BugView, State},
        summary::Summary,
    },
    views::{card::Card, markdown},
};
use maud::{Html, html};
use std::path::Path;

/// The files beside an archive, by their extensions.
const FILES: [(&str, &str); 3] = [("html", "explorer"), ("md", "bug report"), ("zip", "archive")];

pub fn all(summary: &Summary, places: &Places<'_>) -> Html {
    let (known, others): (Vec<_>, Vec<_>) = summary.bugs.iter().partition(|it| it.found.known);
    html! {
        h2 { "Bugs" }
        @if others.is_empty() { p { "No recent night has shown a bug that is not known already." } }
        @for bug in others { (card(bug, summary, places)) }
        @if !known.is_empty() {
            details {
                summary { "Known bugs, which do not fail the job: " (known.len()) }
                @for bug in known { (card(bug, summary, places)) }
            }
        }
    }
}

fn card(bug: &BugView, summary: &Summary, places: &Places<'_>) -> Html {
    let own_folder = places.in_commands(&summary.name);
    let card = Card::of(bug, summary, &own_folder);
    let class = match bug.state {
        State::Fixed => "word-valid",
        _ if bug.found.known => "dim",
        State::New | State::Back | State::Ongoing => "word-invalid",
        State::NotSeen => "word-unknown",
        State::Closed => "dim",
    };
    // A new bug fails the job, and a known one does not.
    let state = match bug.state {
        State::New if bug.found.known => markdown::known_state(bug),
        state => state.word(),
    };
    let is_open = bug.is_open() || !bug.found.known && bug.is_news_of(&summary.name);
    let reproducer =
        bug.triage.as_ref().and_then(|it| Some((it, &it.result.reproducer.as_ref()?.archive)));
    // A command is shown only if its archive is there. An earlier night's is still the best.
    let of_reproducer = reproducer.and_then(|(triage, archive)| {
        places.link(&triage.night, archive)?;
        triage.result.command(&places.in_commands(&triage.night))
    });
    let of_row = card.row.filter(|row| {
        row.replay_flags.is_none()
            || row.archive.iter().any(|it| places.link(&summary.name, it).is_some())
    });
    let command = of_reproducer.or_else(|| Some(of_row?.reproducer(&own_folder)));
    let command = command.or_else(|| bug.command_of_saved_plan(&own_folder));
    html! {
        details.bug open[is_open] {
            summary { span.(class) { (state) } " " b { (bug.found.title) } }
            dl.ending {
                @for line in &card.lines { div { dt { (line.label) } dd { (line.text) } } }
                @if let Some((triage, archive)) = reproducer {
                    div { dt { "reproducer" } dd { (files(places, &triage.night, archive)) } }
                }
                @if let Some(evidence) = &bug.evidence {
                    div { dt { "example" } dd { (files(places, &evidence.night, &evidence.archive)) } }
                }
                @if let Some(command) = command.filter(|command| !command.is_empty()) {
                    div { dt { "repeat" } dd { code { (command) } " " span.dim { (places.where_to_run()) } } }
                }
                @if let Some(command) = &card.related {
                    div { dt { "related" } dd { "A few requests also fail, perhaps for another reason: " code { (command) } } }
                }
            }
        }
    }
}

fn files(places: &Places<'_>, night: &str, archive: &str) -> Html {
    let link =
        |extension| places.link(night, Path::new(archive).with_extension(extension).to_str()?);
    html! {
        @for (extension, name) in FILES { @if let Some(href) = link(extension) { a href=(href) { (name) } " " } }
        @if !places.reaches(night) {
            span.dim { "It is in the results of the nightly run " (night) "." }
        } @else if link("zip").is_none() {
            span.dim { "The archive is gone." }
        }
    }
}
