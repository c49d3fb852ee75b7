//! Writes `summary.md`: a night for a person, short enough for the summary of a CI job.
//!
//! In: a [`Summary`]. Out: Markdown. Decides nothing.

use super::{
    card::{Card, cards},
    time_lines,
    triage_lines::Line,
};
use crate::{
    ledger::{Record, Skip},
    markdown_text::{Place, literal},
    nightly::records::{
        bugs::{BugView, State},
        summary::{Summary, times_shown::TimesShown, trend::Trend},
        trust,
    },
    warnings::Warned,
};
use std::{fmt::Write as _, path::Path};
use text::words::counted;

/// The length of the longest list that is not folded.
const LISTED_MAX: usize = 20;

/// Returns the file's contents.
pub fn text(summary: &Summary) -> String {
    let mut text =
        format!("# Nightly run of {}: {}\n\n", inline(&summary.began), headline(summary));
    let shard =
        if summary.shard.is_whole() { String::new() } else { format!(", shard {}", summary.shard) };
    let _ = writeln!(
        text,
        "Seed {}{shard}. {} {}\n",
        summary.seed,
        tally(summary),
        time_lines::spent(summary)
    );
    text.extend(time_lines::rounds_ran(summary).map(|it| it + "\n\n"));
    if let Some(sentence) = trust::distrust(&summary.rows) {
        let _ = writeln!(text, "**{}{}.**\n", sentence[..1].to_uppercase(), &sentence[1..]);
    }
    for note in &summary.notes {
        let _ = writeln!(text, "Note: {}\n", inline(note));
    }
    failures(summary, &mut text);
    builds(summary, &mut text);
    warnings(summary, &mut text);
    known_issues(&summary.known_issues, &mut text);
    runs(summary, &mut text);
    probes(summary, &mut text);
    gaps(summary, &mut text);
    trend(&summary.trend, &mut text);
    text
}

/// Returns the night's outcome, how much of the matrix was run, and a note if it is not over.
fn headline(summary: &Summary) -> String {
    match summary.over {
        Some(_) => format!("{}: {}", summary.outcome, summary.answer()),
        None => {
            format!("{} so far (interrupted; rerun the same command to resume)", summary.outcome)
        }
    }
}

/// Returns the number of runs for each outcome.
pub fn tally(summary: &Summary) -> String {
    let left = summary.left_out();
    let faults = summary.rows.iter().filter_map(|row| Some(row.measured?.faults));
    let faults = match faults.fold(0, u64::saturating_add) {
        0 => String::new(),
        faults => format!(" Confirmed faults: {faults}."),
    };
    format!("{}{left}.{faults}", summary.tally.describe())
}

fn builds(summary: &Summary, text: &mut String) {
    if summary.builds.is_empty() {
        return;
    }
    text.push_str("## Tested builds\n\n");
    for build in &summary.builds {
        let _ = writeln!(text, "- {}", inline(&build.to_string()));
    }
    text.push('\n');
}

fn warnings(summary: &Summary, text: &mut String) {
    let all = summary.warnings(Path::new("")).0;
    if all.is_empty() {
        return;
    }
    text.push_str("## Warnings\n\n");
    for Warned { first, place, runs } in all {
        let (warning, runs) = (inline(&first.to_string()), counted(runs, "run"));
        let _ = writeln!(text, "- {warning}, in {runs}, first {}", inline(&place));
        if !first.advice.is_empty() {
            let _ = writeln!(text, "  - {}", inline(&first.advice));
        }
    }
    text.push('\n');
}

fn failures(summary: &Summary, text: &mut String) {
    for card in cards(summary, Path::new("")) {
        let _ =
            writeln!(text, "## {} ({})\n", inline(&card.bug.found.title), card.bug.state.word());
        bug(&card, text);
    }
    for row in summary.undecided().filter(|it| !it.is_tolerated()) {
        let _ = writeln!(text, "## {}: {}\n", inline(&row.label), row.outcome);
        for reason in row.reasons.iter().take(3) {
            let _ = writeln!(text, "- {}", inline(reason));
        }
        next_steps(&row.reproducer(Path::new("")), Some(row), text);
    }
    let known: Vec<_> = summary
        .known()
        .map(|it| format!("{} ({})", inline(&it.found.title), known_state(it)))
        .collect();
    if !known.is_empty() {
        let _ = writeln!(text, "- {}\n", listed("Known bugs", &known, ", "));
    }
}

/// Says what a night has shown about a known bug.
pub fn known_state(bug: &BugView) -> &'static str {
    match bug.state {
        State::New => "first seen",
        State::Fixed if bug.found.is_declared() => "fixed, so remove it from the known issues",
        State::Fixed => "fixed, so it fails the job if it comes back",
        State::Closed => "closed, because it has long not shown",
        _ => "seen before",
    }
}

