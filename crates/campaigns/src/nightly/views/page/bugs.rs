//! The bugs of the page. Each card leads to the bug's issue, its runs and its other nights.

use super::places::{Places, RunFiles, linked};
use crate::{
    ledger::{Found, Record},
    nightly::{
        records::{
            bugs::{BugView, State},
            folders,
            nights::past::PastNight,
            summary::Summary,
        },
        views::{
            card::{self, Card},
            markdown,
        },
    },
};
use maud::{Html, html};
use report::html::link::escaped;
use std::{
    collections::{BTreeMap, BTreeSet},
    path::Path,
};
use text::words::counted;

/// What the cards of one page draw on, with indexes, because a night can have thousands of bugs.
pub struct Cards<'a> {
    summary: &'a Summary,
    places: &'a Places<'a>,
    keys: BTreeSet<&'a str>,
    /// The earlier nights that showed the bug of each key.
    shown: BTreeMap<&'a str, Vec<&'a PastNight>>,
    /// The archived runs, by their nights and archives.
    archived: BTreeMap<(&'a str, &'a str), &'a Record>,
}

impl<'a> Cards<'a> {
    /// `nights` are the recent ones, with the page's own.
    pub fn of(summary: &'a Summary, nights: &[&'a PastNight], places: &'a Places<'a>) -> Self {
        let mut shown = BTreeMap::<_, Vec<_>>::new();
        let mut archived = BTreeMap::new();
        for &night in nights {
            for row in &night.rows {
                archived
                    .extend(row.archive.as_deref().map(|archive| ((&*night.name, archive), row)));
            }
            let is_earlier = night.name != summary.name;
            for bug in night.bugs.iter().filter(|bug| is_earlier && bug.state.has_shown()) {
                shown.entry(&*bug.key).or_default().push(night);
            }
        }
        let keys = summary.bugs.iter().map(|bug| &*bug.key).collect();
        Self { summary, places, keys, shown, archived }
    }

    pub fn all(&self) -> Html {
        let (known, others): (Vec<_>, Vec<_>) =
            self.summary.bugs.iter().partition(|bug| bug.found.known);
        let shown = known.iter().filter(|bug| bug.state.has_shown()).count();
        html! {
            h2 { "Bugs" }
            @if others.is_empty() { p { "No recent night has shown a bug that is not known already." } }
            @for bug in others { (self.card(bug)) }
            @if !known.is_empty() {
                details {
                    summary {
                        "Known bugs, which do not fail the job: " (shown) " tonight"
                        @if known.len() > shown { ", and " (known.len() - shown) " more on earlier nights" }
                    }
                    @for bug in known { (self.card(bug)) }
                }
            }
        }
    }

    fn card(&self, bug: &BugView) -> Html {
        let Self { summary, places, .. } = self;
        let card = Card::of(bug, summary, &places.in_commands(&summary.name));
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
        let rows = card.lines.iter().map(|line| {
            let content = match line.label {
                card::RUNS if card.row.is_some() => self.runs(bug),
                card::SEE_ALSO if !bug.see_also.is_empty() => self.relatives(bug),
                _ => html! { (line.text) },
            };
            (line.label, content)
        });
        let related = card.related.as_ref().map(|command| {
            html! { "A few requests also fail, perhaps for another reason: " code { (command) } }
        });
        let links = [
            ("nights", self.other_nights(bug)),
            ("issue", self.issue(bug)),
            ("reproducer", self.reproducer(bug)),
            ("example", self.example(bug)),
            ("repeat", self.command(&card)),
            ("related", related),
        ];
        let links = links.into_iter().filter_map(|(label, content)| Some((label, content?)));
        html! {
            details.bug open[is_open] {
                summary { span.(class) { (state) } " " b { (bug.found.title) } " " code.dim { (bug.key) } }
                // A browser unfolds what is around the target of a link, but not the target itself.
                dl.ending id={ "bug-" (bug.key) } {
                    @for (label, content) in rows.chain(links) { div { dt { (label) } dd { (content) } } }
                }
            }
        }
    }

    fn runs(&self, bug: &BugView) -> Html {
        let rows: Vec<_> = bug.last_labels.iter().filter_map(|it| self.summary.row(it)).collect();
        let more = (bug.last_runs as usize).saturating_sub(rows.len());
        html! {
            "in " (counted(bug.last_runs, "run")) ": "
            @for (place, row) in rows.into_iter().enumerate() {
                @if place > 0 { ", " }
                (self.places.run(&self.summary.settings.short_label(row), row, Some(failure_in(row, bug))))
            }
            @if more > 0 { " and " (more) " more" }
        }
    }

    fn relatives(&self, bug: &BugView) -> Html {
        html! { @for (place, other) in bug.see_also.iter().enumerate() {
            @if place > 0 { "; " }
            (linked(&other.key, self.keys.contains(&*other.key).then(|| anchor(&other.key))))
            ", which " (card::relation(other))
        } }
    }

    /// Lists the earlier nights that showed it, the latest first.
    fn other_nights(&self, bug: &BugView) -> Option<Html> {
        let mut nights = BTreeMap::new();
        for key in bug.duplicates.keys().chain([&bug.key]) {
            for night in self.shown.get(&**key).into_iter().flatten() {
                let href = self.places.page(&night.name).map(|page| page + &anchor(key));
                nights.insert(&night.name, linked(&night.began, href));
            }
        }
        let links: Vec<Html> = nights.into_values().rev().collect();
        (!links.is_empty()).then(|| {
            html! { @for (place, link) in links.iter().enumerate() { @if place > 0 { ", " } (link) } }
        })
    }

    /// A night has no text for a bug that it has not seen, nor for one of the track record.
    fn issue(&self, bug: &BugView) -> Option<Html> {
        let file = folders::issue_path(Path::new(""), &bug.key);
        let mut nights = [&self.summary.name, &bug.last.night].into_iter();
        if let Some(href) = nights.find_map(|night| self.places.link(night, &file)) {
            return Some(html! { a href=(href) { (file.display()) } });
        }
        let upstream = findings::known::named(bug.found.identity.as_str())?.upstream?;
        Some(html! { a href=(upstream) { (upstream) } })
    }

    fn reproducer(&self, bug: &BugView) -> Option<Html> {
        let triage = bug.triage.as_ref()?;
        let report = triage.result.reproducer.as_ref()?;
        let directory = triage.result.run.as_deref().map(Path::new);
        let run = RunFiles { archive: Some(&report.archive), directory };
        let steps =
            self.places.link(&triage.night, Path::new(&report.archive).with_extension("md"));
        Some(html! {
            (self.files(&triage.night, run, report.found.as_ref().unwrap_or(&bug.found)))
            @if let Some(href) = steps { " · " a href=(href) { "settings and steps" } }
        })
    }

    fn example(&self, bug: &BugView) -> Option<Html> {
        let evidence = bug.evidence.as_ref()?;
        let archive = Some(&*evidence.archive);
        let row = self.archived.get(&(&*evidence.night, &*evidence.archive)).copied();
        let run = row.map_or(RunFiles { archive, directory: None }, RunFiles::from);
        Some(self.files(&evidence.night, run, row.map_or(&bug.found, |row| failure_in(row, bug))))
    }

    fn files(&self, night: &str, run: RunFiles<'_>, failure: &Found) -> Html {
        let archive = run.archive.and_then(|archive| self.places.link(night, archive));
        html! {
            @if let Some(href) = self.places.report(night, run, Some(failure)) {
                a href=(href) { "explorer" } " · "
            }
            @match archive {
                Some(href) => a href=(href) { "archive" },
                None => span.dim { "The archive is not here." },
            }
            @if night != self.summary.name { span.dim { " (from the nightly run " (night) ")" } }
        }
    }

    /// A command is shown only if its archive is there. An earlier night's reproducer is still the best.
    fn command(&self, Card { bug, row, .. }: &Card<'_>) -> Option<Html> {
        let Self { summary, places, .. } = self;
        let own_folder = places.in_commands(&summary.name);
        let of_reproducer = bug.triage.as_ref().and_then(|triage| {
            places.file(&triage.night, &triage.result.reproducer.as_ref()?.archive)?;
            triage.result.command(&places.in_commands(&triage.night))
        });
        let of_row = row.filter(|row| {
            row.replay_flags.is_none()
                || row.archive.iter().any(|archive| places.file(&summary.name, archive).is_some())
        });
        let command = of_reproducer.or_else(|| Some(of_row?.reproducer(&own_folder)));
        let command = command.or_else(|| bug.command_of_saved_plan(&own_folder))?;
        (!command.is_empty())
            .then(|| html! { code { (command) } " " span.dim { (places.where_to_run()) } })
    }
}

fn anchor(key: &str) -> String {
    format!("#bug-{}", escaped(key.as_bytes()))
}

/// Returns the failure by which a run showed a bug. It may have another symptom than the bug's name.
fn failure_in<'a>(row: &'a Record, bug: &'a BugView) -> &'a Found {
    let fit = |found: &&Found| {
        let has_cause = found.mechanism().is_some() && found.cause() == bug.cause.as_ref();
        (
            has_cause,
            bug.found.has_identity_of(found),
            bug.found.covers == found.covers,
            bug.symptoms.contains_key(&found.identity),
            bug.found.is_like(found),
        )
    };
    row.findings.iter().max_by_key(fit).unwrap_or(&bug.found)
}
