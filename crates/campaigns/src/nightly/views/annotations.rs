//! Annotations for GitHub's workflows: a line on stdout for the counts, one for each bug, and one for
//! each run without a verdict.
//!
//! In: a [`Summary`]. Out: lines `::error title=…::…`. GitHub shows ten of each kind for a step, so
//! the worst come first.

use super::card::{Card, cards};
use crate::{
    ledger::{Record, RunOutcome, StepReason},
    nightly::records::summary::Summary,
};
use std::path::Path;
use text::escaped;

/// Returns the lines.
pub fn lines(summary: &Summary) -> Vec<String> {
    let mut rows: Vec<_> = summary.undecided().collect();
    rows.sort_by_key(|row| std::cmp::Reverse(row.outcome));
    let counts = line("notice", &summary.answer(), &summary.counts());
    let bugs = cards(summary, Path::new(""))
        .filter(|it| it.bug.is_news_of(&summary.name))
        .map(|it| of_bug(&it));
    bugs.chain(rows.into_iter().map(of_row)).chain([counts]).collect()
}

fn of_bug(Card { bug, lines, command, row, .. }: &Card<'_>) -> String {
    let level = match row {
        Some(_) => "error",
        None if bug.state.has_shown() => "warning",
        None => "notice",
    };
    let lines = lines.iter().map(|it| format!("{}: {}", it.label, it.text));
    let text: Vec<_> = lines.chain(command.clone()).collect();
    line(level, &format!("{} ({})", bug.found.title, bug.state.word()), &text.join("\n"))
}

fn of_row(row: &Record) -> String {
    let (level, title) = match (row.kind, row.outcome) {
        (StepReason::NotTested, _) => ("warning", "too little was tested".into()),
        (_, RunOutcome::Crash) => ("error", format!("{} ended with an error", row.label)),
        (_, outcome) => ("warning", format!("{} is {outcome}", row.label)),
    };
    line(level, &title, &format!("{}\n{}", row.reasons.join("\n"), row.reproducer(Path::new(""))))
}

fn line(level: &str, title: &str, text: &str) -> String {
    let title = property(&format!("jepsen-tikv: {title}"));
    format!("::{level} title={title}::{}", message(text.trim_end()))
}

/// Escapes the characters that would end a message or that the log would not show.
fn message(text: &str) -> String {
    escaped(text.replace('%', "%25").replace('\r', "%0D").replace('\n', "%0A"))
}

fn property(text: &str) -> String {
    message(text).replace(':', "%3A").replace(',', "%2C")
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::nightly::records::summary::tests::{assert_shows_everything, hostile, row, summary};

    #[test]
    fn a_reason_that_a_terminal_would_obey_stays_in_its_annotation() {
        let lines = lines(&hostile());
        assert_eq!(lines.len(), 2, "{lines:?}");
        let (title, _) = lines[0][2..].split_once("::").expect("a message");
        assert!(
            title.starts_with("error title=jepsen-tikv%3A k") && title.ends_with("(ongoing)"),
            "{title}"
        );
        assert_shows_everything(&lines[0]);
        assert!(!lines[0].contains('\n'));
    }

    #[test]
    fn the_worst_come_first_and_each_is_one_line() {
        let lines = lines(&summary(vec![
            row("odd", StepReason::Matrix, RunOutcome::Unknown, Some(2)),
            row("fine", StepReason::Matrix, RunOutcome::Valid, Some(0)),
            row("bad", StepReason::Matrix, RunOutcome::Invalid, Some(1)),
        ]));
        assert_eq!(
            lines[..2],
            [
                "::error title=jepsen-tikv%3A failed run (new)::what: a | <reason>%0Atonight: in 1 run: bad%0Ajepsen-tikv test --name bad",
                "::warning title=jepsen-tikv%3A odd is unknown::a | <reason>%0Ajepsen-tikv test --name odd",
            ]
        );
        let counts = "::notice title=jepsen-tikv%3A 1 new bug::3 runs: 1 valid, 1 unknown, 1 failed; 1 did not fit";
        assert!(lines.last().is_some_and(|it| it.starts_with(counts)), "{lines:?}");
    }
}