fn bug(Card { lines, files, command, related, row, .. }: &Card<'_>, text: &mut String) {
    for Line { label, text: sentence } in lines {
        let _ = writeln!(text, "- {label}: {}", inline(sentence));
    }
    for file in files {
        let _ = writeln!(text, "- files: {}", inline(file));
    }
    next_steps(command.as_deref().unwrap_or_default(), *row, text);
    if let Some(command) = related.as_ref().map(|it| literal(it, Place::Block)) {
        let _ =
            writeln!(text, "A few requests also fail, perhaps for another reason:\n\n{command}\n");
    }
}

fn next_steps(command: &str, row: Option<&Record>, text: &mut String) {
    text.push('\n');
    if !command.is_empty() {
        let _ = writeln!(
            text,
            "To reproduce, in the folder of this nightly run:\n\n{}\n",
            literal(command, Place::Block)
        );
    }
    let Some(row) = row else { return };
    text.extend(row.advice.iter().map(|it| inline(it) + "\n\n"));
    if let Some(archive) = &row.archive {
        let _ = writeln!(
            text,
            "To investigate, open `index.html`, or pass {} to `jepsen-tikv check`.\n",
            inline(archive)
        );
    }
}

fn known_issues(issues: &[TimesShown], text: &mut String) {
    if issues.is_empty() {
        return;
    }
    text.push_str(
        "## Known issues, in the recent nightly runs\n\n| issue | reproduced | last | command |\n",
    );
    text.push_str("|---|---|---|---|\n");
    for TimesShown { name, command, runs, shown, last } in issues {
        let (name, last) = (cell(name), last.as_deref().map_or("never".into(), cell));
        let _ = writeln!(text, "| {name} | {shown} of {runs} | {last} | {} |", cell(command));
    }
    text.push('\n');
}

fn runs(summary: &Summary, text: &mut String) {
    text.push_str(
        "## Runs\n\n| verdict | run | kind | s | ok/s | cluster-wide gap, ms | check, ms | seed | |\n",
    );
    text.push_str("|---|---|---|---:|---:|---:|---:|---:|---|\n");
    for row @ Record { outcome, kind, seconds, measured, .. } in &summary.rows {
        let measured = measured.map(|it| [it.ok_per_second, it.longest_gap_ms, it.check_ms]);
        let measured = figures(measured.map_or([None; 3], |it| it.map(Some)));
        let seed = row.seed.map_or_else(String::new, |seed| seed.to_string());
        let (label, kind) = (cell(&summary.settings.short_label(row)), kind.word());
        let reason = cell(&row.in_short());
        let _ = writeln!(
            text,
            "| {outcome} | {label} | {kind} | {seconds:.0} | {measured} | {seed} | {reason} |"
        );
    }
    text.push('\n');
}

/// Returns the cells of throughput, longest gap and time to check.
fn figures(values: [Option<f64>; 3]) -> String {
    values.map(|value| value.map_or_else(String::new, |it| format!("{it:.0}"))).join(" | ")
}

fn probes(summary: &Summary, text: &mut String) {
    for coverage in &summary.probes {
        let target = inline(&coverage.target);
        let build = summary.build_of(&target);
        let _ = writeln!(text, "## Probes of {target}\n\n{build} {}.\n", coverage.counts());
        for (title, names) in coverage.lists() {
            let names: Vec<String> = names.iter().map(|name| inline(name)).collect();
            let _ = writeln!(text, "- {}", listed(title, &names, ", "));
        }
        text.push('\n');
    }
}

fn gaps(summary: &Summary, text: &mut String) {
    let mut gaps = Vec::new();
    let mut list = |title: String, entries: Vec<String>, between: &str| {
        gaps.extend((!entries.is_empty()).then(|| listed(&title, &entries, between)));
    };
    let Summary { missed_within_reach: never_reached, interrupted, .. } = summary;
    let labels = |all: &[String]| all.iter().map(|it| inline(it)).collect();
    let mut impossible = Vec::new();
    for (reason, own) in summary.skipped_by_reason() {
        let (runs, names) = (counted(own.len(), "run"), own.iter().map(|it| inline(it)).collect());
        match reason {
            Skip::Impossible(why) => {
                impossible.extend(own.iter().map(|it| inline(&format!("{it}: {why}"))));
            }
            Skip::Unusable(why) => {
                list(format!("{runs} could not be repeated ({})", inline(why)), names, ", ");
            }
            _ => list(format!("{runs} {reason}"), names, ", "),
        }
    }
    list(format!("{} cannot be run", counted(impossible.len(), "combination")), impossible, "; ");
    // The runs that an interruption cut short may have reached them.
    let never_reached = if summary.over.is_some() { &never_reached[..] } else { &[] };
    let missed = never_reached.iter().map(|it| it.description().to_owned()).collect();
    list(format!("{} never reached", counted(never_reached.len(), "situation")), missed, "; ");
    list("Interrupted".into(), labels(interrupted), ", ");
    if gaps.is_empty() {
        return;
    }
    text.push_str("## Not covered by this nightly run\n\n");
    for gap in gaps {
        let _ = writeln!(text, "- {gap}");
    }
    text.push('\n');
}

