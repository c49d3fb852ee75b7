//! The result of a nightly run on stdout, grouped by finding. In: a [`Summary`]. Out: lines.

use super::{
    found::Group,
    markdown,
    outcome::{NightRow, RunOutcome, StepReason},
    self_tests,
    summary::Summary,
    triage::{Line, Triaged},
};
use crate::{ledger::Skip, plural::counted};
use report::{Form, command_lines, wrapped};
use std::path::Path;

/// The number of runs that are named for one finding.
const NAMED_MAX: usize = 4;

/// Returns the lines, escaped and wrapped. `night` is the folder of the nightly run.
pub fn lines(summary: &Summary, night: &Path, form: Form) -> Vec<String> {
    let mut page = Page { lines: vec![String::new()], form };
    let so_far = if summary.over.is_none() { "interrupted; so far: " } else { "" };
    page.text(&summary.outcome.word().to_uppercase(), &format!("{so_far}{}", summary.answer()));
    let (known, others): (Vec<&Group>, Vec<_>) =
        summary.findings.iter().partition(|it| it.found.known);
    for group in others {
        page.finding(group, summary, night);
    }
    for it in summary.continued() {
        page.text("earlier", &format!("{} (no test showed it tonight)", it.title));
        page.triage(it, night);
    }
    for row in summary.undecided() {
        page.undecided(row, summary, night);
    }
    for it in summary.skipped.iter().filter(|it| matches!(it.reason, Skip::Unusable(_))) {
        page.text("skipped", &format!("{} {}", it.label, it.reason));
    }
    page.lines.extend(summary.warnings(night).lines(form));
    for sentence in self_tests::distrust(&summary.rows)
        .into_iter()
        .chain(summary.notes.iter().map(String::as_str))
    {
        page.text("note", sentence);
    }
    let is_first = summary.trend.len() < 2;
    let name = |it: &&Group| match it.last_seen {
        None if !is_first => format!("{} (first seen)", it.found.title),
        _ => it.found.title.clone(),
    };
    page.text("known", &known.iter().map(name).collect::<Vec<_>>().join(", "));
    page.text("runs", &markdown::tally(summary));
    page.text("time", &markdown::time_spent(summary));
    page.text("rounds", &markdown::rounds_ran(summary).unwrap_or_default());
    for (number, build) in summary.builds.iter().enumerate() {
        page.text(if number == 0 { "builds" } else { "" }, &build.to_string());
    }
    if summary.settings.targets.iter().all(|it| it.starts_with("embedded")) {
        page.text("target", "the embedded cluster, which is not TiKV; use --target binaries");
    }
    page.lines
}

/// Returns the line about a step that has ended.
pub fn ended(row: &NightRow, label: &str) -> String {
    let detail = match (row.outcome, row.gap) {
        (RunOutcome::Known, _) => counted(row.findings.len(), "bug"),
        (RunOutcome::Unknown, Some(gap)) if gap.is_tolerated() => gap.name().into(),
        _ => row.in_short(),
    };
    let colon = if detail.is_empty() { "" } else { ": " };
    format!("{:8}{:>4.0} s  {label}{colon}{detail}", row.outcome, row.seconds)
}

/// Returns the line about a triage that has ended.
pub fn triaged(result: &Triaged) -> String {
    let lines = result.lines();
    let main = lines.iter().find(|it| it.label != "plan").map_or("", |it| &it.text);
    format!("{:8}{:>4.0} s  {}: {main}", "triage", result.seconds, result.title)
}

struct Page {
    lines: Vec<String>,
    form: Form,
}

impl Page {
    fn text(&mut self, label: &str, text: &str) {
        let labels = std::iter::once(label).chain(std::iter::repeat(""));
        let lines = labels.zip(wrapped(&terminal::escaped(text), self.form.room()));
        let lines = lines.filter(|_| !text.is_empty());
        self.lines.extend(lines.map(|(label, line)| format!("{label:<9}{line}")));
    }

    fn finding(
        &mut self,
        Group { found, runs, last_seen }: &Group,
        summary: &Summary,
        night: &Path,
    ) {
        match last_seen {
            None => self.text("NEW", &found.title),
            Some(began) => self.text("again", &format!("{} (last seen {began})", found.title)),
        }
        self.text("", &found.reason);
        let named = runs.iter().take(NAMED_MAX).map(|it| summary.short_label(it));
        let named: Vec<_> = named.chain((runs.len() > NAMED_MAX).then(|| "…".into())).collect();
        self.text("", &format!("in {}: {}", counted(runs.len(), "run"), named.join(", ")));
        if let Some(row) = runs.first().and_then(|it| summary.row(it)) {
            if let Some(archive) = &row.archive {
                self.text("", &format!("files: {}", night.join(archive).display()));
            }
            match summary.triaged(found) {
                Some(it) if it.reproducer.is_some() => {
                    self.text("", row.advice.as_deref().unwrap_or_default());
                }
                _ => self.next_steps(row, night),
            }
        }
        summary.triaged(found).into_iter().for_each(|it| self.triage(it, night));
    }

    fn triage(&mut self, result: &Triaged, night: &Path) {
        for Line { label, text } in result.lines() {
            self.text(label, &text);
        }
        if let Some(command) = result.command(night) {
            self.lines.extend(command_lines("repeat", &command, self.form));
        }
        if let Some(command) = result.episode_command(night) {
            self.text("related", "a few requests also fail, perhaps for another reason:");
            self.lines.extend(command_lines("", &command, self.form));
        }
    }

    fn next_steps(&mut self, row: &NightRow, night: &Path) {
        let command = row.reproducer(night);
        if !command.is_empty() {
            self.lines.extend(command_lines("", &command, self.form));
        }
        self.text("", row.advice.as_deref().unwrap_or_default());
    }

    fn undecided(&mut self, row: &NightRow, summary: &Summary, night: &Path) {
        if row.kind == StepReason::NotTested {
            return self.text("untested", row.reason());
        }
        let gap = row.gap.map(|it| format!(" ({})", it.name())).unwrap_or_default();
        let label = summary.settings.short_label(row);
        self.text(row.outcome.word(), &format!("{label}{gap}: {}", row.reason()));
        if !row.is_tolerated() {
            self.next_steps(row, night);
        }
    }
}

#[cfg(test)]
mod tests {
    use super::{
        super::summary::tests::{assert_shows_everything, hostile, row, summary},
        *,
    };

    fn text(night: &Summary) -> String {
        lines(night, Path::new("night"), Form::of_stdout()).join("\n")
    }

    #[test]
    fn the_headline_says_how_much_of_the_matrix_was_run() {
        let passed = row("self-test-1", StepReason::SelfTest, RunOutcome::Valid, Some(0));
        let mut night =
            summary(vec![passed, row("a", StepReason::Matrix, RunOutcome::Valid, Some(0))]);
        assert!(text(&night).starts_with("\nVALID    no new bug; 1 of 2 plans ran\n"));
        night.skipped.clear();
        assert!(text(&night).starts_with("\nVALID    no new bug\n"));
    }

    #[test]
    fn a_run_without_a_verdict_is_an_error_and_foreign_text_is_escaped() {
        let page = text(&summary(vec![row("a", StepReason::Matrix, RunOutcome::Crash, None)]));
        assert!(page.contains("\nerror    a: ") && !page.contains("crash"), "{page}");
        assert_shows_everything(&text(&hostile()));
    }
}
