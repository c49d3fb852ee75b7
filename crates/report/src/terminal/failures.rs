//! Lays out explanations as rows. All that the rows say comes from [`Explanation`].

use crate::terminal::{
    context::Extent,
    figures::counted,
    frame::{EndingRow, Form, MARK, labelled, lines},
    times::Times,
    transactions,
};
use checker::Counterexample;
use explain::{Explanation, Happening, Part, Step, words::repetition};
use findings::{Kind, Severity};
use judge::{
    Verdict,
    diagnosis::counterexamples::{places, size_note},
};
use text::words::shortened;

/// The number of further failures in the headline, and of gaps in the evidence.
const OTHERS_MAX: usize = 2;
/// The number of further failures that get a row.
const LISTED_MAX: usize = 4;
/// The number of splits and merges that are listed.
const REGION_CHANGES_MAX: usize = 5;
const SENTENCE_MAX: usize = 400;
/// An operation is cut to no fewer characters than this.
const LABEL_MIN: usize = 16;

/// What went wrong, in a few words.
pub(crate) fn headline(judged: &Verdict) -> String {
    let all = judged.explained();
    let worst = all.first().map(|it| it.severity);
    let mut parts: Vec<&Explanation> = all.iter().collect();
    parts.retain(|it| it.severity != Severity::Stall || worst != Some(Severity::WrongData));
    parts.dedup_by_key(|it| it.name.clone());
    parts.truncate(if worst == Some(Severity::Stall) { 1 } else { 1 + OTHERS_MAX });
    let mut parts: Vec<&str> = parts.iter().map(|it| &*it.headline).collect();
    parts.extend((worst == Some(Severity::Crash)).then_some("no wrong response was found"));
    if parts.is_empty() { "a guarantee was violated".into() } else { parts.join("; ") }
}

/// The first failure that `is_shown` in full, and the others in a row each.
pub(crate) fn rows(
    judged: &Verdict,
    room: usize,
    extent: Extent,
    is_shown: impl Fn(&Explanation) -> bool,
) -> Vec<EndingRow> {
    let all = judged.explained();
    // An episode has its own table.
    let mut all = all.iter().filter(|it| it.name != Kind::Episode.id() && is_shown(it));
    let mut rows = all.next().map_or_default(|it| in_full(judged, it, room, extent));
    for it in all.by_ref().take(LISTED_MAX) {
        let text = match (&it.key, it.headline.contains(&it.sentence)) {
            _ if it.plain_sentence.is_some() => format!("{}; {}", it.headline, it.in_one_line()),
            (Some(_), false) => format!("{}, as on {}", it.headline, it.in_one_line()),
            (None, false) if it.until_ns.is_some() || it.details.is_empty() => it.in_one_line(),
            _ if it.store.is_some() => format!("{}; {}", it.headline, it.conclusion),
            _ => it.headline.clone(),
        };
        rows.push(EndingRow::prose("also", shortened(&text, SENTENCE_MAX)));
        rows.extend(details(it).into_iter().filter(|_| it.severity == Severity::Crash));
    }
    if let more @ 1.. = all.count() {
        rows.push(EndingRow::prose("also", format!("{more} more, in verdict.json")));
    }
    rows
}

/// A check's own evidence, with a label for each kind.
fn details(it: &Explanation) -> Vec<EndingRow> {
    let kinds = it.details.chunk_by(|a, b| a.kind == b.kind);
    let rows = kinds.flat_map(|all| {
        labelled(all[0].kind.label(), all.iter().map(|it| it.text.clone()).collect())
    });
    rows.collect()
}

/// The summary's lines for the failure that a counterexample shows, if it is the example of one.
pub fn failure_lines(judged: &Verdict, found: &Counterexample, form: Form) -> Option<Vec<String>> {
    let all = judged.explained();
    let it = all
        .iter()
        .find(|it| counterexample(judged, it).is_some_and(|own| std::ptr::eq(own, found)))?;
    Some(lines(&in_full(judged, it, form.room(), Extent::Explained), form))
}

/// The summary's lines for a failure, without its sentence and its conclusion.
pub fn example_lines(judged: &Verdict, failure: &Explanation, form: Form) -> Vec<String> {
    let mut rows = in_full(judged, failure, form.room(), Extent::Explained);
    rows.retain(|row| !["what", "why?", "where"].contains(&row.label));
    lines(&rows, form)
}

