//! The violations of a run, by cause: an example of each in full, and a list of the other keys;
//! then the keys that scans missed or unexpectedly returned. A failing report opens on it.
//!
//! In: the assessment and the facts. Out: HTML that is readable without scripts, empty for a run
//! without violations. All that comes from a run is escaped.

use super::{
    body::PageContent,
    explanation::{self},
    facts::Facts,
    spacetime::{self, Picture},
    stores_said,
};
use crate::figures;
use checker::{Counterexample, KeyCount, KeyVerdict};
use judge::{Assessment, counterexamples::size_note};
use maud::{Markup, html};
use pages::parts::{self, TableColumn::Prose};
use serde_json::{Value, json};

/// The maximal number of wrong scans shown.
const SHOWN_MAX: usize = 5;
/// The legend of the pictures, shown once.
const HOW_TO_READ: &str = "One lane per client; blue bars are reads, orange bars are writes; ✗ marks the conflicting \
     operations. Pink background: active faults. Below: the process state of the affected stores; \
     a flag marks an election that the store won. Time is to scale between two marks, and cut at \
     the double strokes. The numbers give the longest linearizable prefix.";
/// The maximal number of keys named for a wrong scan.
const NAMED_MAX: usize = 20;

/// The keys with the same cause. One of them is shown in full.
pub struct ViolationCause<'a> {
    /// The cause's name, for this number of keys.
    title: String,
    /// The key that is drawn.
    key: &'a KeyVerdict,
    /// The smallest part of the key's operations that is still not linearizable.
    pub found: &'a Counterexample,
}

impl ViolationCause<'_> {
    /// The bytes of the key that is drawn.
    pub fn key(&self) -> &[u8] {
        &self.key.key.0
    }

    /// Returns the event of the operation that shows the violation.
    pub fn event(&self) -> u64 {
        self.found.about.unwrap_or_default()
    }
}

/// Returns the failures that can be drawn.
pub fn causes(judged: &Assessment) -> Vec<ViolationCause<'_>> {
    let drawn = |it: &explain::Explanation| {
        let key = judged.checked().keys.iter().find(|key| Some(&key.key) == it.key.as_ref())?;
        Some(ViolationCause {
            title: it.headline.clone(),
            key,
            found: key.counterexample.as_ref()?,
        })
    };
    judged.explanations().iter().filter_map(drawn).collect()
}

/// Returns the panels of the whole keys, a set for each cause, in the order of the page.
pub fn whole_keys(causes: &[ViolationCause<'_>], facts: &Facts) -> Vec<Value> {
    let panels = causes.iter().map(|cause| {
        let Some(whole) = facts.whole.get(cause.key()) else { return Value::Null };
        let drawn = &cause.found.operations;
        let panel = whole.panel(cause.found.about.as_slice(), drawn, facts.end_ns);
        json!({ "panel": panel, "view": whole.view(drawn), "name": cause.key.key.to_string() })
    });
    panels.collect()
}

/// Returns the section of violations.
pub fn html(page: &PageContent<'_>) -> Markup {
    html! {
        @for (place, cause) in page.causes.iter().enumerate() { (of_cause(page, cause, place)) }
        (key_counts(page))
    }
}

fn of_cause(page: &PageContent<'_>, cause: &ViolationCause<'_>, place: usize) -> Markup {
    let (facts, judged, found) = (page.facts, page.judged, cause.found);
    let steps = explanation::steps(facts, found);
    let operations = &found.operations;
    let picture =
        Picture { facts, judged, operations, clash: cause.found.about.as_slice(), steps: &steps };
    html! {
        section {
            h2 { "What went wrong: " (cause.title) }
            p.dim { "Key " code { (cause.key.key) } }
            (spacetime::draw(&picture))
            @if place == 0 { p.dim { (HOW_TO_READ) } (stores_said::table(judged.servers())) }
            (explanation::html(facts, found, &steps))
            (whole_key(page, cause, place))
            details {
                summary { "The checker's explanation, and the diagram as text" }
                p { (found.sentence) }
                @if let Some(note) = size_note(found) { p { (note) } }
                pre tabindex="0" { (found.drawing.join("\n")) }
            }
        }
    }
}

/// Returns every operation on the key: a chart, which needs scripts, and a table.
fn whole_key(page: &PageContent<'_>, cause: &ViolationCause<'_>, place: usize) -> Markup {
    let Some(whole) = page.facts.whole.get(cause.key()) else { return html! {} };
    let [kept, more] = [whole.operations.len() as u64, whole.left_out].map(figures::count);
    html! {
        details.whole {
            summary { "Every operation on this key (" (kept) ")" }
            @if whole.left_out > 0 {
                p { (more) " more operations are in history.jsonl; only those around the violation are \
                     shown." }
            }
            div.bar {
                output.dim { "Hover over the chart to read values; drag to zoom, double-click to reset." }
                span.zoom {}
            }
            div.key-panels data-cause=(place) {}
            (whole.table(cause.found.about.as_slice(), &cause.found.operations))
        }
    }
}

/// Returns the scans that missed a key or returned one too many.
fn key_counts(page: &PageContent<'_>) -> Markup {
    let violations = page.judged.checked().key_counts.iter();
    let violations: Vec<&KeyCount> = violations
        .filter(|count| !count.missing.is_empty() || !count.unexpected.is_empty())
        .collect();
    let more = violations.len().saturating_sub(SHOWN_MAX);
    html! { @if !violations.is_empty() {
        section {
            h2 { "What went wrong: keys missing or unexpected" }
            @for count in violations.iter().take(SHOWN_MAX) { (scan(page.facts, count)) }
            @if more > 0 { p { (more) " more scans are wrong; they are in verdict.json." } }
        }
    } }
}

/// Returns a scan's wrong keys, each with its last writer and last reader.
fn scan(facts: &Facts, count: &KeyCount) -> Markup {
    let seconds = |ns: u64| format!("{:.3}", ns as f64 / 1e9);
    let missing = count.missing.iter().map(|key| ("missing", key));
    let all = missing.chain(count.unexpected.iter().map(|key| ("unexpected", key)));
    let more = all.clone().count().saturating_sub(NAMED_MAX);
    let columns = ["Key", "Problem", "Last acknowledged write", "Last read"].map(Prose);
    let rows = html! { @for (word, key) in all.take(NAMED_MAX) {
        @let last = facts.keys.get(&key.0);
        tr {
            td { code { (key) } }
            td { (word) }
            @if let Some((client, write, at)) = last.and_then(|it| it.written.as_ref()) {
                td { "client " (client) ": " (write) ", at " (seconds(*at)) " s" }
            } @else { td { "none" } }
            @if let Some((client, at)) = last.and_then(|it| it.seen) {
                td { "client " (client) ", at " (seconds(at)) " s" }
            } @else { td { "never" } }
        }
    } };
    html! {
        h3 {
            "The scan from " (seconds(count.invoke_ns)) " to " (seconds(count.finish_ns))
            " s returned " (count.count) " keys; " (count.certainly_present) " to "
            (count.possibly_present) " were expected"
        }
        (parts::table("Keys missing or unexpected", &columns, &rows))
        @if more > 0 { p { (more) " more are in verdict.json." } }
    }
}
