//! [`Card`]: the few lines about one bug that the terminal, `summary.md`, the annotations, its issue
//! and the page all show.

use super::{Life, Moment, State};
use crate::nightly::{
    outcome::NightRow,
    summary::Summary,
    triage::{Line, Triaged},
};
use std::path::Path;
use text::words::counted;

/// The number of runs that are named.
const NAMED_MAX: usize = 4;
/// The characters of a sentence about a failure, which fill three lines.
const SENTENCE_MAX: usize = 270;

/// A bug as one nightly run reports it.
#[derive(Debug)]
pub struct Card<'a> {
    pub life: &'a Life,
    pub lines: Vec<Line>,
    /// The best command that shows it from tonight's files, and that of a related episode.
    pub command: Option<String>,
    pub related: Option<String>,
    /// The first run that showed it tonight.
    pub row: Option<&'a NightRow>,
}

impl<'a> Card<'a> {
    /// `night` is the folder of the nightly run, as commands should name it.
    pub fn of(life: &'a Life, summary: &'a Summary, night: &Path) -> Self {
        let groups =
            summary.findings.iter().filter(|it| life.state.has_shown() && life.has(&it.found));
        let mut runs: Vec<&String> = Vec::new();
        for run in groups.flat_map(|it| &it.runs) {
            runs.extend((!runs.contains(&run)).then_some(run));
        }
        let row = runs.first().and_then(|it| summary.row(it));
        let is_own = |it: &String| *it == life.found.identity || life.symptoms.contains_key(it);
        let own = summary.triage.iter().filter(|it| is_own(&it.identity) && !life.found.known);
        // An older bug of the same kind has no part in tonight's triage.
        let own = own.filter(|it| !it.is_another_bug || life.state.has_shown());
        let triaged = own.min_by_key(|it| it.reproducer.is_none());
        let mut card = Self { life, lines: Vec::new(), command: None, related: None, row };
        let found = &life.found;
        card.add("what", shortened(found.what.as_ref().unwrap_or(&found.reason)));
        card.add("why?", found.why.as_deref().map(shortened).unwrap_or_default());
        card.add("also as", life.symptoms.values().cloned().collect::<Vec<_>>().join(", "));
        if life.state.has_shown() {
            let named = runs.iter().take(NAMED_MAX).map(|it| summary.short_label(it));
            let named: Vec<_> = named.chain((runs.len() > NAMED_MAX).then(|| "…".into())).collect();
            card.add(
                "tonight",
                match runs.len() {
                    0 => "no test showed it, but its reproducer still fails".into(),
                    count => format!("in {}: {}", counted(count, "run"), named.join(", ")),
                },
            );
        }
        card.add_history();
        card.lines.extend(triaged.filter(|it| !it.fixed).into_iter().flat_map(Triaged::lines));
        let of_row = || row.map(|it| it.reproducer(night)).filter(|it| !it.is_empty());
        card.command = triaged.and_then(|it| it.command(night)).or_else(of_row);
        card.related = triaged.and_then(|it| it.episode_command(night));
        card
    }

    fn add(&mut self, label: &'static str, text: String) {
        self.lines.extend((!text.is_empty()).then_some(Line { label, text }));
    }

    fn add_history(&mut self) {
        let Life { state, first, last, nights, runs, fixed, .. } = self.life;
        if *state != State::New {
            let times = format!("{} of {}", counted(runs, "run"), counted(nights, "night"));
            self.add("first", format!("{}; in all, {times}", first.words()));
        }
        if !state.has_shown() && last != first {
            self.add("last", last.words());
        }
        if let Some(it) = fixed {
            let runs = counted(it.runs.valid, "run");
            self.add("proof", format!("its reproducer passed {runs} on {}", it.on.words()));
        }
    }
}

impl Moment {
    pub fn words(&self) -> String {
        let on = if self.build.is_empty() { "" } else { ", with " };
        format!("{}{on}{}", self.began, self.build)
    }
}

fn shortened(sentence: &str) -> String {
    match sentence.char_indices().nth(SENTENCE_MAX) {
        Some((end, _)) => format!("{}…", &sentence[..end]),
        None => sentence.to_owned(),
    }
}