/// The counterexample of the failure that every output shows first.
pub fn example(judged: &Verdict) -> Option<&Counterexample> {
    let of_failures = judged.explained().iter().find_map(|it| counterexample(judged, it));
    of_failures.or_else(|| judged.checked.keys.iter().find_map(|it| it.counterexample.as_ref()))
}

fn counterexample<'a>(judged: &'a Verdict, it: &Explanation) -> Option<&'a Counterexample> {
    let checked = &judged.checked;
    if it.is_of_transactions() {
        return Some(&transactions::example(judged, &it.protocol)?.counterexample);
    }
    if !it.protocol.feed.is_empty() || it.name == Kind::Violation.id() {
        return None;
    }
    checked.keys.iter().find(|key| Some(&key.key) == it.key.as_ref())?.counterexample.as_ref()
}

fn in_full(judged: &Verdict, it: &Explanation, room: usize, extent: Extent) -> Vec<EndingRow> {
    // A crash's own rows say what happened, and a scenario's are `seen`.
    let is_said = it.name == Kind::Scenario.id()
        || it.name == Kind::Crash.id() && it.sentence.contains(&it.headline);
    let what = (!is_said).then(|| EndingRow::prose("what", shortened(&it.sentence, SENTENCE_MAX)));
    let mut rows = Vec::from_iter(what);
    let found = counterexample(judged, it);
    if it.is_of_transactions() {
        rows.extend(transactions::drawing(judged, &it.protocol, room));
    }
    let region = it.region.map_or_default(|id| format!(", region {id}"));
    rows.extend(it.key.iter().map(|key| EndingRow::prose("example", format!("key {key}{region}"))));
    if it.key.is_none() && !it.example.is_empty() && !it.is_of_transactions() {
        rows.push(EndingRow::prose(
            "example",
            format!("a request{}", region.replacen(',', " to", 1)),
        ));
    }
    rows.extend(steps(judged, it, room));
    if let Some(found) = found {
        // Without a simple contradiction, it takes the whole counterexample to show the violation.
        let is_undrawn = it.name == "not-linearizable" && it.example.len() <= 1;
        let operations =
            it.example.iter().filter_map(|it| it.client.and(Some(it.operation))).collect();
        let own = Counterexample { operations, ..Counterexample::default() };
        let found = if is_undrawn || it.is_of_transactions() { found } else { &own };
        rows.extend(found.drawing.iter().filter(|_| is_undrawn).map(EndingRow::drawn));
        let notes = places(found, &judged.import.places)
            .into_iter()
            .chain(size_note(found).map(str::to_owned));
        rows.extend(notes.map(|note| EndingRow::prose("", note)));
    }
    rows.extend(details(it));
    rows.extend(crate::terminal::protocol::rows(&it.protocol, extent));
    rows.extend(region_changes(judged, it));
    rows.extend(evidence(judged, it, room, extent));
    if it.is_of_transactions() {
        rows.extend(transactions::records(judged, &it.protocol));
    }
    rows.extend((!it.also.is_empty()).then(|| EndingRow::prose("also", it.also.join("; "))));
    rows
}

/// The latest splits and merges of the example's key.
fn region_changes(judged: &Verdict, it: &Explanation) -> Vec<EndingRow> {
    let times = Times::of(judged, it);
    let skipped = it.region_changes.len().saturating_sub(REGION_CHANGES_MAX);
    let latest = it.region_changes[skipped..].iter();
    let mut lines: Vec<_> =
        latest.map(|it| format!("{} s: {}", times.seconds(it.at_ns), it.text)).collect();
    if let earlier @ 1.. = it.earlier_region_changes.saturating_add(skipped as u64) {
        lines.push(format!("and {}", counted(earlier, "earlier change")));
    }
    labelled("regions", lines).collect()
}