/// Returns a title and its entries; a long list is folded behind the title.
fn listed(title: &str, entries: &[String], between: &str) -> String {
    let all = entries.join(between);
    if entries.len() <= LISTED_MAX {
        return format!("{title}: {all}");
    }
    // Markdown is read inside HTML only after an empty line.
    format!("<details><summary>{title}</summary>\n\n  {all}\n\n  </details>")
}

fn trend(nights: &[Trend], text: &mut String) {
    if nights.len() < 2 {
        return;
    }
    text.push_str("## Recent nightly runs\n\n| started | verdict | runs | ok/s (median) | cluster-wide gap, ms | check, ms (median) | failover (median, worst) | recovery (median, worst) |\n");
    text.push_str("|---|---|---:|---:|---:|---:|---:|---:|\n");
    for Trend {
        began,
        outcome,
        runs,
        jobs,
        ok_per_second,
        longest_gap_ms,
        check_ms,
        failover_ms,
        recovery_ms,
    } in nights
    {
        let [failover, recovery] = [failover_ms, recovery_ms].map(|times| {
            times.map_or("–".into(), |it| {
                <[u64; 2]>::from(it).map(text::words::seconds).join(", ")
            })
        });
        let jobs = jobs.map_or_default(|jobs| format!(" in {jobs} jobs"));
        let measured = figures([*ok_per_second, *longest_gap_ms, *check_ms]);
        let _ = writeln!(
            text,
            "| {} | {outcome} | {runs}{jobs} | {measured} | {failover} | {recovery} |",
            cell(began)
        );
    }
    text.push_str("\nEach nightly run tests different plans, so these figures show a trend and are not a benchmark.\n");
}

fn inline(text: &str) -> String {
    literal(text, Place::Inline)
}

fn cell(text: &str) -> String {
    literal(text, Place::Cell)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{
        ledger::{RunOutcome, StepReason},
        markdown_text::tests::{any_text, code_and_rest, seeded},
        nightly::records::summary::tests::{
            assert_shows_everything, row, skipped, summary, with_text,
        },
    };
    use proptest::prelude::*;

    proptest! {
        #![proptest_config(seeded(64))]

        #[test]
        fn any_text_is_shown_and_changes_nothing_else(any in any_text()) {
            let page = text(&with_text(&any));
            assert_shows_everything(&page);
            let (code, rest) = code_and_rest(&text(&with_text("TEXT")));
            prop_assert!(rest.iter().all(|it| !it.contains("TEXT")), "{rest:?}");
            let code = code.iter().map(|it| it.replace("TEXT", &text::escaped(&any))).collect();
            prop_assert_eq!(code_and_rest(&page), (code, rest));
        }
    }

    #[test]
    fn what_failed_comes_first_with_its_command_and_tables_stay_whole() {
        let text = text(&summary(vec![
            row("self-test-1", StepReason::SelfTest, RunOutcome::Valid, Some(0)),
            row("good", StepReason::Matrix, RunOutcome::Valid, Some(0)),
            row("bad", StepReason::Matrix, RunOutcome::Invalid, Some(1)),
        ]));
        assert!(text.contains(": failed: 1 new bug\n"), "{text}");
        assert!(text.contains("2 runs: 1 valid, 1 failed; 1 did not fit"));
        assert!(
            text.contains(" Of 38 s, 33 % went to the self-test, 67 % to other runs."),
            "{text}"
        );
        assert!(text.contains("\n    jepsen-tikv test --name bad\n"), "{text}");
        assert!(text.contains("`failing/bad.zip`") && text.contains("later"), "{text}");
        assert!(
            !text.contains("no run is reported as valid") && !text.contains("Recent nightly runs")
        );
        let cells = |line: &str| line.replace("\\|", "").matches('|').count();
        let rows: Vec<&str> = text.lines().filter(|line| line.starts_with('|')).collect();
        assert!(rows.iter().all(|line| cells(line) == cells(rows[0])), "{text}");
    }

    #[test]
    fn a_long_list_is_folded_and_whole() {
        let mut night = summary(vec![row("a", StepReason::Matrix, RunOutcome::Valid, Some(0))]);
        night.skipped =
            (0..LISTED_MAX).map(|at| skipped(&format!("cell-{at}."), Skip::NoTime)).collect();
        assert!(!text(&night).contains("<details>"));
        night.skipped.push(skipped("the-last", Skip::NoTime));
        let text = text(&night);
        let folded =
            "- <details><summary>21 runs did not fit in the time limit</summary>\n\n  `cell-0.`, ";
        assert!(text.contains(folded), "{text}");
        assert!(text.contains(", `the-last`\n\n  </details>\n"), "{text}");
    }
}
