//! The findings of interleavings as sequence diagrams: a lifeline for each client, and one for TiKV.

use crate::stored_text::has_timed_out;
use crate::{frame::wrapped, interleavings::regions};
use episodes::{FindingReport, SequenceRow};
use judge::interleavings::Interleavings;
use maud::{Markup, html};

const WIDTH: usize = 900;
/// The first lifeline, the distance between those of clients, and that of TiKV.
const FIRST: usize = 64;
const LANE: usize = 56;
const STORE: usize = WIDTH - 30;
const LINE: usize = 16;
/// The width of a character of the labels, rounded up.
const CHARACTER_TENTHS: usize = 74;

pub fn html(interleavings: &Interleavings) -> Markup {
    html! { @for (index, finding) in interleavings.findings.iter().enumerate() {
        h2 { (finding.number) ". " (finding.symptom) " (" (finding.severity.name()) ")" }
        p { (finding.sentence) ". Violated: " (finding.guarantee) "." }
        @if let (Some(name), Some(cause)) = (&finding.known, &finding.cause) {
            p { "Known as " code { (name) } ". " (cause) "." }
        }
        details open[index == 0 || finding.known.is_none()] {
            summary { "Sequence of requests" @if finding.setup.is_none() { "; keys " (regions(finding)) } }
            div.sequence tabindex="0" { (diagram(finding)) }
            @if let Some(setup) = &finding.setup {
                p.dim { (setup) ". Keys are numbered in their order, and values by their writes." }
            } @else {
                p.dim { "Timestamps are ranks: small numbers in the order of the real ones." }
            }
            @if !finding.records.is_empty() {
                p { "MVCC records at the end, newest first:" }
                ul { @for (key, records) in &finding.records { li { code { (key) ": " (records) } } } }
            }
        }
    } }
}

fn diagram(finding: &FindingReport) -> Markup {
    let mut clients: Vec<&str> =
        finding.sequence.iter().map(|row| &*row.client).filter(|it| !it.is_empty()).collect();
    clients.sort_by_key(|name| (!name.starts_with('T'), *name));
    clients.dedup();
    let labels = FIRST + LANE * clients.len().saturating_sub(1) + 14;
    let mut y = 34;
    let lifeline = |row: &SequenceRow| {
        clients.iter().position(|it| *it == row.client).map(|at| FIRST + LANE * at)
    };
    let rows: Vec<Markup> = (1..)
        .zip(&finding.sequence)
        .map(|(number, it)| row(number, it, (lifeline(it), labels), &mut y))
        .collect();
    let lines = clients.iter().copied().zip((FIRST..).step_by(LANE)).chain([("TiKV", STORE)]);
    html! {
        svg.mono width=(WIDTH) viewBox={ "0 0 " (WIDTH) " " (y) } role="img" font-size="12"
            aria-label={ "Sequence diagram: " (finding.sentence) } {
            @for (name, x) in lines {
                text x=(x) y="14" text-anchor="middle" font-weight="700" fill="var(--ink)" { (name) }
                path d={ "M" (x) " 20V" (y) } stroke="var(--dim)" opacity="0.5" {}
            }
            @for row in rows { (row) }
        }
    }
}

/// Draws a row at `y`, and moves `y` below it. Its texts begin at `labels`.
fn row(
    number: usize,
    row: &SequenceRow,
    (from, labels): (Option<usize>, usize),
    y: &mut usize,
) -> Markup {
    let colour = if row.is_marked { "var(--bad)" } else { "var(--ink)" };
    let room = (STORE.saturating_sub(labels) * 10 / CHARACTER_TENTHS).max(20);
    let text = |text: &str, y: &mut usize| {
        let lines = wrapped(text, room);
        let top = std::mem::replace(y, *y + LINE * lines.len());
        html! { @for (line, y) in lines.iter().zip((top + 12..).step_by(LINE)) {
            text x=(labels) y=(y) fill=(colour) { (line) }
        } }
    };
    let arrow = |(start, end): (usize, usize), dashes: Option<&str>, y: &mut usize| {
        let (at, back) = (std::mem::replace(y, *y + 8) + 2, if start < end { -8 } else { 8 });
        html! {
            path d={ "M" (start) " " (at) "H" (end) } stroke=(colour) stroke-dasharray=[dashes] {}
            path d={ "M" (end) " " (at) "l" (back) " -4v8z" } fill=(colour) {}
        }
    };
    let top = *y + 12;
    let mut parts = vec![html! { text x="2" y=(top) fill="var(--dim)" { (number) } }];
    match from {
        Some(from) if !row.request.is_empty() => {
            let remark =
                if row.remark.is_empty() { String::new() } else { format!(" ({})", row.remark) };
            parts.push(text(&format!("{}{remark}", row.request), y));
            // A request that timed out has not reached its store.
            let reach = |has_arrived: bool, from: usize| {
                if has_arrived { STORE } else { from.midpoint(STORE) }
            };
            parts.push(arrow((from, reach(!has_timed_out(row), from)), None, y));
            if !row.response.is_empty() {
                let is_heard = row.remark.is_empty();
                parts.push(text(&row.response, y));
                parts.push(arrow(
                    (STORE, if is_heard { from } else { from.midpoint(STORE) }),
                    Some("4 3"),
                    y,
                ));
            }
        }
        Some(from) => {
            parts.push(html! { circle cx=(from) cy=(top - 4) r="4" fill=(colour) {} });
            parts.push(text(&format!("{} {}", row.client, row.remark), y));
        }
        None => {
            parts.push(html! { rect x="24" y=(*y - 1) width=(WIDTH - 26) height=(LINE + 3) rx="4" fill="var(--raised)" stroke="var(--dim)" {} });
            parts.push(text(&row.remark, y));
        }
    }
    *y += 10;
    html! { g { @for part in parts { (part) } } }
}