fn evidence(judged: &Verdict, it: &Explanation, room: usize, extent: Extent) -> Vec<EndingRow> {
    let times = Times::of(judged, it);
    let further = if extent == Extent::Everything { &it.further_events[..] } else { &[] };
    let mut events: Vec<&Happening> = it.events.iter().chain(further).collect();
    events.sort_by_key(|event| event.at_ns);
    let width = events.iter().map(|it| times.seconds(it.at_ns).len()).max().unwrap_or(0);
    let time = |it: &Happening| format!("{:>width$} s  ", times.seconds(it.at_ns));
    let mut rows: Vec<_> =
        events.iter().flat_map(|it| event(judged, it, &time(it), room)).collect();
    if let more @ 1.. = it.more_events.saturating_sub(further.len() as u64) {
        let hint = if it.further_events.is_empty() { "" } else { extent.hint(", with --details") };
        rows.push(EndingRow::drawn(format!("  and {}{hint}", counted(more, "more event"))));
    }
    if let Some(first) = rows.first_mut() {
        *first = first.clone().labelled("events");
    }
    let repeated = it
        .repeated
        .iter()
        .map(|it| format!("{} ({}:{})", repetition(it), it.log.file, it.log.line));
    rows.extend(labelled("log", repeated.collect()));
    rows.extend(labelled("pattern", it.pattern.clone()));
    rows.extend((!it.conclusion.is_empty()).then(|| EndingRow::prose("why?", &it.conclusion)));
    rows.extend(it.component_line().map(|line| EndingRow::prose("where", line)));
    let mut gaps: Vec<String> = it.gaps.iter().take(OTHERS_MAX).cloned().collect();
    gaps.extend(
        (it.gaps.len() > OTHERS_MAX).then(|| format!("and {} more", it.gaps.len() - OTHERS_MAX)),
    );
    rows.extend((!gaps.is_empty()).then(|| EndingRow::prose("missing", gaps.join("; "))));
    rows
}

/// An event with the place of its log line. The trigger is marked, and its line is quoted.
fn event(judged: &Verdict, it: &Happening, time: &str, room: usize) -> Vec<EndingRow> {
    let head = format!(
        "{} {}",
        if it.is_trigger { '▸' } else { ' ' },
        if judged.has_clock() { time } else { "" }
    );
    let (indent, mut text, mut quote) = (" ".repeat(head.chars().count()), it.text.clone(), None);
    match &it.log {
        Some(log) if it.is_trigger => {
            let line = format!("{}:{}: {}", log.file, log.line, text::escaped(&log.text));
            quote = Some(shortened(&line, room.saturating_sub(indent.len())));
        }
        Some(log) => text = format!("{text} ({}:{})", log.file, log.line),
        None if it.inferred => text += " (inferred)",
        None => {}
    }
    let texts =
        text::words::wrapped(&text, room.saturating_sub(indent.len())).into_iter().chain(quote);
    let heads = std::iter::once(head).chain(std::iter::repeat(indent));
    heads.zip(texts).map(|(head, text)| EndingRow::drawn(head + &text)).collect()
}

/// The mark of a wrong response, or of both sides of a conflict if either may be the wrong one.
pub(crate) fn mark(failure: &Explanation, step: &Step) -> Option<char> {
    let has_sides = failure.example.iter().any(|it| it.part == Part::OtherSide);
    matches!(step.part, Part::FirstWrong | Part::OtherSide).then_some(if has_sides {
        '?'
    } else {
        MARK
    })
}

/// The operations of an example as a table. A narrow terminal has each store on a line of its own.
fn steps(judged: &Verdict, failure: &Explanation, room: usize) -> Vec<EndingRow> {
    let (steps, times) = (&failure.example, Times::of(judged, failure));
    let cells = |it: &Step| {
        let time = it.client.filter(|_| judged.has_clock()).map(|_| times.span(it) + "  ");
        let client = it.client.map_or_else(|| "initially".into(), |it| format!("client {it}"));
        [
            time.unwrap_or_default(),
            client,
            text::escaped(&it.text),
            it.server.map_or_default(|it| it.to_string()),
        ]
    };
    let table: Vec<[String; 4]> = steps.iter().map(cells).collect();
    let [times, clients, texts, servers] =
        [0, 1, 2, 3].map(|at| table.iter().map(|it| it[at].chars().count()).max().unwrap_or(0));
    let indent = 2 + times + clients + 2;
    let fits = indent + texts + 2 + servers <= room;
    let mut rows = Vec::new();
    for (step, [time, client, text, server]) in steps.iter().zip(table) {
        let mark = mark(failure, step).unwrap_or(' ');
        let text = shortened(&text, room.saturating_sub(indent).max(LABEL_MIN));
        let head = format!("{mark} {time:>times$}{client:clients$}  ");
        if fits {
            rows.push(format!("{head}{text:texts$}  {server}").trim_end().to_owned());
        } else {
            rows.push(head + &text);
            rows.extend((!server.is_empty()).then(|| format!("{:times$}  {server}", "")));
        }
    }
    rows.into_iter().map(EndingRow::drawn).collect()
}
