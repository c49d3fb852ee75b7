//! Known bugs in a summary: what each means, and what to do about it.

use crate::terminal::frame::{EndingRow, Form, lines};
use findings::{known, known_names};
use judge::Verdict;

const UNCONFIRMED: &str = "Not confirmed on this build: if that has a fix, this is a new bug";

/// Returns the rows of the known bugs of a run.
pub(crate) fn rows(judged: &Verdict) -> Vec<EndingRow> {
    let builds = judged.circumstances().builds;
    let of = |name| {
        let doubt = known::is_unconfirmed(name, &builds).then(|| EndingRow::prose("", UNCONFIRMED));
        std::iter::once(EndingRow::prose("known", name)).chain(advice(name)).chain(doubt)
    };
    known_names(&judged.findings).into_iter().flat_map(of).collect()
}

/// Returns the meaning of a registered bug, its versions, its workaround and its upstream report.
pub(crate) fn advice(name: &str) -> Vec<EndingRow> {
    let Some(bug) = known::named(name) else { return Vec::new() };
    let workaround = format!("Workaround: {}", bug.workaround.unwrap_or("none is known"));
    let upstream = bug.upstream.map(|address| format!("Upstream: {address}"));
    let affected = format!("Affects: {}", bug.affected);
    let texts = [bug.meaning.to_owned(), affected, workaround].into_iter().chain(upstream);
    texts.map(|text| EndingRow::prose("", text)).collect()
}

/// Returns a command beside its label, wrapped so that it can be pasted.
pub fn command_lines(label: &'static str, command: &str, form: Form) -> Vec<String> {
    lines(&[EndingRow::command(label, command)], form)
}

/// Returns the lines of one bug in the summary of many runs: its title, what the registry has about
/// the bug with this name, and the command that repeats it.
pub fn bug_lines(
    (label, title): (&'static str, &str),
    known: Option<&str>,
    command: &str,
    form: Form,
) -> Vec<String> {
    let mut rows = vec![EndingRow::prose(label, title)];
    rows.extend(known.into_iter().flat_map(advice));
    rows.push(EndingRow::command("", command));
    lines(&rows, form)
}
