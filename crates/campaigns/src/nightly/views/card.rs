//! [`Card`]: the few lines about one bug that the terminal, `summary.md`, the annotations and the
//! page all show. What an earlier night has found is marked with its date.

use super::triage_lines::{self, Line};
use crate::{
    ledger::{Record, Step},
    nightly::records::{
        bugs::{BugView, SeeAlso, State},
        failing_plans::label_of,
        summary::Summary,
    },
};
use explain::Cause;
use findings::Kind;
use std::path::Path;
use text::words::counted;

/// The labels of the lines that the page turns into links.
pub const RUNS: &str = "tonight";
pub const SEE_ALSO: &str = "see also";
/// The number of runs that are named.
const NAMED_MAX: usize = 4;
/// The characters of a sentence about a failure, which fill three lines.
const SENTENCE_MAX: usize = 270;

/// A bug as one nightly run reports it.
#[derive(Debug)]
pub struct Card<'a> {
    pub bug: &'a BugView,
    pub lines: Vec<Line>,
    /// The archives of earlier nights, if tonight has not shown it.
    pub files: Vec<String>,
    /// The best command that shows it, and that of a related episode.
    pub command: Option<String>,
    pub related: Option<String>,
    /// The most informative run that showed it tonight.
    pub row: Option<&'a Record>,
}

impl<'a> Card<'a> {
    /// `night` is the folder of the nightly run, as commands should name it.
    pub fn of(bug: &'a BugView, summary: &'a Summary, night: &Path) -> Self {
        let labels = if bug.state.has_shown() { &bug.last_labels[..] } else { &[] };
        let row = labels.first().and_then(|label| summary.row(label));
        let reproduced = bug.triage.as_ref().filter(|triage| triage.night == summary.name);
        let reproduced = reproduced.map(|triage| &triage.result);
        let of_row = row.map(|row| row.reproducer(night)).filter(|command| !command.is_empty());
        let command = reproduced.and_then(|result| result.command(night)).or(of_row);
        let mut card = Self {
            bug,
            lines: Vec::new(),
            files: bug.files(night),
            command: command.or_else(|| bug.command_of_earlier_night(night)),
            related: reproduced.and_then(|result| result.episode_command(night)),
            row,
        };
        card.add_failure();
        if bug.state.has_shown() {
            card.add_runs(summary);
        } else if bug.state == State::NotSeen {
            card.add_skipped_plan(summary);
        }
        card.add_history();
        card.add_reproducer(summary);
        card
    }

    fn add(&mut self, label: &'static str, text: String) {
        self.lines.extend((!text.is_empty()).then_some(Line { label, text }));
    }

    fn add_failure(&mut self) {
        let BugView { found, duplicates, .. } = self.bug;
        let age = if self.row.is_some() { "" } else { "(from an earlier night) " };
        self.add(
            "what",
            format!("{age}{}", shortened(found.what.as_ref().unwrap_or(&found.reason))),
        );
        if self.row.is_some() {
            self.add("why?", found.why.as_deref().map_or_default(shortened));
        }
        self.add_diagnosis();
        self.add("also as", self.bug.other_titles().join(", "));
        self.add("merged", duplicates.keys().cloned().collect::<Vec<_>>().join(", "));
        self.add_links();
    }

    fn add_links(&mut self) {
        let BugView { see_also, beside, .. } = self.bug;
        let clause = |other: &SeeAlso| format!("{}, which {}", other.key, relation(other));
        self.add(SEE_ALSO, see_also.iter().map(clause).collect::<Vec<_>>().join("; "));
        // Fixed bugs have no links, and neither have the summaries of earlier releases.
        if see_also.is_empty() && !beside.is_empty() {
            let titles = beside.values().cloned().collect::<Vec<_>>().join(", ");
            self.add(SEE_ALSO, format!("a run showed it together with {titles}"));
        }
    }

    fn add_diagnosis(&mut self) {
        let BugView { found, diagnosis, cause, .. } = self.bug;
        // Without a lead or grounds, there is no evidence to compare.
        if found.known || found.lead.is_none() && diagnosis.grounds.is_empty() {
            return;
        }
        // Without a suspect, `trigger` says all that is known.
        if let Some(cause) = cause.as_ref().filter(|cause| **cause != Cause::UNKNOWN) {
            self.add("cause", cause.to_string());
        }
        // The steps of an episode are its trigger.
        if !found.identity.has_kind(Kind::Episode) {
            self.add("trigger", diagnosis.trigger_sentence());
        }
        self.add("where", diagnosis.component.map_or("unknown".into(), |own| own.to_string()));
    }

    fn add_runs(&mut self, summary: &Summary) {
        let BugView { last_runs, last_labels, .. } = self.bug;
        if *last_runs == 0 {
            return self.add(RUNS, "no test showed it, but its reproducer still fails".into());
        }
        let most = if *last_runs as usize > NAMED_MAX + 1 { NAMED_MAX } else { NAMED_MAX + 1 };
        let names: Vec<_> =
            last_labels.iter().take(most).map(|it| summary.short_label(it)).collect();
        let more = match (*last_runs as usize).saturating_sub(names.len()) {
            0 => String::new(),
            count => format!(" and {count} more"),
        };
        self.add(RUNS, format!("in {}: {}{more}", counted(*last_runs, "run"), names.join(", ")));
    }

    /// That a bug was not seen means little if nothing has looked for it.
    fn add_skipped_plan(&mut self, summary: &Summary) {
        let BugView { key, found, plans, .. } = self.bug;
        let is_own = |label: &str, step: &Step| {
            plans.iter().any(|plan| label_of(plan) == label)
                || step.reproduces() == Some(found.identity.as_str())
        };
        if summary.triage_of(key).is_some_and(|total| total.tries > 0 || total.rechecked.all() > 0)
            || summary.rows.iter().any(|row| is_own(&row.label, &row.step))
        {
            return;
        }
        let skipped = summary.skipped.iter().find(|it| is_own(&it.label, &it.step));
        let reason = skipped.map(|skipped| format!("its plan {}", skipped.reason));
        self.add(RUNS, reason.unwrap_or_else(|| "no plan of it has run".into()));
    }

    fn add_history(&mut self) {
        let BugView { state, first, last, nights, runs, .. } = self.bug;
        if *state != State::New {
            let times = format!("{} of {}", counted(*runs, "run"), counted(*nights, "night"));
            self.add("first", format!("{}; in all, {times}", first.words()));
        }
        if !state.has_shown() && last != first {
            self.add("last", last.words());
        }
    }

    fn add_reproducer(&mut self, summary: &Summary) {
        let tonight: Vec<_> = self.bug.keys().filter_map(|key| summary.triage_of(key)).collect();
        self.lines.extend(triage_lines::of_bug(self.bug, &tonight, &summary.name));
    }
}

/// Continues a sentence whose subject is the other bug.
pub fn relation(other: &SeeAlso) -> &'static str {
    match (other.shares_run, other.may_be_same) {
        (true, true) => "showed in the same run and may be the same bug",
        (true, false) => "showed in the same run",
        (false, _) => "may be the same bug",
    }
}

fn shortened(sentence: &str) -> String {
    text::words::shortened(sentence, SENTENCE_MAX)
}

/// Returns the cards of the bugs that are open, or that this night has proved fixed or closed.
pub fn cards<'a>(summary: &'a Summary, night: &'a Path) -> impl Iterator<Item = Card<'a>> {
    let has_card =
        |bug: &&BugView| !bug.found.known && (bug.is_open() || bug.is_news_of(&summary.name));
    summary.bugs.iter().filter(has_card).map(|bug| Card::of(bug, summary, night))
}
