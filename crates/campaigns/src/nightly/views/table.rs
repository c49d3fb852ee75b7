//! The result of a nightly run on stdout, grouped by finding. In: a [`Summary`]. Out: lines.

use super::{
    card::{Card, cards},
    markdown, page, time_lines,
    triage_lines::Line,
};
use crate::{
    ledger::{Record, Role, RunOutcome, Skip, StepReason},
    nightly::records::{
        bugs::{BugView, State},
        folders,
        summary::{Summary, probes},
        trust,
    },
};
use report::{Form, command_lines};
use std::path::Path;
use text::words::{counted, wrapped};

/// Returns the lines, escaped and wrapped. `night` is the folder of the nightly run.
pub fn lines(summary: &Summary, night: &Path, form: Form) -> Vec<String> {
    let mut page = Page { lines: vec![String::new()], form };
    let so_far = if summary.over.is_none() { "interrupted; so far: " } else { "" };
    page.text(&summary.outcome.word().to_uppercase(), &format!("{so_far}{}", summary.answer()));
    page.text("runs", &markdown::tally(summary));
    cards(summary, night).for_each(|it| page.bug(&it, night));
    for row in summary.undecided() {
        page.undecided(row, summary, night);
    }
    for skipped in &summary.skipped {
        match (&skipped.reason, &skipped.step.role) {
            (Skip::Unusable(_), _) => {
                page.text("skipped", &format!("{} {}", skipped.label, skipped.reason));
            }
            (Skip::Impossible(why), Role::ClientTest { .. }) => {
                let name = summary.settings.short_label(&skipped.clone().into());
                page.text("untested", &format!("{name}: {why}"));
            }
            _ => {}
        }
    }
    page.lines.extend(summary.warnings(night).lines(form));
    for sentence in
        trust::distrust(&summary.rows).into_iter().chain(summary.notes.iter().map(String::as_str))
    {
        page.text("note", sentence);
    }
    let is_first = summary.trend.len() < 2;
    let name = |it: &BugView| match it.state {
        State::New if is_first => it.found.title.clone(),
        State::New | State::Closed | State::Fixed => {
            format!("{} ({})", it.found.title, markdown::known_state(it))
        }
        _ => it.found.title.clone(),
    };
    page.text("known", &summary.known().map(name).collect::<Vec<_>>().join(", "));
    page.text("time", &time_lines::spent(summary));
    page.text("rounds", &time_lines::rounds_ran(summary).unwrap_or_default());
    for coverage in &summary.probes {
        let build = summary.build_of(&coverage.target);
        page.text("probes", &format!("{build} {}.", coverage.counts()));
        if !coverage.lacks.is_empty() {
            page.text("lacks", &probes::joined(&coverage.lacks));
        }
    }
    for (number, build) in summary.builds.iter().enumerate() {
        page.text(if number == 0 { "builds" } else { "" }, &build.to_string());
    }
    if summary.is_embedded() {
        page.text("target", &format!("{}; use --target binaries", summary.embedded_cluster()));
    }
    page.text("page", &night.join(page::FILE).display().to_string());
    page.lines
}

/// Returns the line about a step that has ended.
pub fn ended(row: &Record, label: &str) -> String {
    let detail = match (row.outcome, row.gap) {
        (RunOutcome::Known, _) => counted(row.findings.len(), "bug"),
        (RunOutcome::Unknown, Some(gap)) if gap.is_tolerated() => gap.name().into(),
        _ => row.in_short(),
    };
    let colon = if detail.is_empty() { "" } else { ": " };
    format!("{:8}{:>4.0} s  {label}{colon}{detail}", row.outcome, row.seconds)
}

struct Page {
    lines: Vec<String>,
    form: Form,
}

impl Page {
    fn text(&mut self, label: &str, text: &str) {
        let labels = std::iter::once(label).chain(std::iter::repeat(""));
        let lines = labels.zip(wrapped(&text::escaped(text), self.form.room()));
        let lines = lines.filter(|_| !text.is_empty());
        self.lines.extend(lines.map(|(label, line)| format!("{label:<9}{line}")));
    }

    fn bug(&mut self, Card { bug, lines, files, command, related, row }: &Card<'_>, night: &Path) {
        let word = bug.state.word();
        let is_urgent = matches!(bug.state, State::New | State::Back);
        self.text(&if is_urgent { word.to_uppercase() } else { word.into() }, &bug.found.title);
        for Line { label, text } in lines {
            self.text(label, text);
        }
        if let Some(archive) = row.and_then(|it| it.archive.as_ref()) {
            self.text("files", &night.join(archive).display().to_string());
        }
        for file in files {
            self.text("files", file);
        }
        let issue = folders::issue_path(night, &bug.key);
        if issue.is_file() {
            self.text("issue", &issue.display().to_string());
        }
        self.lines.extend(command.iter().flat_map(|it| command_lines("repeat", it, self.form)));
        if let Some(command) = related {
            self.text("related", "a few requests also fail, perhaps for another reason:");
            self.lines.extend(command_lines("", command, self.form));
        }
        self.text("note", row.and_then(|it| it.advice.as_deref()).unwrap_or_default());
        self.lines.push(String::new());
    }

    fn next_steps(&mut self, row: &Record, night: &Path) {
        let command = row.reproducer(night);
        if !command.is_empty() {
            self.lines.extend(command_lines("", &command, self.form));
        }
        self.text("", row.advice.as_deref().unwrap_or_default());
    }

    fn undecided(&mut self, row: &Record, summary: &Summary, night: &Path) {
        if row.kind == StepReason::NotTested {
            return self.text("untested", row.reason());
        }
        let gap = row.gap.map_or_default(|it| format!(" ({})", it.name()));
        let label = summary.settings.short_label(row);
        self.text(row.outcome.word(), &format!("{label}{gap}: {}", row.reason()));
        if !row.is_tolerated() {
            self.next_steps(row, night);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::nightly::records::summary::tests::{assert_shows_everything, hostile, row, summary};

    fn text(night: &Summary) -> String {
        lines(night, Path::new("night"), Form::of_stdout()).join("\n")
    }

    #[test]
    fn the_counts_follow_the_headline() {
        let passed = row("self-test-1", StepReason::SelfTest, RunOutcome::Valid, Some(0));
        let night = summary(vec![passed, row("a", StepReason::Matrix, RunOutcome::Valid, Some(0))]);
        let start =
            "\nVALID    no new bug\nruns     1 run: 1 valid; 1 did not fit in the time limit.\n";
        assert!(text(&night).starts_with(start), "{}", text(&night));
    }

    #[test]
    fn a_run_without_a_verdict_is_an_error_and_foreign_text_is_escaped() {
        let page = text(&summary(vec![row("a", StepReason::Matrix, RunOutcome::Crash, None)]));
        assert!(page.contains("\nerror    a: ") && !page.contains("crash"), "{page}");
        assert_shows_everything(&text(&hostile()));
    }
}
